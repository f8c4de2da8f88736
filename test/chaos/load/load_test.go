package load_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/load"
)

// api answers the first attempts for each key with failures, and then with 200.
type api struct {
	mu       sync.Mutex // guards attempts
	attempts map[string]int
	enough   func() // called once many likes have arrived
}

func (a *api) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	video := strings.Split(r.URL.Path, "/")[3]
	a.mu.Lock()
	key := video + " " + r.Header.Get("Idempotency-Key")
	a.attempts[key]++
	attempt := a.attempts[key]
	if len(a.attempts) > 30 {
		a.enough()
	}
	a.mu.Unlock()
	switch attempt {
	case 1:
		w.WriteHeader(http.StatusServiceUnavailable)
	case 2:
		panic(http.ErrAbortHandler) // cuts the connection
	case 3:
		w.WriteHeader(http.StatusTooManyRequests)
	default:
		fmt.Fprintf(w, `{"new video":%q}`, video)
	}
}

// A like is sent again with its key until it is acknowledged, even after Run was
// asked to end. Each like is logged once.
func TestLikesAreSentUntilAcknowledged(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	a := &api{attempts: make(map[string]int), enough: cancel}
	server := httptest.NewServer(a)
	defer server.Close()
	file := filepath.Join(t.TempDir(), "answers.log")
	l, err := load.New(load.Config{URL: server.URL, Videos: []string{"cat", "dog", "eel"}, Rate: 500, Seed: 1, Log: file})
	if err != nil {
		t.Fatal(err)
	}
	l.Run(ctx)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	text, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer text.Close()
	got, err := judge.ReadAnswers(text)
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]uint64{}
	for key, attempts := range a.attempts {
		video, _, _ := strings.Cut(key, " ")
		want[video]++
		if attempts != 4 {
			t.Errorf("%s was sent %d times, want 4", key, attempts)
		}
	}
	if fmt.Sprint(got.Acknowledged) != fmt.Sprint(want) || len(got.Unknown) > 0 || len(a.attempts) < 30 {
		t.Errorf("acknowledged %v, unknown %v; want %v and none", got.Acknowledged, got.Unknown, want)
	}
}
