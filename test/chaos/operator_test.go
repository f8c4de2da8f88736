//go:build unix

package chaos_test

import (
	"encoding/json"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Exit statuses of the operators' program "counter".
const (
	good    = 0
	finding = 1 // the command worked, and found something wrong
	unknown = 2 // the command could not find out whether something is wrong
)

// counter runs the operators' program "counter", and returns the program's exit status and output.
// The program gets the same settings as the processors.
func (w *world) counter(args ...string) (status int, out, errOut string) {
	w.Helper()
	return w.counterOn(here, args...)
}

func (w *world) counterOn(h host, args ...string) (status int, out, errOut string) {
	w.Helper()
	cmd := h.command(w.Context(), filepath.Join(w.bin, "counter"), args...)
	cmd.Env = append(w.settings(), "USER=chaos")
	var o, e strings.Builder
	cmd.Stdout, cmd.Stderr = &o, &e
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		w.Fatalf("counter %s: %v", strings.Join(args, " "), err)
	}
	return cmd.ProcessState.ExitCode(), o.String(), e.String()
}

// audit runs "counter audit", which recounts the topics and so serves as a second judge.
// In contrast to package judge, the command need not follow the topics from their start,
// and works on any fleet. audit returns the findings, and how many likes were seen.
func (w *world) audit() (findings []string, likes int) {
	w.Helper()
	var report struct {
		Likes int
		List  []struct{ What, Video string }
	}
	began := time.Now()
	eventually(w.T, patience, "the audit has a result", func() bool {
		status, out, errOut := w.counter("audit", "--output", "json")
		if status == unknown {
			if !strings.Contains(errOut, "begin earlier") { // that error is normal until a ten-pane window has closed
				w.Fatalf("counter audit: %s", errOut)
			}
			time.Sleep(time.Second)
			return false
		}
		if err := json.Unmarshal([]byte(out), &report); err != nil || (status == finding) != (len(report.List) > 0) {
			w.Fatalf("counter audit: status %d, %v\n%s", status, err, out)
		}
		return true
	})
	w.Logf("counter audit: %d likes, %d findings, in %v", report.Likes, len(report.List), time.Since(began).Round(time.Millisecond))
	for _, f := range report.List {
		findings = append(findings, f.What+": "+f.Video)
	}
	return findings, report.Likes
}

// mustBeExact fails the test if the audit finds anything.
func (w *world) mustBeExact() {
	w.Helper()
	findings, likes := w.audit()
	if len(findings) > 0 {
		w.Errorf("counter audit has %d findings:\n%s", len(findings), strings.Join(findings, "\n"))
	}
	if likes == 0 {
		w.Errorf("counter audit has seen no like")
	}
}

// onlyBadRecords reports whether the only problem of a status is the bad records that the load sends on purpose.
func onlyBadRecords(status string) bool {
	return strings.HasPrefix(status, "1 PROBLEM") && strings.Contains(status, "are not likes")
}
