package sink

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"
)

// databaseError is a failure of the database or its client, as opposed to one of Kafka.
type databaseError struct {
	message string // has no secret
	code    string // PostgreSQL's SQLSTATE, if it has sent one
	outage  bool   // it is known to pass without a change of the settings
}

func (e *databaseError) Error() string { return e.message }

var errSilent = &databaseError{message: "the database is busy or does not answer", outage: true}

// refusef returns the reason why nothing may be written for now. Like an outage, it makes the program unready, and
// ends without a restart once its cause is gone.
func refusef(format string, values ...any) *databaseError {
	return &databaseError{message: fmt.Sprintf(format, values...), outage: true}
}

func vanished(what string) error {
	return refusef("%s has vanished, and is not created again, since a restore may be under way: "+
		"put it back, or restart this program to begin anew", what)
}

func isDatabaseError(err error) bool {
	_, is := errors.AsType[*databaseError](err)
	return is
}

func isOutage(err error) bool {
	e, is := errors.AsType[*databaseError](err)
	return is && e.outage
}

func lacksSchema(err error) bool {
	e, is := errors.AsType[*databaseError](err)
	return is && e.code == "3F000"
}

func isDenied(err error) bool {
	e, is := errors.AsType[*databaseError](err)
	return is && e.code == "42501"
}

// outageCodes are the SQLSTATEs, and the classes of them, of a server that is away or busy.
var outageCodes = []string{
	"08000", "08001", "08003", "08006", // a connection has failed
	"23505", "42P07", // another instance is creating the tables
	"25006",          // the server is a standby
	"25P03", "55P03", // a time limit has passed
	"40",    // a conflict with another transaction
	"53300", // too many connections
	"57",    // the server starts or stops, or has canceled a statement
}

func isOutageCode(code string) bool {
	return slices.ContainsFunc(outageCodes, func(prefix string) bool { return strings.HasPrefix(code, prefix) })
}

// Some outages have no code of their own. A pooler has one code for all its errors, and psql prints none for a failure
// to connect.
var (
	poolerCodes  = []string{"08P01", "XX000"}
	poolerOutage = regexp.MustCompile(`query_wait_timeout|client_login_timeout|server_login_retry|timed out|` +
		`no more connections|cannot connect to server|server conn crashed|` +
		`the database system is|too many (clients|connections)|connection slots`)
	clientOutage = regexp.MustCompile(poolerOutage.String() + `|database is locked|Could not set lock|` +
		`Is the server running|could not (translate host|send|receive)|SSL SYSCALL|timeout expired|` +
		`closed the connection|terminating connection|connection to server was lost|read-only|hot standby`)
)

// lastCode matches the SQLSTATE in psql's last message. The earlier ones are notices.
var lastCode = regexp.MustCompile(`(?s).*:  ([0-9A-Z]{5}): `)

// clientError describes a failure of the command-line client, which has printed the given text.
func (db *database) clientError(err error, printed string) error {
	e := &databaseError{message: fmt.Sprintf("%s: %v: %s", db.client[0], err, db.withoutSecrets(printed))}
	if found := lastCode.FindStringSubmatch(printed); found != nil {
		e.code = found[1]
	}
	e.outage = isOutageCode(e.code) || clientOutage.MatchString(printed)
	return e
}

// driverError describes a failure of pgx. If that has tried several addresses, the last one decides on an outage.
func (db *database) driverError(err error) error {
	attempts := attemptsOf(err)
	e := new(databaseError)
	var messages []string
	for _, attempt := range attempts {
		messages = append(messages, db.describe(attempt))
		if addressOf(attempt) == addressOf(attempts[len(attempts)-1]) && isDriverOutage(attempt) {
			e.outage = true
		}
	}
	if answer, is := errors.AsType[*pgconn.PgError](err); is {
		e.code = answer.Code
	}
	e.message = "PostgreSQL: " + strings.Join(slices.Compact(messages), "; ")
	return e
}

func attemptsOf(err error) []error {
	if joined, is := err.(interface{ Unwrap() []error }); is {
		return joined.Unwrap()
	}
	return []error{err}
}

func addressOf(err error) string {
	if attempt, is := errors.AsType[*pgconn.ConnectionError](err); is {
		return attempt.Info.Address
	}
	return ""
}

func isDriverOutage(err error) bool {
	if e, is := errors.AsType[*pgconn.PgError](err); is {
		return isOutageCode(e.Code) || slices.Contains(poolerCodes, e.Code) && poolerOutage.MatchString(e.Message)
	}
	if e, is := errors.AsType[*net.OpError](err); is {
		return slices.Contains([]string{"dial", "read", "write"}, e.Op) // the others are alerts of TLS
	}
	if _, is := errors.AsType[*net.DNSError](err); is || pgconn.Timeout(err) {
		return true
	}
	passing := []error{
		io.EOF, io.ErrUnexpectedEOF, context.DeadlineExceeded,
		pgconn.ErrConnClosed, pgconn.ErrReadOnlyConnection, pgconn.ErrStandbyConnection,
	}
	return slices.ContainsFunc(passing, func(target error) bool { return errors.Is(err, target) })
}

// describe returns the message of one error of pgx, without secrets.
func (db *database) describe(err error) string {
	if e, is := errors.AsType[*pgconn.PgError](err); is {
		if db.mayQuoteSecret {
			err = e // without the address
		}
		return db.withoutSecrets(err.Error() + " " + e.Detail)
	}
	if !db.mayQuoteSecret {
		return err.Error()
	}
	// These errors put no quotes around hosts and ports.
	message := "the connection to (hidden) has failed"
	if attempt, is := errors.AsType[*pgconn.ConnectionError](err); is {
		message += " at the step " + attempt.Phase
	}
	if cause, is := errors.AsType[syscall.Errno](err); is {
		message += ": " + cause.Error()
	}
	return message
}

// quotedPart matches the names and ports in a message. A name with quotes in it, or in the quotes of another language,
// hides the rest of its line.
var quotedPart = regexp.MustCompile(`"[^"]*"[^\s,:].*|"[^"]*"|([»«„“\x{FFFD}]|>>|<<).*|\bport \d+`)

func (db *database) withoutSecrets(message string) string {
	if db.mayQuoteSecret {
		message = quotedPart.ReplaceAllString(message, "(hidden)")
	}
	return strings.TrimSpace(message)
}
