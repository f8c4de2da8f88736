package api

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"distributed-counter/internal/settings"
)

func TestPatience(t *testing.T) {
	const sec = time.Second
	for _, tc := range []struct{ deadline, grace, want time.Duration }{
		{4 * sec, 5 * sec, 4 * sec},
		{25 * sec, 40 * sec, 25 * sec},
		{25 * sec, 5 * sec, 4 * sec},
		{25 * sec, 25 * sec, 4 * sec},
		{2 * sec, 0, 2 * sec},
	} {
		var s settings.Settings
		s.API.Deadline, s.Grace = tc.deadline, tc.grace
		if got := patience(s); got != tc.want {
			t.Errorf("deadline %s, grace %s: %s, want %s", s.API.Deadline, s.Grace, got, tc.want)
		}
	}
}

// withSettings returns an API without Kafka.
func withSettings(t *testing.T, environ ...string) *API {
	t.Helper()
	s, _, err := settings.Load(append(environ, "KAFKA_BROKERS=127.0.0.1:1"))
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := ConfigFrom(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	a, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return a
}

func TestStagesFollowTheSetting(t *testing.T) {
	for _, tc := range []struct {
		stages, path string
		want         int
	}{
		{"dev", "/dev/videos/metadata", http.StatusOK},
		{"none", "/dev/videos/metadata", http.StatusNotFound},
		{"none", "/videos/metadata", http.StatusOK},
	} {
		answer := httptest.NewRecorder()
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, tc.path, nil)
		withSettings(t, "COUNTER_API_STAGES="+tc.stages).ServeHTTP(answer, request)
		if answer.Code != tc.want {
			t.Errorf("with the stages %s, %s got %d, want %d", tc.stages, tc.path, answer.Code, tc.want)
		}
	}
}
