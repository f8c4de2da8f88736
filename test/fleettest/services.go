package fleettest

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"distributed-counter/processor/state"
)

// Disks holds the stores of one process, in memory.
type Disks [8]state.Disk

func (d *Disks) Open(p int) (state.Store, error) { return d[p].Open() }
func (d *Disks) Destroy(p int) error             { return d[p].Destroy() }
func (d *Disks) Partitions() ([]int, error)      { return nil, nil }

// Health is a health.Reporter that keeps the last report of each part of the processor.
type Health struct {
	mu  sync.Mutex
	bad map[string]error
}

func (p *Health) Set(part string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bad == nil {
		p.bad = make(map[string]error)
	}
	p.bad[part] = err
}

func (p *Health) Note(part, _ string) { p.Set(part, nil) }

// Of returns why a part is not ready, or "" if the part is ready.
func (p *Health) Of(part string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.bad[part]; err != nil {
		return err.Error()
	}
	return ""
}

// Ready reports whether Kafka, PARTITION and COUNT are ready.
func (p *Health) Ready() bool {
	return p.Of("kafka") == "" && p.Of("partition") == "" && p.Of("count") == ""
}

// String lists the reports, for the message of a failed test.
func (p *Health) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return fmt.Sprint(p.bad)
}

// Log is a log that several goroutines write.
type Log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *Log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// All returns the whole log.
func (l *Log) All() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// With counts the lines that contain a text.
func (l *Log) With(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := 0
	for line := range strings.Lines(l.text.String()) {
		if strings.Contains(line, text) {
			n++
		}
	}
	return n
}

// Warnings returns a logger that writes warnings and errors to the test's output.
func Warnings(t *testing.T) *slog.Logger {
	return slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
}
