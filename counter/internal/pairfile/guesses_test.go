package pairfile_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// answers returns the values of --accept that a message names.
func answers(message string) (all []string) {
	for _, m := range regexp.MustCompile(`(?m)--accept '?(.*?)'?$`).FindAllStringSubmatch(message, -1) {
		all = append(all, m[1])
	}
	return all
}

func TestWhatDatabasesWrite(t *testing.T) {
	const (
		oid   = "65ba1f0c2f8fb814b56fa181"
		votes = "id,votable_id,voter_id,created_at\n1,501,17,2024-01-31 23:59:00\n"
		psql  = "  user_id   | video_id | created_at \n------------+----------+------------\n auth0|5f7c | dog      | \n(1 row)\n"
		rails = "id,votable_type,votable_id,voter_type,voter_id\n1,Video,7,User,11\n2,Video,7,User,12\n3,Video,8,User,11\n"
		at    = "@1706745540000"
	)
	numbered := options{ViewerColumn: "3", VideoColumn: "2"}
	for _, tc := range []struct {
		text       string
		o          options
		want, note string
	}{
		{rails, options{ViewerColumn: "voter_id", VideoColumn: "votable_id"}, "11>7 11>8 12>7", "header: line 1"},
		{rails, options{ViewerColumn: "5", VideoColumn: "3"}, "11>7 11>8 12>7", "header: line 1"},
		{"fan,story\nann,cat\n", options{ViewerColumn: "fan", VideoColumn: "story"}, "ann>cat", "header: line 1"},
		{"fan,story\n17,501\n", options{ViewerColumn: "1", VideoColumn: "2"}, "17>501 fan>story", "stops: line 1"},
		{"user,cat\nann,dog\n", options{ViewerColumn: "1", VideoColumn: "2"}, "ann>dog user>cat", "stops: line 1"},
		{"user,clip\n17,501\n", options{ViewerColumn: "1", VideoColumn: "2"}, "17>501", "header: line 1"},
		{"user,video\nann,cat\nuser,video\nbob,cat\n", options{}, "ann>cat bob>cat", "repeated headers: 1, the first on line 3"},
		{"id,user,video\n1,ann,cat\n2,user,video\n", options{}, "ann>cat user>video", ""},
		{"id,user,video\na,ann,cat\nb,user,video\n", options{}, "ann>cat user>video", "stops: rows that may repeat the header"},
		{psql, options{}, "auth0|5f7c>dog", ""},
		{psql, options{TimeColumn: "none"}, "auth0|5f7c>dog", `ignored columns: "created_at"`},
		{"| viewer     | video |\n| auth0|5f7c | dog   |\n", options{}, "auth0|5f7c>dog", ""},
		{votes, numbered, "17>501" + at, "header: line 1"},
		{votes, options{ViewerColumn: "voter_id", VideoColumn: "votable_id"}, "17>501" + at, `ignored columns: "id"`},
		{"n,what,who\n1,501,17\n", numbered, "17>501 who>what", "stops: line 1 looks like a header"},
		{"1,501,17,2024-01-31 23:59:00\n", numbered, "17>501", "--time-column"},
		{"viewer,video,when\nann,cat,1706745540\n", options{}, "ann>cat", `"when" is ignored, and holds "1706745540". If these are the times`},
		{"accountId,videoId,type\n17,501,like\n18,501,dislike\n", options{}, "17>501 18>501", `stops: the column "type" is ignored, and holds "like", "dislike"`},
		{"user,video,x\n17,501,1\n18,501,-1\n", options{}, "17>501 18>501", `stops: the column "x"`},
		{"user,video,dislikes\n17,501,1\n", options{}, "17>501", `stops: the column "dislikes"`},
		{"user,video,vote_flag\n17,501,f\n", options{}, "17>501", `stops: the column "vote_flag"`},
		{"user,video,deleted_at\n17,501,\n18,501,2024-01-31\n", options{}, "17>501 18>501", `stops: the column`},
		{"user,video,deleted\n1,a,0\n1,b,f\n1,c,no\n1,d,n\n1,e,1\n", options{}, "1>a 1>b 1>c 1>d 1>e", `stops: the column`},
		{`{"user":1,"video":2}` + "\n" + `{"user":1,"video":3,"deletedAt":1}`, options{}, "1>2 1>3", `stops: the column "deletedAt"`},
		{`{"user":1,"video":2}` + "\n" + `{"user":1,"video":3,"time":{"$date":"2024-01-31T23:59:00Z"}}`, options{}, "1>2 1>3", "--time-column"},
		{`{"user":1,"video":2,"time":1706745540}` + "\n" + `{"user":1,"video":3}`, options{}, "1>2" + at + " 1>3", "rows without a time"},
		{`{"user":1,"video":2}` + "\n" + `{"user":1,"video":3,"off":true}`, options{}, "1>2 1>3", `stops: the column "off"`},
		{"user,video,x\n1,a,true\n1,b,TRUE\n1,c,True\n1,d,t\n1,e,f\n", options{}, "1>a 1>b 1>c 1>d 1>e", `stops: the column "x"`},
		{",user,video\n0,ann,cat\n1,bob,cat\n", options{}, "ann>cat bob>cat", ""},
		{"user,post_id,video\nann,7,cat.mp4\n", options{VideoColumn: "post_id"}, "ann>7", ""},
		{"userId,videoId\nObjectId(" + oid + "),cat\n", options{}, oid + ">cat", "ObjectId()"},
		{`{"user":{"$oid":"` + oid + `"},"video":"cat","createdAt":{"$date":{"$numberLong":"1706745540000"}}}`, options{}, oid + ">cat" + at, ""},
		{`{"user":"ann","video":"cat","createdAt":{"_seconds":1706745540,"_nanoseconds":25000000}}`, options{}, "ann>cat@1706745540025", ""},
		{"viewer,video,time\na,b,2024-02-01 05:29\n", options{TimeZone: "+05:30"}, "a>b" + at, ""},
		{"viewer,video,time\na,b,2024-09-08\n", options{TimeZone: "America/Santiago"}, "a>b@1725768000000", ""},    // 04:00Z
		{"viewer,video,time\na,b,2024-03-31 02:30\n", options{TimeZone: "Europe/Berlin"}, "a>b@1711848600000", ""}, // 01:30Z
		{"viewer,video,time\na,b,01/02/2024\n", options{DateOrder: "dmy"}, "a>b@1706745600000", ""},
		{"viewer,video,time\na,b,02/01/2024\n", options{DateOrder: "mdy"}, "a>b@1706745600000", ""},
	} {
		if question, stops := strings.CutPrefix(tc.note, "stops: "); stops {
			got, _, err := read(t, tc.text, tc.o)
			if !strings.Contains(fmt.Sprint(err), question) {
				t.Errorf("%q: got %q, %v, want a refusal with %q", tc.text, got, err, question)
			}
			tc.o.Accept, tc.note = answers(fmt.Sprint(err)), "accepted"
		}
		if got, notes, err := read(t, tc.text, tc.o); got != tc.want || err != nil || !strings.Contains(notes, tc.note) {
			t.Errorf("%q: got %q, %v, want %q and the note %q in\n%s", tc.text, got, err, tc.want, tc.note, notes)
		}
	}
	if _, notes, err := read(t, "id,user,video,title,deleted_at\n1,ann,cat,A cat,NULL\n", options{}); err != nil || strings.Contains(notes, "Note") {
		t.Errorf("a plain table gets %v and the notes:\n%s", err, notes)
	}
	for text, says := range map[string]string{
		rails:                                 "choose with --viewer-column and --video-column",
		votes:                                 `3 ("voter_id"): "17"`,
		"who,what\nann,cat\n":                 `choose by its names, and otherwise by number. The columns begin with:` + "\n" + `  1: "who", "ann"`,
		"\"user\",\"video\"\nNA,\"cat\"\n":    "missing value",
		"viewer,video,time\na,b,01/02/2024\n": "--date-order",
		"user,post_id,video\nann,7,cat.mp4\n": "--video-column",
		"user,video\nann,caf\ufffd\n":         "damaged_id",
		"COPY public.likes (id, user_id, video_id, created_at) FROM stdin;\n1\t17\tcat\t\\N\n": "pg_dump",
	} {
		if got, _, err := read(t, text, options{}); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: got %q, %v, want a refusal with %q", text, got, err, says)
		}
	}
}

