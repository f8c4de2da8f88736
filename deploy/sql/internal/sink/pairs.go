package sink

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
)

const pairsTable = "viewer_likes"

// viewerLikes returns the mirror of which viewer likes which video.
//
// A resize writes a pair to its new partition, and a tombstone to its old one, and a reader gets the two partitions in
// any order. So only the records of the viewer's present partition count. More partitions begin a new pass, during
// which the rows of the last one stay.
func viewerLikes(topic string) mirror {
	return mirror{
		topic: topic, origin: topic, table: pairsTable, tombstones: 7 * 24 * time.Hour / 2,
		keys:   []column{{"viewer", "text"}, {"video", "text"}},
		values: []column{{"liked_at", "timestamptz"}},
		index: &index{name: "viewer_likes_video_liked_at", on: "viewer_likes (video, liked_at)", forRanges: true,
			inColumnar: &index{name: "viewer_likes_video", on: "viewer_likes (video)"}},
		row: pairRow, settles: endsResize,
	}
}

func pairRow(r *kgo.Record, partitions int) (key, values []string, err error) {
	// Processors also skip what is not a row, and report it. Stopping there would keep erased viewers in the table.
	row, notRow := pairs.ParseRow(r.Key, r.Value)
	if isPair := notRow == nil && !row.IsTally(); !isPair || pairs.Owner(row.Viewer, partitions) != r.Partition {
		return nil, nil, nil
	}
	if row.Exists {
		values = []string{timestamp(time.UnixMilli(row.At))}
	}
	return []string{row.Viewer, row.Video}, values, nil
}

// endsResize reports whether r is a position of partition 0 that counts all partitions, which a resize writes last.
func endsResize(r *kgo.Record, partitions int) bool {
	if r.Partition != 0 || string(r.Key) != pairs.PositionKey {
		return false
	}
	position, err := pairs.ParsePosition(r.Value)
	return err == nil && position.Owners == partitions
}
