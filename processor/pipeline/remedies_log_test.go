package pipeline_test

import (
	"context"
	"net"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// A processor logs a remedy and keeps running. The test follows the remedy, and checks that each like is counted once.
// After a restart, the processor does not log the remedy again.
func TestRemediesInTheLog(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		remedy string
		begin  func(*repair) (follow func())
	}{
		{"after 5s, even if they are not counted: unless you want that", func(r *repair) func() { return r.expire("retention.ms", "5000", "631152000000") }},
		{"not read yet: unless you want that", func(r *repair) func() { return r.expire("retention.bytes", "1", "-1") }},
		{"--add-config retention.ms=631152000000", func(r *repair) func() {
			r.Alter(r.Cfg.Topics.Ingestion, "retention.ms", "900000")
			return func() {
				command := regexp.MustCompile(`--entity-name (\S+) --add-config (\S+)=(\d+)`).FindStringSubmatch(r.line("the retention of a topic can lose records"))
				r.Alter(command[1], command[2], command[3])
			}
		}},
		{"set VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS to the topic's number of partitions", func(r *repair) func() {
			r.grow(r.Cfg.Topics.Ingestion)
			r.restart()
			return func() { r.Cfg.IngestionPartitions = 4; r.restart() }
		}},
		{"upgrade --feature transaction.version=2", func(r *repair) func() {
			r.Stop()
			r.setTransactionVersion(0)
			r.Start()
			return func() { r.setTransactionVersion(2) }
		}},
		{"set COUNTER_SESSION_TIMEOUT to what the brokers allow", func(r *repair) func() {
			r.Cfg.SessionTimeout = time.Second
			r.restart()
			return func() { r.Cfg.SessionTimeout = 6 * time.Second; r.restart() } // the least that kfake allows
		}},
		{"set COUNTER_TRANSACTION_TIMEOUT to at most transaction.max.timeout.ms", func(r *repair) func() {
			r.Cfg.TransactionTimeout = time.Hour
			r.restart()
			return func() { r.Cfg.TransactionTimeout = 15 * time.Minute; r.restart() } // the most that kfake allows
		}},
		{"synchronize them", func(r *repair) func() {
			pipelinetest.AppendTimes(r.Kafka)
			r.Cfg.Client, r.Cfg.ClockWrong = append(r.Cfg.Client, kgo.DisableFetchCRCValidation()), time.Minute
			r.Login = []kgo.Opt{kgo.DisableFetchCRCValidation()}
			r.restart()
			return func() { r.Cfg.ClockWrong = 0; r.restart() }
		}},
		{"set COUNTER_PEER_ADDR to a free address of this machine", func(r *repair) func() {
			r.Cfg.PeerNetwork, r.Cfg.PeerAddr = r.Kafka.Net, "localhost:9092" // the broker's address
			r.restart()
			return func() { r.Cfg.PeerAddr = "localhost:9200"; r.restart() }
		}},
		{"open the port", func(r *repair) func() {
			wall := r.behindFirewall()
			return func() { wall.open.Store(true); r.awaitPeer() }
		}},
		{"or set COUNTER_PEER_ADDR on that processor", func(r *repair) func() {
			r.behindFirewall()
			return func() { r.Cfg.PeerAddr = "localhost:9202"; r.restart(); r.awaitPeer() }
		}},
	} {
		t.Run(tc.remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRepair(pipelinetest.NewStorage(t))
				r.follow(tc.remedy, tc.begin(r))
			})
		})
	}
}

// follow waits for a remedy in the log, applies the remedy by calling the last argument, and checks the counts. It
// checks that the next start does not log the remedy again.
func (r *repair) follow(remedy string, do func()) {
	r.T.Helper()
	r.like(2)
	r.line(remedy)
	do()
	before := r.Log.With(remedy)
	r.restart()
	r.recount()
	r.WantLine(remedy, before)
}

// A processor lacks a permission, and its log names that permission.
func TestRemediesForPermissions(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		remedy  string
		missing kmsg.ACLOperation
		grant   bool
	}{
		{"grant this user Alter on that topic", kmsg.ACLOperationAlter, true},
		{"or add partitions to it", kmsg.ACLOperationAlter, false},
		{"grant Delete on it", kmsg.ACLOperationDelete, true},
	} {
		t.Run(tc.remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				missing, given := split(permissions(), func(a kfake.ACL) bool { return a.Operation == tc.missing })
				s := pipelinetest.NewStorageWith(t, []kfake.Opt{kfake.EnableSASL(), kfake.EnableACLs(),
					kfake.Superuser("PLAIN", "admin", "admin"), kfake.User("PLAIN", "processor", "processor", given...)}, pipelinetest.Login("admin"))
				s.Cfg.Client, s.Cfg.KeepSums = append(s.Cfg.Client, pipelinetest.Login("processor")), s.Cfg.Pane
				r := newRepair(s)
				if tc.missing == kmsg.ACLOperationAlter {
					r.grow(r.Cfg.Topics.Ingestion)
					r.Produce(&kgo.Record{Topic: r.Cfg.Topics.Ingestion, Partition: 3, Value: []byte("cat")})
					r.sent++
					r.line("has no partition 3 yet: grant this user Alter on the topic, or add partitions to it")
				}
				r.follow(tc.remedy, func() {
					if tc.grant {
						grant(t, r.Client, missing)
					} else {
						r.grow(r.Cfg.Topics.Positions)
					}
				})
			})
		})
	}
}

