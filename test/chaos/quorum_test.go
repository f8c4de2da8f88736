//go:build unix

package chaos_test

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/test/chaos/proxy"
)

// startBrokers starts three brokers as processes of this machine, and returns
// once all three answer. If the argument "proxied" is true, each broker is behind a proxy.
// The variables in env are added to the environment of the script that starts a broker.
func startBrokers(t *testing.T, dir string, proxied bool, env ...string) []*broker {
	t.Helper()
	const n = 3
	port := freePorts(t, 3*n) // n ports for the controllers, then n for the brokers, then n for the proxies
	advertised := port + n
	if proxied {
		advertised += n
	}
	var all []*broker
	var clients []string
	for i := range n {
		clients = append(clients, fmt.Sprintf("127.0.0.1:%d", advertised+i))
		data := filepath.Join(dir, "kafka")
		b := &broker{t: t, name: fmt.Sprintf("kafka-%d", i+1), dir: dir, data: data, env: []string{
			"KAFKA_FOREGROUND=1", "KAFKA_HEAP=512m", "RUNNER=host", "BROKERS=3", fmt.Sprintf("KAFKA_NODE=%d", i+1),
			fmt.Sprintf("KAFKA_PORT=%d", port+n), fmt.Sprintf("KAFKA_CONTROLLER_PORT=%d", port+n-1), "KAFKA_DATA=" + data,
			fmt.Sprintf("KAFKA_ADVERTISED_PORT=%d", advertised),
		}}
		if proxied {
			var err error
			if b.network, err = proxy.Start(clients[i], fmt.Sprintf("127.0.0.1:%d", port+n+i)); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(b.network.Close)
		}
		b.env = append(b.env, env...)
		if i > 0 {
			b.data = fmt.Sprintf("%s-%d", data, i+1)
		}
		all = append(all, b)
	}
	for _, b := range all {
		b.launch()
		// The next broker needs the cluster id, which it reads from a formatted folder.
		eventually(t, kafkaWithin, "the broker's folder is formatted", func() bool {
			_, err := os.Stat(filepath.Join(b.data, "topics", "meta.properties"))
			return err == nil
		})
	}
	// Wait for each broker separately. A topic that is created before all brokers answer would lack an in-sync replica.
	for i, b := range all {
		b.client = clients[i]
		b.awaitAnswer()
		b.client = strings.Join(clients, ",")
	}
	return all
}

// freePorts returns the first of n successive ports that are not in use. They are below
// the range that systems use for outgoing connections. Otherwise such a connection could
// take a broker's port during the seconds that the broker needs to start listening.
func freePorts(t *testing.T, n int) int {
	t.Helper()
	for range 100 {
		first, free := 20_000+rand.IntN(10_000), 0
		for ; free < n; free++ {
			l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", first+free))
			if err != nil {
				break
			}
			l.Close()
		}
		if free == n {
			return first
		}
	}
	t.Fatalf("no %d successive ports are free", n)
	return 0
}

// TestUncleanElection gives the ingestion topic a leader that lacks the newest likes.
// New likes then get the same offsets as the lost likes had, and must still be counted.
func TestUncleanElection(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor"), "COUNTER_REPLICATION=3")
	w.begin()
	w.assign(w.topics.Ingestion, 1, 2)
	w.alter(w.topics.Ingestion, "min.insync.replicas", "1")
	w.alter(w.topics.Ingestion, "unclean.leader.election.enable", "true")
	w.count(50)
	brokers[1].kill()
	w.count(100) // only the first broker has these likes
	brokers[0].kill()
	began := time.Now()
	brokers[1].launch()
	eventually(t, kafkaWithin, "the second broker leads", func() bool { return w.leads(2, w.topics.Ingestion) })
	w.excuseLosses()
	w.awaitLine(began, "Kafka has lost likes that were counted already")
	w.count(300)
	brokers[0].launch()
	w.awaitReady()
	w.restart()
	w.count(10)
}

