// Package netagent keeps an old import path working.
//
// Deprecated: Use schism/cluster/netagent.
package netagent

import "schism/cluster/netagent"

type (
	Action     = netagent.Action
	Event      = netagent.Event
	Impairment = netagent.Impairment
	Message    = netagent.Message
	Place      = netagent.Place
	Pod        = netagent.Pod
	Probe      = netagent.Probe
	Processes  = netagent.Processes
	Request    = netagent.Request
	Undone     = netagent.Undone
)

const (
	Alive      = netagent.Alive
	Arrived    = netagent.Arrived
	Back       = netagent.Back
	Beat       = netagent.Beat
	Block      = netagent.Block
	ChangeDisk = netagent.ChangeDisk
	Continue   = netagent.Continue
	CopyDisk   = netagent.CopyDisk
	Count      = netagent.Count
	CountCalls = netagent.CountCalls
	DeadMan    = netagent.DeadMan
	DiskFolder = netagent.DiskFolder
	DiskPoint  = netagent.DiskPoint
	FailDisk   = netagent.FailDisk
	HeldCall   = netagent.HeldCall
	HungUp     = netagent.HungUp
	Impair     = netagent.Impair
	Install    = netagent.Install
	Kill       = netagent.Kill
	Look       = netagent.Look
	Meter      = netagent.Meter
	MountDisk  = netagent.MountDisk
	ProbePort  = netagent.ProbePort
	ReadClock  = netagent.ReadClock
	Ready      = netagent.Ready
	SaveDisk   = netagent.SaveDisk
	Send       = netagent.Send
	SetClock   = netagent.SetClock
	Sign       = netagent.Sign
	Silence    = netagent.Silence
	Stop       = netagent.Stop
	Tally      = netagent.Tally
	TestDisk   = netagent.TestDisk
	TrapCall   = netagent.TrapCall
)

var (
	Guard    = netagent.Guard
	Run      = netagent.Run
	RunInPod = netagent.RunInPod
)
