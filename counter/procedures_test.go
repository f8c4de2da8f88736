package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/procedure"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/pipeline"
	"distributed-counter/test/fleettest"
)

// stepsOf returns the numbered steps of the procedure that a message names, with the message's values filled in.
func (s *site) stepsOf(message string) []string {
	s.Helper()
	named := regexp.MustCompile(`follow \\?"(.+?)\\?" in ` + procedure.Page + `, with((?: \w+='.*?')+)`).FindStringSubmatch(message)
	if named == nil {
		s.Fatalf("no procedure is named in: %s", message)
	}
	page, err := os.ReadFile("../" + procedure.Page)
	s.Must(err)
	_, section, _ := strings.Cut(string(page), "# "+named[1]+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for _, value := range regexp.MustCompile(`(\w+)='(.*?)'`).FindAllStringSubmatch(named[2], -1) {
		section = strings.ReplaceAll(section, "$"+value[1], value[2])
	}
	steps := regexp.MustCompile(`(?m)^\d+\. .*`).FindAllString(section, -1)
	if len(steps) == 0 || strings.Contains(strings.Join(steps, ""), "$") {
		s.Fatalf("%q has no steps, or the message lacks a value: %q", named[1], steps)
	}
	return steps
}

// follow takes the steps of a procedure, and fails at one that it does not understand.
func (s pairSite) follow(steps []string) {
	s.Helper()
	folder := s.TempDir()
	actions := map[string]func(arg string){
		`Stop all processors()`: func(string) { s.stop() },
		`Start the processors(?: with .COUNTER_NEW_NAMES=(\w+))?`: func(names string) {
			s.set("COUNTER_NEW_NAMES=" + names)
			s.launchWithViewers(time.Second)
			time.Sleep(20 * time.Second)
		},
		`Give each processor an empty()`:        func(string) { s.stores = new(fleettest.Disks) },
		`Set .(\w+). to the previous`:           func(name string) { s.set(name + "=3") },
		`-groups.sh .* --delete --group "(.+)"`: s.deleteGroup,
		`-topics.sh .* --delete --topic ([\w,-]+)`: func(topics string) {
			for topic := range strings.SplitSeq(topics, ",") {
				s.deleteTopic(topic)
			}
		},
		`kcat -C -e -b \S+ -t (\S+) >totals.jsonl`: s.saveTotals,
		`\[Load the saved totals\]()`:              func(string) { s.loadTotals() },
		`[Bb]ring back the history()`:              func(string) {}, // TestProceduresKeepTheCharts takes this step
		"`counter backup (.+?)`":                   func(file string) { s.savesSomething(folder + "/" + file) },
		"`counter (resize .+?)`":                   s.resize,
		"`counter (repair --force)`":               func(command string) { s.works(command) },
		"`counter (audit .+?)`":                    func(command string) { s.prints(command, "EXACT") },
	}
	for _, step := range steps {
		understood := 0
		for pattern, act := range actions {
			if m := regexp.MustCompile(pattern).FindStringSubmatch(step); m != nil {
				act(m[1])
				understood++
			}
		}
		if understood != 1 {
			s.Fatalf("the test finds %d actions in the step %s", understood, step)
		}
	}
}

// savesSomething makes a backup of a fleet that may be damaged, so that the file may be set aside.
func (s *site) savesSomething(file string) {
	s.Helper()
	_, printed := s.execute("backup " + file)
	if saved, _ := filepath.Glob(file + "*"); len(saved) == 0 {
		s.Fatalf("counter backup has saved nothing: %s", printed)
	}
}

// saveTotals does what kcat does, which cannot run under fake time. A second procedure keeps the first one's file.
func (s *site) saveTotals(topic string) {
	if s.totals != "" {
		return
	}
	for _, r := range s.read(topic) {
		s.totals += string(r.Value) + "\n"
	}
}

// loadTotals runs the commands of the manual's section on saved totals.
func (s *site) loadTotals() {
	page, err := os.ReadFile("../" + procedure.Page)
	s.Must(err)
	_, section, _ := strings.Cut(string(page), "# Saved totals\n")
	section, _, _ = strings.Cut(section, "\n#")
	for _, command := range regexp.MustCompile(`(?m)^    counter (.*)`).FindAllStringSubmatch(section, -1) {
		s.works(strings.Replace(command[1], "totals.jsonl", writeFile(s.T, s.totals), 1))
	}
}

func TestProcedureForOtherPartitions(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.works("import " + writeFile(s.T, "dog,1\neel,2\nfox,3\ngnu,4\nhen,5\n"))
		s.likedBy("cat", 3)
		s.stop()
		s.deleteTopic(s.topics.Repartition)
		s.deleteTopic(s.topics.Changelog)
		s.set("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=2")
		s.follow(s.stepsOf(s.refuses(string(procedure.RestorePartitions))))
		s.like(1)
		s.totalsAre("cat,11 dog,1 eel,2 fox,3 gnu,4 hen,5")
	})
}

