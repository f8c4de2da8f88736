package fleet

import (
	"context"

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
// is empty, it takes back only the pairs in that file.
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
		if filter.File, err = pairfile.Read(ctx, listed, nil, pairfile.Options{}); err != nil {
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

// ImportPairsFile adds the pairs of a file, such as one that [Fleet.Unlike] has saved.
func (f *Fleet) ImportPairsFile(ctx context.Context, path string) error {
	file, err := pairfile.Read(ctx, path, nil, pairfile.Options{})
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = imports.Pairs(ctx, f.c, false, file.Each, func(int64) {})
	return err
}
