package folder

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"distributed-counter/internal/kv"
)

const (
	// mostUnflushed is about how much a store takes before the free space shows it.
	mostUnflushed = 64 << 20
	logEvery      = 10 * time.Second
	refusedEnding = ".refused"
)

// restore replaces the store with the copy that waits in the folder, and deletes the file once the rows are on the
// disk. It only logs a file that it cannot read, and renames it if its content is at fault. It fails if another attempt
// may succeed.
func (f *Folder) restore() error {
	path := filepath.Join(f.cfg.Dir, restoreName)
	file, err := os.Stat(path)
	if err != nil {
		return nil
	}
	f.cfg.Log.Info("checking a copy of the history", "file", path)
	c := checked{path: path, bytes: file.Size()}
	c.state, err = read(path, func(rows []kv.Row) error {
		c.rows += len(rows)
		return nil
	})
	if err != nil {
		if !errors.As(err, new(*os.PathError)) && os.Rename(path, path+refusedEnding) == nil {
			path += refusedEnding
		}
		f.cfg.Log.Error("cannot restore the history", "file", path, "err", err)
		return nil
	}
	err = f.use(func(s Store) error { return f.replace(s, c) })
	if err == nil {
		err = f.use(c.verify)
	}
	if err != nil {
		return fmt.Errorf("cannot restore the history in %s: %w", path, err)
	}
	f.cfg.Log.Info("restored the history", "file", path)
	f.forgetSince(time.UnixMilli(began(c.state)))
	if err := os.Remove(path); err != nil {
		f.cfg.Log.Error("delete the restored copy, or the next start restores it again", "err", err)
	}
	return nil
}

// checked is a copy that has been read to its end.
type checked struct {
	path  string
	bytes int64
	rows  int
	state []byte
}

// verify looks at what has arrived, since Close writes nothing to a full disk.
func (c checked) verify(s Store) error {
	if saved, err := s.Get([]byte{kv.StateKey}); !bytes.Equal(saved, c.state) {
		return cmp.Or(err, errors.New("the disk has not taken it"))
	}
	return nil
}

// use opens the store for one function.
func (f *Folder) use(work func(Store) error) error {
	s, err := f.cfg.Open()
	if err != nil {
		return err
	}
	return errors.Join(work(s), s.Close())
}

// replace sets the history of a store aside, and writes the rows of a copy, the state last.
func (f *Folder) replace(s Store, c checked) error {
	margin := min(2*c.bytes, mostUnflushed)
	if err := f.fits(c.bytes + margin); err != nil { // the rows take about as much as the file
		return err
	}
	if err := f.saveReplaced(s); err != nil {
		return err
	}
	if err := s.Clear(nil, []byte{kv.EndOfKeys}); err != nil {
		return err
	}
	written, logged := 0, time.Now()
	_, err := read(c.path, func(rows []kv.Row) error {
		if time.Since(logged) >= logEvery {
			logged = time.Now()
			f.cfg.Log.Info("restoring the history", "percent", 100*written/max(c.rows, 1))
		}
		if err := f.fits(margin); err != nil {
			return err
		}
		written += len(rows)
		return s.Write(rows)
	})
	if err != nil {
		return errors.Join(err, s.Clear(nil, []byte{kv.EndOfKeys})) // gives the space back
	}
	return s.Write([]kv.Row{{Key: []byte{kv.StateKey}, Value: c.state}})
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
	lines := bufio.NewReader(kv.LimitLines(text)) // a Scanner would search a long line anew after each read
	line, err := lines.ReadSlice('\n')
	if errors.As(err, new(*os.PathError)) {
		return nil, err
	}
	if !bytes.HasPrefix(line, []byte(header)) {
		return nil, errors.New("the file is not a copy of a history, or a newer version has written it")
	}
	var rows []kv.Row
	for {
		line, err := lines.ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("the file is damaged: %w", err)
		}
		if line == "" {
			break
		}
		k, v, _ := strings.Cut(strings.TrimRight(line, "\r\n"), "\t")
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
	if err := json.Unmarshal(state, &fields); err != nil {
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