// A resize from one partition to two has moved nothing, and most viewers have liked again since.
func TestProcedureForMisplacedPairs(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.likedBy("cat", 40)
		s.likedBy("dog", 10)
		want := matches(`u\d+,\w+`, s.allPairs())
		s.stop()
		s.strandPairs()
		s.pairStores = pipeline.NewMemoryPairStores()
		s.launchWithViewers(time.Second)
		s.likedBy("cat", 30)
		s.click(pairs.Like, "elk", "u1", "u2", "u3", "u4")
		if totals := s.works("export --wait"); strings.Contains(totals, "cat,47") {
			s.Fatalf("no like counts twice: %s", totals)
		}

		s.follow(s.stepsOf(s.ends(exitFinding, "audit --viewers")))
		s.proven()
		s.likedBy("cat", 40)
		s.click(pairs.Unlike, "elk", "u1", "u2", "u3", "u4")
		s.totalsAre("cat,47 dog,10")
		if got := matches(`u\d+,\w+`, s.allPairs()); got != want {
			s.Errorf("the pairs are %s, want %s", got, want)
		}
		s.proven()
	})
}

// strandPairs moves the pairs of partition 1 to partition 0, and gives their viewers tallies there.
func (s pairSite) strandPairs() {
	write := func(p int32, key, value []byte) {
		s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Partition: p, Key: key, Value: value})
	}
	positions, tallies := s.positions(), make(map[string]int32)
	for _, rec := range s.read(pairs.DefaultPairs) {
		row, err := pairs.ParseRow(rec.Key, rec.Value)
		if err != nil || rec.Partition != 1 || row.IsTally() {
			continue
		}
		write(0, rec.Key, rec.Value)
		write(1, rec.Key, nil)
		tallies[row.Viewer]++
		tally := pairs.Row{Viewer: row.Viewer, Exists: true, Pairs: tallies[row.Viewer]}
		write(0, tally.AppendKey(nil), tally.AppendValue(nil))
		positions[0].Pairs++
		positions[1].Pairs--
	}
	for p, pos := range positions {
		write(int32(p), []byte(pairs.PositionKey), pos.Encode())
	}
}

func TestProcedureForANewTopicOfPairs(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.pairStores = pipeline.NewMemoryPairStores()
		s.restartWithViewers(time.Second)
		s.likedBy("cat", 6)
		s.stop()
		s.deleteTopic(pairs.DefaultPairs)
		s.deleteTopic(pairs.DefaultIntents)
		s.launchWithViewers(time.Second)
		time.Sleep(time.Minute)
		s.follow(s.stepsOf(s.log.All()))
		s.click(pairs.Unlike, "cat", "u0")
		s.totalsAre("cat,12")
		s.proven()
	})
}

// Another program deletes three of 40 rows. A store that is restored afterwards lacks them too.
func TestRepairDistrustsRowsThatContradictTheirPosition(t *testing.T) {
	race.SkipSlow(t)
	for name, storeHasThem := range map[string]bool{"the store has them": true, "no store has them": false} {
		t.Run(name, func(t *testing.T) {
			inPairSite(t, func(s pairSite) {
				s.pairStores = pipeline.NewMemoryPairStores()
				s.restartWithViewers(time.Second)
				s.likedBy("cat", 40)
				backup := s.TempDir() + "/likes.backup"
				s.works("backup " + backup)
				deleted := []string{"u0", "u1", "u2"}
				for _, viewer := range deleted {
					s.Produce(&kgo.Record{
						Topic: pairs.DefaultPairs, Partition: pairs.Owner(viewer, pairOwners), Key: []byte(viewer + "\tcat"),
					})
				}
				s.likedBy("dog", 4)
				if !storeHasThem {
					s.pairStores = pipeline.NewMemoryPairStores()
					s.stop()
					s.launchWithViewers(time.Second)
					time.Sleep(20 * time.Second)
				}
				for _, command := range []string{"repair", "repair --force", "backup -", "restore --only-pairs " + backup} {
					s.says(exitUnknown, command, string(procedure.RewritePairs))
				}
				s.totalsAre("cat,47 dog,4")

				s.follow(s.stepsOf(s.ends(exitFinding, "audit --viewers")))
				s.ends(exitGood, "repair")
				s.click(pairs.Unlike, "cat", deleted...)
				s.totalsAre("cat,44 dog,4")
				s.proven()
			})
		})
	}
}
