package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/outage"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/test/fleettest"
)

var (
	sweepSize = flag.Int("outages", 5, "at how many steps of each command TestOutages begins an outage; 0 for all")
	sweepSeed = flag.Uint64("outageseed", 1, "the seed by which TestOutages chooses steps and outages")
	sweepOnly = flag.String("outage", "", "only the outages that have this in their name")
)

// An outage begins at some step of a command. The command gives the result of an undisturbed run, or fails and says to
// run it again, which then gives that result.
func TestOutages(t *testing.T) {
	race.SkipSlow(t)
	faults := slices.DeleteFunc(disturbances(), func(d disturbance) bool {
		return !strings.Contains(d.String(), *sweepOnly)
	})
	if len(faults) == 0 {
		t.Fatalf("-outage matches none of %v", disturbances())
	}
	for i, c := range sweptCommands {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			want, steps := c.undisturbed(t)
			chosen := rand.New(rand.NewPCG(*sweepSeed, uint64(i))).Perm(steps)
			if *sweepSize > 0 {
				chosen = chosen[:min(*sweepSize, len(chosen))]
			}
			for _, n := range chosen {
				// With the next seed, each step meets the next outage.
				d, step := faults[(uint64(n)+*sweepSeed)%uint64(len(faults))], int64(n+1)
				t.Run(fmt.Sprintf("%v/%d", d, step), func(t *testing.T) { c.disturbed(t, d, step, want) })
			}
		})
	}
}

// sweepResult is what a command has shown, and what the fleet has after it.
type sweepResult struct {
	status                       int
	shown                        string
	totals, pairs, running, open string
}

func (c swept) undisturbed(t *testing.T) (result sweepResult, steps int) {
	c.inSite(t, func(s *sweepSite) {
		counted := &stepper{site: s.site, before: func(int64) {}}
		got := s.attempt(counted.dial)
		steps = int(counted.steps.Load())
		result = s.resultOf(got)
		if got.status == exitUnknown || c.shows != "" && result.shown == "" {
			s.Fatalf("no result without an outage: %+v", got)
		}
		s.Logf("%d steps lead to %+v", steps, result)
	})
	return result, steps
}

var runAgain = regexp.MustCompile(`run (this|it|the command) again|start the brokers`)

func (c swept) disturbed(t *testing.T, d disturbance, step int64, want sweepResult) {
	c.inSite(t, func(s *sweepSite) {
		got, working := s.attemptDuring(d, step)
		s.Logf("%+v", got)
		if got.status != want.status && got.status != exitGood {
			switch {
			case d.sparesBrokers():
				s.Error("the command fails although all brokers can be reached")
			case slices.Contains(c.reports, got.status):
			case strings.Contains(got.errOut, kerr.TopicAlreadyExists.Message) && runAgain.MatchString(got.errOut):
				// The answer to CreateTopics was lost, and a resize does not take a topic that may be another's.
			case working && d.length <= restart:
				s.Error("the command does not outlast a restart")
			case !runAgain.MatchString(strings.Join(strings.Fields(got.out+got.errOut), " ")):
				s.Error("the command names no remedy")
			}
			time.Sleep(time.Minute)
			got = s.attempt(s.dial)
			s.Logf("again: %+v", got)
		}
		if result := s.resultOf(got); result != want {
			s.Errorf("the result is\n%+v, want\n%+v", result, want)
		}
	})
}

// sweepSite is the site of one run.
type sweepSite struct {
	pairSite
	swept swept
	file  string
}

