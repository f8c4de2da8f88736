package historycopy

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"distributed-counter/counter/internal/outfile"
	"distributed-counter/internal/kv"
)

const magic = "counter-history\t" // the beginning of a copy, once it is decompressed

var errForeign = errors.New(`this is not a copy of a history as "counter save-history" writes it, compressed with gzip`)

// Summary describes a copy.
type Summary struct {
	Began time.Time `json:"history_began,omitzero"` // which all copies of one history have in common
	Rows  int64     `json:"history_rows"`           // each has the counts of a video in some windows
}

var kind = outfile.Kind{Name: "a copy of a history", Source: "history", Measure: measure}

func measure(_ string, text io.Reader) (c outfile.Contents, ours bool) {
	in := bufio.NewReader(text)
	if head, _ := in.Peek(len(magic)); string(head) != magic {
		return c, false
	}
	s, _ := summarize(context.Background(), in)
	if !s.Began.IsZero() {
		c.Origins = []string{s.Began.String()}
	}
	c.Rows = float64(s.Rows)
	return c, true
}

// Begins reports whether what comes next in r begins as a copy does. It consumes nothing.
func Begins(r *bufio.Reader) bool {
	head, _ := r.Peek(r.Size()) // whoever reads on meets the error again
	text, err := gzip.NewReader(bytes.NewReader(head))
	if err != nil {
		return false
	}
	first, _ := io.ReadAll(io.LimitReader(text, int64(len(magic))))
	return string(first) == magic
}

// Check returns an error unless r has a whole copy of a history. It reads all of r, because gzip's checksum is at the
// end. Callers may store the bytes meanwhile, through an io.TeeReader.
func Check(ctx context.Context, r io.Reader) (s Summary, err error) {
	text, err := gzip.NewReader(r)
	if err == nil {
		s, err = summarize(ctx, text)
	}
	switch {
	case errors.Is(err, io.EOF):
		return s, errors.New("the copy is empty: docker and kubectl pass on standard input only with -i")
	case errors.Is(err, gzip.ErrHeader) && s == Summary{}:
		return s, errForeign
	case err == nil, errors.Is(err, errForeign), errors.As(err, new(*os.PathError)), errors.Is(err, context.Canceled):
		return s, err
	}
	return s, fmt.Errorf("the copy is cut off or damaged: %w", err)
}

// summarize reads the text of a copy. After an error, the summary covers the part before it.
func summarize(ctx context.Context, text io.Reader) (s Summary, err error) {
	lines := bufio.NewReaderSize(kv.LimitLines(text), 64<<10)
	header, err := lines.ReadSlice('\n')
	switch {
	case err != nil && !errors.Is(err, io.EOF) && len(header) < len(magic):
		return s, err
	case !bytes.HasPrefix(header, []byte(magic)):
		return s, errForeign
	}
	_, began, _ := strings.Cut(strings.TrimSpace(string(header[len(magic):])), "\t")
	if ms, _ := strconv.ParseInt(began, 10, 64); ms > 0 {
		s.Began = time.UnixMilli(ms).UTC()
	}
	var ended int64 // lines after the header, of which the first has the gateway's state
	for err == nil || errors.Is(err, bufio.ErrBufferFull) {
		_, err = lines.ReadSlice('\n')
		if err == nil {
			ended++
		}
		err = cmp.Or(ctx.Err(), err)
	}
	s.Rows = max(ended-1, 0)
	if errors.Is(err, io.EOF) {
		return s, nil
	}
	return s, err
}
