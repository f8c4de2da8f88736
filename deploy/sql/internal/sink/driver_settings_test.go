package sink

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

// These are the ways in which an attempt to connect can end.
const (
	byDriver = "by the driver"
	byPsql   = "by psql"
	refused  = "refused"
	stricter = "refused, although psql passes over the authorities"
)

// comparison is a server with TLS. The test's working folder has the clients' files.
type comparison struct {
	*server
	t                   *testing.T
	root, middle, usual *certificate
	files               map[string]string
}

func newComparison(t *testing.T) *comparison {
	race.SkipShort(t)
	c := &comparison{server: newServer(t), t: t, root: issue(t, nil, "root", asAuthority)}
	c.middle = issue(t, c.root, "middle", asAuthority)
	c.usual = issue(t, c.root, "localhost", nil)
	c.sql(`CREATE ROLE ann SUPERUSER LOGIN PASSWORD 'p@ss/w+rd'; CREATE ROLE holder SUPERUSER LOGIN;
CREATE ROLE trusted SUPERUSER LOGIN; CREATE ROLE unencrypted SUPERUSER LOGIN;`)
	c.write("data/root.crt", c.root.text())
	c.write("data/pg_hba.conf", `local all all trust
host all ann all scram-sha-256
hostssl all holder all cert
hostssl all trusted all trust
hostnossl all unencrypted all trust
`)
	c.port = freePort(t)
	holder := issue(t, c.root, "holder", nil)
	c.files = map[string]string{
		"right": c.root.text(), "wrong": issue(t, nil, "other", asAuthority).text(), "junk": "no certificate",
		"middle": c.middle.text(), "both": c.middle.text() + c.root.text(),
		"revoked": c.root.revoke(t, c.usual), "unrevoked": c.root.revoke(t, holder),
		"cert": holder.text(), "key": holder.keyText(), "open-key": holder.keyText(),
		"passwords": "localhost:*:*:ann:p@ss/w+rd\n", "open-passwords": "*:*:*:*:p@ss/w+rd\n",
		"services": "[lax]\nsslmode=require\n[strict]\nsslrootcert=right\nsslcrl=revoked\n", "empty": "",
	}
	t.Chdir(t.TempDir())
	for name, text := range c.files {
		writeFile(t, ".", name, text)
		if strings.HasPrefix(name, "open-") {
			os.Chmod(name, 0o644)
		}
	}
	c.serve(c.usual, "")
	return c
}

func (c *comparison) serve(own *certificate, options string) {
	c.write("data/server.crt", own.text())
	c.write("data/server.key", own.keyText())
	c.restart("-c listen_addresses=127.0.0.1 -c ssl=on -c ssl_ca_file=root.crt " + options)
}

// compare checks that a transaction gets the session that psql gets, or that both fail, and returns which way it took.
// It passes --psql if an error says so.
// In the URL, ANN stands for a whole one with a login. The settings are parameters, variables and files in the home
// folder, as in "sslmode=require PGUSER=ann .pgpass=passwords".
func (c *comparison) compare(url, settings string) (way string) {
	c.t.Run(url+" "+settings, func(t *testing.T) {
		home := t.TempDir()
		t.Setenv("HOME", home)
		url = strings.Replace(url, "ANN", "postgres://ann:p%40ss%2Fw+rd@localhost:$P/postgres?", 1)
		for setting := range strings.FieldsSeq(strings.ReplaceAll(settings, "$P", c.port)) {
			switch name, value, _ := strings.Cut(setting, "="); {
			case name[0] == '.':
				writeFile(t, home, name, c.files[value])
			case name == strings.ToUpper(name):
				t.Setenv(name, value)
			default:
				url += "&" + setting
			}
		}
		url = strings.ReplaceAll(url, "$P", c.port)
		psql, err := open(url, true)
		if err != nil {
			t.Fatal(err)
		}
		psql.client = append(psql.client, "--no-password") // or it would ask at the terminal
		const session = `SELECT concat_ws(' ', user, current_database(), current_setting('work_mem'), ssl, client_dn)
FROM pg_stat_ssl WHERE pid = pg_backend_pid();`
		want, wantErr := psql.run(t.Context(), session)
		var got []row
		db, err := open(url, false)
		if err == nil {
			defer db.disconnect()
			got, err = db.transact(t.Context(), unwatched(), verbatim(session))
		}
		advised := err != nil && strings.Contains(err.Error(), "--psql")
		if advised {
			got, err = psql.transact(t.Context(), unwatched(), verbatim(session))
		}
		switch {
		case err != nil && wantErr == nil && strings.Contains(err.Error(), "file in sslrootcert"):
			way = stricter
		case (err == nil) != (wantErr == nil) || err == nil && got[0][0] != want[0][0]:
			t.Errorf("got %q and the error %v, but psql gets %q and %v", got, err, want, wantErr)
		case isOutage(err) && !isOutage(wantErr):
			t.Errorf("%v is taken for an outage", err)
		case err != nil:
			way = refused
		case advised:
			way = byPsql
		default:
			way = byDriver
		}
	})
	return way
}

