package sink

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// opensslFiles are the places of the system's openssl.cnf, which psql obeys and the driver cannot.
var opensslFiles = []string{
	"/etc/ssl/openssl.cnf", "/usr/lib/ssl/openssl.cnf", // Debian, SUSE and Alpine
	"/etc/pki/tls/openssl.cnf",                                                        // Red Hat and Amazon Linux
	"/opt/homebrew/etc/openssl@3/openssl.cnf", "/usr/local/etc/openssl@3/openssl.cnf", // Homebrew
}

var (
	opensslInclude = regexp.MustCompile(`^\.include[\s=]+["']?([^"']+)`)

	// opensslRule matches a line that chooses versions, algorithms or checks, in whatever section.
	opensslRule = regexp.MustCompile(`(?i)^([^=]*[.:])?((Min|Max)?Protocol|Cipher(String|suites)|Groups|Curves|` +
		`(Client)?SignatureAlgorithms|Verify(Mode|CA\w+)|default_properties|fips(_mode)?)\s*=`)

	// usualRule matches the rules that Debian and Ubuntu come with, and weaker ones. The driver keeps them anyway.
	usualRule = regexp.MustCompile(`(?i)(MinProtocol\s*=\s*(None|D?TLSv1(\.[12])?)|` +
		`CipherString\s*=\s*DEFAULT(:?@SECLEVEL=[012])?)$`)
)

// restrictingFile returns a file of OpenSSL's settings that may forbid what the driver allows, or "". It looks at the
// given files, and at those that they include.
func restrictingFile(files []string) string {
	files = slices.Clone(files)
	for i := 0; i < len(files); i++ {
		if slices.Contains(files[:i], files[i]) {
			continue
		}
		text, _ := os.ReadFile(files[i]) // psql cannot read more than this program
		for line := range strings.Lines(strings.TrimPrefix(string(text), "\uFEFF")) {
			line, _, _ = strings.Cut(line, "#")
			line = strings.TrimSpace(line)
			include := opensslInclude.FindStringSubmatch(line)
			switch {
			case opensslRule.MatchString(line) && !usualRule.MatchString(line):
				return files[i]
			case include == nil:
			case !filepath.IsAbs(include[1]) || strings.Contains(include[1], "$"):
				return files[i] // only OpenSSL knows which file that is
			default:
				inFolder, _ := filepath.Glob(filepath.Join(include[1], "*.c*nf"))
				files = slices.Concat(files, include[1:], inFolder)
			}
		}
	}
	return ""
}
