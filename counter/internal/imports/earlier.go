package imports

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/window"
)

// Earlier is an import of pairs that has left its id in the positions. Such an import adds all totals before its pairs,
// so the rest must be sent in the same way.
type Earlier struct {
	Finished bool
	id       viewers.ImportID
}

// PairsID returns the id of an import of pairs: the file's digest, whose last byte says whether the totals are kept.
func PairsID(file *pairfile.File, keepTotals bool) viewers.ImportID {
	id := viewers.ImportID(file.Digest[:])
	if id[len(id)-1] = 0; keepTotals {
		id[len(id)-1] = 1
	}
	return id
}

// FindEarlier returns the earlier import of a file, or nil if there is none.
func FindEarlier(state viewers.State, file *pairfile.File) *Earlier {
	for _, keepTotals := range []bool{false, true} {
		if id := PairsID(file, keepTotals); slices.Contains(state.Imports(), id.String()) {
			return &Earlier{!slices.Contains(state.Unfinished(), id.String()), id}
		}
	}
	return nil
}

// Finish sends the whole file again. COUNT and VIEWER skip what they have.
func (e *Earlier) Finish(ctx context.Context, t *viewers.Topics, file *pairfile.File, progress func(int64)) error {
	if keepTotals := e.id[len(e.id)-1] == 1; !keepTotals {
		plan, err := parcels.Prepare(ctx, t.Cluster, window.ImportID(e.id))
		if err == nil {
			err = parcels.Send(ctx, t.Cluster, plan, parcels.Totals(file.EachTotal), func(int64) {})
		}
		if err != nil {
			return err
		}
	}
	var empty []*kgo.Record // each partition's first parcel
	for p := range len(t.Intents.Partitions) {
		empty = append(empty, t.Record(p, pairs.Intent{Op: pairs.Import, Parcel: &pairs.Parcel{ID: e.id}}))
	}
	if err := t.Send(ctx, empty); err != nil {
		return err
	}
	sent := make([]int64, len(empty))
	return ship(ctx, t, file.Each, progress, func(round []load) error {
		for i, l := range round {
			sent[l.partition]++
			round[i].Op, l.Parcel.ID, l.Parcel.Seq, l.Parcel.Last = pairs.Import, e.id, sent[l.partition], l.last
		}
		return nil
	})
}

// abandonEarlier ends unfinished imports where they are.
func abandonEarlier(ctx context.Context, t *viewers.Topics, ids []string) error {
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
