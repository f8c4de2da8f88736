//go:build unix

package chaos_test

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/load"
)

// How the counter is configured, and what is sent.
const (
	idleAfter  = 2 * time.Second
	partitions = 3               // the number of partitions in both the ingestion and the repartition topic
	badEvery   = 3 * time.Second // the time between bad records
)

// setup holds the parameters of a [world] that differ from test to test.
type setup struct {
	bin  string // folder with the programs
	seed uint64 // the seed of all random choices
	pane time.Duration

	// wide is the number of partitions in both topics, if it is not the usual one.
	wide int

	grace    time.Duration
	deadline time.Duration // the API's deadline for a request
	slack    time.Duration // the extra time by which a final count may be late on a busy machine

	videos  int
	rate    int     // likes per second
	zipf    float64 // load.Config.Zipf
	viewers int     // who send intents; with 0, viewers are off

	// overloaded means that the fleet needs more cores than a small machine has, so it may settle slowly.
	overloaded bool
	// judgeWithin is the longest time that the judge may take for its verdict, after
	// all counts have arrived.
	judgeWithin time.Duration
	// host means that the broker runs from its jars, as a process whose memory can be
	// measured.
	host bool
	// three means that there are three brokers, each behind a proxy. They also get the settings in the file kafka.
	three bool
	kafka string
	// unobserved means that the test's own process does not read the topics. Reading them
	// would make its memory grow throughout a long run.
	unobserved bool
	// store holds additional settings of the processors, each as NAME=value.
	store []string
	// mutant means that the programs contain a mistake. Then processors may end by
	// themselves, and the wait for missing counts is shorter.
	mutant bool
}

// width returns the number of partitions in both the ingestion and the repartition topic.
func (s setup) width() int { return cmp.Or(s.wide, partitions) }

// longDeadline returns the deadline if likes may wait beyond the grace, and otherwise 0.
func (s setup) longDeadline() time.Duration {
	if s.deadline < s.grace {
		return 0
	}
	return s.deadline
}

// shortSetup returns the setup of the tests that inject faults. Its pane, grace and
// deadline are short, so that these tests run quickly.
func shortSetup(seed uint64) setup {
	return setup{
		seed: seed, pane: pane, grace: time.Second, deadline: 800 * time.Millisecond, slack: 8 * time.Second,
		videos: 50, rate: 200, judgeWithin: time.Minute,
	}
}

// world is the whole system as processes, with its load and its judge.
type world struct {
	*testing.T
	setup
	dir          string
	random       *rand.Rand
	broker       *broker   // the first of brokers
	brokers      []*broker // nil in a tenant
	client       *kgo.Client
	admin        *kadm.Client
	processors   []*processor
	api          *process
	apiAddr      string // host:port
	apiAdmin     string // host:port
	judgeProcess *process
	watch        *judge.Watch
	load         *load.Load
	stopLoad     func() // stops the load, and waits for the answer to its last like
	standstills  []standstill
	firstError   atomic.Pointer[string]
}

