package checkup_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/counter/internal/checkup"
)

// program returns a program that gives one answer to everything.
func program(t *testing.T, status int, body string) []checkup.Program {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, body, status)
	}))
	t.Cleanup(s.Close)
	return []checkup.Program{{Name: "API", URL: s.URL}}
}

func TestOnlyTheOwnerSeesPaths(t *testing.T) {
	const path = "/var/private"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "failed"), []byte(path), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		ready, disk int
		backup      string
		status      int
		word        string
	}{
		{200, 89, "none", 200, "ok"},
		{200, 90, "none", 503, "disk"},
		{503, 10, "none", 503, "API"},
		{200, 10, "failed", 503, "backup"},
	} {
		s := checkup.Server{Programs: program(t, c.ready, path), Folders: []string{path},
			FailedBackup: filepath.Join(dir, c.backup), DiskUse: func(string) (int, error) { return c.disk, nil }}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/health", nil))
		body := w.Body.String()
		if w.Code != c.status || !strings.Contains(body, c.word) || strings.Contains(body, "/") {
			t.Errorf("%v: /health answers %d %q", c, w.Code, body)
		}
		if got := fmt.Sprint(s.Problems(t.Context())); strings.Contains(got, path) != (c.status == 503) {
			t.Errorf("%v: the owner sees %s", c, got)
		}
	}
}

func TestARefusedListIsAProblem(t *testing.T) {
	for refused, status := range []int{200, 503} {
		s := checkup.Server{Programs: program(t, 200, fmt.Sprint("# TYPE likes_api_list_refused gauge\nlikes_api_list_refused ", refused))}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/health", nil))
		if w.Code != status || strings.Contains(w.Body.String(), "list of videos") != (refused == 1) {
			t.Errorf("at %d, /health answers %d %q", refused, w.Code, w.Body)
		}
	}
}

func TestAThreatenedHistoryIsAProblem(t *testing.T) {
	for _, c := range []struct {
		days, failing, aside float64
		status               int
		word, remedy         string
	}{
		{0.79, 0, 0, 200, "ok", ""},
		{0.8, 0, 0, 503, "history", "COUNTER_GATEWAY_HISTORY_MIB"},
		{0, 1, 0, 503, "folder", "COUNTER_DISK_RESERVE_MIB"},
		{0, 0, 1, 503, "quarantined", "Bring back"},
	} {
		metrics := fmt.Sprintf(`# TYPE likes_gateway_folder_failing gauge
likes_gateway_folder_failing %v
# TYPE likes_gateway_history_fill_ratio gauge
likes_gateway_history_fill_ratio %v
# TYPE likes_gateway_history_set_aside gauge
likes_gateway_history_set_aside %v`, c.failing, c.days, c.aside)
		s := checkup.Server{Programs: program(t, 200, metrics)}
		s.Programs[0].Name = "gateway"
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/health", nil))
		body := w.Body.String()
		if w.Code != c.status || !strings.Contains(body, c.word) || strings.Contains(body, "COUNTER_") {
			t.Errorf("%v: /health answers %d %q", c, w.Code, body)
		}
		if got := fmt.Sprint(s.Problems(t.Context())); !strings.Contains(got, c.remedy) {
			t.Errorf("%v: the owner sees %s", c, got)
		}
	}
}

func TestRefusalsNameTheirSetting(t *testing.T) {
	s := checkup.Server{Programs: program(t, 200, `# HELP
likes_api_limited_total{limit="rate"} 0
likes_gateway_refused_total{message="Too many connections from this address"} 1.2e+06`)}
	got := s.Refusals(t.Context())
	if len(got) != 2 || !strings.HasPrefix(got[0], "COUNTER_GATEWAY_CLIENTS_PER_ADDRESS ") ||
		!strings.Contains(got[0], " 1200000 ") || !strings.Contains(got[1], "LIKES_TRUSTED_PROXIES") {
		t.Errorf("got %q", got)
	}
}
