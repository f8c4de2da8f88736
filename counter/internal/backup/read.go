package backup

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"math/big"
	"strconv"
	"strings"

	"distributed-counter/internal/pairs"
	"distributed-counter/internal/spool"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// File is a checked backup, in temporary files if it is large. It must be closed.
type File struct {
	Summary
	pairs, others spool.Sorter // the value is the time, or the number
}

// Close releases the temporary files.
func (f *File) Close() {
	f.pairs.Close()
	f.others.Close()
}

// Read checks a whole backup, which may be compressed with gzip.
func Read(
	ctx context.Context, r io.Reader, progress func(verb string, done, all int64, things string),
) (_ *File, err error) {
	in := bufio.NewReader(r)
	r = in
	if head, _ := in.Peek(2); string(head) == "\x1f\x8b" {
		if r, err = gzip.NewReader(in); err != nil {
			return nil, damaged(err)
		}
	}
	lines := bufio.NewScanner(r) // it drops the carriage returns that a copy for Windows adds
	f := &File{Summary: Summary{Other: new(big.Int)}}
	if err = f.read(ctx, lines, progress); lines.Err() != nil && f.Fleet != nil {
		err = damaged(lines.Err())
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

func damaged(why error) error { return fmt.Errorf("the backup is damaged: %w: use another copy", why) }

func (f *File) read(ctx context.Context, lines *bufio.Scanner, progress func(string, int64, int64, string)) error {
	lines.Scan()
	first := strings.TrimPrefix(lines.Text(), "\ufeff")
	if err := f.parseHeader(first); err != nil {
		return cmp.Or(lines.Err(), err)
	}
	h := sha256.New()
	fmt.Fprintln(h, first)
	for n := int64(2); lines.Scan(); n++ {
		line := lines.Text()
		if sum, last := strings.CutPrefix(line, "end\t"); last {
			return f.finish(h, sum, lines)
		}
		fmt.Fprintln(h, line)
		if err := f.add(n, strings.Split(line, "\t")); err != nil {
			return err
		}
		if n%4096 == 0 {
			if progress("checked", n, 0, "lines"); ctx.Err() != nil {
				return ctx.Err()
			}
		}
	}
	return damaged(errors.New("its end is cut off"))
}

func (f *File) parseHeader(line string) error {
	fields := strings.SplitN(line, "\t", 3)
	if len(fields) < 3 || fields[0] != magic {
		return errors.New(`the file is not from "counter backup": for a table of totals or pairs, use "counter import"`)
	}
	if n, _ := strconv.Atoi(fields[1]); n > version {
		return fmt.Errorf("the backup has format version %d: use a newer release", n)
	}
	if err := json.Unmarshal([]byte(fields[2]), &f.Header); err != nil {
		return damaged(err)
	}
	return nil
}

func (f *File) add(line int64, fields []string) error {
	n, err := strconv.ParseInt(fields[len(fields)-1], 10, 64)
	value := binary.AppendVarint(nil, n)
	switch {
	case err != nil:
	case len(fields) == 4 && fields[0] == "pair" && pairs.CheckViewer(fields[1]) == nil &&
		likes.CheckVideoID([]byte(fields[2])) == nil:
		f.Pairs++
		return f.pairs.Add(pairs.Row{Viewer: fields[1], Video: fields[2]}.AppendKey(nil), value)
	case len(fields) == 3 && fields[0] == "other" && likes.CheckVideoID([]byte(fields[1])) == nil:
		f.addOther(n)
		return f.others.Add([]byte(fields[1]), value)
	}
	return damaged(fmt.Errorf("line %d is neither a pair nor a total", line))
}

// finish checks the last line. Only empty lines may follow it.
func (f *File) finish(h hash.Hash, sum string, lines *bufio.Scanner) error {
	if f.setDigest(h); f.Checksum != "sha256:"+strings.TrimSpace(sum) {
		return damaged(errors.New("it does not match its checksum"))
	}
	for lines.Scan() {
		if strings.TrimSpace(lines.Text()) != "" {
			return damaged(errors.New("something follows its end"))
		}
	}
	return nil
}

func (f *File) eachPair(see func(pairs.Row) error) error {
	return f.pairs.Each(func(key, value []byte) error {
		viewer, video, _ := strings.Cut(string(key), "\t")
		at, _ := binary.Varint(value)
		return see(pairs.Row{Viewer: viewer, Video: video, At: at})
	})
}

func (f *File) eachOther(see func(window.ImportedTotal) error) error {
	return f.others.Each(func(video, value []byte) error {
		n, _ := binary.Varint(value)
		return see(window.ImportedTotal{ID: string(video), Total: n})
	})
}
