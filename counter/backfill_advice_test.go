package main

import (
	"compress/gzip"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	gateway "distributed-counter/gateway/server"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
)

// backfillSite is a site with a gateway that has a folder.
type backfillSite struct {
	*site
	gateway *viewer
	dir     string
}

func inBackfillSite(t *testing.T, test func(*backfillSite)) {
	race.SkipShort(t)
	inEmptySite(t, func(s *site) { s.withBackfills(test) })
}

// inSmallBackfillSite is cheap enough for a quick test: its topics have one partition, and it has no viewers.
func inSmallBackfillSite(t *testing.T, test func(*backfillSite)) {
	underFakeTime(t, func(t *testing.T) {
		s := newSite(t)
		s.set("COUNTER_PANE=1s")
		s.startKafka()
		defer s.close()
		cfg := s.processor()
		cfg.IngestionPartitions, cfg.RepartitionPartitions, cfg.OutputPartitions = 1, 1, [3]int{1, 1, 1}
		s.launch(cfg)
		time.Sleep(5 * time.Second)
		s.withBackfills(test)
	})
}

func (s *site) withBackfills(test func(*backfillSite)) {
	b := &backfillSite{site: s, dir: s.TempDir()}
	s.set("COUNTER_GATEWAY_DIR=" + b.dir)
	b.startGateway()
	defer func() { b.gateway.end() }()
	test(b)
}

func (b *backfillSite) startGateway() {
	var closeFolder func()
	b.gateway = b.view(func(c *gateway.Config) {
		c.Pane, c.HistoryBytes = time.Second, 16<<20
		s := settings.Settings{GatewayDir: b.dir, GatewayCacheMiB: 8, GatewayKeepsDays: true}
		var err error
		closeFolder, err = gateway.UseFolder(&process.Process{Settings: s, Log: c.Log}, c)
		b.Must(err)
	})
	end := b.gateway.end
	b.gateway.end = func() {
		end()
		closeFolder()
	}
}

func (b *backfillSite) restartGateway() {
	b.gateway.end()
	b.startGateway()
	time.Sleep(5 * time.Second)
}

// feeds runs a command with a table on its input. Bars separate the rows.
func (b *backfillSite) feeds(command, table string, status int, texts ...string) string {
	b.Helper()
	b.input = strings.NewReader(strings.ReplaceAll(table, "|", "\n"))
	got, printed := b.execute(command + " --yes -")
	for _, text := range texts {
		if got != status || !strings.Contains(printed, text) {
			b.Fatalf("counter %s: status %d, want %d and %q: %s", command, got, status, text, printed)
		}
	}
	return printed
}

// has checks the likes of a video in the history of 1999.
func (b *backfillSite) has(video string, likes int) {
	b.Helper()
	b.gateway.gets("/videos/"+video+"/likes/sum?from=1999-01-01&to=2000-01-01", 200, fmt.Sprintf(`"likes":%d,`, likes))
}

func TestBackfillThatWouldDouble(t *testing.T) {
	const timed = "video,time|cat,1999-03-01 09:15|cat,1999-03-01 14:15|cat,1999-03-02 09:15"
	for name, first := range map[string]string{
		"another zone": timed, "daily counts": "video,date,likes|cat,1999-03-01,2|cat,1999-03-02,1",
		"another column": "video,time,likes|cat,1999-06-01 12:00,3",
	} {
		t.Run(name, func(t *testing.T) {
			inBackfillSite(t, func(b *backfillSite) {
				b.feeds("import", "video,total|cat,3", exitGood, "imported")
				b.feeds("backfill", first, exitGood, "added 3 of 3")
				b.feeds("backfill", first, exitGood, "added 0 of 3", "now has 3 likes")
				b.feeds("backfill --time-zone Europe/Berlin", timed, exitUnknown, "nothing was added", "undo it")
				b.has("cat", 3)
				b.undo()
				b.feeds("backfill --time-zone Europe/Berlin", timed, exitGood, "added 3 of 3")
				b.has("cat", 3)
				b.gateway.gets("/videos/cat/likes/sum?from=1999-03-01T08:00:00Z&to=1999-03-01T09:00:00Z", 200, `"likes":1,`)
			})
		})
	}
}

