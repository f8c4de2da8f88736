// Package backfill defines the two files through which "counter backfill" and a gateway communicate. The command writes
// the dated likes into the gateway's folder, and the gateway writes its report beside them.
//
// The file of likes is tab-separated text, compressed with gzip, whose checksum reveals damage. The first line has the
// format's name, its version and a [Header]. Each further line is a [Row], sorted by video and time:
//
//	counter-backfill  1  a Header, as JSON
//	Video  At  Count  All  Before  After
package backfill

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"distributed-counter/likes"
)

// FileName is the name under which a gateway looks for dated likes.
const FileName = "backfill.gz"

const magic = "counter-backfill\t1\t"

// Header says how a gateway treats all rows.
type Header struct {
	IgnoreTotals bool `json:"ignore_totals,omitempty"` // add the likes even if the totals lack them
	// MayBeCumulative asks the gateway to refuse the file if the totals show that its counts are snapshots of them.
	MayBeCumulative bool `json:"may_be_cumulative,omitempty"`
	// Unread asks it to refuse the file if the totals show that one of these columns has the likes of each row.
	Unread []Column `json:"unread,omitempty"`
	Add    bool     `json:"add,omitempty"` // the file has other likes than the history has in its period
	// Local says that the table's times name no zone, so an earlier backfill may have read them in another.
	Local bool `json:"local,omitempty"`
}

// Column is a column of numbers in the user's table.
type Column struct {
	Name string `json:"name"`
	Sum  int64  `json:"sum"`
}

// Row has the likes of a video at one time.
type Row struct {
	Video likes.VideoID
	At    int64 // in Unix milliseconds
	Count int64
	All   int64 // the sum of Count in all rows of the video, so that its first row can be checked against its total
	// If the row stands for a whole day or hour, that reaches from At-Before to At+After. Otherwise both are 0.
	Before, After int64
}

func (r *Row) numbers() [5]*int64 { return [...]*int64{&r.At, &r.Count, &r.All, &r.Before, &r.After} }

// Writer writes dated likes. It must be closed.
type Writer struct {
	text   *bufio.Writer
	packed *gzip.Writer
}

// NewWriter begins a file.
func NewWriter(to io.Writer, h Header) *Writer {
	packed, _ := gzip.NewWriterLevel(to, gzip.BestSpeed) // the level is valid
	w := &Writer{text: bufio.NewWriter(packed), packed: packed}
	header, _ := json.Marshal(h) // no field can fail
	fmt.Fprintf(w.text, "%s%s\n", magic, header)
	return w
}

// Write adds a row, which must not come before the last one.
func (w *Writer) Write(r Row) error {
	line := append(w.text.AvailableBuffer(), r.Video...)
	for _, n := range r.numbers() {
		line = strconv.AppendInt(append(line, '\t'), *n, 10)
	}
	_, err := w.text.Write(append(line, '\n'))
	return err
}

// Close ends the file with its checksum.
func (w *Writer) Close() error { return cmp.Or(w.text.Flush(), w.packed.Close()) }

// ErrForeign is the error for a file of another kind.
var ErrForeign = errors.New(`"counter backfill" has not written the file, or a newer version has`)

// Read passes the rows of a file to see. The checksum comes after the last row, so a caller that must not act on a
// damaged file has to read it twice.
func Read(from io.Reader, see func(Row) error) (Header, error) {
	text, err := gzip.NewReader(from)
	if err != nil {
		return Header{}, fmt.Errorf("%w: %w", ErrForeign, err)
	}
	return ReadText(text, see)
}

// ReadText is like [Read], for a file that is unpacked already.
func ReadText(text io.Reader, see func(Row) error) (h Header, err error) {
	lines := bufio.NewScanner(text)
	lines.Scan()
	header, ours := strings.CutPrefix(lines.Text(), magic)
	if !ours || json.Unmarshal([]byte(header), &h) != nil {
		return h, ErrForeign
	}
	var last Row
	for line := 2; lines.Scan(); line++ {
		row, valid := parse(lines.Text())
		if !valid || row.Video < last.Video || row.Video == last.Video && row.At < last.At {
			return h, fmt.Errorf("the file is cut off or damaged in line %d", line)
		}
		if err := see(row); err != nil {
			return h, err
		}
		last = row
	}
	if err := lines.Err(); err != nil {
		return h, fmt.Errorf("the file is cut off or damaged: %w", err)
	}
	return h, nil
}

func parse(line string) (r Row, valid bool) {
	cell, rest, _ := strings.Cut(line, "\t")
	r.Video = likes.VideoID(cell)
	for _, field := range r.numbers() {
		cell, rest, _ = strings.Cut(rest, "\t")
		n, err := strconv.ParseUint(cell, 10, 54)
		if err != nil {
			return r, false
		}
		*field = int64(n)
	}
	return r, rest == "" && r.Count > 0 && r.Before <= r.At && likes.CheckVideoID([]byte(r.Video)) == nil
}
