package sink

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/tool"
)

// With ssl=true, psql logs in only if the server's certificate is trusted: by the user, or else by the system.
func TestCertificateIsChecked(t *testing.T) {
	if _, err := exec.LookPath("psql"); err != nil {
		tool.Missing(t, "PostgreSQL (package postgresql)")
	}
	server := kafkatest.NewCertificate(t, time.Hour)
	right := writeAuthority(t, t.TempDir(), server)
	other := kafkatest.NewCertificate(t, time.Hour)
	wrong := writeAuthority(t, t.TempDir(), other)
	for name, tc := range map[string]struct {
		parameters, system, variable string
		wrongAtHome, logsIn          bool
	}{
		"trusted by the system":     {system: right, logsIn: true},
		"trusted by nobody":         {system: wrong},
		"the check is waived":       {system: wrong, parameters: "&sslmode=require", logsIn: true},
		"trusted by the URL":        {system: wrong, parameters: "&sslrootcert=" + right, logsIn: true},
		"the URL trusts another":    {system: right, parameters: "&sslrootcert=" + wrong},
		"a variable trusts another": {system: right, variable: wrong},
		"root.crt trusts another":   {system: right, wrongAtHome: true},
	} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			if tc.wrongAtHome {
				writeAuthority(t, filepath.Join(home, ".postgresql"), other)
			}
			t.Setenv("HOME", home)
			t.Setenv("SSL_CERT_FILE", tc.system)
			t.Setenv("PGSSLROOTCERT", tc.variable)
			if got, err := logsIn(t, server, "ssl=true"+tc.parameters); got != tc.logsIn {
				t.Errorf("psql has logged in: %t, want %t: %v", got, tc.logsIn, err)
			}
		})
	}
}

func TestMissingAuthoritiesAreNotReplaced(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing.crt")
	t.Setenv("HOME", t.TempDir())
	t.Setenv("PGSSLROOTCERT", "")
	t.Setenv("SSL_CERT_FILE", missing)
	if got := systemAuthorities(); got != missing {
		t.Errorf("got the authorities %q, want %q", got, missing)
	}
}

// Without HOME, psql takes the home folder from the user's account.
func TestAuthoritiesWithoutHome(t *testing.T) {
	home := t.TempDir()
	writeAuthority(t, filepath.Join(home, ".postgresql"), kafkatest.NewCertificate(t, time.Hour))
	for name, tc := range map[string]struct{ getent, want string }{
		"the account has authorities": {"echo 'ann:x:7:7::" + home + ":/bin/sh'", ""},
		"the account has none":        {"echo 'ann:x:7:7::" + t.TempDir() + ":/bin/sh'", "system.crt"},
		"there is no account":         {"exit 2", "system.crt"},
		"the account cannot be read":  {"exit 1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			bin := t.TempDir()
			if err := os.WriteFile(filepath.Join(bin, "getent"), []byte("#!/bin/sh\n"+tc.getent), 0o700); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin)
			t.Setenv("HOME", "")
			t.Setenv("PGSSLROOTCERT", "")
			t.Setenv("SSL_CERT_FILE", "system.crt")
			if got := systemAuthorities(); got != tc.want {
				t.Errorf("got the authorities %q, want %q", got, tc.want)
			}
		})
	}
}

func writeAuthority(t *testing.T, folder string, c kafkatest.Certificate) string {
	file := filepath.Join(folder, "root.crt")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(c.Cert), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// logsIn reports whether psql begins a login at a server with the certificate. The server hangs up then, so the
// error is never nil.
func logsIn(t *testing.T, c kafkatest.Certificate, parameters string) (bool, error) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	begun := make(chan bool, 1)
	go func() {
		defer close(begun)
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		_, _ = io.CopyN(io.Discard, conn, 8) // the request for TLS
		_, _ = io.WriteString(conn, "S")
		n, _ := tls.Server(conn, &tls.Config{Certificates: c.Config.Certificates}).Read(make([]byte, 1))
		begun <- n > 0
	}()
	db, err := open(fmt.Sprintf("postgres://%s/likes?gssencmode=disable&%s", l.Addr(), parameters), true)
	if err == nil {
		_, err = db.run(t.Context(), "SELECT 1;\n")
	}
	l.Close()
	return <-begun, err
}
