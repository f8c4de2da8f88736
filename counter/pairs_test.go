package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

// must runs a command, and returns its output if it ends with the given status, and has printed some text.
func (r *running) must(status int, text string, args ...string) string {
	r.t.Helper()
	got, out, errOut := execute(r.t, r.environ, args...)
	if got != status || !strings.Contains(out+errOut, text) {
		r.t.Fatalf("counter %v: status %d, want %d and %q in %s%s", args, got, status, text, out, errOut)
	}
	return out
}

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.csv")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestLifeCycleOfPairs(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := startStack(t)
	first := writeFile(t, "user_id,video_id,created_at\nann,cat,2024-01-31 23:59:00+00\nbob,cat,\n")
	s.must(exitUnknown, "needs --pairs", "import", "--keep-totals", first)
	s.must(exitUnknown, "not for --pairs", "import", "--pairs", "--duplicates=sum", first)
	s.must(exitGood, "2 likes, of 2 viewers and 1 video.", "import", "--pairs", "--dry-run", first)
	s.must(exitUnknown, "nothing was changed", "import", "--pairs", first)
	s.must(exitGood, "imported 2 likes", "import", "--pairs", "--yes", first)
	s.must(exitGood, "imported before", "import", "--pairs", "--yes", first)
	s.must(exitUnknown, "no import is unfinished", "import", "--pairs", "--abandon")

	s.must(exitGood, "imported 2 likes; 1 other was known", "import", "--pairs", "--yes", writeFile(t, "viewer,video\nann,cat\n=1,cat\ndan,cat\n"))
	s.must(exitGood, "imported the total of 1 video", "import", "--yes", "--add", writeFile(t, "video,total\ncat,2\n"))
	s.must(exitUnknown, "not the id of a viewer", "erase", "--viewer", "--yes", "me")
	s.must(exitGood, `{"viewers":1}`, "erase", "--viewer", "--yes", "-o", "json", "dan") // standalone promises no date
	s.eventually("the total has three pairs and two other likes", func() bool { return s.total("cat") == 5 })
	if got, want := s.must(exitGood, "exported 3 likes", "export", "--pairs", "--wait"),
		"viewer,video,time\n'=1,cat,\nann,cat,2024-01-31T23:59:00.000Z\nbob,cat,\n"; got != want {
		t.Errorf("exported %q, want %q", got, want)
	}
	s.must(exitGood, "over 3 partitions", "resize", "--viewers", "3")
	s.must(exitUnknown, "stop them first", "resize", "--viewers", "4", "--yes")
}

// A resize is killed after it has moved some rows, and finished with another number. No pair is lost or doubled.
func TestKilledResizeOfViewers(t *testing.T) {
	race.SkipShort(t)
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, pairs.DefaultIntents, pairs.DefaultPairs),
		kfake.SeedTopics(2, "video_clicks_ingestion"))
	s := &running{t: t, environ: []string{"KAFKA_BROKERS=" + kafka.ListenAddrs()[0]}}
	cl := kafka.Client(kgo.DefaultProduceTopic(pairs.DefaultPairs),
		kgo.MetadataMinAge(10*time.Millisecond))
	const n = 16_000 // two thirds of them move, which takes two transactions
	var records []*kgo.Record
	for i := range n {
		records = append(records, kgo.KeyStringRecord(fmt.Sprintf("u%d\tcat", i), "1000"))
	}
	records = append(records, kgo.KeySliceRecord([]byte(pairs.PositionKey), pairs.Position{Owners: 1, Pairs: n}.Encode()))
	kafkatest.Produce(t, cl, records...)
	before := s.must(exitGood, "exported 16000 likes", "export", "--pairs")
	s.must(exitUnknown, "nothing was changed", "resize", "--viewers", "3")

	f, err := cluster.Open(cluster.Config{Brokers: kafka.ListenAddrs(),
		Viewers: pairs.Config{Intents: pairs.DefaultIntents, Pairs: pairs.DefaultPairs, Group: "g"}})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	topics, err := viewers.Find(t.Context(), f)
	if err != nil {
		t.Fatal(err)
	}
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	err = resize.Viewers(ctx, topics, 3, 2, func(int64, int64) {
		if positions, _ := topics.Positions(t.Context()); len(positions) == 3 && positions[1] != nil {
			kill()
		}
	})
	if err == nil {
		t.Fatal("the resize was not killed")
	}
	s.must(exitUnknown, "counter resize --viewers 3", "export", "--pairs")
	s.must(exitGood, "spread over 4 partitions", "resize", "--viewers", "4", "--yes")
	s.must(exitGood, `"pairs":16000`, "resize", "--viewers", "4", "-o", "json")
	if after := s.must(exitGood, "", "export", "--pairs"); after != before {
		t.Errorf("the export has changed from %d to %d bytes", len(before), len(after))
	}
}

