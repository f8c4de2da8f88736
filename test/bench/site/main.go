// Command site measures what an ordinary day costs a whole installation: the CPU time and the disk writes of all its
// processes, the broker included. `make bench-site` starts a broker with the settings of deploy/one-server, and runs
// it. The same requests go to test/bench/peers/handler, a small handler over Redis or PostgreSQL. After each
// measurement of a cost, every total must equal the likes that were acknowledged.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/test/bench/internal/chart"
	"distributed-counter/test/bench/internal/rig"
)

func main() {
	b := bench{Rig: new(rig.Rig), ages: []int{unaged}}
	flag.StringVar(&b.programs, "programs", "dist", "the folder with processor, functions, gateway and standalone")
	flag.StringVar(&b.peer, "peer", "dist/bench-site-peer", "the program of test/bench/peers/handler")
	flag.StringVar(&b.settings, "settings", "deploy/one-server/settings.env", "the settings of the programs")
	flag.StringVar(&b.who, "who", "parts,redis,postgres",
		"the installations: parts, standalone, redis, postgres; postgres:4 has a pool of 4 connections")
	flag.StringVar(&b.work, "work", "idle,trickle,busy,views,totals,counts,liked,stream,shown,full,viral,regulars",
		"the scenarios; each like of full and viral has a new token, and each of regulars a known one; "+
			"also rare, with 100 likes a day, restart, and kept, which runs alone and with COUNTER_PANE=1s")
	flag.Func("days", "ages, such as 0,730: measure parts at each in turn, as a quiet site with 100,000 videos", b.setAges)
	flag.DurationVar(&b.settle, "settle", 30*time.Second, "the wait before the first scenario")
	flag.DurationVar(&b.quiet, "quiet", 2*time.Minute, "how long idle, rare, trickle and busy last; whole minutes are fair")
	flag.DurationVar(&b.span, "for", 5*time.Second, "how long a round of the other scenarios lasts")
	flag.IntVar(&b.rounds, "rounds", 5, "how often the installations take turns; the median round is shown")
	flag.IntVar(&b.rate, "rate", 500, "page views per second")
	flag.StringVar(&b.profile, "profile", "", "a folder for CPU profiles, which are taken in a round of their own")
	flag.StringVar(&b.picture, "chart", "", "a file for a chart of the CPU times, as SVG")
	b.Main("bench site", b.run)
}

// bench holds the command's flags, and the installations.
type bench struct {
	*rig.Rig
	programs, peer, who, work  string
	settings, profile, picture string
	settle, quiet, span        time.Duration
	rounds, rate               int
	ages                       []int // in days

	sites []*site
	chart chart.Chart
}

func (b *bench) setAges(list string) error {
	b.ages = nil
	for text := range strings.SplitSeq(list, ",") {
		days, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			return err
		}
		b.ages = append(b.ages, int(days))
	}
	return nil
}

func (b *bench) run(ctx context.Context) error {
	scenarios, work := b.scenarios(), strings.Split(b.work, ",")
	if slices.ContainsFunc(work, func(name string) bool { return scenarios[name] == nil }) ||
		min(b.rounds, b.rate) < 1 || min(b.quiet, b.span) < time.Second || flag.NArg() > 0 {
		return errors.New("usage: site [flags], with known scenarios that last a second or more; see -h")
	}
	if err := b.Claim(ctx); err != nil {
		return err
	}
	settings, err := settingsIn(b.settings)
	if err != nil {
		return err
	}
	// A regular visitor likes more in seconds than the default allows in an hour.
	settings = append(settings, "COUNTER_VIEWER_LIKES_PER_HOUR=1000000")
	for _, days := range b.ages {
		if err := b.runAt(ctx, days, settings, work); err != nil {
			return err
		}
	}
	return b.chart.Save(b.picture)
}

// runAt starts the installations at an age, and runs the scenarios.
func (b *bench) runAt(ctx context.Context, days int, settings, work []string) (err error) {
	b.sites = nil
	run, err := b.Begin(settings...)
	if err != nil {
		return err
	}
	defer run.End(&err)
	for who := range strings.SplitSeq(b.who, ",") {
		s, err := b.start(ctx, run, who, days)
		if err != nil {
			return fmt.Errorf("start %s: %w", who, err)
		}
		b.sites = append(b.sites, s)
	}
	if err := sleep(ctx, b.settle); err != nil {
		return err
	}
	for _, name := range work {
		fmt.Printf("\n%s\n", name)
		if err := b.scenarios()[name](ctx, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
