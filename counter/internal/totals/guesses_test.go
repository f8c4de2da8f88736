package totals_test

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"distributed-counter/counter/internal/totals"
)

const oid = "65ba1f0c2f8fb814b56fa181"

const drawn = `+----------+-------------------+-------+
| video_id | title             | likes |
+----------+-------------------+-------+
| goals    | Best goals | 2024 |    55 |
| 猫|犬    | 猫と犬            |     7 |
+----------+-------------------+-------+
`

func inUTF16(text string) string {
	b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	return string(b)
}

func TestWhatDatabasesWrite(t *testing.T) {
	for _, tc := range []struct{ text, flags, want string }{
		{drawn, "", "goals=55 猫|犬=7"},
		{"| video | likes | title |\n|---|---|---|\n| cat   |    55 | a | 7 |\n", "", "cat=55"},
		{" title    | likes | video \n---+---+---\n a | 2024 |    55 | x|y\n", "", "x|y=55"},
		{" video | total \n-------+-------\n ⚡|東 |     5\n", "", "⚡|東=5"},
		{"id,title,url,user_id,likes\n1,A cat,/cat,17,12\n", "", "1=12"},
		{"id,channel_id,likes\n1,17,12\n", "", "1=12"},
		{"id,url,likes\ncat,/cat,12\n", "", "cat=12"},
		{"_id,likes\nObjectId(" + oid + "),5\n", "", oid + "=5"},
		{"_id,likes\nObjectId(" + oid + "),5\n", "--exact-ids", "ObjectId(" + oid + ")=5"},
		{`{"_id":{"$oid":"` + oid + `"},"likes":{"$numberLong":"5"}}`, "", oid + "=5"},
		{`{"video":{"S":"cat"},"likes":{"$numberDecimal":"5.000"}}`, "", "cat=5"},
		{`{"video":5,"total":7}`, "", "5=7"},
		{"{\"clip\":5,\"hearts\":7}\n{\"clip\":6,\"hearts\":8}\n", "", "5=7 6=8"},
		{"video_id,tags,likes\ncat,\"pets\"|\"funny cats\",55\ndog,\"a\" b,7\n", "", "cat=55 dog=7"},
		{"cat,\"pets\"|\"funny cats\",55\n", "--video-column 1 --total-column 3", "cat=55"},
		{`#filetype:JSON-streaming {"type":"Class","class":"Counter"}` + "\n" + `{"video":"cat","likes":5}`, "", "cat=5"},
		{"COPY public.likes (video, likes) FROM stdin;\ncat\t5\n\\.\n", "", "cat=5"},
		{"video,total\n\"NA\",5\n", "", "NA=5"},
		{"video,likes,2024\ncat,5,3\n", "", "cat=5"},
		{"id,title,video,likes\n1,A cat,cat,5\n", "", "cat=5"},
		{"id,video,likes\n1,/blog/cat.html,5\n", "", "/blog/cat.html=5"},
		{"video,slug,likes\n/blog/a/,a,5\n/v1.2/b,b,3\n/c.html,c,1\n", "", "/blog/a/=5 /c.html=1 /v1.2/b=3"},
		{"id,title,video,likes\n1,A cat,/blog/a/,5\n", "", "/blog/a/=5"},
		{"id,video,likes\n1,1,5\n", "", "1=5"},
		{"video,likes,is_public\ncat,5,true\ndog,7,false\n", "", "cat=5 dog=7"},
		{"video,likes\ncat,3\ndog,2\neel,1\nfox,0\n", "", "cat=3 dog=2 eel=1 fox=0"},
		{inUTF16("video,title,likes\ncat,Caf\ufffd,5\n"), "", "cat=5"},
	} {
		if got, err := read(t, tc.text, tc.flags); err != nil || got != tc.want {
			t.Errorf("%q %s: %q, %v; want %q", tc.text, tc.flags, got, err, tc.want)
		}
	}
}

