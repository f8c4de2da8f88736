//go:build unix

package chaos_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/test/chaos/judge"
)

// processor is one of the counter's processors. It may be started many times.
type processor struct {
	*process
	w     *world
	n     int
	data  string
	admin string // host:port
	on    host
	since time.Time // its last start
}

// addProcessor starts one more processor.
func (w *world) addProcessor() *processor {
	w.Helper()
	p := &processor{w: w, n: len(w.processors), admin: freeAddr(w.T)}
	p.data = filepath.Join(w.dir, fmt.Sprintf("processor-%d", p.n))
	p.start()
	w.processors = append(w.processors, p)
	return p
}

func (p *processor) start() {
	p.w.Helper()
	p.since = time.Now()
	p.process = start(p.w.T, launch{
		name: fmt.Sprintf("processor-%d", p.n), path: filepath.Join(p.w.bin, "processor"), dir: p.w.dir, on: p.on,
		env: append(p.w.settings(), "COUNTER_DATA_DIR="+p.data, "COUNTER_ADMIN_ADDR="+p.admin,
			"COUNTER_LOG_FORMAT=json", "LOG_LEVEL="+*logLevel,
			fmt.Sprintf("COUNTER_KAFKA_RACK=zone-%d", 1+p.n%3)), // if there are three brokers, each has a zone of its own
	})
}

// settings returns the settings, as environment variables, that are the same for all processors
// and for the operators' program "counter".
func (w *world) settings() []string {
	return slices.Concat([]string{
		"KAFKA_BROKERS=" + w.broker.client, "COUNTER_PANE=" + w.pane.String(), "COUNTER_GRACE=" + w.grace.String(),
		"COUNTER_IDLE_AFTER=" + idleAfter.String(), "COUNTER_API_DEADLINE=" + w.deadline.String(),
	}, w.viewerSettings(), w.store)
}

// member returns the processor's name in its consumer groups, or "" if it has no name yet.
// The name is also part of the ids of the processor's Kafka clients.
func (p *processor) member() string {
	b, err := os.ReadFile(filepath.Join(p.data, "member"))
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}

// membership is a member of a group.
type membership struct{ group, id string }

// memberships returns the processor's memberships in all consumer groups. For some seconds after a
// kill, a group may still list the killed process in addition to the restarted one.
func (p *processor) memberships() (all []membership) {
	p.w.Helper()
	groups, err := p.w.admin.DescribeGroups(p.w.Context())
	if err != nil {
		p.w.Fatalf("describe the groups: %v", err)
	}
	for name, g := range groups {
		for _, m := range g.Members {
			if strings.Contains(m.ClientID, p.member()) {
				all = append(all, membership{name, m.MemberID})
			}
		}
	}
	return all
}

// ready reports whether the processor's /readyz answers 200.
func (p *processor) ready() bool { return p.readyz() == http.StatusOK }

// readyz returns the status code of /readyz, or 0 if there is no answer.
func (p *processor) readyz() int {
	resp, err := http.Get("http://" + p.admin + "/readyz")
	if err != nil {
		return 0
	}
	resp.Body.Close()
	return resp.StatusCode
}

// The transactional ids of the tasks.
func partitionID(partition int) string {
	return fmt.Sprintf("%s/%d", judge.DefaultTopics().Positions, partition)
}

func countID(partition int) string {
	return fmt.Sprintf("%s/%d", judge.DefaultTopics().Changelog, partition)
}

// leads returns the partitions whose transactional ids now belong to this processor. No other
// processor can commit for these partitions, regardless of how the group has assigned them.
func (p *processor) leads(id func(int) string) (led []int) {
	if !p.running() {
		return nil
	}
	for i := range p.w.width() {
		last := p.w.broker.network.Fence(id(i))
		for _, b := range p.w.brokers {
			if f := b.network.Fence(id(i)); f.At.After(last.At) {
				last = f
			}
		}
		// A restarted processor keeps its name, but not the ids that it fenced before it was killed.
		if m := p.member(); m != "" && strings.Contains(last.Client, m) && last.At.After(p.since) {
			led = append(led, i)
		}
	}
	return led
}
