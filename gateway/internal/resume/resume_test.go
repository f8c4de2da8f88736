package resume

import (
	"testing"
	"time"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
)

var (
	topics  = likes.DefaultTopics()
	finals  = topics.Aggregations[:]
	savedAt = time.UnixMilli(1e12)
	now     = savedAt.Add(time.Hour)
)

// story is a gateway that has saved offset 50 of each topic, an hour ago. The topics now end at 100.
type story struct {
	*State
	f Facts
}

func newStory() *story {
	s := &story{Parse([]byte(`{"format":2,"topics":{},"history":{"done":true,"periods":[{}]}}`)), Facts{
		Now: now, Topics: topics, Pane: time.Minute, Layout: Layout{}, Starts: kclient.Offsets{}, Ends: kclient.Offsets{},
		Recent: map[kclient.Partition]Mark{}, Unread: map[kclient.Partition]Mark{},
	}}
	s.Pane, s.At = time.Minute, savedAt
	for _, name := range append(finals, topics.Live) {
		at := kclient.PartitionIn(name, 0)
		s.Topics[name] = Topic{ID: "old", Next: map[int32]int64{0: 50}}
		s.f.Layout[name], s.f.Starts[at], s.f.Ends[at] = Shape{"old", 1}, 0, 100
		s.f.Recent[at], s.f.Unread[at] = Mark{Offset: 90}, Mark{Offset: 40}
	}
	return s
}

func (s *story) replace(names ...string) *story {
	for _, name := range names {
		s.f.Layout[name], s.f.Unread[kclient.PartitionIn(name, 0)] = Shape{"new", 1}, Mark{}
	}
	return s
}

// expire deletes the records before an offset. The next is from ten minutes ago.
func (s *story) expire(start int64, names ...string) *story {
	for _, name := range names {
		at, first := kclient.PartitionIn(name, 0), Mark{start, now.Add(-10 * time.Minute)}
		s.f.Starts[at], s.f.Unread[at] = start, first
		if start >= 90 {
			s.f.Recent[at] = first
		}
	}
	return s
}

func (s *story) restore() *story {
	s.Restored, s.Topics = s.Topics, nil
	return s
}

func TestDecide(t *testing.T) {
	for name, tc := range map[string]struct {
		event   func(*story)
		verdict Verdict
		from    int64 // in the topic of minutes
		minutes int   // for which the history of minutes is complete; 0 for all time
		open    bool  // older counts are still to be read
		seam    bool
	}{
		"restart":                     {event: func(*story) {}, verdict: Continue, from: 50},
		"what was read has expired":   {event: func(s *story) { s.expire(50, finals...) }, verdict: Continue, from: 50},
		"stopped during the backfill": {event: func(s *story) { s.History.Done = false }, verdict: Continue, from: 50, minutes: 60, open: true},
		"history switched off":        {event: func(s *story) { s.f.NoHistory = true }, verdict: Continue, from: 50, minutes: 60, open: true},

		"empty":                  {event: func(s *story) { s.State = nil }, from: 90, minutes: 30, open: true},
		"empty, short retention": {event: func(s *story) { s.expire(95, finals...).State = nil }, from: 95, minutes: 10, open: true},

		"resize":             {event: func(s *story) { s.replace(topics.Live) }, verdict: KeepHistory, from: 40},
		"missed erasure":     {event: func(s *story) { s.DisownCounts(topics.Live) }, verdict: KeepHistory, from: 40},
		"lost end":           {event: func(s *story) { s.f.Ends[kclient.PartitionIn(topics.Live, 0)] = 49 }, verdict: KeepHistory, from: 40},
		"lost while running": {event: func(s *story) { s.Rewound = true }, verdict: KeepHistory, from: 40},
		"Kafka put back":     {event: func(s *story) { s.f.Rewritten = true }, verdict: KeepHistory, from: 40},
		"two expired":        {event: func(s *story) { s.expire(51, finals[:2]...) }, verdict: KeepHistory, from: 51, minutes: 10, seam: true},
		"all expired on a full disk": {event: func(s *story) {
			s.expire(51, finals...).Topics[finals[1]] = Topic{"old", map[int32]int64{0: 50}, nil, map[int32]int64{0: 51}}
		}, verdict: KeepHistory, from: 51, minutes: 10, seam: true},
		"two replaced": {event: func(s *story) { s.replace(finals[:2]...) }, verdict: KeepHistory, seam: true},

		"restored":           {event: func(s *story) { s.restore() }, verdict: KeepHistory, from: 40},
		"restored too late":  {event: func(s *story) { s.expire(51, finals...).restore() }, verdict: KeepHistory, from: 51, minutes: 10, seam: true},
		"restored elsewhere": {event: func(s *story) { s.replace(finals...).restore() }, verdict: KeepHistory, seam: true},
		"half a copy, restored elsewhere": {event: func(s *story) {
			s.History.Done, s.History.FilledByTopic[0] = false, now.Add(-90*time.Minute).UnixMilli()
			s.replace(finals...).restore()
		}, verdict: KeepHistory, minutes: 90, seam: true},

		"all expired": {event: func(s *story) { s.expire(51, finals...) }, verdict: KeepHistory, from: 51, minutes: 10, seam: true},

		"other cluster": {event: func(s *story) { s.replace(finals...) }, verdict: SetAside, from: 90, minutes: 30, open: true},
		"other pane":    {event: func(s *story) { s.Pane = time.Second }, verdict: SetAside, from: 90, minutes: 30, open: true},
		"newer format":  {event: func(s *story) { s.Format++ }, verdict: SetAside, from: 90, minutes: 30, open: true},
		"damaged state": {event: func(s *story) { s.State = Parse([]byte("[")) }, verdict: SetAside, from: 90, minutes: 30, open: true},
	} {
		s := newStory()
		tc.event(s)
		d, since := Decide(s.State, &s.f), int64(0)
		if tc.minutes > 0 {
			since = now.Add(-time.Duration(tc.minutes) * time.Minute).UnixMilli()
		}
		if h := d.History; d.Verdict != tc.verdict || d.From[kclient.PartitionIn(finals[0], 0)] != tc.from ||
			h.FilledByTopic[0] != since || h.Done == tc.open || h.Seam.Open != tc.seam {
			t.Errorf("%s: got %+v, want %+v", name, d, tc)
		}
		if live := d.From[kclient.PartitionIn(topics.Live, 0)]; (live == 50) != (tc.verdict == Continue) {
			t.Errorf("%s: running counts are read from %d", name, live)
		}
		if d.MayLackErasures != (name == "all expired") {
			t.Errorf("%s: may lack erasures: %t", name, d.MayLackErasures)
		}
		if (d.Reason != nil) != (tc.verdict >= KeepHistory) {
			t.Errorf("%s: the reason is %v", name, d.Reason)
		}
	}
}

// These members of format 2 are seldom there, so the recorded folders lack them.
func TestRareMembers(t *testing.T) {
	s := Parse([]byte(`{"format":2,"topics":{"t":{"erased":{"3":7}}},"history":{"seam":{"from":1,"to":2,"open":true}}}`))
	if seam := s.History.Seam; s.Topics["t"].Erased[3] != 7 || seam.From != 1 || seam.To != 2 || !seam.Open {
		t.Errorf("got %+v", s)
	}
}
