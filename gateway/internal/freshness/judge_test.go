package freshness

import (
	"testing"
	"time"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kafka/kclient"
)

// step describes what happens at an instant (a sample, or an error), and the state that
// is expected afterward. Instants are in milliseconds.
type step struct {
	at     int
	look   *sample // nil: no sample is taken
	failed bool
	answer bool // Kafka answers, but the topics do not exist
	asOf   int
	reason status.Reason // "" if fresh
}

const unknown = -1 // no instant

// whole returns a sample of a system with one partition in each topic. The arguments are three
// pairs, for the ingestion topic, the repartition topic and a result topic. Each pair is the
// topic's end offset and the offset that its reader (PARTITION, COUNT or the feed) has reached.
func whole(ingestion, partitioned, repartition, counted, results, read int64) *sample {
	one := func(n int64) kclient.Offsets { return kclient.Offsets{kclient.PartitionIn("t", 0): n} }
	return &sample{results: one(results), readable: one(results), read: one(read),
		ingestion: one(ingestion), partitioned: one(partitioned), repartition: one(repartition), counted: one(counted)}
}

// resting returns a sample in which nothing waits, and the groups have members.
func resting(repartition int64) *sample {
	s := whole(7, 7, repartition, repartition, 5, 5)
	s.staffed = true
	return s
}

// blindLook returns a sample from a gateway that cannot see the offsets of the processors.
func blindLook(results, read int64) *sample {
	l := whole(0, 0, 0, 0, results, read)
	return &sample{results: l.results, readable: l.readable, read: l.read}
}

