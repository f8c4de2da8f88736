// Command handler is the simplest alternative to the counter, for test/bench/site: a button's three requests over Redis
// or PostgreSQL, as DATABASE says. It checks tokens with the counter's own code, and acknowledges a like only when
// that is on disk. It runs the database as its child, and reaches it over TCP, as the counter's parts reach each other.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

// These are the sizes of the pools, unless CONNECTIONS gives one. Redis flushes once for all clients that wait, so it
// gains from many connections. Those of PostgreSQL are processes, which queue for the lock of a hot row.
const (
	redisConnections    = 128
	postgresConnections = 16
)

type database interface {
	// command returns the command that runs the server in an empty folder.
	command(ctx context.Context, folder, port string) (*exec.Cmd, error)
	// connect fails until the server is ready.
	connect(ctx context.Context, addr string) error
	like(ctx context.Context, viewer, video string) error
	totals(ctx context.Context, videos []string) (map[string]int64, error)
	liked(ctx context.Context, viewer string, videos []string) ([]string, error)
}

func main() { program.Main("handler", run) }

func chooseDatabase() (database, error) {
	connections, err := strconv.Atoi(cmp.Or(os.Getenv("CONNECTIONS"), "0"))
	if err != nil || connections < 0 {
		return nil, errors.New("CONNECTIONS: expected the size of a pool")
	}
	switch os.Getenv("DATABASE") {
	case "redis":
		return &redisDB{connections: cmp.Or(connections, redisConnections)}, nil
	case "postgres":
		return &postgresDB{connections: cmp.Or(connections, postgresConnections)}, nil
	}
	return nil, errors.New("DATABASE: expected redis or postgres")
}

func run(ctx context.Context) error {
	db, err := chooseDatabase()
	if err != nil {
		return err
	}
	verifier, err := auth.New(auth.Config{Issuer: os.Getenv("COUNTER_TOKEN_ISSUER"),
		Audience: os.Getenv("COUNTER_TOKEN_AUDIENCE"), Secret: os.Getenv("COUNTER_TOKEN_SECRET")})
	if err != nil {
		return err
	}
	addr, err := program.FreeAddr()
	if err != nil {
		return err
	}
	// Unlike /tmp, this is always a disk. Unlike the benchmark's folder, PostgreSQL's user can reach it.
	folder, err := os.MkdirTemp("/var/tmp", "bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(folder) }() // a leftover folder must not fail the benchmark
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	_, port, _ := strings.Cut(addr, ":")
	server, err := db.command(running, folder, port)
	if err == nil {
		server.Stdout, server.Stderr = os.Stdout, os.Stderr
		server.Cancel = func() error { return server.Process.Signal(os.Interrupt) }
		err = server.Start()
	}
	if err != nil {
		return fmt.Errorf("%w: install postgresql and redis-server, or leave them out of -who", err)
	}
	go func() { stop(serve(running, db, addr, verifier)) }()
	if err := server.Wait(); ctx.Err() == nil {
		return errors.Join(errors.New("the database has ended"), err, context.Cause(running))
	}
	return nil
}

// serve waits for the database, and answers requests until the process ends.
func serve(ctx context.Context, db database, addr string, verifier *auth.Verifier) error {
	for err := db.connect(ctx, addr); err != nil; err = db.connect(ctx, addr) {
		if !wait.Sleep(ctx, 100*time.Millisecond) {
			return err
		}
	}
	server := &http.Server{Handler: routes(db, verifier), ReadHeaderTimeout: 5 * time.Second}
	failed := make(chan error, 2)
	for _, setting := range []string{"COUNTER_GATEWAY_ADDR", "COUNTER_ADMIN_ADDR"} {
		l, err := net.Listen("tcp", os.Getenv(setting))
		if err != nil {
			return err
		}
		go func() { failed <- server.Serve(l) }()
	}
	return <-failed
}

func routes(db database, verifier *auth.Verifier) http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern, member string, answer func(r *http.Request, viewer string) (any, error)) {
		private := strings.Contains(pattern, "/viewers/")
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			caller, err := verifier.Identify(r)
			if err != nil || private && caller.Viewer == "" {
				http.Error(w, "no valid token", http.StatusUnauthorized)
				return
			}
			value, err := answer(r, caller.Viewer)
			if err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(map[string]any{member: value}) // it fails only if the client has gone
		})
	}
	ids := func(r *http.Request) []string { return strings.Split(r.URL.Query().Get("ids"), ",") }
	handle("GET /readyz", "ready", func(*http.Request, string) (any, error) { return true, nil })
	handle("GET /totals", "totals", func(r *http.Request, _ string) (any, error) {
		return db.totals(r.Context(), ids(r))
	})
	handle("GET /viewers/me/likes", "liked", func(r *http.Request, viewer string) (any, error) {
		return db.liked(r.Context(), viewer, ids(r))
	})
	handle("PUT /viewers/me/likes/{video}", "liked", func(r *http.Request, viewer string) (any, error) {
		return true, db.like(r.Context(), viewer, r.PathValue("video"))
	})
	return mux
}
