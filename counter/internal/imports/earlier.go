package imports

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
)

// PairsID returns the id of an import of pairs: the file's digest, whose last byte says whether the totals are kept.
func PairsID(file *pairfile.File, keepTotals bool) viewers.ImportID {
	id := viewers.ImportID(file.Digest[:])
	if id[len(id)-1] = 0; keepTotals {
		id[len(id)-1] = 1
	}
	return id
}

// Release 0.3.0 adds all totals of a file before its pairs, and notes the import's id in VIEWER's positions.

// ImportedEarlier reports whether release 0.3.0 has imported a file. It refuses a file that it has only begun: the
// totals may have the likes of the missing pairs, which would then count twice.
func ImportedEarlier(state viewers.State, file *pairfile.File) (bool, error) {
	for _, keepTotals := range []bool{false, true} {
		id := PairsID(file, keepTotals).String()
		if slices.Contains(state.Unfinished(), id) {
			return false, viewers.UnfinishedError(id)
		}
		if slices.Contains(state.Imports(), id) {
			return true, nil
		}
	}
	return false, nil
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
			return fmt.Errorf("a checkpoint has the malformed import id %q", id)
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
