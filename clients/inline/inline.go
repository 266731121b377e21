// Package inline names the parts of clients/internal/inline that scenario, systems and cmd need:
// the driver and the questions whose requests a scenario describes. Use them through a scenario.
// Their fields and methods are internal, and may change.
package inline

import (
	"context"

	"gopkg.in/yaml.v3"

	"schism/clients/internal/inline"
	"schism/clients/internal/protos"
	"schism/cluster"
)

type (
	Action     = inline.Action
	Command    = inline.Command
	Conditions = inline.Conditions
	Detected   = inline.Detected
	Driver     = inline.Driver
	Files      = inline.Files
	Members    = inline.Members
	NotFound   = inline.NotFound
	Offer      = inline.Offer
	Operation  = inline.Operation
	Question   = inline.Question
	Questions  = inline.Questions
	Step       = inline.Step
	Tasks      = inline.Tasks
)

// Requests returns the fields of a client that describe a request.
func Requests() []string { return inline.Requests() }

// HasProtocol reports whether a mapping has a field such as http or grpc.
func HasProtocol(fields *yaml.Node) bool { return inline.HasProtocol(fields) }

// FindNode returns the node that an answer of n names, or "" if it fits no node, or several.
func FindNode(n cluster.Node, answer string) (string, error) { return inline.FindNode(n, answer, "") }

// ProtoFiles returns the files of a proto, with those that they import.
func ProtoFiles(named []string) []string { return protos.Needed(named) }

// Detect finds the protocol at an address, with requests that change nothing.
func Detect(ctx context.Context, address string) Detected { return inline.Detect(ctx, address) }
