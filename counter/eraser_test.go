package main

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/eraser"
	"distributed-counter/functions/api"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/format/erasures"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/apitest"
)

// inErasingSite runs a test in a site where cat, dog and owl have anonymous likes and those of viewers.
func inErasingSite(t *testing.T, test func(pairSite)) {
	race.SkipSlow(t)
	inEmptySite(t, func(plain *site) {
		s := pairSite{plain}
		s.set("COUNTER_ERASER_INTERVAL=20s")
		s.likeEach("cat", "cat", "dog", "owl")
		s.click(pairs.Like, "dog", "u1", "u2")
		s.likedBy("cat", 4)
		test(s)
	})
}

// runningEraser is an eraser in a site. It does without the verb's admin server, whose socket would stop fake time.
type runningEraser struct {
	health admin.Health
	killed atomic.Bool
	stop   func()
}

// startEraser starts an eraser, which is killed after the first request for which fatal, if not nil, returns true.
func (s *site) startEraser(fatal func(request []byte) bool) *runningEraser {
	e := new(runningEraser)
	ctx, cancel := context.WithCancel(s.Context())
	dead := func() error {
		if e.killed.Load() {
			return net.ErrClosed
		}
		return nil
	}
	dial := func(dialing context.Context, network, addr string) (net.Conn, error) {
		conn, err := s.dial(dialing, network, addr)
		return mortalConn{conn, dead, func(request []byte) {
			if fatal != nil && fatal(request) {
				e.killed.Store(true)
				cancel()
			}
		}}, err
	}
	c := &console{err: &s.log, environ: s.environ, network: []kgo.Opt{kgo.Dialer(dial)}}
	s.Must(c.load())
	f, err := c.fleet()
	s.Must(err)
	var running sync.WaitGroup
	cfg := eraser.Config{Log: s.logger(), Health: e.health.Check("eraser")}
	running.Go(func() { eraser.Run(ctx, f, cfg) })
	e.stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		f.Close()
	})
	s.Cleanup(e.stop)
	return e
}

func (s *site) askToErase(videos ...string) {
	s.Helper()
	key, value := erasures.Request(videos)
	s.Produce(&kgo.Record{Topic: s.topics.Erasures, Key: key, Value: value})
}

// erasersTopic lets an eraser create its topic, and stops it.
func (s *site) erasersTopic() {
	e := s.startEraser(nil)
	time.Sleep(5 * time.Second)
	e.stop()
}

const roundIsDone = "a round of erasures is done"

// nothingWaits waits until all requests are carried out, and checks that the status has no complaint.
func (s *site) nothingWaits() {
	s.Helper()
	s.prints("status -o json", `"erasures":{"videos":0,`)
	s.prints("status -o json", `"problems":[],"warnings":[]`)
}

// onlyCatIsErased checks the counts of [inErasingSite].
func (s pairSite) onlyCatIsErased() {
	s.Helper()
	s.nothingWaits()
	s.totalsAre("dog,3 owl,1")
	if got := s.allPairs(); strings.Contains(got, "cat") || strings.Count(got, ",dog") != 2 {
		s.Errorf("the pairs are %s", got)
	}
	s.works("audit")
	s.works("audit --viewers")
}

func TestAThousandErasures(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.set("COUNTER_ERASER_INTERVAL=1m")
		a, err := apitest.New(api.Config{Brokers: []string{"localhost:9092"}, Kafka: s.kafka(),
			Log: slog.New(slog.DiscardHandler), Auth: auth.Config{Trial: true}})
		s.Must(err)
		defer a.Close()
		erase := func(video string) *httptest.ResponseRecorder {
			answer := httptest.NewRecorder()
			a.ServeHTTP(answer, httptest.NewRequest("POST", "http://localhost/erasures", strings.NewReader(`{"videos":["`+video+`"]}`)))
			return answer
		}
		if answer := erase("dog"); answer.Code != 503 || !strings.Contains(answer.Body.String(), "counter eraser") {
			s.Fatalf("without an eraser: %d %s", answer.Code, answer.Body)
		}
		for range 2 {
			defer s.startEraser(nil).stop()
		}
		time.Sleep(15 * time.Second)
		for i := range 1000 {
			video := fmt.Sprint("video-", i)
			if i == 700 {
				video = "cat"
			} else if i%100 == 0 {
				s.likeEach(video)
			}
			if answer := erase(video); answer.Code != 202 {
				s.Fatalf("%d %s", answer.Code, answer.Body)
			}
			time.Sleep(50 * time.Millisecond)
		}
		s.says(exitGood, "status", "videos that wait for erasure")
		s.onlyCatIsErased()
		time.Sleep(10 * time.Second)
		if rounds, left := s.log.With("a round of erasures begins"), s.read(s.topics.Erasures); rounds != 2 || len(left) != 1 {
			s.Errorf("%d rounds, want 2; the topic has %d records, want the last mark", rounds, len(left))
		}
	})
}

