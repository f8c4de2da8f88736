package process

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestHealthBypassesTheProxy(t *testing.T) {
	if os.Getenv("HTTP_PROXY_IS_MOCK") == "" {
		proxy := httptest.NewServer(http.NotFoundHandler())
		defer proxy.Close()
		// Go reads the proxy's address once per process.
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "HTTP_PROXY_IS_MOCK=1", "HTTP_PROXY="+proxy.URL, "NO_PROXY=", "no_proxy=")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	ready := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"ok":true}`) }))
	defer ready.Close()
	// In capitals, the name is not exempt from the proxy.
	addr := "LOCALHOST" + ready.URL[strings.LastIndex(ready.URL, ":"):]
	if err := Healthcheck(t.Context(), []string{"COUNTER_ADMIN_ADDR=" + addr}, io.Discard); err != nil {
		t.Error(err)
	}
}
