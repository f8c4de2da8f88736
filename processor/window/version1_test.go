package window_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"distributed-counter/processor/window"
)

// version1 returns a golden value that is encoded in version 1.
func version1(t *testing.T, name string) []byte {
	t.Helper()
	dump, err := os.ReadFile(filepath.Join("testdata", "e56359cd", name+".hex"))
	if err != nil {
		t.Fatal(err)
	}
	return undump(t, string(dump))
}

func TestBytesOfVersion1(t *testing.T) {
	var video window.Video
	video.Add(-7, window.Count{Likes: 1000})
	video.Add(2, window.Count{Likes: 301, Late: 6})
	video.Add(4, window.Count{Likes: 2})
	origin := window.Origin{Epoch: window.NoEpoch}
	for name, want := range map[string]any{
		"batch": []string{
			fmt.Sprint(window.TopicID{}, time.Minute, 1, 3, 1000, 1004, true, 55_001, origin),
			"-1é1 other", "0dog1 other", "1cat2 other", // pane, video, likes and kind
		},
		"video": video,
		"position": window.Position{
			Identity: codecIdentity, Published: 29_879_884, Cursor: "cat", Replay: 1 << 40,
			At: window.Progress{Frontier: 29_879_883, Ingestion: []window.IngestionProgress{
				{Known: true, Watermark: 1_792_793_040_000, Next: 77, Origin: origin},
				{}, {Known: true, Watermark: -5000, Origin: origin},
			}},
		},
		"position-first": window.Position{Identity: codecIdentity, Published: never, At: window.Progress{Frontier: never}},
		"ingestion-position": window.IngestionPosition{
			Identity: codecIdentity, Next: 1000, Epoch: window.NoEpoch, Known: true, Watermark: -1, Newest: -1,
		},
		"ingestion-position-silent": window.IngestionPosition{Identity: codecIdentity, Epoch: window.NoEpoch},
	} {
		value := version1(t, name)
		if got, err := parse(name, value); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, want %+v", name, got, err, want)
		}
		for _, bad := range [][]byte{value[:1], value[:len(value)-1], append(slices.Clone(value), 0)} {
			if got, err := parse(name, bad); err == nil {
				t.Errorf("%s with %d of %d bytes: got %+v, want an error", name, len(bad), len(value), got)
			}
		}
	}
}

// A chain of version 1 begins at the offset where counting began. It cannot begin twice, and
// a task that has lost its position continues at its end.
func TestChainOfVersion1(t *testing.T) {
	batch := version1(t, "batch") // offsets 1000 to 1004 of ingestion partition 1
	c := window.NewCounter(window.Position{Identity: codecIdentity, Published: never, At: window.Progress{Frontier: never}})
	if folded, err := c.Fold(0, batch); err != nil || folded.Likes != 4 {
		t.Fatalf("folded %+v, %v, want 4 likes", folded, err)
	}
	if _, err := c.Fold(1, batch); !errors.Is(err, window.ErrGap) {
		t.Errorf("the same batch again: got %v, want ErrGap", err)
	}
	b, err := window.ParseBatch(batch)
	var progress window.Progress
	if err = errors.Join(err, progress.Fold(&b)); err != nil {
		t.Fatal(err)
	}
	pos, _, _ := window.Resume(codecIdentity, progress.Ingestion[1:2], 0, 0)
	if pos.Next != 1004 || pos.Chain() != 1004 {
		t.Errorf("the task resumes at offset %d and place %d, want 1004 for both", pos.Next, pos.Chain())
	}
}

// A task of version 1 has taken an offset over from another program, and has written no batch.
func TestChainThatVersion1DidNotBegin(t *testing.T) {
	value := version1(t, "ingestion-position-silent")
	value[len(value)-2] = 9 // the next offset
	if pos, err := window.ParseIngestionPosition(value); err != nil || pos.Next != 9 || pos.First != 9 || pos.Chain() != 0 {
		t.Errorf("got %+v, %v, want a chain that begins at place 0 with offset 9", pos, err)
	}
}
