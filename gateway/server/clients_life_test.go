package server_test

import (
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/program"
	"distributed-counter/likes"
)

// idleness outlasts the timeouts of the clients, and the 85 seconds after which a server misses a pong.
const idleness = 90 * time.Second

// The clients go through the same life with polling as with a WebSocket, and with the gateway as with the reference
// server: they get all counts, stay connected while nothing happens, and come back after a restart.
func TestClientsOfTheOriginalStay(t *testing.T) {
	if !*withClients {
		t.Skip("installs clients from their registries: make test-clients")
	}
	if out, err := exec.CommandContext(t.Context(), "../clients/run").CombinedOutput(); err != nil {
		t.Fatalf("install the clients: %v\n%s", err, out)
	}
	t.Run("gateway", func(t *testing.T) {
		t.Parallel()
		var cfg server.Config
		f := newFleet(t, 1, func(c *server.Config) { cfg = *c })
		ids := videoIDs(200)
		var finals []string
		for _, id := range ids {
			for i, minutes := range []int{1, 5, 10} {
				f.final(i, likes.VideoID(id), 1, 1)
				finals = append(finals, fmt.Sprintf("live_aggregations_%d %s 1", minutes, id))
			}
		}
		life{
			addr: f.peers[0], ids: ids, greeting: finals,
			publish: func(id string, total uint64) { f.running(likes.VideoID(id), total, total) },
			restart: func() {
				f.stop[0]()
				var err error
				if cfg.Listener, err = net.Listen("tcp", f.peers[0]); err != nil {
					t.Fatal(err)
				}
				f.serve(cfg)
			},
		}.run(t)
	})
	t.Run("reference", func(t *testing.T) {
		t.Parallel()
		addr := program.FreeAddr(t)
		_, port, _ := net.SplitHostPort(addr)
		var reference *program.Process
		var counts io.Writer
		start := func() { reference, counts = startInstalled(t, "node", "reference.mjs", port) }
		start()
		awaitListener(t, addr)
		life{
			addr: addr, ids: videoIDs(2), // it puts any number of packets into a poll, so Python can take few videos
			forgets: true,
			publish: func(id string, total uint64) { fmt.Fprintf(counts, `{"video_uid":%q,"total":%d}`+"\n", id, total) },
			restart: func() {
				reference.Kill(t)
				start()
			},
		}.run(t)
	})
}

// life is a server, as the clients meet it.
type life struct {
	addr     string
	ids      []string
	greeting []string // the lines that a client prints once for each session
	forgets  bool     // a client that registers gets no earlier counts, so they must be repeated
	publish  func(id string, total uint64)
	restart  func()
}

func (l life) run(t *testing.T) {
	clients := make(map[string]*program.Process)
	for _, command := range [][]string{
		{"node", "stay.mjs", "client-4.5"}, {"node", "stay.mjs", "client-newest"},
		{"python-5.7.1/bin/python", "stay.py"}, {"python-newest/bin/python", "stay.py"},
	} {
		for _, transport := range []string{"polling", "websocket"} {
			args := slices.Concat(command, []string{transport})
			clients[strings.Join(args, " ")], _ = startInstalled(t, slices.Concat(args, []string{"http://" + l.addr}, l.ids)...)
		}
	}
	l.reach(t, clients, "at first", 2, 1)
	l.reach(t, clients, "after a change", 3, 1)
	time.Sleep(idleness)
	l.reach(t, clients, "after idleness", 4, 1)
	l.restart()
	l.reach(t, clients, "after a restart", 5, 2)
	for name, p := range clients {
		t.Logf("%s: %s", name, p.Line(t, "disconnected"))
	}
}

// reach publishes a total of each video, waits until all clients have it, and checks how many sessions they have needed.
func (l life) reach(t *testing.T, clients map[string]*program.Process, when string, total uint64, sessions int) {
	t.Helper()
	want := map[string]int{"connected": sessions}
	for _, line := range l.greeting {
		want[line] = sessions
	}
	for _, id := range l.ids {
		want[fmt.Sprint("live_counts ", id, " ", total)] = 1
	}
	var lacking []string
	end := time.Now().Add(4 * time.Minute) // Python starts threads for each event, which is slow on a busy machine
	for first := true; time.Now().Before(end); first = false {
		if first || l.forgets {
			for _, id := range l.ids {
				l.publish(id, total)
			}
		}
		time.Sleep(2 * time.Second)
		lacking = nil
		for name, p := range clients {
			got := make(map[string]int)
			for line := range strings.SplitSeq(p.Output(), "\n") {
				got[line]++
			}
			if got["connected"] > sessions {
				t.Fatalf("%s: %s has connected %d times, want %d:\n%s", when, name, got["connected"], sessions, withoutCounts(p))
			}
			for line, times := range want {
				if got[line] < times {
					lacking = append(lacking, name+" lacks "+line)
					break
				}
			}
		}
		if len(lacking) == 0 {
			return
		}
	}
	t.Fatalf("%s:\n%s", when, strings.Join(lacking, "\n"))
}

// withoutCounts returns what else a client has printed.
func withoutCounts(p *program.Process) string {
	isCount := func(line string) bool { return strings.HasPrefix(line, "live_") }
	return strings.Join(slices.DeleteFunc(strings.Split(p.Output(), "\n"), isCount), "\n")
}

// startInstalled starts a command in the folder of the installed clients, and returns its standard input.
func startInstalled(t *testing.T, args ...string) (*program.Process, io.Writer) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir = filepath.Join(program.Root(t), "dist", "clients")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	return program.StartWithLog(t, cmd, filepath.Join(t.TempDir(), "log")), in
}

func awaitListener(t *testing.T, addr string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			conn.Close()
			return
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

func videoIDs(n int) (ids []string) {
	for i := range n {
		ids = append(ids, fmt.Sprint("video-", i))
	}
	return ids
}
