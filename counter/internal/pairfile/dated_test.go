package pairfile_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/internal/format/backfill"
)

// datedRows returns the rows of a file, or its error.
func datedRows(t *testing.T, text string, o pairfile.DatedOptions) string {
	file, err := pairfile.ReadDated(t.Context(), "-", strings.NewReader(text), o)
	if err != nil {
		return err.Error()
	}
	defer file.Close()
	var rows []string
	file.Each(func(r backfill.Row) error {
		row := fmt.Sprintf("%s %s %d/%d", r.Video, time.UnixMilli(r.At).UTC().Format("01-02 15:04"), r.Count, r.All)
		if r.After > 0 {
			row += fmt.Sprintf(" -%dh +%dh", r.Before/3_600_000, r.After/3_600_000)
		}
		rows = append(rows, row)
		return nil
	})
	return strings.Join(rows, ", ")
}

func TestDatedSpellings(t *testing.T) {
	times := strings.NewReplacer("T1", "2019-03-01T09:15:00Z", "T2", "2019-03-02 10:30:00+00")
	for _, text := range []string{
		"video,time\ndog,T1\ncat,T2\ncat,T1\n",
		"T1, dog\rT2, cat\rT1, cat\r",
		"cat\tT1\ncat\tT2\ndog\t1551431700\n",
		"Date;Likes;Video ID\nT1;1;dog\nT2;1,0;cat\nT1;1;cat\nT1;0;eel\nT2;;eel\n",
		"id,user_id,video_id,created_at,likes\n1,ann,cat,T2,9\n2,bob,cat,T2,9\n3,ann,cat,T1,9\n4,ann,dog,T1,9\n5,cy,dog,,9\n",
		`{"user":"a","video":"cat","time":"T1"}` + "\n" + `{"user":"b","video":"cat","time":"T2"}` + "\n" +
			`{"user":"a","video":"dog","time":"T1"}` + "\n" + `{"user":"b","video":"dog"}` + "\n" +
			`{"user":"a","video":"dog","time":"T2"}`,
	} {
		const want = "cat 03-01 09:15 1/2, cat 03-02 10:30 1/2, dog 03-01 09:15 1/1"
		if got := datedRows(t, times.Replace(text), pairfile.DatedOptions{}); got != want {
			t.Errorf("%q gives %s", text, got)
		}
	}
}

func TestDatedWithoutVideos(t *testing.T) {
	for _, header := range []string{"date,likes", "created_at,user_id"} {
		if got := datedRows(t, header+"\n2019-03-01,12", pairfile.DatedOptions{}); !strings.Contains(got, "--video-column") {
			t.Errorf("%s gives %s", header, got)
		}
	}
}

func TestDatedAnonymousLikes(t *testing.T) {
	const text = "user,video,time\n,cat,2019-03-01 09:15\nNULL,cat,2019-03-01 09:16"
	var o pairfile.DatedOptions
	if got := datedRows(t, text, o); !strings.Contains(got, "--viewer-column none") {
		t.Errorf("the refusal lacks the flag: %s", got)
	}
	o.ViewerColumn = "none"
	if got := datedRows(t, text, o); got != "cat 03-01 09:15 1/2, cat 03-01 09:16 1/2" {
		t.Errorf("the flag gives %s", got)
	}
}

func TestDatedCounts(t *testing.T) {
	type options = pairfile.DatedOptions
	in := func(zone string) options { return options{TimeZone: zone} }
	for _, tc := range []struct {
		rows string
		o    options
		want string
	}{
		{`cat,2019-03-31,"1,200"`, options{}, "cat 03-31 10:00 1200/1200 -10h +14h"},
		{"cat,2019-03-31,5", in("Europe/Berlin"), "cat 03-31 10:00 5/5 -11h +12h"},
		{"cat,2019-03-31,5", in("America/New_York"), "cat 03-31 10:00 5/5 -6h +18h"},
		{"cat,2019-03-31 00:00:00+01,5\ncat,2019-04-01T00:00:00.000+02:00,5", options{}, "all times are midnights"},
		{"cat,2019-03-31 00:00:00+01,5", in("Europe/Berlin"), "cat 03-31 10:00 5/5 -11h +12h"},
		{"cat,2019-03-31 00:00:00+00,5", in("Europe/Berlin"), "cat 03-31 10:00 5/5 -10h +14h"},
		{"cat,2019-03-30 00:00:00+01,5\ncat,2019-03-30 10:00:00+01,5", options{}, "cat 03-29 23:00 5/10 -0h +1h"},
		{"cat,2019-03-31 07:00,5", options{}, "cat 03-31 07:00 5/5 -0h +1h"},
		{"cat,2019-03-30,5\ncat,2019-03-31,5", options{Before: "2019-03-31"}, "cat 03-30 10:00 5/5"},
		{"cat,2019-03-31,2.000", options{DecimalMark: "point"}, "cat 03-31 10:00 2/2"},
		{"cat,2019-03-31,2.000", options{DecimalMark: "comma"}, "cat 03-31 10:00 2000/2000"},
		{"cat,2019-03-31,2.000", options{}, `line 2: the count "2.000"`},
		{"cat,2019-03-31,2.500", options{DecimalMark: "point"}, `line 2: the count "2.500"`},
		{"cat,2019-03-31,1\ncat,2019-03-31,-1", options{}, `line 3: the count "-1"`},
		{"cat,2019-03-31,9007199254740992\ncat,2019-03-31,1", options{}, `line 3: the count "1"`},
		{"cat,2019-02-31,1", options{}, `line 2: the time "2019-02-31"`},
		{"cat,2219-03-31,1", options{}, `line 2: the time "2219-03-31"`},
		{",2019-03-31,1", options{}, "line 2: the row has no video"},
		{"cat,2019-03-31,1", options{CountColumn: "2"}, `column 2 ("day") is wanted twice`},
		{"cat,2019-03-31,1", options{CountColumn: "hearts"}, `--count-column "hearts"`},
		{"cat,2019-03-31,1", options{Before: "soon"}, `--before "soon"`},
	} {
		if got := datedRows(t, "video,day,count\n"+tc.rows, tc.o); !strings.HasPrefix(got, tc.want) {
			t.Errorf("%q gives %s, want %s", tc.rows, got, tc.want)
		}
	}
}
