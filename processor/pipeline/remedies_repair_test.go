package pipeline_test

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// repair extends the fixture [pipelinetest.Storage] for tests that follow a remedy and then check the counts.
type repair struct {
	*pipelinetest.Storage
	health *pipelinetest.Health
	sent   uint64          // likes of "cat" that must be counted
	peer   pipeline.Config // the processor that was added last
}

// newRepair returns a repair whose running processor has counted seven likes. Five of
// them are in a final count.
func newRepair(s *pipelinetest.Storage) *repair {
	r := &repair{Storage: s, health: new(pipelinetest.Health)}
	s.Cfg.Health = r.health
	s.Cfg.CommitInterval, s.Cfg.LiveInterval = time.Second, time.Second // fewer commits make the test faster
	s.Start()
	r.like(5)
	time.Sleep(10 * time.Second)
	r.like(2)
	time.Sleep(time.Second)
	return r
}

func (r *repair) like(n int) {
	r.T.Helper()
	r.Storage.Like("cat", n)
	r.sent += uint64(n)
}

func (r *repair) restart() {
	r.Stop()
	r.Start()
}

// addProcessor starts another processor with the same settings.
func (r *repair) addProcessor() {
	r.peer = r.Cfg
	r.peer.Stores, r.peer.Metrics, r.peer.Health = new(pipelinetest.Disks), prometheus.NewRegistry(), new(pipelinetest.Health)
	pipelinetest.Start(r.T, r.peer)
}

// await waits for up to two minutes until a condition holds.
func (r *repair) await(what string, is func() bool) {
	r.T.Helper()
	for end := time.Now().Add(2 * time.Minute); !is(); time.Sleep(500 * time.Millisecond) {
		if time.Now().After(end) {
			r.T.Fatalf("timed out after two minutes while waiting for: %s", what)
		}
	}
}

// line waits for a line of the log that matches a pattern, and returns it. In the
// pattern, … stands for any text.
func (r *repair) line(pattern string) (found string) {
	r.T.Helper()
	r.await("a log line with "+pattern, func() bool {
		for found = range strings.Lines(strings.ReplaceAll(r.Log.All(), `\"`, `"`)) {
			if matches(found, pattern) {
				return true
			}
		}
		return false
	})
	return found
}

func matches(line, pattern string) (ok bool) {
	for part := range strings.SplitSeq(pattern, "…") {
		if _, line, ok = strings.Cut(line, part); !ok {
			break
		}
	}
	return ok
}

// recount sends another like. It checks that the processor becomes ready, and that each
// like is counted once.
func (r *repair) recount() {
	r.T.Helper()
	r.like(1)
	time.Sleep(20 * time.Second)
	r.await("the processor is ready", r.health.Ready)
	r.await("all likes are counted", func() bool { sum, _ := r.Finals("cat"); return sum >= r.sent })
	r.Want("cat", r.sent)
}

// fault makes Kafka refuse requests until the returned function is called.
func (r *repair) fault(key kmsg.Key, f kfake.Fault) (end func()) {
	f.Keys, f.Count = []kmsg.Key{key}, -1
	return r.Kafka.Fault(f).Remove
}

// answer makes Kafka pass each request with the given API key to the function respond, until the returned function is
// called. If respond returns nil, Kafka answers as usual.
func (r *repair) answer(key kmsg.Key, respond func(kmsg.Request) kmsg.Response) (end func()) {
	ended := make(chan struct{})
	r.Kafka.ControlKey(key.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		select {
		case <-ended:
			return nil, nil, false
		default:
		}
		r.Kafka.KeepControl()
		resp := respond(req)
		return resp, nil, resp != nil
	})
	return func() { close(ended) }
}

// changeBatch changes a partition's last record batch on the broker's disk, not counting control batches.
// It returns a function that undoes the change.
func (r *repair) changeBatch(topic string, partition int32, change func(batch []byte)) (undo func()) {
	r.T.Helper()
	path := filepath.Join(r.Dir, "partitions", fmt.Sprintf("%s-%d", topic, partition), "0.dat")
	log, err := os.ReadFile(path)
	if err != nil {
		r.T.Fatal(err)
	}
	const attributesAt, control = 21, 1 << 5
	var from, to int
	for at := 0; at < len(log); {
		end := at + 12 + int(binary.BigEndian.Uint32(log[at+8:]))
		if binary.BigEndian.Uint16(log[at+attributesAt:])&control == 0 {
			from, to = at, end
		}
		at = end
	}
	write := func(batch []byte) {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			r.T.Fatal(err)
		}
		defer f.Close()
		if _, err := f.WriteAt(batch, int64(from)); err != nil {
			r.T.Fatal(err)
		}
	}
	changed := append([]byte(nil), log[from:to]...)
	change(changed)
	write(changed)
	return func() { write(log[from:to]) }
}

// flipBit damages a batch.
func flipBit(batch []byte) { batch[len(batch)-2] ^= 1 }

// laterVersion returns a function that changes the first record of a batch, so that the record seems to come from a
// future version of the processor.
func laterVersion(t *testing.T) func(batch []byte) {
	const checksumAt, recordsAt = 17, 61
	return func(batch []byte) {
		var first kmsg.Record
		if err := first.UnsafeReadFrom(batch[recordsAt:]); err != nil {
			t.Fatal(err)
		}
		first.Value[0] = 7 // changes the batch, since first.Value points into it
		binary.BigEndian.PutUint32(batch[checksumAt:], crc32.Checksum(batch[checksumAt+4:], crc32.MakeTable(crc32.Castagnoli)))
	}
}
