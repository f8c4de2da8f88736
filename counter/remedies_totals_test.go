package main

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/test/fleettest"
)

// The changelog and the newest stores are lost, and the likes have expired. Only the running counts have the totals.
func TestRemediesLoadTheSavedTotals(t *testing.T) {
	race.SkipSlow(t)
	for _, text := range []string{"has no store", "is outdated", "did not finish rewriting"} {
		t.Run(text, func(t *testing.T) {
			inPairSite(t, func(s pairSite) {
				s.stop()
				old := s.stores
				s.stores = new(fleettest.Disks)
				s.restartWithViewers(time.Second)
				s.works("import " + writeFile(s.T, "dog,100\n"))
				s.likedBy("cat", 3)
				s.stop()
				s.expire(s.topics.Ingestion)
				s.expire(s.topics.Repartition)
				s.stores = new(fleettest.Disks)
				switch text {
				case "did not finish rewriting":
					s.markIncomplete(s.partitionOf("cat"))
				case "is outdated":
					s.stores = old
					fallthrough
				default:
					s.deleteTopic(s.topics.Changelog)
				}
				s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("eel")})

				steps := s.stepsOf(s.refuses(text))
				if text == "did not finish rewriting" { // no store is left, so the next start has to advise more
					s.follow(steps[:3])
					steps = s.stepsOf(s.refuses("has lost its position"))
				}
				s.follow(steps)
				s.like(1)
				s.totalsAre("cat,11 dog,100 eel,1")
				s.proven()
			})
		})
	}
}

func TestImportReadsWhatKcatSaves(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	if _, err := exec.LookPath("kcat"); err != nil {
		t.Skip("kcat is not installed")
	}
	from, to := startStack(t), startStack(t)
	from.like("dog", 1)
	for n := range 2 {
		from.like("007", 1)
		from.eventually("the likes are counted", func() bool { return from.total("007") == n+1 && from.total("dog") == 1 })
	}
	saved, err := exec.CommandContext(t.Context(), "kcat", "-C", "-e", "-b", from.at.Kafka[0], "-t", likes.DefaultTopics().Live).Output()
	if err != nil {
		t.Fatal(err)
	}
	to.like("dog", 3)
	load := "import --yes --set --only-raise --exact-ids --video-column video_uid --duplicates last"
	to.must(exitGood, "corrected 1 video", append(strings.Fields(load), writeFile(t, string(saved)))...)
	to.eventually("only the lower total is raised", func() bool { return to.total("007") == 2 && to.total("dog") == 3 })
}
