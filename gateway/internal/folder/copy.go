package folder

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
)

const (
	bufferBytes = 256 << 10
	// patience is how long a client may take for one buffer. Meanwhile, the store keeps the files of that moment.
	patience = 2 * time.Minute
)

// writer makes a function an io.Writer.
type writer func([]byte) (int, error)

func (w writer) Write(p []byte) (int, error) { return w(p) }

// errEmpty says that a store has no state, without which its other rows mean nothing.
var errEmpty = errors.New("the gateway has not saved anything yet")

// write writes a copy of a store, and returns the number of its rows, the state included. After an error, the copy
// lacks its checksum.
func write(w writer, s Store) (rows int, err error) {
	buffered := bufio.NewWriterSize(w, bufferBytes)
	text, _ := gzip.NewWriterLevel(buffered, gzip.BestSpeed) // the level is valid
	var line []byte
	failed := errEmpty
	err = s.Scan([]byte{kv.StateKey}, []byte{kv.HistoryKey + 1}, func(key, value []byte) {
		if key[0] == kv.StateKey {
			var state struct {
				History history.State `json:"history"`
			}
			_ = json.Unmarshal(value, &state) // a state that this version cannot read is copied all the same
			_, failed = fmt.Fprintf(text, "%s%d\n", header, state.History.Began)
		}
		if failed == nil {
			rows++
			line = append(hex.AppendEncode(line[:0], key), '\t')
			line = append(hex.AppendEncode(line, value), '\n')
			_, failed = text.Write(line)
		}
	})
	if err := cmp.Or(err, failed); err != nil {
		return rows, err
	}
	return rows, cmp.Or(text.Close(), buffered.Flush())
}

func (f *Folder) setAside(s Store) error {
	file, err := os.CreateTemp(f.cfg.Dir, "history-*.part")
	if err != nil {
		return fmt.Errorf("set the history aside: %w", err)
	}
	defer func() {
		_ = file.Close()
		_ = os.Remove(file.Name())
	}()
	rows, err := write(func(p []byte) (int, error) {
		if err := f.fits(int64(len(p))); err != nil {
			return 0, err
		}
		return file.Write(p)
	}, s)
	if errors.Is(err, errEmpty) || err == nil && rows == 1 {
		return nil
	}
	path := filepath.Join(f.cfg.Dir, kv.SetAside(time.Now())+".history.gz")
	if err == nil {
		err = errors.Join(file.Sync(), file.Close(), os.MkdirAll(filepath.Dir(path), 0o755))
	}
	if err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		return fmt.Errorf("set the history aside: %w", err)
	}
	f.cfg.Log.Warn("the history was set aside: if it belongs to this fleet, move the file to COUNTER_GATEWAY_DIR/"+
		restoreName+", and restart the gateway; otherwise you may delete it", "file", path)
	return nil
}

// ServeHTTP answers with a copy. It sends the rows as it reads them, so it needs no space on the disk.
// Only this machine may ask, because a copy lists all videos, and the admin port has no keys.
func (f *Folder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if from, _ := netip.ParseAddrPort(r.RemoteAddr); !from.Addr().IsLoopback() {
		http.Error(w, "the history is served only on loopback", http.StatusForbidden)
		return
	}
	answer := http.NewResponseController(w)
	defer f.interruptAtClose(answer)()
	w.Header().Set("Content-Type", "application/gzip")
	begun := false
	send := func(p []byte) (int, error) {
		answer.SetWriteDeadline(time.Now().Add(patience))
		if f.open.Load() == nil { // after the deadline, which may have replaced that of Close
			return 0, errNotOpen
		}
		begun = true
		return w.Write(p)
	}
	err := f.with(func(s Store) error {
		_, err := write(send, s)
		return err
	})
	switch {
	case err == nil:
	case begun:
		f.cfg.Log.Warn("a copy of the history was cut off", "err", err)
		panic(http.ErrAbortHandler) // so that the client does not take it for whole
	default:
		http.Error(w, "cannot copy the history: "+err.Error(), http.StatusServiceUnavailable)
	}
}

// interruptAtClose keeps a client that does not read from holding up [Folder.Close], until the result is called.
func (f *Folder) interruptAtClose(answer *http.ResponseController) (stop func()) {
	done := make(chan struct{})
	go func() {
		select {
		case <-f.closing:
			answer.SetWriteDeadline(time.Now())
			<-done
		case <-done:
		}
	}()
	return func() { done <- struct{}{} }
}
