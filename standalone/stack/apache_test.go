package stack_test

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/internal/wait"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest/stacktest"
)

const (
	apacheProgram = "/usr/sbin/apache2"
	apacheWorkers = 150 // Debian's MaxRequestWorkers
)

// The manual's configuration of Apache httpd delivers every id as it was sent. With the setting that it names, more
// streams than Apache has workers leave room for the site's own pages, for likes and for reads.
func TestBehindApache(t *testing.T) {
	race.SkipShort(t)
	if _, err := exec.LookPath(apacheProgram); err != nil {
		tool.Missing(t, "apache2-bin")
	}
	t.Parallel()
	block := manualBlock(t, "running.md", "apache")
	setting := regexp.MustCompile(`COUNTER_GATEWAY_CLIENTS=\d+`).FindString(block)
	if setting == "" {
		t.Fatalf("the manual's block must name a value of COUNTER_GATEWAY_CLIENTS:\n%s", block)
	}
	place, _ := startInMemory(t, small(t, t.TempDir(), setting))
	proxy := startApache(t, block, place)
	wantEveryID(t, proxy)

	if admitted := crowdStreams(t, proxy); admitted == 0 || admitted > apacheWorkers/2 {
		t.Errorf("%d streams were admitted, want some, and at most half as many as there are workers", admitted)
	}
	if status, body := ask(t, "GET", proxy+"/own-page"); status != http.StatusNoContent {
		t.Errorf("the site's own page: got %d %s, want 204", status, body)
	}
	if got := stacktest.Like(t, proxy+"/likes-api", "cat").Body; !strings.Contains(got, "cat") {
		t.Errorf("a like: got %s, want its video", got)
	}
	if status, body := ask(t, "GET", proxy+"/likes/totals?id=cat"); status != http.StatusOK {
		t.Errorf("a total: got %d %s, want 200", status, body)
	}
}

// crowdStreams asks for as many streams as Apache has workers, and keeps those open that are admitted. It returns
// their number.
func crowdStreams(t *testing.T, proxy string) (admitted int) {
	t.Helper()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: time.Minute}}
	for range apacheWorkers {
		resp, err := client.Post("http://"+proxy+"/likes/totals/stream?id=cat", "", nil)
		if err != nil {
			t.Fatalf("with %d open streams: %v", admitted, err)
		}
		t.Cleanup(func() { resp.Body.Close() })
		switch resp.StatusCode {
		case http.StatusOK:
			admitted++
		case http.StatusServiceUnavailable:
			resp.Body.Close()
		default:
			t.Fatalf("with %d open streams: got %d, want 200 or 503", admitted, resp.StatusCode)
		}
	}
	return admitted
}

// startApache starts Apache httpd with a block of the manual and with Debian's workers, and returns its address.
func startApache(t *testing.T, block string, place stack.Place) string {
	t.Helper()
	dir := t.TempDir()
	address := program.FreeAddr(t)
	block = localized(t, block, map[string]string{
		"*:80": address, "127.0.0.1:8000": place.Page, "127.0.0.1:3000": place.API,
		"</VirtualHost>": "Redirect 204 /own-page\n</VirtualHost>",
	})
	var config strings.Builder
	_, modules, _ := strings.Cut(block, "a2enmod ")
	modules, _, _ = strings.Cut(modules, "\n")
	for module := range strings.FieldsSeq("mpm_event authz_core alias " + modules) {
		fmt.Fprintf(&config, "LoadModule %s_module /usr/lib/apache2/modules/mod_%[1]s.so\n", module)
	}
	// All processes start at once, since Apache adds only a few each second. Only root can change the user.
	fmt.Fprintf(&config, "ThreadsPerChild 25\nStartServers 6\nMaxRequestWorkers %d\nMaxSpareThreads %[1]d\n", apacheWorkers)
	fmt.Fprintf(&config, "Listen %s\nServerName localhost\nUser #65534\nGroup #65534\n", address)
	config.WriteString("PidFile pid\nDefaultRuntimeDir .\nErrorLog log\n" + block)
	if err := os.WriteFile(filepath.Join(dir, "apache.conf"), []byte(config.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	// With NO_DETACH, Apache has a process group of its own, to which it sends a signal when it stops.
	cmd := exec.CommandContext(t.Context(), apacheProgram, "-d", dir, "-f", "apache.conf", "-D", "NO_DETACH")
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // a killed parent would leave its workers
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait() // the test's context has ended, which stops Apache
		if log, err := os.ReadFile(filepath.Join(dir, "log")); err == nil && t.Failed() {
			t.Logf("Apache's log:\n%s", log)
		}
	})
	err := wait.Until(t.Context(), 20*time.Millisecond, time.Minute, func() (bool, error) {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil, nil
	})
	if err != nil {
		t.Fatalf("Apache does not listen: %v", err)
	}
	return address
}
