package transaction_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/testing/kafkatest"
)

// guarded is a world whose brokers can claim to lack a marker in counts/0. They never lose one: chaos has that test.
type guarded struct {
	*world
	log   strings.Builder
	guard *markers.Guard // shared by all producers, as in a processor

	mu       sync.Mutex
	requests []string
	producer int64
	epoch    int16                // of the last commit
	open     bool                 // counts/0 lacks the marker of that commit
	state    string               // if set, the coordinator claims it, with the epoch after that commit
	asked    int                  // how often the leader was asked about the open part
	hides    func(asked int) bool // see the method hide
}

func runGuarded(t *testing.T, versions *kversion.Versions, test func(*guarded)) {
	synctest.Test(t, func(t *testing.T) {
		g := &guarded{world: &world{T: t}}
		g.cluster = kafkatest.StartInMemory(t, kfake.Ports(9092), kfake.SeedTopics(partitions, topics...),
			kfake.MaxVersions(versions))
		g.cluster.Control(g.answer)
		g.guard = &markers.Guard{
			Client: g.cluster.Client(), Options: g.cluster.ClientOptions(), Log: slog.New(slog.NewTextHandler(&g.log, nil)),
		}
		test(g)
	})
}

func (g *guarded) answer(r kmsg.Request) (kmsg.Response, error, bool) { //nolint:revive // kfake's order
	g.cluster.KeepControl()
	g.mu.Lock()
	defer g.mu.Unlock()
	name := kmsg.NameForKey(r.Key())
	defer func() { g.requests = append(g.requests, name) }()
	switch r := r.(type) {
	case *kmsg.EndTxnRequest:
		name = map[bool]string{true: "commit", false: "abort"}[r.Commit]
		if g.open = g.open && !slices.Contains(g.requests, "AddPartitionsToTxn"); !g.open {
			g.producer, g.epoch = r.ProducerID, r.ProducerEpoch
		}
	case *kmsg.DescribeTransactionsRequest:
		if g.state != "" {
			resp := r.ResponseKind().(*kmsg.DescribeTransactionsResponse)
			resp.TransactionStates = []kmsg.DescribeTransactionsResponseTransactionState{
				{State: g.state, ProducerID: g.producer, ProducerEpoch: g.epoch + 1},
			}
			return resp, nil, true
		}
	case *kmsg.ListOffsetsRequest:
		if g.open && r.IsolationLevel == 1 && r.Topics[0].Topic == "counts" { // the last stable offset is 0
			resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			resp.Topics = []kmsg.ListOffsetsResponseTopic{
				{Topic: "counts", Partitions: make([]kmsg.ListOffsetsResponseTopicPartition, 1)},
			}
			return resp, nil, true
		}
	case *kmsg.DescribeProducersRequest:
		if g.open && r.Topics[len(r.Topics)-1].Topic == "counts" {
			g.asked++
			if g.hides != nil && g.hides(g.asked) {
				break
			}
			resp := r.ResponseKind().(*kmsg.DescribeProducersResponse)
			resp.Topics = []kmsg.DescribeProducersResponseTopic{{Topic: "counts",
				Partitions: []kmsg.DescribeProducersResponseTopicPartition{{
					ActiveProducers: []kmsg.DescribeProducersResponseTopicPartitionActiveProducer{
						{ProducerID: g.producer, ProducerEpoch: int32(g.epoch)},
					},
				}},
			}}
			return resp, nil, true
		}
	}
	return nil, nil, false
}

func (g *guarded) fence() *transaction.Producer {
	p, err := transaction.Fence(g.Context(), g.cluster.Client(),
		transaction.Config{ID: "changelog/0", Timeout: time.Minute, Guard: g.guard})
	if err != nil {
		g.Fatal(err)
	}
	return p
}

func (g *guarded) loseMarker(state string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open, g.state, g.requests = true, state, nil
}

// hide leaves some questions about the open part to the broker, and so to its faults. They are numbered from 1.
func (g *guarded) hide(which func(asked int) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.hides = which
}

// sent returns those of the named requests that were sent since the last call, without repetitions in a row.
func (g *guarded) sent(names ...string) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	sent := slices.DeleteFunc(g.requests, func(r string) bool { return len(names) > 0 && !slices.Contains(names, r) })
	g.requests = nil
	return strings.Join(slices.Compact(sent), " ")
}

func (g *guarded) wantWrites(want string) {
	g.Helper()
	if got := g.sent("Produce", "commit", "abort"); got != want {
		g.Errorf("the producer has sent %q, want %q", got, want)
	}
}

func TestSuccessorEndsAPartOnlyIfItsOutcomeIsCertain(t *testing.T) {
	for state, want := range map[string]string{
		"CompleteCommit": "commit Produce commit",
		"Ongoing":        "commit Produce commit",
		"CompleteAbort":  "abort Produce commit",
		"Empty":          "commit Produce commit", // the position's partition shows it
		"Dead":           "",                      // that has lost its records
	} {
		t.Run(state, func(t *testing.T) {
			runGuarded(t, kversion.Stable(), func(g *guarded) {
				g.mustCommit(g.fence(), 0, 1)
				if want == "" {
					var all kadm.Offsets
					all.AddOffset("changelog", 0, -1, -1)
					if _, err := kadm.NewClient(g.cluster.Client()).DeleteRecords(g.Context(), all); err != nil {
						g.Fatal(err)
					}
				}
				g.loseMarker(state)
				err := g.commit(g.fence(), 1, 2)
				g.wantWrites(want)
				advice := fmt.Sprintf("counter transactions --finish %d", g.producer)
				if want == "" && (!errors.Is(err, markers.ErrOpen) || !strings.Contains(err.Error(), advice)) ||
					want != "" && (err != nil || !strings.Contains(g.log.String(), "lost the marker")) {
					g.Errorf("got %v, and the log %q", err, g.log.String())
				}
			})
		})
	}
}

