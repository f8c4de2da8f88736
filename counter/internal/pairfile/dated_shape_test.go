package pairfile_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/internal/format/backfill"
)

// perDate returns a file's likes on each date of a zone, its warnings, and its error.
func perDate(t *testing.T, text string, o pairfile.DatedOptions, zone *time.Location) (string, string, error) {
	file, err := pairfile.ReadDated(t.Context(), "-", strings.NewReader(text), o)
	if err != nil {
		return "", "", err
	}
	defer file.Close()
	likes := map[string]int64{}
	file.Each(func(r backfill.Row) error {
		likes[time.UnixMilli(r.At).In(zone).Format("01-02")] += r.Count
		return nil
	})
	warnings := slices.DeleteFunc(file.Notes, func(note string) bool { return !strings.HasPrefix(note, "Note") })
	return strings.Trim(fmt.Sprint(likes), "map[]"), strings.Join(warnings, "\n"), nil
}

var advice = regexp.MustCompile(`--(count|time)-column (?:'([^']*)'|(\w+))`)

// follow sets the first option that a message names. The column of likes stands for NAME.
func follow(message, likes string, o *pairfile.DatedOptions) bool {
	switch m := advice.FindStringSubmatch(message); {
	case m == nil && answers(message) != nil:
		o.Accept = answers(message)
	case m == nil:
		return false
	case m[1] == "time":
		o.TimeColumn = m[2] + m[3]
	default:
		o.CountColumn = strings.Replace(m[2]+m[3], "NAME", likes, 1)
	}
	return true
}

func TestTablesOfCountsAskUntilTheyAreRight(t *testing.T) {
	for _, tc := range []struct {
		header, row, likes string
		stops              bool
	}{
		{"date,video,votes", "DAY,cat,#", "", true},
		{"date,video,likes_total", "DAY,cat,#", "", true},
		{"date,video,Totals", "DAY,cat,#", "", true},
		{"id,day,video_id,views,new_likes,dislikes,comments", "7,DAY,cat,900,#,2,4", "", true},
		{"Date,Video,Video title,Video publish time,Duration,Views,Likes added,Likes removed", `DAY,cat,A cat,"Jan 5, 2020",61,900,#,3`, "", true},
		{"video_id,day,count(id)", "cat,DAY 00:00:00+00,#", "", true},
		{"post_id,date,score", "cat,DAY,#", "score", true},
		{"video_id,day,f0_", "cat,DAY,#", "f0_", false},
		{"video;date;Aufrufe;Gefällt mir", "cat;DAY;1.900;#", "Gefällt mir", false},
		{"video,time,daily_likes", "cat,DAY 23:59:59,#", "", true},
		{"date,video,country,hearts", "DAY,cat,de,#\nDAY,cat,fr,0", "", true},
		{"user_id,video_id,date,likes", "owner,cat,DAY,#", "", true},
		{"", `{"video":"cat","date":"DAY","views":900,"upvotes":#}`, "", true},
		{"video_id,date,likes,created_at", "cat,DAY,#,NEXT 00:05:12", "", true},
		{"video_id,stat_date,votes,created_at,updated_at", "cat,DAY,#,NEXT 00:05:12,NEXT 00:05:12", "", true},
		{"video,hour,likes,created_at", "cat,DAY 23:00,#,NEXT 00:05:12", "", true},
		{"video_id,day,likes,timestamp", "cat,DAY,#,2024-06-01 13:05:12", "", true},
		{"video_id,day,likes,created_at", "cat,DAY,#,2020-06-01", "", true},
		{"video,date,created_at,count", "cat,COMPACT,NEXTT02:13:07Z,#", "", true},
		{"video,date_id,created_at,count", "cat,COMPACT,NEXT 02:00:00,#", "", true},
	} {
		text := tc.header
		for i, count := range []string{"20", "0", "35"} {
			day := time.Date(2024, 3, 29+i, 0, 0, 0, 0, time.UTC)
			text += "\n" + strings.NewReplacer("DAY", day.Format(time.DateOnly), "#", count, "COMPACT", day.Format("20060102"),
				"NEXT", day.AddDate(0, 0, 1).Format(time.DateOnly)).Replace(tc.row)
		}
		var o pairfile.DatedOptions
		got, warnings, err := perDate(t, text, o, time.UTC)
		if (err != nil) != tc.stops {
			t.Errorf("%s\ngives %v, with the warnings %q", text, err, warnings)
		}
		for asked := 0; asked < 2 && follow(fmt.Sprint(err, warnings), tc.likes, &o); asked++ {
			got, warnings, err = perDate(t, text, o, time.UTC)
		}
		if got != "03-29:20 03-31:35" {
			t.Errorf("%s\nwith %+v gives %s, %v", text, o, got, err)
		}
	}
}

