package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/testing/race"
)

// remedy is a test case in which a command reports a problem and prints its remedy.
type remedy struct {
	command, text string
	begin         func(*site) (follow func()) // causes the problem, and returns a function that applies the remedy
}

// followAll runs each case. It waits until the command prints the remedy, and then applies the remedy.
// Afterwards the command must succeed without printing the remedy, and each like must be counted once.
func followAll(t *testing.T, cases []remedy) {
	for _, tc := range cases {
		t.Run(tc.command+", "+tc.text, func(t *testing.T) {
			inSite(t, func(s *site) {
				follow := tc.begin(s)
				s.prints(tc.command, tc.text)
				follow()
				if printed := s.works(tc.command); strings.Contains(printed, tc.text) {
					s.Errorf("the command still prints the remedy after it was applied: %s", printed)
				}
				s.recount()
			})
		})
	}
}

func TestRemediesOfStatus(t *testing.T) {
	race.SkipSlow(t)
	followAll(t, []remedy{
		{"status", "start processors", func(s *site) func() { s.stop(); s.like(2); return s.start }},
		{"status", "start a processor, which creates them", func(s *site) func() {
			s.stop()
			s.Client.Close()
			s.Kafka.Close()
			s.startKafka()
			return s.start
		}},
		{"status", "start or restart a processor", func(s *site) func() { s.stop(); s.deleteTopic(s.topics.Live); return s.start }},
		{"status", "or restart a processor", func(s *site) func() { s.deleteTopic(s.topics.Dead); return s.restart }},
		{"status", "start it again, unless a supervisor does", func(s *site) func() {
			s.stop()
			cfg := s.processor()
			cfg.AdminAddr, cfg.SessionTimeout = "127.0.0.1:1", 30*time.Second // nothing listens there
			s.launch(cfg)
			s.like(2)
			time.Sleep(5 * time.Second)
			s.away.Store(true) // make Kafka unreachable, so that the processor stops without leaving its group
			s.stop()
			s.away.Store(false)
			return s.start
		}},
		{"status", "start the brokers that are down", func(s *site) func() {
			return s.fault(kmsg.Metadata, kfake.Fault{Topic: s.topics.Dead, Partitions: []int32{0}, Err: kerr.LeaderNotAvailable})
		}},
		{"status", "wait some seconds", func(s *site) func() { s.launch(s.processor()); time.Sleep(100 * time.Millisecond); return func() {} }},
		{"status", "wait ten seconds", func(s *site) func() {
			s.grow(s.topics.Ingestion)
			return func() { time.Sleep(10 * time.Second) }
		}},
		{"status", "restart the processors one after the other", func(s *site) func() { s.grow(s.topics.Ingestion); return s.restart }},
		{"status", "counter transactions --abort", func(s *site) func() {
			s.leaveOpen(s.topics.Ingestion)
			s.like(2)
			return func() {
				time.Sleep(5 * time.Second)
				if want := "only if it has stopped for good, run counter transactions --abort"; !strings.Contains(s.log.All(), want) {
					s.Errorf("the processor has not logged %q", want)
				}
				s.prints("transactions", "stranger")
				s.prints("transactions --abort", "transaction aborted")
			}
		}},
		{"status", "keep Kafka from deleting more at once", func(s *site) func() {
			away := func(ms string) {
				s.alter(s.topics.Ingestion, "retention.ms", ms)
				time.Sleep(20 * time.Second) // wait until the earlier likes are in final counts
				s.stop()
				s.like(2)
				time.Sleep(20 * time.Second)
				s.Kafka.ApplyRetention()
			}
			away("5000")
			s.sent, s.partial = s.sent-2, true
			return func() {
				s.start()
				away(retention.Trimmed)
				s.start()
			}
		}},
		{"status", "if likes come faster than they are counted, add processors", overload},
	})
}

