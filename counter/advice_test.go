package main

import (
	"cmp"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/format/pairs"
)

var tableText = strings.NewReplacer("|", "\n", "D1", "2024-03-01", "D2", "2024-03-02")

// recount reads a table as a command line does, but without a fleet. It returns the likes, and the notes of the plan.
func recount(t *testing.T, args []string, table string) (likes, notes string, err error) {
	var all []string
	add := func(format string, args ...any) error {
		all = append(all, fmt.Sprintf(format, args...))
		return nil
	}
	date := func(ms int64) string {
		if ms == 0 {
			return ""
		}
		return time.UnixMilli(ms).UTC().Format("@01-02")
	}
	var forImport importFlags
	var forBackfill backfillFlags
	set, in := pflag.NewFlagSet("", pflag.ContinueOnError), strings.NewReader(tableText.Replace(table))
	if args[0] == "backfill" {
		forBackfill.define(set)
	} else {
		forImport.define(set)
	}
	if err := set.Parse(args[1:]); err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	if args[0] == "backfill" {
		f, err := pairfile.ReadDated(t.Context(), "-", in, forBackfill.options(set))
		if err != nil {
			return "", "", err
		}
		defer f.Close()
		err = f.Each(func(r backfill.Row) error { return add("%s%s=%d", r.Video, date(r.At), r.Count) })
		return strings.Join(all, " "), strings.Join(f.Notes, "\n"), err
	}
	if err := forImport.pairs.check(set); err != nil {
		return "", "", err
	}
	if forImport.pairs.on {
		f, err := pairfile.Read(t.Context(), "-", in, forImport.pairOptions())
		if err != nil {
			return "", "", err
		}
		defer f.Close()
		err = f.Each(func(r pairs.Row) error { return add("%s>%s%s", r.Viewer, r.Video, date(r.At)) })
		return strings.Join(all, " "), strings.Join(f.Notes, "\n"), err
	}
	f, err := totals.Read(t.Context(), "-", in, forImport.Options)
	if err != nil {
		return "", "", err
	}
	defer f.Close()
	err = f.Each(func(video []byte, total int64) error { return add("%s=%d", video, total) })
	return strings.Join(all, " "), strings.Join(f.Notes, "\n"), err
}

// takeAdvice changes a command line as a message says. The choice is the option whose condition is true of the table:
//
//	--accept            the message has the value; all such options are taken
//	--duplicates sum    the message offers these very words
//	--video-column=id   the message names the option, and only the owner knows its value
func takeAdvice(t *testing.T, args []string, message, choice string) []string {
	t.Helper()
	flag, _, ownValue := strings.Cut(choice, "=")
	if !strings.Contains(message, flag) {
		t.Fatalf("%q: the message does not advise %s: %s", args, flag, message)
	}
	line := choice
	if !ownValue && (choice == "--accept" || strings.HasSuffix(choice, "-column")) {
		line = strings.Join(regexp.MustCompile(flag+` ((\$?'[^']*'|\\')+|\S*[^\s.,])`).FindAllString(message, -1), " ")
	}
	if m := regexp.MustCompile(flag + ` instead of (--\S+)`).FindStringSubmatch(message); m != nil {
		i := slices.Index(args, m[1])
		args = slices.Concat(args[:i], args[i+2:])
	}
	if !strings.Contains(line, "'") {
		return slices.Concat(args, strings.Fields(line))
	}
	words, err := exec.CommandContext(t.Context(), "bash", "-c", `printf '%s\n' `+line).Output()
	if err != nil {
		t.Fatalf("a shell cannot read %s: %v", line, err)
	}
	return slices.Concat(args, strings.Split(strings.TrimSuffix(string(words), "\n"), "\n"))
}

