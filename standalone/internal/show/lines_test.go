package show_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/likes"
	"distributed-counter/standalone/internal/show"
)

// The method Quiet returns a window's sum once no count has been added to that window for a while.
func TestSums(t *testing.T) {
	s := show.NewSums()
	window := func(kind string, minute, length int) likes.Final {
		start := noon.Add(time.Duration(minute) * time.Minute)
		return likes.Final{Type: kind, Start: start, End: start.Add(time.Duration(length) * time.Minute)}
	}
	add := func(f likes.Final, count uint64, at int) {
		f.Count = count
		s.Add(&f, noon.Add(time.Duration(at)*time.Second))
	}
	add(window("1min", 4, 1), 3, 0)
	add(window("5min", 0, 5), 30, 0)
	add(window("1min", 4, 1), 4, 1)
	add(window("1min", 5, 1), 5, 9)
	quiet := func(at int) (got []string) {
		for _, w := range s.Quiet(noon.Add(time.Duration(at) * time.Second)) {
			got = append(got, fmt.Sprintf("%s from %s: %d videos, %d likes", w.Type, w.Start.Format("15:04"), w.Videos, w.Likes))
		}
		return got
	}
	for _, tc := range []struct {
		at   int
		want []string
	}{
		{-1, nil},
		{1, []string{"1min from 12:04: 2 videos, 7 likes", "5min from 12:00: 1 videos, 30 likes"}},
		{8, nil},
		{9, []string{"1min from 12:05: 1 videos, 5 likes"}},
		{100, nil},
	} {
		if diff := cmp.Diff(tc.want, quiet(tc.at)); diff != "" {
			t.Errorf("quiet since %d s (-want +got):\n%s", tc.at, diff)
		}
	}
}

// A Tail holds back the newest log lines, and writes them when its method End is called. If the Tail
// has dropped older lines, End first writes a line that reports this.
func TestTail(t *testing.T) {
	var out bytes.Buffer
	tail := show.NewTail(&out)
	begin := time.Now()
	for i := range 3 {
		fmt.Fprintf(tail, "line %d\n", i)
	}
	fmt.Fprint(tail, "line 3\nline 4\n")
	if got := tail.Last(2, begin.Add(-time.Second)); !slices.Equal(got, []string{"line 3", "line 4"}) {
		t.Errorf("the last 2 lines: %q, want lines 3 and 4", got)
	}
	if got := tail.Last(9, begin.Add(time.Hour)); len(got) != 0 {
		t.Errorf("Last with a time in the future returned %q, want no lines", got)
	}
	if out.Len() > 0 {
		t.Errorf("%q was written before End, want nothing", out.String())
	}
	tail.End()
	tail.End()
	fmt.Fprint(tail, "after\n")
	if got, want := out.String(), "line 0\nline 1\nline 2\nline 3\nline 4\nafter\n"; got != want {
		t.Errorf("log: %q, want %q", got, want)
	}
	out.Reset()
	tail = show.NewTail(&out)
	for i := range 1000 {
		fmt.Fprintf(tail, "line %d\n", i)
	}
	tail.End()
	if got := strings.Count(out.String(), "\n"); got != 201 || !strings.HasSuffix(out.String(), "line 999\n") || !strings.HasPrefix(out.String(), "… earlier") {
		t.Errorf("%d lines were written: %.40q…, want a notice that earlier lines were dropped, "+
			"and then the last 200 lines", got, out.String())
	}
}
