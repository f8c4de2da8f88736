package totals_test

import (
	"slices"
	"strings"
	"testing"

	"distributed-counter/counter/internal/totals"
)

// Some tables write nothing, NULL or -1 for a number that they do not know.
func TestThePlanCountsTotalsThatMayBeUnknown(t *testing.T) {
	for _, tc := range []struct{ rows, empty, negative string }{
		{"cat,5\ndog,0\n", "", ""},
		{"cat,5\ndog,\n", "1, the first on line 3", ""},
		{"cat,NULL\ndog,-1\neel,\n", "2, the first on line 2", "1, the first on line 3"},
	} {
		f, err := totals.Read(t.Context(), "-", strings.NewReader("video,total\n"+tc.rows), totals.Options{})
		if err != nil {
			t.Fatalf("%q: %v", tc.rows, err)
		}
		for kind, want := range map[string]string{"empty": tc.empty, "negative": tc.negative} {
			got := ""
			if i := slices.IndexFunc(f.Notes, func(note string) bool { return strings.HasPrefix(note, kind) }); i >= 0 {
				_, got, _ = strings.Cut(f.Notes[i], ": ")
			}
			if got != want {
				t.Errorf("%q: %s totals: got %q, want %q", tc.rows, kind, got, want)
			}
		}
		f.Close()
	}
}
