package owners

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/internal/format/pairs"
)

const (
	idleTimeout = 30 * time.Second // below that of processors
	maxAnswer   = 1 << 20          // bytes; the longest page has a fifth of that
)

// transport carries queries to processors: by HTTP at first, and then over the connections that they have upgraded
// to [pairs.ReadLines].
type transport struct {
	http   *http.Transport // used without an http.Client, so that the secret follows no redirect
	secret string
	plain  atomic.Bool // a proxy has refused an upgrade

	mu   sync.Mutex
	idle map[string][]*link // by address, the most recently used last
}

// link is an upgraded connection. It carries one query at a time.
type link struct {
	address string
	conn    io.ReadWriteCloser
	answers *bufio.Scanner
	query   []byte
	expiry  *time.Timer // runs while the link is idle
}

func newTransport(cfg Config) *transport {
	return &transport{secret: cfg.Viewers.Secret, idle: make(map[string][]*link), http: &http.Transport{
		DialContext: cfg.Dial, DisableCompression: true, MaxIdleConnsPerHost: MaxReads, IdleConnTimeout: idleTimeout}}
}

// send returns a processor's status and, with 200, its answer.
func (t *transport) send(ctx context.Context, address string, q pairs.Query) (status int, a pairs.Answer, err error) {
	if l := t.take(address); l != nil {
		l.query = q.AppendLine(l.query[:0])
		if status, a, err = t.exchange(ctx, l); err == nil || ctx.Err() != nil {
			return status, a, err
		} // else the link may have died while it was idle
	}
	upgrade := !t.plain.Load()
	resp, err := t.post(ctx, address, q, upgrade)
	if err != nil {
		return 0, a, err
	}
	if conn, is := resp.Body.(io.ReadWriteCloser); is && resp.StatusCode == http.StatusSwitchingProtocols {
		l := &link{address: address, conn: conn, answers: bufio.NewScanner(conn)}
		l.answers.Buffer(nil, maxAnswer)
		return t.exchange(ctx, l)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	switch status = resp.StatusCode; {
	case upgrade && (status == http.StatusForbidden || status == http.StatusBadRequest):
		t.plain.Store(true) // no processor answers a valid query so, but the proxy of a service mesh may
		return t.send(ctx, address, q)
	case err == nil && status == http.StatusOK:
		err = json.Unmarshal(body, &a)
	}
	return status, a, err
}

func (t *transport) post(ctx context.Context, address string, q pairs.Query, upgrade bool) (*http.Response, error) {
	query, _ := json.Marshal(q) // no field can fail
	to := url.URL{Scheme: "http", Host: address, Path: pairs.ReadPath}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), bytes.NewReader(query))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header["Idempotency-Key"] = nil // is not sent, but lets net/http replace an idle connection that has died
	if t.secret != "" {
		r.Header.Set("Authorization", "Bearer "+t.secret)
	}
	if upgrade {
		r.Header.Set("Connection", "Upgrade")
		r.Header.Set("Upgrade", pairs.ReadLines)
	}
	return t.http.RoundTrip(r)
}

// exchange gets the answer to a link's query. It keeps the link only after a success: a late answer would otherwise
// go to the next viewer.
func (t *transport) exchange(ctx context.Context, l *link) (status int, a pairs.Answer, err error) {
	stop := context.AfterFunc(ctx, l.close)
	status, a, err = l.exchange()
	if stop() && err == nil && status == http.StatusOK {
		t.keep(l)
		return status, a, nil
	}
	if l.close(); err != nil {
		err = cmp.Or(ctx.Err(), err)
	}
	return status, a, err
}

func (l *link) exchange() (int, pairs.Answer, error) {
	if l.query != nil { // the first query was in the request
		if _, err := l.conn.Write(l.query); err != nil {
			return 0, pairs.Answer{}, err
		}
	}
	if !l.answers.Scan() {
		return 0, pairs.Answer{}, cmp.Or(l.answers.Err(), io.ErrUnexpectedEOF)
	}
	return pairs.ParseAnswerLine(l.answers.Bytes())
}

func (l *link) close() { _ = l.conn.Close() }

// take returns an idle link, or nil.
func (t *transport) take(address string) *link {
	t.mu.Lock()
	defer t.mu.Unlock()
	idle := t.idle[address]
	if len(idle) == 0 {
		return nil
	}
	return t.remove(address, len(idle)-1)
}

func (t *transport) keep(l *link) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.idle[l.address] = append(t.idle[l.address], l)
	l.expiry = time.AfterFunc(idleTimeout, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if i := slices.Index(t.idle[l.address], l); i >= 0 {
			t.remove(l.address, i).close()
		}
	})
}

// remove takes a link out of the idle ones. The caller holds mu.
func (t *transport) remove(address string, i int) *link {
	l := t.idle[address][i]
	l.expiry.Stop()
	if t.idle[address] = slices.Delete(t.idle[address], i, i+1); len(t.idle[address]) == 0 {
		delete(t.idle, address)
	}
	return l
}

func (t *transport) closeIdle() {
	t.http.CloseIdleConnections()
	t.mu.Lock()
	defer t.mu.Unlock()
	for address, idle := range t.idle {
		for i := range slices.Backward(idle) {
			t.remove(address, i).close()
		}
	}
}
