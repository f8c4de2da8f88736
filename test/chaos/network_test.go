//go:build unix

package chaos_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var cuts = flag.String("cuts", "", "a pattern for the faults of TestNetwork; empty skips it")

// split is a world in which each program has a host.
type split struct {
	*world
	brokers []*broker
	servers []*process // the APIs and the gateways
	tasks   *tasks
}

// networkFaults are the faults of TestNetwork. Each gets a random processor and a random broker, and returns while its
// links are still cut.
var networkFaults = []struct {
	name   string
	strike func(s *split, p *processor, b *broker)
}{
	{"link to a coordinator", func(s *split, p *processor, _ *broker) {
		b := s.coordinator()
		s.cut(100, p.on, b.on)
		s.givesUp(p)
		s.namesTheLink(p, b)
	}},
	{"link to another broker", func(s *split, p *processor, b *broker) {
		if b == s.coordinator() {
			b = s.brokers[int(b.on)%len(s.brokers)]
		}
		s.cut(100, p.on, b.on)
		s.givesUp(p)
		s.namesTheLink(p, b)
	}},
	{"one direction, to the broker", func(s *split, p *processor, b *broker) { s.drop(100, p.on, b.on); s.givesUp(p) }},
	{"one direction, from the broker", func(s *split, p *processor, b *broker) { s.drop(100, b.on, p.on); s.givesUp(p) }},
	{"loss of 10 % on a link", func(s *split, p *processor, b *broker) { s.cut(10, p.on, b.on); s.goesOn(15 * time.Second) }},
	{"loss of 50 % on a link", func(s *split, p *processor, b *broker) { s.cut(50, p.on, b.on); s.goesOn(25 * time.Second) }},
	{"flapping link", func(s *split, p *processor, b *broker) {
		s.cut(100, p.on, b.on)
		s.givesUp(p)
		for range 3 {
			s.heal()
			s.pause(3*time.Second, 6*time.Second)
			s.cut(100, p.on, b.on)
			s.pause(4*time.Second, 6*time.Second)
			if n := s.tasks.on(p.on); n > 0 {
				s.Errorf("%d tasks are back on the processor whose link flaps", n)
			}
		}
	}},
	{"link, and a kill", func(s *split, p *processor, b *broker) {
		s.cut(100, p.on, b.on)
		s.pause(0, 4*time.Second)
		s.other(p).kill()
		s.givesUp(p)
	}},
	{"link, and a rebalance", func(s *split, p *processor, b *broker) {
		s.cut(100, p.on, b.on)
		s.pause(0, 2*time.Second)
		s.restart(s.other(p))
		s.givesUp(p)
	}},
	{"processor from everything", func(s *split, p *processor, _ *broker) { s.cut(100, p.on, allHosts...); s.givesUp(p) }},
	{"processor from its peers", func(s *split, p *processor, _ *broker) {
		s.cut(100, p.on, processorHosts...)
		s.goesOn(10 * time.Second)
	}},
	{"coordinator from everything", func(s *split, _ *processor, _ *broker) {
		s.outlasts(func() { s.cut(100, s.coordinator().on, allHosts...) })
	}},
	{"kill of a coordinator", func(s *split, _ *processor, _ *broker) { s.outlasts(s.coordinator().kill) }},
	{"controller from everything", func(s *split, _ *processor, _ *broker) {
		s.outlasts(func() { s.cut(100, s.controller().on, allHosts...) })
	}},
	{"kill of the controller", func(s *split, _ *processor, _ *broker) { s.outlasts(s.controller().kill) }},
	{"starved processor", func(s *split, p *processor, _ *broker) { s.handsOver(p, 50*time.Millisecond) }},
	{"severely starved processor", func(s *split, p *processor, _ *broker) { s.handsOver(p, 5*time.Millisecond) }},
	{"all processors starved", func(s *split, _ *processor, _ *broker) {
		feed := starve(50*time.Millisecond, s.processors...)
		defer feed()
		s.tasksStay()
	}},
	{"broker from the other brokers", func(s *split, _ *processor, b *broker) {
		s.cut(100, b.on, brokerHosts...)
		s.goesOn(10 * time.Second)
	}},
	{"API and gateway from a broker", func(s *split, _ *processor, b *broker) {
		s.cut(100, b.on, apiHosts[0], gatewayHosts[0])
		s.goesOn(10 * time.Second)
	}},
	{"spare broker", (*split).spareBroker},
	{brokersMove, (*split).moveBrokers}, // the last one, since the brokers stay where they are
}

