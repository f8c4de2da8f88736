//go:build unix

package chaos_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/proxy"
)

// losesMarkers is a Kafka that does not end a transaction in a partition without a leader.
const losesMarkers = "4.4.0"

// outageSetup is for tests in which brokers are away, or have just started and are slow.
func outageSetup(t *testing.T) setup {
	s := shortSetup(needKafka(t)).withViewers()
	s.bin, s.three, s.rate, s.videos, s.pane = programs(t, nil), true, 20, 50, time.Second
	s.deadline, s.grace, s.slack = 2*time.Second, 3*time.Second, 5*time.Minute
	return s
}

// TestAllBrokersKilled kills three brokers at once, right after a commit. Every other time, the processor dies too.
func TestAllBrokersKilled(t *testing.T) {
	w := newWorld(t, outageSetup(t))
	w.addProcessors(1)
	w.startLoad()
	for i, commit := range []proxy.Fault{somePairs, {ID: judge.DefaultTopics().Changelog}, someSums} {
		w.awaitLikes()
		w.killBrokersAfter(commit)
		if i%2 == 1 {
			w.processors[0].process.kill()
			w.processors[0].start()
		}
		for _, b := range w.brokers {
			b.launch()
		}
		w.awaitWindows(w.followStatus)
	}
	w.Logf("tasks have ended these parts: %v", w.processors[0].ended())
	w.calm()
	w.mustHold()
	w.mustMatchPairs()
}

func (w *world) killBrokersAfter(commit proxy.Fault) {
	w.Helper()
	commit.Kind = proxy.Hold
	answered := make(chan struct{}, len(w.brokers))
	for _, b := range w.brokers { // any of them may be the coordinator
		f := b.network.Inflict(commit)
		defer b.network.Remove(f)
		f.Release()
		go func() {
			select {
			case <-f.Ended():
				answered <- struct{}{}
			case <-w.Context().Done():
			}
		}()
	}
	select {
	case <-answered:
	case <-time.After(settleWithin):
		w.Fatal("no commit was answered")
	}
	for _, b := range w.brokers {
		b.process.exitExpected = true
		b.process.signal(syscall.SIGKILL)
	}
	for _, b := range w.brokers {
		_ = b.process.Wait(settleWithin) // it reports the signal
	}
}