// Each table is refused, or gets a note, until its owner has followed the advice. It then gives its true likes. The
// messages that need a fleet are in import_doubts_test.go, and those of the gateway in testdata/backfill.txt.
func TestFollowingAMessageGivesTheTrueLikes(t *testing.T) {
	const (
		log    = "import --total-column none"
		paired = "import --pairs"
		likes  = "id,user_id,video_id,created_at|1,ann,cat,D1|2,bob,cat,D2"
	)
	now := time.Now().UTC()
	inTokyo := now.Add(9 * time.Hour).Format(time.DateTime)
	var met []doubt.Code
	for _, tc := range []struct{ command, table, choices, want string }{
		{"import", likes, "--pairs", "ann>cat@03-01 bob>cat@03-02"},
		{"import", likes, "--total-column none;--pairs", "ann>cat@03-01 bob>cat@03-02"},
		{"import", likes, "--total-column none;--accept", "cat=2"},
		{"import", "viewer,video,time|ann,cat,D1", "--pairs", "ann>cat@03-01"},
		{"import", "user_id,video_id|7,cat", "--pairs", "7>cat"},
		{"import", "user,video,likes|ann,cat,1|bob,cat,1", "--pairs", "ann>cat bob>cat"},
		{"import", "user_id,video_id,likes|ann,cat,1|bob,cat,1", "--duplicates sum;--pairs", "ann>cat bob>cat"},
		{"import", "user_id,video_id,likes|ann,cat,5|bob,cat,2", "--duplicates sum;--accept", "cat=7"},
		{"import", "user_id,video,date,likes|ann,cat,D1,5|ann,cat,D2,2|bob,dog,D1,1", "--duplicates sum", "cat=7 dog=1"},
		{log, "voter_id,video_id|ann,cat|bob,cat", "--pairs;--viewer-column=voter_id", "ann>cat bob>cat"},
		{log, "liker_id,video_id|ann,cat|bob,dog", "--pairs;--viewer-column=liker_id", "ann>cat bob>dog"},
		{"import", "video,time|cat,D1|cat,D2", "--total-column none", "cat=2"},
		{"import", "video|cat|cat", "--total-column none", "cat=2"},
		{"import", "video,n|cat,7|cat,8", "--total-column none", "cat=2"},
		{"import", "a,b,c|cat,1,2", "--video-column=a;--total-column=c", "cat=2"},
		{"import", "video,likes,total|cat,1,2", "--total-column=total", "cat=2"},
		{"import", "501,12|502,13", "--video-column=1", "501=12 502=13"},
		{"import", "id,post_id,likes|1,cat,5", "--video-column=post_id", "cat=5"},
		{"import", "id,title,video,likes|7,A,a.mp4,5", "--video-column=id", "7=5"},
		{"import", "date,likes|D1,5", "--video-column=date", "2024-03-01=5"},
		{"import", "video,dislikes,|cat,5,", "--total-column=dislikes", "cat=5"},
		{"import", "video,ts|cat,1735689600", "--total-column=ts", "cat=1735689600"},
		{log, "clip,x|video,a|cat,b", "--video-column=clip", "cat=1 video=1"},
		{"import", `{"cat":5,"dog":7}`, "--video-column=cat", "5=7"},
		{"import", "'cat',5", "--separator comma;--accept", "'cat'=5"},
		{"import", "a\\\\b\t5", "--backslashes text", `a\\b=5`},
		{log, "video,x" + strings.Repeat("|cat,a", 200) + `|dog,b\,c`, "--backslashes escape", "cat=200 dog=1"},
		{"import", "video;total|cat;1.234", "--decimal-mark comma", "cat=1234"},
		{"import", "video;total|cat;1.000", "--decimal-mark point", "cat=1"},
		{"import", "video,date,count|cat,D1,4|cat,D2,3", "--duplicates sum", "cat=7"},
		{"import", "video,date,total|cat,D1,4|cat,D2,3", "--duplicates last", "cat=3"},
		{"import", "video,date,total|cat,D2,4|cat,D1,3", "--duplicates max", "cat=4"},
		{"import", "video,is_mobile,count|cat,t,4|cat,f,3", "--accept;--duplicates sum", "cat=7"},
		{"import", "id,likeable_type,count|1,Video,4|2,Clip,3", "--accept", "1=4 2=3"},
		{"import", "video,total|a,3|b,1|c,1|d,1", "--accept", "a=3 b=1 c=1 d=1"},
		{"import", "video,total|Ge\u00adsamt,3|b,1", "--accept", "Ge\u00adsamt=3 b=1"},
		{"import", "video,total|cat,1|Total,9", "--accept", "Total=9 cat=1"},
		{"import", "video,total|1.23E+11,1|cat,2|Total,3", "--accept", "1.23E+11=1 cat=2"},
		{"import", "video,total|1234567890123450000,1", "--accept", "1234567890123450000=1"},
		{"import", "video,total|'cat',1", "--accept", "'cat'=1"},
		{"import", "video,total|NA,1|'007,2", "--accept", "007=2 NA=1"},
		{"import", "video,total|caf\ufffd,1", "--accept", "caf\ufffd=1"},
		{"import", "video,total| cat,1", "--exact-ids", " cat=1"},
		{"import", "url,7|cat,5", "--accept", "cat=5 url=7"},
		{"import", "video,total|cat,5|dog,7,", "--accept", "cat=5 dog=7"},
		{log, "video,Like count|cat,5", "--total-column", "cat=5"},
		{log, "video,likes|cat,2|cat,2", "--accept", "cat=2"},
		{log, "video|cat|video", "--accept", "cat=1 video=1"},
		{log, "video,time|Total,D1", "--accept", "Total=1"},
		{log, "clip,time|cat,D1", "--video-column=clip", "cat=1"},
		{log, "id,clip|1,cat|2,cat", "--video-column=clip", "cat=2"},
		{paired, "user,video,Ann's app,type|ann,cat,t,web|bob,cat,f,tv", "--accept", "ann>cat bob>cat"},
		{paired, "user,video,notified_at|ann,cat,D1|bob,cat,", "--accept", "ann>cat bob>cat"},
		{paired, "fan,story|ann,cat", "--viewer-column=fan --video-column=story", "ann>cat"},
		{paired, "user,video,when|ann,cat,D1", "--time-column=when", "ann>cat@03-01"},
		{paired, "user,video,time|ann,cat,soon", "--time-column none", "ann>cat"},
		{paired, "user,video,time|ann,cat,2999-01-02T00:00Z", "--time-column none", "ann>cat"},
		{paired, "user,video,time|ann,cat,01/02/2024", "--date-order dmy", "ann>cat@02-01"},
		{paired, "user,video,time|ann,cat,1/2/24", "--date-order mdy", "ann>cat@01-02"},
		{paired, "user,video,time|ann,cat,D1 01:00", "--time-zone=+05:00", "ann>cat@02-29"},
		{paired, "user,video,time|ann,cat," + inTokyo, "--time-zone=+09:00", "ann>cat@" + now.Format("01-02")},
		{"import --time-zone +05:00", "user,video,time|ann,cat,D1", "--pairs", "ann>cat@02-29"},
		{"backfill", "video,date,votes|cat,D1,9|cat,D2,4", "--count-column", "cat@03-01=9 cat@03-02=4"},
		{"backfill", "video,date,votes|cat,D1,4|cat,D2,9", "--count-column;--cumulative", "cat@03-01=4 cat@03-02=5"},
		{"backfill", "video,date,likes_total|cat,D1,2|cat,D2,2", "--accept", "cat@03-01=1 cat@03-02=1"},
		{"backfill", "video,date,total,new_likes|cat,D1,9,2", "--accept", "cat@03-01=9"},
		{"backfill", "video,date,claps|cat,D1,9|cat,D2,4", "--count-column=claps", "cat@03-01=9 cat@03-02=4"},
		{"backfill", "video,date,score|cat,D1,9|cat,D2,4", "--count-column=score", "cat@03-01=9 cat@03-02=4"},
		{"backfill --ignore-totals", "video,date,secs|cat,D1,9|cat,D2,4", "--accept", "cat@03-01=1 cat@03-02=1"},
		{"backfill --count-column none", "video,date,count|cat,D1,9", "--count-column", "cat@03-01=9"},
		{"backfill --cumulative", "video,date,x|cat,D1,4|cat,D2,9", "--count-column=x", "cat@03-01=4 cat@03-02=5"},
		{"backfill", "video,day,count,created_at|cat,D1,9,D2 02:13", "--time-column", "cat@03-01=9"},
		{"backfill", "video,created_at,count,signup|cat,D2 02:13,9,D1", "--accept", "cat@03-02=9"},
		{"backfill", "video,created_at,seen|cat,never,D1", "--time-column=seen", "cat@03-01=1"},
		{"backfill", "video,date,land,count|cat,D1,de,2|cat,D1,fr,3", "--accept", "cat@03-01=2 cat@03-01=3"},
		{"backfill --cumulative", "video,date,total|cat,D1,2|cat,D1,3", "--accept", "cat@03-01=2 cat@03-01=1"},
		{"backfill", "user,video,date|,cat,D1|ann,cat,D2", "--viewer-column none", "cat@03-01=1 cat@03-02=1"},
		{"backfill", "video;date;count|cat;D1;1.234", "--decimal-mark comma", "cat@03-01=1234"},
		{"backfill", "video,date,count|cat,D1T00:00+01:00,2", "--time-zone Europe/Berlin", "cat@03-01=2"},
		{"backfill", "date,n2|D1,12|D2,7", "--video-column=n2", "12@03-01=1 7@03-02=1"},
	} {
		t.Run("", func(t *testing.T) {
			args := strings.Fields(tc.command)
			for choice := range strings.SplitSeq(tc.choices, ";") {
				_, notes, err := recount(t, args, tc.table)
				met = doubt.Add(met, doubt.In(err)...)
				args = takeAdvice(t, args, cmp.Or(notes, fmt.Sprint(err)), choice)
			}
			if got, _, err := recount(t, args, tc.table); got != tc.want || err != nil {
				t.Errorf("%s with %q gives %q, %v, want %q", tc.table, args, got, err, tc.want)
			}
		})
	}
	ofFiles := strings.Split(fromManual(t, "reference/commands.md"), "\n### ")[1]
	for _, m := range regexp.MustCompile("(?m)^\\| `(\\w+)` ").FindAllStringSubmatch(ofFiles, -1) {
		if !slices.Contains(met, doubt.Code(m[1])) {
			t.Errorf("no case follows the advice of %s", m[1])
		}
	}
}

