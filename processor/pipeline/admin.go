package pipeline

import (
	"sync"

	"distributed-counter/internal/admin"
)

// adminHealth passes the pipeline's reports on to an admin.Health, with one check for each part of the pipeline.
type adminHealth struct {
	process *admin.Health

	mu     sync.Mutex // guards checks
	checks map[string]*admin.Check
}

// newAdminHealth returns an adminHealth that already has the check "kafka". Without any check, the process would
// appear ready before the pipeline has reported anything.
func newAdminHealth(process *admin.Health) *adminHealth {
	h := &adminHealth{process: process, checks: make(map[string]*admin.Check)}
	h.check("kafka")
	return h
}

// Set implements health.Reporter.
func (h *adminHealth) Set(part string, err error) {
	check := h.check(part)
	if err != nil {
		check.NotReady(err.Error())
		return
	}
	check.Ready()
}

// Note implements health.Reporter.
func (h *adminHealth) Note(part, note string) { h.check(part).ReadyWith(note) }

func (h *adminHealth) check(part string) *admin.Check {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.checks[part] == nil {
		h.checks[part] = h.process.Check(part)
	}
	return h.checks[part]
}
