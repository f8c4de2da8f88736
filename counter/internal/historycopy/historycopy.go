// Package historycopy fetches a copy of a gateway's history, and puts one into a gateway's folder. It does the work of
// curl and cp, which the container images lack. The format of a copy belongs to gateway/internal/folder.
package historycopy

import (
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"distributed-counter/counter/internal/atomicfile"
)

const (
	magic       = "counter-history\t"  // the beginning of a copy, once it is decompressed
	restoreName = "restore.history.gz" // a gateway restores this file at its start
)

// directClient ignores HTTP_PROXY, because a gateway serves its copy only on loopback.
var directClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// Fetch writes a copy of the history to w. It asks the gateway on this machine that has this admin address.
func Fetch(ctx context.Context, adminAddr string, w io.Writer) error {
	host, port, err := net.SplitHostPort(adminAddr)
	if err != nil || port == "0" {
		return errors.New("the gateway's admin port is unknown: set COUNTER_ADMIN_ADDR to that of the gateway")
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	url := "http://" + net.JoinHostPort(host, port) + "/history"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := directClient.Do(request)
	if err != nil {
		return fmt.Errorf("%w: run the command beside a running gateway, with its COUNTER_ADMIN_ADDR", err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return check(ctx, io.TeeReader(response.Body, w))
	case http.StatusNotFound:
		return fmt.Errorf("%s is not the admin port of a gateway that keeps a history in a folder", adminAddr)
	}
	reason, _ := io.ReadAll(io.LimitReader(response.Body, 1024)) // the status is enough without it
	return fmt.Errorf("%s answers %s: %s", url, response.Status, strings.TrimSpace(string(reason)))
}

// Save is like [Fetch], but writes a file, which is replaced only by a whole copy.
func Save(ctx context.Context, adminAddr, path string) error {
	return write(path, 0o600, func(file *atomicfile.File) error { return Fetch(ctx, adminAddr, file) })
}

// Place puts a copy where the gateway with this folder looks for one at its start, and returns that path. A copy that
// is not whole changes nothing.
func Place(ctx context.Context, r io.Reader, folder string) (path string, err error) {
	path = filepath.Join(folder, restoreName)
	// The command may run as root, while the gateway's user can write to this folder. Refuse a symbolic link, through
	// which that user could make root overwrite any other file.
	if old, err := os.Lstat(path); err == nil && !old.Mode().IsRegular() {
		return "", fmt.Errorf("%s is no plain file: delete it", path)
	}
	return path, write(path, 0o644, func(file *atomicfile.File) error {
		// The gateway may run as another user, and must be able to read the file whatever the umask is. The error is
		// ignored because some file systems have no modes.
		_ = file.Chmod(0o644)
		return check(ctx, io.TeeReader(r, file))
	})
}

func write(path string, mode os.FileMode, fill func(*atomicfile.File) error) error {
	file, err := atomicfile.Create(path, mode)
	if err != nil {
		return err
	}
	defer file.Discard()
	if err := fill(file); err != nil {
		return err
	}
	if file.Target != "" { // a pipe cannot be synced
		if err := file.Sync(); err != nil {
			return err
		}
	}
	return file.Rename()
}

// check returns an error unless r has a whole copy of a history. It reads all of r, because gzip's checksum is at the
// end. Callers store the bytes meanwhile, through an io.TeeReader.
func check(ctx context.Context, r io.Reader) error {
	text, err := gzip.NewReader(r)
	if errors.Is(err, io.EOF) {
		return errors.New("the copy is empty: docker and kubectl pass on standard input only with -i")
	}
	var head []byte
	if err == nil {
		head, err = io.ReadAll(io.LimitReader(text, int64(len(magic))))
	}
	if errors.Is(err, gzip.ErrHeader) || err == nil && string(head) != magic {
		return errors.New(`this is not a copy of a history as "counter save-history" writes it, compressed with gzip`)
	}
	for err == nil {
		_, err = io.CopyN(io.Discard, text, 1<<20)
		err = cmp.Or(err, ctx.Err())
	}
	switch {
	case errors.Is(err, io.EOF):
		return nil
	case errors.As(err, new(*os.PathError)), errors.Is(err, context.Canceled):
		return err
	}
	return fmt.Errorf("the copy is cut off or damaged: %w", err)
}
