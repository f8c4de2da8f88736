//go:build cgo && checkloans

package pairrocks

import (
	"bytes"
	"testing"

	"distributed-counter/internal/format/pairs"
)

func TestReleasedKeysAreOverwritten(t *testing.T) {
	keys := keysOf([]pairs.Row{{Viewer: "ann", Video: "cat"}})
	key := keys.at(keys.places[0])
	before := bytes.Clone(key)
	keys.release()
	if bytes.Equal(key, before) {
		t.Errorf("the key %q outlasts its release", key)
	}
}