// newWorld starts everything but the processors and the load.
func newWorld(t *testing.T, s setup) *world {
	t.Helper()
	w := &world{T: t, setup: s, dir: workDir(t), random: rand.New(rand.NewPCG(s.seed, 0))}
	t.Cleanup(w.explain)
	if w.three {
		w.brokers = startBrokers(t, w.dir, true, "KAFKA_SETTINGS="+w.kafka)
	} else {
		w.brokers = []*broker{startBroker(t, w.dir, w.host)}
	}
	w.broker = w.brokers[0]
	seeds := kgo.SeedBrokers(strings.Split(w.broker.client, ",")...)
	cl, err := kgo.NewClient(seeds, kgo.AlwaysRetryEOF(), kgo.MetadataMinAge(100*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	w.client, w.admin = cl, kadm.NewClient(cl)
	t.Cleanup(cl.Close)
	if !w.unobserved {
		w.observe()
	}
	w.startJudge()
	w.startAPI()
	return w
}

func (w *world) startJudge() {
	w.Helper()
	wait := 10*w.pane + settleWithin
	if w.mutant {
		wait = 10*w.pane + 10*time.Second
	}
	w.judgeProcess = start(w.T, launch{
		name: "judge", path: filepath.Join(w.bin, "judge"), dir: w.dir,
		args: []string{
			"-brokers", w.broker.client, "-answers", w.answers(), "-wait", wait.String(), "-pane", w.pane.String(), "-grace", w.grace.String(),
			"-slack", w.slack.String(), "-idle", idleAfter.String(), "-ingestion-partitions", fmt.Sprint(w.width()), "-repartition-partitions", fmt.Sprint(w.width()),
			"-viewer-partitions", fmt.Sprint(w.viewerPartitions()),
		},
	})
}

func (w *world) startAPI() {
	w.Helper()
	if w.apiAddr == "" { // choose the addresses only once, so that the load generator finds a restarted API
		w.apiAddr, w.apiAdmin = freeAddr(w.T), freeAddr(w.T)
	}
	w.api = start(w.T, launch{
		name: "api", path: filepath.Join(w.bin, "functions"), dir: w.dir,
		env: append(w.viewerSettings(),
			"COUNTER_API_ADDR="+w.apiAddr, "COUNTER_ADMIN_ADDR="+w.apiAdmin, "KAFKA_BROKERS="+w.broker.client,
			"COUNTER_API_DEADLINE="+w.deadline.String(), "COUNTER_LOG_FORMAT=json",
			"LOG_LEVEL=debug", // includes the Kafka client's log lines, which explain why likes are refused
		),
	})
}

func (w *world) answers() string { return filepath.Join(w.dir, "answers.log") }

// observe keeps reading the topics in the test's own process, because some tests need the
// counts while the world runs. It does not check the counts; that is left to the judge's process.
func (w *world) observe() {
	ledger := judge.New(judge.Config{
		Topics: judge.DefaultTopics(), Pane: w.pane, Grace: w.grace, Idle: idleAfter, IngestionPartitions: w.width(), RepartitionPartitions: w.width(),
	})
	w.watch = ledger.Watch()
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() {
		seeds := strings.Split(w.broker.client, ",")
		if err := judge.Follow(ctx, seeds, judge.DefaultTopics(), ledger.Add); err != nil && ctx.Err() == nil {
			w.Errorf("observe: %v", err)
		}
	})
	w.Cleanup(func() { cancel(); following.Wait() })
}

// settled reports whether all running processors are ready, and together own every
// task.
func (w *world) settled() bool {
	partitioned, counts, pairs := 0, 0, 0
	for _, p := range w.processors {
		if p.running() {
			if !p.ready() {
				return false
			}
			partitioned += len(p.leads(partitionID))
			counts += len(p.leads(countID))
			pairs += len(p.leads(viewerID))
		}
	}
	return partitioned == w.width() && counts == w.width() && pairs == w.viewerPartitions()
}

// startLoad sends likes and bad records until stopLoad is called.
func (w *world) startLoad() {
	w.Helper()
	l, err := load.New(load.Config{
		URL: "http://" + w.apiAddr, Videos: ids(w.seed, w.videos), Zipf: w.zipf, Rate: w.rate, Seed: w.seed, Log: w.answers(),
		Viewers: w.viewers, Key: serverKey, Deadline: w.longDeadline(),
	})
	if err != nil {
		w.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var sending sync.WaitGroup
	sending.Go(func() { l.Run(ctx) })
	sending.Go(func() {
		if err := l.SendBad(ctx, strings.Split(w.broker.client, ","), judge.DefaultTopics().Ingestion, badEvery); err != nil {
			w.Errorf("load: %v", err)
		}
	})
	stop := sync.OnceFunc(func() {
		cancel()
		sending.Wait()
		if err := l.Close(); err != nil {
			w.Errorf("load: %v", err)
		}
		w.Logf("load: %v", l)
	})
	w.Cleanup(stop)
	w.load, w.stopLoad = l, stop
}

// ids returns n made-up video ids.
func ids(seed uint64, n int) []string {
	random := rand.New(rand.NewPCG(seed, 3))
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprintf("%08x-%04x-4%03x-8%03x-%012x", random.Uint32(), random.UintN(1<<16), random.UintN(1<<12), random.UintN(1<<12), random.Uint64N(1<<48))
	}
	return all
}

// checkLoad fails the test if likes are no longer acknowledged. Without likes, the
// test would prove nothing.
func (w *world) checkLoad() {
	w.Helper()
	eventually(w.T, 10*time.Second, "a like was acknowledged within the last second", func() bool {
		return time.Since(w.load.LastAcknowledged()) < time.Second
	})
}

// checkProcesses fails the test if a process has ended by itself.
func (w *world) checkProcesses() {
	w.Helper()
	all := []*process{w.api, w.judgeProcess, w.broker.process}
	for _, p := range w.processors {
		all = append(all, p.process)
	}
	for _, p := range all {
		if !p.running() && !p.exitExpected && !w.mutant {
			w.Fatalf("%s has ended: %v\n%s", p.name, p.Err, p.tail(20))
		}
	}
}

// judge stops the load and waits for the last windows to close. It reports whether
// all invariants hold, and also returns the text of the verdict.
func (w *world) judge() (holds bool, verdict string) {
	w.Helper()
	w.stopLoad()
	w.judgeProcess.exitExpected = true
	w.judgeProcess.stdin.Close()
	err := w.judgeProcess.Wait(10*w.pane + settleWithin + w.judgeWithin)
	verdict = w.judgeProcess.tail(200)
	if code := w.judgeProcess.Cmd.ProcessState.ExitCode(); err != nil && code != 1 {
		w.Fatalf("the judge could not decide: %v\n%s", err, verdict)
	}
	return err == nil, verdict
}
