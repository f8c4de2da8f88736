package stack_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/internal/testing/tool"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest/stacktest"
)

// The manual's configuration of nginx delivers every id as it was sent, to the API and to the gateway. Its
// cache gives no site the answer that was meant for another.
func TestBehindNginx(t *testing.T) {
	race.SkipShort(t)
	program, err := exec.LookPath("nginx")
	if err != nil {
		tool.Missing(t, "nginx")
	}
	t.Parallel()
	place, _ := startInMemory(t, small(t, t.TempDir()))
	proxy := startNginx(t, program, place)
	wantCachedForEverySite(t, proxy)
	wantEveryID(t, proxy)
}

// The plainest recipe writes a local Host, and adds no header. Its visitors are strangers all the same.
func TestAPlainProxyOpensNoDoor(t *testing.T) {
	race.SkipShort(t)
	program, err := exec.LookPath("nginx")
	if err != nil {
		tool.Missing(t, "nginx")
	}
	t.Parallel()
	for _, c := range []struct{ trial, version string }{{"", "1.0"}, {"", "1.1"}, {"on", "1.0"}} {
		at, stop := startInMemory(t, small(t, t.TempDir(), "COUNTER_TRIAL="+c.trial, "COUNTER_GUESTS=local"))
		eventually(t, "GET", at.Page+"/videos/cat/likes", 200)
		before := func(addr string) string {
			return runNginx(t, program, t.TempDir(), fmt.Sprintf(
				"server { listen 80; location / { proxy_pass http://%s; proxy_http_version %s; proxy_buffering off; } }", addr, c.version))
		}
		proxied := stack.Place{API: before(at.API), Page: before(at.Page)}
		for route, want := range strangersMay {
			if got, answer := knock(t, proxied, route, "Host: likes.example"); got != want {
				t.Errorf("%+v: %s is allowed: %v, want %v: %s", c, route, got, want, answer)
			}
		}
		stop()
	}
}

// wantEveryID likes and reads awkward ids through a proxy, which has the gateway at /likes and the API at /likes-api.
func wantEveryID(t *testing.T, proxy string) {
	t.Helper()
	ids := []string{"/about/", "/blog/post/", "a/b", "a%2Fb", "//a/../b?c=d#e", "猫 +"}
	for _, id := range ids {
		if got, want := stacktest.Like(t, proxy+"/likes-api", url.PathEscape(id)).Body, fmt.Sprintf(`{"new video":%q}`, id); got != want {
			t.Errorf("like: got %s, want %s", got, want)
		}
	}
	for _, id := range ids {
		video, named := "/likes/videos/"+url.PathEscape(id), fmt.Sprintf(`{"id":%q,`, id)
		watch(t, "http://"+proxy+"/likes/videos/likes/stream?id="+url.QueryEscape(id))
		for path, want := range map[string]string{
			video + "/likes":                   named + `"total":1,`,
			video + "/likes/history?window=5m": named + `"window":"5min"`,
			video + "/badge.svg":               "1 like",
			"/likes/v/" + url.PathEscape(id):   "<html",
		} {
			if status, got := ask(t, "GET", proxy+path); status != http.StatusOK || !strings.Contains(got, want) {
				t.Errorf("%s: got %d %.200s, want 200 with %s", path, status, got, want)
			}
		}
	}

	for len(ids) < 200 {
		ids = append(ids, strings.Repeat("é", 63)+string(rune(0x100+len(ids))))
	}
	list := url.Values{"id": ids}.Encode()
	var many struct{ Videos []any }
	status, body := ask(t, "GET", proxy+"/likes/videos/likes?"+list)
	if err := json.Unmarshal([]byte(body), &many); status != http.StatusOK || err != nil || len(many.Videos) != 200 {
		t.Errorf("a long list: got status %d, %d videos and error %v, want 200 videos", status, len(many.Videos), err)
	}
	watch(t, "http://"+proxy+"/likes/videos/likes/stream?"+list)

	if resp, err := http.Post("http://"+proxy+"/likes/totals/stream?id=cat", "", nil); err != nil {
		t.Errorf("a stream by POST: %v", err)
	} else {
		resp.Body.Close()
		if got := resp.Header.Get("Content-Type"); got != "text/event-stream; charset=utf-8" {
			t.Errorf("a stream by POST: got %d with %s, want a stream", resp.StatusCode, got)
		}
	}

	socket, err := sockettest.Connect(t.Context(), sockettest.Options{URL: "ws://" + proxy + "/likes/socket.io/"})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	err = socket.Emit("register_room", map[string]any{"rooms": ids[:1]})
	for e := (sockettest.Event{}); err == nil && e.Name != "live_counts"; {
		e, err = socket.NextWithin(time.Minute)
	}
	if err != nil {
		t.Errorf("counts over a WebSocket: %v", err)
	}
}

