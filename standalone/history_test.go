//go:build unix

package main_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

// Kafka has none of the backfilled likes, so only the folder can bring them back.
func TestHistoryOutlastsARestart(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f, dir := newFleet(t), t.TempDir()
	kafka := program.FreeAddrs(t, 1)[0]
	f.environ = append(f.environ, "COUNTER_KAFKA_ADDR="+kafka, "COUNTER_VIEWERS=off")
	start := func() *program.Process {
		cmd := f.command("standalone")
		cmd.Dir = dir
		p := f.start(cmd)
		p.Line(t, "count_a_like")
		return p
	}
	counter := func(args, input string) {
		t.Helper()
		cmd := f.command("counter")
		cmd.Dir, cmd.Args, cmd.Stdin = dir, append(cmd.Args, strings.Fields(args)...), strings.NewReader(input)
		if out, err := cmd.CombinedOutput(); err != nil || strings.Contains(string(out), "the likes wait") {
			t.Fatalf("counter %s: %v: %s", args, err, out)
		}
	}
	p := start()
	counter("import --yes -", "video,total\nold,120\nnew,491\n")
	counter("backfill --yes - data", "video,date,likes\nold,2019-03-10,120\n")
	counter("backfill --yes -", "video,date,likes\nnew,2019-03-11,491\n")
	counter("merge --yes old new", "")
	f.stop(p)
	start()
	f.ask(f.gateway, "GET /likes/sum?from=2019-03-01&to=2019-04-01", "none", `"likes":611,`)
}

// A gateway does not start without its default folder, and each way out that it names works.
func TestRemediesForTheDefaultFolder(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	f, dir := newFleetWithKafka(t), t.TempDir()
	f.environ = append(f.environ, "COUNTER_GATEWAY_ADDR=127.0.0.1:0")
	starts := func(want string, environ ...string) {
		t.Helper()
		cmd := f.command("gateway", environ...)
		f.start(cmd).Line(t, "serving health checks")
		if left, _ := os.ReadDir(cmd.Dir); len(left) > 0 {
			t.Errorf("%v: the gateway has written %s", environ, left[0].Name())
		}
		if _, err := os.Stat(filepath.Join(dir, want)); err != nil {
			t.Errorf("%v: %v", environ, err)
		}
	}
	data := "COUNTER_DATA_DIR=" + dir
	starts("gateway/counts", data)
	f.refuses(f.command("gateway", data), "to off")
	starts("", data, "COUNTER_GATEWAY_DIR=off")
	starts("", data, "COUNTER_GATEWAY_DIR="+filepath.Join(dir, "own"))
	starts("1/gateway/counts", data+"/*")
	starts("2/gateway/counts", data+"/*")

	const unwritable = "COUNTER_DATA_DIR=/dev/null/data" // even for root
	f.refuses(f.command("gateway", unwritable), "to off")
	starts("", unwritable, "COUNTER_GATEWAY_DIR=off")
}
