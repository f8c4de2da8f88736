package stack_test

import (
	"archive/zip"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/standalone/stack"
)

var record = flag.String("record", "", "save a data folder of this version as testdata/`VERSION`.zip, "+
	"so that tests can check that later versions read it")

func TestMain(m *testing.M) { program.Main(m) }

// Each release reads what every earlier release has left in Kafka and on disk, and
// continues counting from there. For each release there is a file in testdata, which is
// written once and never changed. scripts/release/record.sh makes it.
// A file has the folder of that release's standalone, after the likes of
// recordData and a clean stop. With "-killed", the program was restarted before the last three likes, and then killed.
func TestDataOfEveryRelease(t *testing.T) {
	if *record != "" {
		recordData(t, filepath.Join("testdata", *record+".zip"))
	}
	files, err := filepath.Glob("testdata/*.zip")
	if err != nil || len(files) == 0 {
		t.Fatalf("data of releases: %q, %v, want at least one file", files, err)
	}
	newest := newestRelease(t) + ".zip"
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if filepath.Base(file) != newest {
				race.SkipShort(t)
			}
			t.Parallel()
			place, _ := start(t, small(t, unpack(t, file)))
			insist(t, place, "cat")
			c := read(t, place, func(c *counts) bool { return all("cat", 6)(c) && all("dog", 1)(c) })
			for id, want := range map[likes.VideoID]int64{"cat": 6, "dog": 1} {
				if c.totals[id] != want || c.live[id] != want {
					t.Errorf("total of %s: %d in final counts, %d in running counts, want %d", id, c.totals[id], c.live[id], want)
				}
				for _, w := range likes.Windows {
					if got := c.sums[w.Name+" "+string(id)]; got != uint64(want) {
						t.Errorf("likes of %s in windows of %s: %d, want %d", id, w.Name, got, want)
					}
				}
			}
		})
	}
}

// newestRelease returns the commit by which the recordings of the last release are named.
func newestRelease(t *testing.T) string {
	t.Helper()
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	match := regexp.MustCompile(`\nReleased on \S+, from commit (\w+)`).FindSubmatch(changelog)
	if match == nil {
		t.Fatalf("find a release in CHANGELOG.md: %v", err)
	}
	return string(match[1])
}

// insist sends a like with a key until it is accepted, as a client should. The broker's answers wait for the disk, which
// other tests can keep busy for longer than the deadline.
func insist(t *testing.T, at stack.Place, id string) {
	t.Helper()
	for tries := 1; ; tries++ {
		resp, body := request(t, "POST", at.API+"/dev/videos/"+id+"/likes", "{}", "Idempotency-Key: insist")
		if resp.StatusCode == 200 {
			return
		}
		if resp.StatusCode != 503 || tries == 30 {
			t.Fatalf("like %s: %d %s, want 200", id, resp.StatusCode, body)
		}
		time.Sleep(time.Second)
	}
}

// withoutPairs lists the recordings of releases that had neither viewers nor imports.
var withoutPairs = []string{"e56359cd", "e56359cd-killed", "5a45298a", "5a45298a-killed", "before-v1.0.0", "v1.0.0"}

// withoutMerge lists those of later releases that could not merge videos.
var withoutMerge = []string{"bbed283f", "3b7bb7e1"}

// The pairs and imports of [recordPairs], and the merge of [recordMerge], are all there, in a release's stores and in
// its topics.
func TestPairsOfEveryRelease(t *testing.T) {
	race.SkipShort(t)
	files, _ := filepath.Glob("testdata/*.zip")
	files = slices.DeleteFunc(files, func(file string) bool {
		return slices.Contains(withoutPairs, strings.TrimSuffix(filepath.Base(file), ".zip"))
	})
	if len(files) == 0 {
		t.Fatal("no release has recorded pairs")
	}
	for _, file := range files {
		for name, store := range map[string][]string{"stores": nil, "topics": {"COUNTER_STORE=memory"}} {
			t.Run(filepath.Base(file)+"/"+name, func(t *testing.T) {
				t.Parallel()
				s := small(t, unpack(t, file), slices.Concat(store, tokens, []string{"COUNTER_ANONYMOUS=single"})...)
				place, _ := start(t, s)
				checkPairs(t, s, &place)
				if !slices.Contains(withoutMerge, strings.TrimSuffix(filepath.Base(file), ".zip")) {
					checkMerge(t, s, &place)
				}
			})
		}
	}
}

// The files that each recording has imported. The video owl also has anonymous likes and viewers' likes.
const (
	importedTotals = "video,total\nowl,1000\nyak,70\n"
	importedPairs  = "viewer,video,time\nann,elk,2024-01-31T23:59:00Z\ncy,elk,2024-02-01T00:00:00Z\ncy,owl,2024-03-01T00:00:00Z\n"
)

func recordPairs(t *testing.T, s settings.Settings, place *stack.Place) {
	importFiles(t, place, "imported")
	like(t, *place, "owl")
	like(t, *place, "owl")
	ann, bob := signIn(t, s, place, "ann"), signIn(t, s, place, "bob")
	ann.write("PUT", "/likes/owl")
	bob.write("PUT", "/likes/owl")
	bob.write("PUT", "/likes/yak")
	ann.totals("owl,elk,yak", "[{1005} {2} {71}]")
	bob.write("DELETE", "/likes/yak")
	ann.totals("owl,elk,yak", "[{1005} {2} {70}]")
}

