package release

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"distributed-counter/internal/testing/tool"
)

func TestUploadToGitLab(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		tool.Missing(t, "curl")
	}
	var stored sync.Map // the content of each URL
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || r.Method != http.MethodPut || r.Header.Get("Job-Token") != "right" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		stored.Store("http://"+r.Host+r.URL.Path, string(body))
		_, _ = io.WriteString(w, `{"message":"201 Created"}`)
	}))
	defer registry.Close()

	var files []string
	for _, name := range []string{"SHA256SUMS", "image-v1.2.3-gateway.tar"} {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	upload := func(token string) ([]byte, error) {
		cmd := exec.CommandContext(t.Context(), "./upload-gitlab.sh", files...)
		cmd.Env = []string{
			"PATH=" + os.Getenv("PATH"),
			"CI_API_V4_URL=" + registry.URL, "CI_PROJECT_ID=7", "CI_COMMIT_TAG=v1.2.3", "CI_JOB_TOKEN=" + token,
		}
		return cmd.Output()
	}

	if out, err := upload("wrong"); err == nil || len(out) > 0 {
		t.Errorf("a refused upload printed %q and returned %v, want nothing and an error", out, err)
	}
	out, err := upload("right")
	var links []struct{ Name, URL string }
	if err != nil || json.Unmarshal(out, &links) != nil || len(links) != len(files) {
		t.Fatalf("the upload printed %q and returned %v, want a link for each file", out, err)
	}
	for _, link := range links {
		if content, _ := stored.Load(link.URL); content != link.Name {
			t.Errorf("%s leads to %v, want the content of %s", link.URL, content, link.Name)
		}
	}
}
