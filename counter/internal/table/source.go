package table

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"distributed-counter/internal/text"
)

// foreign lists the first bytes of files that hold tables, but not as text.
var foreign = []struct{ magic, what string }{
	{"PK\x03\x04", "a workbook (.xlsx, .ods) or a ZIP archive: save the sheet as CSV UTF-8, or unpack the archive"},
	{"\xd0\xcf\x11\xe0", "an Excel workbook (.xls): save the sheet as CSV UTF-8"},
	{"PGDMP\x01", "an archive of pg_dump: export the table with psql's \\copy, as CSV"},
	{"SQLite format 3\x00", "an SQLite database: export the table with sqlite3 -csv -header"},
	{"REDIS00", "a snapshot of Redis: export the hash with redis-cli --raw hgetall KEY | paste - -"},
	{"PAR1\x15", "a Parquet file: export it as CSV"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd: unpack it first"},
	{"\xfd7zXZ\x00", "compressed with xz: unpack it first"},
	{"BZh91AY&SY", "compressed with bzip2: unpack it first"},
}

// source delivers a file as UTF-8. It reads in a goroutine, so that a context ends the wait for a silent pipe.
type source struct {
	*io.PipeReader
	release func()
}

func openSource(ctx context.Context, path string, in io.Reader) (*source, error) {
	var file *os.File
	if path != "-" {
		var err error
		if file, err = os.Open(path); err != nil {
			return nil, err
		}
		in = file
	}
	r, w := io.Pipe()
	stop := context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) })
	s := &source{PipeReader: r, release: func() {
		stop()
		_ = r.Close()
		if file != nil {
			_ = file.Close()
		}
	}}
	go func() { w.CloseWithError(decode(w, in)) }()
	return s, nil
}

func decode(to io.Writer, from io.Reader) error {
	const buffer = 64 << 10
	in := bufio.NewReaderSize(from, buffer)
	if first, _ := in.Peek(2); string(first) == "\x1f\x8b" {
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return gzipError(err)
		}
		in = bufio.NewReaderSize(gunzipped{unpacked}, buffer)
	}
	first, err := in.Peek(16)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	for _, f := range foreign {
		if bytes.HasPrefix(first, []byte(f.magic)) {
			return errors.New("the file is " + f.what)
		}
	}
	_, err = io.Copy(to, text.NewReader(in))
	return err
}

type gunzipped struct{ io.Reader }

func (g gunzipped) Read(p []byte) (int, error) {
	n, err := g.Reader.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = gzipError(err)
	}
	return n, err
}

func gzipError(err error) error {
	return fmt.Errorf("the gzip data is cut off or damaged: %w: get the file again", err)
}
