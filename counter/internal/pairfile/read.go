// Package pairfile reads and writes the files of counter import --pairs and counter export --pairs, and reads
// that of counter backfill. See docs/reference/import.md#the-file.
package pairfile

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"time"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/spool"
	"distributed-counter/internal/zones"
	"distributed-counter/likes"
)

const (
	shownRows = 3
	clockSkew = 10 * time.Minute // by which a time may lie in the future
)

// Options say how to read a file. The zero value reads any file that leaves no doubt.
type Options struct {
	table.Options
	ViewerColumn, VideoColumn string // a name, or a number from 1
	TimeColumn                string // the same, or "none"
	TimeZone                  string // of times that name none; "" is UTC
	DateOrder                 string // of dates such as 01/02/2024: dmy or mdy
}

func (o *Options) columns() []table.Column {
	columns := []table.Column{
		{Flag: "--viewer-column", Choice: o.ViewerColumn, Names: table.ViewerNames},
		{Flag: "--video-column", Choice: o.VideoColumn, Doubt: doubtVideo, Names: [][]string{
			{"video", "videoid", "videouuid"}, append([]string{"slug"}, table.PostKeys...),
		}},
	}
	if o.TimeColumn == "none" {
		return columns
	}
	return append(columns, table.Column{Flag: "--time-column", Choice: o.TimeColumn, Optional: true, Names: [][]string{
		{"likedat"}, {"createdat", "createdon", "created", "insertedat"},
		{"time", "timestamp", "datetime", "at"}, {"date"},
	}})
}

func doubtVideo(found table.Head, all []table.Head) string { return table.DoubtAttachment(found, all) }

// Clock returns what the options say about times.
func (o *Options) Clock() (table.Clock, error) {
	clock := table.Clock{Order: o.DateOrder}
	if o.DateOrder != "" && o.DateOrder != "dmy" && o.DateOrder != "mdy" {
		return clock, fmt.Errorf("--date-order %q: choose dmy or mdy", o.DateOrder)
	}
	for _, layout := range []string{"-07:00", "-0700", "-07"} {
		if t, err := time.Parse(layout, o.TimeZone); err == nil {
			_, offset := t.Zone()
			clock.Zone = time.FixedZone(o.TimeZone, offset)
			return clock, nil
		}
	}
	var err error
	if clock.Zone, err = zones.Load(o.TimeZone); err != nil {
		return clock, fmt.Errorf("--time-zone %q: use a name such as Europe/Berlin or UTC, or an offset such as +05:30", o.TimeZone)
	}
	return clock, nil
}

// A File holds the checked pairs of a file. It must be closed.
type File struct {
	Pairs, Viewers, Videos int64
	Oldest                 int64 // the earliest time of a pair, in Unix milliseconds; 0 if one has none
	Dated                  bool  // some pair has a time
	Saved                  bool  // the file has the [table.HistoryColumn], so counter unlike has written it
	Windowed               int64 // the pairs that are [pairs.Row.Windowed]
	// Digest covers the sorted pairs without their times, so it is independent of spelling, order and time zone.
	// No file of totals has the same.
	Digest [32]byte
	Notes  []string // how the file was read, for people; text from the file is quoted
	// Fleet has the names in the manifest, if the file is an export.
	Fleet []parcels.FleetName

	rows   spool.Sorter // by the key of the row; the value is the time, the line, and a byte more if it is windowed
	totals Tally
}

// Read checks a whole file. The path "-" means stdin. An error names the line and the cause, but not the file.
func Read(ctx context.Context, path string, stdin io.Reader, o Options) (*File, error) {
	clock, err := o.Clock()
	if err != nil {
		return nil, err
	}
	in, err := table.Open(ctx, path, stdin, o.Options, o.columns()...)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	f := new(File)
	if in.Manifest != nil {
		f.Fleet = in.Manifest.Fleet
	}
	if err := newChecker(f, in, clock).read(ctx); err != nil {
		f.Close()
		return nil, in.Explain(err)
	}
	return f, nil
}