// A script has the answers for its first file, and then gets a file with another question.
func TestAnAnswerSettlesOnlyItsQuestion(t *testing.T) {
	for _, tc := range []struct{ command, first, later, asked string }{
		{"import --pairs", "user,video,is_mobile|ann,cat,t|bob,cat,f",
			"user,video,is_mobile,deleted_at|ann,cat,t,|bob,cat,f,D1", "other_rows:deleted_at"},
		{"import", "video,total|a,3|b,1|c,1|d,1", "video,total|a,3|b,1|c,1|All,5", "sum_row:All"},
		{"import", "video,total|a,3|b,1|c,1|d,1", "video,total,reaction|a,3,like|b,1,dislike", "other_rows:reaction"},
		{"import", "url,7|cat,5", "page,2024|cat,5", "header_or_row:page,2024"},
		{"import", "video,total|NA,1", "video,total|NA,1|NaN,2", "null_id:NaN"},
		{"import --pairs", "user,video|ann,1.23E+11", "user,video|1.23E+11,cat", "mangled_id:viewer"},
		{"backfill", "video,date,land,count|cat,D1,de,2|cat,D1,fr,3",
			"video,date,land,metric,count|cat,D1,de,likes,2|cat,D1,de,views,3", "repeated_time:land,metric"},
		{"backfill", "video,date,likes_total|cat,D1,2", "video,date,likes_total,votes|cat,D1,2,7", "unread_counts:likes_total,votes"},
	} {
		args := strings.Fields(tc.command)
		_, _, err := recount(t, args, tc.first)
		args = takeAdvice(t, args, fmt.Sprint(err), "--accept")
		if _, _, err := recount(t, args, tc.first); err != nil {
			t.Errorf("%s with %q: %v", tc.first, args, err)
		}
		if got, _, err := recount(t, args, tc.later); err == nil || !strings.Contains(err.Error(), tc.asked) {
			t.Errorf("%s with %q gives %q, %v, want the question %s", tc.later, args, got, err, tc.asked)
		}
	}
}

