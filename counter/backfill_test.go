//go:build unix

package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/testing/race"
	"distributed-counter/standalone/stack"
)

func TestBackfillAfterACutOver(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	dir := t.TempDir()
	site, sh := startStackWith(t, stack.Config{}, nil, "COUNTER_DATA_DIR="+dir), newShell(t)
	site.environ = append(site.environ, "COUNTER_DATA_DIR="+dir)
	berlin, _ := time.LoadLocation("Europe/Berlin")
	rng, table := rand.New(rand.NewPCG(1, 1)), "user_id,video_id,created_at\nann,gone,2019-05-05 10:00\n"
	totals, in2019 := map[string]int64{}, map[string]int64{}
	for viewer := range 2000 {
		video := fmt.Sprint("v", rng.IntN(5))
		at := time.Date(2018, 6, 1, 0, 0, rng.IntN(2*365*86400), 0, berlin)
		table += fmt.Sprintf("u%d,%s,%s\n", viewer, video, at.Format(time.RFC3339))
		totals[video]++
		if at.Year() == 2019 {
			in2019[video]++
		}
	}
	file := writeFile(t, table)
	site.must(exitFinding, "added 0 of", "backfill", "--yes", file)
	site.must(exitGood, "counter backfill", "import", "--yes", "--pairs", file)
	site.must(exitGood, "erased", "erase", "--yes", "gone")
	sh.write("likes.csv", table)
	sh.run(site, recipes(t, "reference/import.md", "Cut over a site")[1])

	var again backfilled
	table += "ann,v0," + time.Now().Add(9*time.Minute).Format(time.RFC3339) + "\nann,new,2019-05-05 10:00\n"
	site.decode(&again, "backfill", "--yes", writeFile(t, table))
	if want := (backfill.Outcome{Likes: 2003, Known: 2000, Open: 1, NoTotal: 2, FirstNoTotal: "gone"}); again.Outcome != want {
		t.Errorf("a longer file gives %+v, want %+v", again, want)
	}
	site.must(exitGood, "added 1 of", "backfill", "--yes", "--ignore-totals", writeFile(t, table))
	in2019["new"] = 1

	var ranking struct {
		Videos []struct {
			ID    string
			Count int64
			Total int
		}
	}
	site.getJSON("/videos/trending?from=2019-01-01&to=2020-01-01&tz=Europe/Berlin", &ranking)
	ranked := map[string]int64{}
	for _, v := range ranking.Videos {
		ranked[v.ID] = v.Count
		if v.Total != site.total(v.ID) {
			t.Errorf("the ranking gives %s a total of %d, but it has %d", v.ID, v.Total, site.total(v.ID))
		}
	}
	if !maps.Equal(ranked, in2019) {
		t.Errorf("2019 has %v, want %v", ranked, in2019)
	}
	var chart struct {
		Counts []struct{ Count, Total int64 }
	}
	site.getJSON("/videos/v0/likes/history?window=1d&from=2018-05-01&to=2020-07-01", &chart)
	var sum int64
	for _, day := range chart.Counts {
		sum += day.Count
		if day.Total != sum {
			t.Fatalf("a day has %+v after %d likes", day, sum)
		}
	}
	if sum != totals["v0"] {
		t.Errorf("the chart has %d likes, want %d", sum, totals["v0"])
	}
	site.totalsAre(totals)
	site.must(exitGood, "EXACT", "audit", "--viewers")
}

// The manual's two commands for daily counts give each video the sum of its days, in its total and in its history.
func TestBackfillOfDailyCounts(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	page, err := os.ReadFile("../docs/reference/import.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "# Daily counts\n")
	section, _, _ = strings.Cut(section, "\n#")
	commands := regexp.MustCompile(`(?m)^    counter (.*)`).FindAllStringSubmatch(section, -1)
	if len(commands) != 2 {
		t.Fatalf("the section has the commands %q, want an import and a backfill", commands)
	}

	dir := t.TempDir()
	site := startStackWith(t, stack.Config{}, nil, "COUNTER_DATA_DIR="+dir)
	file := writeFile(t, "video,date,count\ncat,2024-03-30,20\ndog,2024-03-30,3\ncat,2024-03-31,12\n")
	paths := strings.NewReplacer("daily.csv", file, "/srv/likes/gateway", dir)
	args := func(command []string) []string { return strings.Fields(paths.Replace(command[1]) + " --yes") }
	totals := map[string]int64{"cat": 32, "dog": 3}
	site.must(exitGood, "imported", args(commands[0])...)
	site.totalsAre(totals)
	site.must(exitGood, "added 35 of 35", args(commands[1])...)
	site.totalsAre(totals)
}

func TestBackfillWithoutAGateway(t *testing.T) {
	underFakeTime(t, func(t *testing.T) {
		dir, good := t.TempDir(), writeFile(t, "video,time\ncat,1999-01-01 10:05\n")
		if status, _, errOut := execute(t, nil, "backfill", "--yes", good, dir); status != exitUnknown {
			t.Errorf("a folder that no gateway has used: exit status %d: %s", status, errOut)
		}
		os.Mkdir(filepath.Join(dir, "counts"), 0o700) // as a stopped gateway leaves it
		for _, step := range []struct {
			args          []string
			says          string
			status, files int
		}{
			{[]string{good}, "COUNTER_GATEWAY_DIR", exitUnknown, 0},
			{[]string{good, filepath.Join(dir, "missing")}, "no folder", exitUnknown, 0},
			{[]string{good, good}, "overwritten", exitUnknown, 0},
			{[]string{writeFile(t, "video,time\ncat,1999-01-01\ndog,soon\n"), dir}, "line 3", exitUnknown, 0},
			{[]string{"--dry-run", good, dir}, "planned", exitGood, 0},
			{[]string{good, dir}, "queued", exitGood, 1},
			{[]string{good, dir}, "unfinished", exitUnknown, 1},
			{[]string{good, filepath.Join(dir, "other.gz")}, "written", exitGood, 2},
		} {
			status, out, errOut := execute(t, nil, append([]string{"backfill", "--yes", "--output=json"}, step.args...)...)
			files, _ := os.ReadDir(dir)
			if status != step.status || !strings.Contains(out+errOut, step.says) || len(files) != 1+step.files {
				t.Errorf("%+v: exit status %d, files %v:\n%s%s", step, status, files, out, errOut)
			}
		}
	})
}
