package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
)

// swept is a command line that [TestOutages] disturbs. It runs in a site that [sweepSite.fill] has filled.
type swept struct {
	name     string
	command  string // FILE stands for a file of the run
	settings []string
	prepare  func(*sweepSite)
	// shows is a pattern for those parts of the output and of FILE that belong to the result.
	shows string
	// then brings the fleet back to work after the command.
	then func(*sweepSite)
	// reports has the exit statuses with which the command may report an outage, instead of waiting for its end.
	reports []int
}

// unswept has the reasons why the other verbs are left out.
var unswept = map[string]string{
	"backfill": "it does not use Kafka",
	"key":      "needs no Kafka",
	"token":    "needs no Kafka",
	"idle":     "needs no Kafka",
	"server":   "asks the programs, not Kafka",
	"watch":    "has no end, and meets the outages in a test of its own",

	"eraser":          "has no end, and meets outages and kills in tests of its own",
	"healthcheck":     "asks an eraser, not Kafka",
	"check-backup":    "needs no Kafka",
	"save-history":    "asks a gateway, not Kafka",
	"restore-history": "needs no Kafka",
}

var sweptCommands = []swept{
	{name: "status", command: "status -o json", shows: `"pairs":\d+|"problems":\[\]`,
		reports: []int{exitFinding, exitUnknown}},
	{name: "settings", command: "settings --check", shows: `.+`,
		prepare: func(s *sweepSite) { s.alter(s.topics.Ingestion, "retention.ms", "3600000") }},
	{name: "audit", command: "audit -o json", shows: `"(likes|published|open|videos|findings)":[\d\[\]]+`},
	{name: "audit-viewers", command: "audit --viewers -o json", shows: `"(pairs|videos|equal)":\d+`},
	{name: "inspect", command: "inspect cat -o json", shows: `"(published|open|total)":\d+`,
		reports: []int{exitFinding}},
	{name: "transactions", command: "transactions stranger", shows: `video_\S+`, prepare: (*sweepSite).openTransaction},
	{name: "transactions-abort", command: "transactions --abort stranger", prepare: (*sweepSite).openTransaction},
	{name: "export", command: "export --wait FILE", shows: `\w+,\d+`, prepare: (*sweepSite).likeMore},
	{name: "export-pairs", command: "export --pairs --wait FILE", shows: `u\d+,\w+`, prepare: (*sweepSite).likeMore},
	{name: "backup", command: "backup FILE", shows: `(pair|other)\t\w+\t\w+`, prepare: (*sweepSite).likeMore},
	{name: "restore", command: "restore FILE", prepare: (*sweepSite).moveByBackup},
	{name: "restore-pairs", command: "restore --only-pairs FILE",
		prepare: func(s *sweepSite) { s.file = s.losePairs() }},
	{name: "import", command: "import FILE", prepare: holding("video,total\ncat,100\ndog,200\nelk,300\n")},
	{name: "import-set", command: "import --set FILE", prepare: holding("video,total\ncat,100\ndog,200\n")},
	{name: "import-pairs", command: "import --pairs FILE", prepare: holding("viewer,video\nu1,cat\nu20,cat\nu21,elk\n")},
	{name: "repair", command: "repair --only-viewers"},
	{name: "merge", command: "merge cat dog"},
	{name: "unlike", command: "unlike --video cat --save FILE", shows: `u\d+,\w+`},
	{name: "erase", command: "erase cat owl"},
	{name: "erase-viewer", command: "erase --viewer u1 u4"},
	{name: "republish", command: "republish", prepare: func(s *sweepSite) { s.expire(s.topics.Live) }},
	{name: "adopt", command: "adopt", prepare: func(s *sweepSite) { s.copyTopics() }, then: startingWith()},
	{name: "resize", command: "resize --partitions 4", prepare: func(s *sweepSite) { s.stop() },
		then: startingWith("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=4")},
	{name: "resize-viewers", command: "resize --viewers 3", prepare: func(s *sweepSite) { s.stop() },
		// Unlike Kafka, kfake keeps the timeout of the task whose transactional id the command takes.
		settings: []string{"COUNTER_TRANSACTION_TIMEOUT=40s"},
		then:     startingWith("VIEWER_INTENTS_TOPIC_PARTITIONS=3")},
}

func TestEveryVerbIsSwept(t *testing.T) {
	for _, verb := range newRoot(new(console)).Commands() {
		uses := func(c swept) bool { return strings.Fields(c.command)[0] == verb.Name() }
		if !slices.ContainsFunc(sweptCommands, uses) && unswept[verb.Name()] == "" {
			t.Errorf("counter %s meets no outage: add it to sweptCommands", verb.Name())
		}
	}
}

// fill starts a processor, and has it publish anonymous likes and those of viewers.
func (s *sweepSite) fill() {
	s.launchWithViewers(time.Second)
	time.Sleep(5 * time.Second)
	s.likeEach("cat", "cat", "cat", "dog", "dog", "owl", "ant", "bee")
	s.click(pairs.Like, "dog", "u1", "u4", "u9")
	s.likedBy("cat", 8)
}

func (s *sweepSite) likeMore() {
	s.likeEach("elk")
	s.click(pairs.Like, "elk", "u1")
}

func (s *sweepSite) openTransaction() {
	s.leaveOpen(s.topics.Dead)
	time.Sleep(time.Minute)
}

// moveByBackup saves the likes in FILE, and starts an empty fleet.
func (s *sweepSite) moveByBackup() {
	s.works("backup " + s.file)
	s.stop()
	s.Client.Close()
	s.Kafka.Close()
	s.startBrokers()
	s.launchWithViewers(time.Second)
	time.Sleep(20 * time.Second)
}

func holding(text string) func(*sweepSite) {
	return func(s *sweepSite) { s.Must(os.WriteFile(s.file, []byte(text), 0o600)) }
}

// startingWith starts a processor. Viewers then like again, which counts if their pairs have gone astray.
func startingWith(settings ...string) func(*sweepSite) {
	return func(s *sweepSite) {
		s.set(settings...)
		s.launchWithViewers(time.Second)
		s.Client.PurgeTopicsFromClient(pairs.DefaultIntents)
		s.likedBy("cat", 8)
	}
}
