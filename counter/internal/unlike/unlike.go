// Package unlike takes back chosen likes of viewers, after it has saved their pairs to a file.
package unlike

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/spool"
)

// A Filter chooses the pairs that meet all of its conditions. A zero field sets no condition.
type Filter struct {
	Video    string
	From, To int64 // in Unix milliseconds; To is the first time that is left out
	Guests   bool
	File     *pairfile.File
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
	Minutes       map[int64]int64 // the number of pairs by the Unix time of their minute; 0 for those without a time
	// OtherTime counts the pairs that stay because the file lists them with another time. They have not come from
	// that file.
	OtherTime int64

	rows viewers.Rows
}

// Close releases the temporary file.
func (p *Plan) Close() { p.rows.Close() }

// Choose reads all pairs, and keeps those that pass a filter. It changes nothing.
func Choose(ctx context.Context, t *viewers.Topics, f Filter) (*Plan, error) {
	if err := t.Ready(ctx); err != nil {
		return nil, err
	}
	all, err := export.ReadPairs(ctx, t, func(done, all int64) { t.Cluster.Progress("read", done, all, "records") })
	if err != nil {
		return nil, err
	}
	defer all.Close()
	p := &Plan{Minutes: make(map[int64]int64)}
	err = join(all, f.File, func(row pairs.Row, listedAt int64) error {
		switch {
		case !f.admits(row):
		case listedAt != 0 && listedAt/1000 != row.At/1000: // a spreadsheet may have dropped the milliseconds
			p.OtherTime++
		default:
			if p.Pairs++; ofGuest(row) {
				p.Guests++
			}
			p.Minutes[row.At/60_000*60]++
			return p.rows.Put(row)
		}
		return ctx.Err()
	})
	if err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// join calls see with each pair that is also in a file, and its time there. A nil file has all pairs, without times.
func join(all *export.Pairs, file *pairfile.File, see func(row pairs.Row, listedAt int64) error) error {
	if file == nil {
		return all.Each(func(row pairs.Row) error { return see(row, 0) })
	}
	listed := spool.NewCursor(file.Each)
	defer listed.Close()
	return all.Each(func(row pairs.Row) error {
		l := &listed.Value
		for listed.OK && (l.Viewer < row.Viewer || l.Viewer == row.Viewer && l.Video < row.Video) {
			listed.Next()
		}
		if listed.OK && l.Viewer == row.Viewer && l.Video == row.Video {
			return see(row, l.At)
		}
		return listed.Err
	})
}

// Run saves the pairs to a CSV file, and then removes them from the fleet.
func (p *Plan) Run(ctx context.Context, t *viewers.Topics, path string) error {
	if err := p.save(ctx, path); err != nil {
		return fmt.Errorf("save the pairs to %s: %w; nothing was changed, and --save names another file", path, err)
	}
	if err := t.Remove(ctx, &p.rows, p.Pairs); err != nil {
		return fmt.Errorf("%w; some likes may be taken back: run the command again for the rest", err)
	}
	return nil
}

// save keeps the pairs that the file has already, since a killed run may have removed them from the fleet.
func (p *Plan) save(ctx context.Context, path string) error {
	var all viewers.Rows
	defer all.Close()
	if err := readSaved(ctx, path, all.Put); err != nil {
		return err
	}
	if err := p.rows.Live(all.Put); err != nil {
		return err
	}
	w, err := pairfile.Create(path, nil, "csv")
	if err != nil {
		return err
	}
	defer w.Abort()
	if err := all.Live(w.Write); err != nil {
		return err
	}
	_, err = w.Finish(time.Now().Truncate(time.Second))
	return err
}

// readSaved passes the pairs of a file to see, if it exists. It refuses a file that would lose columns in a rewrite.
func readSaved(ctx context.Context, path string, see func(pairs.Row) error) error {
	const header = "viewer,video,time\n"
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer file.Close()
	if begin, _ := io.ReadAll(io.LimitReader(file, int64(len(header)))); string(begin) != header {
		return errors.New("it exists, and is no file of saved pairs")
	}
	saved, err := pairfile.Read(ctx, path, nil, pairfile.Options{})
	if err != nil {
		return err
	}
	defer saved.Close()
	return saved.Each(see)
}
