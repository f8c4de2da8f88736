package api_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
	"distributed-counter/likes"
)

// line formats a record as one line of text, with its video, idempotency key and count.
func line(r *kgo.Record) string {
	text := fmt.Sprintf("%q", r.Value)
	for _, h := range r.Headers {
		text += fmt.Sprintf(" %s=%s", h.Key, h.Value)
	}
	return text
}

func TestBatch(t *testing.T) {
	for _, tc := range []struct {
		name, body string
		want       []string
	}{
		{"one like", `{"likes":[{"video":"cat"}]}`, []string{`"cat"`}},
		{"all members", `{"likes":[{"video":"cat","key":"k1","count":3},{"count":-2,"key":"k2","video":"dog"}]}`,
			[]string{`"cat" idempotency-key=k1 count=3`, `"dog" idempotency-key=k2 count=-2`}},
		{"a count of 1 needs no header", `{"likes":[{"video":"cat","count":1}]}`, []string{`"cat"`}},
		{"the greatest counts", `{"likes":[{"video":"a","count":1000000},{"video":"b","count":-1000000}]}`,
			[]string{`"a" count=1000000`, `"b" count=-1000000`}},
		{"spaces", " \r\n{ \"likes\" :\t[ { \"video\" : \"cat\" , \"count\" : 2 } , { \"video\" : \"dog\" } ] } \n",
			[]string{`"cat" count=2`, `"dog"`}},
		{"escapes", `{"l\u0069kes":[{"video":"\u732b\ud83d\udc31\"\\\/","key":"a\u0020\"b"}]}`,
			[]string{`"猫🐱\"\\/" idempotency-key=a "b`}},
		{"brackets in texts", `{"likes":[{"video":"}],{\"","key":"]"},{"video":"a:b"}]}`, []string{`"}],{\"" idempotency-key=]`, `"a:b"`}},
		{"a byte order mark", "\ufeff" + `{"likes":[{"video":"cat"}]}`, []string{`"cat"`}},
		{"UTF-16", inUTF16(`{"likes":[{"video":"猫🐱"}]}` + "\r\n"), []string{`"猫🐱"`}},
		{"numbers", `{"likes":[{"video":9007199254740993,"count":3.0},{"video":0,"count":-100.00}]}`,
			[]string{`"9007199254740993" count=3`, `"0" count=-100`}},
		{"long keys", `{"likes":[{"video":"a","key":"` + strings.Repeat("k", 65) + `"},{"video":"a","key":"` + strings.Repeat("k", 256) + `"}]}`,
			[]string{`"a" idempotency-key=f39cdc2584758c99cf81c1f41d2572f54e17066afffc9d187aeafe5f7cbe2122`, `"a" idempotency-key=ce16fe78208a4e93f7158e62393680e025b2ad584f4e875ce903a654bb74cf93`}},
		{"a key for a repetition and for another video", `{"likes":[{"video":"a","key":"k"},{"video":"b","key":"k","count":2},{"video":"a","key":"k","count":1}]}`,
			[]string{`"a" idempotency-key=k`, `"a" idempotency-key=k`, `"b" idempotency-key=k count=2`}},
		{"a replacement character", "{\"likes\":[{\"video\":\"\ufffd\\ufffd\"}]}", []string{"\"\ufffd\ufffd\""}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			kafka := broker(t)
			a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
			w := serve(a, request("POST", "/dev/likes", tc.body))
			if got, want := body(t, w), fmt.Sprintf(`{"stored":%d}`, len(tc.want)); w.Code != 200 || got != want {
				t.Fatalf("%d %s, want 200 %s", w.Code, got, want)
			}
			var got []string
			for _, r := range records(t, kafka) {
				got = append(got, line(r))
				if len(r.Headers) > 0 && r.Headers[0].Key == likes.KeyHeader && int(r.Partition) != likes.Partition(r.Headers[0].Value, 3) {
					t.Errorf("%s is in partition %d, want its key's partition", line(r), r.Partition)
				}
			}
			slices.Sort(got)
			slices.Sort(tc.want)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("records (-want +got):\n%s", diff)
			}
		})
	}
}

