//go:build unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// Under the name "counter", the test binary is the command. So scripts can run it without another build.
func init() {
	if filepath.Base(os.Args[0]) == "counter" {
		main()
	}
}

// shell runs the manual's scripts in a folder of its own.
type shell struct {
	t        *testing.T
	dir, bin string
}

func newShell(t *testing.T) *shell {
	sh := &shell{t, t.TempDir(), t.TempDir()}
	self, err := os.Executable()
	if err == nil {
		err = os.Symlink(self, filepath.Join(sh.bin, "counter"))
	}
	if err != nil {
		t.Fatal(err)
	}
	return sh
}

// recipes returns the shell blocks under a heading of a page in docs.
func recipes(t *testing.T, page, heading string) (scripts []string) {
	t.Helper()
	text, err := os.ReadFile("../docs/" + page)
	_, section, _ := strings.Cut(string(text), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		scripts = append(scripts, block[1])
	}
	if len(scripts) == 0 {
		t.Fatalf("%s has no script under %q: %v", page, heading, err)
	}
	return scripts
}

func (sh *shell) write(name, text string) {
	if err := os.WriteFile(filepath.Join(sh.dir, name), []byte(text), 0o644); err != nil {
		sh.t.Fatal(err)
	}
}

// try runs a script against a fleet. When ctx ends, it kills the script and its commands.
func (sh *shell) try(ctx context.Context, r *running, script string, environ ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "sh", "-c", script)
	cmd.Dir = sh.dir
	cmd.Env = slices.Concat(r.environ, environ, []string{"PATH=" + sh.bin + ":" + os.Getenv("PATH"), "GORACE=atexit_sleep_ms=0"})
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (sh *shell) run(r *running, script string, environ ...string) string {
	sh.t.Helper()
	out, err := sh.try(sh.t.Context(), r, script, environ...)
	if err != nil {
		sh.t.Fatalf("%s%v\n%s", script, err, out)
	}
	return out
}

// refuses checks that a script fails, and prints a text.
func (sh *shell) refuses(text string, r *running, script string, environ ...string) {
	sh.t.Helper()
	if out, err := sh.try(sh.t.Context(), r, script, environ...); err == nil || !strings.Contains(out, text) {
		sh.t.Fatalf("%sended with %v, want a failure with %q:\n%s", script, err, text, out)
	}
}

// runKilled kills a script again and again, later each time, until it succeeds.
func (sh *shell) runKilled(r *running, script string, environ ...string) {
	sh.t.Helper()
	for life := 20 * time.Millisecond; ; life *= 2 {
		ctx, cancel := context.WithTimeout(sh.t.Context(), life)
		out, err := sh.try(ctx, r, script, environ...)
		killed := ctx.Err() != nil
		if cancel(); err == nil {
			return
		} else if !killed {
			sh.t.Fatalf("%s%v\n%s", script, err, out)
		}
	}
}

// oldTable lists a site's likes: some of the crowd's, and those of 400 viewers who like fox and owl and never click.
func (o *oracle) oldTable() string {
	table := "user_id,video_id,created_at\n"
	add := func(viewer, video string) {
		table += viewer + "," + video + ",2024-01-31 23:59:00+00\n"
		o.list(click{http.MethodPut, pair{viewer, video}})
	}
	for i := range crowdViewers * len(crowdVideos) {
		if i%3 > 0 {
			add(fmt.Sprint("u", i/len(crowdVideos)), crowdVideos[i%len(crowdVideos)])
		}
	}
	for i := range 400 {
		add(fmt.Sprint("idle", i), "fox")
		add(fmt.Sprint("idle", i), "owl")
	}
	return table
}

// oldTotal lists the other likes of a video, as a file of totals.
func (o *oracle) oldTotal(video string, n int) string {
	for range n {
		o.list(click{http.MethodPost, pair{video: video}})
	}
	return fmt.Sprintf("video,total\n%s,%d\n", video, n)
}