// The longest ids fill whole parcels, and the largest step of an erasure is one transaction.
func TestLongestViewer(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	longest := strings.Repeat("猫", pairs.MaxViewer/3)
	alike := longest[:len(longest)-3] + "犬"
	video := func(i int) string { return fmt.Sprintf("%s%06d", strings.Repeat("v", 122), i) }
	var table strings.Builder
	table.WriteString("viewer,video,time\n" + alike + "," + video(0) + ",\n")
	left := table.String()
	for i := range pairs.ErasureStep {
		table.WriteString(longest + "," + video(i) + ",\n")
	}
	s, backup := startStack(t), filepath.Join(t.TempDir(), "likes.backup")
	s.must(exitUnknown, "1 to 255 bytes", "import", "--pairs", "--yes", writeFile(t, left+longest+"x,cat,\n"))
	s.must(exitGood, "imported 20,001 likes", "import", "--pairs", "--yes", writeFile(t, table.String()))
	s.must(exitGood, "20,001 likes", "backup", backup)
	s.stop()

	s = startStack(t)
	s.must(exitGood, "restored 20,001 likes", "restore", "--yes", backup)
	if got := s.must(exitGood, "exported", "export", "--pairs", "--wait"); got != table.String() {
		t.Errorf("exported %d bytes that differ from the %d imported", len(got), table.Len())
	}
	s.must(exitGood, "EXACT", "audit", "--viewers")
	s.must(exitGood, `{"viewers":1}`, "erase", "--viewer", "--yes", "-o", "json", longest)
	if got := s.must(exitGood, "exported", "export", "--pairs", "--wait"); got != left {
		t.Errorf("exported %.1000q after the erasure, want %q", got, left)
	}
	s.eventually("the likes are taken back", func() bool { return s.total(video(0)) == 1 && s.total(video(1)) == 0 })
	s.must(exitGood, "EXACT", "audit", "--viewers")
}

// Earlier positions stay in the topic until Kafka compacts it.
func TestExportPassesOverEarlierPositions(t *testing.T) {
	for refusal, earlier := range map[string][]byte{
		"writing lost pairs back": pairs.Position{Owners: 1, Refill: true}.Encode(),
		"at offset 1":             []byte("of another program"),
	} {
		t.Run(refusal, func(t *testing.T) {
			kafka := kafkatest.Start(t, kfake.SeedTopics(1, pairs.DefaultIntents, pairs.DefaultPairs))
			s := &running{t: t, environ: []string{"KAFKA_BROKERS=" + kafka.ListenAddrs()[0]}}
			cl := kafka.Client(kgo.DefaultProduceTopic(pairs.DefaultPairs))
			key := []byte(pairs.PositionKey)
			kafkatest.Produce(t, cl, kgo.KeyStringRecord("ann\tcat", "1000"), kgo.KeySliceRecord(key, earlier))
			s.must(exitUnknown, refusal, "export", "--pairs")
			whole := pairs.Position{Owners: 1, Pairs: 2}.Encode()
			kafkatest.Produce(t, cl, kgo.KeyStringRecord("bob\tcat", "1000"), kgo.KeySliceRecord(key, whole))
			s.must(exitGood, "exported 2 likes", "export", "--pairs")

			// A newer version may have written rows that this one would miss.
			kafkatest.Produce(t, cl, kgo.KeyStringRecord(pairs.PositionKey, `{"version":99}`), kgo.KeySliceRecord(key, whole))
			s.must(exitUnknown, "newer version", "export", "--pairs")
		})
	}
}

func TestExportComparesPairsWithPositions(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.likedBy("cat", 6)
		s.likedBy("dog", 2)
		s.click(pairs.Unlike, "cat", "u5")
		s.awaitPairs(7)
		s.stop()
		exports := func(rows int, warnings ...string) {
			s.Helper()
			printed := s.works("export --pairs")
			ok := strings.Count(printed, "Warning") == len(warnings)
			for _, text := range append(warnings, fmt.Sprintf("exported %d likes", rows)) {
				ok = ok && strings.Contains(printed, text)
			}
			if !ok {
				s.Errorf("want %d pairs and the warnings %q: %s", rows, warnings, printed)
			}
		}
		write := func(partition int32, key string, value []byte) {
			s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Partition: partition, Key: []byte(key), Value: value})
		}
		exports(7)

		// The pairs of a video that is being erased are left out, but they are not missing.
		own := pairs.Owner("u0", pairOwners)
		other := (own + 1) % pairOwners
		positions := s.positions()
		positions[own].Closed = []pairs.Closed{{Video: "dog"}}
		write(own, pairs.PositionKey, positions[own].Encode())
		exports(5)

		// One partition lacks a pair, and another has one too many, so the sum is right.
		write(own, "u0\tcat", nil)
		stranger := "w"
		for pairs.Owner(stranger, pairOwners) != other {
			stranger += "w"
		}
		write(other, stranger+"\tcat", []byte("1000"))
		warning := func(p int32) string {
			return fmt.Sprintf("in %s/%d, but its checkpoint says %d,", pairs.DefaultPairs, p, positions[p].Pairs)
		}
		exports(5, warning(own), warning(other))

		// A position without the number does not stop an export either.
		write(other, pairs.PositionKey, fmt.Appendf(nil, `{"version":1,"owners":%d}`, pairOwners))
		exports(5, warning(own), "its checkpoint says 0,")
	})
}
