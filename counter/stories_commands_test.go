package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// storyCommands each run a command with random arguments, and do the same to the oracle.
var storyCommands = map[string]func(*story){
	"backup":         func(s *story) { s.backup() },
	"restore":        (*story).restore,
	"restore-pairs":  (*story).restorePairs,
	"import":         (*story).importTotals,
	"import-set":     (*story).setTotals,
	"import-pairs":   (*story).importPairs,
	"merge":          (*story).merge,
	"erase":          (*story).eraseVideos,
	"erase-viewer":   (*story).eraseViewers,
	"repair":         (*story).repair,
	"repair-viewers": (*story).keepOnlyViewers,
	"unlike":         (*story).unlike,
}

// result is a field in the JSON of most commands.
type result struct{ Result string }

// backup makes a backup, and compares its lines with the oracle.
func (s *story) backup() (file string) {
	file = filepath.Join(s.TempDir(), "likes.backup")
	s.output("backup " + file)
	text, err := os.ReadFile(file)
	s.Must(err)
	got := newPlainLikes()
	for line := range strings.Lines(string(text)) {
		f := strings.Fields(line)
		n, _ := strconv.ParseInt(f[len(f)-1], 10, 64) // the first and the last line have no number
		switch f[0] {
		case "pair":
			got.pairs[pair{f[1], f[2]}] += n
		case "other":
			got.other[f[1]] += n
		}
	}
	same(s, "the backup's pairs", got.pairs, s.want.pairs)
	same(s, "the backup's other likes", got.other, withoutZeros(s.want.other))
	return file
}

// restore moves to a new fleet, where the crowd clicks before the backup arrives.
func (s *story) restore() {
	command, saved := "restore "+s.backup(), s.want
	s.loseAllData()
	s.want = newPlainLikes()
	s.crowd(20)
	answers(s, command+" --dry-run", result{"planned"})
	s.perform(command)
	answers(s, command+" --yes", result{"repeated"})
	s.want.addPairs(saved.pairs)
	s.want.addTotals(saved.other)
}

// restorePairs loses all pairs. Those that came after the backup stay lost, and their likes become other likes.
func (s *story) restorePairs() {
	file, saved := s.backup(), s.want.clone()
	for range 3 {
		s.ask(pairs.Like, pair{s.oneOf(storyViewers), s.oneOf(storyVideos)})
	}
	s.settle()
	s.dropPairs()
	s.prints("audit --viewers", "NOT EXACT")
	s.perform("restore --only-pairs --assume kept " + file)
	totals := s.want.totals()
	s.want.pairs, s.want.requests = saved.pairs, nil
	s.want.setTotals(withZeros(totals))
}

// withZeros adds the videos of a story that have no total.
func withZeros(totals map[string]int64) map[string]int64 {
	for _, video := range storyVideos {
		totals[video] += 0
	}
	return totals
}

// totalsFile writes a table of totals in a random order.
func (s *story) totalsFile() (file string, totals map[string]int64) {
	text, totals := "video,total\n", map[string]int64{}
	for i, video := range s.some(len(storyVideos), storyVideos) {
		totals[video] = []int64{0, -2, 1, s.random.Int64N(1e12)}[s.random.IntN(4)]
		if i == 0 { // a fleet adds the same totals only once
			totals[video] = 1 + s.random.Int64N(1e9)
		}
		text += fmt.Sprintf("%s,%d\n", video, totals[video])
	}
	return writeFile(s.T, text), totals
}

func (s *story) importTotals() {
	file, totals := s.totalsFile()
	var plan struct{ Videos, Sum int64 }
	for _, n := range totals {
		plan.Videos++
		plan.Sum += n
	}
	command := "import --add --bring-back " + file
	answers(s, command+" --dry-run", plan)
	s.perform(command)
	answers(s, command+" --yes", result{"repeated"})
	s.want.addTotals(totals)
}

func (s *story) setTotals() {
	file, totals := s.totalsFile()
	command, before := "import --set --bring-back "+file, s.want.totals()
	if s.random.IntN(2) == 0 {
		command += " --only-raise"
		maps.DeleteFunc(totals, func(video string, n int64) bool { return n < before[video] })
	}
	s.want.setTotals(totals)
	s.settle()
	answers(s, command+" --dry-run", correctionOf(before, s.want.totals()))
	s.perform(command)
}

