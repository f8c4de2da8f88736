// Package unlike takes back chosen likes of viewers, after it has saved their pairs to a file.
//
// It infers whether a removal counts in windows, and saves that with each pair, because the undo may come after Kafka
// has deleted the intents.
package unlike

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/spool"
	"distributed-counter/likes"
)

// A Filter chooses the pairs that meet all of its conditions. A zero field sets no condition.
type Filter struct {
	Video    string
	From, To int64 // in Unix milliseconds; To is the first time that is left out
	Guests   bool
	File     *pairfile.File
	Assume   Origin // of the pairs whose origin is not certain
}

// FileName returns a name for the saved pairs, which is the same when the command is repeated.
func (f Filter) FileName() string {
	text := fmt.Appendln(nil, f.Video, f.From, f.To, f.Guests)
	if f.File != nil {
		text = append(text, f.File.Digest[:]...)
	}
	return fmt.Sprintf("unliked-%.4x.csv", sha256.Sum256(text))
}

func (f Filter) admits(row pairs.Row) bool {
	return (f.Video == "" || row.Video == f.Video) && row.At >= f.From && (f.To == 0 || row.At < f.To) &&
		(!f.Guests || ofGuest(row))
}

func ofGuest(row pairs.Row) bool { return strings.HasPrefix(row.Viewer, "guest:") }

// A Plan holds the chosen pairs. It must be closed.
type Plan struct {
	Pairs, Guests int64
	Windowed      int64           // the pairs whose removal counts in windows
	Minutes       map[int64]int64 // the number of pairs by the Unix time of their minute; 0 for those without a time
	// OtherTime counts the pairs that stay because the file lists them with another time. They have not come from
	// that file.
	OtherTime int64
	Unmatched Unmatched
	Assumed   map[Origin]int64 // the pairs whose origin is not certain, by what they are taken for

	rows viewers.Rows
	read []reader.Range // of the topic of likes; the plan includes at least these
}

// Unmatched counts the pairs of a file that the fleet does not have.
type Unmatched struct {
	Rows  int64
	First pairs.Row
	Line  int64 // of First
}

func (u *Unmatched) add(row pairs.Row, line int64) {
	if u.Rows == 0 || line < u.Line {
		u.First, u.Line = row, line
	}
	u.Rows++
}

// Close releases the temporary file.
func (p *Plan) Close() { p.rows.Close() }

