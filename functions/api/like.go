// This file stores a like. It checks the request, produces one record to Kafka, and answers 200 only when Kafka has
// confirmed that record. The API keeps no counts, so any instance can take any like, and a crash loses none that got a
// 200.

package api

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/semaphore"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/trace"
	"distributed-counter/likes"
)

// serveLike stores a like (for POST) or an unlike (for DELETE), and answers 200 once it is durable.
// All checks come before the record is produced, so that a refused like is never stored.
func (a *API) serveLike(w http.ResponseWriter, r *http.Request, escapedID string) error {
	caller, err := a.writer(r, a.access.verifier)
	if err != nil {
		return err
	}
	if err := a.access.verifier.PermitWrite(caller, r.Method == http.MethodPost); err != nil {
		return err
	}
	id, err := parseID(escapedID)
	if err != nil {
		return err
	}
	key, err := requestKey(r.Header)
	if err != nil {
		return err
	}
	if err := checkLikeBody(w, r); err != nil {
		return err
	}
	video := []byte(id)
	if err := a.admit(r, caller, auth.Like, video); err != nil {
		return err
	}
	count := int64(1)
	if r.Method == http.MethodDelete {
		count = -1
	}
	record := a.producer.newRecord(video, key, count)
	failed, err := a.produce(r, a.producer, a.inFlight, []*kgo.Record{record})
	if err != nil {
		return err
	}
	if len(failed) > 0 {
		return unavailable(failed[0].err, key != nil)
	}
	w.Header().Set("Cache-Control", "no-store")
	respond.WriteJSON(w, r, http.StatusOK, likeAnswer{id})
	return nil
}

// likeAnswer is the body of a 200 for one like.
type likeAnswer struct {
	Video likes.VideoID `json:"new video"`
}

// produce produces the records, and returns a failure for each record that Kafka has not confirmed.
// If it returns an error, it has produced nothing.
func (a *API) produce(
	r *http.Request, p *producer, room *semaphore.Weighted, records []*kgo.Record,
) ([]failure, error) {
	n := len(records)
	if !room.TryAcquire(int64(n)) {
		a.count(0, slices.Repeat([]string{"busy"}, n), 0)
		return nil, respond.NewError(http.StatusTooManyRequests,
			fmt.Sprintf("the API is busy; more than %d likes would wait for Kafka: send this again in a second",
				p.cfg.InFlight))
	}
	defer room.Release(int64(n))
	a.metrics.inFlight.Add(float64(n))
	defer a.metrics.inFlight.Sub(float64(n))
	begin := time.Now()
	var span *trace.Span
	if p == a.producer { // the trace of an intent ends here, since VIEWER passes on only sums
		span = a.traceLike(r, records[0])
	}
	failed := p.send(r.Context(), records)
	if len(failed) > 0 {
		span.Fail(failed[0].err)
	}
	span.End()
	var causes []string
	for _, f := range failed {
		causes = append(causes, causeLabel(f.err))
	}
	took := time.Since(begin)
	if len(failed) > 0 && errors.Is(failed[0].err, errOutage) {
		took = 0
	}
	a.count(n-len(failed), causes, took)
	return failed, nil
}

// Outcome is what became of the likes of one request.
type Outcome struct {
	Stored int
	Causes []string      // for each like that Kafka did not confirm, the reason; see causeLabel
	Took   time.Duration // time until all likes were confirmed or had failed; 0 if they were refused at once
}

func (a *API) count(stored int, causes []string, took time.Duration) {
	for _, cause := range causes {
		a.metrics.unstored.WithLabelValues(cause).Inc()
	}
	if a.answered != nil {
		a.answered(Outcome{stored, causes, took})
	}
}

func parseID(escaped string) (likes.VideoID, error) {
	text, err := url.PathUnescape(escaped)
	if err != nil {
		return "", respond.NewError(http.StatusBadRequest, "the video id is not percent-encoded (RFC 3986)")
	}
	id, err := likes.ParseAddressableID([]byte(text))
	switch {
	case errors.Is(err, likes.ErrDots):
		return "", respond.NewError(http.StatusBadRequest, err.Error()+": give the video another id")
	case err != nil:
		return "", respond.NewError(http.StatusBadRequest,
			fmt.Sprintf("%s: send 1 to %d bytes of UTF-8 without control characters, percent-encoded", err, likes.MaxVideoID))
	}
	return id, nil
}
