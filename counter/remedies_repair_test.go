package main

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
	"distributed-counter/test/fleettest"
)

const resizeTo5 = "resize --partitions 5"

func TestRemediesOfResize(t *testing.T) {
	race.SkipSlow(t)
	const settle = `start the processors, wait until "counter status" finds nothing wrong, stop them, and try again`
	// The function "stopped" adds two steps to a test case. It stops the processor before the case causes
	// its problem, and it runs the resize again after the case has applied its remedy.
	stopped := func(begin func(*site) func()) func(*site) func() {
		return func(s *site) func() {
			s.stop()
			follow := begin(s)
			return func() { follow(); s.resize(resizeTo5) }
		}
	}
	settled := func(s *site) func() { return func() { s.start(); s.works("status"); s.stop() } }
	followAll(t, []remedy{
		{resizeTo5, "stop them all first", func(s *site) func() { return func() { s.stop(); s.resize(resizeTo5) } }},
		{resizeTo5, "is missing: " + settle, stopped(func(s *site) func() { s.deleteTopic(s.topics.Changelog); return settled(s) })},
		{resizeTo5, "has replaced the records of 1 video: " + settle, stopped(func(s *site) func() {
			s.Produce(&kgo.Record{Topic: s.topics.Changelog, Partition: s.partitionOf("cat"), Key: []byte("cat"), Value: []byte("hello")})
			return settled(s)
		})},
		{resizeTo5, "has not been read since: " + settle, stopped(func(s *site) func() {
			s.refusedFor(s.topics.Positions, func() { s.deleteTopic(s.topics.Repartition) })
			return settled(s)
		})},
		{resizeTo5, "since the plan was made: run this again", stopped(func(s *site) func() {
			s.input = io.MultiReader(meanwhile(func() { s.works("resize --partitions 2") }), strings.NewReader("yes\n"))
			return func() {}
		})},
		{resizeTo5, "has changed meanwhile: stop all processors, and try again", stopped(func(s *site) func() {
			s.writeDuringResize(s.topics.Resize, "\x06cat")
			return func() {}
		})},
		{resizeTo5, "stop all processors and other commands, and try again", stopped(func(s *site) func() {
			s.writeDuringResize(s.topics.Live, "")
			return func() {}
		})},
		{resizeTo5, `"counter transactions" shows whose it is, and --abort ends it`, stopped(func(s *site) func() {
			s.leaveOpen(s.topics.Repartition)
			return func() { s.prints("transactions", "stranger"); s.prints("transactions --abort", "transaction aborted") }
		})},
		{resizeTo5, "no processor starts before you run this again", stopped(func(s *site) func() {
			s.writeDuringResize(s.topics.Resize, "\x06cat")
			return s.fault(kmsg.DeleteTopics, kfake.Fault{Topic: s.topics.Resize, Err: kerr.TopicDeletionDisabled})
		})},
	})
}

// A resize fails after it has deleted the old topics. "counter resize", the other commands and
// the processors all report the interruption. The two remedies are to finish the resize or to go back.
func TestRemediesForAnInterruptedResize(t *testing.T) {
	for name, command := range map[string]string{"finish": resizeTo5, "go back": "resize --partitions 3"} {
		t.Run(name, func(t *testing.T) {
			inSite(t, func(s *site) {
				s.likeDog()
				s.stop()
				end := s.fault(kmsg.CreateTopics, kfake.Fault{Topic: s.topics.Live, Err: kerr.PolicyViolation})
				s.prints(resizeTo5, "run this again to finish, or with --partitions 3 to go back")
				end()
				s.like(2)
				s.prints("status", "run it again to finish, or run it with the old number of partitions to go back")
				s.refuses(`start this processor when "counter resize --partitions N" has finished; to undo the move, run that command with the previous N`)
				s.prints("erase dog", "finish counter resize first")
				s.resize(command)
				s.start()
				s.works("erase dog")
				s.recount()
			})
		})
	}
}

