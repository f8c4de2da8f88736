package sink

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// keywords are the usual parameters of libpq. Others reach psql too, which knows those of its version.
var keywords = strings.Fields(`host hostaddr port dbname user password passfile service options application_name
	connect_timeout client_encoding target_session_attrs channel_binding sslmode sslcert sslkey sslrootcert
	sslpassword sslcertmode sslcrl sslcrldir sslsni sslnegotiation ssl_min_protocol_version ssl_max_protocol_version
	requiressl requirepeer require_auth gssencmode krbsrvname gsslib gssdelegation
	keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout`)

// driverParameters tune the pools and sessions of other tools, and psql would refuse them. None concerns security.
var driverParameters = strings.Fields(`pgbouncer connection_limit pool_timeout socket_timeout statement_cache_size
	prepared_statement_cache_size prepared_statements preparethreshold pool pool_size pool_max_conns pool_min_conns
	supa serverversion charset encoding timezone applicationname`)

var (
	hostAndPort  = regexp.MustCompile(`^(\[[^\]@]+\]|@?[^@:\[]*)(:\d*)?$`) // an abstract socket begins with @
	keywordPair  = regexp.MustCompile(`^(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|[^'\\\s])(?:\\.|[^\\\s])*)|$)\s*`)
	escaped      = regexp.MustCompile(`\\(.)`)
	passwordWord = regexp.MustCompile(`(?i)password|pwd`)
)

var errEncoding = errors.New("DATABASE_URL has a malformed host, port, parameter or percent sign: " +
	"in a user's name or a password, write @ as %40, / as %2F, & as %26 and % as %25")

// connection says how to reach a PostgreSQL database.
type connection struct {
	place      string   // the URL between its scheme and its parameters, without the password
	parameters []string // name=value each, encoded
	password   string
	schema     string
	protect    protections

	afterPassword  bool // the password was one of the parameters so far
	mayQuoteSecret bool // as in database
}

// parsePostgresURL reads what follows the scheme. It splits the URL as psql does: net/url refuses some that psql takes,
// such as those with a socket's folder as the host.
func parsePostgresURL(text string) (*database, error) {
	if _, err := url.PathUnescape(text); err != nil || strings.Contains(text, "%00") {
		return nil, errEncoding
	}
	var c connection
	rest := text
	if at := strings.IndexAny(text, "@/"); at >= 0 && text[at] == '@' {
		if swallowed.MatchString(text[:at]) { // as in host?sslmode=require&user=ann@example
			return nil, errSwallowed
		}
		user, password, _ := strings.Cut(text[:at], ":")
		c.place = user + "@"
		c.password = decode(password)
		rest = text[at+1:]
	}
	// A further @ may belong to a name, or be the true end of a password.
	c.mayQuoteSecret = strings.Contains(rest, "@") && strings.Contains(text, ":")

	place, query, _ := strings.Cut(rest, "?")
	if swallowed.MatchString(place) {
		return nil, errSwallowed
	}
	c.place += place
	hosts, _, _ := strings.Cut(place, "/")
	for host := range strings.SplitSeq(hosts, ",") {
		if !hostAndPort.MatchString(host) {
			return nil, errEncoding
		}
	}
	for parameter := range strings.FieldsFuncSeq(query, func(r rune) bool { return r == '&' }) {
		name, value, complete := strings.Cut(parameter, "=")
		if !complete {
			return nil, errEncoding
		}
		if err := c.set(decode(name), decode(value)); err != nil {
			return nil, err
		}
	}
	return postgres(c), nil
}

// hasKeywords reports whether text has libpq's other notation, as in "host=db dbname=likes".
func hasKeywords(text string) bool {
	name, _, found := strings.Cut(text, "=")
	if !found || !slices.Contains(keywords, strings.TrimSpace(name)) {
		return false
	}
	severalPairs := strings.Count(text, "=") > 1 && strings.Contains(text, " ")
	return severalPairs || !isClearlyPath(text) // such as user=ann/likes.db
}

func parseKeywords(text string) (*database, error) {
	c := connection{place: "/"}
	for text != "" {
		pair := keywordPair.FindStringSubmatch(text)
		if pair == nil {
			return nil, errors.New("DATABASE_URL is not a list of keyword=value: put a value with spaces into single quotes")
		}
		name, quoted, bare := pair[1], pair[2], pair[3]
		if name != "password" && strings.Contains(bare, ";") {
			return nil, errors.New("DATABASE_URL has semicolons between its keywords: separate them with spaces")
		}
		if err := c.set(name, escaped.ReplaceAllString(quoted+bare, "$1")); err != nil {
			return nil, err
		}
		text = text[len(pair[0]):]
	}
	return postgres(c), nil
}

// set takes a parameter, and translates those of other tools.
func (c *connection) set(name, value string) error {
	switch {
	case swallowed.MatchString(value):
		return errSwallowed
	case slices.Contains(foreignProtections, strings.ToLower(name)):
		return fmt.Errorf("DATABASE_URL has the parameter %s, which counter-sql cannot obey: "+
			"replace it with PostgreSQL's own, such as sslmode and sslrootcert", name)
	case c.protect.take(name, value):
	case name == "password":
		if value != "" {
			c.password = value
		}
		c.afterPassword = true
	case name == "schema": // Prisma's has one name, letter for letter
		c.schema = `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
	case name == "currentSchema" || name == "search_path":
		c.schema = value
	case name == "requireAuth":
		return c.set("require_auth", value)
	case name == "sslNegotiation":
		return c.set("sslnegotiation", value)
	case slices.Contains(driverParameters, strings.ToLower(name)):
	default:
		if c.afterPassword && !slices.Contains(keywords, name) {
			c.mayQuoteSecret = true // it may be the rest of the password
		}
		if name == "sslrootcert" && value == "system" {
			c.protect.raise("sslmode", "verify-full") // before version 16, psql would find no such file, and go on
		}
		c.parameters = append(c.parameters, encode(name)+"="+encode(value))
	}
	return nil
}

// url returns the URL for psql.
func (c *connection) url() string {
	parameters := slices.Concat(c.parameters, c.protect.parameters())
	if len(parameters) == 0 {
		return "postgres://" + c.place
	}
	return "postgres://" + c.place + "?" + strings.Join(parameters, "&")
}

// decode decodes a part of a URL whose percent signs were checked.
func decode(part string) string {
	decoded, _ := url.PathUnescape(part)
	return decoded
}

func encode(part string) string { return strings.ReplaceAll(url.QueryEscape(part), "+", "%20") }