// TestHaltedBroker halts each of three brokers in turn with SIGSTOP. The first halt is too short
// for Kafka to notice, and the later halts are longer. Counting must resume when the broker runs
// again or when Kafka notices the halt, whichever comes first.
func TestHaltedBroker(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=3")
	w.begin()
	for i, halt := range []time.Duration{5 * time.Second, 20 * time.Second, 40 * time.Second, 5 * time.Minute} {
		b := brokers[i%len(brokers)]
		t.Logf("%s halts for %v", b.name, halt)
		b.process.signal(syscall.SIGSTOP)
		for began := time.Now(); time.Since(began) < halt; {
			w.count(10)
		}
		b.process.signal(syscall.SIGCONT)
		w.awaitReady()
		w.count(10)
	}
	w.mustBeExact()
}

// TestDamagedReplica damages the newest records of the repartition topic on the disk of the
// broker that leads the topic's partitions. The processor must log a message that names the
// remedy: let another replica lead.
func TestDamagedReplica(t *testing.T) {
	needLong(t)
	brokers := startBrokers(t, workDir(t), false)
	w := newTenant(t, brokers[0], build(t, nil, "./processor", "./counter"), "COUNTER_REPLICATION=3")
	w.pane = 10 * time.Second // long enough to damage the sums before they are published
	w.begin()
	w.assign(w.topics.Repartition, 1, 2, 3) // the processor reads from the first broker, which is in its zone
	// A restarted processor reads only those sums in the repartition topic that are not published yet.
	// So the test sends the likes early in a pane, and kills the processor before that pane is published.
	time.Sleep(time.Until(time.Now().Truncate(w.pane).Add(w.pane)))
	w.like(20)
	w.awaitAllRunning()
	w.processor.kill()
	if unpublished, _ := w.recount(); len(unpublished) < 20 {
		t.Fatalf("the machine is too slow for this test: %d of 20 likes were published before the kill", 20-len(unpublished))
	}
	brokers[0].damage(w.topics.Repartition)
	began := time.Now()
	w.processor.start()
	w.awaitHoldUp(began, w.topics.Repartition, "is damaged", "let another replica lead")
	brokers[0].kill()
	w.awaitCounts()
	w.awaitReady()
	w.count(10)
	w.mustBeExact()
}

// damage changes a byte of the last record in all logs of a topic.
func (b *broker) damage(topic string) {
	b.t.Helper()
	for _, name := range b.glob(filepath.Join(topic+"-[0-9]", "*.log")) {
		log, err := os.ReadFile(name)
		if err != nil {
			b.t.Fatal(err)
		}
		at := lastRecord(log)
		if at == 0 {
			continue
		}
		log[at] ^= 1
		f, err := os.OpenFile(name, os.O_WRONLY, 0)
		if err != nil {
			b.t.Fatal(err)
		}
		if _, err = f.WriteAt(log[at:at+1], int64(at)); err == nil {
			err = f.Close()
		}
		if err != nil {
			b.t.Fatal(err)
		}
		b.t.Logf("damaged %s at byte %d", name, at)
	}
}

// assign moves all partitions of a topic to the given brokers, and makes the first
// broker the leader of each partition.
func (w *world) assign(topic string, brokers ...int32) {
	w.Helper()
	var moves kadm.AlterPartitionAssignmentsReq
	for p := range w.partitionsOf(topic) {
		moves.Assign(topic, p, brokers)
	}
	moved, err := w.admin.AlterPartitionAssignments(w.Context(), moves)
	if err == nil {
		err = moved.Error()
	}
	if err != nil {
		w.Fatalf("move %s: %v", topic, err)
	}
	eventually(w.T, patience, "the partitions have moved", func() bool {
		for _, p := range w.partitionsOf(topic) {
			if !slices.Equal(p.Replicas, brokers) || len(p.ISR) != len(brokers) {
				return false
			}
		}
		return true
	})
	if _, err := w.admin.ElectLeaders(w.Context(), kadm.ElectPreferredReplica, nil); err != nil {
		w.Fatal(err)
	}
	eventually(w.T, patience, "the first broker leads", func() bool { return w.leads(brokers[0], topic) })
}

// awaitLeaders waits until every partition has a leader that answers.
func (w *world) awaitLeaders() {
	w.Helper()
	eventually(w.T, patience, "all partitions have a leader", func() bool {
		ends, err := w.admin.ListEndOffsets(w.Context())
		return err == nil && ends.Error() == nil
	})
}

// leads reports whether a broker leads all partitions of a topic.
func (w *world) leads(broker int32, topic string) bool {
	w.Helper()
	for _, p := range w.partitionsOf(topic) {
		if p.Leader != broker {
			return false
		}
	}
	return true
}
