package counts

import (
	"fmt"
	"slices"
	"strings"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

const (
	// manyRows is the number of rows from which on it pays to read them in order.
	manyRows = 2000
	// slowRows is the number of rows from which on reading them takes so long that the writer should not wait.
	slowRows = 200
)

// complete adds the row of a video to its values, if they are partial. The caller holds the shard's lock.
func (t *table) complete(id likes.VideoID, v *values, get getter) error {
	if !v.partial {
		return nil
	}
	row, err := get(t.disk, []byte(id))
	if err != nil {
		return err
	}
	saved, err := parseRow(row)
	if err != nil {
		return kv.ReadError(fmt.Errorf("counts of video %q: %w", id, err))
	}
	if saved.empty() && !v.empty() {
		t.videos.Add(1)
	}
	v.inherit(&saved)
	return nil
}

// completeEach reorders some videos, and completes them. It returns how many of the first ones are complete.
func (t *table) completeEach(videos []unsavedVideo) (int, error) {
	get := kv.Store.Get
	if len(videos) >= manyRows {
		slices.SortFunc(videos, func(a, b unsavedVideo) int { return strings.Compare(string(a.id), string(b.id)) })
		get = kv.Store.GetNext
	}
	for i, v := range videos {
		s := t.shard(v.hash)
		s.mu.Lock()
		err := t.complete(v.id, v.values, get)
		s.mu.Unlock()
		if err != nil {
			return i, err
		}
	}
	return len(videos), nil
}

// completeAll completes all partial values.
func (t *table) completeAll() error {
	t.endReadAhead()
	n, err := t.completeEach(t.unsaved[t.whole:])
	t.whole += n
	return err
}

// readAhead begins to complete the partial values in the background, if they are many. It reports whether that is
// still under way. More come meanwhile, so it goes on in rounds, as long as each is at most half of the one before.
func (t *table) readAhead() bool {
	if t.ahead != nil {
		select {
		case <-t.ahead.done:
			t.endReadAhead()
		default:
			return true
		}
	}
	left := len(t.unsaved) - t.whole
	if left < slowRows || t.lastAhead > 0 && left > t.lastAhead/2 {
		return false
	}
	a := &readAhead{videos: slices.Clone(t.unsaved[t.whole:]), done: make(chan struct{})}
	t.ahead = a
	t.lastAhead = left
	go func() {
		defer close(a.done)
		a.whole, _ = t.completeEach(a.videos) // completeAll meets the error again
	}()
	return true
}

// readAhead is a goroutine that completes a copy of the unsaved videos after the first [table.whole].
type readAhead struct {
	done   chan struct{} // the other fields belong to the goroutine until it is closed
	videos []unsavedVideo
	whole  int // so many of the first videos are complete
}

// endReadAhead waits for the goroutine of [table.readAhead], if there is one, and takes its result.
func (t *table) endReadAhead() {
	if a := t.ahead; a != nil {
		<-a.done
		copy(t.unsaved[t.whole:], a.videos)
		t.whole, t.ahead = t.whole+a.whole, nil
	}
}
