package sink

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// obeyed has the parameters that the driver obeys at least as strictly as libpq, by their variables.
var obeyed = map[string]string{
	"PGHOST": "host", "PGPORT": "port", "PGDATABASE": "dbname",
	"PGUSER": "user", "PGPASSWORD": "password", "PGPASSFILE": "passfile",
	"PGOPTIONS": "options", "PGAPPNAME": "application_name", "PGCLIENTENCODING": "client_encoding",
	"PGCONNECT_TIMEOUT": "connect_timeout", "PGTARGETSESSIONATTRS": "target_session_attrs",
	"PGSSLMODE": "sslmode", "PGSSLROOTCERT": "sslrootcert", "PGSSLCERT": "sslcert", "PGSSLKEY": "sslkey",
	"PGCHANNELBINDING": "channel_binding", "PGGSSENCMODE": "gssencmode",
}

var (
	// unheededVariables are the other variables that concern a connection, in libpq up to version 18.
	unheededVariables = strings.Fields(`PGHOSTADDR PGSERVICE PGLOADBALANCEHOSTS PGREQUIRESSL PGREQUIREAUTH PGREQUIREPEER
		PGKRBSRVNAME PGGSSLIB PGGSSDELEGATION PGMINPROTOCOLVERSION PGMAXPROTOCOLVERSION PGOAUTHCAFILE
		PGSSLNEGOTIATION PGSSLCOMPRESSION PGSSLCERTMODE PGSSLCRL PGSSLCRLDIR PGSSLSNI
		PGSSLMINPROTOCOLVERSION PGSSLMAXPROTOCOLVERSION`)

	// needless are the parameters that detect a dead connection, which the time limit of each transaction does too, and
	// one that the program's own name replaces.
	needless = strings.Fields(`keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout
		fallback_application_name`)

	// homeFiles are the defaults of parameters.
	homeFiles = map[string]string{
		"passfile": ".pgpass", "sslrootcert": ".postgresql/root.crt", "sslcrl": ".postgresql/root.crl",
		"sslcert": ".postgresql/postgresql.crt", "sslkey": ".postgresql/postgresql.key",
	}
)

// libpqSettings is what psql would take from the URL, the environment and the home folder.
type libpqSettings struct {
	connection
	values  map[string]string // by parameter; the URL's place overrides some variables, and is not in here
	home    string
	homeErr error
}

func (c *connection) settings() *libpqSettings {
	s := &libpqSettings{connection: *c, values: make(map[string]string)}
	for _, variable := range slices.Concat(os.Environ(), c.environ()) {
		if name, value, _ := strings.Cut(variable, "="); obeyed[name] != "" {
			s.values[obeyed[name]] = value
		}
	}
	for _, parameter := range slices.Concat(c.parameters, c.protect.parameters()) {
		name, value, _ := strings.Cut(parameter, "=")
		s.values[decode(name)] = decode(value)
	}
	s.home, s.homeErr = homeFolder()
	for name, file := range homeFiles {
		if path := filepath.Join(s.home, file); s.homeErr == nil && s.values[name] == "" && exists(path) {
			s.values[name] = path
		}
	}
	return s
}

// driverURL returns the URL for pgx, with what that would not find by itself. It has the password.
func (s *libpqSettings) driverURL() string {
	c := s.connection
	c.parameters = slices.DeleteFunc(slices.Clone(c.parameters), func(parameter string) bool {
		name, _, _ := strings.Cut(parameter, "=")
		return slices.Contains(needless, name)
	})
	c.protect.asked = maps.Clone(c.protect.asked)
	delete(c.protect.asked, "gssencmode") // prefer is libpq's default, and pgx never has a ticket of Kerberos
	for _, name := range []string{"password", "connect_timeout", "passfile", "sslrootcert", "sslcert", "sslkey"} {
		if value := s.values[name]; value != "" {
			c.parameters = append(c.parameters, name+"="+encode(value))
		}
	}
	c.parameters = append(c.parameters, "fallback_application_name=counter-sql", "gssencmode=disable")
	return c.url()
}

// check returns an error that names a setting which the driver is not known to obey, and what to do.
func (s *libpqSettings) check(db *database) error {
	refuse := func(cause, remedy string) error {
		return &databaseError{message: "cannot connect because of " + db.withoutSecrets(cause) + ": " + remedy}
	}
	remove := "remove it if you can do without it, or " + db.psqlRemedy()
	known := slices.AppendSeq(slices.Clone(needless), maps.Values(obeyed))
	for _, name := range slices.Sorted(maps.Keys(s.values)) {
		switch value := s.values[name]; {
		case name == "sslcrl":
			return refuse(fmt.Sprintf("the revocation list %q", value), remove)
		case !slices.Contains(known, name), name == "gssencmode" && value != "disable" && value != "prefer",
			name == "client_encoding" && value == "auto":
			return refuse(fmt.Sprintf("the parameter %q", name), remove)
		}
	}
	switch {
	case runtime.GOOS == "windows":
		return refuse("Windows", db.psqlRemedy())
	case s.homeErr != nil && !errors.Is(s.homeErr, os.ErrNotExist):
		return refuse("an unknown home folder", "set HOME, or "+db.psqlRemedy())
	case s.values["sslcert"] != "" && !isPrivate(s.values["sslkey"]):
		return refuse("a client's key that is missing, or open to others", keyRemedy) // psql would refuse it too
	}
	for _, name := range unheededVariables {
		if os.Getenv(name) != "" {
			return refuse("the variable "+name, remove)
		}
	}
	return nil
}

// isPrivate applies libpq's rule for a key: only if it belongs to root may its group read it.
func isPrivate(file string) bool {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	forbidden := os.FileMode(0o077)
	if belongsToRoot(info) {
		forbidden = 0o037
	}
	return info.Mode()&forbidden == 0
}