// The history keeps counted likes that were taken off the total, but they are not the file's.
func TestBackfillAfterALoweredTotal(t *testing.T) {
	inBackfillSite(t, func(b *backfillSite) {
		b.like(10)
		time.Sleep(30 * time.Second)
		b.feeds("import --set", "video,total|cat,9", exitGood, "")
		b.feeds("backfill", "video,date,likes|cat,1999-03-01,6|cat,1999-03-02,3", exitGood, "added 9 of 9", "10 likes more")
		b.restartGateway()
		time.Sleep(30 * time.Second)
		b.has("cat", 9)
	})
}

// A standalone without a folder for its history has left its file, whose totals were lowered until a new file with these counts is
// refused as snapshots.
func TestBackfillStaysAccepted(t *testing.T) {
	const table = "video,date,count|cat,1999-03-01,100|cat,1999-03-02,101|dog,1999-03-01,7"
	// killed leaves a report of a start that never comes to the comparison, because no processor runs.
	killed := func(b *backfillSite) {
		b.stop()
		b.startGateway()
		path := filepath.Join(b.dir, "backfill.json")
		report, err := os.ReadFile(path)
		if err != nil || !strings.Contains(string(report), `"done":false`) {
			b.Fatalf("the start has written %s, %v", report, err)
		}
		b.gateway.end()
		b.Must(os.WriteFile(path, report, 0o600))
		pairSite{b.site}.launchWithViewers(time.Second)
	}
	for name, whileDown := range map[string]func(*backfillSite){"upgrade": func(*backfillSite) {}, "upgrade and kill": killed} {
		t.Run(name, func(t *testing.T) {
			inBackfillSite(t, func(b *backfillSite) {
				b.feeds("import", "video,total|cat,101|dog,7", exitGood, "imported")
				b.works("erase --yes dog")
				b.feeds("backfill", table, exitUnknown, "nothing was added")
				b.gateway.end()
				b.feeds("backfill", table, exitGood, "the likes wait")
				file, err := os.Stat(filepath.Join(b.dir, backfill.FileName))
				b.Must(err)
				// A stored report may have neither a balance nor the member accepted.
				report := fmt.Sprintf(`{"file":%q,"at":"2000-01-01T00:00:20Z","done":true,"likes":208,"added":208,"known":0,"open":0,"no_total":0}`,
					file.ModTime().Format(time.RFC3339Nano))
				b.Must(os.WriteFile(filepath.Join(b.dir, "backfill.json"), []byte(report), 0o600))
				const other = "video,date,count|cat,1998-03-01,1"
				b.feeds("backfill", other, exitUnknown, "only copy")
				whileDown(b)
				b.startGateway()
				time.Sleep(time.Minute)
				b.has("cat", 201)
				b.has("dog", 0)
				b.feeds("backfill", other, exitGood, "added 1 of 1")
			})
		})
	}
}

// A standalone has handed over the only record of a backfill. Since then, one video was merged, and one erased.
func TestStoredBackfillOpensWhole(t *testing.T) {
	inBackfillSite(t, func(b *backfillSite) {
		b.feeds("import", "video,total|old,20|new,20|gone,5", exitGood, "imported")
		b.works("merge --yes old new")
		b.works("erase --yes gone")
		b.gateway.end()
		b.feeds("backfill", "video,date,count|old,1999-03-01,20|new,1999-03-01,20|gone,1999-03-01,5", exitGood, "the likes wait")
		path := filepath.Join(b.dir, backfill.FileName)
		file, err := os.Stat(path)
		b.Must(err)
		b.Must(backfill.Report{File: file.ModTime(), Done: true, Accepted: true, Stored: true}.Write(b.dir))
		draft := path + ".ABCD2345.part"
		b.Must(os.WriteFile(draft, nil, 0o600))
		b.startGateway()
		time.Sleep(time.Minute)
		b.has("old", 20)
		b.has("new", 20)
		b.has("gone", 0)
		if _, err := os.Stat(draft); err == nil {
			b.Error("the draft of a killed backfill stays")
		}

		// The manual's way to add what was left out.
		kept, _ := filepath.Glob(filepath.Join(b.dir, "set-aside", "*."+backfill.FileName))
		if len(kept) != 1 {
			b.Fatalf("set aside are %q, want the file", kept)
		}
		rows, err := exec.Command("sh", "-c", `gzip -cd "$0" | awk -F '\t' '$1 == "gone"'`, kept[0]).Output()
		b.Must(err)
		b.feeds("backfill --ignore-totals --video-column 1 --time-column 2 --count-column 3", string(rows), exitGood, "added 5 of 5")
		b.has("gone", 5)
	})
}

