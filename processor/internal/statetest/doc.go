// Package statetest has the tests that every [state.Store] must pass. They open
// stores on a [Disk], which the caller provides, and compare what the stores
// return with what was written.
package statetest

import (
	"testing"

	"distributed-counter/processor/state"
)

// Disk is where one store is kept. It is empty at first.
type Disk interface {
	// Open opens the store. It fails with [state.ErrLocked] while the store is open.
	Open() (state.Store, error)
	// Destroy deletes the store. It fails with [state.ErrLocked] while the store is open.
	Destroy() error
}

// Run runs the suite. For each test, Run gets a new disk by calling fresh(t), which must return an empty disk that
// lasts until the test ends.
func Run(t *testing.T, fresh func(t testing.TB) Disk) {
	tests := []struct {
		name string
		test func(*testing.T, Disk)
	}{
		{"an empty store has no content", testEmpty},
		{"what Put has stored can be read back", testPut},
		{"adjacent and distant videos are found", testManyVideos},
		{"published rows can be read starting after any id", testPublish},
		{"Publish continues a pane that Put has begun", testPublishAfterPut},
		{"Put skips the rows before a given pane", testFollowerPut},
		{"an erased video is gone", testErase},
		{"erased videos leave the blocks that they share with others", testEraseFromBlock},
		{"rows are sorted by the bytes of their ids, beginning after a given id", testRowOrder},
		{"panes before 1970 are ordered", testNegativePanes},
		{"only the rows of the last ten published panes are kept", testOldPanesGo},
		{"a position can be kept, replaced and removed", testHead},
		{"a batch can be applied again, and needs a head", testAtomic},
		{"the last Put of a video replaces earlier ones", testLastPut},
		{"later batches do not affect rows that are open", testSnapshot},
		{"an id may have any byte", testEveryByte},
		{"a reopened store has its content", testReopen},
		{"a wiped store is empty and works", testWipe},
		{"an open store cannot be opened again or destroyed", testLocked},
		{"a closed store returns errors", testClosed},
		{"a destroyed store is empty", testDestroy},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { tt.test(t, fresh(t)) })
	}
	t.Run("a store agrees with a model that uses Go maps", func(t *testing.T) { testModel(t, fresh) })
}
