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

// Run runs the suite. It calls the argument fresh for each test of the suite. That function
// must return an empty disk that lasts until the test ends.
func Run(t *testing.T, fresh func(t testing.TB) Disk) {
	tests := []struct {
		name string
		test func(*testing.T, Disk)
	}{
		{"an empty store has no content", testEmpty},
		{"put is read back", testPut},
		{"adjacent and distant videos are found", testManyVideos},
		{"published rows are read from any id on", testPublish},
		{"a standby takes over within a pane", testPublishAfterPut},
		{"put writes only the rows from a given pane on", testFollowerPut},
		{"an erased video is gone", testErase},
		{"rows come in byte order, after an id", testRowOrder},
		{"panes before 1970 are ordered", testNegativePanes},
		{"panes before the last ten are deleted", testOldPanesGo},
		{"a position can be kept, replaced and removed", testHead},
		{"a batch can be applied again, and needs a head", testAtomic},
		{"the last put of a video counts", testLastPut},
		{"rows are a snapshot", testSnapshot},
		{"an id may have any byte", testEveryByte},
		{"a reopened store has its content", testReopen},
		{"a wiped store is empty and works", testWipe},
		{"a store is opened only once", testLocked},
		{"a closed store returns errors", testClosed},
		{"a destroyed store is empty", testDestroy},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { tt.test(t, fresh(t)) })
	}
	t.Run("a store equals a model of maps", func(t *testing.T) { testModel(t, fresh) })
}
