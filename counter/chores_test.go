package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/fleettest"
	"distributed-counter/internal/pairs"
	"distributed-counter/likes"
)

func isProduce(request []byte) bool {
	return kmsg.Key(binary.BigEndian.Uint16(request[4:])) == kmsg.Produce
}

func anyRequest([]byte) bool { return true }

// mortalConn is a connection of a command, which sends nothing once the command is killed.
type mortalConn struct {
	net.Conn
	killed func() error
	sent   func(request []byte)
}

func (c mortalConn) Write(request []byte) (int, error) {
	if c.killed() != nil {
		return 0, net.ErrClosed
	}
	defer c.sent(request)
	return c.Conn.Write(request)
}

// killAfter kills a command after its nth request of a kind. It returns false if the command has succeeded before.
func (s *site) killAfter(n int, kind func(request []byte) bool, command string) bool {
	s.Helper()
	ctx, kill := context.WithCancel(s.Context())
	defer kill()
	var sent atomic.Int64
	dial := func(dialing context.Context, network, addr string) (net.Conn, error) {
		conn, err := s.dial(dialing, network, addr)
		return mortalConn{conn, ctx.Err, func(request []byte) {
			if kind(request) && sent.Add(1) == int64(n) {
				kill()
			}
		}}, err
	}
	var out fleettest.Log
	c := &console{out: &out, err: &out, environ: s.environ, network: []kgo.Opt{kgo.Dialer(dial)}}
	if run(ctx, strings.Fields(command+" --yes"), c) != exitGood && ctx.Err() == nil {
		s.Fatalf("counter %s: %s", command, out.All())
	}
	return ctx.Err() != nil
}

// says is like ends, and checks that the command prints a text.
func (s *site) says(want int, command, text string) {
	s.Helper()
	if printed := s.ends(want, command); !strings.Contains(printed, text) {
		s.Fatalf("counter %s: want %q: %s", command, text, printed)
	}
}

func (s pairSite) click(op pairs.Op, video string, viewers ...string) {
	for _, viewer := range viewers {
		s.Produce(intentRecord(op, viewer, video))
	}
}

// allPairs returns the text of an export of the pairs.
func (s pairSite) allPairs() string {
	rows, _, _ := strings.Cut(s.works("export --pairs --wait"), " exported")
	return rows
}

// lateYes is an operator who confirms after something else has happened.
type lateYes func()

func (meanwhile lateYes) Read(b []byte) (int, error) {
	meanwhile()
	return copy(b, "yes\n"), io.EOF
}

// Only writes change the fleet, so a kill after each of them leaves every state that a kill can leave. The run that
// should finish the work is killed too, at any request.
func TestMergeSurvivesKills(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		random, want := rand.New(rand.NewPCG(1, 1)), "cat,7"
		for n, killed := 1, true; killed; n++ {
			from, to := fmt.Sprintf("old%02d", n), fmt.Sprintf("new%02d", n)
			anonymous := func() { s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte(from)}) }
			s.click(pairs.Like, from, "ann", "bob", "eve", "joe")
			s.click(pairs.Like, to, "ann", "kim")
			anonymous()
			command := "merge " + from + " " + to
			killed = s.killAfter(n, isProduce, command)
			s.click(pairs.Like, from, "bob", "sue")
			s.click(pairs.Unlike, to, "eve")
			anonymous()
			s.killAfter(1+random.IntN(1000), anyRequest, command)
			s.ends(exitGood, command)
			want += " " + to + ",7" // ann, bob, joe, kim, sue and two others
		}
		s.totalsAre(want)
		s.proven()
		s.ends(exitGood, "audit")
		s.says(exitUnknown, "import --abandon", "no import is unfinished")
	})
}

func TestMergeWithoutViewers(t *testing.T) {
	inSite(t, func(s *site) {
		s.says(exitUnknown, "unlike --video cat", "COUNTER_VIEWERS=on")
		s.says(exitUnknown, "merge cat cat", "the same")
		s.says(exitGood, "merge cat dog --dry-run", "from 0 to 7")
		owners := s.processor().RepartitionPartitions
		owner := func(video string) int { return likes.Partition([]byte(video), owners) }
		from, to := "cat", "owl"
		for owner(to) == owner(from) {
			to += "s"
		}
		for range 2 { // the kill leaves the likes once with both videos, and once with neither
			command := "merge " + from + " " + to
			s.killAfter(owners+min(owner(from), owner(to))+1, isProduce, command) // an empty correction comes first
			time.Sleep(5 * time.Second)
			s.says(exitUnknown, "merge "+from+" eel", "unfinished")
			s.says(exitGood, "import --abandon --dry-run", "counter merge")
			s.says(exitGood, "status", "counter merge")
			s.says(exitGood, command, "interrupted")
			s.totalsAre(to + ",7")
			from, to = to, from
		}

		var overtake sync.Once
		s.sends = func(request []byte) {
			if isProduce(request) {
				overtake.Do(func() { s.like(1); s.execute("merge cat dog") })
			}
		}
		s.ends(exitGood, "merge cat dog")
		s.says(exitGood, "merge cat dog -o json", "unchanged")
		s.totalsAre("dog,8")
	})
}

