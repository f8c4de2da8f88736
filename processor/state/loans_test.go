//go:build cgo && checkloans

package state_test

import (
	"bytes"
	"testing"

	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
)

func TestIDsOfRowsAreOverwrittenWhenTheirLoanEnds(t *testing.T) {
	for name, disk := range map[string]statetest.Disk{
		"memory":     memoryDisk{new(state.Disk)},
		"RocksDB":    directory{newShared(t, small), t.TempDir()},
		"write-back": behindWriteBack{memoryDisk{new(state.Disk)}, 1 << 20},
	} {
		s, err := disk.Open()
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		if err := s.Apply(newPublisher().next()); err != nil {
			t.Fatal(err)
		}
		rows := s.Pane(0, "")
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