// TestNetwork cuts links while likes arrive. Counting must go on before they heal, and must be exact. The test prints
// how long counts stood still; the simulation, which has fake time, bounds that.
func TestNetwork(t *testing.T) {
	if *cuts == "" {
		t.Skip("this test needs hosts; run it with make test-network")
	}
	chosen, err := regexp.Compile(*cuts)
	if err != nil {
		t.Fatalf("-cuts: %v", err)
	}
	s := newSplit(t, chosen.MatchString(brokersMove))
	var table strings.Builder
	for i, fault := range networkFaults {
		if !chosen.MatchString(fault.name) {
			continue
		}
		if table.Len() > 0 {
			s.renew()
		}
		s.random = rand.New(rand.NewPCG(s.seed, uint64(i))) // a fault makes the same choices with and without the others
		p, b := s.processors[s.random.IntN(len(s.processors))], s.brokers[s.random.IntN(len(s.brokers))]
		t.Logf("== %s: %s, %s", fault.name, p.name, b.name)
		began, moved, failed := time.Now(), s.tasks.moved(), s.load.Failed()
		fault.strike(s, p, b)
		s.recover()
		row := fmt.Sprintf("%-32s %5.1f s %5d %5d",
			fault.name, s.tasks.standstill(began).Seconds(), s.load.Failed()-failed, s.tasks.moved()-moved)
		t.Log(row)
		table.WriteString("\n" + row)
	}
	if table.Len() == 0 {
		t.Fatalf("no fault matches %q", *cuts)
	}
	t.Logf("each fault, the longest standstill, the refused likes, and how often a task moved:%s", &table)
	fmt.Fprintln(s.judgeProcess.stdin, "calm")
	s.checkLoad()
	time.Sleep(3 * s.pane)
	s.mustHold()
	s.mustMatchPairs()
	s.gatewaysAgree()
}

