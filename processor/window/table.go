package window

import "distributed-counter/likes"

// Table is the store as a counter sees it. It holds what has been published of one repartition partition. Its methods
// are called by the goroutine that drives the counter. The table must not change between a call and the use of the
// call's result.
type Table interface {
	// Videos sets videos[i] to the published state of the video ids[i], or to the zero
	// Video if that video has never been published. The ids are unique and
	// ascending; both slices have the same length.
	Videos(ids []string, videos []Video) error
	// Pane returns the published counts of pane p, in ascending order of the ids'
	// bytes. It returns only the ids that are greater than the second argument, 'after'.
	// The pane p must not be older than the last ten published panes. The caller
	// closes the rows.
	Pane(p likes.Pane, after string) Rows
}

// Rows iterates over the counts of one pane, once, from first to last.
type Rows interface {
	// Next advances to the next row. It reports false at the end or after an
	// error.
	Next() bool
	// Row returns the current row. Its ID is valid until the next call of Next
	// or Close.
	Row() Row
	// Close releases the resources of the iterator. If an error has ended the iteration, Close
	// returns it.
	Close() error
}

// Row is the published count of one video in one pane.
type Row struct {
	ID    []byte
	Count Count
	Total int64 // lifetime total, likes minus unlikes, as of the end of the pane
}
