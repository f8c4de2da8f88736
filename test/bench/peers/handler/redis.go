package main

import (
	"context"
	"os/exec"

	"github.com/gomodule/redigo/redis"
)

// redisDB keeps a set of videos for each viewer, and one hash with all totals.
type redisDB struct {
	connections int
	pool        *redis.Pool
}

func (*redisDB) command(ctx context.Context, folder, port string) (*exec.Cmd, error) {
	return exec.CommandContext(ctx, "redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", folder,
		"--save", "", "--appendonly", "yes", "--appendfsync", "always"), nil
}

func (db *redisDB) connect(_ context.Context, addr string) error {
	db.pool = &redis.Pool{MaxIdle: db.connections, MaxActive: db.connections, Wait: true,
		Dial: func() (redis.Conn, error) { return redis.Dial("tcp", addr) }}
	_, err := db.do("PING")
	return err
}

func (db *redisDB) do(command string, args ...any) (any, error) {
	conn := db.pool.Get()
	defer func() { _ = conn.Close() }() // it only returns to the pool
	return conn.Do(command, args...)
}

func (db *redisDB) like(_ context.Context, viewer, video string) error {
	const script = `if redis.call("SADD", KEYS[1], ARGV[1]) > 0 then redis.call("HINCRBY", KEYS[2], ARGV[1], 1) end`
	_, err := db.do("EVAL", script, 2, "viewer:"+viewer, "likes", video)
	return err
}

func (db *redisDB) totals(_ context.Context, videos []string) (map[string]int64, error) {
	counts, err := redis.Int64s(db.do("HMGET", redis.Args{"likes"}.AddFlat(videos)...))
	totals := make(map[string]int64, len(counts))
	for i, n := range counts {
		totals[videos[i]] = n
	}
	return totals, err
}

func (db *redisDB) liked(_ context.Context, viewer string, videos []string) (liked []string, err error) {
	members, err := redis.Ints(db.do("SMISMEMBER", redis.Args{"viewer:" + viewer}.AddFlat(videos)...))
	for i, is := range members {
		if is == 1 {
			liked = append(liked, videos[i])
		}
	}
	return liked, err
}
