package fleet

import (
	"context"
	"fmt"

	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/merge"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/unlike"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/likes"
)

// Merge moves all likes of a video to another id.
func (f *Fleet) Merge(ctx context.Context, from, to string) error {
	_, err := merge.Run(ctx, f.c, from, to, func(merge.Plan) error { return nil })
	return err
}

// Unlike takes back the viewers' likes of a video, and adds their pairs to the CSV file save. Unless the path listed
// is empty, it takes back only the pairs in that file, which it reads as [Fleet.ImportPairsFile] does.
func (f *Fleet) Unlike(ctx context.Context, video, listed, save string) error {
	t, err := viewers.Need(ctx, f.c)
	if err != nil {
		return err
	}
	if err := likes.CheckVideoID([]byte(video)); err != nil { // without a video, the filter would choose all pairs
		return err
	}
	filter := unlike.Filter{Video: video}
	if listed != "" {
		if filter.File, err = f.readPairs(ctx, listed); err != nil {
			return err
		}
		defer filter.File.Close()
	}
	plan, err := unlike.Choose(ctx, t, filter)
	if err != nil {
		return err
	}
	defer plan.Close()
	_, err = plan.Run(ctx, t, save)
	return err
}

// ImportPairsFile adds the pairs of a file, such as one that [Fleet.Unlike] has saved. It refuses what
// "counter import --pairs" refuses. [Fleet.Force] stands for the options --accept, --add and --bring-back.
func (f *Fleet) ImportPairsFile(ctx context.Context, path string) error {
	return f.importPairs(ctx, path, false)
}

// ImportCountedPairsFile is like [Fleet.ImportPairsFile] with --keep-totals: the totals include the file's likes.
func (f *Fleet) ImportCountedPairsFile(ctx context.Context, path string) error {
	return f.importPairs(ctx, path, true)
}

func (f *Fleet) importPairs(ctx context.Context, path string, keepTotals bool) error {
	file, err := f.readPairs(ctx, path)
	if err != nil {
		return err
	}
	defer file.Close()
	if !f.force {
		t, err := viewers.Need(ctx, f.c)
		if err != nil {
			return err
		}
		notes, err := imports.CheckPairs(ctx, t, file, imports.Answers{KeepTotals: keepTotals})
		if err != nil {
			return fmt.Errorf("%w (in Go, Fleet.Force stands for --add and --bring-back)", err)
		}
		f.narrate(notes)
	}
	_, err = imports.Pairs(ctx, f.c, keepTotals, file.Each, func(int64) {})
	return err
}

func (f *Fleet) readPairs(ctx context.Context, path string) (*pairfile.File, error) {
	file, err := pairfile.Read(ctx, path, nil, pairfile.Options{Force: f.force})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	f.narrate(file.Notes)
	return file, nil
}

func (f *Fleet) narrate(notes []string) {
	for _, note := range notes {
		f.c.Sayf("%s", note)
	}
}
