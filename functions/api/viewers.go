package api

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

// intents sends viewers' intents.
type intents struct {
	*side
	written *written // by the producer's present client; guarded by mu
}

// newIntents returns nil if viewers are off.
func newIntents(cfg Config, ofLikes *kafka) *intents {
	if !cfg.Viewers.On {
		return nil
	}
	return &intents{side: newSide(cfg, cfg.Viewers.Intents, ofLikes, &likesLines)}
}

var errViewersOff = respond.NewError(http.StatusNotFound, "viewers are off in this API: set COUNTER_VIEWERS to on")

// serveIntent stores the intent of a request, and answers 202 once it is durable.
func (a *API) serveIntent(w http.ResponseWriter, r *http.Request, segments []string) error {
	w.Header().Set("Cache-Control", private)
	if a.intents == nil {
		return errViewersOff
	}
	intent, err := a.intentOf(r, segments[1:])
	if err != nil {
		return err
	}
	checkBody := checkLikeBody
	if intent.Op == pairs.Erase {
		checkBody = checkErasureBody
	}
	if err := checkBody(w, r); err != nil {
		return err
	}
	receipt, err := a.storeIntent(r, intent)
	if err != nil {
		return err
	}
	answer := []byte(`{"receipt":"` + receipt + `"}`) // a receipt needs no escapes
	respond.WriteBody(w, r, http.StatusAccepted, "application/json; charset=utf-8", answer)
	return nil
}

// storeIntent returns an intent's receipt once it is durable.
func (a *API) storeIntent(r *http.Request, intent pairs.Intent) (string, error) {
	if a.intents == nil {
		return "", errViewersOff
	}
	p, err := a.intents.open()
	if err != nil {
		return "", intentUnavailable(err)
	}
	record := &kgo.Record{Topic: p.cfg.Topic, Key: []byte(intent.Viewer), Value: intent.AppendValue(nil)}
	if intent.ByServer {
		record.Headers = []kgo.RecordHeader{{Key: pairs.ServerHeader}}
	}
	before := a.intents.mark(p)
	failed, err := a.produce(r, p, a.intents.inFlight, []*kgo.Record{record})
	switch {
	case err != nil:
		return "", err
	case len(failed) > 0:
		return "", intentUnavailable(failed[0].err)
	case record.Offset < 0: // a broker may confirm a retry without saying where the first try went
		return "", intentUnavailable(errDeadline)
	}
	receipt, err := before.receipt(r.Context(), record)
	if err != nil {
		return "", intentUnavailable(err)
	}
	return receipt.String(), nil
}

// intentOf returns the intent of a request whose path has the given segments after /viewers, unless the
// caller may not have it.
func (a *API) intentOf(r *http.Request, segments []string) (pairs.Intent, error) {
	verifier := a.access.verifier
	if local := a.access.local(r); local != nil && segments[0] == "me" {
		verifier = local
	}
	caller, err := a.writer(r, verifier)
	if err != nil {
		return pairs.Intent{}, err
	}
	named, err := url.PathUnescape(segments[0])
	if err != nil {
		return pairs.Intent{}, respond.NewError(http.StatusBadRequest,
			"the viewer id is not percent-encoded (RFC 3986)")
	}
	viewer, err := verifier.Viewer(caller, named)
	if err != nil || len(segments) == 1 {
		return pairs.Intent{Op: pairs.Erase, Viewer: viewer}, err
	}
	video, err := parseID(segments[2])
	intent := pairs.Intent{Op: pairs.Unlike, Viewer: viewer, Video: string(video)}
	if err == nil && r.Method == http.MethodPut {
		// Only likes need the list and a ticket: a viewer can always take a like back.
		intent.Op, err = pairs.Like, a.admit(r, caller, auth.Like, []byte(video))
		intent.ByServer = caller.Server != ""
	}
	return intent, err
}

// intentUnavailable returns the 503 for an error of [producer.send]. Whether the intent was stored does not
// matter to the client, since repeating it is safe.
func intentUnavailable(err error) error {
	const again = "send the request again, which is safe"
	detail := "Kafka did not confirm the request: " + again
	switch cause, remedy := notStored(err); {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		detail = "the topic for viewers' intents does not exist: start a processor with COUNTER_VIEWERS=on, " +
			"which creates it; then " + again
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		detail = "the API may not write to the topic for viewers' intents: grant its Kafka user Write on it; then " + again
	case cause != "":
		detail = cause + ": " + remedy + again
	}
	return fmt.Errorf("%w: %w", respond.NewError(http.StatusServiceUnavailable, detail), err)
}
