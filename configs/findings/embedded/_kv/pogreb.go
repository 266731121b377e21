package main

import "github.com/akrylysov/pogreb"

type hashed struct{ *pogreb.DB }

func openPogreb(dir string) (store, error) {
	db, err := pogreb.Open(dir, &pogreb.Options{BackgroundSyncInterval: -1}) // an fsync after each write
	return hashed{db}, err
}

func (h hashed) get(key string) (string, error) {
	value, err := h.Get([]byte(key))
	return string(value), err
}

func (h hashed) put(key, value string) error { return h.Put([]byte(key), []byte(value)) }

func (h hashed) compact() error {
	_, err := h.Compact()
	return err
}
