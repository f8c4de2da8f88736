//go:build unix

package chaos_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// eagerCleaner makes a broker look for something to compact twice a second.
const eagerCleaner = "log.cleaner.backoff.ms=500\nlog.segment.delete.delay.ms=1000\n"

// TestErasedWhileAway erases videos and a viewer, and takes a like back, while a processor, its standby, a gateway and
// counter-sql are away with their folders. They return once Kafka has compacted the tombstones away.
func TestErasedWhileAway(t *testing.T) {
	needKafka(t)
	if _, err := exec.LookPath("sqlite3"); err != nil {
		t.Skip("this test needs sqlite3")
	}
	bin := build(t, nil, "./processor", "./counter", "./gateway", "./deploy/sql/counter-sql")
	dir := workDir(t)
	settings := filepath.Join(dir, "more.properties")
	if err := os.WriteFile(settings, []byte(eagerCleaner), 0o644); err != nil {
		t.Fatal(err)
	}
	const intents, pairs = "away-intents", "away-pairs"
	o := newTenant(t, startBroker(t, dir, true, "KAFKA_SETTINGS="+settings), bin, "COUNTER_VIEWERS=on",
		"COUNTER_VIEWERS_SECRET=a secret that is long enough for the processors", "VIEWER_INTENTS_TOPIC_PARTITIONS=1",
		"VIEWER_INTENTS_TOPIC_NAME="+intents, "VIEWER_LIKES_TOPIC_NAME="+pairs)
	click := func(clicks ...string) {
		for _, c := range clicks {
			viewer, intent, _ := strings.Cut(c, " ")
			o.produce(intents, kgo.KeyStringRecord(viewer, intent))
		}
	}
	o.begin()
	standby := o.addProcessor()
	eventually(t, patience, "the second processor is ready", standby.ready)
	away := []*processor{o.processor, standby}
	readers := &readers{tenant: o, addr: freeAddr(t), database: filepath.Join(o.dir, "likes.db")}
	readers.start()
	for range 5 {
		o.produce(o.topics.Ingestion, kgo.StringRecord("cat"), kgo.StringRecord("cow"))
	}
	click("ann +cat", "ann +dog", "bob +dog", "eve +dog")
	readers.await("cat 6, dog 3; ann cat, ann dog, bob dog, eve dog")
	eventually(t, patience, "cat has final counts", func() bool { return readers.windows("cat") > 0 })
	time.Sleep(5 * time.Second) // the standbys store the last pane, and the gateway saves
	readers.stop()
	for _, o.processor = range away {
		o.stop()
	}

	o.processor = o.addProcessor()
	o.awaitReady()
	click("bob -dog", "eve x")
	o.mustWork("erase", "--yes", "cat", "cow")
	gone := regexp.MustCompile("cat|cow|bob.dog|eve") // bob keeps his tally
	compacted := []string{o.topics.Changelog, o.topics.Live, pairs}
	for _, topic := range compacted {
		for name, value := range map[string]string{
			"segment.ms": "1000", "min.compaction.lag.ms": "0", "min.cleanable.dirty.ratio": "0", "delete.retention.ms": "10000",
		} {
			o.alter(topic, name, value)
		}
	}
	eventually(t, patience, "Kafka has removed all tombstones", func() bool {
		o.like(4) // Kafka cleans a segment only once another has begun
		click("zoe +owl", "zoe -owl", "zoe +owl")
		time.Sleep(time.Second)
		return !slices.ContainsFunc(compacted, func(topic string) bool {
			return slices.ContainsFunc(o.read(topic), func(r *kgo.Record) bool {
				return gone.Match(r.Key)
			})
		})
	})
	o.stop()

	// Each processor leads alone in turn. Had its store kept a pair, that like would be ignored as a repeat.
	o.processor = away[0]
	o.processor.start()
	readers.start()
	readers.await("cat 0, dog 1; ann dog, zoe owl")
	if n := readers.windows("cat"); n > 0 {
		t.Errorf("counter-sql still has %d windows of cat", n)
	}
	click("ann +cat", "bob +dog")
	readers.await("cat 1, dog 2; ann cat, ann dog, bob dog, zoe owl")
	standby.start()
	eventually(t, patience, "the second processor is ready", standby.ready)
	o.stop()
	click("eve +dog", "zoe +cow")
	readers.await("cat 1, dog 3; ann cat, ann dog, bob dog, eve dog, zoe cow, zoe owl")
	eventually(t, patience, "cow has its like", func() bool { return readers.total("cow") > 0 })
	if total := readers.total("cow"); total != 1 {
		t.Errorf("cow has %d likes, want the one since its erasure", total)
	}
}

