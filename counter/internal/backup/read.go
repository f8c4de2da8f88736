package backup

import (
	"bufio"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/spool"
	"distributed-counter/internal/text"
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

// Read checks a whole backup, which may be compressed with gzip. It undoes what terminals and shells do to redirected
// output: UTF-16, carriage returns, and messages between the lines. The checksum proves that nothing else has changed.
func Read(
	ctx context.Context, r io.Reader, progress func(verb string, done, all int64, things string),
) (*File, error) {
	f := &File{Other: new(big.Int)}
	lines, err := f.begin(r)
	if err != nil {
		return nil, err
	}
	if err = f.read(ctx, lines, progress); lines.Err() != nil {
		err = damaged(lines.Err())
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

func damaged(why error) error {
	return fmt.Errorf(`the backup is damaged: %w: use another copy, which no terminal (docker or kubectl with -t), `+
		`shell (">" in PowerShell) or editor has re-encoded`, why)
}

// scanner reads lines, and counts them.
type scanner struct {
	*bufio.Scanner
	n    int64
	line string
}

func (s *scanner) next() bool {
	ok := s.Scan()
	s.n++
	s.line = strings.TrimRight(s.Text(), "\r ") // no line ends with an id
	return ok
}

// begin reads up to the header, which is then the scanner's line.
func (f *File) begin(r io.Reader) (*scanner, error) {
	const mostMessages = 1000 // before the header
	in := bufio.NewReader(r)
	r = in
	if head, _ := in.Peek(2); string(head) == "\x1f\x8b" {
		var err error
		if r, err = gzip.NewReader(in); err != nil {
			return nil, damaged(err)
		}
	}
	lines := &scanner{Scanner: bufio.NewScanner(text.NewReader(r))}
	for lines.next() && lines.n <= mostMessages {
		if firstLine.MatchString(lines.line) {
			return lines, f.parseHeader(lines.line)
		}
	}
	switch err := lines.Err(); {
	case errors.As(err, new(*fs.PathError)):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf(`the file is not from "counter backup", or %w`, damaged(err))
	case lines.n == 1:
		return nil, errors.New("the file is empty: docker and kubectl pass on standard input only with -i")
	}
	return nil, errors.New(`the file is not from "counter backup": for a table of totals or likes, use "counter import"`)
}

// firstLine matches the header of a backup, even if its tabs were replaced.
var firstLine = regexp.MustCompile(`^\W*` + magic + `\W+\d+\W+as_of|^` + magic + `\t`)

func (f *File) read(ctx context.Context, lines *scanner, progress func(string, int64, int64, string)) error {
	h := sha256.New()
	fmt.Fprintln(h, lines.line)
	for lines.next() {
		if f.skipMessage(lines.line) {
			continue
		}
		if sum, last := strings.CutPrefix(lines.line, "end\t"); last {
			return f.finish(h, sum, lines)
		}
		fmt.Fprintln(h, lines.line)
		if err := f.add(lines.n, strings.Split(lines.line, "\t")); err != nil {
			return err
		}
		if lines.n%4096 == 0 {
			if progress("checked", lines.n, 0, "lines"); ctx.Err() != nil {
				return ctx.Err()
			}
		}
	}
	return damaged(errors.New("its end is cut off"))
}

// skipMessage reports whether a line is no part of the backup. It keeps warnings, since nobody has seen them yet.
func (f *File) skipMessage(line string) bool {
	if warning, ok := strings.CutPrefix(line, "Warning: "); ok {
		f.warnf(doubt.SavedWarning, "when this backup was made: %s", strings.TrimSuffix(warning, "."))
	}
	return !strings.Contains(strings.TrimSpace(line), "\t")
}

func (f *File) parseHeader(line string) error {
	fields := strings.SplitN(line, "\t", 3)
	if len(fields) < 3 {
		return damaged(errors.New("its tabs were replaced"))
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
	return damaged(fmt.Errorf("line %d is neither a like nor a total", line))
}

// finish checks the last line. Only messages may follow it.
func (f *File) finish(h hash.Hash, sum string, lines *scanner) error {
	if f.setDigest(h); f.Checksum != "sha256:"+strings.TrimSpace(sum) {
		return damaged(errors.New("it does not match its checksum"))
	}
	for lines.next() {
		if !f.skipMessage(lines.line) {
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
