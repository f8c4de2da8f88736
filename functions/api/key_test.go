package api_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/likes"
)

// The idempotency key of a request becomes a header of the record, and decides the record's
// partition. The record of a DELETE has the count -1.
func TestKeysAndCounts(t *testing.T) {
	trace := "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	header := func(name, value string) kgo.RecordHeader { return kgo.RecordHeader{Key: name, Value: []byte(value)} }
	for _, tc := range []struct {
		name, method string
		key          string // the value of the Idempotency-Key header, or empty for no header
		want         []kgo.RecordHeader
	}{
		{"a like", "POST", "", nil},
		{"a like taken back", "DELETE", "", []kgo.RecordHeader{header("count", "-1")}},
		{"quoted", "POST", `"k1"`, []kgo.RecordHeader{header("idempotency-key", "k1")}},
		{"bare", "POST", "8e03978e-40d5-43e8-bc93-6894a57f9324", []kgo.RecordHeader{header("idempotency-key", "8e03978e-40d5-43e8-bc93-6894a57f9324")}},
		{"bare base64", "POST", "a+/b==", []kgo.RecordHeader{header("idempotency-key", "a+/b==")}},
		{"taken back with a key", "DELETE", `"k1"`, []kgo.RecordHeader{header("idempotency-key", "k1"), header("count", "-1")}},
		{"escaped", "POST", `"a\"b\\c"`, []kgo.RecordHeader{header("idempotency-key", `a"b\c`)}},
		{"quoted separators", "POST", `" a,b;c "`, []kgo.RecordHeader{header("idempotency-key", " a,b;c ")}},
		{"spaces around the quotes", "POST", " \"k\"\t", []kgo.RecordHeader{header("idempotency-key", "k")}},
		{"65 characters", "POST", strings.Repeat("k", 65), []kgo.RecordHeader{header("idempotency-key", "f39cdc2584758c99cf81c1f41d2572f54e17066afffc9d187aeafe5f7cbe2122")}},
		{"64 characters", "POST", strings.Repeat("k", 64), []kgo.RecordHeader{header("idempotency-key", strings.Repeat("k", 64))}},
		{"64 escaped characters", "POST", `"` + strings.Repeat(`\"`, 64) + `"`, []kgo.RecordHeader{header("idempotency-key", strings.Repeat(`"`, 64))}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			kafka := broker(t)
			a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
			r := request(tc.method, "/videos/cat/likes", "", "traceparent", trace)
			if tc.key != "" {
				r.Header.Set("Idempotency-Key", tc.key)
			}
			w := serve(a, r)
			if got := body(t, w); w.Code != 200 || got != `{"new video":"cat"}` {
				t.Fatalf("%d %s, want 200 with the video", w.Code, got)
			}
			records := records(t, kafka)
			if len(records) != 1 || string(records[0].Value) != "cat" || records[0].Key != nil {
				t.Fatalf("records %v, want one with the video as its value and no key", records)
			}
			if diff := cmp.Diff(append(tc.want, header("traceparent", trace)), records[0].Headers); diff != "" {
				t.Errorf("headers (-want +got):\n%s", diff)
			}
			if len(tc.want) > 0 && tc.want[0].Key == likes.KeyHeader {
				if want := likes.Partition(tc.want[0].Value, 3); int(records[0].Partition) != want {
					t.Errorf("partition %d, want %d", records[0].Partition, want)
				}
			}
		})
	}
}

func TestBadKeys(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	for _, tc := range []struct {
		name   string
		values []string
		detail string // a substring of the expected answer
	}{
		{"empty", []string{""}, "it has 0 bytes"},
		{"empty in quotes", []string{`""`}, "it has 0 bytes"},
		{"257 characters", []string{strings.Repeat("k", 257)}, "it has 257 bytes"},
		{"a long key beyond ASCII", []string{`"` + strings.Repeat("k", 65) + `é"`}, "byte 65 is 0xc3"},
		{"16,000 characters", []string{strings.Repeat("k", 16_000)}, "it has 16000 bytes"},
		{"a letter beyond ASCII", []string{"clé"}, "0xc3"},
		{"a control character", []string{"\"a\tb\""}, "0x09"},
		{"DEL", []string{"a\x7f"}, "0x7f"},
		{"not UTF-8", []string{"\xff"}, "0xff"},
		{"no closing quote", []string{`"k`}, "closing quote"},
		{"one quote", []string{`"`}, "closing quote"},
		{"a quote at the end", []string{`k"`}, "outside of quotes"},
		{"an escaped letter", []string{`"\k"`}, "backslash"},
		{"a backslash at the end", []string{`"k\`}, "backslash"},
		{"an escaped closing quote", []string{`"k\"`}, "closing quote"},
		{"parameters", []string{`"k";a=1`}, "after the closing quote"},
		{"parameters without quotes", []string{"k;a=1"}, "outside of quotes"},
		{"a space", []string{"a b"}, "outside of quotes"},
		{"two headers", []string{`"a"`, `"b"`}, "2 Idempotency-Key headers"},
		{"the same header twice", []string{`"a"`, `"a"`}, "2 Idempotency-Key headers"},
		{"two headers, joined by a proxy", []string{`"a", "b"`}, "after the closing quote"},
		{"two headers without quotes, joined", []string{"a, b"}, "outside of quotes"},
	} {
		for _, method := range []string{http.MethodPost, http.MethodDelete} {
			r := request(method, "/videos/cat/likes", "")
			r.Header["Idempotency-Key"] = tc.values
			w := serve(a, r)
			if got := body(t, w); w.Code != 400 || !strings.Contains(got, tc.detail) || !strings.Contains(got, "send ") {
				t.Errorf("%s of %s: %d %s, want 400 with %q and a remedy", method, tc.name, w.Code, got, tc.detail)
			}
		}
	}
	if n := stored(kafka); n != 0 {
		t.Errorf("%d likes are stored after refused requests, want none", n)
	}
}

// All records with the same idempotency key are in one partition. The test also sends records
// without a key in between, and these are spread over all partitions.
func TestKeysKeepTheirPartition(t *testing.T) {
	kafka := broker(t)
	a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()})
	done := make(chan bool)
	const clients, each = 16, 50
	for range clients {
		go func() {
			ok := true
			for i := range each {
				keyed := request("POST", "/videos/cat/likes", "", "Idempotency-Key", string(rune('a'+i%10)))
				ok = serve(a, keyed).Code == 200 && like(a, "dog").Code == 200 && ok
			}
			done <- ok
		}()
	}
	for range clients {
		if !<-done {
			t.Error("a like was refused")
		}
	}
	keyless := map[int32]int{}
	for _, r := range records(t, kafka) {
		if len(r.Headers) == 0 {
			keyless[r.Partition]++
		} else if key := r.Headers[0].Value; int(r.Partition) != likes.Partition(key, 3) {
			t.Errorf("a record with the key %q is in partition %d, want the key's partition", key, r.Partition)
		}
	}
	if len(keyless) != 3 {
		t.Errorf("likes without a key by partition: %v, want likes in each of the 3 partitions", keyless)
	}
}
