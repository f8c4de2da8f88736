//go:build unix

package chaos_test

import (
	"fmt"
	"strings"
)

// explain logs the ends of the programs' logs if the test has failed. A timeout can be caused by
// likes that the API has refused, or by a task that is held up, and only these logs show why.
// It then repeats how the first error began, for a reader who gets only the end of the output.
func (w *world) explain() {
	if !w.Failed() || w.api == nil {
		return
	}
	w.Logf("the API:\n%s", w.api.tail(60))
	for _, p := range w.processors {
		w.Logf("%s:\n%s", p.name, p.tail(20))
	}
	if first := w.firstError.Load(); first != nil {
		lines := strings.Split(strings.TrimSpace(*first), "\n")
		w.Logf("the first error: %s", strings.Join(lines[:min(len(lines), 8)], "\n"))
	}
}

// Errorf is that of the test, and keeps the message for explain.
func (w *world) Errorf(format string, args ...any) {
	w.Helper()
	message := fmt.Sprintf(format, args...)
	w.firstError.CompareAndSwap(nil, &message)
	w.T.Error(message)
}

// Fatalf is that of the test, and keeps the message for explain.
func (w *world) Fatalf(format string, args ...any) {
	w.Helper()
	w.Errorf(format, args...)
	w.FailNow()
}