func checkPairs(t *testing.T, s settings.Settings, place *stack.Place) {
	ann, bob, cy := signIn(t, s, place, "ann"), signIn(t, s, place, "bob"), signIn(t, s, place, "cy")
	ann.totals("owl,elk,yak", "[{1005} {2} {70}]")
	ann.lists("owl", "elk")
	bob.lists("owl")
	var page struct{ Likes []struct{ ID, At string } }
	cy.send("GET", place.Page+"/viewers/me/likes", 200, &page)
	if got, want := fmt.Sprint(page.Likes), "[{owl 2024-03-01T00:00:00.000Z} {elk 2024-02-01T00:00:00.000Z}]"; got != want {
		t.Errorf("the imported pairs are %s, want %s", got, want)
	}

	// Whatever was there counts once, and can be taken back.
	importFiles(t, place, "repeated")
	ann.write("PUT", "/likes/owl")
	ann.write("DELETE", "/likes/elk")
	bob.write("DELETE", "/likes/owl")
	bob.write("PUT", "/likes/yak")
	cy.write("PUT", "/likes/owl")
	ann.lists("owl")
	bob.lists("yak")
	cy.lists("owl", "elk")
	ann.totals("owl,elk,yak", "[{1004} {1} {71}]")
}

// recordMerge merges a video with two anonymous likes and two viewers' likes into one with one of each. Eve likes both.
func recordMerge(t *testing.T, s settings.Settings, place *stack.Place) {
	for _, id := range []string{"old", "old", "new"} {
		like(t, *place, id)
	}
	dee, eve := signIn(t, s, place, "dee"), signIn(t, s, place, "eve")
	dee.write("PUT", "/likes/old")
	eve.write("PUT", "/likes/old")
	eve.write("PUT", "/likes/new")
	dee.totals("old,new", "[{4} {2}]")
	runCounter(t, place, "merged", "", "merge", "old", "new")
	dee.totals("old,new", "[{0} {5}]")
}

func checkMerge(t *testing.T, s settings.Settings, place *stack.Place) {
	dee, eve := signIn(t, s, place, "dee"), signIn(t, s, place, "eve")
	dee.totals("old,new", "[{0} {5}]")
	dee.lists("new")
	eve.lists("new")

	// The merge is known to be finished, a moved like can be taken back, and a second merge moves only what is new.
	runCounter(t, place, "unchanged", "", "merge", "old", "new")
	dee.write("DELETE", "/likes/new")
	like(t, *place, "old")
	dee.totals("old,new", "[{1} {4}]")
	runCounter(t, place, "merged", "", "merge", "old", "new")
	dee.totals("old,new", "[{0} {5}]")
}

// importFiles runs "counter import" for the totals and for the pairs, and expects the given result of both.
func importFiles(t *testing.T, at *stack.Place, result string) {
	t.Helper()
	for file, flag := range map[string]string{importedTotals: "--pairs=false", importedPairs: "--pairs"} {
		runCounter(t, at, result, file, "import", "--add", flag, "-")
	}
}

// runCounter runs a command of counter that changes the fleet, and expects the given result.
func runCounter(t *testing.T, at *stack.Place, result, input string, args ...string) {
	t.Helper()
	counter := filepath.Join(program.Shared(t, "./counter"), "counter")
	cmd := exec.CommandContext(t.Context(), counter, slices.Concat(args, []string{"--yes", "--output=json"})...)
	cmd.Env = append(os.Environ(), "KAFKA_BROKERS="+at.Kafka[0], "COUNTER_PANE=300ms", "COUNTER_VIEWERS=on")
	cmd.Stdin, cmd.Stderr = strings.NewReader(input), t.Output()
	if out, err := cmd.Output(); err != nil || !strings.Contains(string(out), `"`+result+`"`) {
		t.Fatalf("counter %q: %s, %v, want the result %s", args, out, err, result)
	}
}

// unpack returns a new folder with the content of a zip file.
func unpack(t *testing.T, file string) (dir string) {
	t.Helper()
	data, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	defer data.Close()
	dir = t.TempDir()
	if err := os.CopyFS(dir, data); err != nil {
		t.Fatal(err)
	}
	return dir
}

// recordData fills a stack, stops it, and writes its data folder to a zip file. After [recordPairs] and
// [recordMerge], it sends six likes. Three of them are in final counts, and the other three are in open windows.
func recordData(t *testing.T, file string) {
	dir := t.TempDir()
	s := small(t, dir, tokens...)
	place, stop := start(t, s)
	recordPairs(t, s, &place)
	recordMerge(t, s, &place)
	for range 3 {
		like(t, place, "cat")
	}
	read(t, place, all("cat", 3))
	for _, id := range []string{"cat", "cat", "dog"} {
		like(t, place, id)
	}
	c := read(t, place, func(c *counts) bool { return c.live["cat"] == 5 && c.live["dog"] == 1 })
	stop()
	if c.sums["1min dog"] != 0 {
		t.Fatal("the windows have closed before the stop: try again")
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	archive := zip.NewWriter(f)
	if err := errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), f.Close()); err != nil {
		t.Fatal(err)
	}
}