func newSplit(t *testing.T, moves bool) *split {
	setup := shortSetup(needKafka(t)).withViewers()
	setup.pane, setup.rate, setup.videos = time.Second, 100, 30
	setup.deadline, setup.kafka = 25*time.Second, os.Getenv("KAFKA_SETTINGS")
	setup.store = []string{"COUNTER_REPLICATION=3", "COUNTER_API_CONNECTIONS_PER_ADDRESS=4096"}
	setup.bin = build(t, nil, "./processor", "./functions", "./gateway", "./counter", "./test/chaos/judge/cmd/judge")
	s := &split{world: &world{T: t, setup: setup, dir: workDir(t)}}
	t.Cleanup(func() {
		for _, p := range s.processors {
			if t.Failed() {
				t.Logf("%s:\n%s", p.name, p.tail(20))
			}
		}
	})
	s.brokers = s.startBrokersOnHosts()
	s.broker = s.brokers[0]
	if moves {
		s.broker.client += "," + s.broker.on.addr(movedPort)
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(s.broker.client, ",")...), kgo.MetadataMinAge(100*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	s.client, s.admin = cl, kadm.NewClient(cl)
	s.startJudge()
	for n, h := range processorHosts {
		p := &processor{w: s.world, n: n, on: h, admin: h.addr(adminPort), data: filepath.Join(s.dir, fmt.Sprint("processor-", n))}
		p.start()
		s.processors = append(s.processors, p)
	}
	s.tasks = s.followTasks()
	s.awaitShares()
	s.servers = append(s.startOnHosts("functions", apiHosts), s.startOnHosts("gateway", gatewayHosts)...)
	s.api, s.apiAddr = s.servers[0], s.balance()
	s.startLoad()
	s.goesOn(5 * time.Second)
	return s
}

// awaitShares waits until all processors are ready, and each has its share of the tasks.
func (s *split) awaitShares() {
	s.Helper()
	eventually(s.T, 2*settleWithin, "each processor is ready, and has its share", func() bool {
		return !slices.ContainsFunc(s.processors, func(p *processor) bool {
			return s.tasks.on(p.on) != allTasks/len(s.processors) || !p.ready()
		})
	})
}

// recover heals all links, starts what a fault has killed, and waits until the fleet is as it was.
func (s *split) recover() {
	s.Helper()
	s.heal()
	for _, b := range s.brokers {
		if !b.process.running() && b.process.exitExpected {
			b.launch()
		}
	}
	for _, p := range s.processors {
		if !p.running() && p.exitExpected {
			p.start()
		}
	}
	eventually(s.T, kafkaWithin, "all copies are in sync, and their first ones lead", func() bool {
		time.Sleep(250 * time.Millisecond)
		topics, err := s.admin.ListTopicsWithInternal(s.Context())
		inSync, balanced := err == nil, true
		topics.EachPartition(func(p kadm.PartitionDetail) {
			inSync, balanced = inSync && len(p.ISR) == len(s.brokers), balanced && p.Leader == p.Replicas[0]
		})
		if inSync && !balanced { // or else the next fault might hit a broker without work
			s.admin.ElectLeaders(s.Context(), kadm.ElectPreferredReplica, nil)
		}
		return inSync && balanced
	})
	s.awaitShares()
	s.goesOn(time.Second)
	s.checkProcesses()
}

// renew restarts the processors, which would otherwise take the next fault for a relapse, and wait longer after it.
func (s *split) renew() {
	s.Helper()
	for _, p := range s.processors {
		s.restart(p)
		eventually(s.T, settleWithin, p.name+" is ready", p.ready)
	}
	s.awaitShares()
	s.goesOn(2 * time.Second)
}

func (s *split) restart(p *processor) {
	s.Helper()
	if err := p.terminate(settleWithin); err != nil {
		s.Errorf("%s ended with %v", p.name, err)
	}
	p.start()
}

func (s *split) other(p *processor) *processor {
	return s.processors[(p.n+1+s.random.IntN(len(s.processors)-1))%len(s.processors)]
}

// coordinator returns the broker that coordinates the group of PARTITION.
func (s *split) coordinator() *broker {
	s.Helper()
	const group = "distirbuted-video-clicks-counter"
	found := s.admin.FindGroupCoordinators(s.Context(), group)[group]
	if found.Err != nil {
		s.Fatal(found.Err)
	}
	return s.brokers[found.NodeID-1]
}

// controller returns the broker that is the active controller. Metadata would name a random one.
func (s *split) controller() *broker {
	s.Helper()
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = []kmsg.DescribeQuorumRequestTopic{
		{Topic: "__cluster_metadata", Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1)},
	}
	resp, err := req.RequestWith(s.Context(), s.client)
	if err != nil || len(resp.Topics) != 1 || resp.Topics[0].Partitions[0].LeaderID < 1 {
		s.Fatalf("find the controller: %+v, %v", resp, err)
	}
	return s.brokers[resp.Topics[0].Partitions[0].LeaderID-1]
}

// handsOver starves a processor until the others do its work.
func (s *split) handsOver(p *processor, runs time.Duration) {
	s.Helper()
	feed := starve(runs, p)
	defer feed()
	began := time.Now()
	s.givesUp(p)
	s.Logf("the others do its work after %v", time.Since(began).Round(time.Second))
}

// starve lets processors run for only a part of every 500 ms, until feed is called. With less than 50 ms, on a busy
// machine, their peers may take them for dead.
func starve(runs time.Duration, all ...*processor) (feed func()) {
	var fed atomic.Bool
	var starving sync.WaitGroup
	for _, p := range all {
		starving.Go(func() {
			for !fed.Load() {
				p.Cmd.Process.Signal(syscall.SIGSTOP)
				time.Sleep(500*time.Millisecond - runs)
				p.Cmd.Process.Signal(syscall.SIGCONT)
				time.Sleep(runs)
			}
		})
	}
	return func() {
		fed.Store(true)
		starving.Wait()
	}
}

