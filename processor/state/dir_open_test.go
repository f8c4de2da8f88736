package state

import (
	"errors"
	"testing"
)

// slowStores is a set of stores whose method Open blocks until the test closes the channel end.
type slowStores struct {
	Folder
	began, end chan struct{}
	freed      bool
}

func (s *slowStores) Open(int) (Store, error) {
	close(s.began)
	<-s.end
	if s.freed {
		return nil, errors.New("the shared memory was freed while a store was being opened")
	}
	return (&Disk{}).Open()
}

func (s *slowStores) Free() { s.freed = true }

// If a process ends while it is opening a store, it must not free the memory that the store uses.
// Otherwise RocksDB would crash.
func TestDirCloseWhileOpening(t *testing.T) {
	d, err := OpenDir(t.TempDir(), Config{Kind: InMemory})
	if err != nil {
		t.Fatal(err)
	}
	slow := &slowStores{Folder: d.stores, began: make(chan struct{}), end: make(chan struct{})}
	d.stores = slow
	opened := make(chan error, 1)
	var s Store
	go func() {
		var err error
		s, err = d.Open(0)
		opened <- err
	}()
	<-slow.began
	if err := d.Close(); err == nil {
		t.Error("Close returned no error although a store was being opened")
	}
	close(slow.end)
	if err := <-opened; err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.Close(), d.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := d.Open(0); !errors.Is(err, ErrInterrupted) {
		t.Errorf("Open after Close: %v, want %v", err, ErrInterrupted)
	}
}
