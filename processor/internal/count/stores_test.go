package count

import (
	"testing"
	"time"
)

// storeInDeletion is a store whose deletion asks which stores exist, and
// waits for the answer. A member asks the same question when it joins its group.
type storeInDeletion struct {
	use    *storeUse
	others int // the number of stores in that answer
}

func (s *storeInDeletion) discard(int32) error {
	found := make(chan int, 1)
	go func() { found <- len(s.use.all()) }()
	select {
	case s.others = <-found:
	case <-time.After(10 * time.Second):
	}
	return nil
}

// While an unused store is deleted, a member can join its group.
func TestNoJoinWaitsForADeletion(t *testing.T) {
	var stores storeUse
	store := &storeInDeletion{use: &stores}
	stores.find([]int{1})
	stores.use(0, +1)
	if err := stores.delete(1, store.discard); err != nil {
		t.Fatal(err)
	}
	if store.others != 1 || len(stores.unused) > 0 {
		t.Errorf("during the deletion, %d stores were listed, want 1; "+
			"afterward, these stores are unused: %v, want none", store.others, stores.unused)
	}
}