func TestColumnThatSaysTheKindOfRow(t *testing.T) {
	for _, tc := range []struct {
		name, first, second string
		stops               bool
	}{
		{"likeable_type", "Video", "Comment", true},
		{"votableType", "Video", "Photo", true},
		{"content_type_id", "7", "9", true},
		{"onModel", "Video", "Tweet", true},
		{"moderation_status", "ok", "spam", true},
		{"target", `App\Models\Video`, `App\Models\Comment`, true},
		{"transaction_id", "1", "2", false},
		{"wm-property", "like-of", "repost-of", true},
		{"wm-property", "in-reply-to", "bookmark-of", true},
		{"wm-property", "like-of", "like-of", false},
		{"activity", "Like", "Announce", true},
		{"what", "video_shared", "video_liked", true},
		{"what", "LikeAction", "WatchAction", true},
		{"title", "I like cats", "A repost", false},
		{"page", "/blog/like", "/blog/repost", false},
		{"country", "de", "fr", false},
		{"isDeleted", "false", "FALSE", false},
		{"isDeleted", "f", "", false},
		{"isDeleted", "false", "true", true},
		{"isDeleted", "1", "1", true},
		{"dislike", "0", "0.0", false},
		{"deleted_at", "0000-00-00 00:00:00", "0001-01-01T00:00:00Z", false},
		{"active", "true", "1", false},
		{"active", "true", "false", true},
		{"active", "true", "", true},
		{"active", "0", "0", true},
		{"likeable_type", "Post", "Post", false},
		{"likeable_type", "Comment", "Comment", true},
		{"content_type_id", "7", "7", false},
		{"reaction", "like", "Like", false},
		{"status", "Canceled", "Canceled", true},
		{"upvoted", "true", "false", true},
		{"upvoted", "false", "false", true},
		{"positive", "false", "false", true},
		{"enabled", "0", "2", true},
		{"enabled", "1", "1", false},
		{"gefällt", "WAHR", "FALSCH", true},
		{"x", "0", "1", true},
		{"x", "1.0", "NaN", true},
		{"withdrawn", "", "t", true},
		{"is_mobile", "yes", "no", true},
		{"is_mobile", "no", "no", false},
		{"is_mobile", "yes", "Y", false},
		{"country", "no", "se", false},
		{"seconds", "0", "2", false},
		{"parent_id", "", "1", false},
	} {
		text := "user_id," + tc.name + ",video_id\n5," + tc.first + ",1\n6," + tc.second + ",1\n"
		var o options
		got, _, err := read(t, text, o)
		if o.Accept = answers(fmt.Sprint(err)); o.Accept != nil {
			got, _, err = read(t, text, o)
		}
		if got != "5>1 6>1" || (o.Accept != nil) != tc.stops {
			t.Errorf("%+v: got %q, %v with %+v", tc, got, err, o)
		}
	}
}
