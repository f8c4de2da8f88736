package viewer

import (
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pairstore"
)

// timedStore is a store whose look-ups show in the metrics.
type timedStore struct {
	pairstore.Store
	lookUps health.LookUps
}

// Lookup implements [pairstore.Store].
func (s timedStore) Lookup(rows []pairs.Row) error {
	defer s.lookUps.Note(len(rows), time.Now())
	return s.Store.Lookup(rows)
}
