package merge

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"distributed-counter/counter/internal/parcels"
	"distributed-counter/processor/window"
)

// A transfer is an import of two totals, which takes a number of likes from one video and gives it to another. Two
// partitions cannot commit together, so a kill may come between the halves. The import's id, which the positions
// keep, therefore holds the number, and the next run can send the other half:
//
//	3 bytes  hash of the two videos' ids
//	3 bytes  steps of the first partition, which tell it from earlier transfers
//	7 bytes  number of likes, signed
//	3 bytes  transferSuffix
type transfer window.ImportID

const transferSuffix = "\xffmg"

func newTransfer(from, to string, steps uint64, likes int64) transfer {
	hash := sha256.Sum256([]byte(from + "\t" + to))
	last := func(size int, n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n)[8-size:] }
	return transfer(slices.Concat(hash[:3], last(3, steps), last(7, uint64(likes)), []byte(transferSuffix)))
}

func (t transfer) likes() int64 { return int64(binary.BigEndian.Uint64(t[6:])) >> 8 }

func (t transfer) between(from, to string) bool {
	other := newTransfer(from, to, 0, 0)
	return [3]byte(t[:]) == [3]byte(other[:])
}

// Owns reports whether an import is part of a merge.
func Owns(id window.ImportID) bool { return string(id[13:]) == transferSuffix }

// unfinished returns the transfers that are begun. It refuses one between other videos, which may be about the same
// likes.
func (m merger) unfinished(ctx context.Context) (begun []transfer, _ error) {
	positions, err := m.c.Positions(ctx)
	for _, id := range window.UnfinishedImports(positions) {
		switch {
		case !Owns(id):
		case transfer(id).between(m.from, m.to):
			begun = append(begun, transfer(id))
		default:
			return nil, errors.New("a merge of other videos is unfinished: wait for it, or run it again")
		}
	}
	return begun, err
}

// resume finishes the transfers of earlier runs.
func (m merger) resume(ctx context.Context) error {
	begun, err := m.unfinished(ctx)
	for _, t := range begun {
		if err := m.send(ctx, t); err != nil {
			return err
		}
	}
	return err
}

// moveOther transfers the other likes of a snapshot. It returns [parcels.ErrOvertaken] if their number is outdated.
func (m merger) moveOther(ctx context.Context, s snapshot) error {
	switch {
	case s.Resumes:
		return cmp.Or(m.resume(ctx), parcels.ErrOvertaken)
	case s.Other == 0:
		return nil
	case max(s.Other, -s.Other) > window.MaxImported:
		return fmt.Errorf("%d other likes are too many to move: set both totals with counter import --set", s.Other)
	}
	// A killed run's transfer may still wait in Kafka. An empty correction queues behind it, and is then refused.
	nothing := func(func(window.ImportedTotal) error) error { return nil }
	if err := parcels.Correct(ctx, m.c, s.steps, nothing, func(int64) {}); err != nil {
		return err
	}
	return m.send(ctx, newTransfer(m.from, m.to, s.steps[0], s.Other))
}

func (m merger) send(ctx context.Context, t transfer) error {
	plan, err := parcels.Prepare(ctx, m.c, window.ImportID(t))
	if err != nil {
		return err
	}
	plan.Queued = false // wait even if the processors have just stopped
	a, b := window.ImportedTotal{ID: m.from, Total: -t.likes()}, window.ImportedTotal{ID: m.to, Total: t.likes()}
	if a.ID > b.ID {
		a, b = b, a
	}
	both := func(see func(window.ImportedTotal) error) error { return cmp.Or(see(a), see(b)) }
	return parcels.Send(ctx, m.c, plan, both, func(int64) {})
}