// An eraser is killed after each of its writes in turn. A backup is whole at each of these points.
func TestEraserSurvivesKills(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.set("COUNTER_ERASER_INTERVAL=1s")
		s.erasersTopic()
		writes := []kmsg.Key{kmsg.Produce, kmsg.InitProducerID, kmsg.EndTxn, kmsg.DeleteRecords}
		file := filepath.Join(s.TempDir(), "backup")
		for n, killed := int64(1), true; killed; n++ {
			s.askToErase("cat")
			var sent atomic.Int64
			e := s.startEraser(func(request []byte) bool {
				return slices.Contains(writes, kmsg.Key(request[4])<<8|kmsg.Key(request[5])) && sent.Add(1) == n
			})
			for i := 0; i < 20 && !e.killed.Load(); i++ {
				time.Sleep(time.Second)
			}
			if killed = e.killed.Load(); !killed && n < 8 {
				s.Fatalf("a round has only %d writes", n-1)
			}
			e.stop()
			s.backupIsWhole(file)
			next := s.startEraser(nil)
			s.onlyCatIsErased()
			time.Sleep(2 * time.Second)
			next.stop()
			s.likeEach("cat", "cat")
			s.likedBy("cat", 4)
			s.totalsAre("cat,6 dog,3 owl,1")
		}
	})
}

// backupIsWhole makes a backup, which must have no warning, and all likes of dog and owl.
func (s *site) backupIsWhole(file string) {
	s.Helper()
	_ = os.Remove(file)
	printed := s.ends(exitGood, "backup --strict -o json "+file)
	s.ends(exitGood, "check-backup "+file)
	text, err := os.ReadFile(file)
	s.Must(err)
	for _, line := range []string{"pair\tu1\tdog\t", "pair\tu2\tdog\t", "other\tdog\t1\n", "other\towl\t1\n"} {
		if !strings.Contains(string(text), line) || strings.Contains(printed, "warnings") {
			s.Fatalf("the backup lacks %q, or has warnings: %s\n%s", line, printed, text)
		}
	}
}

func TestBackupsDuringRounds(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.set("COUNTER_ERASER_INTERVAL=1s")
		defer s.startEraser(nil).stop()
		time.Sleep(5 * time.Second)
		random, file := rand.New(rand.NewPCG(1, 0)), filepath.Join(s.TempDir(), "backup")
		for round := range 4 {
			s.askToErase("cat")
			for s.log.With(roundIsDone) == round {
				s.backupIsWhole(file)
				time.Sleep(time.Duration(random.IntN(500)) * time.Millisecond)
			}
			s.likeEach("cat")
			s.likedBy("cat", 4)
		}
	})
}

func TestEraserOutlastsProcessorsAndKafka(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		e := s.startEraser(nil)
		defer e.stop()
		time.Sleep(5 * time.Second)
		s.stop()
		s.askToErase("cat")
		time.Sleep(time.Minute)
		if report := e.health.Report(); s.log.With("a round of") > 0 || !report.Ready || report.Checks[0].Note == "" {
			s.Fatalf("without processors, a round has begun, or the health does not say why not: %+v", report)
		}
		s.away.Store(true)
		time.Sleep(2 * time.Minute)
		if report := e.health.Report(); report.Ready {
			s.Errorf("without Kafka: %+v", report)
		}
		s.away.Store(false)
		s.launchWithViewers(time.Second)
		s.onlyCatIsErased()
		s.deleteTopic(s.topics.Erasures)
		time.Sleep(20 * time.Second)
		s.askToErase("owl")
		time.Sleep(time.Second)
		s.nothingWaits()
		s.totalsAre("dog,3")
	})
}

func TestRemedyForAMissingEraser(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.erasersTopic()
		s.askToErase("cat")
		time.Sleep(time.Minute)
		s.says(exitFinding, "status", "start counter eraser")
		defer s.startEraser(nil).stop()
		s.onlyCatIsErased()
	})
}