var days = strings.NewReplacer("D1", "2024-03-01", "D2", "2024-03-02", "D3", "2024-03-03", "|", "\n")

// The usual reading of these tables may be right, so the refusal also names the option that confirms it.
func TestDoubtfulTablesCanBeConfirmed(t *testing.T) {
	for _, tc := range []struct{ text, want, option string }{
		{"video,date,rating|cat,D1,5|cat,D2,3", "03-01:1 03-02:1", "--accept"},
		{"video,time,likes_total|cat,D1 09:15,2|cat,D2 10:30,2", "03-01:1 03-02:1", "--count-column none"},
		{"video,date,likes_total|cat,D1,2|dog,D1,1|cat,D2,2", "03-01:2 03-02:1", "--count-column none"},
		{"video,date,likes_total" + strings.Repeat("|cat,D1,500", 11), "03-01:11", "--count-column none"},
		{"video,time,likes,week|cat,D2,9,D1|cat,D3,4,D2", "03-02:9 03-03:4", "--time-column time"},
		{"video,created_at,count,signup_date|cat,D1 09:15,9,2021-05-02|cat,D2 17:40,4,2019-11-30", "03-01:9 03-02:4", "--time-column created_at"},
		{"video,created_at,count,signup_date|cat,D1 09:15,9,20210502|cat,D1 17:40,4,20191130", "03-01:13", "--time-column created_at"},
		{"video,date,total,new_likes|cat,D1,9,2|cat,D2,4,3", "03-01:9 03-02:4", "--count-column total"},
		{"video,date,metric,count|cat,D1,likes,9|cat,D1,views,40", "03-01:49", "--accept"},
		{"video,date,votes|cat,D1,10|cat,D2,10", "03-01:1 03-02:1", "--count-column none"},
		{"user,video,date,likes|owner,cat,D1,20|owner,dog,D2,7", "03-01:1 03-02:1", "--count-column none"},
		{"video,report_date,created_at,likes|cat,2024-01-01,2024-06-01 09:15,300|cat,2024-01-02,2024-06-01 09:15,2", "01-01:300 01-02:2", "--time-column report_date"},
		{"video,report_date,created_at,likes|cat,2024-01-01,2024-06-01 10:00,300|cat,2024-01-02,2024-06-01 11:00,2", "01-01:300 01-02:2", "--time-column report_date"},
		{"video,report_date,created_at,likes|cat,2024-01-01,2024-06-01 10:00,300|cat,2024-01-02,2024-06-01 10:00,2", "01-01:300 01-02:2", "--time-column report_date"},
		{"video,report_date,created_at,likes|cat,2024-01-01,2024-01-02 03:00,300|cat,2024-01-05,2024-01-06 03:00,2", "01-01:300 01-05:2", "--time-column report_date"},
		{"video,date,time|cat,D1,09:15|cat,D2,10:30", "03-01:1 03-02:1", "--time-column"},
		{"date,n2|D1,12|D2,7", "03-01:1 03-02:1", "--video-column"},
	} {
		var o pairfile.DatedOptions
		// A column that is chosen settles the question as well as the answer that the refusal names.
		got, _, err := perDate(t, days.Replace(tc.text), o, time.UTC)
		if flag, _, _ := strings.Cut(tc.option, " "); !strings.Contains(fmt.Sprint(err), flag) {
			t.Errorf("%s gives %s, %v, want a refusal that names %s", tc.text, got, err, tc.option)
		}
		switch flag, value, _ := strings.Cut(tc.option, " "); flag {
		case "--accept":
			o.Accept = answers(fmt.Sprint(err))
		case "--count-column":
			o.CountColumn = value
		case "--time-column":
			o.TimeColumn = cmp.Or(value, "date")
		case "--video-column":
			o.VideoColumn = "n2"
		}
		if got, _, err := perDate(t, days.Replace(tc.text), o, time.UTC); got != tc.want {
			t.Errorf("%s with %s gives %s, %v", tc.text, tc.option, got, err)
		}
	}
}

