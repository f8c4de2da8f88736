package count_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// withStore runs a test after a processor has counted seven likes of cat into its only store, and has stopped.
func withStore(t *testing.T, test func(*testing.T, *pipelinetest.Storage, *watchedDisks)) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		d := &watchedDisks{Disks: new(pipelinetest.Disks)}
		s.Cfg.IngestionPartitions = 1
		s.Cfg.RepartitionPartitions = 1
		s.Cfg.Stores = d
		s.Cfg.SetAside = d.moveAway
		count(s, "cat", 7)
		test(t, s, d)
	})
}

// watchedDisks count what becomes of their store, which fails with the given errors until it is gone.
type watchedDisks struct {
	*pipelinetest.Disks
	openErr, listErr  error
	deleted, setAside atomic.Int32
}

type watchedStore struct {
	state.Store
	disks *watchedDisks
}

func (d *watchedDisks) gone() bool { return d.deleted.Load()+d.setAside.Load() > 0 }

func (d *watchedDisks) Open(p int) (state.Store, error) {
	if d.openErr != nil && !d.gone() {
		return nil, d.openErr
	}
	store, err := d.Disks.Open(p)
	return watchedStore{store, d}, err
}

func (d *watchedDisks) Destroy(p int) error {
	d.deleted.Add(1)
	return d.Disks.Destroy(p)
}

func (d *watchedDisks) moveAway(p int) (string, error) {
	d.setAside.Add(1)
	return "aside", d.Disks.Destroy(p)
}

func (s watchedStore) Wipe() error {
	s.disks.deleted.Add(1)
	return s.Store.Wipe()
}

func (s watchedStore) List(after string, n int) ([]window.Value, error) {
	if s.disks.listErr != nil && !s.disks.gone() {
		return nil, s.disks.listErr
	}
	return s.Store.List(after, n)
}

func (d *watchedDisks) want(t *testing.T, deleted, setAside int32) {
	t.Helper()
	if d.deleted.Load() != deleted || d.setAside.Load() != setAside {
		t.Errorf("%d stores were deleted and %d set aside, want %d and %d", d.deleted.Load(), d.setAside.Load(), deleted, setAside)
	}
}

func (d *watchedDisks) changeHead(t *testing.T, change func(*state.Head)) {
	t.Helper()
	store, err := d.Disks.Open(0)
	if err != nil {
		t.Fatal(err)
	}
	head, _, err := store.Head()
	change(&head)
	var batch state.WriteBatch
	batch.SetHead(head)
	if err := errors.Join(err, store.Apply(&batch), store.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestDamagedStoreIsRestored(t *testing.T) {
	race.SkipShort(t)
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		d.openErr = state.ErrDamaged
		s.GoesOn()
		d.want(t, 1, 0)
	})
}

func TestStoreOfAnotherLayoutAndChangelogIsSetAside(t *testing.T) {
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		pos := window.Position{To: window.TopicID{1}, Published: likes.Never}
		d.openErr = &state.LayoutError{Version: 5, Position: &pos}
		s.GoesOn()
		d.want(t, 0, 1)
	})
}

// The damage shows only when the store is about to rewrite the changelog. The next attempt remembers that the store
// differed, but has an empty one, which must neither rewrite the changelog nor be set aside.
func TestStoreThatIsAheadTurnsOutDamaged(t *testing.T) {
	withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
		s.DeleteTopic(s.Cfg.Topics.Changelog)
		d.listErr = state.ErrDamaged
		s.GoesOn()
		d.want(t, 2, 0)
	})
}

func TestChangelogOfAnotherGroupIsRefused(t *testing.T) {
	for name, otherTopic := range map[string]bool{"the store fits": false, "the store is of another topic": true} {
		t.Run(name, func(t *testing.T) {
			withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
				topic := s.Cfg.Topics.Changelog
				d.changeHead(t, func(h *state.Head) {
					pos := h.Position
					pos.Group = "other"
					s.Produce(&kgo.Record{Topic: topic, Key: []byte(window.PositionKey), Value: pos.Append(nil)})
					if otherTopic {
						h.Position.To = window.TopicID{1}
					}
				})
				if err := s.Kafka.MoveTopicPartition(topic, 0, 0); err != nil { // begins a leader epoch
					t.Fatal(err)
				}
				s.Refuses(topic + `/0 was written by group "other"`)
				d.want(t, 0, 0)
			})
		})
	}
}

func TestStoreOfAnotherGroupRewritesNothing(t *testing.T) {
	for name, standby := range map[string]bool{"active": false, "standby": true} {
		t.Run(name, func(t *testing.T) {
			withStore(t, func(t *testing.T, s *pipelinetest.Storage, d *watchedDisks) {
				d.changeHead(t, func(h *state.Head) {
					h.Position.Group = "other"
					h.Position.Published += 1000
					h.Epoch = window.NoEpoch
				})
				if standby {
					s.Cfg.Standbys = 1
					leader := s.Next()
					leader.Stores = new(pipelinetest.Disks)
					pipelinetest.Start(t, leader)
					time.Sleep(10 * time.Second)
				}
				before := barriers(s)
				s.Refuses(`the store count-0 was written by group "other"`)
				d.want(t, 0, 0)
				if n := barriers(s) - before; standby && n > 0 {
					t.Errorf("the changelog got %d barriers, but a standby must not fence", n)
				}
			})
		})
	}
}

func barriers(s *pipelinetest.Storage) (n int) {
	s.Read(s.Cfg.Topics.Changelog, func(r *kgo.Record) {
		if string(r.Key) == string(task.BarrierKey) {
			n++
		}
	})
	return n
}
