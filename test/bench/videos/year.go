package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/test/bench/program"
)

const (
	daysOfYear = 365
	sections   = 100
	day        = 24 * time.Hour
)

// year is a history of 365 days, in which each video is liked on some evenly spread days.
type year struct {
	end   time.Time // a midnight
	likes uint64    // of all videos
}

// final returns a Kafka record with a count of video i, in the longest window that ends at an instant.
func (p *publisher) final(i int, end time.Time, count uint64) *kgo.Record {
	return p.finalOf(len(likes.Windows)-1, i, end, count)
}

// finalOf is like final, for any index of likes.Windows.
func (p *publisher) finalOf(window, i int, end time.Time, count uint64) *kgo.Record {
	id := likes.VideoID(fmt.Sprintf("%d/%s", i%sections, videoID(i)))
	return p.finalRecord(window, likes.Final{Video: id, End: end, Count: count, Total: int64(count)})
}

// finalRecord gives a count the type and the start of its window, and returns its record.
func (p *publisher) finalRecord(window int, f likes.Final) *kgo.Record {
	f.Type = likes.Windows[window].Name
	f.Start = f.End.Add(-time.Duration(likes.Windows[window].Panes) * time.Minute)
	key := []byte(f.Video)
	at := int32(likes.Partition(key, partitions))
	return &kgo.Record{Topic: p.topics.Aggregations[window], Partition: at, Key: key, Value: f.Append(nil)}
}

// publishYear publishes the final counts of the year before today.
func (p *publisher) publishYear(ctx context.Context, o options) (year, error) {
	y := year{end: time.Now().UTC().Truncate(day)}
	err := o.Load(ctx, func(send func(*kgo.Record) bool) {
		for d := range daysOfYear {
			noon := y.end.AddDate(0, 0, d-daysOfYear).Add(day / 2)
			for i := range o.videos {
				if (i+d*o.days)%daysOfYear >= o.days {
					continue
				}
				count := uint64(1 + (i+d)%997)
				y.likes += count
				if !send(p.final(i, noon, count)) {
					return
				}
			}
		}
	}, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	return y, err
}

// last returns the query for the year's last days. Each variant selects the same likes, but is new to the cache.
func (y year) last(days, variant int) string {
	to := y.end.Add(3*day + time.Duration(variant)*time.Minute) // in the future, no bound is widened
	return "from=" + y.end.AddDate(0, 0, -days).Format(time.DateOnly) + "&to=" + to.Format(time.RFC3339)
}

// answer has the members of a sum and of a ranking.
type answer struct {
	From, To time.Time
	Stale    bool
	Likes    uint64
	Videos   []struct {
		ID    string
		Count uint64
	}
}

func get(ctx context.Context, address string) (a answer, err error) {
	resp, err := program.Get(ctx, address)
	if err != nil {
		return a, err
	}
	defer resp.Body.Close()
	err = json.NewDecoder(resp.Body).Decode(&a)
	return a, err
}

// await waits until a gateway has read the whole year.
func (y year) await(ctx context.Context, gateway string) error {
	return awaitSum(ctx, gateway, "", y.likes)
}

// awaitSum waits until a gateway's history has so many likes in the period of a query.
func awaitSum(ctx context.Context, gateway, period string, want uint64) error {
	var read uint64
	for grown := time.Now(); time.Since(grown) < time.Minute; time.Sleep(time.Second) {
		sum, err := get(ctx, gateway+"/likes/sum?"+period)
		if err != nil || sum.Likes == want {
			return err
		}
		if sum.Likes > read {
			read = sum.Likes
			grown = time.Now()
		}
	}
	return fmt.Errorf("the history has %d of %d likes: with -memory, raise COUNTER_GATEWAY_HISTORY_MIB", read, want)
}

// timeRanking returns how long a ranking takes, and compares its counts with the videos' sums.
func timeRanking(ctx context.Context, gateway, period, prefix string) (time.Duration, error) {
	began := time.Now()
	ranking, err := get(ctx, gateway+"/videos/trending?"+period+"&prefix="+prefix)
	took := time.Since(began)
	if err != nil {
		return 0, err
	}
	if len(ranking.Videos) == 0 {
		return 0, fmt.Errorf("the ranking of %s is empty", period)
	}
	for _, v := range ranking.Videos {
		sum, err := get(ctx, gateway+"/videos/"+url.PathEscape(v.ID)+"/likes/sum?"+period)
		if err != nil {
			return 0, err
		}
		if sum.Likes != v.Count {
			return 0, fmt.Errorf("%s is ranked with %d likes, but its sum is %d", v.ID, v.Count, sum.Likes)
		}
	}
	return took, nil
}