// A refusal shows what settles the doubt. Where that is an option, it gives the right result.
func TestTwoReadingsAreRefused(t *testing.T) {
	for _, tc := range []struct{ text, says, flags, want string }{
		{"id,post_id,likes\n1,501,12\n", `--video-column. The columns are:` + "\n" + `  1 ("id"): "1"`, "--video-column post_id", "501=12"},
		{"id,post_id,title,likes\n1,501,A cat,12\n", "--video-column", "--video-column id", "1=12"},
		{"id,url,likes\n1,/cat,12\n", "--video-column", "--video-column url", "/cat=12"},
		{`{"_id":{"$oid":"` + oid + `"},"articleId":"cat","likes":5}`, "--video-column", "--video-column articleId", "cat=5"},
		{"user_id,video_id\n1017,cat\n", "--pairs", "--total-column user_id", "cat=1017"},
		{"video,title,likes\ncat,Best, 2024,\n", "--accept", "--accept extra_cells:4", "cat=2024"},
		{"501,12\n502,13\n", "--video-column", "--video-column 1", "501=12 502=13"},
		{"video,total\n'cat',5\n", "--accept", "--exact-ids", "'cat'=5"},
		{"video,dislikes\ncat,5\n", "--total-column", "--total-column dislikes", "cat=5"},
		{`{"video":"cat","dislikes":5}`, "--total-column", "--total-column dislikes", "cat=5"},
		{"video,likes\nGe\u00adsamt,65\ncat,10\n", "--accept", "--accept sum_row:Ge\u00adsamt", "Ge\u00adsamt=65 cat=10"},
		{"cat,20,video\nlikes,22,video\n7,23,video\n", "--video-column", "--video-column 1 --total-column 2", "7=23 cat=20 likes=22"},
		{"id,title,video,likes\n7,A cat,uploads/cat.mp4,5\n", "--video-column", "--video-column id", "7=5"},
		{"id,headline,video,likes\n7,A cat,uploads/cat.mp4,5\n", "--video-column", "--video-column id", "7=5"},
		{"video,slug,likes\n/uploads/cat.MOV,cat,5\n", "--video-column", "--video-column slug", "cat=5"},
		{"id,title,video,likes\n7,A cat,,5\n8,A dog,dog.webm,3\n", "--video-column", "--video-column id", "7=5 8=3"},
		{"id,video,likes\n7,0,5\n8,1,3\n9,0,2\n", "--video-column", "--video-column id", "7=5 8=3 9=2"},
		{"post_id,video,likes\n7,False,5\n", "--video-column", "--video-column post_id", "7=5"},
		{`{"id":7,"title":"A cat","video":0,"likes":5}`, "--video-column", "--video-column id", "7=5"},
		{"video,likes\na,10\nb,20\nc,30\nAll,60\n", "--accept", "--accept sum_row:All", "All=60 a=10 b=20 c=30"},
		{"video,likes\n合計,60\na,10\nb,20\nc,30\n", "--accept", "--accept sum_row:合計", "a=10 b=20 c=30 合計=60"},
		{inUTF16("video,likes\ncaf\ufffd,5\n"), "--accept", "--exact-ids", "caf\ufffd=5"},
		{"id,video_id\n1,cat\n", "--pairs", "", ""},
		{"video,created_at\ncat,1706745540\n", "--pairs", "", ""},
		{"1017,cat\n1018,cat\n", "--pairs", "", ""},
		{"| video | title | likes |\n|---|---|---|\n| a | Best | 2024 | 55 |\n", "--csv", "", ""},
		{"|video|title|likes|\n|---|---|---|\n|a|Best|2024|55|\n", "put quotes", "", ""},
		{"video,title,likes,\na,Best, 2024,55,\n", "put quotes", "", ""},
		{"video,tags,likes\ncat,\"a\"|\"b,1\",55\n", "closing quote", "", ""},
		{"video,tags,likes\ncat,\"open,5\ndog,\"x\",7\n", "closing quote", "", ""},
		{"video,total\nNA,5\n", "missing value", "--exact-ids", "NA=5"},
		{`{"video":{"id":"cat","n":1},"likes":5}`, "jq", "", ""},
		{"'cat',5\n", "sqlite3 -csv", "--separator comma --exact-ids", "'cat'=5"},
		{"'video','likes'\n'cat',5\n", "sqlite3 -csv", "", ""},
		{`"cat","1234","dog","7"` + "\n", "paste - -", "", ""},
		{"cat\n1234\ndog\n7\n", "paste - -", "", ""},
		{"1) \"cat\"\n2) \"1234\"\n", "paste - -", "", ""},
		{`{"cat":5,"dog":7}`, "to_entries", "", ""},
		{"{\n  \"cat\": 5,\n  \"dog\": 7,\n  \"emu\": 1\n}\n", "to_entries", "", ""},
		{"--\n-- PostgreSQL database dump\n--\n\nSET a = 0;\nCOPY public.likes (video, likes) FROM stdin;\ncat\t5\n\\.\n\n--\n", `\copy`, "", ""},
		{"INSERT INTO likes VALUES('cat',5);\n", "mysql --batch", "", ""},
	} {
		if got, err := read(t, tc.text, ""); err == nil || strings.Count(err.Error(), tc.says) != 1 {
			t.Errorf("%q: %q, %v; want a refusal that says %q once", tc.text, got, err, tc.says)
		}
		if got, err := read(t, tc.text, tc.flags); got != tc.want {
			t.Errorf("%q %s: %q, %v; want %q", tc.text, tc.flags, got, err, tc.want)
		}
	}
	if got, err := read(t, `"cat","1234","dog","7"`, "--video-column 1 --total-column 2"); err == nil {
		t.Errorf("of a hash of Redis, only %q was read", got)
	}
}

