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

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.programs, "programs", "dist", "folder with the programs")
	flag.StringVar(&o.who, "who", "parts,standalone", "what to measure, in this order")
	flag.IntVar(&o.videos, "videos", 1_000_000, "number of videos")
	flag.DurationVar(&o.pane, "pane", 10*time.Second, "COUNTER_PANE; a run takes up to twelve panes")
	flag.StringVar(&o.profile, "cpuprofile", "", "file for a CPU profile of standalone's first eight panes")
	o.Main("bench standalone", o.run)
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	programs, who, profile string
	videos                 int
	pane                   time.Duration
}

func (o *options) run(ctx context.Context) error {
	contestants := strings.Split(o.who, ",")
	unknown := func(who string) bool { return who != "parts" && who != "standalone" }
	if flag.NArg() > 0 || o.videos < 1 || slices.ContainsFunc(contestants, unknown) {
		return errors.New("usage: embedded [flags], with -videos at least 1, and -who of parts and standalone; see -h")
	}
	if err := o.Claim(ctx); err != nil {
		return err
	}
	for _, who := range contestants {
		if err := o.measure(ctx, who); err != nil {
			return fmt.Errorf("%s: %w", who, err)
		}
	}
	return nil
}

func (o *options) measure(ctx context.Context, who string) (err error) {
	run, err := o.Begin()
	if err != nil {
		return err
	}
	defer run.End(&err)
	api, err := program.FreeAddr()
	if err != nil {
		return err
	}
	names := []string{"processor", "functions", "gateway"}
	if who == "standalone" {
		names, run.Env = []string{"standalone"}, []string{"COUNTER_DATA_DIR=" + run.Data()} // it has its own broker
	} else {
		run.Env = append(run.Env, "KAFKA_GROUP_ID_FOR_WORKER="+filepath.Base(run.Folder))
	}
	run.Env = append(run.Env, "COUNTER_PANE="+o.pane.String(), "COUNTER_API_ADDR="+api,
		"COUNTER_GATEWAY_ADDR=127.0.0.1:0", "COUNTER_KAFKA_ADDR=127.0.0.1:0")
	running, brokerBefore := make([]*program.Program, len(names)), o.BrokerCPU()
	for i, name := range names {
		if running[i], err = run.Ready(ctx, filepath.Join(o.programs, name)); err != nil {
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
			"together", cpu.Seconds(), peak>>20, (o.BrokerCPU() - brokerBefore).Seconds())
	}
	program.PrintLine(os.Stdout, "Standalone/who="+who,
		program.Value{N: cpu.Seconds(), Unit: "cpu-s"}, program.Value{N: float64(peak >> 20), Unit: "peak-MB"})
	return nil
}
