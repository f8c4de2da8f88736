package simulation

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The faults and the rare states that the usual seeds of each test must reach. Without these lists, the worlds could
// stop reaching one, and nobody would notice.
var (
	randomStates = []string{
		// processors
		"kills", "kills of a leader with open windows", "kills between commit and store", "clean stops",
		"standbys that took over", "standbys that took over an ingestion partition", "tasks that were fenced",
		"tasks that began again", "processes that outlived their session", "false assignments",
		"members that joined or left", "members taken for dead", "fences by another producer", "slow readers",
		"counts in several parts", "publications in chunks", "commits of several batches",
		"measurements of memory taken by videos", "measurements of memory taken by fetches",
		// stores
		"restores from nothing", "emptied stores", "damaged stores", "stores that lost writes", "stores destroyed",
		"kept stores compared with a newly restored store", "waits for a slow disk",
		// Kafka and the network
		"lost responses", "aborted transactions", "partitions added", "times that the broker was away",
		"errors that the broker returned", "leaders that moved", "cut links", "unclean elections",
		"frames on a narrow link", "worlds with a far broker", "worlds with a wrong clock", "hold-ups",
		"interferences of an administrator", "outages longer than the retention", "trimmed records",
		"fetches of compacted records", "tombstones that expired", "markers that expired",
		"processors that were away during an erasure",
		"strangers", "hostile batches", "floods",
		// likes
		"likes acknowledged", "likes sent with a key", "late likes", "likes without a response", "likes taken back",
		"repeated likes that were not counted again", "likes that Kafka has lost", "likes right after a hold-up",
		"likes in a running count in time", "final counts", "dead letters", "dead letters of whole batches",
		// gateways
		"faults of gateways", "gateways that were stopped", "gateways that were killed", "visits to gateways",
		"crashes of a gateway with a folder", "folders of gateways compared with a new gateway", "events of viewers",
		"values that viewers got in time", "windows that viewers did not miss",
		// counter
		"books that were read under faults", "books that were read within a commit",
	}
	likerStates = []string{
		"kills", "hold-ups", "outages longer than the retention", "trimmed records",
		// VIEWER
		"positions of VIEWER", "standbys that took over pairs", "losses of pairs", "reads that showed their write",
		"repeated intents", "likes beyond the hourly limit", "likes of erased likers", "forwarded intents",
		"forwarded intents that were overtaken", "pairs of closed videos", "shares that equal their pairs",
		"waits of VIEWER longer than the retention", "further steps of erasures",
		// counter
		"imported pairs", "imported pairs that were known", "pairs that were taken back on their way", "corrections",
		"restored pairs", "failovers", "moved pairs", "merges that were refused", "chores that ended halfway",
		"commands of an operator that did not finish",
		"books that were read under faults", "books that were read within a commit",
	}
	carelessStates = []string{"slips that were refused", "stores set aside", "kills", "final counts"}

	// chanceStates depend on the order of goroutines, so a run of the usual seeds may miss them.
	chanceStates = []string{"positions within a replay", "partitions left to the processor that has the store"}
)

// worlds counts the worlds that have run. With -run, that may be fewer than the test has seeds.
const worlds = "worlds"

// addWorld adds the counters of a world that has ended.
func (t *counters) addWorld(w *world) {
	w.counters.mu.Lock()
	defer w.counters.mu.Unlock()
	for what, n := range w.counters.n {
		t.addN(what, n)
	}
	t.add(worlds)
}

// wantStates prints how often each state was reached. If enough worlds have run, they must have reached the given ones.
func wantStates(t *testing.T, sum *counters, enough int, states []string) {
	for _, what := range slices.Sorted(maps.Keys(sum.n)) {
		t.Logf("%8d %s", sum.n[what], what)
	}
	if sum.n[worlds] < enough {
		return
	}
	for _, what := range states {
		if sum.n[what] == 0 {
			t.Errorf("no world has reached %q, so the simulation no longer tests that case", what)
		}
	}
}

// A state that is counted, but is on no list, could vanish unnoticed.
func TestEveryCountedStateIsWanted(t *testing.T) {
	listed := slices.Concat(randomStates, likerStates, carelessStates, chanceStates, []string{"log lines"})
	files, _ := filepath.Glob("*.go") // the pattern is valid
	counted := regexp.MustCompile(`counters\.addN?\("([^"]+)"[,)]`)
	for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range counted.FindAllStringSubmatch(string(text), -1) {
			if !slices.Contains(listed, m[1]) {
				t.Errorf("%s counts %q, but no test wants that: add it to a list in rare_test.go", file, m[1])
			}
		}
	}
}
