package folder_test

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/folder"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/test/gatewaytest"
)

var (
	firstDay = folder.FirstDay
	must     = folder.Must
	topics   = folder.Topics
)

const recordedHistoryBytes = 16 << 20

// The recorded videos get likes on these days after firstDay, at these minutes of the day. The days fill two rows of
// the history, and the minutes lie on both sides of the ends of windows, of hours, and of the day in India.
var (
	recordedVideos  = []likes.VideoID{"cat", "dog", "eel", "a,b/猫"}
	recordedDays    = []int{0, 1, 2, 4, 5, 33}
	recordedMinutes = []int{0, 1, 7, 9*60 + 59, 10 * 60, 18*60 + 29, 18*60 + 30, 23*60 + 59}
)

// A gateway goes on with the folder of each release, and answers as that release did. Each zip file has a gateway's
// folder after a clean stop, and the Kafka that it belongs to. That Kafka has deleted all final counts but the last
// of each topic, so the history comes from the folder. The text file of the same name has the release's answers.
func TestFoldersOfReleases(t *testing.T) {
	if *folder.Record != "" {
		recordFolder(t, "testdata/"+*folder.Record+".folder")
	}
	files, err := filepath.Glob("testdata/*.folder.zip")
	if err != nil || len(files) == 0 {
		t.Fatalf("folders: %q, %v, want at least one", files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			dir := t.TempDir()
			archive, err := zip.OpenReader(file)
			must(t, err)
			must(t, errors.Join(os.CopyFS(dir, archive), archive.Close()))
			answers, err := os.ReadFile(strings.TrimSuffix(file, ".zip") + ".txt")
			must(t, err)
			kafka := kafkatest.Start(t, kfake.DataDir(filepath.Join(dir, "kafka")))
			gateway := filepath.Join(dir, "gateway")

			withGateway(t, gateway, kafka, func(get func(string) string) {
				for entry := range strings.SplitSeq(strings.TrimSpace(string(answers)), "\n\n") {
					path, want, _ := strings.Cut(entry, "\n")
					if got := get(path); got != want {
						t.Errorf("%s:\n got %s\nwant %s", path, got, want)
					}
				}
			})
			withFeed(t, gateway, kafka, func(f *feed.Feed) { checkDays(t, f, recordedFinals(2)) })

			// A new count joins the recorded counts of its day.
			start := firstDay.AddDate(0, 0, 33).Add(12 * time.Hour)
			added := likes.Final{Type: "10min", Video: "owl", Count: 900, Total: 900, Start: start, End: start.Add(10 * time.Minute)}
			kafkatest.Produce(t, kafka.Client(), &kgo.Record{Topic: topics.Aggregations[2], Key: []byte("owl"), Value: added.Append(nil)})
			withFeed(t, gateway, kafka, func(f *feed.Feed) { checkDays(t, f, append(recordedFinals(2), added)) })
			if aside, _ := filepath.Glob(gateway + "/set-aside/*"); len(aside) != 0 {
				t.Errorf("set aside: %v, want nothing", aside)
			}
		})
	}
}

// recordedFinals returns the final counts of one length of window, each video's in the order of time. Earlier
// recordings were made from these, so they must stay the same.
func recordedFinals(window int) (all []likes.Final) {
	length := time.Duration(likes.Windows[window].Panes) * time.Minute
	for v, id := range recordedVideos {
		total := int64(0)
		for _, day := range recordedDays {
			for m, minute := range recordedMinutes {
				if (day+v)%5 == 4 || (m+v+day)%7 == 6 {
					continue // each video has days and minutes without likes
				}
				start := firstDay.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute).Truncate(length)
				if n := len(all); n == 0 || all[n-1].Video != id || !all[n-1].Start.Equal(start) {
					all = append(all, likes.Final{Type: likes.Windows[window].Name, Video: id, Start: start, End: start.Add(length)})
				}
				count, unlikes := uint64(3+(v+1)*(day+2)%11*10+m), uint64((m+v)%3)
				total += int64(count - unlikes)
				c := &all[len(all)-1]
				c.Count += count
				c.Unlikes += unlikes
				c.Late += uint64(m % 2)
				c.Total = total
			}
		}
	}
	return all
}

