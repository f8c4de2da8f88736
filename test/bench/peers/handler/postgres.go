package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// postgresDB keeps a row for each like, and one for each total. It has PostgreSQL's default settings.
type postgresDB struct {
	connections int
	pool        *pgxpool.Pool
}

func (*postgresDB) command(ctx context.Context, folder, port string) (*exec.Cmd, error) {
	versions, _ := filepath.Glob("/usr/lib/postgresql/*/bin") // the pattern is valid
	if len(versions) == 0 {
		return nil, errors.New("there is no /usr/lib/postgresql")
	}
	const script = `"$0/initdb" --auth trust --username bench --no-locale data &&
		exec "$0/postgres" -D data -k '' -h 127.0.0.1 -p "$1"`
	args := []string{"sh", "-c", script, versions[len(versions)-1], port}
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		const nobody = 65534
		if err := os.Chown(folder, nobody, nobody); err != nil {
			return nil, err
		}
		id := fmt.Sprint(nobody)
		args = append([]string{"setpriv", "--reuid", id, "--regid", id, "--clear-groups"}, args...)
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir = folder
	return cmd, nil
}

func (db *postgresDB) connect(ctx context.Context, addr string) (err error) {
	url := fmt.Sprintf("postgres://bench@%s/postgres?sslmode=disable&pool_max_conns=%d", addr, db.connections)
	if db.pool, err = pgxpool.New(ctx, url); err != nil {
		return err
	}
	_, err = db.pool.Exec(ctx, `CREATE TABLE videos (id text PRIMARY KEY, likes bigint NOT NULL);
		CREATE TABLE likes (viewer text, video text, liked timestamptz DEFAULT now(), PRIMARY KEY (viewer, video))`)
	if err != nil {
		db.pool.Close()
	}
	return err
}

func (db *postgresDB) like(ctx context.Context, viewer, video string) error {
	_, err := db.pool.Exec(ctx, `
		WITH added AS (INSERT INTO likes (viewer, video) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING video)
		INSERT INTO videos AS v SELECT video, 1 FROM added ON CONFLICT (id) DO UPDATE SET likes = v.likes + 1`,
		viewer, video)
	return err
}

func (db *postgresDB) totals(ctx context.Context, videos []string) (map[string]int64, error) {
	rows, _ := db.pool.Query(ctx, `SELECT id, likes FROM videos WHERE id = ANY($1)`, videos) // rows has the error
	totals, id, n := make(map[string]int64, len(videos)), "", int64(0)
	_, err := pgx.ForEachRow(rows, []any{&id, &n}, func() error { totals[id] = n; return nil })
	return totals, err
}

func (db *postgresDB) liked(ctx context.Context, viewer string, videos []string) ([]string, error) {
	rows, _ := db.pool.Query(ctx, `SELECT video FROM likes WHERE viewer = $1 AND video = ANY($2)`, viewer, videos)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
