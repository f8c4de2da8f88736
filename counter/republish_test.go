package main

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

// Each erasure restarts the task that republishes, and writes a position in its place.
func TestRepublishOutlastsErasures(t *testing.T) {
	race.SkipSlow(t)
	const videos, erasures = 200, 20 // with the budget, a republish takes 40 s
	ids := func(prefix string, n int) (all []string) {
		for i := range n {
			all = append(all, fmt.Sprint(prefix, i))
		}
		return all
	}
	kept, erased := ids("kept-", videos), ids("erased-", erasures)
	for name, meanwhile := range map[string]func(*site){
		"one at once": func(s *site) {
			s.works("erase --yes " + erased[0])
			time.Sleep(2 * time.Minute)
		},
		"one after the other": func(s *site) {
			s.likeEach("dog")
			time.Sleep(20 * time.Second) // until a publication
			for _, video := range erased {
				s.works("erase --yes " + video)
				time.Sleep(4 * time.Second)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			underFakeTime(t, func(t *testing.T) {
				s := newSite(t)
				s.set(onePartition...)
				s.set("COUNTER_LIVE_BUDGET=5")
				s.startKafka()
				defer s.close()
				s.start()
				s.likeEach(slices.Concat(kept, erased)...)
				time.Sleep(4 * time.Minute) // until all their windows are final
				republishes := func(meanwhile func(*site)) {
					from := s.Kafka.PartitionInfo(s.topics.Live, 0).HighWatermark
					s.works("republish --yes")
					meanwhile(s)
					sent := make(map[string]bool)
					for _, r := range s.read(s.topics.Live) {
						sent[string(r.Key)] = r.Offset >= from
					}
					missing := slices.DeleteFunc(slices.Clone(kept), func(v string) bool { return sent[v] })
					if len(missing) > 0 {
						s.Fatalf("%d of %d videos were not republished", len(missing), videos)
					}
				}
				republishes(meanwhile)
				republishes(func(*site) { time.Sleep(2 * time.Minute) }) // begins at the first video again
			})
		})
	}
}
