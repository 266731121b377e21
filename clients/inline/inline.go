// Package inline names the parts of clients/internal/inline that scenario, systems and cmd need:
// the driver and the questions whose requests a scenario describes. Use them through a scenario.
// Their fields and methods are internal, and may change.
package inline

import (
	"schism/clients/internal/inline"
	"schism/cluster"
)

type (
	Action     = inline.Action
	Conditions = inline.Conditions
	Driver     = inline.Driver
	Members    = inline.Members
	NotFound   = inline.NotFound
	Offer      = inline.Offer
	Question   = inline.Question
	Questions  = inline.Questions
)

// Requests returns the fields of a client that describe a request.
func Requests() []string { return inline.Requests() }

// FindNode returns the node that an answer of n names, or "" if it fits no node, or several.
func FindNode(n cluster.Node, answer string) (string, error) { return inline.FindNode(n, answer, "") }
