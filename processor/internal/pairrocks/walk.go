//go:build cgo

package pairrocks

/*
#include <string.h>
#include "rocksdb/c.h"

// No id fills key and no value fills value, so one that is cut off does not parse.
typedef struct { unsigned short key_length, value_length; char key[260], value[32]; } entry;

static unsigned short copy(char* to, size_t room, const char* from, size_t length) {
	if (length > room) length = room;
	memcpy(to, from, length);
	return length;
}

// take copies up to n rows from an iterator, without the first bytes of their keys, and returns how many.
static size_t take(void* it, size_t skip, entry* entries, size_t n) {
	size_t i = 0, length;
	for (; i < n && rocksdb_iter_valid(it); i++, rocksdb_iter_next(it)) {
		entry* e = &entries[i];
		const char* data = rocksdb_iter_key(it, &length);
		e->key_length = copy(e->key, sizeof e->key, data + skip, length > skip ? length - skip : 0);
		data = rocksdb_iter_value(it, &length);
		e->value_length = copy(e->value, sizeof e->value, data, length);
	}
	return i;
}
*/
import "C"

import (
	"sync"
	"unsafe"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/rocks"
)

type entries [64]C.entry

var entryPool = sync.Pool{New: func() any { return new(entries) }}

// walkLikes passes the rest of an iterator's rows to see, until that returns false. Their keys must begin with the
// viewer's id, which has the given length. It takes them in batches, since calls into C cost more than the iterator.
func walkLikes(it *grocksdb.Iterator, viewer string, prefix int, see func(pairs.Row) bool) error {
	batch := entryPool.Get().(*entries)
	defer entryPool.Put(batch)
	for c, n := handle(it), len(batch); n == len(batch); {
		n = int(C.take(c, C.size_t(prefix), &batch[0], C.size_t(len(batch))))
		for i := range n {
			e := &batch[i]
			r, err := parsePair(viewer, bytesOf(&e.key[0], e.key_length), bytesOf(&e.value[0], e.value_length))
			if err != nil || !see(r) {
				return err
			}
		}
	}
	return rocks.Classify(it.Err())
}

func bytesOf(first *C.char, n C.ushort) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(first)), n)
}
