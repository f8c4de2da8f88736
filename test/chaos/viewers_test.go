//go:build unix

package chaos_test

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"time"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/proxy"
)

// serverKey lets the load name any viewer.
const serverKey = "the-key-with-which-the-load-names-viewers"

// withViewers returns the setup with signed-in viewers, who send half of the requests.
func (s setup) withViewers() setup {
	s.viewers, s.videos = 40, 10
	return s
}

// viewerSettings returns what all programs need to know about viewers.
func (s setup) viewerSettings() []string {
	if s.viewers == 0 {
		return nil
	}
	return []string{
		"COUNTER_VIEWERS=on", "COUNTER_VIEWERS_SECRET=nobody-reads-pairs-in-these-tests", "COUNTER_VIEWER_LIKES_PER_HOUR=0",
		"COUNTER_ANONYMOUS=single", fmt.Sprintf("VIEWER_INTENTS_TOPIC_PARTITIONS=%d", partitions),
		fmt.Sprintf("COUNTER_API_KEYS=load:%x", sha256.Sum256([]byte(serverKey))),
	}
}

// viewerPartitions returns the number of VIEWER's tasks.
func (s setup) viewerPartitions() int {
	if s.viewers == 0 {
		return 0
	}
	return partitions
}

// somePairs matches any transaction of VIEWER.
var somePairs = proxy.Fault{ID: judge.DefaultTopics().WithViewers().Pairs}

func viewerID(partition int) string { return fmt.Sprintf("%s/%d", somePairs.ID, partition) }

// testViewers makes the owners of pairs fail while intents and anonymous likes arrive.
func testViewers(t *testing.T, s setup) {
	s.pane = time.Second // the judge waits for up to ten panes
	w := newWorld(t, s.withViewers())
	w.addProcessors(3)
	w.startLoad()
	time.Sleep(2 * w.pane)
	w.freeze(w.pickPairs(), somePairs)
	w.settle()
	w.killAndRestart(w.pickPairs(), kept)
	w.settle()
	// Without any store, the pairs must come back from Kafka.
	w.Log("kill -9 of all processors; their folders are deleted")
	for _, p := range w.processors {
		p.process.kill()
		p.deleteFolder()
	}
	for _, p := range w.processors {
		p.start()
	}
	w.calm()
	w.checkLoad()
	time.Sleep(3 * w.pane)
	w.checkProcesses()
	w.mustHold()
	w.mustMatchPairs()
}

// mustMatchPairs fails the test unless the audit proves that the totals agree with the pairs.
func (w *world) mustMatchPairs() {
	w.Helper()
	if status, out, errOut := w.counter("audit", "--viewers"); status != good || strings.Contains(out, "NO PROOF") {
		w.Errorf("counter audit --viewers: status %d\n%s%s", status, out, errOut)
	}
}

// pickPairs returns a random processor that leads a partition of viewers.
func (w *world) pickPairs() *processor {
	w.Helper()
	return w.pick("a processor owns pairs", func(p *processor) bool { return len(p.leads(viewerID)) > 0 })
}
