package imports

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/pairs"
)

// roundParcels is how many parcels are sent before they must be applied. Viewers' likes wait behind them.
const roundParcels = 50

// Pairs is the plan of an import of pairs.
type PairsPlan struct {
	ID viewers.ImportID
	// Begun and Finished report whether some, or all, of the same pairs were imported before.
	Begun, Finished bool
	Existing        int64 // the pairs that the fleet has
}

// PlanPairs finds out how much of some content is imported already. It changes nothing.
func PlanPairs(ctx context.Context, t *viewers.Topics, digest [32]byte, keepTotals bool) (*PairsPlan, error) {
	s, err := t.State(ctx)
	if err != nil {
		return nil, err
	}
	// The id remembers the choice, since a run that forgets --keep-totals would count all likes twice.
	with, without := viewers.ImportID(digest[:]), viewers.ImportID(digest[:])
	with[len(with)-1], without[len(without)-1] = 1, 0
	id, other, word := with, without, "without"
	if !keepTotals {
		id, other, word = without, with, "with"
	}
	begun, unfinished := s.Imports(), s.Unfinished()
	if slices.Contains(unfinished, other.String()) {
		return nil, fmt.Errorf("an import of these pairs was begun %s --keep-totals: finish it in the same way", word)
	}
	if slices.Contains(begun, other.String()) {
		id = other
	}
	plan := &PairsPlan{ID: id, Begun: slices.Contains(begun, id.String()), Existing: s.Pairs()}
	plan.Finished = plan.Begun && !slices.Contains(unfinished, id.String())
	if !plan.Begun && len(begun) >= pairs.MaxImports {
		return nil, fmt.Errorf("a fleet takes at most %d imports of pairs: send further likes through the API", pairs.MaxImports)
	}
	return plan, nil
}

// Pairs calls addTotals, sends the pairs, and waits until they are applied. The function each must yield the same
// pairs in the same order in every run, and progress gets the number of those that are done. Import can be repeated
// after any failure.
func Pairs(
	ctx context.Context, t *viewers.Topics, id viewers.ImportID, addTotals func() error,
	each func(func(pairs.Row) error) error, progress func(int64),
) error {
	state, err := t.State(ctx)
	if err != nil {
		return err
	}
	s := &pairShipment{t: t, id: id.String(), state: state, open: make([]pairs.Parcel, len(state))}
	// An empty first parcel makes the import known before its totals are, so that an erasure cannot come between.
	for p := range s.open {
		s.open[p].ID = id
		s.seal(p)
	}
	if err := s.round(ctx); err != nil {
		return err
	}
	if err := addTotals(); err != nil {
		return err
	}
	var done int64
	err = each(func(row pairs.Row) error {
		// Positions count parcels, so where they are cut must be the same in all releases.
		p := int(pairs.Owner(row.Viewer, len(s.open)))
		if s.open[p].Rows = append(s.open[p].Rows, row); len(s.open[p].Rows) == pairs.MaxParcel {
			s.seal(p)
		}
		if done++; len(s.sealed) < roundParcels {
			return nil
		}
		defer progress(done)
		return s.round(ctx)
	})
	if err != nil {
		return err
	}
	for p := range s.open {
		s.open[p].Last = true
		s.seal(p)
	}
	return s.round(ctx)
}

// pairShipment is an import under way.
type pairShipment struct {
	t      *viewers.Topics
	id     string
	state  viewers.State
	open   []pairs.Parcel // by partition
	sealed []*kgo.Record
}

// seal ends the open parcel of a partition, and queues it unless it is applied already.
func (s *pairShipment) seal(p int) {
	parcel := &s.open[p]
	if at := s.state.Imported(p, s.id); parcel.Seq >= at.Parcels && !at.Done {
		s.sealed = append(s.sealed, s.t.Record(p, pairs.Intent{Op: pairs.Import, Parcel: parcel}))
	}
	parcel.Seq, parcel.Rows = parcel.Seq+1, parcel.Rows[:0]
}

// round sends the sealed parcels, and waits for them.
func (s *pairShipment) round(ctx context.Context) (err error) {
	if s.state, err = s.t.Ask(ctx, s.sealed); err != nil {
		return err
	}
	s.sealed = nil
	for p, parcel := range s.open {
		if at := s.state.Imported(p, s.id); at.Parcels < parcel.Seq {
			return fmt.Errorf("partition %d has applied only %d of %d parcels", p, at.Parcels, parcel.Seq)
		}
	}
	return nil
}

// Abandon ends unfinished imports where they are.
func Abandon(ctx context.Context, t *viewers.Topics, ids []string) error {
	if err := t.Drain(ctx); err != nil {
		return err
	}
	s, err := t.State(ctx)
	if err != nil {
		return err
	}
	var records []*kgo.Record
	for _, id := range ids {
		raw, err := hex.DecodeString(id)
		if err != nil || len(raw) != len(viewers.ImportID{}) {
			return fmt.Errorf("a position has the malformed import id %q", id)
		}
		for p := range s {
			if at := s.Imported(p, id); !at.Done {
				last := &pairs.Parcel{ID: viewers.ImportID(raw), Seq: at.Parcels, Last: true}
				records = append(records, t.Record(p, pairs.Intent{Op: pairs.Import, Parcel: last}))
			}
		}
	}
	if s, err = t.Ask(ctx, records); err != nil {
		return err
	}
	if slices.ContainsFunc(s.Unfinished(), func(id string) bool { return slices.Contains(ids, id) }) {
		return errors.New("the import is still running: let it finish, or stop it first")
	}
	return nil
}
