// Command embedded measures what the program standalone costs with many videos, beside its parts: an API, a
// processor and a gateway on Apache Kafka. `make bench-standalone` starts a broker and runs it.
//
// Each video gets one like. A run ends when all final counts are published, and the gateway has every video.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/program"
)

func main() {
	var o options
	flag.StringVar(&o.broker, "broker", "localhost:9094", "the broker for the parts, which must be empty")
	flag.IntVar(&o.brokerPID, "broker-pid", 0, "the broker's process id, to measure its CPU time")
	flag.StringVar(&o.programs, "programs", "dist", "folder with the programs")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "folder for data and logs during a run")
	flag.StringVar(&o.who, "who", "parts,standalone", "what to measure, in this order")
	flag.IntVar(&o.videos, "videos", 1_000_000, "number of videos")
	flag.DurationVar(&o.pane, "pane", 10*time.Second, "COUNTER_PANE; a run takes up to twelve panes")
	flag.StringVar(&o.profile, "cpuprofile", "", "file for a CPU profile of standalone's first eight panes")
	program.Main("bench standalone", o.run)
}

// options holds the command's flags.
type options struct {
	broker, programs, dir, who, profile string
	brokerPID, videos                   int
	pane                                time.Duration
}

func (o *options) run(ctx context.Context) error {
	contestants := strings.Split(o.who, ",")
	unknown := func(who string) bool { return who != "parts" && who != "standalone" }
	if flag.NArg() > 0 || o.videos < 1 || slices.ContainsFunc(contestants, unknown) {
		return errors.New("usage: embedded [flags], with -videos at least 1, and -who of parts and standalone; see -h")
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(o.broker), kgo.MetadataMinAge(10*time.Millisecond))
	if err != nil {
		return fmt.Errorf("create client: %w", err)
	}
	defer cl.Close()
	admin := kadm.NewClient(cl)
	if err := program.CheckEmpty(ctx, admin); err != nil {
		return err
	}
	for _, who := range contestants {
		if err := errors.Join(o.measure(ctx, who), program.DeleteTopics(ctx, admin)); err != nil {
			return fmt.Errorf("%s: %w", who, err)
		}
	}
	return nil
}

func (o *options) measure(ctx context.Context, who string) (err error) {
	dir, err := os.MkdirTemp(o.dir, "bench-standalone-")
	if err != nil {
		return fmt.Errorf("make a folder: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }() // a failure to clean up must not fail the benchmark
	api, err := program.FreeAddr()
	if err != nil {
		return err
	}
	env := []string{
		"COUNTER_DATA_DIR=" + filepath.Join(dir, "data"), "COUNTER_PANE=" + o.pane.String(), "COUNTER_API_ADDR=" + api,
		"COUNTER_GATEWAY_ADDR=127.0.0.1:0", "COUNTER_KAFKA_ADDR=127.0.0.1:0",
	}
	names := []string{"standalone"}
	if who == "parts" {
		names = []string{"processor", "functions", "gateway"}
		env = append(env, "KAFKA_BROKERS="+o.broker, fmt.Sprint("KAFKA_GROUP_ID_FOR_WORKER=", filepath.Base(dir)))
	}
	var running []*program.Program
	defer func() {
		for _, p := range slices.Backward(running) {
			_, stopped := p.Stop()
			err = errors.Join(err, stopped)
		}
	}()
	brokerBefore := program.CPU(o.brokerPID)
	for _, name := range names {
		cfg := program.Config{Path: filepath.Join(o.programs, name), Log: filepath.Join(dir, name+".log"), Env: env}
		p, err := program.Start(ctx, cfg)
		if err != nil {
			return err
		}
		running = append(running, p)
		if _, err := p.Ready(ctx); err != nil {
			return err
		}
	}
	if err := o.count(ctx, "http://"+api, running); err != nil {
		return err
	}
	var cpu time.Duration
	var peak int64
	for i, p := range running {
		used, most := program.CPU(p.PID()), program.Peak(p.PID())
		fmt.Printf("%-10s %6.1f CPU s %6d MB\n", names[i], used.Seconds(), most>>20)
		cpu, peak = cpu+used, peak+most
	}
	if who == "parts" {
		fmt.Printf("%-10s %6.1f CPU s %6d MB, without the broker's %.1f CPU s\n",
			"together", cpu.Seconds(), peak>>20, (program.CPU(o.brokerPID) - brokerBefore).Seconds())
	}
	program.PrintLine(os.Stdout, "Standalone/who="+who,
		program.Value{N: cpu.Seconds(), Unit: "cpu-s"}, program.Value{N: float64(peak >> 20), Unit: "peak-MB"})
	return nil
}
