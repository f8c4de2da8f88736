package viewer_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
)

// beginErasure lets ann like twelve videos, of which a step takes two, and returns after the first step.
func (s *viewerSite) beginErasure() {
	s.T.Helper()
	s.Cfg.Viewers.ErasureStep, s.Cfg.Viewers.ErasurePause = 2, 500*time.Millisecond
	s.Start()
	for i := range 12 {
		s.send("ann", fmt.Sprintf("+v%02d", i))
	}
	s.click("bob", "+v00", "+v11")
	a, code := s.ask(pairs.Query{Viewer: "ann", Next: s.send("ann", "x"), Limit: 1})
	if code != 200 || len(a.Likes) > 0 || a.More {
		s.T.Errorf("with the erasure's receipt: status %d and %+v, want no likes", code, a)
	}
}

func (s *viewerSite) position() (pos pairs.Position) {
	s.Read(pairs.DefaultPairs, func(r *kgo.Record) {
		if string(r.Key) == pairs.PositionKey {
			pos, _ = pairs.ParsePosition(r.Value)
		}
	})
	return pos
}

func (s *viewerSite) wantErasing() {
	s.T.Helper()
	if pos := s.position(); len(pos.Erasing) != 1 {
		s.T.Fatalf("the position is %+v, want an unfinished erasure", pos)
	}
}

func TestOthersGoOnDuringAnErasure(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.beginErasure()
		for viewer, want := range map[string]string{"cy": "v10", "ann": "v11"} {
			q := pairs.Query{Viewer: viewer, Next: s.send(viewer, "+"+want), Videos: []string{"v10", "v11"}}
			if a, code := s.ask(q); !slices.Equal(likedVideos(a), []string{want}) {
				t.Errorf("%s: status %d and %+v, want %s", viewer, code, a, want)
			}
		}
		s.wantLiked("ann", "v11")
		s.Stop()
		s.wantErasing()
		s.Start()
		time.Sleep(5 * time.Second)
		s.wantLiked("ann", "v11")
		s.wantPairs(map[string]int64{"v00": 1, "v10": 1, "v11": 2})
	})
}

func TestErasureOutlastsFaults(t *testing.T) {
	for name, fault := range map[string]func(s *viewerSite){
		"restart":    func(*viewerSite) {},
		"lost store": func(s *viewerSite) { s.Cfg.PairStores = nil },
		"lost store and steps in the changelog": func(s *viewerSite) {
			s.Cfg.PairStores = nil
			s.Truncate(pairs.DefaultPairs, 0, 6) // before the erasure
		},
		"lost request for a step": func(s *viewerSite) {
			s.expireIntents(s.Kafka.PartitionInfo(pairs.DefaultIntents, 0).HighWatermark)
		},
		"position of release 0.16.0": func(s *viewerSite) {
			pos := s.position()
			pos.Erasing = nil
			s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Key: []byte(pairs.PositionKey), Value: pos.Encode()})
		},
		"second erasure": func(s *viewerSite) { s.send("ann", "+eel", "x", "+v11") },
	} {
		t.Run(name, func(t *testing.T) {
			withViewers(t, func(_ *testing.T, s *viewerSite) {
				s.beginErasure()
				s.click("ann", "+v11")
				s.Stop()
				s.wantErasing()
				fault(s)
				s.Start()
				time.Sleep(40 * time.Second)
				s.wantLiked("ann", "v11")
				s.wantPairs(map[string]int64{"v00": 1, "v11": 2})
				if pos := s.position(); len(pos.Erasing) > 0 {
					s.T.Errorf("the position is %+v, want no erasure", pos)
				}
			})
		})
	}
}
