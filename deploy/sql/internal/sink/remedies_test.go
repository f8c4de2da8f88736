package sink

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// alone connects as in the image, without psql. The parameters override those of a login that works.
func (c *comparison) alone(parameters string) error {
	defer c.Setenv("PATH", os.Getenv("PATH"))
	c.Setenv("PATH", c.TempDir())
	c.Setenv("HOME", c.TempDir())
	db, err := open("postgres://trusted@localhost:"+c.port+"/postgres?"+parameters, false)
	if err != nil {
		return err
	}
	defer db.disconnect()
	_, err = db.transact(c.Context(), unwatched(), nil)
	return err
}

func (c *comparison) refuses(parameters, remedy string) {
	c.Helper()
	if err := c.alone(parameters); !strings.Contains(fmt.Sprint(err), remedy) {
		c.Errorf("%s: got %v, want the remedy %q", parameters, err, remedy)
	}
}

func (c *comparison) accepts(parameters string) {
	c.Helper()
	if err := c.alone(parameters); err != nil {
		c.Errorf("%s: %v", parameters, err)
	}
}

func TestRemediesInTheURL(t *testing.T) {
	c := newComparison(t)
	const holder, verify = "user=holder&sslcert=cert&sslkey=", "sslmode=verify-full&sslrootcert="
	for _, tc := range []struct{ mistake, remedy, corrected string }{
		{onlyPsql, "remove it", ""},
		{verify + "right&sslcrl=unrevoked", "remove it", verify + "right"},
		{"sslmode=verify_full", "correct DATABASE_URL", verify + "right"},
		{"host=" + t.TempDir(), "correct the host", ""},
		{"dbname=missing", "name another", ""},
		{"user=missing", "name a user", ""},
		{"user=ann&passfile=open-passwords", "password in DATABASE_URL", "user=ann&password=p%40ss%2Fw+rd"},
		{"user=holder", "sslcert and sslkey", holder + "key"},
		{holder + "missing", "key in sslkey", holder + "key"},
		{holder + "junk", "key in sslkey", holder + "key"},
		{holder + "open-key", "mode 600", holder + "key"},
		{holder + "key&sslcert=junk", "certificate in sslcert", holder + "key"},
		{verify, "file in sslrootcert", verify + "right"},
		{verify + "missing", "file in sslrootcert", verify + "right"},
		{verify + "junk", "file in sslrootcert", verify + "right"},
		{"sslrootcert=wrong", "file in sslrootcert", "sslrootcert=right"},
		{verify + "right&host=127.0.0.1", "name a host", verify + "right"},
	} {
		c.refuses(tc.mistake, tc.remedy)
		c.accepts(tc.corrected)
	}
}

func TestRemediesInTheServer(t *testing.T) {
	c := newComparison(t)
	c.sql("ALTER ROLE trusted NOSUPERUSER; REVOKE CONNECT ON DATABASE postgres FROM PUBLIC;")
	c.refuses("", "grant the role CONNECT")
	c.sql("GRANT CONNECT ON DATABASE postgres TO trusted;")
	c.accepts("")

	c.serve(c.usual, "-c ssl=off")
	c.refuses("user=unencrypted&sslmode=require", "sslmode=disable")
	c.accepts("user=unencrypted&sslmode=disable")

	c.serve(issue(t, c.root, "localhost", func(c *certificate) { c.NotAfter = time.Now().Add(-time.Hour) }), "")
	c.refuses("sslrootcert=right&sslmode=verify-ca", "valid certificate")

	c.serve(issue(t, c.root, "localhost", func(c *certificate) { c.DNSNames = nil }), "")
	c.refuses("sslrootcert=right&sslmode=verify-full", "sslmode=verify-ca")
	c.accepts("sslrootcert=right&sslmode=verify-ca")

	c.serve(c.usual, "-c ssl_max_protocol_version=TLSv1.2 -c ssl_ciphers=ECDHE-ECDSA-AES256-SHA384")
	c.refuses("", "install psql")
	c.expect(byPsql, "ANN", "")
}

// Kubernetes mounts a Secret's key as a link to a file of root.
func TestModesOfAKeyAsInPsql(t *testing.T) {
	c := newComparison(t)
	if err := os.Symlink("key", "link"); err != nil {
		t.Fatal(err)
	}
	const login = "user=holder&sslcert=cert&sslkey=link"
	for _, ofRoot := range []bool{os.Getuid() == 0, false} {
		for mode, accepted := range map[os.FileMode]bool{0o400: true, 0o440: ofRoot, 0o640: ofRoot, 0o660: false, 0o444: false} {
			if err := os.Chmod("key", mode); err != nil {
				t.Fatal(err)
			}
			if accepted {
				c.accepts(login)
				c.expect(byDriver, "ANN", login)
			} else {
				c.refuses(login, "defaultMode: 0440")
				c.expect(refused, "ANN", login)
			}
		}
		c.own("key")
	}
}
