package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Only writes change the fleet, so a kill after each of them leaves every state that a kill can leave. The run that
// should finish the work is killed too, at any request.
func TestMergeSurvivesKills(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		random, want, rounds := rand.New(rand.NewPCG(1, 1)), "cat,7", 0
		for killed := true; killed; {
			rounds++
			from, to := fmt.Sprintf("old%02d", rounds), fmt.Sprintf("new%02d", rounds)
			anonymous := func() { s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte(from)}) }
			s.click(pairs.Like, from, "ann", "bob", "eve", "joe", "zoe")
			s.click(pairs.Like, to, "ann", "kim")
			anonymous()
			command := "merge " + from + " " + to
			killed = s.killAfter(rounds, isProduce, command)
			s.click(pairs.Like, from, "bob", "sue")
			s.click(pairs.Unlike, to, "eve")
			s.click(pairs.Unlike, from, "zoe")
			anonymous()
			s.killAfter(1+random.IntN(1000), anyRequest, command)
			s.ends(exitGood, command)
			want += " " + to + ",7" // ann, bob, joe, kim, sue and two others
		}
		s.totalsAre(want)
		s.proven()
		s.ends(exitGood, "audit")
		if remedy := s.mergeRemedy(); remedy != "" {
			s.Errorf("a merge is unfinished: %s", remedy)
		}
	})
}

// mergeRemedy returns what the status advises for an unfinished merge, or "".
func (s *site) mergeRemedy() string {
	var st status.Status
	_, printed := s.execute("status -o json")
	s.Must(json.Unmarshal([]byte(printed), &st))
	for _, w := range st.Warnings {
		if strings.Contains(w.What, "merge") {
			return w.Remedy
		}
	}
	return ""
}

func TestHalfAMergeIsVisible(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		s.says(exitUnknown, "unlike --video cat", "COUNTER_VIEWERS=on")
		s.says(exitUnknown, "merge cat cat", "the same")
		s.says(exitGood, "merge cat dog --dry-run", "from 0 to 7")
		s.set("COUNTER_VIDEO_IDS=[a-z]+", oneServer)
		s.says(exitGood, "merge cat Dog --dry-run", "COUNTER_VIDEO_IDS")
		s.set("COUNTER_VIDEO_IDS=")

		backup, owners := filepath.Join(s.TempDir(), "likes.backup"), s.processor().RepartitionPartitions
		ids := []string{"cat", "-it's  $a", strings.Repeat("x", likes.MaxVideoID), strings.Repeat("y", likes.MaxVideoID)}
		const writes = 4 // to each partition: the lock, an empty correction, the transfer, and the end of the lock
		for n := 1; n < writes*owners; n++ {
			s.killAfter(n, isProduce, "merge", "--", ids[0], ids[1])
			time.Sleep(3 * time.Second)
			remedy := s.mergeRemedy()
			s.says(exitUnknown, "merge cat eel", remedy)
			s.says(exitUnknown, "import --abandon", remedy)
			s.says(exitUnknown, "backup "+backup, remedy)
			s.typed(remedy, "run ", " to finish")
			ids = append(ids[1:], ids[0])
		}
		s.ends(exitGood, "backup "+backup)
		s.ends(exitGood, "merge "+ids[0]+" dog")
		s.totalsAre("dog,7")
	})
}

// before lets something happen right before the nth write of the next command.
func (s *site) before(n int, happen func()) {
	var writes atomic.Int64
	s.sends = func(request []byte) {
		if isProduce(request) && writes.Add(1) == int64(n) {
			happen()
		}
	}
}

// While a merge stands still before one of its writes, another one runs from its beginning to its end.
func TestMergeOvertaken(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		from, owners := "cat", s.processor().RepartitionPartitions
		for n := 1; n <= 4*owners; n += owners {
			to := fmt.Sprint("dog", n)
			s.before(n, func() { s.execute("merge " + from + " " + to) })
			s.ends(exitGood, "merge "+from+" "+to)
			s.totalsAre(to + ",7")
			from = to
		}

		s.before(1, func() { s.killAfter(1, isProduce, "merge "+from+" eel") })
		s.says(exitUnknown, "merge "+from+" fox", "one merge")
		s.typed(s.mergeRemedy(), "run ", " to finish")
		if remedy := s.mergeRemedy(); remedy != "" {
			s.Errorf("the merge that came second has left its lock: %s", remedy)
		}
		s.totalsAre("eel,7")
	})
}

