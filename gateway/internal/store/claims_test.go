package store_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

var claimSeeds = flag.Uint64("claims", 4, "the number of random stories in TestClaims")

const (
	oldDays       = 3
	totalsStream  = "/totals/stream?ids=cat," + dog
	countsStream  = "/videos/likes/stream?ids=cat"
	rankingStream = "/videos/trending/stream?window=1d&limit=100"
)

// TestClaims runs a whole gateway through stories of faults, and judges all that it says against a plain list of
// likes. It is in this package because no other may give Pebble a file system that fails.
func TestClaims(t *testing.T) {
	race.SkipSlow(t)
	stories := []string{
		"likes hold likes",
		"late",
		"pauses",
		"lock likes erase mend restart",
		"lock-database likes mend",
		"full likes restart likes mend crash",
		"full flood likes erase likes restart likes mend",
		"full flood flood flood likes expire mend likes restart",
		"full likes expire-one restart likes mend",
		"likes restore wait",
		"likes restore likes erase wait",
		"likes absence likes restart",
		"likes absence-erase likes crash",
		"likes likes likes absence-reset wait",
		"likes full absence-erase crash likes mend restart",
		"likes lock likes erase likes expire mend restart",
		"likes lock absence-erase likes likes mend",
		"full likes erase expire restart likes mend",
		"likes restart full absence-erase restart mend",
		"wait restart lock absence late late late late mend",
		"likes overlap likes erase overlap crash",
		"full likes overlap likes mend overlap",
		"likes merge likes absence restore",
		"age likes crash likes erase crash likes restore",
		"age likes full likes erase mend likes overlap crash",
		"age likes absence-erase likes backfill likes crash",
	}
	names := slices.Sorted(maps.Keys(steps))
	for seed := range *claimSeeds {
		rng, story := rand.New(rand.NewPCG(seed, 0)), ""
		if seed%2 == 1 {
			story = "age "
		}
		for range 8 {
			story += names[rng.IntN(len(names))] + " likes "
		}
		stories = append(stories, story+"mend")
	}
	for seed, story := range stories {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { tell(t, uint64(seed), story) })
	}
}

// This story is short enough for the race detector.
func TestClaimsBriefly(t *testing.T) { tell(t, 0, "lock likes mend full restart late mend restore") }

func tell(t *testing.T, seed uint64, story string) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, seed)
		story, isOld := strings.CutPrefix(story, "age ") // no random step, since it needs a working disk
		if isOld {
			w.age()
		}
		for step := range strings.FieldsSeq(story) {
			t.Log(time.Now().Format(time.TimeOnly), step)
			clear(w.breached)
			steps[step](w)
			w.pass(pane + closesIn + 2*time.Second)
			w.judgeAtRest()
		}
	})
}

// steps are what stories consist of. After each, the world comes to rest.
var steps = map[string]func(*world){
	"likes":         (*world).someLikes,
	"late":          func(w *world) { w.like(true, "cat", "cat") },
	"flood":         (*world).flood,
	"pauses":        (*world).pauses,
	"hold":          (*world).hold,
	"wait":          func(w *world) { w.pass(2 * time.Minute) },
	"erase":         (*world).eraseDog,
	"import":        (*world).importDog,
	"merge":         func(w *world) { w.merge(fox, "cat") },
	"expire":        func(w *world) { w.expireFinals(testTopics.Aggregations[:]...) },
	"expire-one":    func(w *world) { w.expireFinals(testTopics.Aggregations[w.rng.IntN(3)]) },
	"restart":       (*world).restart,
	"overlap":       (*world).overlap,
	"crash":         (*world).crash,
	"full":          func(w *world) { w.disk.full.Store(true) },
	"lock":          func(w *world) { w.lock("gateway/LOCK") },
	"lock-database": func(w *world) { w.lock("counts/LOCK") },
	"mend":          (*world).mend,
	"restore":       (*world).restore,
	"restore-here":  (*world).restoreHere,
	"absence":       func(w *world) { w.absence(func() {}) },
	"absence-erase": func(w *world) { w.absence(w.eraseDog) },
	"absence-reset": func(w *world) { w.absence(w.resetDog) },

	"backfill":       (*world).backfill,
	"backfill-crash": func(w *world) { w.interruptBackfill(w.crash) },
	"backfill-full":  func(w *world) { w.interruptBackfill(func() { w.disk.full.Store(true) }) },
}