// checkDays compares the sums and the rankings of days, weeks and months with the final counts. It asks the feed,
// because the gateway ranks only periods that end about now.
func checkDays(t *testing.T, f *feed.Feed, finals []likes.Final) {
	t.Helper()
	for _, days := range [][2]int{{0, 1}, {1, 2}, {2, 3}, {3, 4}, {4, 5}, {5, 6}, {33, 34}, {0, 7}, {4, 34}, {0, 40}} {
		from, to := firstDay.AddDate(0, 0, days[0]), firstDay.AddDate(0, 0, days[1])
		sums := map[likes.VideoID]likes.Final{}
		for _, c := range finals {
			if c.Start.Before(from) || !c.Start.Before(to) {
				continue
			}
			for _, id := range []likes.VideoID{c.Video, ""} {
				s := sums[id]
				sums[id] = likes.Final{Count: s.Count + c.Count, Late: s.Late + c.Late, Unlikes: s.Unlikes + c.Unlikes, Total: c.Total}
			}
		}
		for _, id := range append([]likes.VideoID{"", "owl"}, recordedVideos...) {
			got, err := f.History().Sum(id, from, to, time.Now())
			want := sums[id]
			if err != nil || got.Likes != want.Count || got.Late != want.Late || got.Unlikes != want.Unlikes {
				t.Errorf("%q in the days %v: got %+v, %v, want %+v", id, days, got, err, want)
			}
		}
		delete(sums, "")
		var best counts.Top
		_, err := f.History().SumEach(context.Background(), history.Selection{From: from, To: to}, time.Now(), func() { best = counts.Top{} }, func(c likes.Final) {
			best.Insert(counts.Ranked{Video: c.Video, Count: c.Count, Unlikes: c.Unlikes, Total: c.Total})
		})
		ranking := counts.Ranking{Videos: best.Shown()}
		if err != nil || len(ranking.Videos) != len(sums) {
			t.Errorf("the ranking of the days %v is %+v, %v, want %d videos", days, ranking, err, len(sums))
		}
		for i, got := range ranking.Videos {
			s := sums[got.Video]
			if want := (counts.Ranked{Video: got.Video, Count: s.Count, Unlikes: s.Unlikes, Total: s.Total}); got != want {
				t.Errorf("the ranking of the days %v has %+v, want %+v", days, got, want)
			}
			if before := ranking.Videos[max(i-1, 0)]; before.Count-before.Unlikes < got.Count-got.Unlikes {
				t.Errorf("the ranking of the days %v has %+v before %+v", days, before, got)
			}
		}
	}
}

// recordedRequests returns the requests whose answers a new recording keeps.
func recordedRequests() []string {
	paths := []string{"/totals?ids=cat,dog,eel,owl"}
	prefixes := []string{""} // the site
	for _, id := range recordedVideos {
		prefixes = append(prefixes, "/videos/"+url.PathEscape(string(id)))
	}
	for _, prefix := range prefixes {
		for _, request := range []string{
			"history?window=1d&from=2024-11-30&to=2025-01-10",
			"history?window=1d&from=2024-11-30&to=2025-01-10&tz=Asia/Kolkata&format=csv",
			"history?window=1h&from=2024-11-30&to=2025-01-10&format=csv",
			"history?window=10min&from=2024-12-02&to=2024-12-04&format=csv",
			"history?window=5min&from=2024-12-06&to=2024-12-07&format=csv",
			"history?window=1min&from=2024-12-01&to=2024-12-02&format=csv",
			"history?window=1min&from=2025-01-03&to=2025-01-04",
			"sum?from=2024-01-01&to=2025-02-01",
			"sum?from=2024-12-02&to=2024-12-06&tz=America/New_York",
			"sum?from=2024-12-01T00:01:00Z&to=2024-12-03T18:30:00Z",
		} {
			paths = append(paths, prefix+"/likes/"+request)
		}
	}
	return paths
}

