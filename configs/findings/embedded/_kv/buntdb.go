package main

import (
	"errors"
	"path/filepath"

	"github.com/tidwall/buntdb"
)

type bunt struct{ *buntdb.DB }

func openBuntDB(dir string) (store, error) {
	db, err := buntdb.Open(filepath.Join(dir, "db"))
	if err != nil {
		return nil, err
	}
	return bunt{db}, db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always, AutoShrinkDisabled: true})
}

func (b bunt) get(key string) (value string, err error) {
	err = b.View(func(tx *buntdb.Tx) (err error) {
		value, err = tx.Get(key)
		return err
	})
	if errors.Is(err, buntdb.ErrNotFound) {
		return "", nil
	}
	return value, err
}

func (b bunt) put(key, value string) error {
	return b.Update(func(tx *buntdb.Tx) error {
		_, _, err := tx.Set(key, value, nil)
		return err
	})
}

func (b bunt) compact() error { return b.Shrink() }
