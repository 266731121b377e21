package executable

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"sync"
)

// digests has what Digest returned, by path, size and time. A hunt has hundreds of runs.
var digests sync.Map

func keyOf(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(path, info.Size(), info.ModTime()), nil
}

// Digest returns "sha256:…" for a file.
func Digest(path string) (string, error) {
	key, err := keyOf(path)
	if known, ok := digests.Load(key); ok {
		return known.(string), nil
	}
	file, opening := os.Open(path)
	if err != nil || opening != nil {
		return "", cmp.Or(err, opening)
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return "", err
	}
	digest := fmt.Sprintf("sha256:%x", sum.Sum(nil))
	digests.Store(key, digest)
	return digest, nil
}

// SetDigest saves Digest the work for a file. An emulated machine would take seconds.
func SetDigest(path, digest string) {
	if key, err := keyOf(path); err == nil {
		digests.Store(key, digest)
	}
}
