package main

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
)

// VIEWER waits for its lost pairs for longer than the retention. It then handles the remaining intents again, and must
// find their sums in the ingestion topic.
func TestRemedyForLostPairsMayComeLate(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		const keep = time.Minute
		s.set("COUNTER_INGESTION_RETENTION=1m", "COUNTER_DEDUPE_WINDOW=10s")
		s.restartWithViewers(time.Second)
		s.likedBy("dog", 5)
		time.Sleep(keep)
		s.likedBy("dog", 15)
		backup := filepath.Join(s.TempDir(), "likes.backup")
		s.works("backup " + backup)
		s.stop()
		s.deleteTopic(pairs.DefaultPairs)
		s.launchWithViewers(time.Second)
		s.likeEach("eel", "eel", "eel", "eel", "eel", "eel")
		time.Sleep(3 * keep)
		s.prints("status", "VIEWER does not delete viewers' old requests")

		s.stop()
		v, _, err := settings.Load(s.environ)
		s.Must(err)
		s.deleteGroup(v.Pairs().Group)
		s.launchWithViewers(time.Second)
		s.awaitPairs(15)
		s.works("restore --only-pairs " + backup)
		s.totalsAre("cat,7 dog,15 eel,6")
		s.proven()
		s.works("status")
	})
}

// The one old like that a trim leaves may have any date.
func TestAuditAfterATrimIgnoresDates(t *testing.T) {
	race.SkipSlow(t)
	for name, days := range map[string]int{"past": -2, "future": 365} {
		t.Run(name, func(t *testing.T) {
			inSite(t, func(s *site) {
				s.set("COUNTER_INGESTION_RETENTION=1m", "COUNTER_DEDUPE_WINDOW=10s")
				s.restart()
				s.like(3)
				s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("cat"), Timestamp: time.Now().AddDate(0, 0, days)})
				time.Sleep(2 * time.Minute)
				if start := s.Kafka.PartitionInfo(s.topics.Ingestion, 0).LogStartOffset; start == 0 {
					s.Fatal("nothing was trimmed")
				}
				s.like(3)
				time.Sleep(20 * time.Second)
				if status, printed := s.execute("audit"); status != exitGood {
					s.Errorf("status %d: %s", status, printed)
				}
			})
		})
	}
}