// In each round, a resize runs during an audit, and begins later in the audit than in the previous round.
// The audit must not report false findings; it asks the operator to try again.
func TestRemedyForAResizeDuringAnAudit(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		s.stop()
		for answers := range int32(8) {
			hook := &afterAnswers{do: func() { s.resize([]string{resizeTo5, "resize --partitions 3"}[answers%2]) }}
			hook.left.Store(answers + 1)
			s.hooks = []kgo.Hook{hook}
			if _, printed := s.execute("audit"); !strings.Contains(printed, "for example by counter resize: try again") {
				s.Errorf("with a resize after %d answers, the audit printed: %s", answers+1, printed)
			}
			s.prints("audit", " 7 likes acknowledged")
		}
		s.recount()
	})
}

func TestRemediesOfEraseAndAdopt(t *testing.T) {
	race.SkipSlow(t)
	adopted := func(s *site) { s.prints("adopt", "adopted: start the processors"); s.start() }
	followAll(t, []remedy{
		{"erase dog", `"counter status" shows what is missing`, func(s *site) func() {
			s.likeDog()
			s.stop()
			s.deleteTopic(s.topics.Live)
			return func() { s.prints("status", "missing topics: "+s.topics.Live); s.start() }
		}},
		{"erase dog", `not published in time: "counter status" shows the reason`, func(s *site) func() {
			s.likeDog()
			s.stop()
			return func() { s.prints("status", "start processors"); s.start() }
		}},
		{"erase dog", "wait until a processor logs that it is complete", func(s *site) func() {
			s.likeDog()
			s.stop()
			s.markIncomplete(s.partitionOf("dog"))
			return func() {
				s.start()
				if time.Sleep(10 * time.Second); !strings.Contains(s.log.All(), "the changelog is complete again") {
					s.Error("no processor has logged that the changelog is complete")
				}
			}
		}},
		{"adopt", "stop them first", func(s *site) func() {
			s.copyTopics()
			// This case needs a member in the processors' group. A real processor would refuse the copied
			// topics and exit within seconds, so a plain consumer joins the group instead.
			member := s.client(kgo.ConsumerGroup(s.processor().Group), kgo.ConsumeTopics(s.topics.Ingestion), kgo.DisableAutoCommit())
			time.Sleep(time.Second)
			return func() { member.Close(); adopted(s) }
		}},
		{"adopt", "start a processor, which adds what is missing, and try again", func(s *site) func() {
			s.copyTopics()
			s.grow(s.topics.Ingestion)
			return func() { s.refuses("run counter adopt"); adopted(s) }
		}},
	})
}

// The repartition topic has no likes from before an adoption, so the totals cannot be rebuilt from it.
// If the changelog is deleted, a processor without a store must refuse to start, not begin the totals at 0.
func TestAdoptedTotalsNeedAStore(t *testing.T) {
	inSite(t, func(s *site) {
		s.copyTopics()
		s.prints("adopt", "adopted: start the processors")
		s.start()
		s.stop()
		s.deleteTopic(s.topics.Changelog)
		kept := s.stores
		s.stores = new(fleettest.Disks)
		s.refuses("to keep all counts, start another processor that has the folder")
		s.stores = kept
		s.recount()
	})
}

// resize runs a command that resizes, and applies the setting that the command prints.
func (s *site) resize(command string) {
	s.Helper()
	status, printed := s.execute(command)
	setting := regexp.MustCompile(`Start the processors with (\w+=\d+)\.`).FindStringSubmatch(printed)
	if status != exitGood || setting == nil {
		s.Errorf("counter %s: status %d, want 0 and a setting: %s", command, status, printed)
		return
	}
	s.set(setting[1])
}

func (s *site) partitionOf(video string) int32 { return int32(likes.Partition([]byte(video), 3)) }

// refusedFor makes Kafka refuse all writes to a topic. While writes are refused, it calls the given
// function, and then lets a processor run for a while.
func (s *site) refusedFor(topic string, change func()) {
	defer s.fault(kmsg.Produce, kfake.Fault{Topic: topic, Err: kerr.TopicAuthorizationFailed})()
	change()
	s.start()
	s.stop()
}

