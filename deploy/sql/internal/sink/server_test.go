package sink

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/tool"
)

const (
	onlyPsql    = "krbsrvname=postgres" // a parameter that needs --psql
	endSessions = "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'counter-sql';"
)

// server is a PostgreSQL with its socket in dir.
type server struct {
	testing.TB
	dir, port string
	env       []string
}

// startPostgres starts a server, and returns the URL of its database.
func startPostgres(t testing.TB) string { return newServer(t).url() }

func newServer(t testing.TB) *server {
	if _, err := exec.LookPath("pg_ctl"); err != nil {
		tool.Missing(t, "PostgreSQL (package postgresql)")
	}
	dir, err := os.MkdirTemp("", "pg") // this path is short enough for a socket, and the user postgres can reach it
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := &server{TB: t, dir: dir, port: "5432"}
	s.own(dir)
	s.run("initdb", "-D", "data", "--username=likes", "--auth=trust", "--no-sync", "--no-locale", "--encoding=UTF8")
	s.restart("")
	t.Cleanup(func() { s.command("pg_ctl", "-D", "data", "stop", "-m", "immediate").Run() })
	return s
}

func (s *server) url() string {
	return "postgres:///postgres?user=likes&port=" + s.port + "&host=" + s.dir
}

// restart ends the server as a crash does, if it runs, and starts it with further options.
func (s *server) restart(options string) {
	s.Helper()
	s.run("pg_ctl", "-D", "data", "restart", "-m", "immediate", "-w", "-l", "log",
		"-o", "-c listen_addresses= -c fsync=off -k "+s.dir+" -p "+s.port+" "+options)
}

func (s *server) command(words ...string) *exec.Cmd {
	if os.Getuid() == 0 { // the servers refuse to run as root
		words = append([]string{"setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"}, words...)
	}
	c := exec.Command(words[0], words[1:]...)
	c.Dir = s.dir
	c.Env = append(c.Environ(), s.env...)
	return c
}

func (s *server) run(words ...string) {
	s.Helper()
	if err := s.command(words...).Run(); err != nil { // do not capture the output: the server would keep the pipe open
		log, _ := os.ReadFile(filepath.Join(s.dir, "log"))
		s.Fatalf("%v: %v\n%s", words, err, log)
	}
}

func (s *server) own(path string) {
	if os.Getuid() != 0 {
		return
	}
	if out, err := exec.Command("chown", "postgres", path).CombinedOutput(); err != nil {
		s.Fatalf("%v: %s", err, out)
	}
}

func (s *server) write(name, text string) { s.own(writeFile(s.TB, s.dir, name, text)) }

func (s *server) sql(script string) [][]string {
	s.Helper()
	return mustRun(s.TB, mustOpen(s.TB, s.url()), script)
}

// startPooler starts a PgBouncer in transaction mode, which takes turns with two sessions, and returns its address.
func (s *server) startPooler() string {
	if _, err := exec.LookPath("pgbouncer"); err != nil {
		tool.Missing(s.TB, "pgbouncer")
	}
	port := freePort(s.TB)
	s.write("users", `"likes" "secret"`+"\n")
	s.write("pooler.ini", fmt.Sprintf(`[databases]
postgres = host=%s port=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %s
unix_socket_dir =
auth_type = scram-sha-256
auth_file = %[1]s/users
pool_mode = transaction
default_pool_size = 2
min_pool_size = 2
server_round_robin = 1
server_login_retry = 1
`, s.dir, s.port, port))
	pooler := exec.Command("pgbouncer", filepath.Join(s.dir, "pooler.ini"))
	if os.Getuid() == 0 {
		pooler.Args = append(pooler.Args, "--user=postgres")
	}
	program.Start(s.TB, pooler).Line(s.TB, "process up")
	return "127.0.0.1:" + port
}

func freePort(t testing.TB) string {
	_, port, _ := net.SplitHostPort(program.FreeAddr(t))
	return port
}

func writeFile(t testing.TB, folder, name, text string) string {
	file := filepath.Join(folder, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
