package viewer_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
)

func (s *viewerSite) losses(group string) (all offsetmeta.Losses) {
	s.T.Helper()
	offsets, err := kadm.NewClient(s.Client).FetchOffsets(s.T.Context(), group)
	if err != nil {
		s.T.Fatal(err)
	}
	offsets.Each(func(o kadm.OffsetResponse) { all = append(all, offsetmeta.Parse(o.Metadata).Losses...) })
	return all
}

// wantLoss checks that a group notes one loss, whose period has the given times.
func (s *viewerSite) wantLoss(group string, cause offsetmeta.Cause, within ...time.Time) {
	s.T.Helper()
	got := s.losses(group)
	if len(got) != 1 || got[0].Cause != cause {
		s.T.Fatalf("group %s notes %v, want one loss with the cause %s", group, got, cause)
	}
	for _, at := range within {
		if l := got[0]; l.From.IsZero() || at.Before(l.From) || at.After(l.To) {
			s.T.Errorf("group %s notes a loss from %v to %v, want a period around %v", group, l.From, l.To, at)
		}
	}
}

// wantReceipts checks the status of reads, by the offset after their writes.
func (s *viewerSite) wantReceipts(want map[int64]int) {
	s.T.Helper()
	for next, status := range want {
		if _, got := s.ask(pairs.Query{Viewer: "ann", Limit: 1, Next: next}); got != status {
			s.T.Errorf("a read after intent %d has status %d, want %d", next-1, got, status)
		}
	}
}

func TestLostReceiptOutlastsRestartAndTakeover(t *testing.T) {
	withViewers(t, func(_ *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat")
		s.Stop()
		sent := time.Now()
		s.expireIntents(s.send("ann", "-cat"))
		time.Sleep(10 * time.Minute)
		s.send("ann", "+dog")
		check := func() {
			s.wantReceipts(map[int64]int{0: 200, 1: 200, 2: 410, 3: 200})
			s.wantLoss("g-viewer", offsetmeta.Expired, sent)
		}
		s.Start()
		check()
		s.Stop()
		s.Start()
		check()
		s.handler.Store(s.second())
		time.Sleep(10 * time.Second)
		s.Stop()
		time.Sleep(20 * time.Second)
		check()
	})
}

func TestLossesOfInputAreNoted(t *testing.T) {
	for cause, lose := range map[offsetmeta.Cause]func(*viewerSite, string){
		offsetmeta.Replaced:  func(s *viewerSite, topic string) { s.DeleteTopic(topic) },
		offsetmeta.Truncated: func(s *viewerSite, topic string) { s.Truncate(topic, 0, 2) },
	} {
		withViewers(t, func(_ *testing.T, s *viewerSite) {
			s.Start()
			s.click("ann", "+cat")
			s.click("ann", "+dog", "+eel")
			s.Stop()
			sent := time.Now()
			s.send("ann", "-cat")
			lose(s, pairs.DefaultIntents)
			lose(s, s.Cfg.Topics.Ingestion)
			time.Sleep(10 * time.Minute)
			s.Start()
			s.wantLoss("g", cause, sent)
			s.wantLoss("g-viewer", cause, sent)
		})
	}
}
