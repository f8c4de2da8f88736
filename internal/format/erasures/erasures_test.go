package erasures_test

import (
	"errors"
	"reflect"
	"testing"

	"distributed-counter/internal/format/erasures"
)

// Never change a recorded value, since requests may wait through an upgrade.
func TestRecordedValues(t *testing.T) {
	for _, tc := range []struct {
		release, key, value string
		want                erasures.Record
	}{
		{"063c7900", "K", `{"version":1,"videos":["cat","a/ü \u003c"]}`, erasures.Record{Version: 1, Videos: []string{"cat", "a/ü <"}}},
		{"063c7900", "done", `{"version":1,"through":"K"}`, erasures.Record{Version: 1, Through: "K"}},
	} {
		key, value := erasures.Mark(tc.want.Through)
		if tc.want.Videos != nil {
			key, value = erasures.Request(tc.want.Videos)
		}
		for _, rec := range [][2]string{{tc.key, tc.value}, {string(key), string(value)}} {
			if got, err := erasures.Parse([]byte(rec[0]), []byte(rec[1])); err != nil || !reflect.DeepEqual(got, tc.want) {
				t.Errorf("%s, %q: got %+v, %v; want %+v", tc.release, rec, got, err, tc.want)
			}
		}
	}
}

func TestOtherRecordsEraseNothing(t *testing.T) {
	for _, rec := range [][2]string{
		{"K", ""}, {"K", "cat"}, {"K", `{"videos":["cat"]}`}, {"", `{"version":1,"videos":["cat"]}`},
		{"K", `{"version":1,"videos":[]}`}, {"K", `{"version":1,"videos":["cat",""]}`},
		{"K", `{"version":1,"through":"J"}`}, {"done", `{"version":1,"videos":["cat"]}`},
	} {
		if got, err := erasures.Parse([]byte(rec[0]), []byte(rec[1])); err == nil || errors.Is(err, erasures.ErrNewer) {
			t.Errorf("%q: got %+v, %v", rec, got, err)
		}
	}
	if _, err := erasures.Parse([]byte("K"), []byte(`{"videos":{"cat":1},"version":2}`)); !errors.Is(err, erasures.ErrNewer) {
		t.Errorf("a later version: %v", err)
	}
}
