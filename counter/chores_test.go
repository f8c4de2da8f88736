package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/fleettest"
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
func (s *site) killAfter(n int, kind func(request []byte) bool, command string, ids ...string) bool {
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
	if run(ctx, append(strings.Fields(command+" --yes"), ids...), c) != exitGood && ctx.Err() == nil {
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

// typed runs the command that a text names between two phrases, as a shell would read it, and answers yes.
func (s *site) typed(text, before, after string) {
	s.Helper()
	_, line, _ := strings.Cut(text, before)
	line, _, _ = strings.Cut(line, after)
	words, err := exec.CommandContext(s.Context(), "bash", "-c", `printf '%s\n' `+line).Output()
	s.Must(err)
	program := "counter\n"
	if slices.Contains(s.environ, oneServer) {
		program = "sudo\nlikes\ncounter\n"
	}
	args, named := strings.CutPrefix(strings.TrimSuffix(string(words), "\n"), program)
	var out fleettest.Log
	c := &console{
		in: strings.NewReader("yes\n"), out: &out, err: &out, environ: s.environ, network: []kgo.Opt{kgo.Dialer(s.dial)},
	}
	if !named || run(s.Context(), strings.Split(args, "\n"), c) != exitGood || strings.Contains(out.All(), "Warning") {
		s.Fatalf("the command in %q: %s", text, out.All())
	}
}

// oneServer is in the environment of "sudo likes counter".
const oneServer = "LIKES_RUNNER=systemd"

// undo runs the undo that counter unlike has printed, which is its last line.
func (s *site) undo(printed string) { s.Helper(); s.typed(printed, "likes back: ", "\n") }

// sumIs checks the site's likes and unlikes in the history, once all clicks so far are in it.
func (s *site) sumIs(likes, unlikes int) {
	s.Helper()
	s.works("export --wait")
	v := s.view(nil)
	defer v.end()
	v.gets("/likes/sum", 200, fmt.Sprintf(`"likes":%d,"unlikes":%d,`, likes, unlikes))
}

// lateYes is an operator who confirms after something else has happened.
type lateYes func()

func (meanwhile lateYes) Read(b []byte) (int, error) {
	meanwhile()
	return copy(b, "yes\n"), io.EOF
}

func TestUnlikeSurvivesKills(t *testing.T) {
	race.SkipSlow(t)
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

		undo := "import --pairs " + s.saved()
		s.stopped("--pairs --keep-totals "+s.saved(), "Leave out --keep-totals")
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
		for _, flags := range []string{"--guests", "--guests --from 1999-07-01T00:00Z", "--from 1999-07-01T00:00Z --to 2001-01-01T00:00Z"} {
			s.says(exitUnknown, "unlike "+flags, "--video")
		}
		s.Must(os.WriteFile("saved.csv", []byte("viewer,video,time,in_history\n"), 0o644))
		s.Must(os.Chmod("saved.csv", 0o640))
		s.ends(exitGood, "unlike --save saved.csv --video owl")
		s.says(exitGood, "unlike --save saved.csv --file "+wrong, "1 like stays")
		s.totalsAre("cat,8")
		s.ends(exitGood, "import --pairs saved.csv")
		if after := s.allPairs(); after != before {
			s.Errorf("the pairs are %s, want %s", after, before)
		}
		s.proven()
		s.sumIs(7+1+6+6, 6) // only the clicked likes have left and come back through a window

		s.ends(exitGood, "export --pairs all.csv")
		for name, want := range map[string]os.FileMode{"saved.csv": 0o640, "all.csv": 0o600} {
			if info, err := os.Stat(name); err != nil || info.Mode().Perm() != want {
				s.Errorf("%s: got %v, %v; want the mode %v", name, info, err, want)
			}
		}
	})
}

func TestUnlikeLeavesANewerPair(t *testing.T) {
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "ann", "bob")
		s.input = lateYes(func() { s.click(pairs.Unlike, "cat", "ann"); s.click(pairs.Like, "cat", "ann") })
		s.says(exitGood, "unlike --video cat", "took back 1 like; 1 like stays")
		astray := intentRecord(pairs.Unlike, "ann", "cat") // as after a resize; the forward must keep its time
		astray.Partition = 1 - astray.Partition
		astray.Headers = []kgo.RecordHeader{{Key: pairs.OperatorHeader, Value: []byte("clicked 1")}}
		s.Produce(astray)
		s.totalsAre("cat,8")
		s.undo(s.ends(exitGood, "unlike --video cat --guests --save "+s.saved()))
		s.totalsAre("cat,9")
	})
}

// saved returns the path of the only file of pairs in the current folder.
func (s *site) saved() string {
	names, err := filepath.Glob("*.csv")
	if err != nil || len(names) != 1 {
		s.Fatalf("the saved files are %q, %v", names, err)
	}
	return names[0]
}

// The history, both audits and a restore agree with the totals after each kind of chore.
func TestChoresLeaveTheOverviewTrue(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	backup, table := filepath.Join(t.TempDir(), "likes.backup"), "viewer,video,time\n"
	for i := range 50 {
		table += fmt.Sprintf("u%d,/old/,1999-07-01T10:00Z\n", i)
	}
	const totals = "/new/,53 a,1 b,1 c,1 cat,7"
	var before string
	inPairSite(t, func(s pairSite) {
		s.set(oneServer)
		s.ends(exitGood, "import --pairs "+writeFile(s.T, table))
		s.click(pairs.Like, "/old/", "ann", "bob", "eve")
		s.click(pairs.Like, "/new/", "ann")
		s.ends(exitGood, "merge /old/ /new/")
		s.sumIs(11, 0)

		wrong := writeFile(s.T, strings.ReplaceAll(table, "/old/", "cat"))
		s.ends(exitGood, "import --pairs "+wrong)
		s.undo(s.ends(exitGood, "unlike --save it's.csv --file "+wrong))
		s.totalsAre("/new/,53 cat,57")
		s.ends(exitGood, "unlike --file "+wrong)
		s.sumIs(11, 0)

		period := "--from " + time.Now().Format(time.RFC3339Nano)
		for _, video := range []string{"a", "b", "c"} {
			s.click(pairs.Like, video, "guest:"+video)
		}
		time.Sleep(time.Second)
		printed := s.ends(exitGood, "unlike --guests "+period+" --to "+time.Now().Format(time.RFC3339Nano))
		s.sumIs(14, 3)
		s.ranks(`"id":"a"`, false)
		s.undo(printed)
		s.sumIs(17, 3)
		s.ranks(`"id":"a"`, true)

		s.totalsAre(totals)
		s.proven()
		s.ends(exitGood, "audit")
		s.ends(exitGood, "backup "+backup)
		before = s.allPairs()
	})
	inPairSite(t, func(s pairSite) {
		s.ends(exitGood, "erase cat")
		s.ends(exitGood, "restore "+backup)
		s.totalsAre(totals)
		if after := s.allPairs(); after != before {
			s.Errorf("the restored pairs are %s, want %s", after, before)
		}
	})
}

// ranks checks whether the ranking of the last seven days has a text, once the windows that it is made of are final.
func (s *site) ranks(text string, want bool) {
	s.Helper()
	time.Sleep(100 * time.Second)
	v := s.view(nil)
	defer v.end()
	resp, err := v.http.Get("http://gateway/videos/trending?window=7d")
	s.Must(err)
	defer resp.Body.Close()
	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != 200 || strings.Contains(string(body), text) != want {
		s.Errorf("the ranking has %s: want %v: %s", text, want, body)
	}
}
