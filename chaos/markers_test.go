//go:build unix

package chaos_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/chaos/proxy"
)

// The Kafka that we ship, and one that can lose the markers that end a transaction.
const soundKafka, losesMarkers = "4.2.1", "4.4.0"

// TestBrokerKilledDuringCommits kills the only broker between a commit and its markers. The operator does only what
// "counter status" says, and totals and final counts must be exact in the end.
func TestBrokerKilledDuringCommits(t *testing.T) {
	s := shortSetup(needKafka(t)).withViewers()
	s.bin, s.host, s.rate = programs(t, nil), true, 10
	s.deadline, s.grace = 2*time.Second, 3*time.Second // a broker that has just started is slow
	s.slack = 5 * time.Minute                          // windows wait for the operator
	for _, version := range []string{soundKafka, losesMarkers} {
		t.Run(version, func(t *testing.T) {
			t.Setenv("KAFKA_VERSION", version)
			w := newWorld(t, s)
			w.addProcessors(1)
			w.startLoad()
			// Whether a kill leaves a transaction stuck is a race inside the broker.
			const least, most = 4, 40
			kills, finished := 0, 0
			for ; kills < least || version == losesMarkers && finished < 2 && kills < most; kills++ {
				w.killBrokerAfter([]proxy.Fault{somePairs, aPublication}[kills%2])
				finished += w.followStatus()
			}
			w.Logf("%d kills left %d transactions stuck", kills, finished)
			if (finished > 0) != (version == losesMarkers) {
				w.Errorf("%d transactions were stuck on Kafka %s", finished, version)
			}
			w.calm()
			w.mustHold()
			w.mustMatchPairs()
		})
	}
}

// killBrokerAfter kills the broker and the processor as soon as a commit is confirmed, and starts both again.
func (w *world) killBrokerAfter(commit proxy.Fault) {
	w.Helper()
	began := time.Now()
	eventually(w.T, kafkaWithin, "likes are acknowledged", func() bool { return w.load.LastAcknowledged().After(began) })
	commit.Kind = proxy.Hold
	f := w.broker.network.Inflict(commit)
	w.awaitFault(f)
	f.Release()
	select {
	case <-f.Ended():
	case <-time.After(settleWithin):
		w.Fatal("the commit was not answered")
	}
	w.broker.kill()
	w.processors[0].process.kill()
	w.broker.start()
	w.processors[0].start()
}

// followStatus follows the advice on stuck transactions until windows close again, and returns their number.
func (w *world) followStatus() (finished int) {
	w.Helper()
	restarted := time.Now()
	eventually(w.T, kafkaWithin, "windows close again, and no transaction is stuck", func() bool {
		time.Sleep(time.Second)
		var status struct {
			FinalUntil   time.Time `json:"final_until"`
			Problems     []struct{ What, Remedy string }
			Transactions []struct {
				Stuck bool
				Since time.Time
			}
		}
		if _, out, _ := w.counter("status", "--output", "json"); json.Unmarshal([]byte(out), &status) != nil {
			return false
		}
		for _, p := range status.Problems {
			if id, ok := strings.CutPrefix(p.Remedy, "counter transactions --finish "); ok {
				w.Log(p.What)
				if w.finish(id) {
					finished++
				}
			}
		}
		for _, t := range status.Transactions {
			if t.Stuck {
				if t.Since.After(restarted) {
					w.Errorf("a transaction from before %v seems to have begun at %v", restarted, t.Since)
				}
				return false
			}
		}
		return status.FinalUntil.After(restarted)
	})
	return finished
}

// finish finishes a producer's stuck transaction. If that was committed, an abort must be refused.
func (w *world) finish(producer string) bool {
	w.Helper()
	if _, _, plan := w.counter("transactions", "--finish", producer); strings.Contains(plan, "was committed") {
		if _, _, said := w.counter("transactions", "--abort", "--yes", producer); strings.Contains(said, "--finish") {
			w.Log(said)
		} // otherwise it has ended by itself just now, or the judge will miss its records
	}
	_, _, said := w.counter("transactions", "--finish", "--yes", producer)
	w.Log(said)
	return strings.Contains(said, "transaction finished")
}

// TestLostAbortMarker shows why the manual calls some versions of Kafka unsupported. If a partition has no leader
// while a transaction is aborted, the next commit of that transactional id commits the aborted records, too.
func TestLostAbortMarker(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false, "KAFKA_VERSION="+losesMarkers)
	ctx, cancel := context.WithTimeout(t.Context(), 2*kafkaWithin)
	defer cancel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	client := func(opts ...kgo.Opt) *kgo.Client {
		cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(strings.Split(brokers[0].client, ",")...),
			kgo.MetadataMinAge(time.Second), kgo.UnknownTopicRetries(-1), kgo.DefaultProduceTopic("sums"))...)
		check(err)
		t.Cleanup(cl.Close)
		return cl
	}
	admin := kadm.NewClient(client())
	awaitLeader := func(led bool) (leader int32) {
		eventually(t, kafkaWithin, "the partition's leader changes", func() bool {
			listed, _ := admin.ListTopics(ctx, "sums")
			p, known := listed["sums"].Partitions[0]
			leader = p.Leader
			return known && leader >= 0 == led
		})
		return leader
	}
	write := func(cl *kgo.Client, value string) {
		check(cl.BeginTransaction())
		check(cl.ProduceSync(ctx, kgo.StringRecord(value)).FirstErr())
	}
	_, err := admin.CreateTopic(ctx, 1, 1, nil, "sums")
	check(err)
	only := brokers[awaitLeader(true)-1]
	write(client(kgo.TransactionalID("task")), "aborted")
	only.kill()
	awaitLeader(false)
	successor := client(kgo.TransactionalID("task"))
	_, _, err = successor.ProducerID(ctx)
	check(err)
	only.start()
	awaitLeader(true)
	write(successor, "committed")
	check(successor.EndTransaction(ctx, kgo.TryCommit))
	fetched := client(kgo.ConsumeTopics("sums"), kgo.FetchIsolationLevel(kgo.ReadCommitted())).PollFetches(ctx)
	check(fetched.Err())
	if first := string(fetched.Records()[0].Value); first != "aborted" {
		t.Errorf("readers first see %q: Kafka %s may be fit to support", first, losesMarkers)
	}
}
