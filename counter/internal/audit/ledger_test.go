package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/format/record"
)

// likeOf describes a like or an unlike, with its own pane and the pane in which it is counted.
type likeOf struct {
	video   string
	own, in int64
	unlike  bool
}

// finalOf is a final count.
type finalOf struct {
	record.Final
	window int
	first  int64
}

// world holds likes, and the final counts that a correct processor makes of them.
type world struct {
	likes  []likeOf
	finals []finalOf // by topic, in order of their panes
	ahead  int64     // the greatest number of panes by which a producer's clock is ahead
}

const worldPanes = 40

// newWorld makes a random world in which some likes are late. If the argument ahead is not 0, some
// likes have timestamps that are up to that many panes ahead of the processors' clocks.
func newWorld(random *rand.Rand, ahead int64) *world {
	w := &world{ahead: ahead}
	for range 50 + random.IntN(400) {
		l := likeOf{video: fmt.Sprint("v", random.IntN(6)), own: random.Int64N(worldPanes), unlike: random.IntN(8) == 0}
		l.in = l.own
		if random.IntN(10) == 0 {
			l.in = min(l.own+random.Int64N(15), worldPanes-1)
		} else if ahead > 0 && random.IntN(5) == 0 {
			l.in = max(l.own-random.Int64N(ahead+1), 0)
		}
		w.likes = append(w.likes, l)
	}
	for i, window := range windows {
		for first := int64(0); first < worldPanes; first += window.panes {
			for v := range 6 {
				f := finalOf{Type: window.name, Video: fmt.Sprint("v", v), window: i, first: first}
				for _, l := range w.likes {
					if l.video != f.Video || l.in >= first+window.panes {
						continue
					}
					here := l.in >= first
					switch {
					case l.unlike:
						f.Total--
						f.Unlikes += btoi(here)
					default:
						f.Total++
						f.Count += btoi(here)
						f.Late += btoi(here && l.in > l.own)
					}
				}
				if f.Count+f.Unlikes > 0 {
					w.finals = append(w.finals, f)
				}
			}
		}
	}
	return w
}

func btoi(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// audit feeds the world's likes and final counts to a new ledger, and returns the ledger after its verdict.
// The topics are interleaved at random, but the records of each topic stay in order.
func (w *world) audit(random *rand.Rand, panes span, limit int) *ledger {
	l := newLedger(panes, panes.from > 0, panes.to < worldPanes, limit)
	l.loose = w.ahead > 0
	likes, finals := w.likes, [len(windows)][]finalOf{}
	for _, f := range w.finals {
		finals[f.window] = append(finals[f.window], f)
	}
	for len(likes)+len(finals[0])+len(finals[1])+len(finals[2]) > 0 {
		i := random.IntN(len(windows) + 1)
		if i == len(windows) {
			if len(likes) > 0 {
				n := int64(1)
				if likes[0].unlike {
					n = -1
				}
				l.like([]byte(likes[0].video), likes[0].own-w.ahead, likes[0].own, n)
				likes = likes[1:]
			}
		} else if len(finals[i]) > 0 {
			l.final(&finals[i][0].Final, i, finals[i][0].first)
			finals[i] = finals[i][1:]
		}
	}
	l.verdict(func(string, int64) bool { return true })
	return l
}

var everything = span{record.Never, worldPanes}

// If the processor is correct, the audit has no findings and its sums add up.
// It does not matter which part of the history is audited.
func TestRightCountsHold(t *testing.T) {
	for seed := range uint64(100) {
		for _, ahead := range []int64{0, 3} {
			random := rand.New(rand.NewPCG(seed, 0))
			w := newWorld(random, ahead)
			for _, panes := range []span{everything, {10, worldPanes}, {record.Never, 30}, {10, 30}} {
				l := w.audit(random, panes, 1000)
				if l.findings.count > 0 {
					t.Fatalf("seed %d, %d panes ahead, panes %v: %v", seed, ahead, panes, l.findings.sorted(time.Minute))
				}
				if l.sums.Likes != l.sums.Counted {
					t.Fatalf("seed %d, %d panes ahead, panes %v: the sums are %+v, want Counted to equal Likes",
						seed, ahead, panes, l.sums)
				}
			}
		}
	}
}

// Each single mistake is found if the whole history is audited.
func TestMistakesAreFound(t *testing.T) {
	for name, mistake := range map[string]func(w *world, i int){
		"a count one too high":                 func(w *world, i int) { w.finals[i].Count++ },
		"a count one too low":                  func(w *world, i int) { w.finals[i].Count-- },
		"a number of late likes one too high":  func(w *world, i int) { w.finals[i].Late++ },
		"a number of unlikes one too high":     func(w *world, i int) { w.finals[i].Unlikes++ },
		"a total one too high":                 func(w *world, i int) { w.finals[i].Total++ },
		"a total one too low":                  func(w *world, i int) { w.finals[i].Total-- },
		"a lost record":                        func(w *world, i int) { w.finals = slices.Delete(w.finals, i, i+1) },
		"a doubled window":                     func(w *world, i int) { w.finals = slices.Insert(w.finals, i, w.finals[i]) },
		"a like that was counted but not sent": func(w *world, i int) { w.likes = slices.Delete(w.likes, i%len(w.likes), i%len(w.likes)+1) },
		"a like that was never counted":        func(w *world, i int) { w.likes = append(w.likes, w.likes[i%len(w.likes)]) },
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(50) {
				for _, ahead := range []int64{0, 3} {
					random := rand.New(rand.NewPCG(seed, 1))
					w := newWorld(random, ahead)
					i := random.IntN(len(w.finals))
					mistake(w, i)
					if l := w.audit(random, everything, 1000); l.findings.count == 0 {
						t.Fatalf("seed %d, %d panes ahead: the mistake was not found", seed, ahead)
					}
				}
			}
		})
	}
}

// A lost like is found even if the clocks of producers are ahead and only a part of the history is audited.
// The exception is a like near the start of that part, because it may have been counted before the start.
func TestLostLikeIsFoundInPart(t *testing.T) {
	const ahead = 2
	part := span{10, 30}
	for lost := part.from; lost < part.to; lost++ {
		l := newLedger(part, true, true, 1000)
		l.loose = true
		for pane := range int64(worldPanes) {
			video := fmt.Sprint("v", pane)
			l.like([]byte(video), pane-ahead, pane, 1)
			if pane != lost {
				l.final(&record.Final{Video: video, Count: 1, Total: 1}, 0, max(pane-ahead, 0))
			}
		}
		l.verdict(func(string, int64) bool { return false }) // there are no counts of longer windows
		want := 1
		if lost < part.from+ahead {
			want = 0
		}
		if l.findings.count != want {
			t.Errorf("the like of pane %d is lost: got findings %v, want %d findings", lost, l.findings.kept, want)
		}
	}
}

// If the videos do not all fit into memory, the ledger balances only some of them.
// Those balances are still exact, and the sums still include all videos.
func TestBoundedMemory(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 2))
		w := newWorld(random, 0)
		l := w.audit(random, everything, 3)
		if l.findings.count > 0 || l.sums.Likes != l.sums.Counted || l.videos.len() > 3 || l.mask == 0 {
			t.Fatalf("seed %d: %d of 6 videos are balanced, want at most 3; sums %+v; findings %v, want none",
				seed, l.videos.len(), l.sums, l.findings.kept)
		}
	}
}