// An unread column stops a table if it may mark rows that are no likes of videos, and not for a video's state.
func TestWhichUnreadColumnsStop(t *testing.T) {
	const summed = "import --duplicates sum"
	var many strings.Builder // more videos than are followed
	for i := range 1100 {
		fmt.Fprintf(&many, "|v%d,1,10,D1", i)
	}
	for _, tc := range []struct{ command, table, column string }{
		{"import", "video_id,reaction,count|cat,like,10|cat,dislike,4", "reaction"},
		{summed, "video_id,reaction,count|cat,like,10|cat,dislike,4", "reaction"},
		{"import --duplicates max", "video_id,x,count|cat,like,1|cat,dislike,4", "x"},
		{summed, "video,deleted_at,count|cat,,10|cat,D1,4", "deleted_at"},
		{"import", "id,likeable_type,count|7,Video,9|12,Comment,4", "likeable_type"},
		{"import", "id,likeable_type,count|7,Post,9|12,Photo,4", "likeable_type"},
		{"import", "id,type,count|7,Video,9|12,Photo,4", "type"},
		{"import", "video,vote,count|cat,1,9|dog,-1,4", "vote"},
		{"import", "video,is_like,count|cat,t,9|dog,f,4", "is_like"},
		{"backfill", "video,date,reaction,count|cat,D1,like,9|cat,D2,dislike,4", "reaction"},
		{"import --pairs", "user,video,archived_at|ann,cat,|bob,cat,D1", "archived_at"},
		{"import --pairs", `{"user":1,"video":2}|{"user":1,"video":3,"hiddenAt":"D1"}`, "hiddenAt"},
		{"import", "video_id,value,count,updated_at|a,1,10,D1|a,-1,4,D2", "value"},
		{summed, "video_id,value,count,updated_at|a,1,10,D1|b,1,2,D1|a,-1,4,D2", "value"},
		{summed, "video_id,value,count,updated_at" + many.String() + "|a,1,10,D1|a,0,4,D2", "value"},
		{summed, "video,status,count,updated_at|a,active,10,D1|a,deleted,4,D2", "status"},
		{summed, `{"video":1,"count":9,"day":"D1"}|{"video":1,"count":4,"day":"D2","deletedAt":"D2"}`, "deletedAt"},
		{"import --duplicates max", "video_id,value,count|a,1,3|a,-1,4", "value"},
		{summed, "video,is_deleted,count,updated_at|a,0,10,D1|a,1,4,D2", "is_deleted"},
		{"import --duplicates last", "video_id,value,count|a,1,3|a,-1,4", "value"},
		{"import --duplicates max", "id,type,count|7,video,3|7,photo,4", "type"},
		{"backfill", "video,date,value,count|a,D1,1,10|a,D2,-1,4", "value"},
		{"import", "id,likeable_type,count|12,Comment,4", "likeable_type"},
		{"import", "id,type,count|7,video,9|12,comment,4", "type"},
		{"import", `id,target,count|7,App\Video,9|12,App\Comment,4`, "target"},
		{"import --pairs", "user,video,archived_on|ann,cat,|bob,cat,D1", "archived_on"},
		{"import --pairs", "user,video,date_archived|ann,cat,|bob,cat,D1", "date_archived"},
		{"import --pairs", "user,video,archived_at|ann,cat,0000-00-00 00:00:00|bob,cat,D1", "archived_at"},
		{"import --pairs", "user,video,archived_on|ann,cat,0|bob,cat,1709251200", "archived_on"},

		{"import", "video,title,category,likes|a,Down,Comment,9|b,Up,Music,4", ""},
		{"import", "video,title,likes|a,Comment,9", ""},
		{summed, "video,date,likes,Dislikes added,comments_deleted|a,D1,9,1,2|a,D2,4,0,0", ""},
		{"import --pairs", "user,video,date_added|ann,cat,0000-00-00|bob,cat,D1", ""},
		{"import --video-column video_uid --duplicates last", `{"video_uid":"a","total":1,"windows":{"1m":{"count":1}},` +
			`"as_of":"D1"}|{"video_uid":"a","total":2,"windows":{"1m":{"count":2}},"as_of":"D2"}`, ""},
		{"import", "id,type,count|1,video,9|2,short,4|3,live,1", ""},
		{"import", "id,media_type,like_count|1,VIDEO,9|2,IMAGE,4", ""},
		{"import", "video,allow_reactions,likes|a,true,9|b,false,4", ""},
		{summed, "video,date,status,seconds,likes|a,D1,live,-1,9|a,D2,live,-1,4|b,D1,draft,60,1", ""},
		{summed, "video,date,subscribers,likes|a,D1,-1,9|a,D2,5,4|b,D1,0,1|b,D2,2,1", ""},
		{"import --duplicates last", "video,date,status,deleted_at,total|a,D1,live,,4|a,D2,deleted,D2,9", ""},
		{"import --pairs", "user,video,archived_at,shared_on,updated_on|ann,cat,0000-00-00,,|bob,cat,0000-00-00,tv,D1", ""},
		{"import", "id,title,type,status,is_public,deleted_at,likes|1,A,short,draft,f,,9|2,B,long,live,t,D1,4", ""},
		{"import", "video,likes,dislikes,rating,seconds|cat,9,1,4.5,-1|dog,4,0,3,60", ""},
		{summed, "video,date,likes,Likes removed,shares|cat,D1,9,2,0|cat,D2,4,0,1", ""},
		{summed, "video,land,likes,dislikes|cat,de,9,1|cat,fr,4,0", ""},
		{"import --duplicates max", "video,likes,comments_disabled|cat,4,t|cat,9,f", ""},
		{"import --pairs", "user,video,updated_at,synced_at,hidden_at|ann,cat,,D1,|bob,cat,D1,D2,", ""},
		{"import --pairs --time-column none", "user,video,created_at|ann,cat,|bob,cat,D1", ""},
		{"import --total-column none", "user_id,video|,cat|,cat", ""},
	} {
		got, _, err := recount(t, strings.Fields(tc.command), tc.table)
		if (err != nil) != (tc.column != "") || err != nil && !strings.Contains(err.Error(), "other_rows:"+tc.column) {
			t.Errorf("%+v gives %q, %v", tc, got, err)
		}
	}
}

func TestRefusalOfEveryRowSaysWhatToWrite(t *testing.T) {
	for _, command := range []string{"import", "backfill", "unlike"} {
		if status, _, said := execute(t, nil, command, "--every-row"); status != exitUnknown || !strings.Contains(said, "--accept") {
			t.Errorf("counter %s --every-row: status %d: %s", command, status, said)
		}
	}
}