// goesOn waits for a while, and then until every task has committed.
func (s *split) goesOn(after time.Duration) {
	s.Helper()
	time.Sleep(after)
	now := time.Now()
	eventually(s.T, settleWithin, "every task commits", func() bool { return s.tasks.workAfter(now) })
}

// givesUp waits until the other processors do all the work, and are ready.
func (s *split) givesUp(p *processor) {
	s.Helper()
	eventually(s.T, settleWithin, p.name+" has no task", func() bool { return s.tasks.on(p.on) == 0 })
	s.goesOn(time.Second)
	for _, other := range s.processors {
		if other != p && other.running() {
			eventually(s.T, settleWithin, other.name+" is ready", other.ready)
		}
	}
}

// outlasts checks that the failure of a broker refuses no like, and leaves the tasks in place.
func (s *split) outlasts(fail func()) {
	s.Helper()
	s.load.SetPlain(true)
	defer s.load.SetPlain(false)
	time.Sleep(time.Second)
	failed := s.load.Failed()
	fail()
	s.tasksStay()
	if n := s.load.Failed() - failed; n > 0 {
		s.Errorf("%d likes were refused, although only one broker has failed:\n%s", n, s.api.tail(10))
	}
}

// tasksStay checks that a failure for everybody does not send the tasks to one processor and back. A few may
// move, because Kafka can end a session while it waits for that broker's copy of the group's offsets.
func (s *split) tasksStay() {
	s.Helper()
	moved := s.tasks.moved()
	s.goesOn(30 * time.Second)
	if n := s.tasks.moved() - moved; n >= allTasks {
		s.Errorf("tasks moved %d times, although all processors have the same trouble", n)
	}
}

// namesTheLink checks what an operator learns about a cut link, from either side of it.
func (s *split) namesTheLink(p *processor, b *broker) {
	s.Helper()
	broker := fmt.Sprintf("cannot reach broker %d at %s:", b.on, b.on.ip())
	if text := s.get("http://" + p.admin + "/readyz"); !strings.Contains(text, broker) || strings.Contains(text, "start the brokers") {
		s.Errorf("/readyz of %s: %s, want %q in it, and no advice to start brokers", p.name, text, broker)
	}
	for on, want := range map[host]string{here: "processor " + p.admin + " " + broker, p.on: "this machine " + broker} {
		began := time.Now()
		status, out, errOut := s.counterOn(on, "status")
		s.Logf("counter status on host %d, after %v:\n%s%s", on, time.Since(began).Round(100*time.Millisecond), out, errOut)
		if text := strings.Join(strings.Fields(out), " "); status != 1 || !strings.Contains(text, want) {
			s.Errorf("counter status on host %d: exit status %d, want 1 and %q", on, status, want)
		}
	}
	if status, _, errOut := s.counterOn(p.on, "transactions"); status != unknown || !strings.Contains(errOut, broker) {
		s.Errorf("counter transactions: exit status %d, %q; want %q in it", status, errOut, broker)
	}
}

func (s *split) get(url string) string {
	s.Helper()
	resp, err := http.Get(url)
	if err != nil {
		s.Fatal(err)
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return string(text)
}

// gatewaysAgree checks that each gateway ends with the totals that the judge has checked.
func (s *split) gatewaysAgree() {
	s.Helper()
	for _, h := range gatewayHosts {
		for _, video := range ids(s.seed, s.videos) {
			eventually(s.T, settleWithin, fmt.Sprintf("the gateway on host %d has the total of %s", h, video), func() bool {
				var count struct{ Total int64 }
				err := json.Unmarshal([]byte(s.get("http://"+h.addr(gatewayPort)+"/videos/"+video+"/likes")), &count)
				return err == nil && count.Total == s.tasks.total(video)
			})
		}
	}
}
