package stacktest

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"
)

// Answer is the last answer to a request that [Insist] has sent.
type Answer struct {
	Status int
	Body   string
}

// Insist repeats a request for up to a minute, while its answer has the status 503. A slow disk or machine can cause
// that status at any time. The request may have taken effect all the same, so an anonymous like needs a key.
func Insist(req *http.Request) (Answer, error) {
	end := time.Now().Add(time.Minute)
	for {
		a, err := send(req)
		if err != nil || a.Status != http.StatusServiceUnavailable || time.Now().After(end) {
			return a, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// send sends a copy of a request, so that its body can be sent again.
func send(req *http.Request) (a Answer, err error) {
	req = req.Clone(req.Context())
	if req.GetBody != nil {
		req.Body, err = req.GetBody()
		if err != nil {
			return a, fmt.Errorf("copy the request's body: %w", err)
		}
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return a, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return Answer{Status: resp.StatusCode, Body: string(body)}, err
}

// Like sends one like to the API at host:port or host:port/stage, and ends the test unless the like is accepted.
func Like(t *testing.T, api, video string) Answer {
	t.Helper()
	return LikeWithKey(t, api, video, rand.Text())
}

// LikeWithKey is like [Like], with the given value of the header Idempotency-Key.
func LikeWithKey(t *testing.T, api, video, key string) Answer {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+api+"/videos/"+video+"/likes", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Idempotency-Key", key)
	a, err := Insist(req)
	if err != nil || a.Status != http.StatusOK {
		t.Fatalf("like %s: %d %s, error %v; want 200", video, a.Status, a.Body, err)
	}
	return a
}
