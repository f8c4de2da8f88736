package window_test

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"distributed-counter/processor/window"
)

// The current code can parse the bytes that each release has written. For each release, testdata has a folder with that
// release's golden files. These files are never updated.
func TestBytesOfEveryRelease(t *testing.T) {
	batches, err := filepath.Glob("testdata/*/batch.hex")
	if err != nil || len(batches) < 3 {
		t.Fatalf("golden bytes of releases: %q, %v, want at least three folders", batches, err)
	}
	for _, batch := range batches {
		release := filepath.Dir(batch)
		if filepath.Base(release) == "e56359cd" {
			continue // its values lack fields: see version1_test.go
		}
		for _, tt := range goldens(t) {
			dump, err := os.ReadFile(filepath.Join(release, tt.file+".hex"))
			if os.IsNotExist(err) {
				continue // the release had no such value
			}
			if err != nil {
				t.Fatal(err)
			}
			want, err := parse(tt.file, tt.got)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := parse(tt.file, undump(t, string(dump))); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s of %s: got %+v, %v, want %+v", tt.file, release, got, err, want)
			}
		}
	}
}

// parse parses a value. The name begins with the kind of value, as in "position-first".
// What parse returns does not depend on the version of the encoding.
func parse(name string, value []byte) (any, error) {
	switch kind, _, _ := strings.Cut(name, "-"); kind {
	case "parcel":
		return window.ParseParcel(value)
	case "batch":
		b, err := window.ParseBatch(value)
		all := []string{fmt.Sprint(b.Topic, b.Pane, b.IngestionPartition, b.IngestionPartitions, b.From, b.To, b.Last, b.Watermark, b.Origin)}
		for d := range b.Deltas() {
			all = append(all, fmt.Sprint(d.Pane, string(d.ID), d.Count, d.Kind))
		}
		return all, err
	case "video":
		return window.ParseVideo(value)
	case "position":
		return window.ParsePosition(value)
	}
	return window.ParseIngestionPosition(value)
}

// undump returns the bytes from which [hex.Dump] made a text.
func undump(t *testing.T, dump string) []byte {
	var all []byte
	for line := range strings.Lines(dump) {
		_, line, _ = strings.Cut(line, " ")
		digits, _, _ := strings.Cut(line, "|")
		b, err := hex.DecodeString(strings.ReplaceAll(digits, " ", ""))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, b...)
	}
	return all
}
