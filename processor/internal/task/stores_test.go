package task

import (
	"testing"
	"time"
)

// storeInDeletion is a store whose deletion asks which stores exist, and
// waits for the answer. A member asks the same question when it joins its group.
type storeInDeletion struct {
	use    *StoreUse
	others int // the number of stores in that answer
}

func (s *storeInDeletion) discard(int32) error {
	found := make(chan int, 1)
	go func() { found <- len(s.use.All()) }()
	select {
	case s.others = <-found:
	case <-time.After(10 * time.Second):
	}
	return nil
}

// While an unused store is deleted, a member can join its group.
func TestNoJoinWaitsForADeletion(t *testing.T) {
	var stores StoreUse
	store := &storeInDeletion{use: &stores}
	stores.Found(1)
	stores.Use(0, +1)
	if err := stores.Delete(1, store.discard); err != nil {
		t.Fatal(err)
	}
	if store.others != 1 || len(stores.unused) > 0 {
		t.Errorf("during the deletion, %d stores were listed, want 1; "+
			"afterward, these stores are unused: %v, want none", store.others, stores.unused)
	}
}