// world is a fleet and one gateway, whose folder has the only copy of some old days.
type world struct {
	fleet
	rng   *rand.Rand
	began time.Time
	dir   string
	disk  *faultyDisk
	g     *gateway

	anyExpired  bool
	lastExpiry  time.Time
	pastMissing bool // the gateway cannot have the old days
	handedOver  bool // the folder has got the file of a backfill
	inTable     int  // the likes before this index were known when that file was made
	breached    map[string]bool

	// The manual names two cases in which an erasure whose tombstones are all gone leaves no trace: the video's new
	// likes have expired too, or the history is a restored copy.
	unsavedErasure, unsavedRestore bool
	compacted, untraceable         bool
}

func newWorld(t *testing.T, seed uint64) *world {
	t.Cleanup(func() { time.Sleep(time.Second) }) // for the answers that Kafka is delaying
	time.Sleep(24*time.Hour - 2*time.Minute)      // most stories cross midnight
	w := &world{rng: rand.New(rand.NewPCG(seed, 2)), began: time.Now().UTC(), dir: t.TempDir(), disk: newFaultyDisk(t),
		breached: make(map[string]bool)}
	w.fleet = fleet{T: t, totals: make(map[likes.VideoID]int64), published: w.began.Add(-2 * pane)}
	w.newKafka(seed)
	for day := range oldDays {
		w.addOldDay(10 - day)
	}
	w.start()
	w.restart()
	w.expire(testTopics.Aggregations[:]...)
	return w
}

// hasPast reports whether the gateway must have the history of its folder.
func (w *world) hasPast() bool { return !w.pastMissing && w.disk.refusal() == "" }

// pass lets the fleet work, and judges the gateway meanwhile.
func (w *world) pass(d time.Duration) {
	for range d / time.Second {
		w.work()
		time.Sleep(time.Second)
		if w.rng.IntN(3) == 0 {
			w.judge()
		}
	}
}

func (w *world) start() {
	w.work()
	w.g = startGateway(&w.fleet, w.dir, w.disk)
	for _, path := range []string{totalsStream, countsStream, rankingStream} {
		w.g.follow(path)
	}
	w.finals = nil
	time.Sleep(time.Second)
	w.pass(2 * time.Second)
}

func (w *world) restart() {
	w.g.stop()
	if w.hasPast() && !w.disk.full.Load() {
		w.unsavedErasure = false
		w.unsavedRestore = false
	}
	w.start()
}

// overlap starts a successor while the gateway is still draining.
func (w *world) overlap() {
	predecessor := w.g
	w.pastMissing = true
	w.start()
	w.someLikes()
	predecessor.stop()
	// The store is in memory, but the folder looks for its changes on the real disk.
	flushed := filepath.Join(w.dir, "counts")
	must(w.T, os.MkdirAll(flushed, 0o700))
	must(w.T, os.Chtimes(flushed, time.Time{}, time.Now()))
	w.pass(12 * time.Second)
	w.pastMissing = false
}

func (w *world) crash() {
	w.powerOff()
	w.start()
}

// absence keeps the gateway off until Kafka has deleted all final counts and tombstones of that time.
func (w *world) absence(meanwhile func()) {
	w.powerOff()
	w.like(false, "cat")
	w.publishAll()
	w.expireFinals(testTopics.Aggregations[:]...)
	meanwhile()
	w.expire(testTopics.Aggregations[:]...)
	w.untraceable = w.untraceable || w.unsavedErasure && w.unsavedRestore
	w.compact()
	w.compacted = true
	time.Sleep(2 * resume.Recall * pane)
	w.start()
}

func (w *world) eraseDog() {
	w.erase(dog)
	w.unsavedErasure = true
}

// resetDog erases the dog. If its old days are still there, they outweigh the new like that it then gets.
func (w *world) resetDog() {
	hasOldDays := w.count(dog, func(l like) bool { return !l.erased && l.at.Before(w.began) }) > 0
	w.eraseDog()
	if hasOldDays {
		w.like(false, dog)
		w.publishAll()
	}
}

func (w *world) powerOff() {
	left := &faultyDisk{MemFS: w.disk.CrashClone(vfs.CrashCloneCfg{})}
	left.full.Store(w.disk.full.Load())
	left.refused.Store(w.disk.refusal())
	w.g.stop()
	w.disk = left
}

func (w *world) lock(path string) {
	w.disk.refused.Store(path)
	w.restart()
}

func (w *world) mend() {
	locked := w.disk.refusal() != ""
	w.disk.full.Store(false)
	w.disk.refused.Store("")
	if locked {
		w.pastMissing = true // until the gateway has tried again
		w.pass(12 * time.Second)
		w.pastMissing = false
	}
}

func (w *world) someLikes() {
	for range 1 + w.rng.IntN(8) {
		w.like(false, []likes.VideoID{owl, "cat", "cat", dog}[:2+w.rng.IntN(3)]...)
		w.pass(time.Second)
	}
}

