package admin

import (
	"slices"
	"strings"
	"sync"
)

// Health is the state of a process, made up of its checks. The zero value has
// no checks and is ready. It is safe for concurrent use.
type Health struct {
	mu     sync.Mutex // guards the field checks, and the state, reason and note of each Check
	checks []*Check
}

// Check is the state of one part of a process. It is safe for concurrent use.
// The methods of a nil Check do nothing, so that a part can run without a check.
type Check struct {
	health *Health
	name   string
	state  state
	reason string
	note   string
}

type state string

const (
	ready    state = "ready"
	notReady state = "not ready"
)

// Check adds a check that is not ready, with the reason "starting". The name, such
// as "partition 2", is for people and need not be unique.
func (h *Health) Check(name string) *Check {
	h.mu.Lock()
	defer h.mu.Unlock()
	c := &Check{health: h, name: name, state: notReady, reason: "starting"}
	h.checks = append(h.checks, c)
	return c
}

// Ready marks the part as doing its work.
func (c *Check) Ready() { c.set(ready, "", "") }

// ReadyWith is like [Check.Ready], but adds a note, which /readyz shows beside the state.
func (c *Check) ReadyWith(note string) { c.set(ready, "", note) }

// NotReady marks the part as not doing its work for now. The reason is one line
// for people.
func (c *Check) NotReady(reason string) { c.set(notReady, reason, "") }

// Remove deletes the check. A part calls Remove when it has ended as planned.
func (c *Check) Remove() {
	if c == nil {
		return
	}
	c.health.mu.Lock()
	defer c.health.mu.Unlock()
	c.health.checks = slices.DeleteFunc(c.health.checks, func(other *Check) bool { return other == c })
}

func (c *Check) set(s state, reason, note string) {
	if c == nil {
		return
	}
	c.health.mu.Lock()
	defer c.health.mu.Unlock()
	c.state, c.reason, c.note = s, reason, note
}

// Report is the state of a process at one moment.
type Report struct {
	Ready  bool
	Checks []CheckReport // sorted by name
}

// CheckReport is the state of one check.
type CheckReport struct {
	Name   string `json:"name"`
	State  string `json:"state"`            // "ready" or "not ready"
	Reason string `json:"reason,omitempty"` // empty if ready
	Note   string `json:"note,omitempty"`   // empty unless ready
}

// Report returns the state of the process.
func (h *Health) Report() Report {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := Report{Ready: true, Checks: make([]CheckReport, 0, len(h.checks))}
	for _, c := range h.checks {
		r.Ready = r.Ready && c.state == ready
		r.Checks = append(r.Checks, CheckReport{Name: c.name, State: string(c.state), Reason: c.reason, Note: c.note})
	}
	slices.SortStableFunc(r.Checks, func(a, b CheckReport) int { return strings.Compare(a.Name, b.Name) })
	return r
}
