package pairfile

import (
	"bytes"
	"encoding/binary"

	"distributed-counter/internal/spool"
)

// countedIDs is the number of videos whose pairs are counted in memory at a time.
const countedIDs = 100_000

// A Tally counts the pairs of each video, on disk if there are many. It must be closed.
type Tally struct {
	counts map[string]int64
	sorter spool.Sorter // by video; the values add up to its pairs
}

// Add counts a pair.
func (t *Tally) Add(video string) error { return t.AddMany(video, 1) }

// AddMany counts n likes, which must not be negative.
func (t *Tally) AddMany(video string, n int64) error {
	if t.counts == nil {
		t.counts = make(map[string]int64)
	}
	t.counts[video] += n
	if len(t.counts) == countedIDs {
		return t.flush()
	}
	return nil
}

func (t *Tally) flush() error {
	defer clear(t.counts)
	for video, n := range t.counts {
		if err := t.sorter.Add([]byte(video), binary.AppendVarint(nil, n)); err != nil {
			return err
		}
	}
	return nil
}

// Each calls see with the number of pairs of every video, in the order of the ids. The id is valid during the call.
func (t *Tally) Each(see func(video []byte, total int64) error) error {
	if err := t.flush(); err != nil {
		return err
	}
	var video []byte
	var total int64
	err := t.sorter.Each(func(key, value []byte) (err error) {
		if total > 0 && !bytes.Equal(key, video) {
			err, total = see(video, total), 0
		}
		n, _ := binary.Varint(value)
		video, total = append(video[:0], key...), total+n
		return err
	})
	if err != nil || total == 0 {
		return err
	}
	return see(video, total)
}

// Close releases the temporary file.
func (t *Tally) Close() { t.sorter.Close() }
