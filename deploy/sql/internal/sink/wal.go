package sink

import (
	"context"
	"fmt"
	"io"
	"slices"
)

// openWAL gives a SQLite file a write-ahead log, so that a transaction does not lock readers out, and then calls
// [database.keepOpen].
//
// It refuses another program's file, because a transaction there that reads before it writes fails at once if this
// program has written meanwhile. A file that has the tables of both keeps its mode.
func (db *database) openWAL(ctx context.Context, st *status, warned bool) (release func(), err error) {
	const tables = "SELECT lower(name) FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*';\n"
	rows, err := db.transact(ctx, st, verbatim(tables))
	if err != nil {
		return nil, fmt.Errorf("list the tables: %w", err)
	}
	names := slices.Concat(rows...)
	others := slices.DeleteFunc(slices.Clone(names), isOurTable)
	switch {
	case len(others) == 0:
		_, err = db.runWithin(ctx, firstLimit, "PRAGMA journal_mode = WAL;\n") // not possible in a transaction
	case len(others) == len(names):
		return nil, fmt.Errorf("the file has the table %s of another program, whose transactions would fail with "+
			`"database is locked": name a new file in DATABASE_URL, and let that program ATTACH it with mode=ro`, others[0])
	case !warned:
		st.log.Warn(`if another program writes to this file, its transactions can fail with "database is locked": `+
			"see docs/reference/sql.md#moving-to-a-file-of-its-own", "other_table", others[0])
	}
	if err != nil {
		return nil, fmt.Errorf("set up the write-ahead log: %w", err)
	}
	return db.keepOpen(ctx)
}

// keepOpen starts an idle client, which has a SQLite file open until release is called or this process ends.
//
// Without it, a reader that closes the file last would delete the log's files, on which those readers depend that may
// not write. And each transaction would lock readers out while it rebuilds the log's index.
func (db *database) keepOpen(ctx context.Context) (release func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	command, err := db.command(ctx)
	if err != nil {
		cancel()
		return nil, err
	}
	in, err := command.StdinPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		cancel()
		return nil, db.clientError(err, "cannot keep the file open")
	}
	// If the client has failed, so will the next transaction, which reports the cause.
	_, _ = io.WriteString(in, db.setup+"SELECT count(*) FROM sqlite_master;\n")
	return func() {
		cancel()
		_ = command.Wait() // it reports the kill
	}, nil
}
