package state_test

import (
	"errors"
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
	fresh bool // the store was empty, and has got no position since
}

func (s *standby) now() time.Time {
	s.clock++
	return time.Unix(s.clock, 0)
}

// begin continues from the store's head, as after a restart.
func (s *standby) begin(t *rapid.T, c *changelog) {
	head, _, err := s.store.Head()
	if err != nil {
		t.Fatalf("head: %v", err)
	}
	s.f = state.Follow(s.store, head, likes.Never, drawBatchSize(t))
	s.next, s.asked, s.fresh = int(head.Changelog), time.Time{}, !head.HasPosition
	if last := s.next - 1; last >= 0 && !c.records[last].gone && c.records[last].id == "" {
		if err := s.f.Resumes(); err != nil {
			t.Fatalf("resume: %v", err)
		}
	}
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
		switch {
		case r.id == "":
			err = s.f.Position(r.position, int64(s.next+1), 0)
		case r.erases:
			err = s.f.Erase([]byte(r.id), r.position.Unpublished([]byte(r.id)), int64(s.next+1), 0)
		default:
			err = s.f.Video([]byte(r.id), &r.video, int64(s.next+1), 0)
		}
		if errors.Is(err, state.ErrMissedErasure) {
			err = s.store.Wipe()
			s.begin(t, c)
			s.next, n = -1, n+len(c.records)
		}
		if err != nil {
			t.Fatalf("follow: %v", err)
		}
	}
}

// A standby reads while its leader publishes, videos are erased and the changelog is compacted. It may be
// restarted at any time. Whenever it takes over, its store equals the leader's store.
func TestStandbyEqualsLeader(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := &leader{store: state.NewMemory(), videos: map[string]window.Video{}, pane: likes.Pane(rapid.IntRange(-15, 5).Draw(t, "first pane"))}
		s := &standby{store: state.NewMemory()}
		s.begin(t, &l.log)
		t.Repeat(map[string]func(*rapid.T){
			"publish": l.publish,
			"compact": l.log.compact,
			"erase":   l.erase,
			"expire": func(*rapid.T) {
				if !s.fresh || s.next == 0 { // a restore from nothing, also a resumed one, is quicker than a tombstone expires
					l.log.expire()
				}
			},
			"read": func(t *rapid.T) {
				s.read(t, &l.log, rapid.IntRange(1, 20).Draw(t, "records"))
				if _, _, err := s.f.Settle(); err != nil {
					t.Fatalf("settle: %v", err)
				}
			},
			"catch up": func(t *rapid.T) {
				s.read(t, &l.log, len(l.log.records))
				s.f.Ends(int64(len(l.log.records)), s.now())
				head, current, err := s.f.Settle()
				if err != nil || !current {
					t.Fatalf("a standby that has read everything: current %v, error %v", current, err)
				}
				s.fresh = !head.HasPosition
			},
			"ask for the end": func(*rapid.T) { s.asked, s.end = s.now(), len(l.log.records) },
			"learn the end": func(*rapid.T) {
				if !s.asked.IsZero() {
					s.f.Ends(int64(s.end), s.asked)
				}
			},
			"restart": func(t *rapid.T) { s.begin(t, &l.log) },
			"take over": func(t *rapid.T) {
				s.read(t, &l.log, len(l.log.records))
				if _, _, err := s.f.End(); err != nil {
					t.Fatalf("end: %v", err)
				}
				if got, want := content(t, s.store, l.pane), content(t, l.store, l.pane); got != want {
					t.Fatalf("standby's store:\n%s\nleader's store:\n%s", got, want)
				}
				l.store, s.store = s.store, l.store
				s.begin(t, &l.log)
			},
		})
	})
}
