package sink

import (
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

const keyRemedy = "name an unencrypted key in sslkey that belongs to this user with mode 600, or to root and this " +
	"user's group with mode 640 or 440; for a Secret of Kubernetes, set defaultMode: 0440 and fsGroup: 10001"

// loginRemedies has what helps if the server refuses a login, by its SQLSTATE.
var loginRemedies = map[string]string{
	"28P01": "give the user's password in DATABASE_URL or PGPASSWORD",
	"28000": "name a user that may log in, with sslcert and sslkey if it needs them, and admit it in pg_hba.conf",
	"3D000": "create the database, or name another one in DATABASE_URL",
	"42501": "grant the role CONNECT on the database",
}

// installRemedy says how to get a database's client. Nothing can be installed in the program's own image.
func installRemedy(client string) string {
	return "install " + client + " (for a container, build the image in docs/reference/sql.md#an-image-with-a-client)"
}

// psqlRemedy says how to connect through psql instead of pgx.
func (db *database) psqlRemedy() string {
	if db.hasClient() {
		return "pass --psql"
	}
	return installRemedy("psql") + " and pass --psql"
}

// withRemedy describes a failure of pgx. If that could not connect, it adds what helps at the last address.
func (db *database) withRemedy(err error) error {
	attempts := attemptsOf(err)
	last := addressOf(attempts[len(attempts)-1])
	for _, attempt := range attempts {
		failure, is := errors.AsType[*pgconn.ConnectionError](attempt)
		if !is || failure.Info.Address != last {
			continue
		}
		if remedy := db.remedy(failure); remedy != "" {
			return fmt.Errorf("%w: %s", db.driverError(err), remedy)
		}
	}
	return db.driverError(err)
}

// remedy returns what helps against a failure to connect, or "".
func (db *database) remedy(e *pgconn.ConnectionError) string {
	if answer, is := errors.AsType[*pgconn.PgError](e); is {
		return loginRemedies[answer.Code]
	}
	switch {
	case e.Phase == "input":
		return "correct DATABASE_URL, as in postgres://user:password@host:5432/database?sslmode=verify-full"
	case e.Phase == "resolve", e.Phase == "dial":
		return "start the server, or correct the host and the port; in a container, localhost is the container itself"
	case isDriverOutage(e), e.Phase == "target":
		return ""
	case e.Phase == "ssl-request":
		return "set ssl=on in the server, or use sslmode=disable if you trust the network"
	}
	if remedy := db.certificateRemedy(e); remedy != "" {
		return remedy
	}
	return "make the server offer TLS 1.2 or later with a valid certificate, and a login with scram-sha-256; " +
		"for Kerberos or a rare cipher, " + db.psqlRemedy()
}

// certificateRemedy returns what helps if a certificate or a key has caused the failure, or "".
func (db *database) certificateRemedy(e *pgconn.ConnectionError) string {
	_, misnamed := errors.AsType[x509.HostnameError](e)
	_, unknown := errors.AsType[x509.UnknownAuthorityError](e)
	text := e.Err.Error() // pgx has no types for the errors of its files
	switch {
	case misnamed:
		return "name a host that is a subject alternative name of the server's certificate, " +
			"or use sslmode=verify-ca if the authority is your own; if the certificate has no such names, " + db.psqlRemedy()
	case unknown, strings.Contains(text, "sslrootcert"), strings.Contains(text, " CA "):
		return "name a readable file in sslrootcert that has the authority of the server's certificate"
	case e.Phase == "tls-config", strings.Contains(text, "remote error") && strings.Contains(text, "certificate"):
		return "name a valid certificate in sslcert that the server trusts, and " + keyRemedy
	}
	return ""
}
