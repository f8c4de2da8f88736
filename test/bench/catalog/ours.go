package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// fleet is one processor at a time, with the topics and the stores of one catalog.
type fleet struct {
	*options
	*rig.Run
	catalog   *catalog
	processor *program.Program // nil before the first start
}

// serverSettings matches the lines of one server's settings.env that bear on a processor's work.
var serverSettings = regexp.MustCompile(`(?m)^(COUNTER_(MEMORY_MIB|COMMIT_INTERVAL|VIEWERS)|\w+_PARTITIONS)=.*$`)

func (o *options) settings() ([]string, error) {
	env := []string{
		"COUNTER_PANE=2s", "LOG_LEVEL=info", "COUNTER_VIEWERS_SECRET=" + rand.Text() + rand.Text(),
		"COUNTER_LIVE_BUDGET=1000000", // or the budget would limit the likes a second
	}
	if o.pairs {
		env = append(env, "COUNTER_VIEWERS=on")
	}
	if !o.oneServer {
		return env, nil
	}
	text, err := os.ReadFile("deploy/one-server/settings.env")
	return append(env, serverSettings.FindAllString(string(text), -1)...), err
}

func (o *options) measureOurs(ctx context.Context, size int) (err error) {
	env, err := o.settings()
	if err != nil {
		return err
	}
	run, err := o.Begin(env...)
	if err != nil {
		return err
	}
	defer run.End(&err)
	run.OwnTopics("catalog")
	run.Env = append(run.Env, "TMPDIR="+run.Folder)
	f := &fleet{options: o, Run: run, catalog: newCatalog(size)}
	if err := f.fill(ctx); err != nil {
		return err
	}
	kinds := []string{stored, unknown}
	if o.pairs {
		kinds = append(kinds, viewers)
	}
	fmt.Println(heading)
	paths := strings.Split(o.processors, ",")
	for _, path := range paths {
		for _, kind := range kinds {
			if err := f.measureRow(ctx, path, kind); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
		}
	}
	if err := f.recount(ctx); err != nil {
		return err
	}
	if o.chores {
		return f.measureChores(ctx, paths[len(paths)-1])
	}
	return nil
}

// importSettings lets a processor count an import of pairs in one pass. Counting in parts reads all open panes again
// for each pane, and the benchmark's short panes leave many of them open.
func (f *fleet) importSettings() []string {
	if !f.pairs {
		return nil
	}
	return []string{"COUNTER_MEMORY_MIB=4096"}
}

// fill imports the catalog, and waits until it is published.
func (f *fleet) fill(ctx context.Context) error {
	file := f.Path("catalog.csv")
	write, args := f.catalog.writeTotals, []string{"import", "--yes"}
	if f.pairs {
		write, args = f.catalog.writePairs, append(args, "--pairs")
	}
	if err := writeFile(file, write); err != nil {
		return fmt.Errorf("write the catalog: %w", err)
	}
	if err := f.restart(ctx, f.filler, f.importSettings()...); err != nil {
		return err
	}
	if err := f.command(ctx, file, args...); err != nil {
		return err
	}
	return f.awaitPublished(ctx)
}

// awaitPublished waits until the processor has published all panes up to now, and has come to rest.
func (f *fleet) awaitPublished(ctx context.Context) error {
	const oldestOpenPane = `likes_watermark_age_seconds{partition="%d",stage="count"}`
	began := time.Now()
	for p := 0; p < f.partitions(); {
		if !wait.Sleep(ctx, time.Second) {
			return context.Cause(ctx)
		}
		metrics, err := f.processor.Metrics(ctx)
		if err != nil {
			return err
		}
		if age, ok := metrics[fmt.Sprintf(oldestOpenPane, p)]; ok && age < time.Since(began).Seconds()-1 {
			p++
		}
	}
	return settle(ctx, f.processor.PID(), 2)
}

// restart replaces the processor, so that its caches are empty.
func (f *fleet) restart(ctx context.Context, path string, env ...string) (err error) {
	if err := f.StopAll(); err != nil {
		return err
	}
	f.processor, err = f.Ready(ctx, path, env...)
	return err
}

func (f *fleet) measureRow(ctx context.Context, path, kind string) error {
	if err := f.restart(ctx, path); err != nil {
		return err
	}
	ready := time.Since(f.processor.Began)
	if err := settle(ctx, f.processor.PID(), 2); err != nil {
		return err
	}
	log, err := f.processor.Log()
	if err != nil {
		return err
	}
	if bytes.Contains(log, []byte("rebuilding the store")) || bytes.Contains(log, []byte("restored from")) {
		return fmt.Errorf("the processor did not take over the stores as they were:\n%s", log)
	}
	t := f.Topics
	who := contestant{path, f.processor.PID(), t.Ingestion, t.Live, t.Aggregations[len(t.Aggregations)-1]}
	r, err := f.measure(ctx, who, f.catalog.draw(kind, f.likes))
	if err != nil {
		return err
	}
	r.size = f.catalog.size
	r.print()
	metrics, err := f.processor.Metrics(ctx)
	fmt.Printf("  ready after %.1f s", ready.Seconds())
	if n := metrics["likes_store_lookups_total"]; n > 0 {
		fmt.Printf("; %.0f look-ups of %.1f µs", n, metrics["likes_store_lookup_seconds_total"]*1e6/n)
	}
	fmt.Println()
	return err
}

// recount compares every total with the likes that were sent.
func (f *fleet) recount(ctx context.Context) error {
	file := f.Path("export.csv")
	if err := f.command(ctx, file, "export", "--wait"); err != nil {
		return err
	}
	export, err := os.Open(file)
	if err != nil {
		return err
	}
	return errors.Join(f.catalog.compare(export), export.Close())
}

// command runs counter, with a file as its last argument unless that is empty, and prints what it has cost.
func (f *fleet) command(ctx context.Context, file string, args ...string) error {
	name := "counter " + strings.Join(args, " ")
	if file != "" {
		args = append(args, file)
	}
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, f.counter, args...)
	cmd.Stdout, cmd.Stderr = &output, &output
	fmt.Printf("%s: ", name)
	before := readingOf(f.processor.PID())
	usage, err := f.Execute(cmd)
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, output.Bytes())
	}
	fmt.Printf("%.1f CPU µs per video and %d MB; ", f.perVideo(usage.CPU), usage.Peak>>20)
	f.printProcessor(before)
	return nil
}

// printProcessor ends a line with what the processor has used since a reading.
func (f *fleet) printProcessor(before reading) {
	now := readingOf(f.processor.PID())
	fmt.Printf("the processor took %.1f CPU µs and read %d bytes per video, and peaked at %d MB; %.1f s\n",
		f.perVideo(now.cpu-before.cpu), (now.read-before.read)/int64(f.catalog.size),
		program.Peak(f.processor.PID())>>20, now.at.Sub(before.at).Seconds())
}

func (f *fleet) perVideo(d time.Duration) float64 {
	return float64(d.Microseconds()) / float64(f.catalog.size)
}
