//go:build cgo

package rocks

/*
#include <stdlib.h>

#ifdef __GLIBC__
#include <malloc.h>
static void map_from(int bytes) { mallopt(M_MMAP_THRESHOLD, bytes); }
static void most_heaps(int n) { mallopt(M_ARENA_MAX, n); }
static void give_back(void) { malloc_trim(0); }
#else
static void map_from(int bytes) {}
static void most_heaps(int n) {}
static void give_back(void) {}
#endif
*/
import "C"

import (
	"runtime"
	"time"

	"distributed-counter/processor/internal/every"
)

// Go calls RocksDB from any thread. The GNU C library gives each thread one of up to eight
// heaps per core. Freed memory stays in its heap, so threads that use another heap cannot
// reuse it. So a processor allows only one heap per core, and the following constant limits
// their growth further.
const (
	// mapFrom is a threshold in bytes. An allocation of at least this size is mapped separately, and returns to the
	// kernel when it is freed. Examples are the blocks of a memtable, and read-ahead buffers. The value equals the
	// library's default, but must be set explicitly. Otherwise the library raises the threshold whenever a larger
	// mapping is freed.
	mapFrom = 128 << 10
)

// keepSmall periodically returns to the kernel the memory that RocksDB has freed. It does so until the given
// channel is closed. It has an effect only with the GNU C library. It overrides the environment variables
// MALLOC_MMAP_THRESHOLD_ and MALLOC_ARENA_MAX.
func keepSmall(stop <-chan struct{}) {
	C.map_from(mapFrom)
	C.most_heaps(C.int(runtime.GOMAXPROCS(0)))
	go func() {
		tick := time.NewTicker(every.HeapTrim)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				C.give_back()
			case <-stop:
				return
			}
		}
	}()
}
