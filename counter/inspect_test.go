package main

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// "counter inspect" finds no disagreement while a video's likes are being counted,
// but it does find a wrong running total.
func TestInspect(t *testing.T) {
	race.SkipShort(t)
	inEmptySite(t, func(s *site) {
		s.likeEach("cat", "cat", "cat", "dog")
		for end := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
			status, out, errOut := s.executeApart("inspect", "cat")
			if status != exitGood && !strings.HasPrefix(out, "UNKNOWN") { // unknown until the likes are summed
				s.Fatalf("status %d: %s%s", status, out, errOut)
			}
			if strings.Contains(out, "last 1min") && strings.Contains(out, "total 3") {
				break
			}
			if time.Now().After(end) {
				s.Fatalf("the cat's count is not final: %s", out)
			}
		}
		if status, out, _ := s.executeApart("inspect", "nobody"); status != exitFinding || !strings.HasPrefix(out, "UNKNOWN") {
			s.Errorf("a video without likes: status %d: %s", status, out)
		}
		wrong := `{"video_uid":"cat","total":4,"windows":{"1min":{},"5min":{},"10min":{}}}`
		s.Produce(&kgo.Record{Topic: s.topics.Live, Partition: s.partitionOf("cat"), Key: []byte("cat"), Value: []byte(wrong)})
		const want = "the running total is 4, but 3 likes are published and 0 open"
		if status, out, _ := s.executeApart("inspect", "cat"); status != exitFinding || !strings.Contains(out, want) {
			s.Errorf("status %d, want %q in %s", status, want, out)
		}
	})
}