// The tasks of a processor hang without an error, as in a call to a dead disk. The
// processor ends, and advises a restart.
func TestRemedyForAStuckTask(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		var hangs atomic.Bool
		ended := make(chan struct{})
		defer func() { close(ended); time.Sleep(time.Minute) }() // lets the tasks of the first process end
		s.Cfg.Hold = func() error {
			if hangs.Load() {
				<-ended
			}
			return nil
		}
		r := newRepair(s)
		hangs.Store(true)
		r.like(2)
		select {
		case err := <-r.Ended:
			r.Cancel()
			r.Cancel = nil
			if err == nil || !strings.Contains(err.Error(), "restart the process") {
				t.Fatalf("the processor ended with %v, want an error with the remedy", err)
			}
		case <-time.After(patient):
			t.Fatal("the processor still runs, want it to exit because its tasks hang")
		}
		hangs.Store(false)
		r.Cfg.Stores = new(pipelinetest.Disks) // the tasks that hang still have the old stores open
		r.Start()
		r.recount()
	})
}

// expire lets retention delete likes while the processor is stopped. The returned function raises the retention, and
// repeats the steps: it sends likes while the processor is stopped. This time, no like may be lost.
func (r *repair) expire(setting, low, high string) (follow func()) {
	away := func(value string) {
		r.Alter(r.Cfg.Topics.Ingestion, setting, value)
		time.Sleep(20 * time.Second) // wait until the earlier likes are in final counts
		r.Stop()
		r.Storage.Like("cat", 2)
		time.Sleep(20 * time.Second)
		r.Kafka.ApplyRetention()
		r.Start()
	}
	away(low)
	r.sent += uint64(2 - pipelinetest.Metrics(r.T, r.Cfg)["likes_deleted_unread_total"])
	return func() {
		away(high)
		r.sent += 2
	}
}

// grow gives a topic a fourth partition.
func (r *repair) grow(topic string) {
	r.T.Helper()
	if _, err := kadm.NewClient(r.Client).UpdatePartitions(r.T.Context(), 4, topic); err != nil {
		r.T.Fatal(err)
	}
	r.Client.PurgeTopicsFromClient(topic)
}

// setTransactionVersion sends the request that kafka-features.sh would send.
func (r *repair) setTransactionVersion(level int16) {
	r.T.Helper()
	const upgrade, downgrade = 1, 2
	update := kmsg.UpdateFeaturesRequestFeatureUpdate{Feature: "transaction.version", MaxVersionLevel: level, UpgradeType: upgrade}
	if level == 0 {
		update.UpgradeType = downgrade
	}
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.FeatureUpdates = append(req.FeatureUpdates, update)
	if resp, err := req.RequestWith(r.T.Context(), r.Client); err != nil || resp.ErrorCode != 0 {
		r.T.Fatalf("set transaction.version to %d: %+v, %v", level, resp, err)
	}
}

// firewall is a network that refuses connections to port 9200 until the test opens that port.
type firewall struct {
	*kfake.VirtualNetwork
	open atomic.Bool
}

func (f *firewall) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	if strings.HasSuffix(addr, ":9200") && !f.open.Load() {
		return nil, syscall.EHOSTUNREACH
	}
	return f.VirtualNetwork.DialContext(ctx, network, addr)
}

// behindFirewall puts the processor behind a firewall, and adds a second processor.
func (r *repair) behindFirewall() *firewall {
	wall := &firewall{VirtualNetwork: r.Kafka.Net}
	r.Cfg.PeerNetwork, r.Cfg.PeerAddr = wall, "localhost:9201"
	r.addProcessor()
	r.Cfg.PeerAddr = "localhost:9200"
	r.restart()
	return wall
}

// awaitPeer waits until the other processor is connected to this one.
func (r *repair) awaitPeer() {
	r.T.Helper()
	r.await("the processors are connected", func() bool { return pipelinetest.Metrics(r.T, r.peer)["likes_connected_peers"] == 1 })
}