func TestBackfillAfterOtherChores(t *testing.T) {
	inBackfillSite(t, func(b *backfillSite) {
		const pairs = "viewer,video,time|ann,old,1999-03-01 09:15|bob,old,1999-03-02 09:15|ann,new,1999-03-03 09:15|cy,new,1999-03-02 09:15"
		b.feeds("backfill", pairs, exitFinding, "import them")
		b.feeds("import --pairs", pairs, exitGood, "imported")
		b.works("merge --yes old new")
		b.feeds("backfill", pairs, exitGood, "added 2 of 4", "merged", "new ids")

		b.undo()
		renamed := strings.ReplaceAll(pairs, "old", "new")
		b.feeds("backfill", renamed, exitGood, "now has 3 likes of these videos, whose totals are 3")
		b.has("new", 3)

		b.input = strings.NewReader("viewer,video\ncy,new")
		if _, plan := b.execute("unlike --yes --file - --save " + filepath.Join(b.dir, "saved.csv")); !strings.Contains(plan, "undo that backfill") {
			t.Errorf("the plan does not name the undo: %s", plan)
		}
		b.has("new", 3)
		b.undo()
		b.feeds("backfill", renamed[:strings.LastIndex(renamed, "|")], exitGood, "now has 2 likes of these videos, whose totals are 2")
		b.has("new", 2)
	})
}

// A stored backfill may have put a day's likes at its beginning, or at midnight in UTC if that is later.
func TestBackfillRepeatsAnEarlierRelease(t *testing.T) {
	inBackfillSite(t, func(b *backfillSite) {
		b.feeds("import", "video,total|berlin,5|newyork,5|utc,5", exitGood, "imported")
		file, err := os.Create(filepath.Join(b.dir, backfill.FileName))
		b.Must(err)
		text := gzip.NewWriter(file)
		fmt.Fprint(text, "counter-backfill\t1\t{}\n", "berlin\t920246400000\t5\t5\t3600000\t82800000\n",
			"newyork\t920264400000\t5\t5\t0\t86400000\n", "utc\t920246400000\t5\t5\t0\t86400000\n")
		b.Must(text.Close())
		b.Must(file.Close())
		for video, zone := range map[string]string{"berlin": "Europe/Berlin", "newyork": "America/New_York", "utc": "UTC"} {
			b.feeds("backfill --time-zone "+zone, "video,date,likes|"+video+",1999-03-01,5", exitGood, "added 0 of 5")
			b.has(video, 5)
		}
	})
}

// An owner who has only a log of anonymous likes follows the messages of both commands.
func TestBackfillOfAnonymousLikes(t *testing.T) {
	for name, log := range map[string]string{
		"written times": "video,time|cat,1999-03-01T10:00:00Z|dog,1999-03-01T10:05:00Z|cat,1999-03-02T11:00:07Z",
		"Unix times":    "video,time|cat,920282400|dog,920282700|cat,920372407",
	} {
		t.Run(name, func(t *testing.T) {
			inSmallBackfillSite(t, func(b *backfillSite) {
				b.feeds("backfill", log, exitFinding, "import them")
				b.feeds("import", log, exitUnknown, "--total-column none")
				b.feeds("import --total-column none", log, exitGood, "adds 3 likes")
				b.feeds("backfill", log, exitGood, "now has 3 likes of these videos, whose totals are 3")
				b.has("cat", 2)
				b.has("dog", 1)
			})
		})
	}
}
