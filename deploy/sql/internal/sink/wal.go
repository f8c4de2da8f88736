package sink

import (
	"context"
	"io"
	"os/exec"
	"time"
)

// otherTables selects the tables of a SQLite file that are not this program's.
const otherTables = `SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT GLOB 'sqlite_*' AND name NOT IN
  ('likes', 'likes_offsets', 'likes_offset_times', 'likes_progress', 'likes_totals', 'viewer_likes');
`

// useWAL gives a SQLite file a write-ahead log, so that a transaction does not lock readers out. It leaves another
// program's file in its mode, since that program might not be allowed to write to the log.
func (db *database) useWAL(ctx context.Context, st *status) error {
	others, err := db.transact(ctx, st, verbatim(otherTables))
	if err != nil || len(others) > 0 {
		return err
	}
	_, err = db.runWithin(ctx, firstLimit, "PRAGMA journal_mode = WAL;\n") // not possible in a transaction
	return err
}

// keepOpen starts an idle client, which has a SQLite file open until release is called or this process ends.
//
// Without it, a reader that closes the file last would delete the log's files, on which those readers depend that may
// not write. And each transaction would lock readers out while it rebuilds the log's index.
func (db *database) keepOpen(ctx context.Context) (release func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	command := exec.CommandContext(ctx, db.client[0], db.client[1:]...)
	command.WaitDelay = 5 * time.Second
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