// flood likes more videos than the history can keep unsaved. Each has a row for each window, the hour and the day.
func (w *world) flood() {
	var videos []likes.VideoID
	for i := range kv.MaxUnsaved/5 + 100 {
		videos = append(videos, likes.VideoID(fmt.Sprint("v", i)))
	}
	w.like(false, videos...)
	w.pass(time.Minute)
}

// pauses stops the fleet for about as long as it takes to call counts stale, while visitors come.
func (w *world) pauses() {
	for range 12 {
		w.like(false, "cow")
		time.Sleep(time.Duration(2000+w.rng.IntN(1500)) * time.Millisecond)
		w.work()
		for range 6 {
			time.Sleep(100 * time.Millisecond)
			w.g.follow(totalsStream)
		}
		w.pass(2 * time.Second)
		w.judgeFollowers()
	}
}

// hold lets running counts go on without final ones, as while a large pane is published.
func (w *world) hold() {
	w.holding = true
	w.someLikes()
	w.pass(20 * time.Second)
	w.holding = false
}

func (w *world) expireFinals(topics ...string) {
	w.expire(topics...)
	w.anyExpired = true
	w.lastExpiry = time.Now()
	w.untraceable = w.untraceable || w.unsavedErasure && (w.totals[dog] > 0 || w.unsavedRestore)
}

// restore copies the history, and puts it into an empty folder beside an empty cluster.
func (w *world) restore() {
	w.moveHistory()
	w.newKafka(w.rng.Uint64())
	w.start()
}

// restoreHere is like restore, on the same cluster, whose recent records the gateway then reads again.
func (w *world) restoreHere() {
	w.moveHistory()
	w.start()
}

// moveHistory stops the gateway, and gives it an empty folder with a copy of its history.
func (w *world) moveHistory() {
	w.mend()
	w.pass(12 * time.Second)
	w.judgeBackfill() // its file does not come along
	request, copied := httptest.NewRequest(http.MethodGet, "/history", nil), httptest.NewRecorder()
	request.RemoteAddr = "127.0.0.1:1"
	w.g.folder.ServeHTTP(copied, request)
	w.g.stop()
	w.dir, w.disk = w.TempDir(), newFaultyDisk(w.T)
	must(w.T, os.WriteFile(filepath.Join(w.dir, "restore.history.gz"), copied.Body.Bytes(), 0o600))
	w.unsavedRestore = true
}

// Only the longest windows are kept for long. A gateway without a history still sums a like once its pane has closed.
func TestClaimsAfterTheShortWindowsHaveExpired(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.g.stop()
		w.newKafka(0)
		w.addOldDay(5)
		w.expireFinals(testTopics.Aggregations[:2]...)
		w.disk = newFaultyDisk(t)
		w.pastMissing = true
		w.start()
		w.like(false, "cat")
		w.pass(pane + closesIn + 2*time.Second)
		w.judgeAtRest()
		if got := w.g.get("/videos/cat/likes/sum"); got.Likes != 2 || got.CompleteSince.Unix() != 0 {
			t.Errorf("got %d likes, complete since %v, want 2 since ever", got.Likes, got.CompleteSince)
		}
	})
}

// The processors of a new fleet have joined their groups, but take long for their first commit.
func TestClaimsBeforeTheFirstCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.g.stop()
		w.newKafka(0)
		w.join()
		w.paused = true
		w.pastMissing = true
		w.start()
		w.like(false, "cat")
		w.pass(20 * time.Second)
		w.paused = false
		w.pass(5 * time.Second)
		w.judgeFollowers()
	})
}

// The stories allow the loss of unsaved likes after an expiry. In these cases, the gateway keeps them.
func TestHistoryOutlastsAnExpiry(t *testing.T) {
	race.SkipSlow(t)
	for name, tc := range map[string]struct {
		before, after string
		lost          int // of the cat's likes
	}{
		"a restart as soon as there is space":                 {"full late flood late expire", "restart", 2},
		"a crash soon after that":                             {"full late flood late expire mend", "crash", 2},
		"a folder that opens late gets the history in memory": {"lock late wait expire mend", "restart", oldDays},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, 0)
				for step := range strings.FieldsSeq(tc.before) {
					steps[step](w)
					if step == "expire" {
						w.erase("cow") // any newer records, which retention leaves
					}
					w.pass(pane + closesIn + 2*time.Second)
				}
				w.disk.full.Store(false)
				steps[tc.after](w)
				want := w.count("cat", func(like) bool { return true }) - tc.lost
				if got := w.g.get("/videos/cat/likes/sum").Likes; got < want {
					t.Errorf("the cat has %d likes, want at least %d", got, want)
				}
			})
		})
	}
}
