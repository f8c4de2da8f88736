package sink

import (
	"strings"
	"testing"
)

func TestRestrictingFile(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir, "strict/a.cnf", "MinProtocol = TLSv1.3")
	writeFile(t, dir, "usual/a.conf", "MinProtocol = TLSv1.2")
	for text, want := range map[string]bool{
		"":                        false,
		"# MinProtocol = TLSv1.3": false,
		"[req]\ndefault_bits = 4096\n# .include fipsmodule.cnf":          false,
		"MinProtocol = TLSv1.2\r\nCipherString = DEFAULT@SECLEVEL=2\r\n": false,
		"CipherString = DEFAULT:@SECLEVEL=2 # Ubuntu":                    false,
		".include DIR/usual\n.include DIR/missing":                       false,
		".include DIR/openssl.cnf":                                       false,

		"\tminprotocol=TLSv1.3\r\n":             true,
		"TLS.MinProtocol = TLSv1.3":             true,
		"\uFEFFtls::Groups = P-384":             true,
		"CipherString = DEFAULT@SECLEVEL=3":     true,
		"CipherString = DEFAULT:!SHA1":          true,
		"Ciphersuites = TLS_AES_256_GCM_SHA384": true,
		"default_properties = fips=yes":         true,
		".include = DIR/strict/a.cnf":           true,
		"\uFEFF.include 'DIR/strict'":           true,
		".include fipsmodule.cnf":               true,
		".include DIR/$ENV::POLICY":             true,
	} {
		file := writeFile(t, dir, "openssl.cnf", strings.ReplaceAll(text, "DIR", dir))
		if got := restrictingFile([]string{file}); (got != "") != want {
			t.Errorf("%q: got %q, want a file: %t", text, got, want)
		}
	}
}

func TestHardenedOpenSSL(t *testing.T) {
	c := newComparison(t)
	file := writeFile(t, t.TempDir(), "openssl.cnf",
		"openssl_conf = a\n[a]\nssl_conf = b\n[b]\nsystem_default = c\n[c]\nCipherString = AES256\n")
	opensslFiles = []string{file}
	t.Cleanup(func() { opensslFiles = nil })
	c.expect(byPsql, "ANN", "", "sslmode=require", "sslmode=allow user=trusted")
	c.expect(byDriver, "ANN", "sslmode=disable", "host="+c.dir)

	c.serve(c.usual, "-c ssl=off")
	c.expect(byDriver, "ANN", "")

	c.serve(c.usual, "-c ssl_max_protocol_version=TLSv1.2 -c ssl_ciphers=ECDHE-ECDSA-AES128-GCM-SHA256")
	db := mustOpen(t, "postgres://trusted@localhost:"+c.port+"/postgres?sslmode=require")
	defer db.disconnect()
	db.env = append(db.env, "OPENSSL_CONF="+file) // for psql alone, as if it were the system's
	if _, err := db.transact(t.Context(), unwatched(), nil); err == nil || !strings.Contains(err.Error(), "SSL error") {
		t.Errorf("with a forbidden cipher: got %v, want the refusal of psql", err)
	}
	t.Setenv("PATH", t.TempDir())
	mustTransact(t, db, "SELECT 'without psql';")
}
