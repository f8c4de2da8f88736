package auth

import (
	"hash/maphash"
	"strings"
	"sync/atomic"

	"distributed-counter/likes"
)

// ticketCache remembers tickets whose MAC was right. All visitors of a page send the same ones, and 30 MACs would cost
// a third as much as reading 30 totals. A ticket replaces the one in its slot, so the cache stays below 5 MB.
type ticketCache struct {
	seed  maphash.Seed
	slots [1 << 14]atomic.Pointer[signedTicket]
}

// signedTicket is what a ticket with the right MAC says.
type signedTicket struct {
	hash   uint64
	text   string
	video  likes.VideoID
	expiry int64
	grant  *grant
}

func newTicketCache() *ticketCache { return &ticketCache{seed: maphash.MakeSeed()} }

// get returns nil for an unknown ticket. It compares the secret hashes first, so that its time tells nothing of the
// ticket in the slot.
func (c *ticketCache) get(video likes.VideoID, text string) *signedTicket {
	hash := maphash.String(c.seed, text)
	t := c.slots[hash%uint64(len(c.slots))].Load()
	if t == nil || t.hash != hash || t.text != text || t.video != video {
		return nil
	}
	return t
}

// put copies the texts, which may be parts of a long request.
func (c *ticketCache) put(t *signedTicket) {
	t.hash = maphash.String(c.seed, t.text)
	t.text, t.video = strings.Clone(t.text), likes.VideoID(strings.Clone(string(t.video)))
	c.slots[t.hash%uint64(len(c.slots))].Store(t)
}