// If an ingestion partition keeps windows from closing, the log advises running "counter status".
// That command names the partition's processor and the cause.
func TestStatusShowsWhatHoldsUpAPartition(t *testing.T) {
	race.SkipSlow(t)
	health := new(admin.Health)
	readyz := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(health.Report())
	}))
	readyz.Config.SetKeepAlivesEnabled(false) // synctest's clock would not advance while a connection stays open
	readyz.Start()
	defer readyz.Close()
	inSite(t, func(s *site) {
		s.stop()
		cfg := s.processor()
		cfg.AdminAddr, cfg.Health = readyz.Listener.Addr().String(), partitionHealth{health.Check("partition")}
		s.launch(cfg)
		time.Sleep(10 * time.Second)
		grant := s.fault(kmsg.Produce, kfake.Fault{Topic: s.topics.Repartition, Err: kerr.TopicAuthorizationFailed})
		s.like(2)
		time.Sleep(40 * time.Second)
		if want := "run counter status to see which processor sums that partition"; !strings.Contains(s.log.All(), want) {
			t.Errorf("the processor has not logged %q", want)
		}
		s.prints("status", "partition 0 "+cfg.AdminAddr)
		s.prints("status", "grant this user the missing permission")
		grant()
		s.works("status")
		s.recount()
	})
}

// partitionHealth copies the health of the stage PARTITION to an [admin.Check], and ignores all other parts.
type partitionHealth struct{ check *admin.Check }

func (h partitionHealth) Note(part, _ string) { h.Set(part, nil) }

func (h partitionHealth) Set(part string, err error) {
	if part == "partition" && err != nil {
		h.check.NotReady(err.Error())
	} else if part == "partition" {
		h.check.Ready()
	}
}

func TestRemediesForSettings(t *testing.T) {
	race.SkipSlow(t)
	// The function "wrong" builds a case that gives a setting a wrong value, and later restores the right value.
	wrong := func(setting, right string) func(*site) func() {
		return func(s *site) func() { s.set(setting); return func() { s.set(right) } }
	}
	away := func(s *site) func() { s.away.Store(true); s.like(2); return func() { s.away.Store(false) } }
	const group = "KAFKA_GROUP_ID_FOR_WORKER=distirbuted-video-clicks-counter"
	followAll(t, []remedy{
		{"status", "start the brokers", away},
		{"watch", "start it", away},
		{"status", "set KAFKA_BROKERS to where they are", wrong("KAFKA_BROKERS=localhost:1", "KAFKA_BROKERS=localhost:9092")},
		{"watch", "set KAFKA_BROKERS", wrong("KAFKA_BROKERS=localhost:1", "KAFKA_BROKERS=localhost:9092")},
		{"status", "COUNTER_KAFKA_PASSWORD as the brokers require", wrong("COUNTER_KAFKA_PASSWORD=guess", "COUNTER_KAFKA_PASSWORD=admin")},
		{"watch", "give this user the permissions Read and Describe", func(s *site) func() {
			s.set("COUNTER_KAFKA_USER=guest", "COUNTER_KAFKA_PASSWORD=guest")
			return func() {
				acls := kadm.NewACLs().Topics(append(s.topics.Aggregations[:], s.topics.Live)...).Allow("User:guest").
					ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead, kadm.OpDescribe)
				_, err := kadm.NewClient(s.Client).CreateACLs(s.Context(), acls)
				s.Must(err)
				s.prints("watch", "total 7")
				s.set("COUNTER_KAFKA_USER=admin", "COUNTER_KAFKA_PASSWORD=admin") // for the recount
			}
		}},
		{"settings --check", "set COUNTER_PANE=10s", wrong("COUNTER_PANE=20s", "COUNTER_PANE=10s")},
		{"settings --check", "set " + group, wrong("KAFKA_GROUP_ID_FOR_WORKER=other", group)},
		{"settings --check", "start a processor, which creates it", func(s *site) func() { s.stop(); s.deleteTopic(s.topics.Live); return s.start }},
		{"settings --check", "kafka-configs.sh", func(s *site) func() {
			s.alter(s.topics.Ingestion, "retention.ms", "900000")
			return func() {
				printed := s.prints("settings --check", "kafka-configs.sh")
				command := regexp.MustCompile(`--entity-name (\S+) --add-config (\S+)=(\d+)`).FindStringSubmatch(printed)
				s.alter(command[1], command[2], command[3])
			}
		}},
		{"settings --check", "move the counts: counter resize --partitions 5", func(s *site) func() {
			s.stop()
			s.set("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=5")
			s.refuses("move the counts: counter resize --partitions 5")
			return func() { s.resize("resize --partitions 5") }
		}},
		{"republish", "use --yes", func(s *site) func() {
			s.input = strings.NewReader("")
			return func() { s.input = strings.NewReader(""); s.prints("republish --yes", "are being written again") }
		}},
	})
}