// meanwhile is an empty io.Reader whose Read method calls the function. As a command's input, it lets
// a test act while the command waits for a confirmation.
type meanwhile func()

func (m meanwhile) Read([]byte) (int, error) { m(); return 0, io.EOF }

// writeDuringResize lets another program write into the topic of running counts. The write happens as soon as
// the next command is about to send a text to the given topic, which it has created. In a batch, "\x06cat" is the key "cat".
func (s *site) writeDuringResize(topic, text string) {
	write := sync.OnceFunc(func() {
		s.Client.PurgeTopicsFromClient(s.topics.Live) // the resize may have created the topic again
		s.Produce(&kgo.Record{Topic: s.topics.Live, Partition: s.partitionOf("cat"), Key: []byte("stranger")})
	})
	old := s.Kafka.TopicInfo(topic)
	s.sends = func(request []byte) {
		if len(request) < 6 || int16(binary.BigEndian.Uint16(request[4:])) != kmsg.Produce.Int16() {
			return
		}
		to := s.Kafka.TopicInfo(topic) // requests name a topic by its id
		created := to != nil && (old == nil || old.TopicID != to.TopicID)
		if created && bytes.Contains(request, to.TopicID[:]) && bytes.Contains(request, []byte(text)) {
			write()
		}
	}
}

// watchedConn shows each request to a function before it is sent.
type watchedConn struct {
	net.Conn
	sends func(request []byte)
}

func (c watchedConn) Write(request []byte) (int, error) {
	c.sends(request)
	return c.Conn.Write(request)
}

// afterAnswers is a hook that calls a function once a client has received a set number of ListOffsets responses.
type afterAnswers struct {
	left atomic.Int32
	do   func()
}

func (h *afterAnswers) OnBrokerRead(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key == kmsg.ListOffsets.Int16() && h.left.Add(-1) == 0 {
		h.do()
	}
}

// read returns the committed records of a topic.
func (s *site) read(topic string) (all []*kgo.Record) {
	cl := s.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kafkatest.ShortFetches())
	defer cl.Close()
	kafkatest.Poll(s, cl, time.Second, func(r *kgo.Record) { all = append(all, r) })
	return all
}

// markIncomplete marks a partition of the changelog as incomplete, as if a processor had been stopped while it
// was writing the changelog again.
func (s *site) markIncomplete(partition int32) {
	var last window.Position
	for _, r := range s.read(s.topics.Changelog) {
		if pos, err := window.ParsePosition(r.Value); err == nil && r.Partition == partition {
			last = pos
		}
	}
	last.To = window.TopicID{}
	s.Produce(&kgo.Record{Topic: s.topics.Changelog, Partition: partition, Key: []byte(window.PositionKey), Value: last.Append(nil)})
}

// copyTopics moves the site to copies of its topics, as a fail-over to a mirrored cluster does.
// It then checks that a processor refuses to count in the copies and asks for "counter adopt".
func (s *site) copyTopics() {
	s.stop()
	for _, topic := range []string{s.topics.Repartition, s.topics.Positions, s.topics.Live} {
		s.deleteTopic(topic)
	}
	for _, topic := range append(s.topics.Aggregations[:], s.topics.Ingestion, s.topics.Changelog) {
		records, partitions := s.read(topic), len(s.Kafka.PartitionInfos(topic))
		s.deleteTopic(topic)
		policy := "delete"
		if topic == s.topics.Changelog {
			policy = "compact"
		}
		s.Must(s.Kafka.CreateTopic(topic, int32(partitions), map[string]string{"cleanup.policy": policy}))
		for _, r := range records {
			s.Produce(&kgo.Record{Topic: topic, Partition: r.Partition, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp})
		}
	}
	s.stores = new(fleettest.Disks)
	s.refuses("run counter adopt before you start the processors again")
}