// readers are a gateway with a folder, and counter-sql with a file of SQLite.
type readers struct {
	*tenant
	addr, database string
	running        []*process
}

func (r *readers) start() {
	run := func(name string, args []string, env ...string) *process {
		return start(r.T, launch{name: name, dir: r.dir, path: filepath.Join(r.bin, name), args: args,
			env: slices.Concat(r.settings(), env, []string{"COUNTER_ADMIN_ADDR=" + freeAddr(r.T)})})
	}
	r.running = []*process{
		run("gateway", nil, "COUNTER_VIEWERS=off", "COUNTER_GATEWAY_ADDR="+r.addr,
			"COUNTER_GATEWAY_DIR="+filepath.Join(r.dir, "gateway")),
		run("counter-sql", []string{"--pairs"}, "DATABASE_URL="+r.database),
	}
}

func (r *readers) stop() {
	for _, p := range r.running {
		if err := p.terminate(time.Minute); err != nil {
			r.Fatalf("%s ended with %v\n%s", p.name, err, p.tail(5))
		}
	}
}

// query returns the result of a query, or the client's error.
func (r *readers) query(sql string) string {
	out, _ := exec.CommandContext(r.Context(), "sqlite3", "-readonly", r.database, sql).CombinedOutput()
	return strings.TrimSpace(string(out))
}

func (r *readers) windows(video string) (n int) {
	r.Helper()
	out := r.query("SELECT count(*) FROM likes WHERE video = '" + video + "'")
	if _, err := fmt.Sscan(out, &n); err != nil {
		r.Fatal(out)
	}
	return n
}

// total returns a video's total at the gateway, or -1.
func (r *readers) total(video string) int {
	resp, err := http.Get("http://" + r.addr + "/videos/" + video + "/likes")
	if err != nil {
		return -1
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	var answer struct{ Total int }
	if resp.StatusCode != http.StatusOK || json.Unmarshal(body, &answer) != nil {
		return -1
	}
	return answer.Total
}

// await waits until both readers have the totals of cat and dog, and counter-sql has the pairs.
func (r *readers) await(want string) {
	r.Helper()
	var gateway, tables string
	defer func() { r.Logf("the gateway has %q, and the tables have %q; want %q", gateway, tables, want) }()
	eventually(r.T, patience, "the readers are right", func() bool {
		time.Sleep(time.Second)
		for _, p := range r.running {
			if !p.running() {
				r.Fatalf("%s has ended: %v\n%s", p.name, p.Err, p.tail(5))
			}
		}
		gateway = fmt.Sprintf("cat %d, dog %d; ", r.total("cat"), r.total("dog"))
		tables = r.query(`SELECT 'cat ' || (SELECT coalesce(sum(total), 0) FROM likes_totals WHERE video = 'cat') ||
', dog ' || (SELECT coalesce(sum(total), 0) FROM likes_totals WHERE video = 'dog') || '; ' ||
(SELECT group_concat(viewer || ' ' || video, ', ') FROM (SELECT * FROM viewer_likes ORDER BY viewer, video))`)
		return strings.HasPrefix(want, gateway) && tables == want
	})
}