// batchOf returns a batch of n likes, each with a key of its own.
func batchOf(n int) string {
	items := make([]string, n)
	for i := range items {
		items[i] = fmt.Sprintf(`{"video":"video-%d","key":"key-%d"}`, i, i)
	}
	return `{"likes":[` + strings.Join(items, ",") + `]}`
}

func TestGreatestBatch(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	if w := serve(a, request("POST", "/likes", batchOf(500))); w.Code != 200 || w.Body.String() != `{"stored":500}` {
		t.Errorf("500 likes: %d %s, want 200", w.Code, w.Body)
	}
	seen := map[string]int{}
	for _, r := range records(t, kafka) {
		seen[line(r)]++
	}
	if len(seen) != 500 {
		t.Errorf("%d different records, want 500", len(seen))
	}
}

// No like of a bad batch is stored, and the answer has the index of each bad item.
func TestBadBatches(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	good := `{"video":"cat","key":"k1","count":3}`
	for _, tc := range []struct {
		name, body string
		code       int
		detail     string // a substring of the expected answer
		indexes    []int  // the indexes of the bad items
	}{
		{"an empty body", "", 400, "not JSON", nil},
		{"not JSON", "likes", 400, "not JSON", nil},
		{"a truncated body", `{"likes":[` + good, 400, "not JSON", nil},
		{"two objects", `{"likes":[` + good + `]}{}`, 400, "not JSON", nil},
		{"a trailing comma", `{"likes":[` + good + `,]}`, 400, "not JSON", nil},
		{"not UTF-8", "{\"likes\":[{\"video\":\"\xff\"}]}", 400, "not UTF-8", nil},
		{"the line of a bad byte", "{\"likes\":[\r\n{\"video\":\"caf\xe9\"}]}", 400, "line 2: the byte 0xE9", nil},
		{"the line of a comma", "{\"likes\":[\n" + good + ",\n]}", 400, "line 3: an extra comma", nil},
		{"the line of an item", inUTF16("{\"likes\":[\n" + good + ",\n{}]}"), 400, "line 3: empty video id", []int{1}},
		{"U+FFFD in UTF-16", inUTF16("{\"likes\":[" + good + ",{\"video\":\"caf\ufffd\"}]}"), 400, "U+FFFD", nil},
		{"ids that are not integers", `{"likes":[{"video":1e3},{"video":1.5},{"video":1.0}]}`, 400, "in quotes", []int{0, 1, 2}},
		{"an array", `[` + good + `]`, 400, "not an object", nil},
		{"null", `null`, 400, "not an object", nil},
		{"an empty object", `{}`, 400, "no likes", nil},
		{"an empty list", `{"likes":[]}`, 400, "no likes", nil},
		{"an object in place of the list", `{"likes":` + good + `}`, 400, "not an array", nil},
		{"null for the list", `{"likes":null}`, 400, "not an array", nil},
		{"an unknown member", `{"likes":[` + good + `],"dry_run":true}`, 400, `unknown member \"dry_run\"`, nil},
		{"a capitalized name", `{"Likes":[` + good + `]}`, 400, `unknown member \"Likes\"`, nil},
		{"two lists", `{"likes":[` + good + `],"likes":[` + good + `]}`, 400, "twice", nil},
		{"501 likes", batchOf(501), 400, "more than 500", nil},
		{"256 KiB and a byte", strings.Repeat(" ", 256<<10+1), 413, "262144 bytes", nil},

		{"items that are not objects", `{"likes":["cat",` + good + `,1,null,[]]}`, 400, "4 of 5", []int{0, 2, 3, 4}},
		{"no video", `{"likes":[` + good + `,{"key":"k"}]}`, 400, "empty video id", []int{1}},
		{"bad ids", `{"likes":[{"video":""},{"video":"` + strings.Repeat("x", 129) + `"},{"video":"a\nb"},{"video":".."},{"video":"\u0000"}]}`,
			400, "5 of 5", []int{0, 1, 2, 3, 4}},
		{"ids that are not strings", `{"likes":[{"video":true},{"video":null},{"video":["cat"]}]}`,
			400, "not a string", []int{0, 1, 2}},
		{"half a surrogate pair", `{"likes":[{"video":"\ud83d"},{"video":"\udc31"},{"video":"\ud83d\u0041"},{"video":"\ud83dx"}]}`,
			400, "surrogate", []int{0, 1, 2, 3}},
		{"bad keys", `{"likes":[{"video":"a","key":""},{"video":"a","key":"` + strings.Repeat("k", 257) + `"},{"video":"a","key":"é"},{"video":"a","key":null},{"video":"a","key":7}]}`,
			400, "printable ASCII", []int{0, 1, 2, 3, 4}},
		{"bad counts", `{"likes":[{"video":"a","count":0},{"video":"a","count":1000001},{"video":"a","count":-1000001},{"video":"a","count":"1"},` +
			`{"video":"a","count":1.5},{"video":"a","count":1e3},{"video":"a","count":null},{"video":"a","count":true},{"video":"a","count":-0}]}`,
			400, "not an integer", []int{0, 1, 2, 3, 4, 5, 6, 7, 8}},
		{"misspelled names of members",
			`{"likes":[{"video":"a","cuont":3},{"video":"a","Count":3},{"video":"a","idempotency-key":"k"}]}`,
			400, "no such member", []int{0, 1, 2}},
		{"repeated members", `{"likes":[{"video":"a","video":"b"},{"video":"a","count":1,"count":1}]}`,
			400, "twice", []int{0, 1}},
	} {
		w := serve(a, request("POST", "/likes", tc.body))
		text := body(t, w)
		var got struct {
			Status int
			Detail string
			Errors []struct {
				Index  int
				Detail string
			}
		}
		if err := json.Unmarshal([]byte(text), &got); err != nil || got.Detail == "" || got.Status != tc.code {
			t.Errorf("%s: %s is not an RFC 9457 error with a detail and the expected status: %v", tc.name, text, err)
		}
		var indexes []int
		for _, e := range got.Errors {
			indexes = append(indexes, e.Index)
			if e.Detail == "" {
				t.Errorf("%s: item %d has no detail", tc.name, e.Index)
			}
		}
		if w.Code != tc.code || !strings.Contains(text, tc.detail) || !slices.Equal(indexes, tc.indexes) {
			t.Errorf("%s: %d %s, want %d with %q and the indexes %v", tc.name, w.Code, text, tc.code, tc.detail, tc.indexes)
		}
	}
	w := serve(a, request("POST", "/likes", `{"likes":[`+good+`]}`, "Idempotency-Key", `"k1"`))
	if text := body(t, w); w.Code != 400 || !strings.Contains(text, "key of its own") {
		t.Errorf("a batch with a key in its headers: %d %s, want 400", w.Code, text)
	}
	if n := stored(kafka); n != 0 {
		t.Errorf("%d likes are stored after refused batches, want none", n)
	}
}

