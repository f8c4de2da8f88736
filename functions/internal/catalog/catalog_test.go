package catalog_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"distributed-counter/functions/api"
	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

func listFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "videos.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func read(path string) ([]catalog.Video, error) {
	c, err := catalog.Read(path, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return c.First(c.Len()), nil
}

func server(t *testing.T, videos []catalog.Video) http.Handler {
	c, err := catalog.New(videos)
	if err != nil {
		t.Fatal(err)
	}
	s := catalog.NewServer(c)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.Serve(w, r); err != nil {
			respond.WriteError(w, r, err, "")
		}
	})
}

func get(h http.Handler, query string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", "/videos/metadata"+query, nil))
	return w
}

// inUTF16 returns a text as Windows PowerShell saves it.
func inUTF16(text string) string {
	b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	return string(b)
}

func TestListsAsPeopleSaveThem(t *testing.T) {
	const plain = "[\n {\"unique_identifier\": \"café\",\n  \"title\": \"猫🐱\"}\n]\n"
	cafe, long := catalog.Video{ID: "café", Title: "猫🐱"}, strings.Repeat("猫", 1000)
	for text, want := range map[string]catalog.Video{
		plain: cafe, "\ufeff" + plain: cafe, inUTF16(plain): cafe, strings.ReplaceAll(plain, "\n", "\r\n"): cafe,
		`[{"id":"café","title":"猫🐱","link":null,"thumbnail":""}]`:                cafe,
		`[{"ID":"café","Title":"猫🐱","title":"猫🐱"}]`:                              cafe,
		`[{"id":{"a":[7]},"unique_identifier":"café","title":"猫🐱","x":1,"x":2}]`: cafe,
		`[{"id":123456789012345678901234567890,"title":1984}]`:                   {ID: "123456789012345678901234567890", Title: "1984"},
		`[{"id":"],\"{\\","title":"` + long + `"}]`:                              {ID: `],"{\`, Title: long},
		`[{"id":"a","title":"A","thumbnail":"/a.png","link":"HTTPS://page.example/?a&b"}]`: {
			ID: "a", Title: "A", Thumbnail: "/a.png", Link: "HTTPS://page.example/?a&b"},
	} {
		if got, err := read(listFile(t, text)); err != nil || !slices.Equal(got, []catalog.Video{want}) {
			t.Errorf("%.80q: %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestFlawedListsAreReadWithAWarning(t *testing.T) {
	for entry, want := range map[string]struct{ id, title, cause string }{
		"{\"id\":\"b\",\"title\":\"caf\xe9\"}":            {"b", "caf\ufffd", "0xE9 is not UTF-8"},
		`{"id":"b","title":true}`:                         {"b", "b", "not a string"},
		`{"id":"b","ID":"c","title":"B"}`:                 {"c", "B", "appears twice"},
		`{"id":"b","title":"B","title":"C"}`:              {"b", "C", "appears twice"},
		`{"id":"b","title":"\ud83d\udc31\\ud83d \ud83d"}`: {"b", "🐱\\ud83d \ufffd", "half of a character"},
		`{"id":"b","title":"\udc31\u0041","\ud83d":1}`:    {"b", "\ufffdA", "half of a character"},
	} {
		var log strings.Builder
		c, err := catalog.Read(listFile(t, "[\n\n"+entry+"]"), slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil {
			t.Fatalf("%q: %v", entry, err)
		}
		if got := c.First(1)[0]; string(got.ID) != want.id || got.Title != want.title {
			t.Errorf("%q: got %+v, want %+v", entry, got, want)
		}
		if !strings.Contains(log.String(), "line 3") || !strings.Contains(log.String(), want.cause) {
			t.Errorf("%q: logged %q, want line 3 and %q", entry, &log, want.cause)
		}
	}
}

func TestNoTitleSpoilsTheList(t *testing.T) {
	for title, want := range map[string]string{
		`"a\tb\r\nc\u0000d\u0085"`:            "a b  c d ",
		`""`:                                  "cat",
		`" \n"`:                               "cat",
		`null`:                                "cat",
		`1.5`:                                 "cat",
		`{"en":"A cat"}`:                      "cat",
		`"` + strings.Repeat("猫", 1001) + `"`: strings.Repeat("猫", 999) + "…",
	} {
		c, err := catalog.Read(listFile(t, `[{"id":"cat","title":`+title+`,"link":"/cat"},{"id":"dog"}]`), slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatalf("%.40s: %v", title, err)
		}
		if got := c.First(2); !slices.Equal(got, []catalog.Video{{ID: "cat", Title: want, Link: "/cat"}, {ID: "dog", Title: "dog"}}) {
			t.Errorf("%.40s: got %+v, want the title %q", title, got, want)
		}
	}
}

func TestAListWithoutTitlesIsReadWithAWarning(t *testing.T) {
	var log strings.Builder
	_, err := catalog.Read(listFile(t, `[{"id":"cat","name":"A cat"}]`), slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || !strings.Contains(log.String(), "WARN") {
		t.Errorf("got %v and the log %q, want a warning", err, &log)
	}
}

func TestBadListsNameLineAndCause(t *testing.T) {
	const head = "[\r\n{\"id\":\"a\",\"title\":\"A\"},\r\n"
	for rest, cause := range map[string]string{
		`{"id":1e3,"title":"B"}]`:  "1e3 has a fraction or an exponent",
		`{"id":1.5,"title":"B"}]`:  "1.5 has a fraction",
		`{"id":true,"title":"B"}]`: "not a string",
		`{"id":"a","title":"B"}]`:  "the id of video 1 (line 2)",
		`"b"]`:                     "not an object",
		`7]`:                       "not an object",
		`]`:                        "extra comma",
		`{"id":"b","title":"B",}]`: "extra comma",
		`{"id":"b","title":"B"} {"id":"c","title":"C"}]`: "no comma",
		`{“id”:"b"}]`: "'“' in place of a straight double quote",
		"{\"id\":\"b\",\"title\":\"B},\n{\"id\":\"c\"}]": "within quotes",
		`{"id":"b","title":"B"]`:                         "unexpected ']'",
		`{"id":"b","title":"B"}}]`:                       "unexpected '}'",
		`{"id":"b","title":"B"}`:                         "ends before",
		`{"id":"b","ti`:                                  "ends before",
		``:                                               "ends before",
		`{"id":"b","title":"B"}][]`:                      "more text follows",
	} {
		_, err := read(listFile(t, head+rest))
		if err == nil || !strings.Contains(err.Error(), "line 3") || !strings.Contains(err.Error(), cause) {
			t.Errorf("%.60q: %v, want line 3 and %q", rest, err, cause)
		}
	}
}

