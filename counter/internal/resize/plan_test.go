package resize

import (
	"slices"
	"strings"
	"testing"

	"distributed-counter/likes"
)

func TestPlan(t *testing.T) {
	topics := likes.DefaultTopics()
	whole := found{repartition: 3, changelog: 3, live: 3}
	begun := &Begun{From: 3, To: 12}
	with := func(change func(*found)) found { f := whole; change(&f); return f }
	for name, tc := range map[string]struct {
		found found
		to    int
		steps []Step
		from  int
		err   string
	}{
		"more partitions":                        {whole, 12, []Step{Copy, Replace}, 3, ""},
		"fewer partitions":                       {whole, 1, []Step{Copy, Replace}, 3, ""},
		"the number does not change":             {whole, 3, nil, 3, ""},
		"unused partitions are ignored":          {with(func(f *found) { f.repartition = 9 }), 3, nil, 3, ""},
		"no partitions":                          {whole, 0, nil, 0, "expected 1 to 1000"},
		"too many partitions":                    {whole, 1001, nil, 0, "expected 1 to 1000"},
		"a processor runs":                       {with(func(f *found) { f.members = []string{"a at 10.0.0.1"} }), 12, nil, 0, "stop them all first: a at 10.0.0.1"},
		"no topics":                              {found{}, 12, nil, 0, "there is no topic video_clicks_partitioned yet"},
		"no repartition topic":                   {with(func(f *found) { f.repartition = 0 }), 12, nil, 0, "video_clicks_partitioned is missing: start the processors"},
		"no changelog":                           {with(func(f *found) { f.changelog = 0 }), 12, nil, 0, "video_clicks_partitioned-changelog is missing: start the processors"},
		"no running counts":                      {with(func(f *found) { f.live = 0 }), 12, nil, 0, "video_likes_live is missing: start the processors"},
		"interrupted while copying":              {with(func(f *found) { f.copied, f.begun = true, begun }), 12, []Step{Drop, Copy, Replace}, 3, ""},
		"go back while the copy is incomplete":   {with(func(f *found) { f.copied = true }), 3, []Step{Drop}, 3, ""},
		"interrupted after copying":              {with(func(f *found) { f.copied, f.complete, f.begun = true, true, begun }), 12, []Step{Replace}, 3, ""},
		"go back after the copy is complete":     {with(func(f *found) { f.copied, f.complete, f.untouched, f.begun = true, true, true, begun }), 3, []Step{Drop}, 3, ""},
		"resume after the topics were deleted":   {found{copied: true, complete: true, begun: begun}, 12, []Step{Replace}, 3, ""},
		"go back after the topics were deleted":  {found{copied: true, complete: true, begun: begun}, 3, []Step{Replace}, 3, ""},
		"a processor runs while topics are gone": {found{copied: true, complete: true, begun: begun, members: []string{"a"}}, 3, nil, 0, "stop them all first"},
		"resume with a different target number":  {found{repartition: 12, copied: true, complete: true, begun: begun}, 5, []Step{Replace}, 3, ""},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := tc.found.plan(tc.to, &topics)
			if tc.err != "" {
				if err == nil || !strings.Contains(err.Error(), tc.err) {
					t.Fatalf("got %v, want an error with %q", err, tc.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(p.Steps, tc.steps) || p.From != tc.from || p.To != tc.to {
				t.Errorf("got %+v, want %v from %d", p, tc.steps, tc.from)
			}
		})
	}
}
