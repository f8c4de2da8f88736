package count_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// otherLayout are stores of which one has the layout of another version, until it is gone.
type otherLayout struct {
	*pipelinetest.Disks
	partition int
	position  *window.Position
	gone      atomic.Bool
}

func (d *otherLayout) Open(p int) (state.Store, error) {
	if p == d.partition && !d.gone.Load() {
		return nil, &state.LayoutError{Version: 5, Position: d.position}
	}
	return d.Disks.Open(p)
}

func (d *otherLayout) Destroy(p int) error {
	if p == d.partition {
		d.gone.Store(true)
	}
	return d.Disks.Destroy(p)
}

func TestStoreOfAnotherLayout(t *testing.T) {
	race.SkipShort(t)
	const moveAway = "move the folder"
	later := func(key string) func(*pipelinetest.Storage, *otherLayout) {
		return func(s *pipelinetest.Storage, d *otherLayout) {
			s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Changelog, Partition: int32(d.partition), Key: []byte(key), Value: []byte("\x07later")})
		}
	}
	for name, tt := range map[string]struct {
		change func(*pipelinetest.Storage, *otherLayout)
		remedy string // empty if the store may be replaced
	}{
		"the changelog is intact":       {func(*pipelinetest.Storage, *otherLayout) {}, ""},
		"a position of a later version": {later(window.PositionKey), "start the version that wrote it"},
		"a video of a later version":    {later("cat"), "start the version that wrote it"},
		"the changelog is lost":         {func(s *pipelinetest.Storage, _ *otherLayout) { s.DeleteTopic(s.Cfg.Topics.Changelog) }, moveAway},
		"the store is ahead":            {func(_ *pipelinetest.Storage, d *otherLayout) { d.position = &window.Position{Published: 1 << 40} }, moveAway},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.Counted(t)
				d := &otherLayout{Disks: s.Cfg.Stores.(*pipelinetest.Disks), partition: int(s.PartitionOf("cat"))}
				tt.change(s, d)
				s.Cfg.Stores = d
				s.Start()
				if tt.remedy != "" && (d.gone.Load() || s.Log.With(tt.remedy) == 0) {
					t.Fatalf("the store is deleted: %v; want it kept, and %q in the log", d.gone.Load(), tt.remedy)
				}
				if d.position != nil {
					d.gone.Store(true) // the remedy
				} else if tt.remedy != "" {
					return
				}
				s.Like("cat", 3)
				time.Sleep(30 * time.Second)
				s.Want("cat", 10)
			})
		})
	}
}
