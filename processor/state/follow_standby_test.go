package state_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// standby follows a changelog while its leader goes on writing.
type standby struct {
	store state.Store
	f     *state.Follower
	next  int // the record to read next
	clock int64
	asked time.Time // when the standby last asked for the changelog's end offset; zero if it has not asked
	end   int
}

func (s *standby) now() time.Time {
	s.clock++
	return time.Unix(s.clock, 0)
}

// begin continues from the store's head, as after a restart.
func (s *standby) begin(t *rapid.T) {
	head, _, err := s.store.Head()
	if err != nil {
		t.Fatalf("head: %v", err)
	}
	s.f = state.Follow(s.store, head, likes.Never, drawBatchSize(t))
	s.next, s.asked = int(head.Changelog), time.Time{}
}

// read reads up to n records.
func (s *standby) read(t *rapid.T, c *changelog, n int) {
	for ; n > 0 && s.next < len(c.records); s.next++ {
		r := &c.records[s.next]
		if r.gone {
			continue
		}
		n--
		s.f.Read(int64(s.next), s.now())
		var err error
		if r.id == "" {
			err = s.f.Position(r.position, int64(s.next+1), 0)
		} else {
			err = s.f.Video([]byte(r.id), &r.video, int64(s.next+1), 0)
		}
		if err != nil {
			t.Fatalf("follow: %v", err)
		}
	}
}

// A standby reads while its leader publishes and the changelog is compacted, and
// the standby may be restarted at any time. Whenever it takes over, its store equals the
// leader's store.
func TestStandbyEqualsLeader(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := &leader{store: state.NewMemory(), videos: map[string]window.Video{}, pane: likes.Pane(rapid.IntRange(-15, 5).Draw(t, "first pane"))}
		s := &standby{store: state.NewMemory()}
		s.begin(t)
		t.Repeat(map[string]func(*rapid.T){
			"publish": l.publish,
			"compact": l.log.compact,
			"read": func(t *rapid.T) {
				s.read(t, &l.log, rapid.IntRange(1, 20).Draw(t, "records"))
				if _, _, err := s.f.Settle(); err != nil {
					t.Fatalf("settle: %v", err)
				}
			},
			"catch up": func(t *rapid.T) {
				s.read(t, &l.log, len(l.log.records))
				s.f.Ends(int64(len(l.log.records)), s.now())
				if _, current, err := s.f.Settle(); err != nil || !current {
					t.Fatalf("a standby that has read everything: current %v, error %v", current, err)
				}
			},
			"ask for the end": func(*rapid.T) { s.asked, s.end = s.now(), len(l.log.records) },
			"learn the end": func(*rapid.T) {
				if !s.asked.IsZero() {
					s.f.Ends(int64(s.end), s.asked)
				}
			},
			"restart": s.begin,
			"take over": func(t *rapid.T) {
				s.read(t, &l.log, len(l.log.records))
				if _, _, err := s.f.End(); err != nil {
					t.Fatalf("end: %v", err)
				}
				if got, want := content(t, s.store, l.pane), content(t, l.store, l.pane); got != want {
					t.Fatalf("standby's store:\n%s\nleader's store:\n%s", got, want)
				}
				l.store, s.store = s.store, l.store
				s.begin(t)
			},
		})
	})
}