// importPairs imports pairs without a time, from before the story, and from its course.
func (s *story) importPairs() {
	text, file := "viewer,video,time\n", map[pair]int64{}
	for range 15 {
		p := pair{s.oneOf(storyViewers), s.oneOf(storyVideos)}
		if _, listed := file[p]; listed {
			continue
		}
		file[p] = 0
		text += p.viewer + "," + p.video + ","
		if ago := []int64{0, 1e9, 20e3}[s.random.IntN(3)]; ago > 0 {
			file[p] = time.Now().UnixMilli() - s.random.Int64N(ago)
			text += time.UnixMilli(file[p]).UTC().Format(time.RFC3339Nano)
		}
		text += "\n"
	}
	command := "import --pairs --add --bring-back " + writeFile(s.T, text)
	want := struct{ Pairs, Added int64 }{int64(len(file)), s.want.addPairs(file)}
	if s.random.IntN(2) == 0 {
		answers(s, command+" --yes", want)
	} else {
		s.perform(command)
	}
}

func (s *story) merge() {
	from, to := s.oneOf(storyVideos), s.oneOf(storyVideos)
	for from == to || s.merges[[2]string{from, to}] {
		from, to = s.oneOf(storyVideos), s.oneOf(storyVideos)
	}
	s.merges[[2]string{from, to}] = true
	// The crowd seldom likes one id, and then takes back the other.
	torn := s.oneOf(storyViewers)
	s.ask(pairs.Like, pair{torn, from})
	s.ask(pairs.Unlike, pair{torn, to})
	s.crowd(3)
	command := "merge " + from + " " + to
	answers(s, command+" --dry-run", s.want.merge(from, to))
	s.perform(command)
}

func (s *story) eraseVideos() {
	videos := s.some(2, storyVideos)
	for _, video := range videos {
		s.add(video, 1) // the command objects to a video without counts
		s.want.erase(video)
	}
	command := "erase " + strings.Join(videos, " ")
	if s.random.IntN(2) == 0 {
		s.output(command + " --yes")
	} else if s.killAfter(1+s.random.IntN(8), isProduce, command) {
		if status, printed := s.execute(command); status == exitUnknown { // it may find that the counts are gone
			s.Fatalf("counter %s: %s", command, printed)
		}
	}
}

func (s *story) eraseViewers() {
	viewers := s.some(3, storyViewers)
	at := time.Now().UnixMilli()
	s.perform("erase --viewer " + strings.Join(viewers, " "))
	for _, viewer := range viewers {
		s.want.handle(request{pair{viewer: viewer}, false, at})
	}
}

// repair first makes some viewers' shares too high or too low.
func (s *story) repair() {
	wrong := s.want.totals()
	for _, video := range s.some(3, storyVideos) {
		by := []int64{1, -1, -2}[s.random.IntN(3)]
		s.add(video, by, kgo.RecordHeader{Key: likes.KindHeader, Value: []byte(likes.Clicked.String())})
		wrong[video] += by
	}
	s.settle()
	answers(s, "repair --dry-run", correctionOf(wrong, s.want.totals()))
	s.perform("repair")
	answers(s, "repair", result{"unchanged"})
}

func (s *story) keepOnlyViewers() {
	before := s.want.totals()
	clear(s.want.other)
	s.settle()
	answers(s, "repair --only-viewers --dry-run", correctionOf(before, s.want.totals()))
	s.perform("repair --only-viewers")
}

// unlike takes back the likes of a video, and sometimes brings them back from the saved file.
func (s *story) unlike() {
	video, file := s.oneOf(storyVideos), filepath.Join(s.TempDir(), "unliked.csv")
	command, removed := "unlike --video "+video+" --save "+file, s.want.removePairs(video)
	answers(s, command+" --dry-run", struct{ Pairs int }{len(removed)})
	s.perform(command)
	if len(removed) > 0 && s.random.IntN(2) == 0 {
		s.check()
		s.perform("import --pairs --bring-back " + file)
		s.want.addPairs(removed)
	}
}
