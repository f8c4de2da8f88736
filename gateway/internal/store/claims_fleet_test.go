package store_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

const (
	pane      = 6 * time.Second // so the longest window is a minute
	closesIn  = 7 * time.Second // after its end, a pane is published
	testGroup = "g"
)

var testTopics = likes.DefaultTopics()

// like is an entry of the plain list against which all claims are judged.
type like struct {
	video   likes.VideoID
	at      time.Time
	late    bool
	erased  bool
	cluster int // the number of the Kafka that took it

	backfilled bool          // only its total has come through Kafka
	inHistory  bool          // a backfill of it has been seen to end
	mergedInto likes.VideoID // the video whose total has it now, if that is another
}

// owner returns the video whose total includes the like, or "" if none does.
func (l like) owner() likes.VideoID {
	if l.erased {
		return ""
	}
	return cmp.Or(l.mergedInto, l.video)
}

// isDue reports whether a history must have the like, as far as backfills go.
func (l like) isDue() bool { return !l.erased && (!l.backfilled || l.inHistory) }

// fleet stands in for the processors. It writes what they would write about the list.
type fleet struct {
	*testing.T
	kafka   *kafkatest.Cluster
	client  *kgo.Client
	cluster int

	likes     []like
	counted   int // the likes before this index are in the running counts
	ingested  int64
	totals    map[likes.VideoID]int64
	published time.Time
	finals    []likes.Final // of the cat
	paused    bool          // nothing is counted
	holding   bool          // likes are counted, but no pane is published
}

// newKafka moves the fleet to an empty cluster, as the restore of a backup does. Only the totals come along.
func (f *fleet) newKafka(seed uint64) {
	t := testTopics
	f.kafka = kafkatest.StartInMemory(f.T, kfake.SeedTopics(1, append(t.Aggregations[:], t.Live, t.Ingestion, t.Repartition)...))
	f.client = f.kafka.Client(kgo.ProducerLinger(0))
	f.cluster++
	f.ingested = 0
	kafka, rng := f.kafka, rand.New(rand.NewPCG(seed, 1))
	kafka.ControlKey(kmsg.OffsetFetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		delay := time.Duration(rng.IntN(60)) * time.Millisecond // or all timers would keep in step
		kafka.SleepControl(func() { time.Sleep(delay) })
		return nil, nil, false
	})
	f.republish()
}

// compact leaves only the newest running counts of each video, and no tombstones.
func (f *fleet) compact() {
	f.expire(testTopics.Live)
	f.republish()
}

func (f *fleet) republish() {
	var records []*kgo.Record
	for id := range f.totals {
		records = append(records, f.running(id))
	}
	kafkatest.Produce(f.T, f.client, records...)
}

func (f *fleet) like(late bool, videos ...likes.VideoID) {
	for _, id := range videos {
		f.likes = append(f.likes, like{video: id, at: time.Now(), late: late, cluster: f.cluster})
	}
	kafkatest.Produce(f.T, f.client, &kgo.Record{Topic: testTopics.Ingestion})
	f.ingested++
}

func lengthOf(window int) time.Duration { return time.Duration(likes.Windows[window].Panes) * pane }

func (f *fleet) running(id likes.VideoID) *kgo.Record {
	l := likes.RunningCounts{Video: id, Total: f.totals[id], AsOf: time.Now()}
	for i := range l.Windows {
		start := time.Now().Truncate(lengthOf(i))
		l.Windows[i] = likes.WindowCount{Start: start, End: start.Add(lengthOf(i))}
	}
	return &kgo.Record{Topic: testTopics.Live, Key: []byte(id), Value: l.Append(nil)}
}

// work counts the waiting likes, publishes the due panes, and commits the groups' offsets.
func (f *fleet) work() {
	if f.paused {
		return
	}
	watermark := &kgo.Record{Topic: testTopics.Repartition}
	records := []*kgo.Record{watermark}
	for _, l := range f.likes[f.counted:] {
		f.totals[l.video]++
		records = append(records, f.running(l.video))
	}
	f.counted = len(f.likes)
	for !f.holding && time.Since(f.published) >= pane+closesIn {
		f.published = f.published.Add(pane)
		records = append(records, f.endingAt(f.published)...)
	}
	kafkatest.Produce(f.T, f.client, records...)
	f.commit(testGroup, testTopics.Ingestion, f.ingested, "admin= COUNTER_GRACE=5s")
	f.commit(testGroup+"-count", testTopics.Repartition, watermark.Offset+1, fmt.Sprint("admin= final=", f.published.UnixMilli()))
}

