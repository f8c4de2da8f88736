package clients

import (
	"math"
	"slices"
)

// scanLimit is the length up to which a queue is searched linearly. A longer queue has an
// index. The queue of a client that keeps reading stays below this length.
const scanLimit = 32

// Outbox is the queue of messages for a client. A new message replaces a queued message with the same
// key, and takes its place in the queue. The zero value is an empty queue without allocated memory.
type Outbox[M any] struct {
	items []item[M]
	size  int            // bytes in items
	taken int            // number of items taken since index was made, less those put first
	index map[string]int // for each key, its position in items plus o.taken; nil until items outgrows scanLimit
}

type item[M any] struct {
	message M
	key     string // "": the message is never replaced
	size    int
}

// Put queues a message of so many bytes, and reports whether the limits of the roster left room for it.
func (o *Outbox[M]) Put(r *Roster, m M, key string, size int) bool {
	i, growth := o.find(key), size
	if i >= 0 {
		growth -= o.items[i].size
	}
	if growth > 0 && o.size+growth > r.queueBytes() || i < 0 && len(o.items) >= r.limits.Queue {
		return false
	}
	o.size += growth
	r.Queued.Add(int64(growth))
	if i >= 0 {
		o.items[i] = item[M]{m, key, size}
		r.Coalesced.Add(1)
		return true
	}
	o.items = append(o.items, item[M]{m, key, size})
	o.note(key)
	return true
}

// PutFirst queues a small message without a key before all others, whatever the limits of the roster.
func (o *Outbox[M]) PutFirst(r *Roster, m M, size int) {
	o.items = slices.Insert(o.items, 0, item[M]{m, "", size})
	o.size += size
	o.taken-- // every other item has moved back by one
	r.Queued.Add(int64(size))
}

// find returns the index of the message with this key, or -1.
func (o *Outbox[M]) find(key string) int {
	if key == "" {
		return -1
	}
	if o.index != nil {
		if i, ok := o.index[key]; ok {
			return i - o.taken
		}
		return -1
	}
	for i, it := range o.items {
		if it.key == key {
			return i
		}
	}
	return -1
}

// note adds the last item to the index. It creates the index when the queue grows beyond scanLimit.
func (o *Outbox[M]) note(key string) {
	if o.index == nil {
		if len(o.items) <= scanLimit {
			return
		}
		o.index, o.taken = make(map[string]int, 2*scanLimit), 0
		for i, it := range o.items {
			if it.key != "" {
				o.index[it.key] = i
			}
		}
		return
	}
	if key != "" {
		o.index[key] = len(o.items) - 1 + o.taken
	}
}

// Take removes the first message, and further ones as long as their bytes together stay within the limit. The bytes
// count as queued until the caller subtracts them from Roster.Queued.
func (o *Outbox[M]) Take(limit int) []M {
	return o.TakePackets(limit, math.MaxInt, func(M) int { return 1 })
}

// TakePackets is like Take, and also keeps the packets of the messages within maxPackets. The function packetsOf
// returns the number of a message's packets.
func (o *Outbox[M]) TakePackets(limit, maxPackets int, packetsOf func(M) int) []M {
	var batch []M
	size, packets := 0, 0
	for _, it := range o.items {
		packets += packetsOf(it.message)
		if len(batch) > 0 && (size+it.size > limit || packets > maxPackets) {
			break
		}
		batch = append(batch, it.message)
		size += it.size
		delete(o.index, it.key)
	}
	n := len(batch)
	if n == len(o.items) {
		*o = Outbox[M]{}
		return batch
	}
	clear(o.items[:n])
	o.items, o.size, o.taken = o.items[n:], o.size-size, o.taken+n
	return batch
}

// Discard empties the queue.
func (o *Outbox[M]) Discard(r *Roster) {
	r.Queued.Add(-int64(o.size))
	*o = Outbox[M]{}
}

// Empty reports whether nothing is queued.
func (o *Outbox[M]) Empty() bool { return len(o.items) == 0 }