// TestLostMarkers makes Kafka lose the markers of a transaction of each stage, in every topic that the stage writes.
// The third broker has the only copy of these topics, and is away while the transactions end.
func TestLostMarkers(t *testing.T) {
	t.Setenv("KAFKA_VERSION", losesMarkers)
	s := outageSetup(t)
	s.store = []string{
		"COUNTER_TRANSACTION_TIMEOUT=3m", // the test ends the transactions
		"COUNTER_LIVE_INTERVAL=10s",      // running counts then go out together with final ones
	}
	s.kafka = filepath.Join(t.TempDir(), "kafka.properties")
	if err := os.WriteFile(s.kafka, []byte("min.insync.replicas=1\ntransaction.state.log.min.isr=1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	w := newWorld(t, s)
	w.addProcessors(1)
	topics, p := judge.DefaultTopics().WithViewers(), w.processors[0]
	homes := []string{topics.Positions, topics.Changelog, topics.Pairs}
	others := append([]string{topics.Repartition, topics.Dead, topics.Live, topics.Ingestion}, topics.Finals[:]...)
	all := slices.Concat(homes, others)
	p.process.kill()
	w.assignAll([]string{"__transaction_state", "__consumer_offsets"}, 1)
	w.assignAll(all, 3)
	p.start()
	w.startLoad()

	healed := func(outcome string, forget bool, lost []string) {
		w.Logf("== %s; the coordinator has forgotten it: %v", outcome, forget)
		w.loseMarkers(outcome == "committed", forget, lost)
		before := len(p.ended())
		p.start()
		w.awaitWindows(nil)
		for _, topic := range lost {
			if ended := p.ended()[before:]; !slices.Contains(ended, topic+" "+outcome) {
				w.Errorf("no task has ended a part in %s as %s, only %v", topic, outcome, ended)
			}
		}
	}
	healed("committed", false, all) // only the coordinator knows the outcome
	healed("aborted", false, all)

	w.Log("== nothing shows the outcome")
	w.loseMarkers(false, true, all)
	before := len(p.ended())
	p.start()
	eventually(t, kafkaWithin, "the processor says why it stops", func() bool {
		return strings.Contains(p.tail(100), "nothing shows its outcome: run counter transactions --finish")
	})
	if ended := p.ended()[before:]; len(ended) > 0 {
		w.Errorf("tasks have guessed the outcome of %v", ended)
	}
	w.awaitWindows(w.followStatus)

	w.assignAll(homes, 1) // the positions show the outcome
	healed("committed", true, others)
	healed("aborted", true, others)

	w.Log("== an operator is quicker than the tasks")
	for _, producer := range w.loseMarkers(true, true, others) {
		if _, _, said := w.counter("transactions", "--abort", "--yes", producer); !strings.Contains(said, "--finish") {
			w.Errorf("--abort of a committed transaction: %s", said)
		}
		w.followStatus(producer)
	}
	p.start()
	w.awaitWindows(nil)
	w.calm()
	w.mustHold()
	w.mustMatchPairs()
}

// loseMarkers kills the processor while each stage is about to commit, and ends the transactions while the third
// broker is away. With forget, it fences the ids afterwards. It returns the ids of the producers.
func (w *world) loseMarkers(commit, forget bool, lost []string) (producers []string) {
	w.Helper()
	open := w.interruptCommits()
	away := w.brokers[2]
	if err := away.process.terminate(kafkaWithin); err != nil {
		w.Logf("%s: %v", away.name, err) // Java reports the signal
	}
	for _, t := range open {
		end := kmsg.NewPtrEndTxnRequest()
		end.TransactionalID, end.ProducerID, end.ProducerEpoch, end.Commit = t.TxnID, t.ProducerID, t.ProducerEpoch, commit
		if resp, err := end.RequestWith(w.Context(), w.client); err != nil || resp.ErrorCode != 0 {
			w.Fatalf("end %s: %v, %+v", t.TxnID, err, resp)
		}
		eventually(w.T, patience, "the coordinator is done", func() bool {
			return strings.HasPrefix(w.describe(t.TxnID).State, "Complete")
		})
		if forget {
			w.fence(t.TxnID)
		}
		producers = append(producers, fmt.Sprint(t.ProducerID))
	}
	away.launch()
	eventually(w.T, kafkaWithin, fmt.Sprintf("parts are stuck in %v", lost), func() bool {
		var stuck []string
		for _, t := range w.operatorsView().Transactions {
			for _, part := range t.Partitions {
				if t.Stuck {
					stuck = append(stuck, part.Topic)
				}
			}
		}
		return !slices.ContainsFunc(lost, func(topic string) bool { return !slices.Contains(stuck, topic) })
	})
	return producers
}

// interruptCommits kills the processor when a task of each stage has written to all its topics, and waits for a commit
// that never reaches the broker. It returns these transactions.
func (w *world) interruptCommits() (open []kadm.DescribedTransaction) {
	w.Helper()
	topics, p := judge.DefaultTopics().WithViewers(), w.processors[0]
	for {
		w.awaitLikes()
		open = []kadm.DescribedTransaction{ // COUNT comes first, since it needs the others
			w.holdCommit(topics.Changelog, append(topics.Finals[:], topics.Live)...),
			w.holdCommit(topics.Positions, topics.Repartition, topics.Dead),
			w.holdCommit(topics.Pairs, topics.Ingestion),
		}
		p.process.kill()
		gaveUp := func(t kadm.DescribedTransaction) bool { return w.describe(t.TxnID).ProducerEpoch != t.ProducerEpoch }
		if !slices.ContainsFunc(open, gaveUp) {
			break
		}
		p.start()
	}
	for i := range partitions { // the other tasks' transactions would hold up the judge until they time out
		for _, id := range []string{partitionID(i), countID(i), viewerID(i)} {
			if !slices.ContainsFunc(open, func(t kadm.DescribedTransaction) bool { return t.TxnID == id }) {
				w.fence(id)
			}
		}
	}
	return open
}

// holdCommit holds back the commit of a transaction that has written to a topic of positions and to the other topics.
func (w *world) holdCommit(home string, others ...string) (t kadm.DescribedTransaction) {
	w.Helper()
	next := w.broker.network.Inflict(proxy.Fault{Kind: proxy.Hold, ID: home + "/0"})
	eventually(w.T, settleWithin, fmt.Sprintf("a transaction writes to %s and %v", home, others), func() bool {
		f := next
		w.awaitFault(f)
		t = w.describe(f.Hit())
		if !slices.ContainsFunc(append(others, home), func(topic string) bool { return t.Topics[topic] == nil }) {
			return true
		}
		next = w.broker.network.Inflict(proxy.Fault{Kind: proxy.Hold, ID: home + "/0"})
		f.Release()
		return false
	})
	return t
}

func (w *world) describe(id string) kadm.DescribedTransaction {
	w.Helper()
	described, err := w.admin.DescribeTransactions(w.Context(), id)
	if err != nil {
		w.Fatalf("describe %s: %v", id, err)
	}
	return described[id]
}

// fence aborts the open transaction of an id, and makes its coordinator forget the outcome of the last one.
func (w *world) fence(id string) {
	w.Helper()
	eventually(w.T, patience, id+" is fenced", func() bool {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = &id, 1000
		resp, err := req.RequestWith(w.Context(), w.client)
		return err == nil && resp.ErrorCode == 0
	})
}

// assignAll makes one broker the only one with the topics.
func (w *world) assignAll(topics []string, broker int32) {
	w.Helper()
	for _, topic := range topics {
		w.assign(topic, broker)
	}
}

func (w *world) awaitLikes() {
	w.Helper()
	began := time.Now()
	eventually(w.T, kafkaWithin, "likes are acknowledged", func() bool { return w.load.LastAcknowledged().After(began) })
	w.settle()
}

// ended returns the topic and the outcome of each part that a task of the processor has ended.
func (p *processor) ended() (parts []string) {
	for line := range strings.Lines(p.tail(1 << 20)) {
		var l struct{ Msg, Topic, Outcome string }
		if json.Unmarshal([]byte(line), &l) == nil && strings.Contains(l.Msg, "lost the marker") {
			parts = append(parts, l.Topic+" "+l.Outcome)
		}
	}
	return parts
}

// operatorsView is what these tests read of "counter status".
type operatorsView struct {
	FinalUntil   time.Time `json:"final_until"`
	Problems     []struct{ What, Remedy string }
	Transactions []struct {
		Stuck      bool
		Partitions []struct{ Topic string }
	}
}

func (w *world) operatorsView() (v operatorsView) {
	w.Helper()
	time.Sleep(time.Second)
	_, out, _ := w.counter("status", "--output", "json")
	_ = json.Unmarshal([]byte(out), &v) // there is no status while the brokers start
	return v
}

// awaitWindows waits until windows close again, and no transaction is stuck. If the status advises to finish a
// producer's transaction, the operator is called, unless there is none.
func (w *world) awaitWindows(operator func(producer string)) {
	w.Helper()
	began := time.Now()
	eventually(w.T, kafkaWithin, "windows close again, and no transaction is stuck", func() bool {
		v := w.operatorsView()
		for _, p := range v.Problems {
			if producer, ok := strings.CutPrefix(p.Remedy, "counter transactions --finish "); ok && operator != nil {
				w.Log(p.What)
				operator(producer)
			}
		}
		for _, t := range v.Transactions {
			if t.Stuck {
				return false
			}
		}
		return v.FinalUntil.After(began)
	})
}

// followStatus finishes a producer's stuck transaction, and aborts it if the command advises that.
func (w *world) followStatus(producer string) {
	w.Helper()
	_, _, said := w.counter("transactions", "--finish", "--yes", producer)
	w.Log(said)
	if strings.Contains(said, "counter transactions --abort "+producer) {
		_, _, said = w.counter("transactions", "--abort", "--yes", producer)
		w.Log(said)
	}
}
