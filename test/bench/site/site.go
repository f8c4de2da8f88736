package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"

	"distributed-counter/internal/http/auth"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

var signIn = auth.Config{Issuer: "my-site", Audience: "likes", Secret: rand.Text() + rand.Text()}

// settingsIn returns the settings of a server's settings.env, without its secrets, addresses, folders, and limits for
// each address.
func settingsIn(file string) ([]string, error) {
	text, err := os.ReadFile(file)
	var env []string
	for _, line := range regexp.MustCompile(`(?m)^[A-Z_]+=[^@\n]+$`).FindAllString(string(text), -1) {
		if !notInBench.MatchString(line) {
			env = append(env, line)
		}
	}
	return append(env,
		"COUNTER_TOKEN_ISSUER="+signIn.Issuer, "COUNTER_TOKEN_AUDIENCE="+signIn.Audience,
		"COUNTER_TOKEN_SECRET="+signIn.Secret, "COUNTER_VIEWERS_SECRET="+rand.Text()+rand.Text()), err
}

var notInBench = regexp.MustCompile(`^LIKES_[A-Z]|(BROKERS|_DIR|API_ADDR|GATEWAY_ADDR|_HEADER|_RATE|_PER_ADDRESS)=`)

// site is a running installation.
type site struct {
	name, api, gateway string
	peer               bool
	run                *rig.Run
	env                []string
	parts              []part
	tokens             []string // of the regular visitors; nil until [site.fill]
	newcomers          atomic.Int64
	regularLikes       atomic.Int64
	acknowledged       tally
}

// part is a process, with its children.
type part struct {
	name    string
	pid     int
	program *program.Program // nil for the broker
}

// unaged stands in for the days of an installation that starts empty.
const unaged = -1

func (b *bench) start(ctx context.Context, run *rig.Run, who string, days int) (*site, error) {
	api, errAPI := program.FreeAddr()
	gateway, err := program.FreeAddr()
	if err := errors.Join(errAPI, err); err != nil {
		return nil, err
	}
	s := &site{name: who, api: "http://" + api, gateway: "http://" + gateway, run: run}
	env := []string{"COUNTER_API_ADDR=" + api, "COUNTER_GATEWAY_ADDR=" + gateway, "COUNTER_DATA_DIR=" + run.Path(who)}
	names := []string{who}
	database, pool, _ := strings.Cut(who, ":")
	switch {
	case who == "parts":
		names = []string{"processor", "functions", "gateway"}
		env = append(env, "COUNTER_GATEWAY_DIR="+run.Path("gateway"))
		s.parts = []part{{name: "kafka", pid: b.BrokerPID}}
	case who == "standalone":
		env = append(env, "KAFKA_BROKERS=", "COUNTER_KAFKA_ADDR=127.0.0.1:0")
	case database == "redis", database == "postgres":
		s.peer, s.api, env = true, s.gateway, append(env, "DATABASE="+database, "CONNECTIONS="+pool)
	default:
		return nil, errors.New("expected parts, standalone, redis or postgres")
	}
	s.env = env
	for _, name := range names {
		if name == "gateway" && days != unaged {
			s.name = fmt.Sprint(who, "/days=", days)
			if err := b.age(ctx, run, s, days); err != nil {
				return nil, err
			}
		}
		p, err := b.launch(ctx, s, name)
		if err != nil {
			return nil, err
		}
		s.parts = append(s.parts, p)
	}
	err = s.readTotals(ctx, 0)
	if err == nil && days != unaged {
		// Processors look for their mark in the last running counts, and the prepared ones have none.
		err = errors.Join(s.newLike(ctx, "cat"), s.recount(ctx))
	}
	return s, err
}

func (b *bench) path(name string) string { return filepath.Join(b.programs, name) }

// launch starts a program of a site, and waits until it is ready.
func (b *bench) launch(ctx context.Context, s *site, name string) (part, error) {
	cfg := program.Config{Path: b.path(name), Env: s.env, Log: s.run.Path(name + ".log")}
	if s.peer {
		cfg.Path = b.peer
	}
	p, err := s.run.Launch(ctx, cfg)
	if err != nil {
		return part{}, err
	}
	_, err = p.Ready(ctx)
	return part{name, p.PID(), p}, err
}
