package main

import (
	"errors"

	"github.com/dgraph-io/badger/v4"
)

type lsm struct{ *badger.DB }

func openBadger(dir string) (store, error) {
	// Small files keep the copies of a node's data small.
	db, err := badger.Open(badger.DefaultOptions(dir).WithSyncWrites(true).WithMemTableSize(8 << 20).
		WithValueLogFileSize(16 << 20).WithValueThreshold(1 << 10))
	return lsm{db}, err
}

func (b lsm) get(key string) (string, error) {
	tx := b.NewTransaction(false)
	defer tx.Discard()
	item, err := tx.Get([]byte(key))
	if errors.Is(err, badger.ErrKeyNotFound) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	value, err := item.ValueCopy(nil)
	return string(value), err
}

func (b lsm) put(key, value string) error {
	return b.Update(func(tx *badger.Txn) error { return tx.Set([]byte(key), []byte(value)) })
}

func (b lsm) compact() error { return b.Flatten(1) }