func TestPlausibleTablesNeedNoOption(t *testing.T) {
	for _, tc := range []struct{ text, want, warning string }{
		{"id,video,time|7,cat,D1 09:15|9,cat,D2 10:30", "03-01:1 03-02:1", ""},
		{"id,video,date|7,cat,D1|9,cat,D2", "03-01:1 03-02:1", ""},
		{"video,date,vote|cat,D1,1|cat,D2,1", "03-01:1 03-02:1", ""},
		{"video,time,seconds|cat,D1 09:15,40|cat,D2 10:30,7", "03-01:1 03-02:1", "--count-column"},
		{",video,date|0,cat,D1|1,cat,D2", "03-01:1 03-02:1", "--count-column"},
		{"video,date,seconds|cat,D1,40|cat,D1,7", "03-01:2", "--count-column"},
		{"user,video,date,likes|ann,cat,D1,2|bob,cat,D2,2", "03-01:1 03-02:1", ""},
		{"user,video,date,likes|ann,cat,D1,2|ann,cat,D2,2|bob,cat,D2,2", "03-01:1 03-02:1", ""},
		{"user,video,date,created_at|ann,cat,D1,D2 09:15", "03-02:1", ""},
		{"video,date,likes,views,dislikes,published|cat,D2,9,70,2,D1|cat,D3,4,50,3,D1", "03-02:9 03-03:4", ""},
		{"video,date,likes,created_at|cat,D1,9,D1 23:55|cat,D2,4,D2 23:55", "03-01:9 03-02:4", ""},
		{"video,created_at,likes,upload_date|cat,D2,9,D1|cat,D3,4,D1", "03-02:9 03-03:4", ""},
		{"video,created_at,likes,posted_on|cat,D2,9,D1|cat,D3,4,D1", "03-02:9 03-03:4", ""},
		{"favorites_post_id,created_at|cat,D1 09:15|cat,D2 10:30", "03-01:1 03-02:1", ""},
		{"votes.video_id,time|7,D1 09:15|7,D2 10:30", "03-01:1 03-02:1", ""},
		{"video,date,total|cat,D1,9|cat,D2,4|cat,D3,7", "03-01:9 03-02:4 03-03:7", ""},
		{"video,date,total|cat,D1,4|cat,D2,7|cat,D3,9", "03-01:4 03-02:7 03-03:9", "--cumulative"},
		{"date,video_id,views,likes|20240301,cat,70,9|20240302,cat,50,4", "03-01:9 03-02:4", ""},
		{"video,created_at,count,video_created|cat,D2,9,D1|cat,D3,4,D1", "03-02:9 03-03:4", ""},
		{"video,created_at,count,date|cat,D2,9,D1|cat,D3,4,D1", "03-02:9 03-03:4", ""},
		{"video,time,count,date|cat,D2T00:00+01:00,9,D2|cat,D2T01:00+01:00,4,D2|cat,D3T05:00+01:00,2,D3", "03-01:9 03-02:4 03-03:2", ""},
		{"video,time,count,date|cat,D2T02:00Z,9,D1|cat,D2T03:00Z,4,D1|cat,D2T20:00Z,2,D2", "03-02:15", "--time-column date"},
		{"id,video,created_at,count|20240227,cat,D1 09:15,9|20240228,cat,D2 09:15,4", "03-01:9 03-02:4", ""},
		{"likes.video,likes.time|cat,D1 09:15|cat,D2 10:30", "03-01:1 03-02:1", ""},
		{"likes.video,likes.time|7,D1 09:15|7,D2 10:30", "03-01:1 03-02:1", ""},
		{"votes_post,time|7,D1 09:15|7,D2 10:30", "03-01:1 03-02:1", ""},
		{"likes.seconds,video,date|71,cat,D1|34,cat,D2", "03-01:1 03-02:1", "--count-column"},
		{"uid,post_id,date|71,cat,D1|34,cat,D3", "03-01:1 03-03:1", "--count-column"},
		{"video,date,total|cat,D1,140|cat,D2,|cat,D3,139", "03-01:140 03-03:139", "--cumulative"},
		{"video,date,count|cat,D1,1|cat,D2,1", "03-01:1 03-02:1", ""},
		{"video,created_at,likes|cat,D1,9|dog,D2,4|eel,D3,7", "03-01:9 03-02:4 03-03:7", "only one row"},
	} {
		got, warnings, err := perDate(t, days.Replace(tc.text), pairfile.DatedOptions{}, time.UTC)
		if got != tc.want || !strings.Contains(warnings, tc.warning) || tc.warning == "" && warnings != "" {
			t.Errorf("%s gives %s, %v, with the warnings %q", tc.text, got, err, warnings)
		}
	}
}