func (c *comparison) expect(want, url string, cases ...string) {
	c.Helper()
	for _, settings := range cases {
		if got := c.compare(url, settings); got != want && got != "" {
			c.Errorf("%s %s: %s, want %s", url, settings, got, want)
		}
	}
}

func TestFormsAsInPsql(t *testing.T) {
	c := newComparison(t)
	for _, url := range []string{
		`"ANN"`,
		"postgresql+psycopg://ann:p%40ss%2Fw+rd@localhost:$P/postgres",
		"jdbc:postgresql://localhost:$P/postgres?user=ann&password=p%40ss%2Fw+rd",
		"host=localhost port=$P user=ann password='p@ss/w+rd' dbname=postgres",
		"postgres://trusted@127.0.0.1:" + freePort(t) + ",localhost:$P/postgres?target_session_attrs=read-write",
		"postgres://likes@" + encode(c.dir) + ":$P/postgres?sslmode=verify-full",
	} {
		c.expect(byDriver, url, "")
	}
	c.expect(byDriver, "postgres://", "PGHOST=localhost PGPORT=$P PGUSER=ann PGPASSWORD=p@ss/w+rd PGDATABASE=postgres")
	c.expect(byDriver, "ANN", "pgbouncer=true connection_limit=1 schema=public", "PGPASSWORD=wrong", "user=unencrypted",
		"options=-c%20work_mem%3D1MB", "PGOPTIONS=-cwork_mem=1MB", "channel_binding=require", "dbname=template1",
		"application_name=a connect_timeout=30", "PGDATA=data PGBOUNCER_PORT=1 PGTZ=UTC", "OPENSSL_CONF=empty", "KRB5CCNAME=missing",
		"PGID=1000 PGADMIN=a", "gssencmode=prefer", "PGGSSENCMODE=prefer", "fallback_application_name=a",
		"keepalives=1 keepalives_idle=30 keepalives_interval=10 keepalives_count=5 tcp_user_timeout=9000",

		"user=holder sslcert=cert sslkey=key", "user=holder PGSSLCERT=cert PGSSLKEY=key",
		"user=holder .postgresql/postgresql.crt=cert .postgresql/postgresql.key=key")
	c.expect(byPsql, "ANN", "service=lax PGSERVICEFILE=services", "PGSERVICE=lax .pg_service.conf=services",
		"PGREQUIRESSL=1", "hostaddr=127.0.0.1", "client_encoding=auto",
		"ssl=true sslrootcert=right sslcrl=unrevoked", "ssl=true sslrootcert=right .postgresql/root.crl=unrevoked")
	c.expect(refused, "ANN", "password=wrong", "unknown=1", "sslmode=verify_full", "gssencmode=require",
		"target_session_attrs=standby", "user=trusted channel_binding=require", "sslmode=disable PGCHANNELBINDING=require",
		"user=unencrypted PGREQUIRESSL=1", "user=holder", "user=holder sslcert=cert sslkey=open-key",
		"sslmode=require .postgresql/postgresql.crt=cert", "sslmode=require service=strict PGSERVICEFILE=services",
		"ssl=true sslrootcert=right sslcrl=revoked", "ssl=true sslrootcert=right PGSSLCRL=revoked",
		"ssl=true sslrootcert=right .postgresql/root.crl=revoked")

	const bare = "postgres://ann@localhost:$P/postgres?"
	c.expect(byDriver, bare, "passfile=passwords", "PGPASSFILE=passwords", ".pgpass=passwords")
	c.expect(refused, bare, "", "passfile=open-passwords")
}

func TestAuthoritiesAsInPsql(t *testing.T) {
	c := newComparison(t)
	lax := []string{ // psql connects without a check of the certificate
		"sslrootcert=wrong", "sslrootcert=missing", "sslrootcert=junk", "sslmode=require sslrootcert=missing",
		"sslmode=prefer sslrootcert=wrong", "sslmode=prefer sslrootcert=missing", "sslmode=prefer sslrootcert=junk",
	}
	modes := []string{"", "ssl=true", "PGSSLMODE=verify-full"}
	for _, mode := range levels["sslmode"] {
		modes = append(modes, "sslmode="+mode)
	}
	for _, mode := range modes {
		for _, place := range []string{" sslrootcert=", " PGSSLROOTCERT=", " .postgresql/root.crt="} {
			c.expect(byDriver, "ANN", mode+place+"right")
			c.expect(refused, "ANN", mode+place+"wrong user=trusted")
		}
		for _, other := range []string{"", "sslrootcert=wrong", "sslrootcert=missing", "sslrootcert=junk",
			"SSL_CERT_FILE=right", "sslrootcert=right host=127.0.0.1", "sslrootcert= PGSSLROOTCERT=right"} {
			settings := strings.TrimSpace(mode + " " + other)
			if got := c.compare("ANN", settings); (got == stricter) != slices.Contains(lax, settings) {
				t.Errorf("%s: %s", settings, got)
			}
		}
	}
	c.expect(byDriver, "ANN", "ssl=true SSL_CERT_FILE=right")
	c.expect(refused, "ANN", "ssl=true SSL_CERT_FILE=right .postgresql/root.crt=wrong", "sslrootcert=system")
}

