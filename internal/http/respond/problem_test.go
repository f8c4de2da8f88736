package respond_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

func TestWrite(t *testing.T) {
	for _, tc := range []struct {
		err                         error
		status                      int
		rest, retryAfter, challenge string
	}{
		{respond.NewError(404, "no <cat>"), 404, `"no <cat>"`, "", ""},
		{respond.NewError(429, "wait"), 429, `"wait"`, "1", ""},
		{respond.Error{Status: 400, Detail: "bad", Items: []respond.Item{{2, "empty"}}}, 400, `"bad","errors":[{"index":2,"detail":"empty"}]`, "", ""},
		{fmt.Errorf("send: %w", respond.Error{Status: 503, Detail: "away", Unconfirmed: []int{0}}), 503, `"away","unconfirmed":[0]`, "1", ""},
		{auth.Refusal{Status: 401, Detail: "expired", Challenge: "Bearer"}, 401, `"expired"`, "", "Bearer"},
		{errors.New("for operators"), 500, `"failed"`, "", ""},
	} {
		body := fmt.Sprintf(`{"type":"about:blank","title":%q,"status":%d,"detail":%s}`, http.StatusText(tc.status), tc.status, tc.rest)
		for method, want := range map[string]string{"GET": body, "HEAD": ""} {
			w := httptest.NewRecorder()
			answer := &respond.Recorder{ResponseWriter: w}
			respond.WriteError(answer, httptest.NewRequest(method, "/", nil), tc.err, "failed")
			if h := w.Header(); w.Code != tc.status || answer.Code != tc.status || w.Body.String() != want ||
				h.Get("Content-Type") != "application/problem+json" || h.Get("Content-Length") != strconv.Itoa(len(body)) ||
				h.Get("Retry-After") != tc.retryAfter || h.Get("WWW-Authenticate") != tc.challenge {
				t.Errorf("%s: got %d, recorded as %d, %v %s, want %+v", method, w.Code, answer.Code, h, w.Body, tc)
			}
		}
	}
}

// http.ResponseController works through the recorder.
func TestRecorderUnwraps(t *testing.T) {
	w := httptest.NewRecorder()
	if err := http.NewResponseController(&respond.Recorder{ResponseWriter: w}).Flush(); err != nil || !w.Flushed {
		t.Errorf("flush through the recorder: error %v, flushed %t; want nil and true", err, w.Flushed)
	}
}