func TestOppositeMergesKeepAllLikes(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "ann", "bob", "eve")
		s.click(pairs.Like, "dog", "ann", "bob", "joe")
		var both sync.WaitGroup
		var printed [2]bytes.Buffer
		for i, ids := range []string{"cat dog", "dog cat"} {
			c := &console{out: &printed[i], err: &printed[i], environ: s.environ, network: []kgo.Opt{kgo.Dialer(s.dial)}}
			both.Go(func() { run(s.Context(), strings.Fields("merge --yes "+ids), c) })
		}
		both.Wait()
		if all := printed[0].String() + printed[1].String(); strings.Count(all, "only one merge") != 1 {
			s.Errorf("want one refusal: %s", all)
		}
		s.ends(exitGood, "merge cat dog")
		s.totalsAre("dog,11")
		s.proven()
	})
}

// onRecord is a hook that sees each record that a command reads.
type onRecord func(*kgo.Record)

func (see onRecord) OnFetchRecordBuffered(r *kgo.Record) { see(r) }

func TestBackupNoticesAMergeThatPasses(t *testing.T) {
	inSite(t, func(s *site) {
		var pass sync.Once
		s.like(1)
		var out bytes.Buffer
		c := &console{err: &out, environ: s.environ, network: []kgo.Opt{kgo.Dialer(s.dial)}}
		c.out = new(bytes.Buffer)
		c.network = append(c.network, kgo.WithHooks(onRecord(func(r *kgo.Record) {
			if r.Topic == s.topics.Repartition { // the backup has read the published totals of a partition
				pass.Do(func() { s.execute("merge cat dog") })
			}
		})))
		if run(s.Context(), strings.Fields("backup -"), c) == exitGood || !strings.Contains(out.String(), "merge") {
			s.Errorf("want a failure that names the merge: %s", &out)
		}
	})
}

func TestMergeKeepsPairsWhole(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "ann", "bob")
		before := s.allPairs()
		s.click(pairs.Like, "cat", "eve", "joe", "kim")
		s.click(pairs.Like, "dog", "joe")
		s.click(pairs.Unlike, "dog", "joe")
		s.says(exitGood, "merge cat dog --dry-run", "from 0 to 11")
		s.input = lateYes(func() { s.click(pairs.Unlike, "cat", "eve") })
		s.before(10, func() { s.click(pairs.Unlike, "cat", "kim") }) // after the pairs have moved
		s.ends(exitGood, "merge cat dog")
		s.totalsAre("dog,9")
		s.sumIs(7+6, 3)
		s.ends(exitGood, "merge dog cat")
		if after := s.allPairs(); after != before {
			s.Errorf("the pairs are %s, want %s", after, before)
		}
	})
}

// A merge without a lock: one run was killed after it had copied a pair, and another between the halves of its
// transfer.
func TestMergeFinishesThatOfAnEarlierRelease(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.ends(exitGood, "import --pairs "+writeFile(s.T, "viewer,video\nann,cat\nbob,cat\nann,dog\n"))
		owners := s.processor().RepartitionPartitions
		half := window.Parcel{Totals: []window.ImportedTotal{{ID: "cat", Total: -7}},
			Import:     window.ImportID([]byte("\xca\xc8\x9c\x00\x01\x02\x00\x00\x00\x00\x00\x00\x07\xffmg")),
			Partitions: owners, Partition: likes.Partition([]byte("cat"), owners), Through: "cat"}
		s.Produce(&kgo.Record{
			Topic: s.topics.Repartition, Partition: int32(half.Partition), Key: []byte(window.ParcelKey), Value: half.Append(nil),
		})
		s.prints("status", "the same videos")
		s.says(exitUnknown, "merge cat eel", "the same videos")
		s.says(exitUnknown, "import --abandon", "no import is unfinished")
		s.says(exitGood, "merge cat dog", "interrupted")
		s.totalsAre("dog,9")
		s.proven()
	})
}
