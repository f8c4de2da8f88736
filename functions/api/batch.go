package api

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

// Size limits of a batch, which is a request with several likes.
const (
	maxBatch     = 500       // likes
	maxBatchBody = 256 << 10 // bytes; enough for maxBatch likes with the longest ids and keys
	maxBodies    = 64 << 20  // bytes of all batches that one process holds at a time
	firstRead    = 1 << 10   // initial size in bytes of a batch's buffer, which doubles whenever it is full
)

// serveBatch answers 200 once all likes of a batch are durable. If Kafka does not confirm
// some of them, it answers 503 with their indexes. It checks all likes before it sends any of
// them to Kafka.
func (a *API) serveBatch(w http.ResponseWriter, r *http.Request) error {
	caller, err := a.writer(r, a.access.verifier)
	if err != nil {
		return err
	}
	// Without a secret, no ticket is verified, and so none can stand for a key.
	takesHearts := caller.Server == "" && a.access.verifier.Guards(auth.Hearts)
	refusal := a.access.verifier.PermitWrite(caller, false)
	limit := bodyLimit{maxBatchBody, errBatchTooLarge}
	if refusal != nil {
		if !takesHearts {
			return refusal
		}
		limit = bodyLimit{maxHeartsBody, refusal}
	}
	if len(r.Header["Idempotency-Key"]) > 0 || hasMisnamedKey(r.Header) {
		return respond.NewError(http.StatusBadRequest,
			"a batch takes no Idempotency-Key header: give each like a key of its own, in its member 'key'")
	}
	body, err := a.readBatch(w, r, limit)
	defer a.bodies.Release(int64(cap(body)))
	if err != nil {
		return err
	}
	batch, err := parseBatch(body)
	if err != nil {
		return err
	}
	switch most := a.producer.cfg.InFlight; {
	case len(batch) > most:
		err = respond.NewError(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("this server takes at most %d likes at once (COUNTER_API_IN_FLIGHT): send several batches", most))
	case takesHearts && areHearts(batch, refusal == nil):
		if err = a.admitHearts(r, caller, batch); err == nil {
			a.gatherHearts()
		}
	case refusal != nil:
		err = refusal
	default:
		err = a.admitAll(r, caller, auth.Like, batch)
	}
	if err != nil {
		return err
	}
	records := make([]*kgo.Record, len(batch))
	for i := range batch {
		records[i] = a.producer.newRecord(batch[i].video, batch[i].key, batch[i].count)
	}
	failed, err := a.produce(r, a.producer, a.inFlight, records)
	if err != nil {
		return err
	}
	if len(failed) > 0 {
		return unconfirmed(failed, len(batch))
	}
	w.Header().Set("Cache-Control", "no-store")
	respond.WriteJSON(w, r, http.StatusOK, batchAnswer{len(batch)})
	return nil
}

// batchAnswer is the body of a 200 for a batch.
type batchAnswer struct {
	Stored int `json:"stored"`
}

var errBatchTooLarge = respond.NewError(http.StatusRequestEntityTooLarge,
	fmt.Sprintf("a batch has at most %d likes and %d bytes: send several batches", maxBatch, maxBatchBody))

// bodyLimit is the size of the longest body, and the answer to a longer one.
type bodyLimit struct {
	bytes  int64
	beyond error
}

// readBatch returns the body of a batch. It reserves cap(body) bytes in a.bodies,
// even if it returns an error, and the caller must release them. The buffer grows only as the
// body arrives, so that slow clients cannot reserve the memory that other clients need.
func (a *API) readBatch(w http.ResponseWriter, r *http.Request, limit bodyLimit) (body []byte, err error) {
	if r.ContentLength > limit.bytes {
		return nil, limit.beyond
	}
	if r.Body == nil {
		return nil, nil
	}
	from := http.MaxBytesReader(w, r.Body, limit.bytes)
	for err == nil {
		if len(body) == cap(body) {
			more := max(cap(body), firstRead)
			if !a.bodies.TryAcquire(int64(more)) {
				return body, respond.NewError(http.StatusTooManyRequests,
					"too many batches at once: send this one again in a second")
			}
			body = append(make([]byte, 0, cap(body)+more), body...)
		}
		var n int
		n, err = from.Read(body[len(body):cap(body)])
		body = body[:len(body)+n]
	}
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return body, limit.beyond
	case !errors.Is(err, io.EOF):
		return body, respond.NewError(http.StatusBadRequest, "the body ended early: send all of it")
	}
	return body, nil
}

// unconfirmed returns the 503 answer for a batch of n likes in which some likes failed.
func unconfirmed(failed []failure, n int) error {
	const which = "send again those likes whose indexes are in the member 'unconfirmed'"
	cause, remedy := notStored(failed[0].err)
	p := respond.Error{Status: http.StatusServiceUnavailable}
	for _, f := range failed {
		p.Unconfirmed = append(p.Unconfirmed, f.index)
		if other, _ := notStored(f.err); other == "" {
			cause = "" // this like may be stored
		}
	}
	if cause == "" {
		p.Detail = fmt.Sprintf("Kafka did not confirm %d of %d likes: %s; "+
			"a like with an idempotency key is counted once if you send it again within COUNTER_DEDUPE_WINDOW, "+
			"but a like without one may be counted twice",
			len(failed), n, which)
	} else {
		p.Detail = fmt.Sprintf("%s, and %d of %d likes are not stored: %s%s", cause, len(failed), n, remedy, which)
	}
	return fmt.Errorf("%w: %w", p, failed[0].err)
}