// furnish imports a site's pairs and totals.
func (o *oracle) furnish(r *running) {
	r.must(exitGood, "imported", "import", "--yes", "--pairs", writeFile(r.t, o.oldTable()))
	r.must(exitGood, "imported", "import", "--yes", "--add", writeFile(r.t, o.oldTotal("cat", 1000)))
}

// getJSON decodes an answer of the gateway.
func (r *running) getJSON(path string, into any) {
	r.t.Helper()
	resp, err := http.Get("http://" + r.at.Page + path)
	if err != nil {
		r.t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil || resp.StatusCode != http.StatusOK {
		r.t.Fatalf("GET %s: status %d, %v", path, resp.StatusCode, err)
	}
}

// checkWindows checks that fox's windows and rank have only its n clicked likes, and that owl has none.
func (r *running) checkWindows(n int) {
	r.t.Helper()
	type counts struct {
		ID                          string
		Count, Likes, Unlikes, Late int
	}
	var fox, owl counts
	r.eventually("the gateway has fox's likes", func() bool { r.getJSON("/videos/fox/likes/sum", &fox); return fox.Likes >= n })
	if r.getJSON("/videos/owl/likes/sum", &owl); fox.Likes != n || fox.Unlikes+owl.Likes+owl.Unlikes != 0 {
		r.t.Errorf("the windows have %+v and %+v, want only %d likes of fox", fox, owl, n)
	}
	r.eventually("the week's ranking has fox's clicks, and nothing imported", func() bool {
		var week struct{ Videos []counts }
		r.getJSON("/videos/trending?window=7d", &week)
		ranked := map[string]int{}
		for _, v := range week.Videos {
			ranked[v.ID] = v.Count
		}
		return len(ranked) > 0 && ranked["fox"] == n-fox.Late && ranked["owl"] == 0
	})
	r.must(exitGood, "EXACT", "audit")
}

func TestRecipeCutOver(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	site, o, sh := startStack(t), newOracle(t), newShell(t)
	cutOver := recipes(t, "reference/import.md", "Cut over a site")[0]
	table := o.oldTable()
	stopWatching := o.watch(site)

	// The trial has the first half of the table, and a row that is deleted afterwards.
	o.list(click{http.MethodPut, pair{"ann", "cat"}})
	sh.write("likes.csv", table[:strings.Index(table, "idle200,")]+"ann,cat,\n")
	sh.run(site, cutOver)
	o.send(site, click{http.MethodDelete, pair{"ann", "cat"}})

	// These rows come only with the last import, after their viewers' clicks.
	for _, p := range []pair{{"bob", "cat"}, {"cyd", "dog"}, {"dan", "eel"}} {
		table += p.viewer + "," + p.video + ",2024-02-01 08:00:00+00\n"
		o.list(click{http.MethodPut, p})
	}
	o.send(site, click{http.MethodDelete, pair{"bob", "cat"}}, click{http.MethodDelete, pair{viewer: "cyd"}},
		click{http.MethodPut, pair{"dan", "eel"}}, click{http.MethodPut, pair{"dan", "fox"}})
	stop := o.load(site)
	sh.write("likes.csv", table)
	sh.write("anonymous.csv", o.oldTotal("owl", 70))
	sh.runKilled(site, cutOver)
	sh.run(site, cutOver)
	stopWatching()

	site.must(exitGood, "imported", "import", "--yes", "--add", writeFile(t, "video,total\nowl,7000\n")) // a mistake
	sh.write("totals.csv", "video,total\nowl,470\n")
	sh.runKilled(site, recipes(t, "reference/import.md", "Correct totals")[0])

	site.produce(likes.DefaultTopics().Ingestion, "emu", // a viewer's like whose pair is lost
		kgo.RecordHeader{Key: likes.KindHeader, Value: []byte(likes.Clicked.String())})
	sh.runKilled(site, recipes(t, "reference/import.md", "Repair")[0])
	stop()
	o.check(site)
	site.checkWindows(1)
}

func TestRecipeBackupAndRestore(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	lost, o, sh := startStack(t), newOracle(t), newShell(t)
	o.furnish(lost)
	for _, video := range []string{"Cat", " cat", "cat ", " ", "=1+1", "'=1+1", "'", "-1", "a,b", `"a"`, `\N`, "NULL", "end",
		"007", "1.23E+11", "#1", "..", "\ufeffa", "猫", "\u00a0", strings.Repeat("x", 128)} {
		lost.produce(likes.DefaultTopics().Ingestion, video)
		o.list(click{http.MethodPost, pair{video: video}})
	}
	lost.produce(likes.DefaultTopics().Ingestion, "disliked", kgo.RecordHeader{Key: likes.CountHeader, Value: []byte("-2")})
	o.want.other["disliked"] = -2

	folder := filepath.Join(sh.dir, "my backups")
	nightly, restore := recipes(t, "backup.md", "Back up every night")[0], recipes(t, "backup.md", "Restore")[0]
	stop := o.load(lost)
	sh.runKilled(lost, nightly, "BACKUPS="+folder)
	earlier, _ := filepath.Glob(filepath.Join(folder, "*.gz"))
	monday := filepath.Join(sh.dir, "monday.gz")
	if err := os.Link(earlier[0], monday); err != nil {
		t.Fatal(err)
	}
	o.send(lost, click{http.MethodPut, pair{"ann", "owl"}}) // so that the two backups differ
	began := o.mark()
	out := sh.run(lost, nightly, "BACKUPS="+folder, "KEEP=1")
	stop()
	kept, _ := filepath.Glob(filepath.Join(folder, "*.gz"))
	if len(kept) != 1 || strings.Contains(out, "Warning") {
		t.Fatalf("the folder has %q, want only the new backup, made without a warning:\n%s", kept, out)
	}
	tuesday := "FILE=" + kept[0]
	sh.refuses("has the file's likes already", lost, restore, tuesday)
	check := recipes(t, "backup.md", "Check a backup")[0]
	sh.run(lost, check, tuesday)
	whole, err := os.ReadFile(kept[0])
	if err != nil {
		t.Fatal(err)
	}
	sh.write("cut.gz", string(whole[:len(whole)-20]))
	sh.refuses("damaged", lost, check, "FILE=cut.gz")
	lost.stop()

	fresh := startStack(t)
	o.watch(fresh)
	sh.runKilled(fresh, restore, tuesday)
	sh.refuses("has the file's likes already", fresh, restore, "FILE="+monday)
	restored := o.fork(began, fresh)
	sh.run(fresh, restore, tuesday)
	restored.check(fresh)
	if out := fresh.must(exitGood, "", "export", "--pairs"); !strings.Contains(out, "idle7,owl,2024-01-31T23:59:00") {
		t.Errorf("the pairs have lost their times:\n%.300s", out)
	}
	fresh.must(exitGood, `"counter backup" both`, "export")
}

func TestRecipeMove(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	old, next, o, sh := startStack(t), startStack(t), newOracle(t), newShell(t)
	move := recipes(t, "reference/failover.md", "Move to another Kafka cluster")[0]
	environ := []string{"OLD=" + old.at.Kafka[0], "NEW=" + next.at.Kafka[0], "PAUSE=0"}
	o.furnish(old)
	o.watch(next)
	stop := o.load(old)
	// In this run, the pause is one more like, so that the two backups surely differ.
	sh.write("more.csv", o.oldTotal("owl", 1))
	sh.refuses("still takes likes", old, "sleep() { counter import --yes --add more.csv; }\n"+move, environ...)
	stop()

	// The new cluster has none of the pairs that these clicks take back.
	o.send(old, click{http.MethodPut, pair{"ann", "cat"}}, click{http.MethodPut, pair{"bob", "dog"}})
	o.send(next, click{http.MethodDelete, pair{"ann", "cat"}}, click{http.MethodDelete, pair{viewer: "bob"}},
		click{http.MethodPut, pair{"bob", "fox"}})
	stop = o.load(next)
	sh.runKilled(next, move, environ...)
	old.stop()
	stop()
	o.check(next)
	next.checkWindows(1)
}
