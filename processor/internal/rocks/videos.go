//go:build cgo

package rocks

import (
	"bytes"
	"fmt"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Videos implements [window.Table]. The ids should be in ascending order. If most of a store's videos
// are requested, Videos moves an iterator from key to key, because such a step costs much less than a
// look-up. Otherwise it looks up each id. To choose between the two ways, Videos counts the steps that
// the iterator needs to reach each id, and switches to look-ups for a while if there are too many steps.
func (r *rocksStore) Videos(ids []string, videos []window.Video) error {
	if r.db == nil {
		return fmt.Errorf("read videos: %w", state.ErrClosed)
	}
	w := walk{store: r, pause: minPause}
	if len(ids) <= minPause {
		w.resting = len(ids) // look up each id: there are too few ids to find out whether stepping is faster
	}
	defer w.close()
	for i, id := range ids {
		if i > 0 && id <= ids[i-1] { // an id that is out of order is still found, but needs a new seek
			w.stands = false
		}
		r.key = state.AppendVideoKey(r.key[:0], id)
		var err error
		if videos[i], err = w.video(id, r.key); err != nil {
			return fmt.Errorf("read videos: %w", err)
		}
	}
	return nil
}

// walk finds keys of a store in ascending order. It steps from key to key as long as
// that is faster than looking up each key.
type walk struct {
	store  *rocksStore
	it     *grocksdb.Iterator // nil until the first seek
	stands bool               // whether the iterator is positioned at the field key
	key    []byte             // in C's memory; nil after the last key
	// If maxSteps steps do not reach a key, the walk stops stepping for a while and looks up each
	// video instead. Such a period is called a pause. The field pause is the number of look-ups in
	// the next pause. The field resting is the number of look-ups that are left in the current pause.
	pause, resting int
}

const (
	// maxSteps is the number of steps that together cost about as much as one look-up.
	maxSteps = 8
	// A failed attempt to reach a key by steps costs as much as two or three look-ups.
	// Each failure doubles the pause, up to maxPause, so that such attempts become rare.
	minPause, maxPause = 16, 512
)

// video reads the value of a key. The key must not be less than the key of
// the previous call, unless the field stands was set to false.
func (w *walk) video(id string, key []byte) (window.Video, error) {
	if w.resting > 0 {
		w.resting--
		return w.store.video(id, key)
	}
	if !w.stands {
		if err := w.seek(key); err != nil {
			return window.Video{}, err
		}
	}
	n := 0
	for ; w.key != nil && bytes.Compare(w.key, key) < 0; n++ {
		if n == maxSteps {
			w.stands, w.resting = false, w.pause
			w.pause = min(maxPause, 2*w.pause)
			return w.store.video(id, key)
		}
		w.it.Next()
		if err := w.load(); err != nil {
			return window.Video{}, err
		}
	}
	if !bytes.Equal(w.key, key) {
		return state.ParseVideo(id, nil)
	}
	if n > 0 {
		w.pause = minPause // stepping reached the key, so reset the length of the next pause
	}
	return state.ParseVideo(id, w.it.Value().Data())
}

func (w *walk) seek(key []byte) error {
	if w.it == nil {
		w.it = w.store.db.NewIterator(w.store.shared.read)
	}
	w.it.Seek(key)
	w.stands = true
	return w.load()
}

func (w *walk) load() error {
	w.key = nil
	if !w.it.Valid() {
		return Classify(w.it.Err())
	}
	w.key = w.it.Key().Data()
	return nil
}

func (w *walk) close() {
	if w.it != nil {
		w.it.Close()
	}
}

// video looks up a key.
func (r *rocksStore) video(id string, key []byte) (window.Video, error) {
	found, err := r.db.GetPinned(r.shared.read, key)
	if err != nil {
		return window.Video{}, Classify(err)
	}
	if !found.Exists() {
		return state.ParseVideo(id, nil)
	}
	defer found.Destroy()
	return state.ParseVideo(id, found.Data())
}

// List implements [state.Store].
func (r *rocksStore) List(after string, limit int) ([]window.Value, error) {
	if r.db == nil {
		return nil, fmt.Errorf("list videos: %w", state.ErrClosed)
	}
	w := walk{store: r}
	defer w.close()
	var list []window.Value
	err := w.seek(append(state.AppendVideoKey(nil, after), 0))
	for err == nil && len(list) < limit && len(w.key) > 0 && w.key[0] == state.TagVideo {
		if list, err = state.AppendListed(list, w.key, w.it.Value().Data()); err == nil {
			w.it.Next()
			err = w.load()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("list videos: %w", err)
	}
	return list, nil
}