// The rest of a merge or of an import would bring the video back.
func TestErasuresWaitForUnfinishedCommands(t *testing.T) {
	file := writeFile(t, "video,total\ncat,100\nant,1\nbee,1\nelk,1\nfox,1\n")
	for command, want := range map[string]string{
		"merge owl cat":        "dog,3",
		"import --add " + file: "ant,1 bee,1 dog,3 elk,1 fox,1 owl,1",
	} {
		inErasingSite(t, func(s pairSite) {
			s.killAfter(2, isProduce, command)
			time.Sleep(5 * time.Second)
			defer s.startEraser(nil).stop()
			time.Sleep(5 * time.Second)
			s.askToErase("cat")
			time.Sleep(3 * time.Minute)
			s.says(exitFinding, "status", "finish or end that command")
			if s.log.With("a round of") > 0 {
				s.Fatalf("a round has begun during counter %s", command)
			}
			s.ends(exitGood, command+" --yes")
			s.nothingWaits()
			s.totalsAre(want)
		})
	}
}

// A mirror copies no deletion, so its copy has old requests. Their ids may be in use again.
func TestACopyOfTheTopicRepeatsNoErasure(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.erasersTopic()
		s.askToErase("cat")
		copied := s.read(s.topics.Erasures)
		e := s.startEraser(nil)
		s.onlyCatIsErased()
		e.stop()
		s.likeEach("cat")
		s.askToErase("owl")
		left := s.read(s.topics.Erasures)
		copied = append(copied, left[len(left)-2:]...)
		s.deleteTopic(s.topics.Erasures)
		_, err := kadm.NewClient(s.Client).CreateTopic(s.Context(), 1, 1, nil, s.topics.Erasures)
		s.Must(err)
		for _, rec := range copied {
			s.Produce(&kgo.Record{Topic: rec.Topic, Key: rec.Key, Value: rec.Value, Timestamp: rec.Timestamp})
		}
		defer s.startEraser(nil).stop()
		s.nothingWaits()
		s.totalsAre("cat,1 dog,3")
	})
}

// Killed rounds leave videos closed, and only so many can be. The next round must make room before it closes others.
func TestEraserBeginsWithTheClosedVideos(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		s.erasersTopic()
		var closing []*kgo.Record
		var videos []string
		for i := range pairs.MaxClosed {
			videos = append(videos, fmt.Sprint("video-", i))
			for p := range int32(pairOwners) {
				closing = append(closing, &kgo.Record{Topic: pairs.DefaultIntents, Partition: p,
					Value: pairs.Intent{Op: pairs.Close, Video: videos[i]}.AppendValue(nil)})
			}
		}
		s.Produce(closing...)
		time.Sleep(5 * time.Second)
		s.askToErase(videos...)
		s.askToErase("cat")
		defer s.startEraser(nil).stop()
		s.onlyCatIsErased()
	})
}

// The permissions of docs/reference/permissions.md are enough, and the health names one that is missing.
func TestPermissionsOfTheEraser(t *testing.T) {
	inErasingSite(t, func(s pairSite) {
		grant := func(acls *kadm.ACLBuilder, operations ...kadm.ACLOperation) {
			_, err := kadm.NewClient(s.Client).CreateACLs(s.Context(),
				acls.Allow("User:guest").AllowHosts("*").ResourcePatternType(kadm.ACLPatternLiteral).Operations(operations...))
			s.Must(err)
		}
		names, group := s.topics, s.processor().Group
		grant(kadm.NewACLs().Topics(names.Ingestion, names.Positions, names.Repartition, names.Resize, names.Dead,
			pairs.DefaultPairs), kadm.OpRead)
		grant(kadm.NewACLs().Topics(append(names.Aggregations[:], names.Changelog, names.Live, pairs.DefaultIntents)...),
			kadm.OpRead, kadm.OpWrite)
		grant(kadm.NewACLs().Groups(group, group+"-count", group+"-viewer"), kadm.OpDescribe)
		grant(kadm.NewACLs().TransactionalIDs("*"), kadm.OpWrite)
		s.set("COUNTER_KAFKA_USER=guest", "COUNTER_KAFKA_PASSWORD=guest")
		e := s.startEraser(nil)
		defer e.stop()
		s.set("COUNTER_KAFKA_USER=admin", "COUNTER_KAFKA_PASSWORD=admin")
		lacks := func(what string) {
			time.Sleep(time.Minute)
			if report := e.health.Report(); report.Ready || !strings.Contains(report.Checks[0].Reason, what) {
				s.Errorf("without a permission for %s: %+v", what, report)
			}
		}
		lacks(names.Erasures)
		grant(kadm.NewACLs().Topics(names.Erasures), kadm.OpCreate, kadm.OpRead, kadm.OpWrite, kadm.OpDelete)
		lacks(group + "-eraser")
		grant(kadm.NewACLs().Groups(group+"-eraser"), kadm.OpRead)
		s.askToErase("cat")
		s.onlyCatIsErased()
		time.Sleep(10 * time.Second)
		if left := s.read(names.Erasures); len(left) != 1 {
			s.Errorf("the topic has %d records, want the last mark", len(left))
		}
	})
}
