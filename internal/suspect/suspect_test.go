package suspect

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func like(id string, headers ...string) *kgo.Record {
	rec := &kgo.Record{Value: []byte(id)}
	for i := 0; i < len(headers); i += 2 {
		rec.Headers = append(rec.Headers, kgo.RecordHeader{Key: headers[i], Value: []byte(headers[i+1])})
	}
	return rec
}

func TestCheck(t *testing.T) {
	for want, records := range map[*Kind][]*kgo.Record{
		nil: {
			like("cat"), like("a cat"), like("café"), like("猫"), like("/blog/post/"), like(`"`), like("cats'"), like("'tis"),
			like("{93f98662-8907-4f43-bb4c-280501481046}"), like(`[live] "cats"`), like(`"Heroes" live`), like("{"),
			like("🏴\U000e0067\U000e0062\U000e0065\U000e006e\U000e0067\U000e007f"), like("❤\ufe0f"),
			like("cat", "idempotency-key", "k", "count", "3", "traceparent", "00"),
			like("cat", "retry-count", "3", "count2", "", "", "", "x-idempotency-key-source", "app"),
			like("cat", "Count", "9", "count", "3"),
			like("cat", "viewer-time", "60000", "viewer-intents", "0a 1 20 0"),
		},
		HeaderName: {
			like("cat", "Idempotency-Key", "k"), like("cat", "Count", "5"), like("cat", "COUNT", "5"), like("cat", " count", "5"),
			like("cat", "idempotency_key", "k"), like("cat", "idempotencyKey", "k"), like("cat", "X-Idempotency-Key", "k"),
			like("cat ", "idempotency-key", `"k"`, "Count", "5"),
		},
		QuotedKey: {like("cat", "idempotency-key", `"k"`)},
		Invisible: {like("\ufeffcat"), like("cat\u200b"), like("\u202acat\u202c"), like("\ufeff")},
		Space:     {like(" cat"), like("cat "), like("cat\u00a0"), like("猫\u3000"), like(" ")},
		JSON:      {like(`{"video":"cat"}`), like(`{ "video": "cat" },`), like(`["cat"]`), like(`[{"id":1}]`), like(`{'video': 'cat'}`)},
		Quoted:    {like(`"cat"`), like(`"cat",`), like("'cat'"), like("b'cat'"), like("“cat”"), like(`""`)},
	} {
		for _, rec := range records {
			if got, _ := Check(rec); got != want || want != nil && !Possible(rec) {
				t.Errorf("%+q with %q: %v (possible: %t), want %v", rec.Value, rec.Headers, got, Possible(rec), want)
			}
			if want == nil && testing.AllocsPerRun(10, func() { Check(rec) }) > 0 {
				t.Errorf("%+q with %q: Check allocates", rec.Value, rec.Headers)
			}
		}
	}
}

func BenchmarkLike(b *testing.B) {
	const id = "93f98662-8907-4f43-bb4c-280501481046"
	for name, rec := range map[string]*kgo.Record{
		"plain": like(id), "keyed": like(id, "idempotency-key", id), "Chinese": like("猫的视频"),
	} {
		b.Run(name, func(b *testing.B) {
			for range b.N {
				if Possible(rec) {
					Check(rec)
				}
			}
		})
	}
}