// A 503 answer lists the indexes of exactly those likes that Kafka has not confirmed.
func TestUnconfirmedLikesOfABatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		broken := int32(likes.Partition([]byte("k0"), 3))
		kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Partitions: []int32{broken}, Err: kerr.InvalidRecord, Count: -1})
		var items []string
		var want []int
		for i := range 20 {
			key := fmt.Sprint("k", i)
			items = append(items, fmt.Sprintf(`{"video":"cat","key":%q}`, key))
			if likes.Partition([]byte(key), 3) == int(broken) {
				want = append(want, i)
			}
		}
		start := time.Now()
		answer := serve(w.api, request("POST", "/likes", `{"likes":[`+strings.Join(items, ",")+`]}`))
		took := time.Since(start)
		var got struct{ Unconfirmed []int }
		if err := json.Unmarshal(answer.Body.Bytes(), &got); err != nil {
			t.Fatal(err)
		}
		unavailable(t, answer, took, fmt.Sprintf("did not confirm %d of 20", len(want)))
		if diff := cmp.Diff(want, got.Unconfirmed); diff != "" {
			t.Errorf("unconfirmed indexes (-want +got):\n%s", diff)
		}
	})
}

// If Kafka is down, no like of a batch is confirmed. The API does not send these likes when Kafka is back.
func TestBatchWithoutKafka(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		start := time.Now()
		answer := serve(w.api, request("POST", "/likes", `{"likes":[{"video":"a"},{"video":"b"},{"video":"c"}]}`))
		took := time.Since(start)
		if text := answer.Body.String(); !strings.Contains(text, `"unconfirmed":[0,1,2]`) {
			t.Errorf("%s, want all three indexes", text)
		}
		unavailable(t, answer, took, "3 of 3")
		kafka := w.start(topic)
		time.Sleep(time.Minute)
		if n := stored(kafka); n != 0 {
			t.Errorf("%d likes were sent to Kafka after the API had answered them with 503, want none", n)
		}
	})
}

