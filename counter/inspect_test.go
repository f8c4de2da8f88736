package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

// "counter inspect" finds no disagreement while a video's likes are being counted,
// but it does find a wrong running total.
func TestInspect(t *testing.T) {
	race.SkipShort(t)
	s := startStack(t)
	s.like("cat", 3)
	s.like("dog", 1)
	s.eventually("the cat's count is final", func() bool {
		status, out, errOut := execute(t, s.environ, "inspect", "cat")
		if status != exitGood && !strings.HasPrefix(out, "UNKNOWN") { // unknown until the likes are summed
			t.Fatalf("status %d: %s%s", status, out, errOut)
		}
		return strings.Contains(out, "last 1min") && strings.Contains(out, "total 3")
	})
	if status, out, _ := execute(t, s.environ, "inspect", "nobody"); status != exitFinding || !strings.HasPrefix(out, "UNKNOWN") {
		t.Errorf("a video without likes: status %d: %s", status, out)
	}
	cl := s.client()
	wrong := `{"video_uid":"cat","total":4,"windows":{"1min":{},"5min":{},"10min":{}}}`
	kafkatest.Produce(t, cl, &kgo.Record{Topic: "video_likes_live", Key: []byte("cat"), Value: []byte(wrong)})
	const want = "the running total is 4, but 3 likes are published and 0 open"
	if status, out, _ := execute(t, s.environ, "inspect", "cat"); status != exitFinding || !strings.Contains(out, want) {
		t.Errorf("status %d, want %q in %s", status, want, out)
	}
}