func TestThePlanNamesWhatItPassesOver(t *testing.T) {
	for text, note := range map[string]string{
		"video,title,likes,views\ncat,A cat,5,9\n":    `ignored columns: "title", "views"`,
		"video,likes,deleted_at\ncat,5,2024-01-31\n":  `Note: the column "deleted_at"`,
		"video,likes\ncat,5\n\n# more\nvideo,likes\n": "comments: 2, the first on line 3\nskipped as repeated headers: 1, the first on line 5",
		"video,title,likes\ncat,A,5\n,cat,\n":         "comments: 1, the first on line 3",
		"# all\nvideo,likes\ncat,5\n":                 "the lines above line 2",
		"{\"video\":\"cat\",\"likes\":5}\n// end\n":   "comments: 1, the first on line 2",
	} {
		f, err := totals.Read(t.Context(), "-", strings.NewReader(text), totals.Options{})
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if notes := strings.Join(f.Notes, "\n"); !strings.Contains(notes, note) {
			t.Errorf("%q: the notes lack %q:\n%s", text, note, notes)
		}
		f.Close()
	}
}

func TestFirstRowThatMayBeAHeader(t *testing.T) {
	for text, stops := range map[string]bool{
		"video,2024\ncat,5\ndog,7\n": true,
		"a,b\nvideo,2024\ncat,5\n":   true,
		"video_id,0\ncat,5\n":        true,
		"articleId;2024\ncat;5\n":    true,
		"url,0\n/cat,5\n":            true,
		"clip,2024\n501,5\n502,7\n":  true,
		"0,1\ncat,5\ndog,7\n":        true,
		"cat,2024\ndog,7\n":          false,
		"cat,5\n":                    false,
		"cat,5\ndog,\n":              false,
		"video,total\nvideo,2024\n":  false,
	} {
		got, err := read(t, text, "--video-column 1")
		_, answer, asks := strings.Cut(fmt.Sprint(err), "pass --accept ")
		if (err != nil) != stops || asks != stops {
			t.Errorf("%q: %q, %v; want a refusal that names --accept: %v", text, got, err, stops)
		}
		rows := strings.Count(text, "\n") - strings.Count(text, "video,total") - strings.Count(text, "a,b")
		if got, err := read(t, text, "--video-column 1 --accept="+answer); strings.Count(got, "=") != rows {
			t.Errorf("%q: %q, %v; want %d videos", text, got, err, rows)
		}
	}
}

func TestExportsOfOtherSites(t *testing.T) {
	for text, want := range map[string]string{
		"video,likes\ncat,10\ndog,20\n合計,30\n":        "line 4 is read as a video",
		"video,likes\ncat,10\ndog,20\nowl,31\n":       "",
		"video,likes\ncat,10\ndog,10\n":               "",
		`{"video":"cat","likes":5,"isDeleted":false}`: "",
		"Video,Likes,Dislikes\ncat,10,3\ndog,20,0\n":  "", // leaving the cat out would cost its likes
	} {
		f, err := totals.Read(t.Context(), "-", strings.NewReader(text), totals.Options{})
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		_, got, warns := strings.Cut(strings.Join(f.Notes, "\n"), "Note: ")
		if warns != (want != "") || !strings.HasPrefix(got, want) {
			t.Errorf("%q: got the warning %q, want %q", text, got, want)
		}
		f.Close()
	}
}

