package folder

import (
	"bufio"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/klauspost/compress/gzip"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/atomicfile"
	"distributed-counter/internal/kv"
)

const bufferBytes = 256 << 10

// writer makes a function an io.Writer.
type writer func([]byte) (int, error)

func (w writer) Write(p []byte) (int, error) { return w(p) }

// errEmpty says that a store has no state, without which its other rows mean nothing.
var errEmpty = errors.New("the gateway has not saved anything yet")

// write writes a copy of a store, and returns the number of its rows, the state included. After an error, the copy
// lacks its checksum.
func write(w writer, s kv.Rows) (rows int, err error) {
	buffered := bufio.NewWriterSize(w, bufferBytes)
	text, _ := gzip.NewWriterLevel(buffered, gzip.BestSpeed) // the level is valid
	var line []byte
	failed := errEmpty
	err = s.Scan([]byte{kv.StateKey}, []byte{kv.HistoryKey + 1}, func(key, value []byte) {
		if key[0] == kv.StateKey {
			_, failed = fmt.Fprintf(text, "%s%d\n", header, began(value))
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

// began returns when the history of a state was begun, in Unix milliseconds, or 0 if that is not known.
func began(state []byte) int64 {
	var saved struct {
		History history.State `json:"history"`
	}
	_ = json.Unmarshal(state, &saved) // a state that this version cannot read is copied all the same
	return saved.History.Began
}

// saveReplaced saves the history that a restore replaces. The operator has asked for that, so it is no warning.
func (f *Folder) saveReplaced(s Store) error {
	path, err := f.saveCopy(s)
	if path != "" {
		f.cfg.Log.Info("saved the history that the restore replaces: you need the file only to undo the restore",
			"file", path)
	}
	return err
}

// SaveCopy implements [kv.Store].
func (f *Folder) SaveCopy() (path string, err error) { return f.saveCopy(f) }

// saveCopy writes a copy to the folder set-aside, unless the history is empty.
func (f *Folder) saveCopy(s Store) (string, error) {
	return f.saveCopyAs(s, f.nextCopy(), 1)
}

// nextCopy returns the path for a copy that is made now.
func (f *Folder) nextCopy() string {
	return filepath.Join(f.cfg.Dir, kv.SetAside(time.Now())+".history.gz")
}

// saveCopyAs writes a copy and returns its path, unless the history has fewer rows than leastRows.
func (f *Folder) saveCopyAs(s Store, path string, leastRows int) (string, error) {
	file, err := atomicfile.Create(filepath.Join(f.cfg.Dir, "history-copy"), 0o600) // the folder of path may be missing
	if err != nil {
		return "", fmt.Errorf("set the history aside: %w", err)
	}
	defer file.Discard()
	file.Target = path
	rows, err := write(func(p []byte) (int, error) {
		if err := f.fits(int64(len(p))); err != nil {
			return 0, err
		}
		return file.Write(p)
	}, s)
	if errors.Is(err, errEmpty) || err == nil && rows-1 < leastRows {
		return "", nil
	}
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o755)
	}
	if err == nil {
		err = file.Commit()
	}
	if err != nil {
		return "", fmt.Errorf("set the history aside: %w", err)
	}
	return path, nil
}