// A checker adds rows to a File, and judges what only the whole file can tell.
type checker struct {
	file        *File
	in          *table.Reader
	clock       table.Clock
	latest      int64
	withoutTime string // the remedy for a time that cannot be corrected

	rows            int64
	key, value      []byte
	viewers, videos table.IDs
	timeless, local table.Sighting
	first           []string
}

func newChecker(f *File, in *table.Reader, clock table.Clock) *checker {
	isViewer := func(id []byte) error { return pairs.CheckViewer(string(id)) }
	return &checker{file: f, in: in, clock: clock, latest: time.Now().Add(clockSkew).UnixMilli(),
		withoutTime: "pass --time-column none",
		viewers:     table.IDs{In: in, Role: "viewer", Valid: isViewer},
		videos:      table.IDs{In: in, Role: "video", Valid: likes.CheckVideoID}}
}

func (c *checker) read(ctx context.Context) error {
	history, err := c.in.Extra(table.Column{Flag: table.HistoryColumn, Names: [][]string{{"inhistory"}}})
	if err != nil {
		return err
	}
	c.file.Saved = history >= 0
	if err := c.eachRow(ctx, c.row); err != nil {
		return err
	}
	c.in.NoteAny(c.timeless, "rows without a time, which come last in a viewer's list")
	if err := c.summarize(ctx); err != nil {
		return err
	}
	c.file.Notes, err = c.in.Finish(table.Likes)
	return err
}

// eachRow calls see for every row, and then checks the ids.
func (c *checker) eachRow(ctx context.Context, see func(cells []table.Cell) error) error {
	err := c.in.Each(ctx, see)
	if s := c.local; s.Count > 0 {
		c.in.Notef("times without a zone, read as %v: %v (--time-zone names another)", c.clock.Zone, s)
	}
	if c.first != nil {
		c.in.Notef("first rows: %s", strings.Join(c.first, ", "))
	}
	return cmp.Or(err, c.viewers.Finish(), c.videos.Finish())
}

func (c *checker) row(cells []table.Cell) error {
	line := c.in.Line()
	viewer, err := c.viewers.Read(cells[0])
	if err != nil {
		return err
	}
	video, err := c.videos.Read(cells[1])
	if err != nil {
		return err
	}
	var windowed bool
	if last := len(cells) - 1; c.file.Saved {
		if windowed, err = isYes(cells[last]); err != nil {
			return err
		}
		cells = cells[:last]
	}
	var at int64
	if len(cells) > 2 {
		if at, err = c.time(line, cells[2]); err != nil {
			return err
		}
	}
	if at == 0 {
		c.timeless.See(line, nil)
	}
	if c.rows++; c.rows <= shownRows {
		shown := fmt.Sprintf("%q likes %q", viewer, video)
		if at != 0 {
			shown += " at " + time.UnixMilli(at).UTC().Format(time.RFC3339)
		}
		c.first = append(c.first, shown)
	}
	c.key = append(append(append(c.key[:0], viewer...), '\t'), video...)
	c.value = binary.AppendVarint(binary.AppendVarint(c.value[:0], at), line)
	if windowed {
		c.value = append(c.value, 1)
	}
	return c.file.rows.Add(c.key, c.value)
}

func isYes(cell table.Cell) (bool, error) {
	word := strings.ToLower(strings.TrimSpace(string(cell.Text)))
	if word != "yes" && word != "no" && !cell.Null() {
		return false, fmt.Errorf("the column %s has %.40q: write yes or no", table.HistoryColumn, cell.Text)
	}
	return word == "yes", nil
}

