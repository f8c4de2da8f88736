//go:build cgo

package pairstore

/*
#include <stdlib.h>
#include <string.h>
#include "rocksdb/c.h"

// No value of a row fills a slot, so one that is cut off does not parse.
typedef struct { unsigned char length, data[31]; } slot;

// multi_get looks up n sorted keys, which follow each other in keys. It returns the first error, or NULL.
static char* multi_get(void* db, void* options, void* family, size_t n, const char* keys, const size_t* lengths,
		slot* slots) {
	const char** starts = malloc(n * sizeof *starts);
	rocksdb_pinnableslice_t** values = calloc(n, sizeof *values);
	char **errors = calloc(n, sizeof *errors), *first = NULL;
	if (!starts || !values || !errors) abort();
	for (size_t i = 0; i < n; keys += lengths[i++]) starts[i] = keys;
	rocksdb_batched_multi_get_cf(db, options, family, n, starts, lengths, values, errors, 1);
	for (size_t i = 0; i < n; i++) {
		if (values[i]) {
			size_t length;
			const char* data = rocksdb_pinnableslice_value(values[i], &length);
			slots[i].length = length < sizeof slots->data ? length : sizeof slots->data;
			memcpy(slots[i].data, data, slots[i].length);
			rocksdb_pinnableslice_destroy(values[i]);
		}
		if (first) free(errors[i]); else first = errors[i];
	}
	free(starts), free(values), free(errors);
	return first;
}
*/
import "C"

import (
	"bytes"
	"errors"
	"reflect"
	"unsafe"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/processor/state"
)

// slot has the value of a row, which is empty if the row does not exist.
type slot C.slot

func (s *slot) bytes() []byte { return unsafe.Slice((*byte)(&s.data[0]), s.length) }

// multiGet returns the values of sorted keys, of which there is at least one. It uses RocksDB's batched MultiGet, which
// reads each filter and block once for neighboring keys. grocksdb 1.7 has only the one that does a Get for each key.
func multiGet(db *state.DB, o *grocksdb.ReadOptions, keys [][]byte) ([]slot, error) {
	lengths, slots := make([]C.size_t, len(keys)), make([]slot, len(keys))
	for i, key := range keys {
		lengths[i] = C.size_t(len(key))
	}
	failure := C.multi_get(handle(db.DB), handle(o), handle(db.Family), C.size_t(len(keys)),
		(*C.char)(unsafe.Pointer(&bytes.Join(keys, nil)[0])), &lengths[0], (*C.slot)(&slots[0]))
	if failure != nil {
		defer C.free(unsafe.Pointer(failure))
		return nil, state.Classify(errors.New(C.GoString(failure)))
	}
	return slots, nil
}

// handle returns the C object that an object of grocksdb wraps. All supported versions keep it in the field c.
func handle(wrapper any) unsafe.Pointer {
	return reflect.ValueOf(wrapper).Elem().FieldByName("c").UnsafePointer()
}