// publishAll waits until all windows of the likes so far are published.
func (f *fleet) publishAll() {
	time.Sleep(lengthOf(2) + pane + closesIn)
	f.work()
}

// join gives each group a member.
func (f *fleet) join() {
	f.kafka.ControlKey(kmsg.DescribeGroups.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.kafka.KeepControl()
		response := r.ResponseKind().(*kmsg.DescribeGroupsResponse)
		for _, group := range r.(*kmsg.DescribeGroupsRequest).Groups {
			response.Groups = append(response.Groups,
				kmsg.DescribeGroupsResponseGroup{Group: group, Members: make([]kmsg.DescribeGroupsResponseGroupMember, 1)})
		}
		return response, nil, true
	})
}

func (f *fleet) commit(group, topic string, next int64, notes string) {
	done := kadm.Offsets{topic: {0: {At: next, LeaderEpoch: -1, Metadata: notes}}}
	must(f.T, kadm.NewClient(f.client).CommitAllOffsets(f.Context(), group, done))
}

// endingAt returns the final counts of the windows that end at an instant.
func (f *fleet) endingAt(end time.Time) (records []*kgo.Record) {
	totals := make(map[likes.VideoID]int64)
	for _, l := range f.likes {
		if l.at.Before(end) {
			totals[l.owner()]++
		}
	}
	for i, w := range likes.Windows {
		if !end.Truncate(lengthOf(i)).Equal(end) {
			continue
		}
		start, finals := end.Add(-lengthOf(i)), make(map[likes.VideoID]likes.Final)
		for _, l := range f.likes {
			if l.erased || l.cluster != f.cluster || l.at.Before(start) || !l.at.Before(end) {
				continue
			}
			c := finals[l.video]
			c.Count++
			if l.late {
				c.Late++
			}
			finals[l.video] = c
		}
		for id, c := range finals {
			c.Type, c.Video, c.Start, c.End, c.Total = w.Name, id, start, end, totals[id]
			records = append(records, &kgo.Record{Topic: testTopics.Aggregations[i], Key: []byte(id), Value: c.Append(nil)})
			if id == "cat" {
				f.finals = append(f.finals, c)
			}
		}
	}
	return records
}

// addOldDay publishes a like each of the cat, the dog, the fox and the owl, on a day that is long over.
func (f *fleet) addOldDay(daysAgo int) {
	end := time.Now().AddDate(0, 0, -daysAgo).Truncate(time.Hour)
	for _, id := range []likes.VideoID{"cat", dog, fox, owl} {
		f.likes = append(f.likes, like{video: id, at: end.Add(-time.Second), cluster: f.cluster})
	}
	f.work() // for the totals
	kafkatest.Produce(f.T, f.client, f.endingAt(end)...)
}

// erase erases a video, all of whose likes must be published.
func (f *fleet) erase(id likes.VideoID) {
	for i := range f.likes {
		f.likes[i].erased = f.likes[i].erased || f.likes[i].video == id
	}
	delete(f.totals, id)
	until := []kgo.RecordHeader{{Key: likes.ErasedUntil, Value: strconv.AppendInt(nil, f.published.UnixMilli(), 10)}}
	for _, topic := range append(testTopics.Aggregations[:], testTopics.Live) {
		kafkatest.Produce(f.T, f.client, &kgo.Record{Topic: topic, Key: []byte(id), Headers: until})
	}
}

// merge moves a video's total to another video. The windows stay where they are.
func (f *fleet) merge(from, into likes.VideoID) {
	f.work()
	for i, l := range f.likes {
		if l.owner() == from {
			f.likes[i].mergedInto = into
		}
	}
	f.totals[into] += f.totals[from]
	f.totals[from] = 0
	kafkatest.Produce(f.T, f.client, f.running(from), f.running(into))
}

// expire deletes all records of the topics, as their retention does.
func (f *fleet) expire(topics ...string) {
	admin := kadm.NewClient(f.client)
	ends, err := admin.ListEndOffsets(f.Context(), topics...)
	must(f.T, err)
	_, err = admin.DeleteRecords(f.Context(), ends.Offsets())
	must(f.T, err)
}