// The last transaction may time out while a successor waits for the leader. So an answer from before is of no use.
func TestSuccessorAsksTheCoordinatorOnceItHasALeader(t *testing.T) {
	runGuarded(t, kversion.Stable(), func(g *guarded) {
		g.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeProducers}, Err: kerr.NotLeaderForPartition, Count: 1})
		g.fence()
		const want = "DescribeTransactions Metadata DescribeTransactions InitProducerID"
		if got := g.sent("Metadata", "DescribeTransactions", "InitProducerID"); !strings.HasSuffix(got, want) {
			g.Errorf("the producer has sent %q", got)
		}
	})
}

func TestProducerEndsItsOwnPartUnderANewLeader(t *testing.T) {
	runGuarded(t, kversion.Stable(), func(g *guarded) {
		p := g.fence()
		g.mustCommit(p, 0, 1)
		g.loseMarker("")
		g.cluster.ShufflePartitionLeaders()
		time.Sleep(time.Minute)
		g.mustCommit(p, 1, 2)
		g.wantWrites("commit Produce commit")
		g.want(2)
	})
}

func TestBegunTransactionStopsBeforeAnOpenPart(t *testing.T) {
	runGuarded(t, kversion.Stable(), func(g *guarded) {
		p := g.fence()
		g.mustCommit(p, 0, 1)
		g.loseMarker("")
		g.cluster.ShufflePartitionLeaders()
		g.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: "counts", Err: kerr.NotLeaderForPartition, Count: 1})
		if err := g.commit(p, 1, 2); !errors.Is(err, markers.ErrOpen) {
			g.Errorf("got %v", err)
		}
		if got := g.sent("Produce", "DescribeProducers", "commit"); got != "Produce DescribeProducers" {
			g.Errorf("the producer has sent %q", got)
		}
	})
}

func TestGuardAsksOnceForEachLeader(t *testing.T) {
	runGuarded(t, kversion.Stable(), func(g *guarded) {
		p := g.fence()
		g.mustCommit(p, 0, 1)
		g.sent()
		g.mustCommit(p, 1, 2)
		if got := g.sent(); got != "Produce commit" {
			g.Errorf("an ordinary commit has sent %q", got)
		}
	})
}

func TestGuardWarnsOfWhatItMayNotCheck(t *testing.T) {
	runGuarded(t, kversion.Stable(), func(g *guarded) {
		g.cluster.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.DescribeProducers}, Topic: "counts", Err: kerr.TopicAuthorizationFailed, Count: 100,
		})
		g.mustCommit(g.fence(), 0, 1)
		g.want(1)
		if log := g.log.String(); strings.Count(log, "grant Read") != 1 || !strings.Contains(log, "topic=counts") {
			g.Errorf("the log is %q", log)
		}
	})
}

func TestGuardToleratesBrokersWithoutItsRequests(t *testing.T) {
	for _, missing := range []kmsg.Key{kmsg.DescribeProducers, kmsg.DescribeTransactions} {
		versions := kversion.Stable()
		versions.SetMaxKeyVersion(missing.Int16(), -1)
		runGuarded(t, versions, func(g *guarded) {
			g.mustCommit(g.fence(), 0, 1)
			g.want(1)
		})
	}
}

func TestGuardEndsAPartDespiteErrors(t *testing.T) {
	for _, tc := range []struct {
		key   kmsg.Key
		err   *kerr.Error
		times int
	}{
		{kmsg.DescribeProducers, kerr.UnknownServerError, 1},
		{kmsg.DescribeProducers, kerr.NotLeaderForPartition, 50},
		{kmsg.DescribeTransactions, kerr.CoordinatorLoadInProgress, 50},
		{kmsg.DescribeTransactions, kerr.ClusterAuthorizationFailed, -1}, // the topics show the outcome
	} {
		runGuarded(t, kversion.Stable(), func(g *guarded) {
			g.mustCommit(g.fence(), 0, 1)
			g.loseMarker("")
			fault := kfake.Fault{Keys: []kmsg.Key{tc.key}, Err: tc.err, Count: tc.times}
			if tc.key == kmsg.DescribeProducers {
				fault.Topic = "counts"
				g.hide(func(asked int) bool { return asked <= tc.times })
			}
			g.cluster.Fault(fault)
			g.mustCommit(g.fence(), 1, 2)
			g.wantWrites("commit Produce commit")
		})
	}
}

func TestNobodyWritesOverAPartThatWasSeen(t *testing.T) {
	for _, refusal := range []*kerr.Error{kerr.ClusterAuthorizationFailed, kerr.TopicAuthorizationFailed} {
		runGuarded(t, kversion.Stable(), func(g *guarded) {
			g.mustCommit(g.fence(), 0, 1)
			g.loseMarker("")
			g.hide(func(asked int) bool { return asked > 1 })
			g.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeProducers}, Topic: "counts", Err: refusal, Count: -1})
			for range 2 {
				if err := g.commit(g.fence(), 1, 2); !errors.Is(err, markers.ErrOpen) {
					g.Errorf("got %v", err)
				}
			}
			g.wantWrites("")
			g.mu.Lock()
			g.open = false // an operator has ended it
			g.mu.Unlock()
			g.mustCommit(g.fence(), 1, 2)
			g.want(2)
		})
	}
}
