// Package totals reads and writes the files of counter import and counter export.
// See docs/reference/import.md#the-file.
package totals

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strconv"

	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/table"
	"distributed-counter/internal/spool"
)

// Options say how to read a file. The zero value reads any file that leaves no doubt.
type Options struct {
	table.Options
	VideoColumn, TotalColumn string // a name, or a number from 1; TotalColumn "none" counts the rows
	DecimalMark              string // point or comma
	Duplicates               string // sum, max or last
}

// Flags defines the options as flags.
func (o *Options) Flags(f *pflag.FlagSet) {
	f.StringVar(&o.VideoColumn, "video-column", "", "the column of video ids: its name, or its number from 1")
	f.StringVar(&o.TotalColumn, "total-column", "", "the column of totals: its name, its number from 1, or none if each row is one like")
	f.StringVar(&o.DecimalMark, "decimal-mark", "", "point if 1,000 is a thousand, comma if 1.000 is")
	f.StringVar(&o.Duplicates, "duplicates", "", "the total of a video that is listed twice: sum, max or last")
	o.Options.Flags(f)
}

func (o *Options) check() error {
	if !slices.Contains([]string{"", "point", "comma"}, o.DecimalMark) {
		return fmt.Errorf("--decimal-mark %q: choose point or comma", o.DecimalMark)
	}
	if !slices.Contains([]string{"", "sum", "max", "last"}, o.Duplicates) {
		return fmt.Errorf("--duplicates %q: choose sum, max or last", o.Duplicates)
	}
	return nil
}

var totalNames = [][]string{
	{"total", "totals", "likes", "likecount", "likescount", "totallikes", "likestotal", "numlikes"}, {"count", "sum"},
}

func (o *Options) columns() []table.Column {
	return []table.Column{
		{Flag: "--video-column", Choice: o.VideoColumn, Doubt: o.doubtVideo, Names: [][]string{
			{"video", "videoid", "videouuid"}, {"id", "uuid", "slug"},
		}},
		{Flag: "--total-column", Choice: o.TotalColumn, Fits: table.Cell.Numeric, Doubt: doubtTotal, MayBeNone: true,
			Names: totalNames},
	}
}

// A File holds the checked totals of a file. It must be closed.
type File struct {
	Videos   int64
	Sum      *big.Int
	Digest   [32]byte        // of the sorted ids and totals, so it is independent of spelling and order
	Notes    []string        // how the file was read, for people; text from the file is quoted
	Manifest *table.Manifest // the one beside the file, or nil

	rows       spool.Sorter // by id; the value is the doubtful mark, the total and the line
	decimal    byte
	duplicates string
}

// Read checks a whole file. The path "-" means stdin. An error names the line and the cause, but not the file.
func Read(ctx context.Context, path string, stdin io.Reader, o Options) (*File, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	in, err := table.Open(ctx, path, stdin, o.Options, o.columns()...)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	f := &File{Sum: new(big.Int), Manifest: in.Manifest, duplicates: o.Duplicates}
	if err := f.read(ctx, in, o); err != nil {
		f.Close()
		return nil, in.Explain(err)
	}
	return f, nil
}

func (f *File) read(ctx context.Context, in *table.Reader, o Options) (err error) {
	c := newChecker(f, in, o)
	if c.isLog {
		if o.Duplicates != "" && o.Duplicates != "sum" {
			return fmt.Errorf("--total-column none adds up each video's rows: leave out --duplicates %s", o.Duplicates)
		}
		f.duplicates = "sum"
		in.Notef("each row is one like")
	}
	if err := checkGuess(in.Guessed[0]); err != nil {
		return err
	}
	if err := in.Each(ctx, c.row); err != nil {
		return err
	}
	if err := errors.Join(in.Tick(ctx, 0), c.finish()); err != nil {
		return err
	}
	err = f.summarize(c.see, func() error { return in.Tick(ctx, f.Videos) })
	if slices.Contains(doubt.In(err), doubt.RepeatedVideo) {
		// The column that tells a video's rows apart comes first, or its dislikes would be added up with its likes.
		_, other := in.Finish(table.Parts)
		if unread := in.Unread(); unread != nil {
			err = fmt.Errorf("%w. If some rows count other things, as %s may show, delete those", err, table.Quoted(unread))
		}
		return cmp.Or(other, err)
	} else if err != nil {
		return err
	}
	f.Notes, err = in.Finish(c.checkRows())
	return err
}

// summarize sets Videos, Sum and Digest. Systems remember digests, so the hashed text must never change.
func (f *File) summarize(see func(video []byte, total int64), tick func() error) error {
	h := sha256.New()
	w := bufio.NewWriter(h)
	var n big.Int
	err := f.Each(func(video []byte, total int64) error {
		see(video, total)
		f.Sum.Add(f.Sum, n.SetInt64(total))
		line := append(append(w.AvailableBuffer(), video...), '\t')
		_, _ = w.Write(append(strconv.AppendInt(line, total, 10), '\n')) // a hash never fails
		f.Videos++
		return tick()
	})
	_ = w.Flush()
	h.Sum(f.Digest[:0])
	return err
}

func (f *File) add(video []byte, n table.Number, line int64) error {
	value := append(make([]byte, 0, 1+2*binary.MaxVarintLen64), n.Doubt)
	return f.rows.Add(video, binary.AppendVarint(binary.AppendVarint(value, n.Value), line))
}

// settle returns the value of a number, now that the decimal mark is known.
func (f *File) settle(n table.Number) int64 {
	if n.Doubt != 0 && n.Doubt == f.decimal {
		return n.Value / 1000
	}
	return n.Value
}

// Each calls see once for every video, in the order of the ids, and stops at its first error. The id is valid
// during the call only. Each may be called again.
func (f *File) Each(see func(video []byte, total int64) error) error {
	var video []byte
	var total, first int64
	err := f.rows.Each(func(key, value []byte) error {
		raw, size := binary.Varint(value[1:])
		line, _ := binary.Varint(value[1+size:])
		n := f.settle(table.Number{Value: raw, Doubt: value[0]})
		if !bytes.Equal(key, video) {
			if first > 0 {
				if err := see(video, total); err != nil {
					return err
				}
			}
			video, total, first = append(video[:0], key...), n, line
			return nil
		}
		switch f.duplicates {
		case "sum":
			if total += n; total > table.MaxNumber || total < -table.MaxNumber {
				return fmt.Errorf("line %d: the totals of %q add up to more than the limit of ±2^53", line, key)
			}
		case "max":
			total = max(total, n)
		case "last":
			total = n
		default:
			return doubt.RepeatedVideo.Errorf("line %d: video %q is listed twice, with %d here and %d on line %d. "+
				"%s. If the rows are parts of its total, pass --duplicates sum. "+
				"If each has the total so far, pass --duplicates max or --duplicates last",
				line, key, n, total, first, table.OrLikes)
		}
		return nil
	})
	if err != nil || first == 0 {
		return err
	}
	return see(video, total)
}

// Close releases the memory and the temporary file.
func (f *File) Close() { f.rows.Close() }