// recordFolder lets a gateway read the recorded final counts, and writes NAME.zip and NAME.txt.
func recordFolder(t *testing.T, name string) {
	dir := t.TempDir()
	gateway := filepath.Join(dir, "gateway")
	kafka := kafkatest.Start(t, kfake.DataDir(filepath.Join(dir, "kafka")), kfake.SeedTopics(1, append(topics.Aggregations[:], topics.Live)...))
	client := kafka.Client(kgo.ProducerLinger(0))
	for window, topic := range topics.Aggregations {
		for _, c := range recordedFinals(window) { // one batch each, since a broker serves whole batches
			kafkatest.Produce(t, client, &kgo.Record{Topic: topic, Key: []byte(c.Video), Value: c.Append(nil), Timestamp: c.End})
		}
	}
	running := map[likes.VideoID]likes.RunningCounts{}
	for _, c := range recordedFinals(2) {
		l := likes.RunningCounts{Video: c.Video, Total: c.Total, AsOf: c.End}
		for i, window := range likes.Windows {
			l.Windows[i] = likes.WindowCount{Start: c.End, End: c.End.Add(time.Duration(window.Panes) * time.Minute)}
		}
		running[c.Video] = l
	}
	for id, l := range running {
		kafkatest.Produce(t, client, &kgo.Record{Topic: topics.Live, Key: []byte(id), Value: l.Append(nil), Timestamp: l.AsOf})
	}

	var answers strings.Builder
	withGateway(t, gateway, kafka, func(get func(string) string) {
		for _, path := range recordedRequests() {
			fmt.Fprintf(&answers, "%s\n%s\n\n", path, get(path))
		}
	})
	admin := kadm.NewClient(client)
	ends, err := admin.ListEndOffsets(t.Context(), topics.Aggregations[:]...)
	must(t, errors.Join(err, ends.Error()))
	var before kadm.Offsets
	ends.Each(func(end kadm.ListedOffset) { before.AddOffset(end.Topic, end.Partition, end.Offset-1, -1) })
	deleted, err := admin.DeleteRecords(t.Context(), before)
	must(t, errors.Join(err, deleted.Error()))
	client.Close()
	kafka.Close()

	f, err := os.OpenFile(name+".zip", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	must(t, err)
	archive := zip.NewWriter(f)
	must(t, errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), f.Close()))
	must(t, os.WriteFile(name+".txt", []byte(answers.String()), 0o644))
}

// freshness matches the members of an answer that depend on the time of the request.
var freshness = regexp.MustCompile(`,"as_of":[^,]*,"stale":\w+`)

// withGateway runs a gateway on a folder, and calls use once it has read all counts. The function get returns the
// body of an answer.
func withGateway(t *testing.T, dir string, kafka *kafkatest.Cluster, use func(get func(path string) string)) {
	t.Helper()
	s := folder.OpenDir(t, dir, t.Output())
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- gatewaytest.Run(ctx, server.Config{Listener: listener, Brokers: kafka.ListenAddrs(), Pane: time.Minute,
			Store: s, HistoryBytes: recordedHistoryBytes, Metrics: prometheus.NewRegistry(),
			Log: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))})
	}()
	defer func() {
		stop()
		must(t, errors.Join(<-ended, s.Close()))
	}()
	fetch := func(path string) (status int, body string) {
		resp, err := http.Get("http://" + listener.Addr().String() + path)
		must(t, err)
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		must(t, err)
		return resp.StatusCode, freshness.ReplaceAllString(strings.TrimSpace(string(text)), "")
	}
	for began := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		_, body := fetch("/likes/sum")
		if strings.Contains(body, `"complete_since":"1970-`) {
			break
		}
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("the history does not become complete: %s", body)
		}
	}
	use(func(path string) string {
		status, body := fetch(path)
		if status != http.StatusOK {
			t.Fatalf("%s: got %d %s, want 200", path, status, body)
		}
		return body
	})
}

// withFeed runs a feed on a folder, and calls use once it has caught up.
func withFeed(t *testing.T, dir string, kafka *kafkatest.Cluster, use func(*feed.Feed)) {
	t.Helper()
	s := folder.OpenDir(t, dir, t.Output())
	f, err := feed.New(feed.Config{Brokers: kafka.ListenAddrs(), Topics: topics, Pane: time.Minute, Audience: folder.Nobody{},
		Store: s, HistoryBytes: recordedHistoryBytes})
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		f.Run(ctx)
		close(ended)
	}()
	<-f.Ready()
	use(f)
	stop()
	<-ended
	must(t, s.Close())
}
