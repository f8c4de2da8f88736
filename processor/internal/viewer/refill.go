package viewer

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/viewer/ledger"
)

// refill makes the changelog equal to the store, whatever it has now, and ends with the given position. Every
// transaction but the last says that it is part of a refill, so that nobody takes half of the pairs for all.
//
// It counts the position's pairs anew: a store lacks some if it has followed another program's tombstones.
//
// It writes a tombstone for each row that only the topic has, and then every row of the store.
func (r *leader) refill(ctx context.Context, pos *pairs.Position) error {
	r.Log.Error("the topic has lost pairs: writing them again from the store; if other topics have lost records too, run counter audit --viewers afterwards",
		"topic", r.pairs, "pairs", pos.Pairs)
	c := ledger.Changes{Position: *pos}
	c.Position.Refill = true
	pos.Pairs = 0
	add := func(rows ...pairs.Row) error {
		for _, row := range rows {
			if len(c.Rows) >= r.limit() {
				if _, err := r.send(ctx, &c); err != nil {
					return err
				}
				c.Rows = c.Rows[:0]
				r.noteRefill(r.written)
			}
			c.Rows = append(c.Rows, row)
			if row.Exists && !row.IsTally() {
				pos.Pairs++
			}
		}
		return ctx.Err()
	}
	if err := r.findRemoved(ctx, add); err != nil {
		return err
	}
	for cursor, more := []byte(nil), true; more; more = cursor != nil {
		rows, next, err := r.store.Scan(cursor, restoreRows, nil)
		if cursor = next; err == nil {
			err = add(rows...)
		}
		if err != nil {
			return fmt.Errorf("refill %s from the store: %w", r.pairs, err)
		}
	}
	c.Position = *pos
	if err := r.write(ctx, &c); err != nil {
		return err
	}
	r.Log.Info("the topic is complete again", "topic", r.pairs)
	return nil
}

// findRemoved passes on a tombstone for each row of the changelog that the store lacks: its removal was lost.
func (r *leader) findRemoved(ctx context.Context, add func(...pairs.Row) error) error {
	start, err := r.Offset(ctx, fetch.AtStart, r.pairs)
	if err != nil {
		return err
	}
	var rows []pairs.Row
	check := func() error {
		err := r.store.Lookup(rows)
		for i := 0; err == nil && i < len(rows); i++ {
			if !rows[i].Exists {
				err = add(rows[i])
			}
		}
		rows = rows[:0]
		return err
	}
	err = r.stage.Readers.ReadRange(ctx, at(r.pairs, r.Partition), start, r.written, func(rec *kgo.Record) error {
		if row, _ := pairs.ParseRow(rec.Key, rec.Value); row.Exists {
			rows = append(rows, row)
		}
		if len(rows) < restoreRows {
			return nil
		}
		r.noteRefill(rec.Offset)
		return check()
	})
	if err != nil || len(rows) == 0 {
		return err
	}
	return check()
}

func (r *leader) noteRefill(offset int64) {
	r.Progress.NoteRestore(r.pairs, offset, offset+1, r.written+1)
	if time.Since(r.logged) >= progressEvery {
		r.logged = time.Now()
		r.Log.Info("refilling the topic from the store", "topic", r.pairs, "offset", offset)
	}
}
