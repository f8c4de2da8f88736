//go:build checkloans

package loan

import (
	"bytes"
	"slices"
	"unsafe"
)

// junk is no valid UTF-8 when repeated, so it passes for no id.
const junk = 0xcc

// End overwrites a buffer that is about to be reused.
func End(p []byte) {
	for i := range p {
		p[i] = junk
	}
}

// Clear is like [End] for other elements than bytes, which it sets to zero.
func Clear[T any](s []T) { clear(s) }

// During returns a function that lends copies of its arguments to use, each for the time of the call.
func During(use func(key, value []byte)) func(key, value []byte) {
	var both []byte
	return func(key, value []byte) {
		both = append(append(both[:0], key...), value...)
		use(both[:len(key):len(key)], slices.Clip(both[len(key):]))
		End(both)
	}
}

// A Book lends copies of memory that cannot be overwritten, because its owner still needs it, or because it belongs to
// a library. The zero Book is ready to use. It is not safe for concurrent use.
type Book struct{ ends []func() }

// End overwrites all that was lent since the last call.
func (b *Book) End() {
	for _, end := range b.ends {
		end()
	}
	b.ends = nil
}

// Bytes lends p until [Book.End].
func (b *Book) Bytes(p []byte) []byte {
	p = bytes.Clone(p)
	b.ends = append(b.ends, func() { End(p) })
	return p
}

// String lends s until [Book.End].
func (b *Book) String(s string) string {
	return unsafe.String(unsafe.SliceData(b.Bytes([]byte(s))), len(s))
}

// Structs lends structs until [Book.End], which sets them to zero. What their fields point to stays as it is.
func Structs[T any](b *Book, all []*T) []*T {
	copies := make([]T, len(all))
	lent := slices.Clone(all)
	for i, original := range all {
		copies[i] = *original
		lent[i] = &copies[i]
	}
	b.ends = append(b.ends, func() { clear(copies) })
	return lent
}
