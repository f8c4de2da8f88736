package sink

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// driver runs a database's transactions through pgx, on one lasting connection. It leaves nothing in the session, so a
// pooler may give each transaction another one. The database's lock guards it.
type driver struct {
	db      *database
	target  connection
	conn    *pgconn.PgConn // nil before the first transaction, and after a failure
	expires time.Time      // when conn is due to be replaced
}

// connectionLife bounds the use of a connection. Only a new one notices that a login or a certificate is revoked, or
// that the host's name leads to another server while the old one still accepts writes.
const connectionLife = time.Minute

// keepBytes makes the server store an id's bytes as they are, as [psqlSetup] does.
const keepBytes = "SELECT set_config('client_encoding', current_setting('server_encoding'), true);"

// transact runs one transaction. After any failure, the next one connects anew, and so finds a new primary.
func (d *driver) transact(ctx context.Context, limit time.Duration, work script) ([]row, error) {
	var rows []row
	err := d.begin(ctx, limit)
	if err == nil {
		rows, err = d.commit(ctx, work)
	}
	if err == nil {
		return rows, nil
	}
	d.disconnect()
	if !isDatabaseError(err) {
		err = d.db.withRemedy(err)
	}
	return nil, err
}

// begin begins a transaction.
func (d *driver) begin(ctx context.Context, limit time.Duration) error {
	sql := fmt.Sprintf(postgresBegin, limit.Milliseconds()) + keepBytes
	if d.conn != nil && time.Now().Before(d.expires) {
		if err := d.conn.Exec(ctx, sql).Close(); err == nil || ctx.Err() != nil {
			return err
		}
	}
	d.disconnect() // servers and proxies close idle connections, which is no outage
	d.expires = time.Now().Add(connectionLife)
	if err := d.connect(ctx); err != nil {
		return err
	}
	return d.conn.Exec(ctx, sql).Close()
}

func (d *driver) connect(ctx context.Context) (err error) {
	s := d.target.settings()
	if err := s.check(d.db); err != nil { // a file may have changed since the start
		return err
	}
	d.conn, err = s.dial(ctx)
	return err
}

// commit runs the rest of a transaction that has begun.
func (d *driver) commit(ctx context.Context, work script) (rows []row, err error) {
	if schema := d.target.schema; schema != "" {
		if err := d.execute(ctx, "SELECT set_config('search_path', $1, true)", [][]byte{[]byte(schema)}); err != nil {
			return nil, err
		}
	}
	for _, s := range work {
		if len(s.rows) > 0 {
			sql, arrays := s.withParameters()
			err = d.execute(ctx, sql, arrays)
		} else {
			rows, err = d.appendSelected(ctx, rows, s.sql)
		}
		if err != nil {
			return nil, err
		}
	}
	return rows, d.conn.Exec(ctx, "COMMIT").Close()
}

// execute runs a statement with parameters. They get a round trip of their own: no time limit applies while the server
// waits for the second message of a request, so a link that is cut within the parameters would leave the locks held.
func (d *driver) execute(ctx context.Context, sql string, parameters [][]byte) error {
	if _, err := d.conn.Prepare(ctx, "", sql, nil); err != nil {
		return err
	}
	_, err := d.conn.ExecPrepared(ctx, "", parameters, nil, nil).Close()
	return err
}

func (d *driver) appendSelected(ctx context.Context, rows []row, sql string) ([]row, error) {
	results, err := d.conn.Exec(ctx, sql).ReadAll()
	for _, result := range results {
		for _, values := range result.Rows {
			r := make(row, len(values))
			for i, value := range values {
				r[i] = string(value)
			}
			rows = append(rows, r)
		}
	}
	return rows, err
}

func (d *driver) disconnect() {
	if d.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = d.conn.Close(ctx) // the socket is closed in any case
	}
	d.conn = nil
}