func (c swept) inSite(t *testing.T, test func(*sweepSite)) {
	synctest.Test(t, func(t *testing.T) {
		s := &sweepSite{pairSite{newSite(t)}, c, filepath.Join(t.TempDir(), "likes.csv")}
		s.set("KAFKA_BROKERS="+spareAddress+","+firstBroker, fmt.Sprint("VIEWER_INTENTS_TOPIC_PARTITIONS=", pairOwners))
		s.set(c.settings...)
		s.faulty = outage.New(func(ctx context.Context, network, addr string) (net.Conn, error) {
			_, port, _ := net.SplitHostPort(addr)
			conn, err := s.net.DialContext(ctx, network, "localhost:"+port)
			return &siteConn{conn, s.site}, err
		})
		s.startBrokers()
		defer s.close()
		s.fill()
		if c.prepare != nil {
			c.prepare(s)
		}
		test(s)
	})
}

func (s *sweepSite) startBrokers() { s.startKafka(kfake.NumBrokers(2), kfake.Ports(9092, 9093)) }

// ending is how a command has ended.
type ending struct {
	status      int
	took        time.Duration
	out, errOut string
}

func (s *sweepSite) attempt(dial func(context.Context, string, string) (net.Conn, error)) ending {
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Minute)
	defer cancel()
	args := strings.Fields(s.swept.command)
	if i := slices.Index(args, "FILE"); i >= 0 {
		args[i] = s.file
	}
	var out, errOut fleettest.Log
	began := time.Now()
	c := &console{
		in: strings.NewReader("yes\n"), out: &out, err: &errOut, environ: s.environ, network: []kgo.Opt{kgo.Dialer(dial)},
	}
	status := runOnce(ctx, args, c)
	if ctx.Err() != nil {
		s.Error("the command does not end by itself")
	}
	return ending{status, time.Since(began), out.All(), errOut.All()}
}

// attemptDuring begins an outage before a step. It reports whether the command had begun its work by then.
func (s *sweepSite) attemptDuring(d disturbance, at int64) (got ending, working bool) {
	ctx, cancel := context.WithCancel(s.Context())
	var disturbing sync.WaitGroup
	steps := &stepper{site: s.site}
	steps.before = func(step int64) {
		if step != at {
			return
		}
		working = steps.working.Load()
		end := d.begin(s.site)
		disturbing.Go(func() {
			wait.Sleep(ctx, d.length)
			end()
		})
	}
	got = s.attempt(steps.dial)
	cancel()
	synctest.Wait()
	disturbing.Wait()
	return got, working
}

func (s *sweepSite) resultOf(e ending) sweepResult {
	r := sweepResult{status: e.status}
	if s.swept.shows != "" {
		written, _ := os.ReadFile(s.file) // most commands write none
		r.shown = matches(s.swept.shows, e.out+string(written))
	}
	if s.swept.then != nil {
		s.swept.then(s)
	}
	r.pairs = matches(`u\d+,\w+`, s.allPairs())
	r.totals = matches(`\w+,-?\d+`, s.works("export --wait"))
	r.open = matches(`video_\S+`, s.prints("transactions stranger", ""))
	time.Sleep(15 * time.Second) // for the processor to recover, and to send what it owes
	r.running = s.runningTotals()
	return r
}

func (s *sweepSite) runningTotals() string {
	totals := make(map[string]any)
	for _, rec := range s.read(s.topics.Live) {
		delete(totals, string(rec.Key))
		if counts, err := new(likes.Decoder).RunningCounts(rec.Value); err == nil {
			totals[string(rec.Key)] = counts.Total
		}
	}
	return fmt.Sprint(totals)
}

// matches returns the different matches of a pattern, in order.
func matches(pattern, text string) string {
	found := regexp.MustCompile(pattern).FindAllString(text, -1)
	slices.Sort(found)
	return strings.Join(slices.Compact(found), " ")
}

func TestStatusDoesNotWaitForABrokerThatIsDown(t *testing.T) {
	race.SkipSlow(t)
	swept{command: "status"}.inSite(t, func(s *sweepSite) {
		got, _ := s.attemptDuring(disturbance{outage.Refused, lasting, []string{secondBroker}}, 1)
		if got.status != exitFinding || !strings.Contains(got.out, secondBroker) || got.took > 3*time.Second {
			s.Errorf("want a finding within three seconds: %+v", got)
		}
	})
}
