//go:build linux

package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"
)

// wire returns the bytes that tell a client of the given kind the total of the video "cat".
func wire(k kind, total int) []byte {
	running := fmt.Sprintf(`{"video_uid":"cat","total":%d,"windows":{}}`, total)
	event := "event: live_counts\ndata: " + running + "\n\n"
	switch k {
	case socket:
		packet := `42["live_counts",` + running + `]`
		return append([]byte{0x81, byte(len(packet))}, packet...)
	case totals:
		event = fmt.Sprintf("event: totals\ndata: {\"totals\":{\"cat\":%d},\"stale\":false}\n\n", total)
	}
	return fmt.Appendf(nil, "14\r\n%s\r\n%x\r\n%s\r\n", event[:20], len(event)-20, event[20:])
}

// followCat returns a follower of a video that has got 12 likes in one request.
func followCat(k kind) (*follower, *decoder) {
	cat, t, now := &video{id: "cat"}, new(tally), time.Now()
	for i := range 12 {
		cat.likes.Note(now, i == 11)
	}
	f := newFollower(k, t, &t.crowd, cat)
	if k == socket {
		return f, decodeSocket(f, io.Discard)
	}
	return f, decodeChunks(decodeEvents(f))
}

func TestTotalsAreCheckedHoweverReadsAreCut(t *testing.T) {
	for _, k := range []kind{totals, counts, socket} {
		for _, c := range []struct {
			second int
			exact  bool
			err    string
		}{{12, true, ""}, {11, false, ""}, {9, false, "fell"}, {13, false, "more than was sent"}} {
			sent := slices.Concat(wire(k, 10), wire(k, c.second))
			for size := 1; size <= len(sent); size++ {
				f, d := followCat(k)
				var err error
				for read := range slices.Chunk(sent, size) {
					if err = d.feed(read); err != nil {
						break
					}
				}
				if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
					t.Fatalf("%s, 10 and %d in reads of %d: got the error %v, want %q", k, c.second, size, err, c.err)
				}
				if exact, timed := f.behind() == nil, len(f.delays.All()) == 1; exact != c.exact || timed != c.exact {
					t.Fatalf("%s, 10 and %d in reads of %d: exact is %t, timed is %t", k, c.second, size, exact, timed)
				}
			}
		}
	}
}

func TestAnEventAllocatesNothing(t *testing.T) {
	for _, k := range []kind{totals, counts, socket} {
		_, d := followCat(k)
		event := wire(k, 10)
		if n := testing.AllocsPerRun(100, func() { _ = d.feed(event) }); n > 0 {
			t.Errorf("%s: %v allocations", k, n)
		}
	}
}

func TestASocketAnswersPingsAndNoticesStaleness(t *testing.T) {
	f, _ := followCat(socket)
	var out strings.Builder
	const state = `42["feed_state",{"stale":true}]`
	if err := decodeSocket(f, &out).feed(fmt.Appendf(nil, "\x81\x012\x81%c%s", len(state), state)); err != nil {
		t.Fatal(err)
	}
	if out.String() != "\x81\x81\x00\x00\x00\x003" || !f.tally.stale.Load() {
		t.Errorf("answered %q, and stale is %t", out.String(), f.tally.stale.Load())
	}
}
