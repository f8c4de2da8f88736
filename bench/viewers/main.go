//go:build linux

// Command viewers measures the gateway. Many viewers connect over WebSockets, each watching one
// of a hundred videos, while likes come in and a processor counts the likes. The command reports
// memory per viewer, CPU, the share of the expected events that arrived, and the latency. The
// latency is the time from the acknowledgement of a like until a viewer of the video has read a
// total that includes the like. `make bench-gateway` starts a broker, and runs this command if BENCH has
// a flag that bench/crowd lacks, such as -who.
//
// The command compares the gateway with the reference server, which offers the same rooms
// but uses the reference implementation of Socket.IO in JavaScript. To keep the comparison fair,
// each of these two contestants is a process of its own, and the operating system
// reports its CPU and memory. Both contestants are measured with the same processor
// and the same simulated viewers, on one machine. The reference server has one
// advantage: it gets its records over a pipe, and need not talk to Kafka.
//
// With -hostile, all kinds of hostile clients attack our gateway at once. The
// command measures how well the gateway serves its viewers before, during and
// after the attack.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"distributed-counter/bench/internal/rig"
	"distributed-counter/bench/program"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.gateway, "gateway", "dist/gateway", "the program to measure")
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program that counts the likes")
	flag.StringVar(&o.reference, "reference", "dist/reference",
		"the folder in which the reference server (server.mjs) is installed")
	flag.StringVar(&o.who, "who", "ours,reference", "the servers to measure, separated by commas")
	flag.IntVar(&o.viewers, "viewers", 10_000, "WebSocket clients")
	flag.IntVar(&o.videos, "videos", 100, "number of videos; viewer i watches video i modulo this number")
	flag.IntVar(&o.rate, "rate", 1000,
		"likes per second, each of a random video; a processor publishes a video's running counts "+
			"at most twenty times a second")
	flag.DurationVar(&o.span, "for", 30*time.Second, "how long to measure")
	flag.BoolVar(&o.hostile, "hostile", false,
		"measure only our gateway, without and with hostile clients; defaults: "+hostileViewers+" viewers and "+hostileRate+" likes/s")
	flag.StringVar(&o.attack, "attack", "",
		"attack the gateway at this address until standard input ends (used by -hostile itself)")
	o.Main("bench gateway", func(ctx context.Context) error {
		o.applyHostileDefaults()
		return run(ctx, o)
	})
}

// options holds the command's flags.
type options struct {
	*rig.Rig
	gateway   string
	processor string
	reference string
	who       string
	viewers   int
	videos    int
	rate      int
	span      time.Duration
	hostile   bool
	attack    string
}

// These are the defaults of -viewers and -rate if -hostile is set. Such a load
// leaves the machine mostly idle.
const (
	hostileViewers = "1000"
	hostileRate    = "200"
)

func run(ctx context.Context, o options) error {
	if flag.NArg() > 0 || o.viewers < 1 || o.videos < 1 || o.rate < 1 || o.viewers < o.videos {
		return errors.New("usage: gateway [flags], with -videos and -rate at least 1, and -viewers at least -videos; see -h")
	}
	if o.attack != "" {
		return attack(ctx, o)
	}
	most, err := rig.MostClients()
	if err != nil {
		return err
	}
	if o.viewers > most {
		fmt.Printf("the limit on open files allows only %d viewers instead of %d\n", most, o.viewers)
		o.viewers = most
	}
	if o.viewers < o.videos {
		return fmt.Errorf("the limit on open files allows only %d viewers, fewer than the %d videos: "+
			"lower -videos, or raise the limit with ulimit -n, as root", o.viewers, o.videos)
	}
	if o.hostile {
		return measureHostile(ctx, o)
	}
	fmt.Printf("%d viewers, %d videos, %d likes/s for %v\n%s\n", o.viewers, o.videos, o.rate, o.span, header)
	for _, who := range strings.Split(o.who, ",") {
		r, err := measure(ctx, o, who)
		if err != nil {
			return fmt.Errorf("%s: %w", who, err)
		}
		fmt.Println(r)
		program.PrintLine(os.Stdout, "Gateway/who="+who, r.values()...)
	}
	return nil
}

// applyHostileDefaults sets -viewers and -rate to hostileViewers and hostileRate if
// -hostile is set. A flag that was given on the command line keeps its value.
func (o *options) applyHostileDefaults() {
	if !o.hostile {
		return
	}
	given := make(map[string]bool)
	flag.Visit(func(f *flag.Flag) { given[f.Name] = true })
	for name, value := range map[string]string{"viewers": hostileViewers, "rate": hostileRate} {
		if !given[name] {
			_ = flag.Set(name, value) // cannot fail: the value is a number
		}
	}
}
