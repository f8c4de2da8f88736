// This file has the rules for hearts: repeated anonymous likes, which a visitor sends as a batch. A ticket of the kind
// [auth.HeartsAndSee] takes the place of the server key.

package api

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

const (
	// maxHearts bounds the hearts of one request, and so makes a limit on requests a limit on hearts.
	maxHearts = 50
	// maxHeartsBody bounds what a stranger's request takes of the memory for batches, in bytes.
	maxHeartsBody = 4 << 10
	// heartbeat is the time between the instants at which a server sends hearts to Kafka.
	heartbeat = 100 * time.Millisecond
)

// areHearts reports whether a visitor's batch must be judged as hearts. A visitor who may send no other batch means
// hearts with any ticket, and so learns what is wrong with that ticket.
func areHearts(batch []batchItem, mayBatch bool) bool {
	return slices.ContainsFunc(batch, func(item batchItem) bool {
		return len(item.ticket) > 0 && (!mayBatch || auth.KindOf(string(item.ticket)) == auth.HeartsAndSee)
	})
}

// admitHearts returns an error unless a batch has only hearts, each with its ticket.
func (a *API) admitHearts(r *http.Request, caller auth.Caller, batch []batchItem) error {
	if err := a.admitAll(r, caller, auth.Hearts, batch); err != nil {
		return err
	}
	room := int64(maxHearts)
	for _, item := range batch {
		switch {
		case item.count < 1:
			return respond.NewError(http.StatusBadRequest, "hearts cannot be taken back: send a count of 1 or more")
		case item.count > room:
			return respond.NewError(http.StatusBadRequest,
				fmt.Sprintf("a request has at most %d hearts: send the others in the next one", maxHearts))
		case item.key == nil:
			return respond.NewError(http.StatusBadRequest,
				"hearts need the member 'key', so that a retry counts once: send a new random key with each count")
		}
		room -= item.count
	}
	return nil
}

// gatherHearts waits for the next instant at which hearts go to Kafka. A request to Kafka costs more than the visitor's
// request, and nobody waits for a heart, so all visitors share a few. A Lambda has only one visitor at a time.
func (a *API) gatherHearts() {
	if !a.producer.cfg.Lambda {
		time.Sleep(heartbeat - time.Duration(time.Now().UnixNano())%heartbeat)
	}
}