func TestFreshness(t *testing.T) {
	open := blindLook(9, 5)
	open.readable = kclient.Offsets{kclient.PartitionIn("t", 0): 5} // a transaction has not ended
	for _, tc := range []struct {
		name  string
		steps []step
	}{
		{"no request has been sent to Kafka", []step{{at: 60_000, asOf: unknown, reason: status.GatewayBehind}}},
		{"Kafka is away at the start", []step{
			{at: 100, failed: true, asOf: unknown, reason: status.KafkaAway},
			{at: 60_000, asOf: unknown, reason: status.KafkaAway},
		}},
		{"the topics are missing", []step{
			{at: 100, failed: true, asOf: unknown, reason: status.KafkaAway},
			{at: 200, answer: true, asOf: unknown, reason: status.GatewayBehind},
			{at: 3_700, answer: true, asOf: unknown, reason: status.GatewayBehind},
			{at: 3_800, answer: true, asOf: unknown, reason: status.ProcessorsAway},
		}},
		{"no likes, all is well", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind}, // repartition has not grown yet
			{at: 500, look: whole(7, 7, 13, 10, 5, 5), asOf: -1_000, reason: ""},                  // COUNT has read all input up to 0 ms
			{at: 1_000, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 1_500, look: whole(7, 7, 16, 16, 5, 5), asOf: 500, reason: ""},
			{at: 5_000, asOf: 500, reason: ""},
			{at: 5_001, asOf: 500, reason: status.KafkaAway},
		}},
		{"all processors stop, without likes", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 4_000, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 4_500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: status.ProcessorsAway},
			{at: 9_000, look: whole(7, 7, 16, 13, 5, 5), asOf: 3_500, reason: status.ProcessorsAway}, // PARTITION is back
			{at: 9_500, look: whole(7, 7, 16, 16, 5, 5), asOf: 8_000, reason: ""},
		}},
		{"processors rest, and then leave their groups", []step{
			{at: 0, look: resting(10), asOf: -1_000, reason: ""},
			{at: 59_000, look: resting(10), asOf: 58_000, reason: ""},
			{at: 60_000, look: resting(16), asOf: 59_000, reason: ""},
			{at: 119_000, look: resting(16), asOf: 118_000, reason: ""},
			{at: 123_000, look: whole(7, 7, 16, 16, 5, 5), asOf: 118_000, reason: status.ProcessorsAway},
		}},
		{"processors stay in their groups, but send no watermark", []step{
			{at: 0, look: resting(10), asOf: -1_000, reason: ""},
			{at: 65_000, look: resting(10), asOf: 64_000, reason: ""},
			{at: 69_000, look: resting(10), asOf: 64_000, reason: status.ProcessorsAway},
		}},
		{"PARTITION stops reading", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 1_000, look: whole(9, 7, 16, 16, 5, 5), asOf: -500, reason: ""},
			{at: 4_500, look: whole(9, 7, 19, 19, 5, 5), asOf: -500, reason: status.ProcessorsAway},
			{at: 5_000, look: whole(9, 8, 22, 22, 5, 5), asOf: -500, reason: status.ProcessorsAway},
			{at: 5_500, look: whole(9, 9, 25, 25, 5, 5), asOf: 4_500, reason: ""},
		}},
		{"COUNT stops reading", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 2_000, look: whole(7, 7, 16, 13, 5, 5), asOf: -500, reason: ""},
			{at: 4_500, look: whole(7, 7, 19, 13, 5, 5), asOf: -500, reason: status.ProcessorsAway},
		}},
		{"COUNT commits an earlier offset, but AsOf does not go back", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 1_000, look: whole(7, 7, 16, 2, 5, 5), asOf: -500, reason: ""},
			{at: 1_500, look: whole(7, 7, 19, 19, 5, 5), asOf: 500, reason: ""},
		}},
		{"processors restart with a large backlog of likes", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 1_000_000, look: whole(1000, 7, 13, 13, 5, 5), asOf: -500, reason: status.ProcessorsAway},
			{at: 2_000_000, look: whole(2000, 500, 23, 23, 6, 6), asOf: -500, reason: status.ProcessorsAway},
			{at: 2_001_000, look: whole(2000, 1500, 33, 33, 7, 7), asOf: 999_000, reason: status.ProcessorsAway},
			{at: 2_002_000, look: whole(2000, 2000, 43, 43, 8, 8), asOf: 2_001_000, reason: ""},
		}},
		{"the feed has much to read", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 1), asOf: unknown, reason: status.GatewayBehind},
			{at: 60_000, look: whole(7, 7, 13, 13, 5, 4), asOf: unknown, reason: status.GatewayBehind},
			{at: 61_000, look: whole(7, 7, 16, 16, 5, 5), asOf: 60_000, reason: ""},
		}},
		{"a gateway that was stopped for a minute", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 60_000, asOf: -500, reason: status.KafkaAway}, // the gateway has sent no request since 500 ms
			{at: 60_100, look: whole(9, 9, 99, 99, 9, 5), asOf: -500, reason: status.GatewayBehind},
			{at: 60_600, look: whole(9, 9, 102, 102, 9, 9), asOf: 59_600, reason: ""},
		}},
		{"Kafka goes and comes back", []step{
			{at: 0, look: whole(7, 7, 10, 10, 5, 5), asOf: unknown, reason: status.GatewayBehind},
			{at: 500, look: whole(7, 7, 13, 13, 5, 5), asOf: -500, reason: ""},
			{at: 1_000, failed: true, asOf: -500, reason: ""},
			{at: 4_000, failed: true, asOf: -500, reason: ""},
			{at: 4_001, asOf: -500, reason: status.KafkaAway},
			{at: 9_000, look: whole(9, 7, 13, 13, 5, 5), asOf: -500, reason: status.ProcessorsAway},
			{at: 9_500, look: whole(9, 9, 16, 16, 6, 6), asOf: 8_500, reason: ""},
		}},
		{"the offsets of the processors are hidden", []step{
			{at: 0, look: blindLook(5, 5), asOf: -1_000, reason: ""},
			{at: 3_500, asOf: -1_000, reason: ""},
			{at: 3_501, asOf: -1_000, reason: status.KafkaAway},
			{at: 10_000, look: blindLook(5, 5), asOf: 9_000, reason: ""},
		}},
		{"COUNT's transaction does not end", []step{
			{at: 0, look: blindLook(5, 5), asOf: -1_000, reason: ""},
			{at: 500, look: open, asOf: -1_000, reason: ""},
			{at: 4_000, look: open, asOf: -1_000, reason: status.ProcessorsAway},
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			base := time.Date(2026, 11, 27, 12, 47, 0, 0, time.UTC)
			at := func(ms int) time.Time { return base.Add(time.Duration(ms) * time.Millisecond) }
			var f judge
			for _, s := range tc.steps {
				switch {
				case s.look != nil:
					l := *s.look
					l.at = at(s.at)
					f.add(l)
				case s.failed:
					f.failed()
				case s.answer:
					f.answeredOnly(at(s.at))
				}
				want := status.State{AsOf: at(s.asOf), Stale: s.reason != "", Reason: s.reason}
				if s.asOf == unknown {
					want.AsOf = time.Time{}
				}
				if got := f.state(at(s.at)); got != want {
					t.Errorf("after %d ms: %+v, want %+v", s.at, got, want)
				}
			}
		})
	}
}

// A tracker takes bounded memory even if its reader stands still for hours. Once the reader moves on, the tracker still
// finds the instant that the reader has reached. The result may be too early, but by at most a twentieth of the
// time for which the reader stood still.
func TestTrackerIsBounded(t *testing.T) {
	var c tracker
	base := time.Unix(0, 0)
	at := kclient.PartitionIn("t", 0)
	const looks = 10_000
	for i := range int64(looks) {
		c.add(base.Add(time.Duration(i)*time.Second), kclient.Offsets{at: i + 1}, kclient.Offsets{at: 0})
	}
	if len(c.points) > maxPoints {
		t.Errorf("%d points, want at most %d", len(c.points), maxPoints)
	}
	c.add(base.Add(looks*time.Second), kclient.Offsets{at: looks + 1}, kclient.Offsets{at: looks / 2})
	if got := c.reached.Sub(base); got > looks/2*time.Second || got < (looks/2-looks/20)*time.Second {
		t.Errorf("after half of the input, the tracker has reached %v; want 45 to 50 percent of %v",
			got, looks*time.Second)
	}
	c.add(base.Add((looks+1)*time.Second), kclient.Offsets{at: looks + 1}, kclient.Offsets{at: looks + 1})
	if got := c.reached.Sub(base); got != (looks+1)*time.Second || len(c.points) > 0 {
		t.Errorf("after all input, the tracker has reached %v and holds %d points; want the last instant and 0 points",
			got, len(c.points))
	}
}
