package engineio

// scanLimit is the length up to which a queue is searched linearly. A longer queue has an
// index. The queue of a client that keeps reading stays below this length.
const scanLimit = 32

// outbox is the queue of messages for a client. A new message replaces a queued message with the same
// key, and takes its place in the queue. The zero value is an empty queue without allocated memory.
type outbox struct {
	items []*Message
	size  int            // bytes in items
	taken int            // number of items taken since index was made
	index map[string]int // for each key, its position in items plus o.taken; nil until items outgrows scanLimit
}

// bounds holds the limits of an outbox.
type bounds struct {
	items, bytes int
}

// put queues m. It reports whether m replaced an older message, and whether there was room.
func (o *outbox) put(m *Message, b bounds) (replaced, ok bool) {
	if i := o.find(m.key); i >= 0 {
		grown := o.size + m.size - o.items[i].size
		if grown > b.bytes && m.size > o.items[i].size {
			return false, false
		}
		o.size, o.items[i] = grown, m
		return true, true
	}
	if len(o.items) >= b.items || o.size+m.size > b.bytes {
		return false, false
	}
	o.items = append(o.items, m)
	o.size += m.size
	o.note(m.key)
	return false, true
}

// find returns the index of the message with this key, or -1.
func (o *outbox) find(key string) int {
	if key == "" {
		return -1
	}
	if o.index != nil {
		if i, ok := o.index[key]; ok {
			return i - o.taken
		}
		return -1
	}
	for i, m := range o.items {
		if m.key == key {
			return i
		}
	}
	return -1
}

// note adds the last item to the index. It creates the index when the queue grows beyond scanLimit.
func (o *outbox) note(key string) {
	if o.index == nil {
		if len(o.items) <= scanLimit {
			return
		}
		o.index, o.taken = make(map[string]int, 2*scanLimit), 0
		for i, m := range o.items {
			if m.key != "" {
				o.index[m.key] = i
			}
		}
		return
	}
	if key != "" {
		o.index[key] = len(o.items) - 1 + o.taken
	}
}

// take removes messages from the front of the queue and returns them. It always takes the first message, and
// takes further messages as long as their total size in bytes stays within the given limit. The caller owns the
// result.
func (o *outbox) take(limit int) []*Message {
	n, size := 0, 0
	for n < len(o.items) && (n == 0 || size+o.items[n].size <= limit) {
		size += o.items[n].size
		n++
	}
	batch := o.items[:n:n]
	if n == len(o.items) {
		*o = outbox{}
		return batch
	}
	for _, m := range batch {
		delete(o.index, m.key)
	}
	o.items, o.size, o.taken = o.items[n:], o.size-size, o.taken+n
	return batch
}

func (o *outbox) clear()      { *o = outbox{} }
func (o *outbox) empty() bool { return len(o.items) == 0 }