func TestOptionsSettleDoubts(t *testing.T) {
	rising := "video,date,likes"
	for i := range 40 {
		rising += fmt.Sprintf("\nv%d,2024-03-01,100\nv%[1]d,2024-03-02,101\nv%[1]d,2024-03-03,103", i)
	}
	nightly := "video,created_at,applause"
	for day := 1; day < 20; day++ {
		nightly += fmt.Sprintf("\ncat,2024-03-%02d 23:%02d,%d", day, day*17%60, day*7%10)
	}
	type options = pairfile.DatedOptions
	snapshots := options{Cumulative: new(true)}
	for _, tc := range []struct {
		text string
		o    options
		want string
	}{
		{nightly, options{}, "pass --count-column"},
		{"video,date,votes\ncat,2024-03-01,10\ndog,2024-03-01,7", options{}, "pass --count-column votes"},
		{rising, options{}, "03-01:4000 03-02:4040 03-03:4120"},
		{rising, options{Before: "20240303"}, "03-01:4000 03-02:4040"},
		{rising, snapshots, "03-01:4000 03-02:40 03-03:80"},
		{rising, options{Cumulative: new(true), Before: "2024-03-03"}, "03-01:4000 03-02:40"},
		{rising, options{Cumulative: new(false)}, "03-01:4000 03-02:4040 03-03:4120"},
		{"user,video,date,likes\nann,cat,2024-03-03,9\nann,cat,2024-03-01,5\nann,cat,2024-03-04,", snapshots, "03-01:5 03-03:4"},
		{"video,date,likes\ncat,2024-03-01,100\ncat,2024-03-02,0\ncat,2024-03-03,110\ncat,2024-03-04,108", snapshots, "03-01:100 03-03:8"},
		{"video,date,votes\ncat,2024-03-01,5", snapshots, "name it with --count-column"},
		{"video,date,votes\ncat,2024-03-01,5", options{CountColumn: "none"}, "03-01:1"},
		{"date,votes\n2024-03-01,5", options{}, "--video-column"},
	} {
		got, _, err := perDate(t, tc.text, tc.o, time.UTC)
		if got != tc.want && (err == nil || !strings.Contains(err.Error(), tc.want)) {
			t.Errorf("%.70q with %+v gives %s, %v, want %s", tc.text, tc.o, got, err, tc.want)
		}
	}
}

// Up to each day, a video has as many likes as its highest snapshot so far, but never more than its last one.
func TestSnapshotsEqualARecount(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		totals := rapid.SliceOfN(rapid.Int64Range(0, 30), 1, 9).Draw(rt, "totals")
		var rows, want []string
		var sum int64
		for i, total := range totals {
			rows = append(rows, fmt.Sprintf("cat,2024-03-0%d,%d", i+1, total))
			if upTo := min(slices.Max(totals[:i+1]), totals[len(totals)-1]); upTo > sum {
				want = append(want, fmt.Sprintf("03-0%d:%d", i+1, upTo-sum))
				sum = upTo
			}
		}
		text := "video,date,total\n" + strings.Join(rapid.Permutation(rows).Draw(rt, "order"), "\n")
		got, _, err := perDate(t, text, pairfile.DatedOptions{Cumulative: new(true)}, time.UTC)
		if got != strings.Join(want, " ") || err != nil {
			rt.Fatalf("got %s, %v, want %s", got, err, want)
		}
	})
}

func TestADayKeepsItsDate(t *testing.T) {
	readers := []string{"Pacific/Honolulu", "America/New_York", "UTC", "Europe/Berlin", "Asia/Kolkata", "Pacific/Auckland"}
	check := func(fileZone, readerZone string) {
		zone, _ := time.LoadLocation(readerZone)
		o := pairfile.DatedOptions{TimeZone: fileZone}
		if got, _, err := perDate(t, "video,date,likes\ncat,2023-01-01,120", o, zone); got != "01-01:120" {
			t.Errorf("a day in %s is %s in %s: %v", fileZone, got, readerZone, err)
		}
	}
	for _, fileZone := range readers {
		for _, readerZone := range readers {
			check(fileZone, readerZone)
		}
	}
	for _, fileZone := range []string{"Pacific/Pago_Pago", "Pacific/Chatham", "Pacific/Kiritimati"} {
		check(fileZone, fileZone)
		check(fileZone, "UTC")
	}
}

func TestYearsOfTwoDigits(t *testing.T) {
	for _, tc := range []struct{ date, order, want string }{
		{"11/26/24", "mdy", "2024-11-26"},
		{"11/26/24 9:15 PM", "", "2024-11-26"},
		{"26.11.24", "dmy", "2024-11-26"},
		{"1/2/99", "dmy", "1999-02-01"},
		{"26-Nov-24", "", "2024-11-26"},
		{"1/2/24", "", "--date-order"},
		{"24/11/26", "", "--date-order"},
	} {
		var got string
		text := "viewer,video,time\nann,cat," + tc.date
		if file, err := pairfile.Read(t.Context(), "-", strings.NewReader(text), pairfile.Options{DateOrder: tc.order}); err != nil {
			got = err.Error()
		} else {
			got = time.UnixMilli(file.Oldest).UTC().Format(time.DateOnly)
			file.Close()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%+v gives %s", tc, got)
		}
	}
}