func TestServersAsInPsql(t *testing.T) {
	c := newComparison(t)
	const verify = "sslmode=verify-full sslrootcert="
	c.serve(issue(t, c.root, "localhost", func(c *certificate) { c.DNSNames = nil }), "")
	c.expect(byPsql, "ANN", verify+"right")

	c.serve(issue(t, c.middle, "localhost", nil), "")
	c.expect(byDriver, "ANN", verify+"both")
	c.expect(refused, "ANN", verify+"middle", verify+"right")

	for _, flaw := range []func(*certificate){
		func(c *certificate) { c.NotAfter = time.Now().Add(-time.Hour) },
		func(c *certificate) { c.KeyUsage = x509.KeyUsageCRLSign },
		func(c *certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} },
	} {
		c.serve(issue(t, c.root, "localhost", flaw), "")
		c.expect(refused, "ANN", verify+"right")
	}

	weak := issue(t, nil, "weak", func(c *certificate) {
		asAuthority(c)
		c.key, _ = rsa.GenerateKey(rand.Reader, 1024)
	})
	c.serve(issue(t, weak, "localhost", nil), "")
	c.expect(refused, "ANN", verify+writeFile(t, ".", "weak", weak.text()))

	// Go lacks this cipher, which is no reason to go without TLS.
	c.serve(c.usual, "-c ssl_max_protocol_version=TLSv1.2 -c ssl_ciphers=ECDHE-ECDSA-AES256-SHA384")
	c.expect(byPsql, "ANN", "", "sslmode=require")

	c.serve(c.usual, "-c ssl=off")
	c.expect(byDriver, "ANN", "")
	c.expect(refused, "ANN", "sslmode=require", verify+"right")
}

// Without psql and HOME, the driver finds the account's authorities, and does not pass over its revocation list.
func TestDriverAlone(t *testing.T) {
	c, home, bin := newComparison(t), t.TempDir(), t.TempDir()
	os.Chmod(writeFile(t, bin, "getent", "#!/bin/sh\necho ann:x:7:7::"+home+":/bin/sh"), 0o700)
	t.Setenv("PATH", bin)
	t.Setenv("HOME", "")
	url := "postgres://trusted@localhost:" + c.port + "/postgres?ssl=true"
	for own, system := range map[string]string{"right": "wrong", "wrong": "right"} {
		writeFile(t, home, ".postgresql/root.crt", c.files[own])
		t.Setenv("SSL_CERT_FILE", system)
		if _, err := mustOpen(t, url).transact(t.Context(), unwatched(), nil); (err == nil) != (own == "right") {
			t.Errorf("with the %s authority: got the error %v", own, err)
		}
	}
	writeFile(t, home, ".postgresql/root.crl", c.files["revoked"])
	if _, err := open(url, false); err == nil || !strings.Contains(err.Error(), "install psql") {
		t.Errorf("with a revocation list: got %v, want a refusal", err)
	}
}

// Without --psql, the program never starts psql, and names each setting that it would ignore.
func TestRefusalsNameTheSetting(t *testing.T) {
	bin, home := t.TempDir(), t.TempDir()
	os.Chmod(writeFile(t, bin, "psql", "#!/bin/sh\n"), 0o700)
	t.Setenv("PATH", bin)
	t.Setenv("HOME", home)
	refuses := func(parameter, name string) {
		t.Helper()
		url := "postgres://localhost/likes?" + parameter // nothing connects
		if _, err := open(url, false); err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), "--psql") {
			t.Errorf("%s: got %v, want a refusal that names it and --psql", name, err)
		}
		if db, err := open(url, true); err != nil || db.driver != nil {
			t.Errorf("%s with --psql: got the error %v, or the driver", name, err)
		}
	}
	for _, parameter := range []string{"gssencmode=require", "require_auth=gss", "requirepeer=postgres", "service=a", "sslcrldir=a"} {
		name, _, _ := strings.Cut(parameter, "=")
		refuses(parameter, name)
	}
	t.Setenv("PGSSLMINPROTOCOLVERSION", "TLSv1.3")
	refuses("", "PGSSLMINPROTOCOLVERSION")
	writeFile(t, home, ".postgresql/root.crl", "")
	refuses("", "root.crl")
}
