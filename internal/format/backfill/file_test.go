package backfill

import (
	"bytes"
	"os"
	"slices"
	"testing"
)

var recorded = []Row{
	{Video: "cat", At: 1551398400000, Count: 5, All: 12, Before: 3_600_000, After: 82_800_000},
	{Video: "cat", At: 1551484800000, Count: 7, All: 12, Before: 3_600_000, After: 82_800_000},
	{Video: "猫/a b", At: 1551398400000, Count: 1, All: 1, Before: 3_600_000, After: 82_800_000},
}

func written(rows ...Row) []byte {
	var file bytes.Buffer
	w := NewWriter(&file, Header{IgnoreTotals: true})
	for _, r := range rows {
		w.Write(r)
	}
	w.Close()
	return file.Bytes()
}

func TestVersion1(t *testing.T) {
	old, err := os.ReadFile("testdata/v1/" + FileName)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range [][]byte{old, written(recorded...)} {
		var rows []Row
		h, err := Read(bytes.NewReader(file), func(r Row) error {
			rows = append(rows, r)
			return nil
		})
		if err != nil || !h.IgnoreTotals || !slices.Equal(rows, recorded) {
			t.Errorf("got %+v, %+v, %v", h, rows, err)
		}
	}
}

func TestBadFilesAreRefused(t *testing.T) {
	bad := [][]byte{
		[]byte("video,time\n"), written(recorded[1], recorded[0]), written(recorded[2], recorded[0]),
		written(Row{Count: 1}), written(Row{Video: "cat"}), written(Row{Video: "cat", At: -1, Count: 1}),
	}
	whole := written(recorded...)
	for size := range whole {
		bad = append(bad, whole[:size])
	}
	for i, file := range bad {
		if _, err := Read(bytes.NewReader(file), func(Row) error { return nil }); err == nil {
			t.Errorf("file %d is accepted", i)
		}
	}
}
