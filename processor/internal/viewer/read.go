package viewer

import (
	"bufio"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

const (
	// staleAfter is the age at which an answer is stale. An idle task learns once a second that it is current.
	staleAfter = 5 * time.Second
	// limitLingers is how long reads still name an hourly limit after its hour, for a like that came just before.
	limitLingers = time.Minute
	// maxQuery bounds a query, in bytes. JSON may take six bytes for one of an id.
	maxQuery = pairs.MaxCheck*(6*likes.MaxVideoID+3) + 4<<10
	// idleTimeout ends an upgraded connection without queries.
	idleTimeout = 2 * time.Minute
)

// ServeHTTP answers a [pairs.Query].
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, code, err := s.readRequest(w, r)
	s.reads.WithLabelValues(strconv.Itoa(code)).Inc()
	w.Header().Set("Cache-Control", "no-store")
	if err != nil {
		http.Error(w, err.Error(), code)
		return
	}
	if r.Header.Get("Upgrade") == pairs.ReadLines {
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			s.serveLines(r.Context(), conn, answer)
			return
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(answer) // it fails only if the gateway has gone
}

// serveLines speaks [pairs.ReadLines], from the first answer until the connection ends.
func (s *Service) serveLines(ctx context.Context, conn net.Conn, first pairs.Answer) {
	defer conn.Close()
	const upgraded = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " +
		pairs.ReadLines + "\r\n\r\n"
	queries := bufio.NewScanner(conn)
	queries.Buffer(nil, maxQuery)
	for out := first.AppendLine([]byte(upgraded), http.StatusOK); ; {
		_ = conn.SetDeadline(time.Now().Add(idleTimeout)) // if it fails, so does the write
		if _, err := conn.Write(out); err != nil || !queries.Scan() {
			return
		}
		answer, code := pairs.Answer{}, http.StatusBadRequest
		if q, err := pairs.ParseQueryLine(queries.Bytes()); err == nil {
			answer, code, _ = s.read(ctx, &q) // gateways go by the status alone
		}
		s.reads.WithLabelValues(strconv.Itoa(code)).Inc()
		out = answer.AppendLine(out[:0], code)
	}
}

func (s *Service) readRequest(w http.ResponseWriter, r *http.Request) (a pairs.Answer, code int, err error) {
	// Digests have the same length, so the comparison does not even show that of the secret.
	got, want := sha256.Sum256([]byte(r.Header.Get("Authorization"))), sha256.Sum256([]byte("Bearer "+s.secret))
	if s.secret != "" && subtle.ConstantTimeCompare(got[:], want[:]) != 1 {
		return a, http.StatusUnauthorized, errors.New("give gateways and processors the same COUNTER_VIEWERS_SECRET")
	}
	var q pairs.Query
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxQuery)).Decode(&q); err != nil {
		return a, http.StatusBadRequest, fmt.Errorf("read the query: %w", err)
	}
	return s.read(r.Context(), &q)
}

func (s *Service) read(ctx context.Context, q *pairs.Query) (a pairs.Answer, code int, err error) {
	if err := checkQuery(q); err != nil {
		return a, http.StatusBadRequest, err
	}
	v, code, err := s.await(ctx, q)
	if err != nil {
		return a, code, err
	}
	// If the view has been replaced meanwhile by that of a restore, the store may have had a part of a transaction.
	if a, err = v.answer(ctx, q); err == nil && s.view(q.Partition).restoring() {
		err = errRestoring
	}
	if err != nil {
		return pairs.Answer{}, http.StatusServiceUnavailable, err
	}
	return a, http.StatusOK, nil
}

func checkQuery(q *pairs.Query) error {
	if len(q.Videos) > pairs.MaxCheck || len(q.Videos) == 0 && (q.Limit < 1 || q.Limit > pairs.MaxCheck) {
		return fmt.Errorf("a query has 1 to %d videos, or such a limit", pairs.MaxCheck)
	}
	for _, video := range q.Videos {
		if err := likes.CheckVideoID([]byte(video)); err != nil {
			return err
		}
	}
	return pairs.CheckViewer(q.Viewer)
}

