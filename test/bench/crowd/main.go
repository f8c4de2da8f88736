//go:build linux

// Command crowd plays a viral moment, from the POST to the client. A crowd follows one video, which is liked over HTTP.
// Meanwhile other visitors keep pages with many videos open, follow quiet videos, and read /totals. The command reports
// the delays of each group, and what the gateway spends on an event and on a client. It fails unless every client ends
// with the exact total. `make bench-gateway` starts a broker and runs this command.
//
// A delay runs from the start of a POST until a client has read a total that includes its likes. The viral video is
// also liked in a case without a crowd, so that the cases differ only in their followers.
//
// All cases share one processor and one API. Each has a new gateway, because a process keeps the memory that earlier
// clients have needed.
//
// With -who, -viewers, -videos or -reference, the crowd is spread over many videos instead, and the gateway is compared
// with the reference server. With -hostile, such a crowd is measured before, during and after an attack on the gateway.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/test/bench/internal/rig"
)

// options holds the command's flags.
type options struct {
	*rig.Rig
	gateway, before, processor, functions string

	caddy      string // empty if clients connect directly
	kinds      string
	followers  string
	rate       int
	warm, span time.Duration
	warmBroker time.Duration

	// These are for a spread crowd.
	who, reference, attack string
	viewers, videos        int
	hostile                bool
}

// These are the defaults of -followers. A proxy needs two open files for each client, and much more memory.
const (
	directFollowers  = "0,10000,18000"
	proxiedFollowers = "0,2000"
)

func main() {
	o := options{Rig: new(rig.Rig)}
	flag.StringVar(&o.gateway, "gateway", "dist/gateway", "the program to measure")
	flag.StringVar(&o.before, "before", "", "another gateway program, which plays each case too; ratios are printed")
	flag.StringVar(&o.processor, "processor", "dist/processor", "the program that counts the likes")
	flag.StringVar(&o.functions, "functions", "dist/functions", "the program that takes the likes")
	flag.StringVar(&o.caddy, "caddy", "",
		"Caddy's program: all clients then use HTTPS, through the proxy of "+oneServer)
	flag.StringVar(&o.kinds, "kinds", "totals,counts,socket",
		"how clients follow, with commas: totals (/totals/stream), counts (/videos/likes/stream), socket (Socket.IO)")
	flag.StringVar(&o.followers, "followers", "",
		"sizes of the crowd, with commas; 0 is no crowd (default "+directFollowers+", or "+proxiedFollowers+
			" with -caddy)")
	flag.IntVar(&o.rate, "rate", 1000, "likes per second of the crowd's videos; 200 with -hostile")
	flag.DurationVar(&o.warm, "warm", 3*time.Second, "how long each case runs before it is measured")
	flag.DurationVar(&o.warmBroker, "warm-broker", 30*time.Second, "how long likes are sent before the first case")
	flag.DurationVar(&o.span, "for", 12*time.Second, "how long to measure each case; 30s for a spread crowd")
	flag.StringVar(&o.who, "who", "ours,reference", "spread the crowd over many videos, and measure these servers")
	flag.IntVar(&o.viewers, "viewers", 10_000, "measure a spread crowd of this size; 1000 with -hostile")
	flag.IntVar(&o.videos, "videos", 100, "spread the crowd over this many videos")
	flag.StringVar(&o.reference, "reference", referenceFolder,
		"measure a spread crowd, with the reference server (server.mjs) that is installed in this folder")
	flag.BoolVar(&o.hostile, "hostile", false, "measure a spread crowd at our gateway, without and with hostile clients")
	flag.StringVar(&o.attack, "attack", "",
		"attack the gateway at this address until standard input ends (used by -hostile itself)")
	o.Main("bench gateway", func(ctx context.Context) error { return run(ctx, o) })
}