// If the ingestion topic is missing, a batch is certainly not stored, and the answer names the remedy.
func TestBatchWithoutTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		w.start()
		start := time.Now()
		answer := serve(w.api, request("POST", "/likes", `{"likes":[{"video":"a"},{"video":"b"}]}`))
		unavailable(t, answer, time.Since(start), "2 of 2 likes are not stored: start a processor")
	})
}

// slowBody is a request body that arrives late: Read blocks until the test closes slowBody.arrive.
type slowBody struct{ reading, arrive chan struct{} }

func (b slowBody) Read([]byte) (int, error) {
	b.reading <- struct{}{}
	<-b.arrive
	return 0, io.EOF
}

// While many clients send their batches slowly, the API still reads the batch of another client.
func TestSlowBatches(t *testing.T) {
	a := newAPI(t, api.Config{Brokers: []string{"127.0.0.1:1"}})
	const slow = 2000 // the default of COUNTER_API_CONNECTIONS_PER_ADDRESS
	body := slowBody{make(chan struct{}, slow), make(chan struct{})}
	var answers sync.WaitGroup
	for range slow {
		answers.Go(func() {
			if got := serve(a, httptest.NewRequest("POST", "/likes", body)); got.Code == http.StatusTooManyRequests {
				t.Errorf("a slow batch is answered 429: %s", got.Body)
				body.reading <- struct{}{}
			}
		})
	}
	for range slow {
		<-body.reading
	}
	if got := serve(a, request("POST", "/likes", "{}")); got.Code != http.StatusBadRequest {
		t.Errorf("a batch sent during the slow batches: %d %s, want its body to be read (400)", got.Code, got.Body)
	}
	close(body.arrive)
	answers.Wait()
}

// Each like of a batch counts toward the number of likes that may wait for Kafka.
func TestBatchNeedsRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(c *api.Config) { c.InFlight = 3 })
		kafka := w.start(topic)
		w.hang(kafka, time.Second)
		first := make(chan int)
		go func() { got, _ := w.like("a"); first <- got.Code }()
		time.Sleep(100 * time.Millisecond)
		for _, tc := range []struct{ likes, code int }{
			{3, http.StatusTooManyRequests}, {4, http.StatusRequestEntityTooLarge},
			// This case must come last. While its batch waits for Kafka, the like for video a is confirmed,
			// and after that the API has room for 3 likes again.
			{2, http.StatusOK},
		} {
			if got := serve(w.api, request("POST", "/likes", batchOf(tc.likes))); got.Code != tc.code {
				t.Errorf("a batch of %d likes while the API has room for only 2: %d %s, want %d",
					tc.likes, got.Code, got.Body, tc.code)
			}
		}
		if code := <-first; code != 200 {
			t.Errorf("the first like: %d, want 200", code)
		}
	})
}

// inUTF16 returns a text as Windows PowerShell sends it.
func inUTF16(text string) string {
	b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	return string(b)
}

func TestAKeyWithTwoCountsIsRefused(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	const head = `{"likes":[{"video":"cat","key":"k1","count":5},{"video":"a","key":"k1"},{"video":"cat","key":"k1",`
	w := serve(a, request("POST", "/likes", head+`"count":-5}]}`))
	if want := `{"index":2,"detail":"the like at index 0`; w.Code != 400 || !strings.Contains(w.Body.String(), want) || stored(kafka) != 0 {
		t.Errorf("got %d %s and %d records, want 400 with %s", w.Code, w.Body, stored(kafka), want)
	}
	if w := serve(a, request("POST", "/likes", head+`"count":5}]}`)); w.Code != 200 {
		t.Errorf("a repetition: got %d %s, want 200", w.Code, w.Body)
	}
}
