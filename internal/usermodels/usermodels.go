// Package usermodels keeps the models that a program has added with schism.AddModel. The importers
// read their operations here, and the judge their specifications.
package usermodels

import (
	"maps"
	"slices"
	"sync"

	"github.com/anishathalye/porcupine"
)

// Model is a model of a user. schism.Model explains the fields.
type Model struct {
	Name, About string
	Operations  []string
	Porcupine   porcupine.Model
}

var (
	lock  sync.Mutex
	added = make(map[string]Model)
)

// Add adds a model, in place of one that was added under the same name.
func Add(m Model) {
	lock.Lock()
	defer lock.Unlock()
	added[m.Name] = m
}

// All returns the added models, in no order.
func All() []Model {
	lock.Lock()
	defer lock.Unlock()
	return slices.Collect(maps.Values(added))
}
