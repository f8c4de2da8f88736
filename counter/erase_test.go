package main

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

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
	t.Parallel()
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
	inEmptySite(t, func(s *site) {
		newest := func() map[string]int64 {
			offsets := make(map[string]int64)
			for _, rec := range s.read(s.topics.Live) {
				offsets[string(rec.Key)] = rec.Offset
			}
			return offsets
		}
		s.likeEach("cat", "dog", "owl", "fox")
		s.prints("audit --output json", `"likes":4,"counted":4`)
		time.Sleep(15 * time.Second) // the end of a window with likes would also cause new running counts
		before := newest()
		s.ends(exitGood, "republish --yes")
		time.Sleep(5 * time.Second)
		after := newest()
		if len(before) != 4 || len(after) != 4 {
			s.Fatalf("the videos with running counts are %v and then %v, want all four", before, after)
		}
		for video, offset := range before {
			if after[video] <= offset {
				s.Errorf("%s has no newer running counts", video)
			}
		}
	})
}
