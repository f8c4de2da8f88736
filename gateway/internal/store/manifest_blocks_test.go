package store

import (
	"bytes"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/record"
)

// The end of a block is padding if no header fits there. If just a header fits, it begins the next record.
func TestManifestAtTheEndOfABlock(t *testing.T) {
	_, check := manifestOf(t, savedFolder(t, 1))
	for left := range headerBytes + 2 {
		var log bytes.Buffer
		w := record.NewWriter(&log)
		for _, size := range []int{blockBytes - headerBytes - left, 20, 20} {
			_, err := w.WriteRecord(bytes.Repeat([]byte("x"), size))
			must(t, err)
		}
		must(t, w.Close())
		must(t, check(log.Bytes()))
		for at := blockBytes - left; at < blockBytes; at++ {
			changed := slices.Clone(log.Bytes())
			changed[at] ^= 1
			if err := check(changed); (err != nil) != (left >= headerBytes) {
				t.Errorf("byte %d is changed, among the last %d of a block: got %v", at, left, err)
			}
		}
	}
}