// A list that is damaged anywhere is refused, or read as encoding/json reads it. An id stands for a missing title.
func TestDamagedLists(t *testing.T) {
	path := listFile(t, "")
	rapid.Check(t, func(t *rapid.T) {
		text := []byte(`[{"unique_identifier":"a\\","title":"],\"","x":[{},1]}, {"unique_identifier":"b","title":"B"}]`)
		for range rapid.IntRange(0, 3).Draw(t, "changes") {
			at := rapid.IntRange(0, len(text)-1).Draw(t, "at")
			put := rapid.SliceOfN(rapid.SampledFrom([]byte("[]{},:\"\\ \nx")), 0, 2).Draw(t, "put")
			text = slices.Replace(text, at, at+rapid.IntRange(0, 1).Draw(t, "cut"), put...)
		}
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := read(path)
		var entries []struct {
			ID    likes.VideoID `json:"unique_identifier"`
			Title any
		}
		errJSON := json.Unmarshal(text, &entries)
		var want []catalog.Video
		for _, e := range entries {
			title, _ := e.Title.(string)
			if strings.TrimSpace(title) == "" {
				title = string(e.ID)
			}
			want = append(want, catalog.Video{ID: e.ID, Title: title})
		}
		if err == nil && (errJSON != nil || !slices.Equal(got, want)) {
			t.Fatalf("%s: %v, want %v", text, got, want)
		}
		if err != nil && (!strings.Contains(err.Error(), "line ") || strings.Contains(err.Error(), "%!")) {
			t.Fatalf("%s: %v, want a line", text, err)
		}
	})
}

