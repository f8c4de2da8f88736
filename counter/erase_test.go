package main

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/testing/race"
)

// total returns the total of a video as a viewer sees it.
func (r *running) total(video string) int {
	r.t.Helper()
	resp, err := http.Get("http://" + r.at.Page + "/videos/" + video + "/likes")
	if err != nil {
		r.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	var counts struct{ Total int }
	if err := json.Unmarshal(body, &counts); err != nil {
		r.t.Fatalf("%v: %s", err, body)
	}
	return counts.Total
}

// The counts of an erased video are gone everywhere. If the video gets new likes, its
// total starts from zero. The counts of other videos do not change.
func TestErase(t *testing.T) {
	race.SkipShort(t)
	s := startStack(t)
	s.like("cat", 5)
	s.like("dog", 3)
	s.eventually("the likes are counted", func() bool { return s.total("cat") == 5 && s.total("dog") == 3 })
	if status, _, errOut := execute(t, s.environ, "erase", "cat"); status != exitUnknown || !strings.Contains(errOut, "nothing was changed") {
		t.Errorf("erase without a confirmation: status %d, %s", status, errOut)
	}
	if status, _, errOut := execute(t, s.environ, "erase", "--yes", "cat"); status != exitGood || !strings.Contains(errOut, "videos erased") {
		t.Fatalf("status %d, %s", status, errOut)
	}
	s.eventually("viewers no longer see the erased likes", func() bool { return s.total("cat") == 0 })
	if status, out, _ := execute(t, s.environ, "inspect", "cat", "--output", "json"); status != exitGood || !strings.Contains(out, `"published":0`) {
		t.Errorf("inspect: status %d, want nothing published: %s", status, out)
	}
	s.like("cat", 2)
	s.like("dog", 1)
	s.eventually("the erased video's total starts again from zero", func() bool {
		return s.total("cat") == 2 && s.total("dog") == 4
	})
	var report audit.Report
	s.eventually("all likes are final", func() bool {
		status, out, errOut := execute(t, s.environ, "audit", "--output", "json")
		report = audit.Report{}
		if err := json.Unmarshal([]byte(out), &report); err != nil || status != exitGood {
			t.Fatalf("status %d, %v: %s%s", status, err, out, errOut)
		}
		return report.Open == 0 && report.Likes == 11
	})
	if report.Erased != 1 {
		t.Errorf("%+v, want one erased video", report)
	}
	for video, want := range map[string]string{"cat": `"published":2`, "dog": `"published":4`} {
		if status, out, errOut := execute(t, s.environ, "inspect", video, "--output", "json"); status != exitGood || !strings.Contains(out, want) {
			t.Errorf("inspect %s: status %d, want %s in %s%s", video, status, want, out, errOut)
		}
	}
}

// "counter republish" makes the processors write the running counts of all videos again.
func TestRepublish(t *testing.T) {
	race.SkipShort(t)
	s := startStack(t)
	for _, video := range []string{"cat", "dog", "owl", "fox"} {
		s.like(video, 1)
	}
	s.eventually("the likes are published", func() bool {
		_, out, _ := execute(t, s.environ, "audit", "--output", "json")
		return strings.Contains(out, `"likes":4,"counted":4`)
	})
	var before map[string]int64
	s.eventually("there are running counts of each video", func() bool {
		before = s.newest("video_likes_live")
		return len(before) == 4
	})
	if status, _, errOut := execute(t, s.environ, "republish", "--yes"); status != exitGood {
		t.Fatalf("status %d, %s", status, errOut)
	}
	s.eventually("each video has newer running counts", func() bool {
		after := s.newest("video_likes_live")
		for video, offset := range before {
			if after[video] <= offset {
				return false
			}
		}
		return len(after) == 4
	})
}