// Each of these is a log of three anonymous likes. Its refusal names the option, with which it is read rightly.
func TestLogsOfAnonymousLikes(t *testing.T) {
	for _, tc := range []struct{ header, row, more string }{
		{"video,time", "ID,2026-03-01T10:00:00Z", ""},
		{"time;video", "1772359200;ID", ""},
		{"video,date", "ID,20260301", ""},
		{"video,ip", "ID,192.0.2.1", ""},
		{"id,video_id,created_at", "7,ID,2026-03-01 10:00", ""},
		{"video", "ID", ""},
		{"video,", "ID,", ""},
		{"clip,when", "ID,03/31/2026", "--video-column clip"},
		{"clip,stamp", "ID,1772359200000", "--video-column clip"},
		{"", `{"video":"ID","time":1772359200}`, ""},
	} {
		text := tc.header
		for _, id := range []string{"cat", "dog", "cat"} {
			text += "\n" + strings.Replace(tc.row, "ID", id, 1)
		}
		if got, err := read(t, text, ""); err == nil || !strings.Contains(err.Error(), "--total-column none") {
			t.Errorf("%q: %q, %v; want a refusal that names the option", text, got, err)
		}
		if got, err := read(t, text, "--total-column none "+tc.more); got != "cat=2 dog=1" {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func TestCountingRows(t *testing.T) {
	for _, tc := range []struct{ text, flags, want, says string }{
		{"video,time\ncat,1\nvideo,time\ncat,2\n", "", "cat=2", ""},
		{"video,likes\ncat,5\ncat,5\n", "", "", "--accept"},
		{"video,likes\ncat,5\ncat,5\n", "--duplicates sum --accept unread_totals:likes", "cat=2", ""},
		{"post_id,type,created_at\n7,video,2024-01-30\n7,video,2024-01-31\n", "", "", "choose with --video-column"},
		{"post_id,type,created_at\n7,video,2024-01-30\n7,video,2024-01-31\n", "--video-column post_id", "7=2", ""},
		{"video,time\nvideo,2024-01-30\ncat,2024-01-31\n", "", "cat=1 video=1", ""},
		{"video,2024-01-30\ncat,2024-01-31\n", "", "", "needs a header"},
		{"video\ncat\nvideo\n", "", "", "--accept"},
		{"video\ncat\nvideo\n", "--accept repeated_header:video", "cat=1 video=1", ""},
		{"video,time\ncat,1\n,2\n", "", "", "line 3: the row has no video"},
		{"video,time\ncat,1\nTotal,1\n", "", "", "sum_label:Total"},
		{"video,time\ncat,1\n", "--video-column 1", "cat=1", ""},
		{"Likes of 2024,\n,\nvideo,time\ncat,1\n", "", "cat=1", ""},
		{"dog,1\nvideo,time\ncat,1\n", "", "", "looks like data"},
		{"video,none\ncat,5\n", "", "cat=5", ""},
		{"id,none\ncat,5\ncat,7\n", "--duplicates max", "cat=7", ""},
		{"Likes of 2024\nclip,None\ncat,5\n", "", "cat=5", ""},
		{`{"video":"cat","none":5}`, "", "cat=5", ""},
		{"video,time\ncat,1\n", "--duplicates max", "", "leave out --duplicates"},
		{"video,time\ncat,1\n", "--duplicates last", "", "leave out --duplicates"},
		{"clip,time\ncat,1\n", "", "", "needs a header"},
		{"clip,time\ncat,1\n", "--video-column 1", "", "needs a header"},
		{`{"cat":5}`, "", "", "--video-column"},
		{"cat\ndog\n", "", "", "needs a header"},
		{"id,clip,time\n1,cat,1\n", "", "", "--video-column"},
		{"video,time\ncat,1\nExported today\n", "", "", "line 3"},
	} {
		got, err := read(t, tc.text, "--total-column none "+tc.flags)
		if got != tc.want || (err != nil) != (tc.says != "") || err != nil && !strings.Contains(err.Error(), tc.says) {
			t.Errorf("%+v gives %q, %v", tc, got, err)
		}
	}
}

// A refusal names the option, with which the table is read.
func TestTimesAndCountsInOtherRoles(t *testing.T) {
	for _, tc := range []struct{ text, option, want string }{
		{"date,likes\n2024-01-30,5\n", "--video-column date", "2024-01-30=5"},
		{"Month;Likes\nJanuary;5\n", "--video-column 1", "January=5"},
		{"Tag,Herzen\n30.01.2024,5\n", "--video-column Tag", "30.01.2024=5"},
		{"01/30/2024,5\n", "--video-column 1", "01/30/2024=5"},
		{"d,likes\n20240130,5\n", "--video-column d", "20240130=5"},
		{`{"ts":1772359200,"likes":5}`, "--video-column ts", "1772359200=5"},
		{"views,likes\n900,5\n", "--video-column views", "900=5"},
		{"period,likes\n2024-03,5\n", "--video-column period", "2024-03=5"},
		{"video,ts\ncat,1735689600\n", "--total-column none", "cat=1"},
		{"video,time\ncat,\ndog,1772359200\n", "--total-column none", "cat=1 dog=1"},
		{"video,ts\ncat,\ndog,1772359200\n", "--total-column none", "cat=1 dog=1"},
		{"video,ts\ncat,20240301100000\n", "--total-column none", "cat=1"},
		{"video,Likes all time\ncat,700000000\n", "--total-column 2", "cat=700000000"},
		{"video,likes_to_date\ncat,1234\n", "", "cat=1234"},
		{"video,week\ncat,\ndog,12\n", "", "cat=0 dog=12"},
		{"video,hearts\nvideo,hearts\ncat,5\n", "", "cat=5"},
		{"video,likes\n2024-01-30,1772359200\n", "", "2024-01-30=1772359200"},
		{"clip,hearts\ncat,5\n", "", "cat=5"},
		{"clip,likes\n501,5\n", "", "501=5"},
	} {
		flag, _, _ := strings.Cut(tc.option, " ")
		if got, err := read(t, tc.text, ""); flag != "" && (err == nil || !strings.Contains(err.Error(), flag)) {
			t.Errorf("%q: %q, %v; want a refusal that names %s", tc.text, got, err, flag)
		}
		if got, err := read(t, tc.text, tc.option); got != tc.want {
			t.Errorf("%q %s: %q, %v; want %q", tc.text, tc.option, got, err, tc.want)
		}
	}
}

// Counting the rows of these tables would give each video one like.
func TestTablesOfTotalsAreNoLogs(t *testing.T) {
	for text, says := range map[string]string{
		"Page,Likes,Comments\ncat,500,3\n": "--video-column",
		"page,hearts\ncat,n/a\ndog,5\n":    "line 2",
	} {
		_, err := read(t, text, "")
		if err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "none") {
			t.Errorf("%q: got %v, want %q, and no advice to count rows", text, err, says)
		}
	}
}

func TestSumOfEachDay(t *testing.T) {
	const text = "video,day,likes\na,1,1\nb,1,2\nc,1,4\nAll,1,7\na,2,5\nAll,2,5\n"
	if got, err := read(t, text, "--duplicates sum"); err == nil || !strings.Contains(err.Error(), `"All"`) {
		t.Errorf("got %q, %v; want a refusal that names the sum", got, err)
	}
}

func TestWideTable(t *testing.T) {
	header, row := "video", "cat"
	for i := 2; i <= 150; i++ {
		header += fmt.Sprint(",c", i)
		row += fmt.Sprint(",", i)
	}
	text := header + "\n" + row + "\n"
	if _, err := read(t, text, ""); err == nil || !strings.Contains(err.Error(), `150 ("c150")`) {
		t.Errorf("the question lacks the last column: %v", err)
	}
	if got, err := read(t, text, "--total-column c150"); got != "cat=150" {
		t.Errorf("got %q, %v", got, err)
	}
	log := header + ",up\n" + row + ",true\n" + row + ",false\n"
	if got, err := read(t, log, "--total-column none"); err == nil || !strings.Contains(err.Error(), `"up"`) {
		t.Errorf("got %q, %v; want a doubt about the last column", got, err)
	}
}