func (c *checker) time(line int64, cell table.Cell) (int64, error) {
	at, local, err := cell.Time(c.clock)
	switch {
	case err != nil:
		return 0, fmt.Errorf("the time %.40q %w, or %s", bytes.TrimSpace(cell.Text), err, c.withoutTime)
	case at > c.latest && local:
		return 0, doubt.FutureTime.Errorf("the time %.40q is in the future in %v: correct it, or pass --time-zone",
			cell.Text, c.clock.Zone)
	case at > c.latest:
		return 0, fmt.Errorf("the time %.40q is in the future: correct it, or %s", cell.Text, c.withoutTime)
	case local:
		c.local.See(line, cell.Text)
	}
	return at, nil
}

// summarize sets the figures and Digest. Systems remember digests, so the hashed text must never change.
func (c *checker) summarize(ctx context.Context) error {
	f, h := c.file, sha256.New()
	w := bufio.NewWriter(h)
	_, _ = w.WriteString("\x00pairs\n") // a hash never fails
	viewer, liked, repeated := "", 0, int64(0)
	err := f.each(func(row pairs.Row, line, again int64) error {
		if row.Viewer != viewer {
			viewer, liked = row.Viewer, 0
			f.Viewers++
		}
		if liked++; liked > pairs.MaxPairs {
			return fmt.Errorf("line %d: viewer %q likes more than %d videos, which is the limit: delete some of these rows", line, viewer, pairs.MaxPairs)
		}
		if again > 0 && (repeated == 0 || again < repeated) {
			repeated = again
		}
		_, _ = w.Write(append(row.AppendKey(w.AvailableBuffer()), '\n'))
		if f.Pairs++; f.Pairs == 1 || row.At < f.Oldest {
			f.Oldest = row.At
		}
		f.Dated = f.Dated || row.At != 0
		if row.Windowed {
			f.Windowed++
		}
		if err := f.totals.Add(row.Video); err != nil {
			return err
		}
		return c.in.Tick(ctx, f.Pairs)
	})
	if err != nil {
		return err
	}
	if repeated > 0 {
		c.in.Notef("rows that repeat a like, which counts once, at its earliest time: %d, the first on line %d", c.rows-f.Pairs, repeated)
	}
	_ = w.Flush()
	h.Sum(f.Digest[:0])
	return f.EachTotal(func([]byte, int64) error {
		f.Videos++
		return c.in.Tick(ctx, f.Videos)
	})
}

// each yields every pair with its first line, and its second one or 0.
func (f *File) each(see func(row pairs.Row, line, again int64) error) error {
	var pair string
	var at, line, again int64
	var windowed bool
	flush := func() error {
		if line == 0 {
			return nil
		}
		viewer, video, _ := strings.Cut(pair, "\t")
		return see(pairs.Row{Viewer: viewer, Video: video, At: at, Exists: true, Windowed: windowed}, line, again)
	}
	err := f.rows.Each(func(key, value []byte) error {
		rowAt, size := binary.Varint(value)
		rowLine, more := binary.Varint(value[size:])
		if string(key) != pair {
			err := flush()
			pair, at, line, again, windowed = string(key), rowAt, rowLine, 0, len(value) > size+more
			return err
		}
		if again == 0 {
			again = rowLine
		}
		if at == 0 || rowAt != 0 && rowAt < at {
			at = rowAt
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

// Each calls see once for every pair, in the order of viewers and videos. A pair without a time has At 0.
func (f *File) Each(see func(pairs.Row) error) error {
	return f.each(func(row pairs.Row, _, _ int64) error { return see(row) })
}

// EachWithLine is like [File.Each], and also passes the first line that has the pair.
func (f *File) EachWithLine(see func(row pairs.Row, line int64) error) error {
	return f.each(func(row pairs.Row, line, _ int64) error { return see(row, line) })
}

// EachTotal calls see with the number of pairs of every video, in the order of the ids. The id is valid during the
// call only.
func (f *File) EachTotal(see func(video []byte, total int64) error) error { return f.totals.Each(see) }

// Close releases the memory and the temporary files.
func (f *File) Close() {
	f.rows.Close()
	f.totals.Close()
}
