// Package totals reads and writes the files of counter import and counter export.
package totals

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"strconv"

	"github.com/spf13/pflag"

	"distributed-counter/internal/spool"
	"distributed-counter/internal/text"
	"distributed-counter/likes"
)

// Options say how to read a file.
type Options struct {
	VideoColumn, TotalColumn string
	Progress                 func(rows, bytes int64)
}

// Flags defines the options as flags.
func (o *Options) Flags(f *pflag.FlagSet) {
	f.StringVar(&o.VideoColumn, "video-column", "", "the name or number of the column of video ids")
	f.StringVar(&o.TotalColumn, "total-column", "", "the name or number of the column of totals")
}

// A File holds checked totals. It must be closed.
type File struct {
	Videos int64
	Sum    *big.Int
	Digest [32]byte // of the sorted ids and totals
	Notes  []string // how the file was read
	rows   spool.Sorter
}

// Read checks the whole file. The path "-" means stdin.
func Read(ctx context.Context, path string, stdin io.Reader, _ Options) (*File, error) {
	if path != "-" {
		in, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer in.Close()
		stdin = in
	}
	f := &File{Sum: new(big.Int)}
	r := csv.NewReader(text.NewReader(stdin))
	r.FieldsPerRecord = 2
	for first := true; ; first = false {
		row, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err = errors.Join(err, ctx.Err()); err != nil {
			return nil, err
		}
		if first && row[1] == "total" {
			continue
		}
		n, err := strconv.ParseInt(row[1], 10, 64)
		if err = errors.Join(err, likes.CheckVideoID([]byte(row[0]))); err != nil {
			line, _ := r.FieldPos(0)
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		if err := f.rows.Add([]byte(row[0]), binary.AppendVarint(nil, n)); err != nil {
			return nil, err
		}
	}
	h := sha256.New()
	var last []byte
	err := f.Each(func(video []byte, total int64) error {
		if bytes.Equal(last, video) {
			return fmt.Errorf("video %q is listed twice", video)
		}
		last = append(last[:0], video...)
		f.Videos++
		f.Sum.Add(f.Sum, big.NewInt(total))
		_, err := fmt.Fprintf(h, "%s\t%d\n", video, total)
		return err
	})
	h.Sum(f.Digest[:0])
	return f, err
}

// Each calls see for every video, in the order of the ids.
func (f *File) Each(see func(video []byte, total int64) error) error {
	return f.rows.Each(func(key, value []byte) error {
		n, _ := binary.Varint(value)
		return see(key, n)
	})
}

// Close releases the file.
func (f *File) Close() { f.rows.Close() }
