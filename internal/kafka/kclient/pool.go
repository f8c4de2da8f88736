package kclient

import (
	"math/bits"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// ReuseRecords makes a client reuse the structs of fetched records, once [kgo.Record.Recycle] was called for all of a
// batch. Keys and values stay valid. A struct is four times as large as a like, and is full of pointers, so allocating
// and collecting them would take a fifth of a busy reader's time.
func ReuseRecords() kgo.Opt { return kgo.WithPools(new(recordPool)) }

// recordPool has a pool for each size class. The garbage collector empties them, so a burst's memory is not kept.
type recordPool [bits.UintSize << classBits]sync.Pool

// classBits is how many bits of a size count after its highest one. So a slice is at most a quarter too large.
const classBits = 2

// classOf returns the smallest size class for n records, and its capacity.
func classOf(n int) (class, capacity int) {
	shift := max(bits.Len(uint(n))-1-classBits, 0)
	steps := (n + 1<<shift - 1) >> shift
	return shift<<classBits + steps, steps << shift
}

// GetRecords implements [kgo.PoolRecords].
func (p *recordPool) GetRecords(n int) []kgo.Record {
	class, capacity := classOf(n)
	if records, ok := p[class].Get().(*[]kgo.Record); ok {
		return *records
	}
	return make([]kgo.Record, capacity)
}

// PutRecords implements [kgo.PoolRecords].
func (p *recordPool) PutRecords(records []kgo.Record) {
	class, _ := classOf(cap(records))
	p[class].Put(&records)
}