// The audit refuses a period that is too short. It accepts the period with an earlier start or a later end.
func TestRemediesOfAudit(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		time.Sleep(200 * time.Second)
		audit := func(since, until string) string {
			return "audit --since 2000-01-01T00:" + since + "Z --until 2000-01-01T00:" + until + "Z"
		}
		s.prints(audit("01:40", "03:00"), "begin earlier, or end later")
		s.prints(audit("00:00", "03:00"), " 7 likes acknowledged")
		s.prints(audit("01:40", "03:20"), "EXACT")
		s.recount()
	})
}

func (s *site) alter(topic, key, value string) {
	s.Helper()
	_, err := kadm.NewClient(s.Client).AlterTopicConfigs(s.Context(), []kadm.AlterConfig{{Name: key, Value: &value}}, topic)
	s.Must(err)
}

// grow gives a topic a fourth partition.
func (s *site) grow(topic string) {
	s.Helper()
	_, err := kadm.NewClient(s.Client).UpdatePartitions(s.Context(), 4, topic)
	s.Must(err)
}

// leaveOpen acts as another program: it writes to a topic in a transaction, and leaves the transaction open.
func (s *site) leaveOpen(topic string) {
	s.Helper()
	stranger := s.client(kgo.TransactionalID("stranger"), kgo.TransactionTimeout(15*time.Minute))
	defer stranger.Close()
	s.Must(stranger.BeginTransaction())
	s.Must(stranger.ProduceSync(s.Context(), &kgo.Record{Topic: topic, Value: []byte("cat")}).FirstErr())
}

// overload sends likes twice as fast as the connection of a processor can carry them. The returned
// function adds two processors and, while likes keep coming, waits until the fleet has caught up.
func overload(s *site) (follow func()) {
	const bytesPerSecond, bytesPerLike = 20_000, 2000
	startSlow := func() {
		cfg := s.processor()
		cfg.Memory.Fetch = 4 * bytesPerLike
		cfg.Client = append(cfg.Client, kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := s.dial(ctx, network, addr)
			return narrowConn{conn, time.Second / bytesPerSecond}, err
		}))
		s.launch(cfg)
	}
	s.stop()
	startSlow()
	ctx, cancel := context.WithCancel(s.Context())
	sent := make(chan int64, 1)
	go func() {
		n := int64(0)
		for ; ctx.Err() == nil; time.Sleep(time.Second * bytesPerLike / bytesPerSecond / 2) {
			ballast := kgo.RecordHeader{Key: "ballast", Value: make([]byte, bytesPerLike)}
			rand.Read(ballast.Value)
			r := &kgo.Record{Topic: s.topics.Ingestion, Partition: int32(n % 3), Value: []byte("cat"), Headers: []kgo.RecordHeader{ballast}}
			s.Client.Produce(context.Background(), r, nil)
			n++
		}
		sent <- n
	}()
	s.Cleanup(func() { time.Sleep(time.Second) }) // wait until the sending goroutine has ended
	return func() {
		defer func() { cancel(); s.sent += <-sent }()
		s.prints("status --watch", "add processors")
		startSlow()
		startSlow()
		s.works("status")
	}
}

// narrowConn is a connection on which each byte that is read takes some time.
type narrowConn struct {
	net.Conn
	perByte time.Duration
}

func (c narrowConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	time.Sleep(time.Duration(n) * c.perByte)
	return n, err
}
