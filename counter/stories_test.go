package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

var storyCount = flag.Uint64("stories", 1, "how many stories TestStories tells about each command")

// In a story, a crowd clicks between three commands that change totals. The second one is drawn, and the subtest names
// the others. A command begins before the last clicks are counted, and is often killed and repeated. After each one,
// the fleet must have what the oracle has.
func TestStories(t *testing.T) {
	first := storySeed(t)
	names := slices.Sorted(maps.Keys(storyCommands))
	for _, name := range names {
		for seed := first; seed < first+*storyCount; seed++ {
			t.Run(fmt.Sprintf("%s/seed=%d", name, seed), func(t *testing.T) {
				inStory(t, rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(name)))), func(s *story) {
					s.crowd(40)
					for _, command := range []string{name, s.oneOf(names), name} {
						s.crowd(20)
						s.Log("next:", command)
						storyCommands[command](s)
						s.check()
					}
					s.checkAudits()
				})
			})
		}
	}
}

// storySeed reads RAPID_SEED as the other property tests do, so 0 draws a new seed.
func storySeed(t *testing.T) uint64 {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("RAPID_SEED"), "1"), 10, 64)
	if err != nil {
		t.Fatalf("read RAPID_SEED: %v", err)
	}
	return cmp.Or(seed, uint64(rand.Uint32())+1)
}

// Few ids make clicks, files and commands meet often.
var (
	storyVideos  = []string{"cat", "cats", "dog", "eel", "/a/b", "zèbre"}
	storyViewers = []string{"al", "ann", "bob", "eve", "joe", "kim", "sue", "zoë"}
)

// story is a site with its oracle.
type story struct {
	pairSite
	random *rand.Rand
	want   *plainLikes
	merges map[[2]string]bool // the videos of the merges so far
}

func inStory(t *testing.T, source rand.Source, test func(*story)) {
	underFakeTime(t, func(t *testing.T) {
		s := &story{pairSite{newSite(t)}, rand.New(source), newPlainLikes(), map[[2]string]bool{}}
		s.set(fmt.Sprint("VIEWER_INTENTS_TOPIC_PARTITIONS=", pairOwners))
		s.startKafka()
		defer s.close()
		s.launchWithViewers(time.Second)
		time.Sleep(5 * time.Second)
		test(s)
	})
}

func (s *story) oneOf(ids []string) string { return ids[s.random.IntN(len(ids))] }

// some returns from one to n different ids.
func (s *story) some(n int, ids []string) []string {
	ids = slices.Clone(ids)
	s.random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:1+s.random.IntN(n)]
}

// crowd sends n clicks, which often lie in two panes.
func (s *story) crowd(n int) {
	for range n {
		time.Sleep(time.Duration(s.random.IntN(400)) * time.Millisecond)
		p := pair{s.oneOf(storyViewers), s.oneOf(storyVideos)}
		switch kind := s.random.IntN(10); {
		case kind < 5:
			s.ask(pairs.Like, p)
		case kind < 7:
			s.ask(pairs.Unlike, p)
		default:
			count := []int64{1, 1, 3, -1}[s.random.IntN(4)]
			s.add(p.video, count)
			s.want.other[p.video] += count
		}
	}
	time.Sleep(time.Millisecond) // so that no command shares its time with a click
}

// ask sends a viewer's request.
func (s *story) ask(op pairs.Op, p pair) {
	time.Sleep(time.Millisecond) // so that the times of two requests tell their order
	rec := intentRecord(op, p.viewer, p.video)
	s.Produce(rec)
	s.want.handle(request{p, op == pairs.Like, rec.Timestamp.UnixMilli()})
}

// add writes likes to a partition of the ingestion topic.
func (s *story) add(video string, n int64, headers ...kgo.RecordHeader) {
	headers = append(headers, kgo.RecordHeader{Key: likes.CountHeader, Value: strconv.AppendInt(nil, n, 10)})
	partition := s.random.Int32N(int32(len(s.Kafka.PartitionInfos(s.topics.Ingestion))))
	s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Partition: partition, Value: []byte(video), Headers: headers})
}

// settle waits until all clicks are counted. A correction leaves alone those that are still on their way.
func (s *story) settle() { time.Sleep(5 * time.Second) }

// output runs a command that must succeed, and returns its standard output.
func (s *story) output(command string) string {
	s.Helper()
	status, out, errOut := s.executeApart(strings.Fields(command)...)
	if status != exitGood {
		s.Fatalf("counter %s: status %d: %s%s", command, status, out, errOut)
	}
	return out
}

// answers checks those fields of a command's JSON that want has.
func answers[T comparable](s *story, command string, want T) {
	s.Helper()
	var got T
	out := s.output(command + " -o json")
	if s.Must(json.Unmarshal([]byte(out), &got)); got != want {
		s.Fatalf("counter %s: %s, want %+v", command, out, want)
	}
}

// perform runs a command. Every other time, an earlier run is killed after one of its writes.
func (s *story) perform(command string) {
	s.Helper()
	if writes := 1 + s.random.IntN(8); s.random.IntN(2) == 0 && !s.killAfter(writes, isProduce, command) {
		return
	}
	s.output(command + " --yes")
}

// row is a line of an export.
type row struct {
	Viewer, Video string
	Total         int64
	Time          time.Time
}

func (s *story) rows(command string) (all []row) {
	s.Helper()
	for line := range strings.Lines(s.output(command + " --wait --format=jsonl")) {
		var r row
		s.Must(json.Unmarshal([]byte(line), &r))
		all = append(all, r)
	}
	return all
}

// check compares the pairs, the totals and the running counts with the oracle.
func (s *story) check() {
	s.Helper()
	pairs, totals, running := map[pair]int64{}, map[string]int64{}, map[string]int64{}
	for _, r := range s.rows("export --pairs") {
		pairs[pair{r.Viewer, r.Video}] = max(r.Time.UnixMilli(), 0)
	}
	same(s, "the pairs", pairs, s.want.pairs)
	for _, r := range s.rows("export") {
		totals[r.Video] = r.Total
	}
	same(s, "the totals", totals, s.want.totals())

	time.Sleep(3 * time.Second) // for the running counts to follow
	for _, rec := range s.read(s.topics.Live) {
		delete(running, string(rec.Key))
		if counts, err := new(likes.Decoder).RunningCounts(rec.Value); err == nil {
			running[string(rec.Key)] = counts.Total
		}
	}
	same(s, "the running counts", withoutZeros(running), totals)
}

// checkAudits checks that the fleet finds no fault with itself, and divides its totals as the oracle does.
func (s *story) checkAudits() {
	s.Helper()
	var want struct{ Pairs, Anonymous, Findings int64 }
	want.Pairs = int64(len(s.want.pairs))
	for _, n := range s.want.other {
		want.Anonymous += n
	}
	answers(s, "audit --viewers", want)
	s.output("audit")
}

func same[K comparable](s *story, what string, got, want map[K]int64) {
	s.Helper()
	if !maps.Equal(got, want) {
		s.Fatalf("%s are\n%v, want\n%v", what, got, want)
	}
}
