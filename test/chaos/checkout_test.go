//go:build unix

package chaos_test

import (
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// stopAll is the command that stops all programs that make has started in the background.
const stopAll = "make stop-gateway stop-processor stop-api stop-kafka"

// checkout is a copy of the repository, in which a test types commands as a user does. The
// programs started there listen on free ports, and cannot reach a Docker engine.
type checkout struct {
	*testing.T
	dir  string
	env  map[string]string // the variables of the user's shell
	sent int               // likes that were acknowledged
}

// copyRepository copies the files that git does not ignore, and returns the folder of the copy.
func copyRepository(t *testing.T) string {
	dir := t.TempDir()
	copyFiles := exec.CommandContext(t.Context(), "bash", "-euc", `set -o pipefail
		git ls-files -z --cached --others --exclude-standard | tar -c --null -T - | tar -x -C "$1"
		mkdir -p dist/kafka "$1/dist" && ln -s "$PWD/dist/kafka" "$1/dist/kafka"`, "copy", dir)
	copyFiles.Dir = root(t)
	if out, err := copyFiles.CombinedOutput(); err != nil {
		t.Fatalf("copy the repository: %v\n%s", err, out)
	}
	return dir
}

// useCheckout returns a checkout in dir. When the test ends, its programs stop and their data is removed.
func useCheckout(t *testing.T, dir string) *checkout {
	port := freePorts(t, 4)
	at := func(i int) string { return fmt.Sprintf("127.0.0.1:%d", port+i) }
	c := &checkout{T: t, dir: dir, env: map[string]string{
		"KAFKA_PORT": fmt.Sprint(port + 1), "KAFKA_HEAP": "512m", "KAFKA_BROKERS": at(1), "COUNTER_KAFKA_ADDR": at(1),
		"COUNTER_API_ADDR": at(2), "COUNTER_GATEWAY_ADDR": at(3), "DOCKER_HOST": "unix://" + filepath.Join(dir, "none"),
		"COUNTER_PANE": "1s", "COUNTER_IDLE_AFTER": "500ms",
		"MAKEFLAGS": "", "MAKELEVEL": "", // cleared, because the make that runs this test may have set them
	}}
	t.Cleanup(func() { c.works(stopAll + " && rm -rf data") })
	return c
}

func (c *checkout) environ() []string {
	all := os.Environ()
	for _, name := range slices.Sorted(maps.Keys(c.env)) {
		all = append(all, name+"="+c.env[name])
	}
	return all
}

func (c *checkout) shell(command string) (out string, err error) {
	cmd := exec.Command("bash", "-c", command)
	cmd.Dir, cmd.Env = c.dir, c.environ()
	printed, err := cmd.CombinedOutput()
	return string(printed), err
}

// works runs a command, and fails the test unless the command succeeds.
func (c *checkout) works(command string) (out string) {
	c.Helper()
	out, err := c.shell(command)
	if err != nil {
		c.Fatalf("%s: %v\n%s", command, err, out)
	}
	return out
}

// prints runs a command, and fails the test unless the output contains the given remedy.
func (c *checkout) prints(command, remedy string) {
	c.Helper()
	if out, _ := c.shell(command); !strings.Contains(out, remedy) {
		c.Fatalf("%s printed:\n%s\nwant %q", command, out, remedy)
	}
}

// terminal runs a command in the foreground of another terminal, and waits until something listens
// at addr. Calling the returned function is like pressing Ctrl-C in that terminal.
func (c *checkout) terminal(command, addr string) (stop func()) {
	c.Helper()
	p := start(c.T, launch{
		name: "terminal", dir: c.TempDir(), path: "bash", args: []string{"-c", `cd "$0" && ` + command, c.dir}, env: c.environ(),
	})
	eventually(c.T, patience, command+" listens at "+addr, func() bool {
		if !p.running() {
			c.Fatalf("%s has ended:\n%s", command, p.tail(10))
		}
		return listens(addr)
	})
	stop = func() {
		if p.running() {
			p.signal(syscall.SIGINT)
			<-p.Ended
		}
	}
	c.Cleanup(stop)
	return stop
}

// makeRun runs "make run" in another terminal.
func (c *checkout) makeRun() (stop func()) {
	c.Helper()
	stop = c.terminal("COUNTER_ADMIN_ADDR=127.0.0.1:0 make run", c.env["COUNTER_API_ADDR"])
	c.awaitAnswer("/videos/cat/likes", `"stale":false`)
	return stop
}

func listens(addr string) bool {
	conn, err := net.DialTimeout("tcp", addr, time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// occupy listens at an address, as another program would.
func (c *checkout) occupy(addr string) {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		c.Fatal(err)
	}
	c.Cleanup(func() { l.Close() })
}

// awaitAnswer waits until the gateway's answer contains a text.
func (c *checkout) awaitAnswer(path, want string) {
	c.Helper()
	client := http.Client{Timeout: 10 * time.Second}
	eventually(c.T, time.Minute, fmt.Sprintf("the gateway's answer for %s contains %s", path, want), func() bool {
		resp, err := client.Get("http://" + c.env["COUNTER_GATEWAY_ADDR"] + path)
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		body, _ := io.ReadAll(resp.Body)
		return strings.Contains(string(body), want)
	})
}

// recount sends a like, and waits until the gateway's running and final counts both equal the number of likes sent.
func (c *checkout) recount() {
	c.Helper()
	c.works("make like VIDEO=cat")
	c.sent++
	c.awaitAnswer("/videos/cat/likes/history", fmt.Sprintf(`"total":%d`, c.sent))
	c.awaitAnswer("/videos/cat/likes", fmt.Sprintf(`"total":%d,`, c.sent))
}

// startAndRecount starts the programs that are not running yet, and then calls recount.
func (c *checkout) startAndRecount() {
	c.Helper()
	c.works("make start-processor start-api start-gateway")
	c.recount()
}

// withDocker returns a prefix for a shell command. The prefix replaces docker with a script. The script
// fails if its arguments match the given shell pattern, and otherwise does nothing.
func (c *checkout) withDocker(failing string) string {
	dir := c.TempDir()
	script := "#!/bin/sh\ncase \"$*\" in " + failing + ") exit 1 ;; esac\n"
	if err := os.WriteFile(filepath.Join(dir, "docker"), []byte(script), 0o755); err != nil {
		c.Fatal(err)
	}
	return fmt.Sprintf("PATH='%s':$PATH ", dir)
}
