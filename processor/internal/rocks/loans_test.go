//go:build cgo && checkloans

package rocks_test

import (
	"bytes"
	"testing"

	"distributed-counter/processor/internal/statetest"
)

func TestIDsOfRowsAreOverwrittenWhenTheirLoanEnds(t *testing.T) {
	for name, disk := range map[string]statetest.Disk{
		"memory":     statetest.InMemory(),
		"RocksDB":    directory{newShared(t, small), t.TempDir()},
		"write-back": statetest.BehindWriteBack(statetest.InMemory(), 1<<20),
	} {
		s, err := disk.Open()
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		if err := statetest.WriteHistory(s, 0, 1); err != nil {
			t.Fatal(err)
		}
		rows := s.Pane(1, "")
		rows.Next()
		for call, end := range []func(){func() { rows.Next() }, func() { rows.Close() }} {
			id := rows.Row().ID
			during := bytes.HasPrefix(id, []byte("video"))
			end()
			if !during || bytes.HasPrefix(id, []byte("video")) {
				t.Errorf("%s: the id is %q after call %d, and was right before it: %v", name, id, call, during)
			}
		}
	}
}
