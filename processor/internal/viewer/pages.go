package viewer

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"distributed-counter/internal/format/pairs"
)

// A store has a viewer's likes in the order of their videos, and a list is in the order of time. So a page takes a scan
// of them all, which keeps only the best ones so far. For a long list, such a scan also keeps the following pages.
const (
	longList  = 5000   // likes of one viewer
	readAhead = 20_000 // likes; it exceeds a page, plus the closed videos that a page leaves out
	keptLists = 2      // in one partition
)

func newestFirst(a, b pairs.Liked) int {
	return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Video, b.Video))
}

// excerpt is the beginning of what follows a cursor in a viewer's list.
type excerpt struct {
	after *pairs.Liked // nil at the start of the list
	likes []pairs.Liked
	more  bool
}

// scan returns an excerpt of n likes, for which it holds twice as many. It gives up after the given number of rows.
func (v *view) scan(q *pairs.Query, n, rows int) (e excerpt, finished bool, err error) {
	e.after = q.After
	cut := func() {
		slices.SortFunc(e.likes, newestFirst)
		if len(e.likes) > n {
			e.likes, e.more = e.likes[:n], true
		}
	}
	err = v.store.Likes(q.Viewer, "", func(r pairs.Row) bool {
		l := pairs.Liked{Video: r.Video, At: r.At}
		if (e.after == nil || newestFirst(*e.after, l) < 0) && (!e.more || newestFirst(l, e.likes[n-1]) < 0) {
			if e.likes = append(e.likes, l); len(e.likes) == 2*n {
				cut()
			}
		}
		rows--
		return rows >= 0
	})
	cut()
	return e, rows >= 0, err
}

// pageOf returns the page of a query, and reports whether the excerpt is enough for that.
func (v *view) pageOf(e *excerpt, q *pairs.Query) (page []pairs.Liked, more, enough bool) {
	if e == nil || e.after != nil && (q.After == nil || newestFirst(*q.After, *e.after) < 0) {
		return nil, false, false
	}
	rest := e.likes
	if q.After != nil {
		i, found := slices.BinarySearchFunc(rest, *q.After, newestFirst)
		rest = rest[i:]
		if found {
			rest = rest[1:]
		}
	}
	page, erasure := []pairs.Liked{}, v.erasing.Of(q.Viewer)
	for _, l := range rest {
		switch {
		case erasure.Takes(l.At): // and so it takes all that follow
			return page, false, true
		case v.isClosed(l.Video):
		case len(page) == q.Limit:
			return page, true, true
		default:
			page = append(page, l)
		}
	}
	return page, false, !e.more
}

// page returns a page of a viewer's likes, and whether another one follows.
func (v *view) page(ctx context.Context, q *pairs.Query) ([]pairs.Liked, bool, error) {
	if e := v.erasing.Of(q.Viewer); e != nil && !e.Liked {
		return []pairs.Liked{}, false, nil
	}
	if page, more, enough := v.pageOf(v.lists.of(q.Viewer), q); enough {
		return page, more, nil
	}
	e, finished, err := v.scan(q, q.Limit+1+len(v.closed), longList)
	if err == nil && !finished {
		return v.longPage(ctx, q)
	}
	page, more, _ := v.pageOf(&e, q)
	return page, more, err
}

// longPage is like page. A partition scans one long list at a time, which bounds the memory and spares the CPU.
func (v *view) longPage(ctx context.Context, q *pairs.Query) ([]pairs.Liked, bool, error) {
	ctx, cancel := context.WithTimeout(ctx, pairs.ReadWait)
	defer cancel()
	select {
	case v.lists.turn <- struct{}{}:
		defer func() { <-v.lists.turn }()
	case <-ctx.Done():
		return nil, false, ctx.Err()
	}
	if page, more, enough := v.pageOf(v.lists.of(q.Viewer), q); enough {
		return page, more, nil
	}
	kept := v.lists.begin(q.Viewer)
	e, _, err := v.scan(q, readAhead, math.MaxInt)
	if err != nil {
		return nil, false, err
	}
	e.likes = slices.Clone(e.likes) // without the second half
	kept.excerpt.Store(&e)
	page, more, _ := v.pageOf(&e, q)
	return page, more, nil
}

// longLists keeps excerpts of a partition's long lists, until their viewers' rows change.
// It is safe for concurrent use.
type longLists struct {
	turn chan struct{} // full during a scan

	mu   sync.Mutex
	kept []*keptList // the oldest first
}

type keptList struct {
	viewer  string
	excerpt atomic.Pointer[excerpt] // nil until the scan has ended
}

func newLongLists() *longLists { return &longLists{turn: make(chan struct{}, 1)} }

// of returns the excerpt of a viewer, or nil.
func (l *longLists) of(viewer string) *excerpt {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, k := range l.kept {
		if k.viewer == viewer {
			return k.excerpt.Load()
		}
	}
	return nil
}

// begin returns the place for the result of a scan. It comes before the scan, so that a change meanwhile discards it.
func (l *longLists) begin(viewer string) *keptList {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.kept = slices.DeleteFunc(l.kept, func(k *keptList) bool { return k.viewer == viewer })
	if len(l.kept) == keptLists {
		l.kept = slices.Delete(l.kept, 0, 1)
	}
	l.kept = append(l.kept, &keptList{viewer: viewer})
	return l.kept[len(l.kept)-1]
}

// forget takes rows that the store has just got.
func (l *longLists) forget(changed []pairs.Row) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.kept = slices.DeleteFunc(l.kept, func(k *keptList) bool {
		return slices.ContainsFunc(changed, func(r pairs.Row) bool { return r.Viewer == k.viewer })
	})
}
