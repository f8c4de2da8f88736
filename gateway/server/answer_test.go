package server

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// A response with status 429 or 503 has a Retry-After header.
func TestTemporaryProblemsHaveRetryAfter(t *testing.T) {
	for status, want := range map[int]string{
		http.StatusTooManyRequests: "1", http.StatusServiceUnavailable: "1", http.StatusBadRequest: "", http.StatusNotFound: "",
	} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			w := httptest.NewRecorder()
			writeProblem(w, httptest.NewRequest(http.MethodGet, "/", nil), problem{status, "some reason"})
			if got := w.Header().Get("Retry-After"); w.Code != status || got != want {
				t.Errorf("status %d, Retry-After %q, want %d, %q", w.Code, got, status, want)
			}
		})
	}
}

// http.ResponseController works through the recorder.
func TestRecorderUnwraps(t *testing.T) {
	w := httptest.NewRecorder()
	if err := http.NewResponseController(&recorder{ResponseWriter: w}).Flush(); err != nil || !w.Flushed {
		t.Errorf("flush through the recorder: error %v, flushed %t; want nil and true", err, w.Flushed)
	}
}
