package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/text"
	"distributed-counter/likes"
)

// If parseBatch accepts a batch, encoding/json decodes the same items from it, and each item is
// valid as a record. If parseBatch refuses a batch, its error has status 400.
func FuzzParseBatch(f *testing.F) {
	for _, seed := range []string{
		`{"likes":[{"video":"cat","key":"k1","count":3},{"video":"\u732b\ud83d\udc31"}]}`,
		`{"likes":[{"video":"a\"b\\","key":"]}"},{"video":"a","count":-1}]}`,
		"\ufeff" + `{"likes":[{"video":42,"count":3.0}]}`,
		`{"likes":[{"video":"\ud83d"}]}`, `{"likes":[[{}],null,1e3]}`, `{"a":{"b":["}"]},"likes":[]}`, ` { } `, `1`, ``,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := parseBatch(body)
		if err != nil {
			if p := (respond.Error{}); !errors.As(err, &p) || p.Status != 400 || p.Detail == "" {
				t.Fatalf("%q: %v, want a 400 with a text", body, err)
			}
			return
		}
		type item struct {
			Video any
			Key   *string
			Count *float64
		}
		var want struct{ Likes []item }
		strict := json.NewDecoder(text.NewReader(bytes.NewReader(body)))
		strict.UseNumber()
		strict.DisallowUnknownFields()
		if err := strict.Decode(&want); err != nil || len(want.Likes) != len(got) || len(got) > maxBatch {
			t.Fatalf("%q: parseBatch accepted %d items; encoding/json decoded %d items, with error %v",
				body, len(got), len(want.Likes), err)
		}
		for i, w := range want.Likes {
			g := got[i]
			if string(g.video) != fmt.Sprint(w.Video) || (g.key == nil) != (w.Key == nil) || w.Key != nil && len(*w.Key) <= likes.MaxKey && string(g.key) != *w.Key ||
				w.Count == nil && g.count != 1 || w.Count != nil && float64(g.count) != *w.Count {
				t.Errorf("%q: item %d is %q, %q, %d; want %+v", body, i, g.video, g.key, g.count, w)
			}
			if likes.CheckAddressableID(g.video) != nil || g.key != nil && likes.CheckKey(g.key) != nil ||
				g.count == 0 || g.count < -likes.MaxCount || g.count > likes.MaxCount {
				t.Errorf("%q: item %d was accepted although it is invalid", body, i)
			}
		}
	})
}