var errRestoring = errors.New("the pairs of this partition are being restored")

func (v *view) restoring() bool { return v != nil && v.store == nil }

// lost reports whether an intent that was stored before the given time is known to be lost. An offset that is used
// again shows that only until a new intent has it.
func (v *view) lost(offset int64, stored time.Time) bool {
	return v.losses.Skipped(offset) || offset >= v.next && v.asOf.After(stored) && v.losses.Reused(offset)
}

// await returns a view that can answer a query, or else a status and the reason.
func (s *Service) await(ctx context.Context, q *pairs.Query) (*view, int, error) {
	for began := time.Now(); ; {
		v := s.view(q.Partition)
		switch {
		case v == nil:
			return nil, http.StatusMisdirectedRequest, errors.New("this processor does not lead the partition")
		case v.restoring():
			return nil, http.StatusServiceUnavailable, errRestoring
		case !strings.HasPrefix(v.topic, q.Topic):
			return nil, http.StatusConflict, errors.New("this processor reads another topic of intents")
		case pairs.Owner(q.Viewer, v.owners) != q.Partition:
			return nil, http.StatusMisdirectedRequest, errors.New("another partition has this viewer")
		case v.lost(q.Next-1, began):
			return nil, http.StatusGone, errors.New("the write was lost in Kafka")
		case v.next >= q.Next:
			return v, http.StatusOK, nil
		}
		select {
		case <-v.replaced:
		case <-ctx.Done():
			return nil, http.StatusServiceUnavailable, ctx.Err()
		case <-time.After(pairs.ReadWait - time.Since(began)):
			return nil, http.StatusServiceUnavailable, errors.New("the write has not been applied yet")
		}
	}
}

func (v *view) answer(ctx context.Context, q *pairs.Query) (a pairs.Answer, err error) {
	a = pairs.Answer{AsOf: max(v.asOf.UnixMilli(), 0), Stale: time.Since(v.asOf) > staleAfter}
	if len(q.Videos) == 0 {
		a.Likes, a.More, err = v.page(ctx, q)
	} else {
		a.Likes, err = v.check(q)
	}
	if err == nil && q.Next > 0 && (len(q.Videos) == 0 || len(a.Likes) < len(q.Videos)) {
		a.Limit, err = v.limit(q.Viewer)
	}
	if err != nil {
		return pairs.Answer{}, fmt.Errorf("read the store of pairs: %w", err)
	}
	return a, nil
}

// check returns those of a query's videos that the viewer likes.
func (v *view) check(q *pairs.Query) ([]pairs.Liked, error) {
	rows := make([]pairs.Row, len(q.Videos))
	for i, video := range q.Videos {
		rows[i] = pairs.Row{Viewer: q.Viewer, Video: video}
	}
	if err := v.store.Lookup(rows); err != nil {
		return nil, err
	}
	liked, erasure := []pairs.Liked{}, v.erasing.Of(q.Viewer)
	for _, r := range rows {
		if r.Exists && !v.isClosed(r.Video) && !erasure.Takes(r.At) {
			liked = append(liked, pairs.Liked{Video: r.Video, At: r.At})
		}
	}
	return liked, nil
}

// isClosed reports whether the store may still have likes of an erased video.
func (v *view) isClosed(video string) bool {
	return slices.Contains(v.closed, pairs.Closed{Video: video})
}

// limit returns the limit that a viewer has reached, or nil.
func (v *view) limit(viewer string) (*pairs.Limit, error) {
	tally := []pairs.Row{{Viewer: viewer}}
	if err := v.store.Lookup(tally); err != nil {
		return nil, err
	}
	l := v.limits.Reached(tally[0])
	if l != nil && l.Until > 0 && time.Since(time.UnixMilli(l.Until)) > limitLingers {
		return nil, nil
	}
	return l, nil
}
