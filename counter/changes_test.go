package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	gateway "distributed-counter/gateway/server"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/window"
	"distributed-counter/test/fleettest"
)

// changing is a site with a processor and a gateway, whose brokers change.
type changing struct {
	*viewer
	ready *fleettest.Health // of the processor
}

// inChangingSite runs a test on brokers at the ports from 9092 on. The host "gone" never answers.
func inChangingSite(t *testing.T, brokers int, seeds string, test func(*changing)) {
	race.SkipSlow(t)
	underFakeTime(t, func(t *testing.T) {
		s := newSite(t)
		s.routes = &kafkatest.Routes{Net: &s.net}
		s.routes.Remove("gone")
		s.set("KAFKA_BROKERS=" + seeds)
		var ports []int
		for i := range brokers {
			ports = append(ports, 9092+i)
		}
		s.startKafka(kfake.NumBrokers(brokers), kfake.Ports(ports...))
		defer s.close()
		c := &changing{ready: new(fleettest.Health)}
		cfg := s.processor()
		cfg.Brokers, cfg.Health = strings.Split(seeds, ","), c.ready
		s.launch(cfg)
		time.Sleep(20 * time.Second)
		c.viewer = s.view(func(g *gateway.Config) { g.Brokers, g.CommitInterval = cfg.Brokers, cfg.CommitInterval })
		defer c.end()
		c.like(1)
		c.resumes(20 * time.Second)
		test(c)
	})
}

// shown returns the total that the gateway shows, and whether it is stale.
func (c *changing) shown() (total int64, stale bool) {
	got := struct {
		Total int64
		Stale bool
	}{Stale: true}
	resp, err := c.http.Get("http://gateway/videos/cat/likes")
	c.Must(err)
	defer resp.Body.Close()
	c.Must(json.NewDecoder(resp.Body).Decode(&got))
	return got.Total, got.Stale
}

// resumes waits until the gateway shows all likes, and the processor is ready.
func (c *changing) resumes(within time.Duration) {
	c.Helper()
	for began := time.Now(); ; time.Sleep(time.Second) {
		total, stale := c.shown()
		if total == c.sent && !stale && c.ready.Ready() {
			c.Logf("counting after %v", time.Since(began))
			return
		}
		if time.Since(began) >= within {
			c.Fatalf("after %v: %d of %d likes, stale %v, processor %v", within, total, c.sent, stale, c.ready)
		}
	}
}

// undisturbed sends likes for a minute, in which no count is stale, and no program warns or is unready.
func (c *changing) undisturbed() {
	c.Helper()
	warnings := c.log.With("level=WARN")
	for i := range 120 {
		c.like(1)
		time.Sleep(500 * time.Millisecond)
		if _, stale := c.shown(); stale || !c.ready.Ready() {
			c.Fatalf("after %d likes: stale %v, processor %v", i, stale, c.ready)
		}
	}
	c.resumes(5 * time.Second)
	if c.log.With("level=WARN") > warnings {
		c.Error("a program has warned")
	}
	for _, command := range []string{"status", "status", "status", "transactions", "audit", "inspect cat"} {
		c.ends(exitGood, command)
	}
}

// spare frees a broker of all the fleet's work, and returns it.
func (c *changing) spare() int32 {
	group := c.processor().Group
	busy := []int32{0, c.Kafka.CoordinatorFor(group), c.Kafka.CoordinatorFor(group + "-count")}
	topics, err := kadm.NewClient(c.Client).ListTopics(c.Context())
	c.Must(err)
	topics.EachPartition(func(p kadm.PartitionDetail) {
		c.Must(c.Kafka.MoveTopicPartition(p.Topic, p.Partition, 0))
		if p.Topic == c.topics.Positions || p.Topic == c.topics.Changelog {
			busy = append(busy, c.Kafka.CoordinatorFor(window.TransactionalID(p.Topic, p.Partition)))
		}
	})
	c.like(1)
	time.Sleep(15 * time.Second)
	var id int32
	for slices.Contains(busy, id) {
		id++
	}
	return id
}

func TestSpareBrokerChangesNothing(t *testing.T) {
	race.SkipSlow(t)
	inChangingSite(t, 10, "localhost:9092", func(c *changing) {
		id := c.spare()
		c.routes.Remove(c.Kafka.ListenAddrs()[id])
		c.undisturbed()
		c.says(exitGood, "status", fmt.Sprintf("cannot reach broker %d at", id))

		// To find the owner of a transaction, a command asks all brokers.
		owner := "other"
		for c.Kafka.CoordinatorFor(owner) == id {
			owner += "x"
		}
		other := c.client(kgo.TransactionalID(owner))
		defer other.Close()
		c.Must(other.BeginTransaction())
		kafkatest.Produce(c.T, other, &kgo.Record{Topic: c.topics.Dead})
		c.says(exitGood, "transactions", owner)
		c.Must(other.EndTransaction(c.Context(), kgo.TryAbort))

		c.stop()
		cfg := c.processor()
		cfg.Health = c.ready
		c.launch(cfg)
		c.like(1)
		c.resumes(20 * time.Second)

		c.Must(c.Kafka.MoveTopicPartition(c.topics.Live, 0, id))
		time.Sleep(8 * time.Second)
		if c.ready.Ready() {
			c.Error("the processor is ready, although it needs the broker now")
		}
		c.says(exitFinding, "status", fmt.Sprintf("cannot reach broker %d at", id))
	})
}

func TestGoneSeedChangesNothing(t *testing.T) {
	race.SkipSlow(t)
	for _, seeds := range []string{"gone:9092,localhost:9092", "gone:9093,gone:9092,127.0.0.1:9092"} {
		t.Run(seeds, func(t *testing.T) { inChangingSite(t, 1, seeds, (*changing).undisturbed) })
	}
}

// The brokers move several times, because a client may also find them by luck.
func TestBrokersMove(t *testing.T) {
	race.SkipSlow(t)
	for _, brokers := range []int{1, 3, 12} {
		t.Run(fmt.Sprint(brokers), func(t *testing.T) {
			inChangingSite(t, brokers, "localhost:9092", func(c *changing) {
				for _, orderly := range []bool{true, false, true} {
					c.routes.Move(orderly)
					c.like(1)
					c.resumes(30 * time.Second)
					time.Sleep(10 * time.Second)
				}
				c.recount()
			})
		})
	}
}
