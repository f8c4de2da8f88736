//go:build linux

package main

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
)

// Each folder in testdata/servers is /etc/likes of a release: its settings.env with the host and the secrets filled
// in, and what its counter has written for "likes overview". An upgraded server goes on with these files.
func TestServersOfReleases(t *testing.T) {
	servers, err := filepath.Glob("testdata/servers/*")
	if err != nil || len(servers) == 0 {
		t.Fatalf("servers: %q, %v, want at least one", servers, err)
	}
	for _, etc := range servers {
		t.Run(filepath.Base(etc), func(t *testing.T) {
			recorded := func(name string) string {
				text, err := os.ReadFile(filepath.Join(etc, name))
				if err != nil {
					t.Fatal(err)
				}
				return string(text)
			}
			var key struct{ Key, Entry string }
			if err := json.Unmarshal([]byte(recorded("overview-key.json")), &key); err != nil {
				t.Fatal(err)
			}

			shown, environ := likesOverview(t, etc)
			if !strings.Contains(shown, "https://likes.example/overview") || !strings.Contains(shown, " "+key.Key+"\n") {
				t.Errorf("likes overview lacks the address or the key %s:\n%s", key.Key, shown)
			}
			s, _, err := settings.Load(environ)
			if err != nil {
				t.Fatal(err)
			}
			if got, want := s.Pairs().Secret, "hush-VIEWERS \"a\" $b `c` \\d é-0123456789abcdef"; got != want {
				t.Errorf("the viewers' secret is %q, want %q", got, want)
			}
			verifier, err := auth.New(s.Auth(slog.New(slog.DiscardHandler)))
			if err != nil {
				t.Fatal(err)
			}
			r := httptest.NewRequest("GET", "/likes/sum", nil)
			r.Header.Set("Authorization", "Bearer "+key.Key)
			caller, err := verifier.Recognize(r)
			if err := errors.Join(err, verifier.PermitListing(auth.Private, r)); err != nil || caller != (auth.Caller{Reader: "likes-overview"}) {
				t.Errorf("the key is that of %+v with error %v, want a reader of listings", caller, err)
			}

			checked, messages, exit := checkServerFile(t, recorded("settings.env"), "--add-key", key.Entry)
			if exit != exitGood || messages != "" {
				t.Fatalf("exit status %d: %s", exit, messages)
			}
			for line := range strings.Lines(recorded("checked.env")) {
				if !strings.Contains("\n"+checked, "\n"+line) {
					t.Errorf("%q is missing in:\n%s", line, checked)
				}
			}
		})
	}
}

// likesOverview runs "likes overview" on a copy of a folder in place of /etc/likes, and without programs, so that it
// can start nothing. It returns the output, and the settings that the script has loaded.
func likesOverview(t *testing.T, etc string) (shown string, environ []string) {
	t.Helper()
	dir := t.TempDir()
	// A file may be a link to that of an earlier release, which os.CopyFS would not follow.
	if out, err := exec.CommandContext(t.Context(), "cp", "-RL", etc+"/.", dir).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v: %s", etc, err, out)
	}
	script, err := os.ReadFile("../deploy/one-server/likes")
	if err != nil {
		t.Fatal(err)
	}
	moved := strings.NewReplacer("/etc/likes", dir, "/opt/likes", dir).Replace(string(script))
	cmd := exec.CommandContext(t.Context(), "bash", "-c", moved+`printf '\0'; env -0`, "likes", "overview")
	cmd.Env, cmd.Stderr = []string{"PATH=" + os.Getenv("PATH")}, t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("likes overview: %v", err)
	}
	parts := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
	return parts[0], parts[1:]
}