func TestNewChecksTheList(t *testing.T) {
	for want, videos := range map[string][]catalog.Video{
		"0 videos":                      {},
		"video 2 has the id of video 1": {{ID: "a", Title: "A"}, {ID: "a", Title: "B"}},
		"longer than 128":               {{ID: likes.VideoID(strings.Repeat("a", 129)), Title: "A"}},
	} {
		if _, err := catalog.New(videos); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestUnsafeLinksAreNeverServed(t *testing.T) {
	for _, link := range []string{"javascript:alert(1)", "data:,x", "//page.example", `/\page.example`, "/\t/page.example",
		"a.png", "http:a", "/" + strings.Repeat("a", 2048)} {
		videos := []catalog.Video{{ID: "a", Title: "A", Thumbnail: link, Link: link}}
		if _, err := catalog.New(videos); err == nil {
			t.Errorf("%.40q is accepted by New", link)
		}
		text, _ := json.Marshal(videos)
		var log bytes.Buffer
		c, err := catalog.Read(listFile(t, string(text)), slog.New(slog.NewTextHandler(&log, nil)))
		if err != nil || c.First(1)[0] != (catalog.Video{ID: "a", Title: "A"}) || !strings.Contains(log.String(), `count=2 err="video 1 (line 1)`) {
			t.Errorf("%.40q in a file: error %v, log %s; want it left out with a warning", link, err, &log)
		}
	}
}

// walk follows the links from page to page, and returns the ids of each page and the total.
func walk(t *testing.T, a http.Handler, query string) (pages [][]string, total string) {
	t.Helper()
	for {
		w := get(a, query)
		var videos []catalog.Video
		if err := json.Unmarshal(w.Body.Bytes(), &videos); err != nil || w.Code != 200 || videos == nil {
			t.Fatalf("%s: %d %.200s", query, w.Code, w.Body)
		}
		if quoted, _ := json.Marshal(w.Body.String()); len(quoted) > 6<<20-100_000 {
			t.Errorf("%s: %d bytes in a Lambda's answer", query, len(quoted))
		}
		var ids []string
		for _, v := range videos {
			ids = append(ids, string(v.ID))
		}
		pages = append(pages, ids)
		next, more := strings.CutSuffix(w.Header().Get("Link"), `>; rel="next"`)
		if !more {
			return pages, w.Header().Get("X-Total-Count")
		}
		query = strings.TrimPrefix(next, "<")
	}
}

func TestSearchIgnoresAccents(t *testing.T) {
	a := server(t, []catalog.Video{{ID: "1", Title: "Grandma’s"}, {ID: "2", Title: "Łódź"}, {ID: "3", Title: "कुतुब"},
		{ID: "4", Title: "किताब"}, {ID: "5", Title: "Cafe\u0301s"},
		{ID: "6", Title: "Don´t “Live”"}, {ID: "/th%C3%A9/vert", Title: "Green"}})
	for q, want := range map[string]string{
		"grandma's": "1", "lodz": "2", "ŁÓDŹ": "2", "किताब": "4", "cafés": "5", "\u0301": "",
		`don't "live"`: "6", "thé": "/th%C3%A9/vert", "grandmas": "1", `"green"`: "/th%C3%A9/vert", "lodz,": "2",
	} {
		if pages, _ := walk(t, a, "?q="+url.QueryEscape(q)); fmt.Sprint(pages) != "[["+want+"]]" {
			t.Errorf("%s finds %v, want %s", q, pages, want)
		}
	}
}

func TestListParameters(t *testing.T) {
	a := server(t, []catalog.Video{
		{ID: "dog", Title: "Cats & dogs"}, {ID: "a,b", Title: "ΟΔΟΣ"}, {ID: "cat", Title: "Été; 100%"},
		{ID: "Cat", Title: "More cats & more", Link: "/cat"}})
	for query, want := range map[string]string{
		"":                                    "[[dog a,b cat Cat]] 4",
		"?_=%zz&limit=&q=":                    "[[dog a,b cat Cat]] 4",
		"?limit=3":                            "[[dog a,b cat] [Cat]] 4",
		"?limit=2&offset=2":                   "[[cat Cat]] 4",
		"?offset=2147483647":                  "[[]] 4",
		"?q=CAT&limit=2":                      "[[dog cat] [Cat]] 3",
		"?q=s+%26&limit=1":                    "[[dog] [Cat]] 2",
		"?q=" + url.QueryEscape("οδος"):       "[[a,b]] 1",
		"?q=%C3%A9t%C3%89;":                   "[[cat]] 1",
		"?q=dog%00":                           "[[]] 0",
		"?q=%2Fcat":                           "[[]] 0",
		"?ids=cat&ids=a,b&ids=eel&ids=cat":    "[[a,b cat]] 2",
		"?ids[]=cat&ids%5B1%5D=dog&limit=1":   "[[dog] [cat]] 2",
		"?ids=cat&ids=dog&q=dog":              "[[dog]] 1",
		"?ids=":                               "[[]] 0",
		"?" + strings.Repeat("ids=cat&", 200): "[[cat]] 1",
	} {
		if pages, total := walk(t, a, query); fmt.Sprint(pages, " ", total) != want {
			t.Errorf("%.60s: %v %s, want %s", query, pages, total, want)
		}
	}
	for query, want := range map[string]string{
		"Limit=0":     "1 to 10000",
		"limit=10001": "1 to 10000", "offset=-1": "offset", "offset=1.5": "integer", "q=&q=b": "more than once",
		"q=100%": "%25", "ids=%FF": "UTF-8", strings.Repeat("ids=a&", 201): "at most 200",
	} {
		if w := get(a, "?"+query); w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%.60s: %d %s, want a refusal with %s", query, w.Code, w.Body, want)
		}
	}
	w := get(a, "?ids=Cat")
	if got := w.Body.String(); got != `[{"unique_identifier":"Cat","title":"More cats & more","link":"/cat"}]` {
		t.Errorf("%s, want a link and no thumbnail", got)
	}
}

func TestPagesFitALambdasAnswer(t *testing.T) {
	videos := make([]catalog.Video, 1500)
	var want []string
	for i := range videos {
		videos[i] = catalog.Video{ID: likes.VideoID(fmt.Sprint(i)), Title: strings.Repeat("<\"&\u2028", 250)}
		want = append(want, fmt.Sprint(i))
	}
	pages, _ := walk(t, server(t, videos), "")
	if diff := cmp.Diff(want, slices.Concat(pages...)); diff != "" || len(pages) != 2 {
		t.Errorf("%d pages, want 2 (-want +got):\n%s", len(pages), diff)
	}
}

func TestAMillionVideos(t *testing.T) {
	race.SkipSlow(t)
	var text strings.Builder
	for i := range 1_000_000 {
		fmt.Fprintf(&text, "{\"id\":%d,\"title\":\"Cat\"},\n", i)
	}
	_, err := read(listFile(t, "["+text.String()+`{"id":"a","title":"A"}]`))
	if err == nil || !strings.Contains(err.Error(), "(line 1000001): a list has at most 1000000") {
		t.Errorf("one video too many: %v", err)
	}
	path := listFile(t, "["+strings.TrimSuffix(text.String(), ",\n")+"]")
	text.Reset()
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	before := heap()
	s, _, err := settings.Load([]string{"COUNTER_VIDEOS_FILE=" + path, "KAFKA_BROKERS=127.0.0.1:1"})
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := api.ConfigFrom(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	a, err := api.New(cfg) // the whole API, which must keep no second copy of the list
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if each := (heap() - before) / 1_000_000; each > 50 {
		t.Errorf("a video with 9 bytes of text takes %d bytes, want at most 50", each)
	}
	w := get(a, "")
	if n, h := strings.Count(w.Body.String(), "title"), w.Header(); n != 10_000 || h.Get("X-Total-Count") != "1000000" ||
		h.Get("Link") != `<?limit=10000&offset=10000>; rel="next"` {
		t.Errorf("%d videos with the headers %v, want the first 10,000 of a million", n, h)
	}
	for _, query := range []string{"?offset=999999", "?q=999999", "?ids=999999"} {
		if pages, _ := walk(t, a, query); fmt.Sprint(pages) != "[[999999]]" {
			t.Errorf("%s: %v, want the last video", query, pages)
		}
	}
}
