//go:build checkloans

package kv_test

import (
	"testing"

	"distributed-counter/internal/kv/kvtest"
)

func TestScannedRowsAreOverwrittenAfterTheCall(t *testing.T) {
	store := kvtest.New()
	store.Rows["cat"] = []byte("12")
	var seen string
	var kept []byte
	err := store.Scan([]byte("a"), []byte("z"), func(_, value []byte) {
		seen = string(value)
		kept = value
	})
	if err != nil || seen != "12" || string(kept) == "12" {
		t.Errorf("saw %q, and kept %q: %v", seen, kept, err)
	}
}
