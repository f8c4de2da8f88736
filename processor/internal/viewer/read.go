package viewer

import (
	"bufio"
	"cmp"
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
	if a, err = v.answer(q); err == nil && s.view(q.Partition).restoring() {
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

func (v *view) answer(q *pairs.Query) (pairs.Answer, error) {
	rows, err := v.rows(q)
	if err != nil {
		return pairs.Answer{}, fmt.Errorf("read the store of pairs: %w", err)
	}
	a := pairs.Answer{
		Likes: []pairs.Liked{}, AsOf: max(v.asOf.UnixMilli(), 0), Stale: time.Since(v.asOf) > staleAfter,
	}
	list := len(q.Videos) == 0
	for _, r := range rows {
		liked := pairs.Liked{Video: r.Video, At: r.At}
		closed := slices.Contains(v.closed, pairs.Closed{Video: r.Video}) // a purged video has no pairs
		if r.Exists && !closed && (!list || q.After == nil || newestFirst(*q.After, liked) < 0) {
			a.Likes = append(a.Likes, liked)
		}
	}
	if list {
		slices.SortFunc(a.Likes, newestFirst)
		a.Likes, a.More = a.Likes[:min(len(a.Likes), q.Limit)], len(a.Likes) > q.Limit
	}
	return a, nil
}

func (v *view) rows(q *pairs.Query) ([]pairs.Row, error) {
	if len(q.Videos) == 0 {
		return v.store.Likes(nil, q.Viewer)
	}
	rows := make([]pairs.Row, len(q.Videos))
	for i, video := range q.Videos {
		rows[i] = pairs.Row{Viewer: q.Viewer, Video: video}
	}
	return rows, v.store.Lookup(rows)
}

func newestFirst(a, b pairs.Liked) int {
	return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Video, b.Video))
}