// Choose reads all pairs, and keeps those that pass a filter. It changes nothing.
func Choose(ctx context.Context, t *viewers.Topics, f Filter) (_ *Plan, err error) {
	if err := t.Ready(ctx); err != nil {
		return nil, err
	}
	p := &Plan{Minutes: make(map[int64]int64), Assumed: make(map[Origin]int64)}
	if p.read, err = t.PairRangesCutShort(ctx); err != nil {
		return nil, err
	}
	all, err := export.ReadPairs(ctx, t, func(done, all int64) { t.Cluster.Progress("read", done, all, "records") })
	if err != nil {
		return nil, err
	}
	defer all.Close()
	var log viewers.Rows
	defer log.Close()
	if err := f.readArrivals(ctx, t, &log); err != nil {
		return nil, err
	}
	arrivals := spool.NewCursor(log.All)
	defer arrivals.Close()
	err = p.eachCandidate(all.Each, f.File, func(row, listed pairs.Row) error {
		err := p.consider(f, row, listed, arrival(arrivals, row))
		return cmp.Or(err, arrivals.Err, ctx.Err())
	})
	if err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// eachCandidate calls see with each of the fleet's pairs that the file lists, and with the file's row. If the file is
// nil, it does so with all pairs.
func (p *Plan) eachCandidate(
	all func(func(pairs.Row) error) error, file *pairfile.File, see func(row, listed pairs.Row) error,
) error {
	if file == nil {
		return all(func(row pairs.Row) error { return see(row, pairs.Row{}) })
	}
	have := spool.NewCursor(all)
	defer have.Close()
	return file.EachWithLine(func(listed pairs.Row, line int64) error {
		if seek(have, listed) {
			return see(have.Value, listed)
		}
		p.Unmatched.add(listed, line)
		return have.Err
	})
}

// consider adds a pair to the plan if it passes the filter.
func (p *Plan) consider(f Filter, row, listed pairs.Row, arrived Origin) error {
	if !f.admits(row) {
		return nil
	}
	if listed.At != 0 && listed.At/1000 != row.At/1000 { // a spreadsheet may have dropped the milliseconds
		p.OtherTime++
		return nil
	}
	origin, certain := f.origin(row, listed, arrived)
	if !certain {
		p.Assumed[origin]++
	}
	row.Windowed = origin == Clicked
	return p.add(row)
}

func (p *Plan) add(row pairs.Row) error {
	if p.Pairs++; ofGuest(row) {
		p.Guests++
	}
	if row.Windowed {
		p.Windowed++
	}
	p.Minutes[row.At/60_000*60]++
	return p.rows.Put(row)
}

// Run saves the pairs to a CSV file, and then removes them from the fleet. It returns how many of them their viewers
// have given anew since the plan was made. Those stay.
func (p *Plan) Run(ctx context.Context, t *viewers.Topics, path string) (newer int64, err error) {
	if err := p.save(ctx, path); err != nil {
		return 0, fmt.Errorf("save the likes to %s: %w; nothing was changed, and --save names another file", path, err)
	}
	err = t.Perform(ctx, "removed", p.Pairs, func(send func(pairs.Intent) error) error {
		return p.rows.Live(func(row pairs.Row) error { return send(p.intent(row)) })
	})
	if err == nil {
		newer, err = p.remaining(ctx, t)
	}
	if err != nil {
		return 0, fmt.Errorf("%w; some likes may be taken back: run the command again for the rest", err)
	}
	return newer, nil
}

func (p *Plan) intent(row pairs.Row) pairs.Intent {
	chore := pairs.Chore{Kind: likes.Imported, Until: row.At}
	if row.Windowed {
		chore.Kind = likes.Clicked
	}
	return pairs.Intent{Op: pairs.Unlike, Viewer: row.Viewer, Video: row.Video, Chore: chore}
}

// remaining counts the chosen pairs that exist. It reads only what has changed since the plan.
func (p *Plan) remaining(ctx context.Context, t *viewers.Topics) (n int64, _ error) {
	ranges, err := t.PairRangesCutShort(ctx)
	if err != nil {
		return 0, err
	}
	var changed viewers.Rows
	defer changed.Close()
	for i, r := range ranges {
		r.From = max(r.From, p.read[i].To)
		err := t.Cluster.Read(ctx, r, func(rec *kgo.Record) error {
			return changed.Take(rec, func(row pairs.Row) bool { return !row.IsTally() })
		})
		if err != nil {
			return 0, err
		}
	}
	chosen := spool.NewCursor(p.rows.Live)
	defer chosen.Close()
	err = changed.Live(func(row pairs.Row) error {
		if seek(chosen, row) {
			n++
		}
		return chosen.Err
	})
	return n, err
}

// save keeps the pairs that the file has already, since a killed run may have removed them from the fleet.
func (p *Plan) save(ctx context.Context, path string) error {
	w, err := pairfile.Save(path)
	if err != nil {
		return err
	}
	defer w.Abort()
	var all viewers.Rows
	defer all.Close()
	if err := readSaved(ctx, path, all.Put); err != nil {
		return err
	}
	if err := p.rows.Live(all.Put); err != nil {
		return err
	}
	if err := all.Live(w.Write); err != nil {
		return err
	}
	_, err = w.Finish(time.Now().Truncate(time.Second))
	return err
}

// readSaved passes the pairs of a file to see, if it has any.
func readSaved(ctx context.Context, path string, see func(pairs.Row) error) error {
	if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil
	}
	saved, err := pairfile.Read(ctx, path, nil, pairfile.Options{})
	if err != nil {
		return err
	}
	defer saved.Close()
	return saved.Each(see)
}