// run plays what the flags select.
func run(ctx context.Context, o options) error {
	switch {
	case flag.NArg() > 0:
		return errors.New("usage: crowd [flags]; see -h")
	case o.attack != "":
		return attack(ctx, o)
	case !given("who", "viewers", "videos", "reference", "hostile", "attack"):
		return runViral(ctx, o)
	case given("before", "caddy", "kinds", "followers", "warm-broker"):
		return errors.New("a spread crowd takes none of -before, -caddy, -kinds, -followers and -warm-broker; see -h")
	}
	if !given("for") {
		o.span = 30 * time.Second
	}
	// The followers must leave the machine mostly idle, so that the harm of an attack shows.
	if o.hostile && !given("viewers") {
		o.viewers = 1000
	}
	if o.hostile && !given("rate") {
		o.rate = 200
	}
	return runSpread(ctx, o)
}

// given reports whether the command line has one of the flags.
func given(names ...string) (found bool) {
	flag.Visit(func(f *flag.Flag) { found = found || slices.Contains(names, f.Name) })
	return found
}

// A scene is one case of the benchmark.
type scene struct {
	kind      kind
	followers int    // the size of the crowd
	who       string // ours or before
}

// These name the gateways of -gateway and -before, and the server of -reference.
const (
	ours      = "ours"
	before    = "before"
	reference = "reference"
)

func (s scene) String() string {
	return fmt.Sprintf("kind=%s/followers=%d/who=%s", s.kind, s.followers, s.who)
}

// runViral plays a viral moment.
func runViral(ctx context.Context, o options) (err error) {
	if o.rate < 1 || o.span < time.Second || o.warm < 0 {
		return errors.New("usage: crowd [flags], with -rate at least 1 and -for at least 1s; see -h")
	}
	scenes, err := o.scenes()
	if err != nil {
		return err
	}
	s := &stage{options: o}
	if s.run, err = o.Begin(); err != nil {
		return err
	}
	defer s.run.End(&err)
	if err := s.startCounting(ctx, "viral"); err != nil {
		return err
	}
	// A new broker spends its first seconds compiling, which would count against the first case.
	fmt.Fprintln(os.Stderr, "a case without a crowd warms the broker up, and is left out of the results")
	if _, err := s.play(ctx, scene{kind: scenes[0].kind, who: ours}, o.warmBroker); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	printHeading(o)
	var results []result
	for _, sc := range scenes {
		r, err := s.play(ctx, sc, o.span)
		if err != nil {
			return fmt.Errorf("%v: %w", sc, err)
		}
		r.printRow()
		results = append(results, r)
	}
	printSummary(results)
	return nil
}

// scenes returns the cases that the flags select. The two gateways of a comparison play right after each other, so
// that they meet the machine in the same state.
func (o options) scenes() ([]scene, error) {
	sizes, err := o.crowdSizes()
	if err != nil {
		return nil, err
	}
	var scenes []scene
	for name := range strings.SplitSeq(o.kinds, ",") {
		k := kind(name)
		if !slices.Contains([]kind{totals, counts, socket}, k) {
			return nil, fmt.Errorf("-kinds has %q: expected totals, counts or socket", name)
		}
		for _, n := range sizes {
			if o.before != "" {
				scenes = append(scenes, scene{k, n, before})
			}
			scenes = append(scenes, scene{k, n, ours})
		}
	}
	return scenes, nil
}

// crowdSizes returns the numbers of -followers, lowered to what the limit on open files allows.
func (o options) crowdSizes() ([]int, error) {
	list := o.followers
	switch {
	case list != "":
	case o.caddy != "":
		list = proxiedFollowers
	default:
		list = directFollowers
	}
	sockets := 1
	if o.caddy != "" {
		sockets = 2 // the proxy connects to the gateway once for each client
	}
	most, err := rig.MostClients(sockets)
	if err != nil {
		return nil, err
	}
	most = max(most-pages-quietVideos, 0)
	var sizes []int
	for text := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 0 {
			return nil, fmt.Errorf("-followers has %q: expected a whole number of at least 0", text)
		}
		if n > most {
			fmt.Printf("the limit on open files allows only %d followers instead of %d\n", most, n)
			n = most
		}
		if !slices.Contains(sizes, n) {
			sizes = append(sizes, n)
		}
	}
	return sizes, nil
}
