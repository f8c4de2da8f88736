package followers

import (
	"time"

	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// expiredEvent names the videos that a follower has lost, because their tickets have expired.
const expiredEvent = "ticket_expired"

// Expired is the payload of the event ticket_expired.
type Expired struct {
	Videos []likes.VideoID `json:"videos"`
}

// planExpiry sets the timer for the first ticket to expire. The caller holds f.mu.
func (f *Follower) planExpiry() {
	if f.expires != nil {
		f.expires.Stop()
		f.expires = nil
	}
	var first int64
	for _, s := range f.seats {
		if s.expiry != 0 && (first == 0 || s.expiry < first) {
			first = s.expiry
		}
	}
	if first != 0 {
		f.expires = time.AfterFunc(time.Until(time.Unix(first, 0)), f.expire)
	}
}

// expire gives up the seats whose tickets have expired, and tells the client.
func (f *Follower) expire() {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now().Unix()
	var kept []*seat // not in place: the caller of move may be reading the old list
	var expired Expired
	f.hub.mu.Lock()
	for _, s := range f.seats {
		if s.expiry == 0 || now < s.expiry {
			kept = append(kept, s)
			continue
		}
		f.exit(s)
		expired.Videos = append(expired.Videos, likes.VideoID(s.room.key.name))
	}
	f.hub.mu.Unlock()
	f.seats = kept
	f.planExpiry()
	if expired.Videos != nil {
		// It has no key, since it must not replace the news of other videos.
		f.write(&Event{name: expiredEvent, data: func() []byte { return respond.Encode(expired) }})
	}
}
