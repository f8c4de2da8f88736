// Package folder adds copies of the history to a gateway's store: it serves one for a backup, sets one aside before
// the feed begins a new history, and restores one that an operator has put into the folder.
//
// A copy is text, compressed with gzip, whose checksum guards it. It has the store's rows as of one moment: the
// feed's state, and then the history. It has no counts, since those come from Kafka.
//
//	counter-history  1  when the history was begun, in Unix milliseconds
//	key in hex  value in hex
package folder

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
)

const (
	header      = "counter-history\t1\t"
	restoreName = "restore.history.gz"
)

// Store is the database in a folder. Its Scan must list the rows of one moment, in the order of their keys, and its
// Close must save them.
type Store interface {
	kv.Store
	kv.Scanner
	io.Closer
}

// Config configures a Folder. All fields but Capacity are required.
type Config struct {
	Dir      string
	Open     func() (Store, error) // opens and locks the store in Dir
	Log      *slog.Logger
	Capacity kv.Capacity
}

// Folder is an open COUNTER_GATEWAY_DIR. It implements [kv.Folder] and [kv.Keeper].
type Folder struct {
	Store
	cfg Config
}

// Open opens a folder, after it has restored the copy that waits there, if any. It logs a failure of the restore, and
// leaves the file.
func Open(cfg Config) (*Folder, error) {
	f, path := &Folder{cfg: cfg}, filepath.Join(cfg.Dir, restoreName)
	if _, err := os.Stat(path); err == nil {
		if err := f.restore(path); err != nil {
			cfg.Log.Error("cannot restore the history", "file", path, "err", err)
		} else {
			cfg.Log.Info("restored the history", "file", path)
		}
	}
	var err error
	if f.Store, err = cfg.Open(); err != nil {
		return nil, err
	}
	parts, _ := fs.Glob(os.DirFS(cfg.Dir), "history-*.part") // left by a crash; the pattern is valid
	for _, name := range parts {
		_ = os.Remove(filepath.Join(cfg.Dir, name))
	}
	return f, nil
}

// Capacity implements [kv.Folder].
func (f *Folder) Capacity() kv.Capacity { return f.cfg.Capacity }

// restore replaces the store with a copy, and deletes the file once the rows are on the disk.
func (f *Folder) restore(path string) error {
	state, err := read(path, func([]kv.Row) error { return nil }) // a damaged file must change nothing
	if err != nil {
		return err
	}
	err = f.use(func() error {
		if err := f.SetAside(); err != nil {
			return err
		}
		if err := f.Clear(nil, []byte{kv.EndOfKeys}); err != nil {
			return err
		}
		if _, err := read(path, f.Write); err != nil {
			return err
		}
		return f.Write([]kv.Row{{Key: []byte{kv.StateKey}, Value: state}})
	})
	if err != nil {
		return err
	}
	return f.use(func() error { // Close writes nothing to a full disk, so look at what has arrived
		if saved, err := f.Get([]byte{kv.StateKey}); string(saved) != string(state) {
			return cmp.Or(err, errors.New("the disk has not taken it"))
		}
		return os.Remove(path)
	})
}

// use opens the store for one function.
func (f *Folder) use(work func() error) (err error) {
	if f.Store, err = f.cfg.Open(); err != nil {
		return err
	}
	return errors.Join(work(), f.Close())
}

// read passes the history's rows in a copy to a function, and returns the state to be saved with them.
func read(path string, use func([]kv.Row) error) (state []byte, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		return nil, fmt.Errorf("the file is not a copy of a history, compressed with gzip: %w", err)
	}
	lines := bufio.NewScanner(text)
	if lines.Buffer(nil, 1<<30); !lines.Scan() || !strings.HasPrefix(lines.Text(), header) {
		return nil, errors.New("the file is not a copy of a history, or a newer version has written it")
	}
	var rows []kv.Row
	for lines.Scan() {
		k, v, _ := strings.Cut(lines.Text(), "\t")
		key, keyErr := hex.DecodeString(k)
		value, valueErr := hex.DecodeString(v)
		switch {
		case keyErr != nil || valueErr != nil || len(key) == 0 || key[0] > kv.HistoryKey:
			return nil, errors.New("the file is damaged")
		case key[0] == kv.StateKey:
			state = value
		default:
			rows = append(rows, kv.Row{Key: key, Value: value})
		}
		if len(rows) == kv.MaxUnsaved {
			if err := use(rows); err != nil {
				return nil, err
			}
			rows = nil
		}
	}
	var fields map[string]json.RawMessage
	if err := cmp.Or(lines.Err(), json.Unmarshal(state, &fields)); err != nil {
		return nil, fmt.Errorf("the file is damaged: %w", err)
	}
	// Under this name, the topics tell the feed that the history is wanted, and that the counts are missing.
	if topics, is := fields["topics"]; is {
		fields["restored"] = topics
		delete(fields, "topics")
	}
	state, err = json.Marshal(fields)
	return state, cmp.Or(err, use(rows))
}

// write writes a copy to a new file in the folder, and returns it with the number of its rows, the state included.
// The caller closes and removes the file, unless there is an error.
func (f *Folder) write() (file *os.File, rows int, err error) {
	if file, err = os.CreateTemp(f.cfg.Dir, "history-*.part"); err != nil {
		return nil, 0, err
	}
	buffered := bufio.NewWriter(file)
	text, _ := gzip.NewWriterLevel(buffered, gzip.BestSpeed) // the level is valid; Close returns any error of a write
	err = f.Scan([]byte{kv.StateKey}, []byte{kv.HistoryKey + 1}, func(key, value []byte) {
		if rows++; rows == 1 {
			var state struct {
				History history.State `json:"history"`
			}
			_ = json.Unmarshal(value, &state) // a state that this version cannot read is copied all the same
			fmt.Fprintf(text, "%s%d\n", header, state.History.Began)
		}
		fmt.Fprintf(text, "%x\t%x\n", key, value)
	})
	if err = cmp.Or(err, text.Close(), buffered.Flush()); err != nil {
		discard(file)
	}
	return file, rows, err
}

func discard(file *os.File) {
	_ = file.Close()
	_ = os.Remove(file.Name())
}

// SetAside implements [kv.Keeper]. An empty history leaves no file.
func (f *Folder) SetAside() error {
	path := filepath.Join(f.cfg.Dir, kv.SetAside(time.Now())+".history.gz")
	file, rows, err := f.write()
	if err == nil {
		defer discard(file)
		if rows <= 1 {
			return nil
		}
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

// ServeHTTP answers with a copy. It makes a file first, so that a slow client does not hold up the store.
// Only this machine may ask, because a copy lists all videos, and the admin port has no keys.
func (f *Folder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if from, _ := netip.ParseAddrPort(r.RemoteAddr); !from.Addr().IsLoopback() {
		http.Error(w, "the history is served only on loopback", http.StatusForbidden)
		return
	}
	file, rows, err := f.write()
	if err == nil {
		defer discard(file)
		if rows == 0 {
			err = errors.New("the gateway has not read from Kafka yet")
		}
	}
	if err != nil {
		http.Error(w, "cannot copy the history: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/gzip")
	http.ServeContent(w, r, "", time.Time{}, file)
}