func TestMergeKeepsPairsWhole(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "ann", "bob")
		before := s.allPairs()
		s.click(pairs.Like, "cat", "eve")
		s.input = lateYes(func() { s.click(pairs.Unlike, "cat", "eve") })
		s.ends(exitGood, "merge cat dog")
		s.totalsAre("dog,9")
		s.ends(exitGood, "merge dog cat")
		if after := s.allPairs(); after != before {
			s.Errorf("the pairs are %s, want %s", after, before)
		}

		full := []byte("viewer,video\n")
		for i := range pairs.MaxPairs - 1 {
			full = fmt.Appendf(full, "ann,v%d\n", i)
		}
		s.ends(exitGood, "import --pairs "+writeFile(s.T, string(full)))
		s.says(exitGood, "merge cat dog", "limit")
		s.says(exitGood, "export --wait", " cat,1 dog,8 ")
	})
}

func TestUnlikeSurvivesKills(t *testing.T) {
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		random := rand.New(rand.NewPCG(1, 1))
		s.click(pairs.Like, "cat", "guest:early")
		time.Sleep(time.Second)
		command := "unlike --video cat --guests --from " + time.Now().Format(time.RFC3339Nano)
		s.click(pairs.Like, "cat", "ann")
		s.click(pairs.Like, "dog", "guest:0")
		for i := range 20 { // the bot goes on
			s.click(pairs.Like, "cat", fmt.Sprint("guest:", i))
			if i%4 == 0 {
				s.killAfter(1, isProduce, command)
			} else {
				s.killAfter(1+random.IntN(300), anyRequest, command)
			}
		}
		s.ends(exitGood, command)
		s.totalsAre("cat,9 dog,1")
		s.proven()

		saved, err := filepath.Glob("*.csv")
		s.Must(err)
		undo := "import --pairs " + strings.Join(saved, " ")
		s.says(exitGood, undo+" --keep-totals -o json", `"added":0`)
		s.ends(exitGood, "erase --viewer guest:3")
		s.click(pairs.Unlike, "cat", "guest:4")
		s.ends(exitGood, undo)
		s.totalsAre("cat,27 dog,1")
		s.proven()
	})
}

func TestUnlikeChoosesAndSaves(t *testing.T) {
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "ann")
		s.click(pairs.Like, "owl", "007", "Total", "=1+1", "NULL", "1e5", `a,"b\`)
		wrong := writeFile(s.T, "user,video,time\nann,cat,1999-07-01T10:00Z\nbob,cat,1999-07-01T10:00Z\n"+
			"eve,cat,1999-07-01T10:01Z\njoe,cat,\n")
		s.ends(exitGood, "import --pairs "+wrong)
		before := s.allPairs()
		for flags, want := range map[string]string{
			"--from 1999-07-01T12:00 --to 1999-07-01T12:01 --time-zone Europe/Berlin": "T12:00+02:00 1 ",
			"--from 1999-07-01T15:30+05:30 --to 1999-07-01T10:01Z":                    "back 1 ",
			"--to 1980-01-01T00:00Z":             "without a time 1 ",
			"--time-column none --file " + wrong: "back 4 ",
		} {
			s.says(exitGood, "unlike --dry-run --video cat "+flags, want)
		}
		s.Must(os.WriteFile("mine.csv", []byte("user,video,note\nann,cat,dear\n"), 0o600))
		for flags, want := range map[string]string{
			"--from 1999-07-01T12:00":                           "--time-zone",
			"--from 1999-10-31T02:30 --time-zone Europe/Berlin": "twice",
			"--from 1999-07-01 --to 1999-07-01 --time-zone UTC": "later",
			"--from=": "a value", "--to null": "no time", "--to yesterday": "form", "--video owl": "once",
			"--save mine.csv": "exists", "--save no/such.csv": "nothing was changed", "--save -": ".csv",
		} {
			s.says(exitUnknown, "unlike --video cat "+flags, want)
		}
		s.says(exitUnknown, "unlike --guests", "--video")
		s.ends(exitGood, "unlike --save saved.csv --video owl")
		s.says(exitGood, "unlike --save saved.csv --file "+wrong, "another time: 1")
		s.totalsAre("cat,8")
		s.ends(exitGood, "import --pairs saved.csv")
		if after := s.allPairs(); after != before {
			s.Errorf("the pairs are %s, want %s", after, before)
		}
		s.proven()
	})
}
