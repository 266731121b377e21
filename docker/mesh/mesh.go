// Package mesh keeps an old import path working.
//
// Deprecated: Use schism/cluster/mesh.
package mesh

import "schism/cluster/mesh"

type (
	Conn  = mesh.Conn
	Input = mesh.Input
	Mesh  = mesh.Mesh
	Node  = mesh.Node
	Tail  = mesh.Tail
)

var New, Together = mesh.New, mesh.Together
