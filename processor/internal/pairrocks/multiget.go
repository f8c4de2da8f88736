//go:build cgo

package pairrocks

/*
#include <stdlib.h>
#include <string.h>
#include "rocksdb/c.h"

// No value of a row fills a slot, so one that is cut off does not parse.
typedef struct { unsigned char length, data[31]; } slot;

// A place says where the key of a row lies among all keys. Its first bytes decide most comparisons.
typedef struct { uint64_t first; uint32_t from, to, row; } place;

// multi_get looks up the keys at n sorted places. It returns the first error, or NULL.
static char* multi_get(void* db, void* options, void* family, size_t n, const char* keys, const place* places,
		slot* slots) {
	size_t* lengths = malloc(n * sizeof *lengths);
	const char** starts = malloc(n * sizeof *starts);
	rocksdb_pinnableslice_t** values = calloc(n, sizeof *values);
	char **errors = calloc(n, sizeof *errors), *first = NULL;
	if (!lengths || !starts || !values || !errors) abort();
	for (size_t i = 0; i < n; i++) starts[i] = keys + places[i].from, lengths[i] = places[i].to - places[i].from;
	rocksdb_batched_multi_get_cf(db, options, family, n, starts, lengths, values, errors, 1);
	for (size_t i = 0; i < n; i++) {
		slots[i].length = 0;
		if (values[i]) {
			size_t length;
			const char* data = rocksdb_pinnableslice_value(values[i], &length);
			slots[i].length = length < sizeof slots->data ? length : sizeof slots->data;
			memcpy(slots[i].data, data, slots[i].length);
			rocksdb_pinnableslice_destroy(values[i]);
		}
		if (first) free(errors[i]); else first = errors[i];
	}
	free(lengths), free(starts), free(values), free(errors);
	return first;
}
*/
import "C"

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"reflect"
	"slices"
	"sync"
	"unsafe"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/loan"
	"distributed-counter/processor/internal/rocks"
)

// slot has the value of a row, which is empty if the row does not exist.
type slot C.slot

func (s *slot) bytes() []byte { return unsafe.Slice((*byte)(&s.data[0]), s.length) }

// rowKeys has the keys of some rows. Its slices are reused, and hold no pointers for the collector to follow.
type rowKeys struct {
	all    []byte
	places []C.place
	values []slot // beside places, after multiGet
}

var keyPool = sync.Pool{New: func() any { return new(rowKeys) }}

// keysOf returns the keys of rows. The caller releases them.
func keysOf(rows []pairs.Row) *rowKeys {
	k := keyPool.Get().(*rowKeys)
	k.all, k.places = k.all[:0], k.places[:0]
	for i, r := range rows {
		from := len(k.all)
		k.all = appendKey(k.all, r)
		var first [8]byte
		copy(first[:], k.all[from:])
		k.places = append(k.places, C.place{
			first: C.uint64_t(binary.BigEndian.Uint64(first[:])),
			from:  C.uint32_t(from), to: C.uint32_t(len(k.all)), row: C.uint32_t(i),
		})
	}
	return k
}

// drop removes the places of some keys.
func (k *rowKeys) drop(unwanted func(key []byte) bool) {
	k.places = slices.DeleteFunc(k.places, func(p C.place) bool { return unwanted(k.at(p)) })
}

// sort puts the places in ascending order of their keys, and equal keys in the order of their rows. RocksDB finds and
// inserts sorted keys faster, since neighbors share blocks and cache lines.
func (k *rowKeys) sort() {
	slices.SortFunc(k.places, func(a, b C.place) int {
		if a.first != b.first {
			return cmp.Compare(a.first, b.first)
		}
		return cmp.Or(bytes.Compare(k.at(a), k.at(b)), cmp.Compare(a.row, b.row))
	})
}

func (k *rowKeys) at(p C.place) []byte { return k.all[p.from:p.to] }

func (k *rowKeys) release() {
	loan.End(k.all)
	loan.Clear(k.values)
	keyPool.Put(k)
}

// multiGet reads the values of the sorted keys, of which there is at least one. It uses RocksDB's batched MultiGet,
// which reads each filter and block once for neighboring keys. grocksdb 1.7 has only the one that does a Get for each
// key.
func (k *rowKeys) multiGet(db *rocks.DB, o *grocksdb.ReadOptions) error {
	n := len(k.places)
	k.values = slices.Grow(k.values[:0], n)[:n]
	failure := C.multi_get(handle(db.DB), handle(o), handle(db.Family), C.size_t(n),
		(*C.char)(unsafe.Pointer(&k.all[0])), &k.places[0], (*C.slot)(&k.values[0]))
	if failure != nil {
		defer C.free(unsafe.Pointer(failure))
		return rocks.Classify(errors.New(C.GoString(failure)))
	}
	return nil
}

// handle returns the C object that an object of grocksdb wraps. All supported versions keep it in the field c.
func handle(wrapper any) unsafe.Pointer {
	return reflect.ValueOf(wrapper).Elem().FieldByName("c").UnsafePointer()
}
