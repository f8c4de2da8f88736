package api

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/erasures"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/rawjson"
	"distributed-counter/likes"
)

// Size limits of a request to erase videos.
const (
	maxErased      = 1000    // videos
	maxErasureBody = 1 << 20 // bytes; enough for maxErased of the longest ids, even if JSON escapes every byte
)

var (
	erasureForm        = fmt.Sprintf(`: send {"videos":["cat",…]} with 1 to %d ids; nothing is erased`, maxErased)
	errErasureTooLarge = respond.NewError(http.StatusRequestEntityTooLarge,
		fmt.Sprintf("an erasure has at most %d videos and %d bytes: send several", maxErased, maxErasureBody))
)

// serveErasure stores a request to erase videos, and answers 202 once it is durable. The eraser carries it out.
func (a *API) serveErasure(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", private)
	caller, err := a.writer(r, a.access.verifier)
	if err != nil {
		return err
	}
	if err := a.access.verifier.PermitErasure(caller); err != nil {
		return err
	}
	videos, err := readErasure(w, r)
	if err != nil {
		return err
	}
	if err := a.storeErasure(r, videos); err != nil {
		return erasureUnavailable(err, a.erasures.cfg.Topic)
	}
	respond.WriteJSON(w, r, http.StatusAccepted, map[string]int{"accepted": len(videos)})
	return nil
}

// readErasure returns the videos of a request's body. They need not be on the list of videos, which they have left.
func readErasure(w http.ResponseWriter, r *http.Request) (videos []string, err error) {
	var body []byte
	if r.Body != nil {
		body, err = io.ReadAll(http.MaxBytesReader(w, r.Body, maxErasureBody))
	}
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, errErasureTooLarge
	}
	if err == nil {
		videos, err = parseErasure(body)
	}
	switch {
	case err != nil:
		return nil, respond.NewError(http.StatusBadRequest, err.Error()+erasureForm)
	case len(videos) == 0:
		return nil, respond.NewError(http.StatusBadRequest, "the body names no video"+erasureForm)
	case len(videos) > maxErased:
		return nil, errErasureTooLarge
	}
	return videos, nil
}

func parseErasure(body []byte) (videos []string, err error) {
	if body, err = decodeJSON(body); err != nil {
		return nil, err
	}
	err = rawjson.Members(body, func(name, value []byte) error {
		if string(name) != "videos" {
			return fmt.Errorf("the body has the unknown member %.40q", name)
		}
		return rawjson.Elements(value, func(i int, value []byte) error {
			id, err := rawjson.StringOrInteger(value)
			if err == nil {
				err = likes.CheckVideoID(id)
			}
			if err != nil {
				return fmt.Errorf("the video at index %d: %w", i, err)
			}
			videos = append(videos, string(id))
			return nil
		})
	})
	return videos, err
}

// storeErasure returns nil once a request is durable. Unlike [API.produce], it leaves the metrics of likes alone.
func (a *API) storeErasure(r *http.Request, videos []string) error {
	p, err := a.erasures.open()
	if err != nil {
		return err
	}
	if !a.erasures.inFlight.TryAcquire(1) {
		return kgo.ErrMaxBuffered
	}
	defer a.erasures.inFlight.Release(1)
	record := &kgo.Record{Topic: p.cfg.Topic}
	record.Key, record.Value = erasures.Request(videos)
	if failed := p.send(r.Context(), []*kgo.Record{record}); len(failed) > 0 {
		return failed[0].err
	}
	return nil
}

// erasureUnavailable returns the 503 for an error of [API.storeErasure].
func erasureUnavailable(err error, topic string) error {
	const again = "send the request again"
	detail := "Kafka did not confirm the request, which may or may not be stored: " + again
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		detail = "the topic for erasures does not exist: start the worker `counter eraser`, which creates it; " +
			"if that is running, `counter status` says why it cannot; then " + again
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		detail = "the API may not write to the topic " + topic + ": grant its Kafka user Write on it, " +
			"and run the worker `counter eraser`; then " + again
	}
	return fmt.Errorf("%w: %w", respond.NewError(http.StatusServiceUnavailable, detail), err)
}
