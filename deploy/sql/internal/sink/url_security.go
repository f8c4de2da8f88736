package sink

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// levels has the values of libpq's protections, from the weakest to the strongest.
var levels = map[string][]string{
	"sslmode":         {"disable", "allow", "prefer", "require", "verify-ca", "verify-full"},
	"channel_binding": {"disable", "prefer", "require"},
	"gssencmode":      {"disable", "prefer", "require"},
}

// foreignProtections are parameters of JDBC and Prisma that psql cannot obey. It refuses all that it does not know,
// but its message may have to hide the name.
var foreignProtections = strings.Fields(`sslfactory sslfactoryarg sslhostnameverifier sslpasswordcallback socketfactory
	authenticationpluginclassname kerberosservername readonly sslaccept sslidentity`)

// swallowed matches a protection that a wrong separator has made a part of another value, as in ?a=b?sslmode=require.
var swallowed = regexp.MustCompile(`(?i)(^|[?&;,\s])(ssl\w*|channel_?binding|gssencmode|require_?(ssl|auth|peer))=`)

var errSwallowed = errors.New("DATABASE_URL has a security parameter inside another value, where it has no effect: " +
	"write postgres://host/database?a=b&sslmode=verify-full, or host=db dbname=likes sslmode=verify-full")

// protections gathers what the parameters of a URL ask for. psql would obey only the last of several.
type protections struct {
	asked map[string]string // by the names in levels
	ssl   bool              // the URL has ssl=true
}

// take notes a parameter, and reports whether it is one of the protections.
func (p *protections) take(name, value string) bool {
	value = strings.ToLower(value)
	switch strings.ToLower(name) {
	case "ssl":
		switch value {
		case "true", "1", "":
			p.ssl = true
		case "false", "0":
			p.raise("sslmode", "disable")
		default:
			p.take("sslmode", value)
		}
	case "sslmode":
		if value == "no-verify" {
			value = "require"
		}
		p.raise("sslmode", value)
	case "requiressl":
		if value == "0" {
			p.raise("sslmode", "prefer")
		} else {
			p.raise("sslmode", "require")
		}
	case "channel_binding", "channelbinding":
		p.raise("channel_binding", value)
	case "gssencmode":
		p.raise("gssencmode", value)
	default:
		return false
	}
	return true
}

// raise sets a protection, unless it is stronger already. An unknown value prevails, so that psql refuses it.
func (p *protections) raise(name, value string) {
	rank := func(value string) int {
		if i := slices.Index(levels[name], value); i >= 0 {
			return i
		}
		return len(levels[name])
	}
	if p.asked == nil {
		p.asked = make(map[string]string)
	}
	if old, found := p.asked[name]; !found || rank(value) > rank(old) {
		p.asked[name] = value
	}
}

// verifies reports whether the URL asks for a check of the certificate as JDBC and Node.js do, with ssl=true. Beside
// it, sslmode=require is the way to waive that.
func (p *protections) verifies() bool {
	mode := p.asked["sslmode"]
	return p.ssl && mode != "require" && mode != "verify-ca"
}

// systemAuthorities returns the file of the authorities that this machine trusts, unless psql has some of its own.
// Before version 16, psql cannot find that file.
func systemAuthorities() string {
	if os.Getenv("PGSSLROOTCERT") != "" || !lacksRootFile() {
		return ""
	}
	return systemBundle()
}

func systemBundle() string {
	if file := os.Getenv("SSL_CERT_FILE"); file != "" {
		return file // also if it is missing: the files below may trust more
	}
	for _, file := range []string{
		"/etc/ssl/certs/ca-certificates.crt", // Debian and Alpine
		"/etc/pki/tls/certs/ca-bundle.crt",   // Red Hat and Amazon Linux
		"/etc/ssl/cert.pem",                  // macOS
	} {
		if _, err := os.Stat(file); err == nil {
			return file
		}
	}
	return ""
}

// lacksRootFile reports whether psql is sure to find no ~/.postgresql/root.crt. A doubt must not widen the trust.
func lacksRootFile() bool {
	home, err := homeFolder()
	if err == nil {
		_, err = os.Stat(filepath.Join(home, ".postgresql", "root.crt"))
	}
	return errors.Is(err, os.ErrNotExist)
}

func homeFolder() (string, error) {
	if home, err := os.UserHomeDir(); err == nil {
		return home, nil
	}
	return accountHome()
}

// accountHome returns the folder that psql uses if HOME is not set, or [os.ErrNotExist] if the user has no account.
// Without cgo, os/user would miss the accounts that are not in /etc/passwd.
func accountHome() (string, error) {
	const notFound, homeField = 2, 5
	cmd := exec.CommandContext(context.Background(), "getent", "passwd", strconv.Itoa(os.Geteuid()))
	entry, err := cmd.Output()
	fields := strings.Split(string(entry), ":")
	switch {
	case cmd.ProcessState.ExitCode() == notFound:
		return "", os.ErrNotExist
	case err != nil || len(fields) <= homeField:
		return "", errors.New("getent cannot read the user's account")
	}
	return fields[homeField], nil
}

// parameters returns the protections as psql's parameters.
func (p *protections) parameters() []string {
	if p.verifies() {
		p.raise("sslmode", "verify-full")
	}
	var list []string
	for name, value := range p.asked {
		list = append(list, name+"="+encode(value))
	}
	slices.Sort(list)
	return list
}

var (
	// asksForSecrecy matches the drivers and parameters that encrypt a file, or guard it with a login.
	asksForSecrecy = regexp.MustCompile(`(?i)key\b|cipher|crypt|passw|passphrase|pwd|auth|token`)
	// asksForLimits matches the parameters that forbid writing, or set the permissions of a new file.
	asksForLimits = regexp.MustCompile(`(?i)\b(mode=ro\b|open_mode=1\b|access_mode=read_only|modeof=|` +
		`(_|duckdb\.)?(read_?only|query_only|immutable)[=(](1|true|on|yes))`)
)

// checkSecrecy refuses the driver or the parameters of a file's URL if they ask for what the clients would ignore.
func checkSecrecy(text string) error {
	if word := asksForSecrecy.FindString(text); word != "" {
		return fmt.Errorf("DATABASE_URL asks for encryption or a login (%s), but the file would have neither: "+
			"name a plain file, or use PostgreSQL", word)
	}
	return nil
}

// checkLimits refuses the parameters of a file's URL if they ask for limits, which would not reach the client.
func checkLimits(parameters string) error {
	if found := asksForLimits.FindString(parameters); found != "" {
		return fmt.Errorf("DATABASE_URL has %s, which counter-sql cannot obey: remove that parameter", found)
	}
	return nil
}
