// Package historycopy fetches a copy of a gateway's history, and puts one into a gateway's folder. It does the work of
// curl and cp, which the container images lack. The format of a copy belongs to gateway/internal/folder.
package historycopy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/counter/internal/outfile"
	"distributed-counter/internal/format/backfill"
)

const (
	restoreName  = "restore.history.gz" // a gateway restores this file at its start
	databaseName = "counts"             // the folder in which a gateway keeps its history
)

// besideDatabase is what a gateway's folder may hold before the gateway has created its database.
var besideDatabase = []string{restoreName, backfill.FileName, "set-aside", "lost+found"}

// Fetch writes a copy of the history to w. It asks the gateway on this machine that has this admin address.
func Fetch(ctx context.Context, adminAddr string, w io.Writer) error {
	host, port, err := net.SplitHostPort(adminAddr)
	if err != nil || port == "0" {
		return errors.New("the gateway's admin port is unknown: set COUNTER_ADMIN_ADDR to that of the gateway")
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	url := "http://" + net.JoinHostPort(host, port) + "/history?unmeasured" // check notices a copy that is cut off
	response, err := get(ctx, url, nil)
	// A gateway serves only clients on loopback. If it listens on a private address of this machine, the system takes
	// that address for the client too, unless the client asks for another.
	if err == nil && response.StatusCode == http.StatusForbidden {
		_ = response.Body.Close()
		response, err = get(ctx, url, loopbackFor(host))
		if err != nil {
			return fmt.Errorf("the gateway serves its history only to its own machine: run the command there, or in its pod: %w", err)
		}
	}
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

// get sends a request from a local address, or from any if that is nil. It ignores HTTP_PROXY, because a gateway serves
// its copy only to its own machine.
func get(ctx context.Context, url string, from net.Addr) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	dialer := net.Dialer{LocalAddr: from, Timeout: 10 * time.Second}
	client := http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}}
	return client.Do(request)
}

// loopbackFor returns the loopback address from which a host on this machine can be reached.
func loopbackFor(host string) net.Addr {
	if strings.Contains(host, ":") {
		return &net.TCPAddr{IP: net.IPv6loopback}
	}
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}
}

// Save is like [Fetch], but writes a file, which is replaced only by a whole copy, and as package outfile says.
func Save(ctx context.Context, adminAddr, path string, options ...outfile.Option) error {
	file, err := kind.Create(path, 0o600, options...)
	if err != nil {
		return err
	}
	return write(file, func() error { return Fetch(ctx, adminAddr, file) })
}

// Place puts a copy where the gateway with this folder looks for one at its start, and returns that path. A copy that
// is not whole changes nothing.
func Place(ctx context.Context, r io.Reader, folder string, options ...outfile.Option) (path string, err error) {
	file, err := kind.CreateForService(filepath.Join(folder, restoreName), options...)
	if err != nil {
		return "", err
	}
	return file.Path, write(file, func() error { return check(ctx, io.TeeReader(r, file)) })
}

// Doubt returns why no gateway may ever look for a copy in a folder, or "". A gateway's folder has a database, or is
// still empty, as a new volume is.
func Doubt(folder string) string {
	if HasDatabase(folder) {
		return ""
	}
	entries, _ := os.ReadDir(folder) // Place reports a folder that cannot be used
	// The gateway's lock stays if an operator renames a damaged database. The database itself has such a lock too.
	has := func(prefix string) bool {
		return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasPrefix(e.Name(), prefix) })
	}
	if has("LOCK") && !has("MANIFEST-") {
		return ""
	}
	doubt := ""
	for _, entry := range entries {
		inner := filepath.Join(folder, entry.Name())
		if HasDatabase(inner) {
			return folder + " is not a gateway's folder, but " + inner + " is"
		}
		if !slices.Contains(besideDatabase, entry.Name()) {
			doubt = folder + " has other files, and no gateway has used it"
		}
	}
	return doubt
}

// HasDatabase reports whether a gateway has used a folder.
func HasDatabase(folder string) bool {
	info, err := os.Stat(filepath.Join(folder, databaseName))
	return err == nil && info.IsDir()
}

// write gives a file its name, if fill succeeds.
func write(file *outfile.File, fill func() error) error {
	defer file.Discard()
	if err := fill(); err != nil {
		return err
	}
	return file.Commit()
}

func check(ctx context.Context, r io.Reader) error {
	_, err := Check(ctx, r)
	return err
}
