package main

import (
	"maps"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

func (r *running) totalsAre(want map[string]int64) {
	r.t.Helper()
	if got := r.exported(); !maps.Equal(got, want) {
		r.t.Fatalf("the totals are %v, want %v", got, want)
	}
}

func TestMistakesAreMended(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := startStack(t)
	s.like("cat", 2)
	s.must(exitGood, "imported 3 likes", "import", "--pairs", "--yes", writeFile(t, "viewer,video\nann,cat\nbob,cat\nann,dog\n"))
	s.must(exitGood, "imported the totals", "import", "--yes", "--add", writeFile(t, "video,total\ncat,1000\nowl,70\ntypo,5\nyak,1\n"))
	right := writeFile(t, "video,total\nant,3\ncat,100\nowl,70\ntypo,0\nzebu,4\n")
	s.must(exitUnknown, "pass --set", "import", "--dry-run", right)
	s.must(exitUnknown, "not for --pairs", "import", "--set", "--pairs", right)
	s.must(exitGood, "cat: from 1,004 to 100", "import", "--set", "--dry-run", right)
	s.must(exitUnknown, "nothing was changed", "import", "--set", right)
	s.must(exitGood, "corrected 4 videos", "import", "--set", "--yes", right)
	s.must(exitGood, `"result":"unchanged"`, "import", "--set", "--yes", "-o", "json", right)
	s.totalsAre(map[string]int64{"ant": 3, "cat": 100, "dog": 1, "owl": 70, "yak": 1, "zebu": 4})
	s.must(exitGood, "EXACT", "audit")

	export := filepath.Join(t.TempDir(), "totals.csv")
	s.must(exitGood, "exported 6 totals", "export", export)
	s.must(exitUnknown, "add --set", "import", "--yes", export)

	s.produce(likes.DefaultTopics().Ingestion, "dog", kgo.RecordHeader{Key: likes.KindHeader, Value: []byte("clicked")})
	s.must(exitGood, "dog: from 2 to 1", "repair", "--dry-run")
	s.must(exitFinding, "counter repair", "audit", "--viewers")
	s.must(exitGood, "corrected 1 video", "repair", "--yes")
	s.must(exitGood, "nothing was changed", "repair")
	s.must(exitGood, "EXACT", "audit", "--viewers")
	s.must(exitGood, "removes 176", "repair", "--only-viewers", "--yes")
	s.totalsAre(map[string]int64{"cat": 2, "dog": 1})
	s.must(exitGood, "corrected 5 videos", "import", "--set", "--yes", export)
	s.totalsAre(map[string]int64{"ant": 3, "cat": 100, "dog": 1, "owl": 70, "yak": 1, "zebu": 4})
}

// An import from a pipe was killed, and its content is gone.
func TestKilledImportBlocksNothing(t *testing.T) {
	inEmptySite(t, func(s *site) {
		s.like(1)
		partitions := len(s.Kafka.PartitionInfos(s.topics.Repartition))
		part := window.Parcel{Import: window.ImportID{1}, Partitions: partitions, Through: "m"}
		s.Produce(&kgo.Record{Topic: s.topics.Repartition, Key: []byte(window.ParcelKey), Value: part.Append(nil)})
		s.says(exitGood, "export --wait", "Warning: an import")
		s.says(exitUnknown, "backup -", "Warning: an import")
		s.says(exitGood, "import --abandon --yes", "ends import 0100")
		s.says(exitUnknown, "import --abandon --yes", "no import is unfinished")
	})
}

// The recorded backup is restored, with its total beyond what an export can hold.
func TestRestoreRecordedBackup(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	s := startStack(t)
	const file = "internal/backup/testdata/v1.backup"
	s.must(exitGood, `"result":"planned"`, "restore", "--dry-run", "-o", "json", file)
	s.must(exitGood, "restored 3 likes", "restore", "--yes", file)
	s.must(exitGood, "restored before", "restore", "--yes", file)
	s.must(exitUnknown, "counter backup", "export", "--wait")
	s.must(exitGood, "other\thuge\t18014398509481984\n", "backup", "-")
	s.must(exitGood, "corrected 1 video", "import", "--set", "--yes", writeFile(t, "video,total\nhuge,1\n"))
	s.totalsAre(map[string]int64{"cat": -1, "dog": 1, `Rome, "Italy" é`: 1, "huge": 1})

	other := startStack(t)
	other.must(exitGood, "restored 3 likes", "restore", "--only-pairs", "--yes", file)
	other.must(exitGood, "EXACT", "audit", "--viewers")
	other.totalsAre(map[string]int64{})
}