// wantCachedForEverySite asks twice as a crawler, and as each of two sites.
func wantCachedForEverySite(t *testing.T, proxy string) {
	t.Helper()
	for _, path := range []string{"/like-button.js", "/like-counter.js", "/config.json", "/totals?id=a", "/totals?id=b"} {
		hits := 0
		for _, origin := range []string{"", "https://a.example", "https://b.example", "", "https://a.example", "https://b.example"} {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+proxy+"/likes"+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			if origin != "" {
				r.Header.Set("Origin", origin)
			}
			resp, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			body, err := io.ReadAll(resp.Body)
			resp.Body.Close()
			h, script := resp.Header, strings.HasSuffix(path, ".js")
			if script && origin == "" {
				origin = "*"
			}
			_, id, _ := strings.Cut(path, "=")
			if err != nil || resp.StatusCode != http.StatusOK || h.Get("Access-Control-Allow-Origin") != origin ||
				len(h["Vary"]) != 1 || !strings.Contains(h.Get("Vary"), "Origin") ||
				id != "" && !strings.Contains(string(body), `"`+id+`"`) {
				t.Errorf("%s for %q: got %d %v %.100s, and error %v", path, origin, resp.StatusCode, h, body, err)
			}
			if h.Get("X-Cache") == "HIT" {
				hits++
			}
		}
		if strings.HasSuffix(path, ".js") && hits != 1 { // the others may expire on a slow machine
			t.Errorf("%s: %d answers came from the cache, want only the crawler's second", path, hits)
		}
	}
}

// manualBlock returns the first block of code in a language on a page of the manual.
func manualBlock(t *testing.T, page, language string) string {
	t.Helper()
	manual, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	_, block, _ := strings.Cut(string(manual), "```"+language+"\n")
	block, _, _ = strings.Cut(block, "```")
	return block
}

// localized replaces texts in a block of the manual, each of which must occur once.
func localized(t *testing.T, block string, replacements map[string]string) string {
	t.Helper()
	var pairs []string
	for documented, local := range replacements {
		if strings.Count(block, documented) != 1 {
			t.Fatalf("the manual's block must have %q once:\n%s", documented, block)
		}
		pairs = append(pairs, documented, local)
	}
	return strings.NewReplacer(pairs...).Replace(block)
}

// startNginx starts nginx with the configuration and the cache in the manual, and returns its address.
func startNginx(t *testing.T, program string, place stack.Place) string {
	t.Helper()
	dir := t.TempDir()
	outside, inside, _ := strings.Cut(manualBlock(t, "reference/http.md", "nginx"), "# In the gateway's location:")
	block := strings.Replace(outside, "/var/cache/likes", dir+"/cache", 1) + manualBlock(t, "running.md", "nginx")
	block = localized(t, block, map[string]string{
		"127.0.0.1:8000$": place.Page + "$", "127.0.0.1:3000$": place.API + "$",
		"location /likes/ {": "location /likes/ {" + inside + "add_header X-Cache $upstream_cache_status;",
	})
	return runNginx(t, program, dir, block)
}

// runNginx starts nginx with a server that listens at port 80, and returns the address that it gets instead.
func runNginx(t *testing.T, program, dir, block string) string {
	t.Helper()
	// nginx inherits the listener, so that nobody else can take the port, and early requests wait in the backlog.
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	inherited, err := listener.File()
	if err != nil {
		t.Fatal(err)
	}
	defer inherited.Close()
	address := listener.Addr().String()
	block = localized(t, block, map[string]string{"listen 80;": "listen " + address + ";"})
	// Under root, the worker must stay root to reach the test's folder. Under other users, nginx ignores "user".
	config := "daemon off; user root; pid pid; events {}\nhttp { access_log off;\n"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += kind + "_temp_path " + kind + ";\n"
	}
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(config+block+"}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	cmd.Env, cmd.ExtraFiles, cmd.Stderr = []string{"NGINX=3;"}, []*os.File{inherited}, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // a killed master would leave its worker
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has ended, which stops nginx
	return address
}
