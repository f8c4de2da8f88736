package history

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"distributed-counter/likes"
)

func TestRowsOfSectionsAreBounded(t *testing.T) {
	h := New(1<<20, time.Minute, nil, slog.New(slog.DiscardHandler))
	if err := h.Add(0, &likes.Final{Video: "a/1", Start: at(0), Count: 1}); err != nil {
		t.Fatal(err)
	}
	for i := range mostSectionRows + 10 {
		got, err := h.SectionChart(t.Context(), Section{Prefix: fmt.Sprint(i, "/")}, Chart{From: at(0), To: at(1)}, time.Now())
		if err != nil || len(got.Counts) > 0 || len(h.sections) == 0 || len(h.sections) > mostSectionRows {
			t.Fatalf("section %d: got %+v, %v, and %d rows are kept", i, got, err, len(h.sections))
		}
	}
}
