package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// patience bounds each wait.
const patience = 10 * time.Minute

// site is a running fleet.
type site struct {
	*options
	*rig.Run
	who          string
	api, gateway string
	key          string           // a server key
	processor    *program.Program // or standalone
	tickets      auth.Tickets     // off without -requests
	visitors     int              // so far
}

func (s *site) path(name string) string {
	path, _ := filepath.Abs(filepath.Join(s.programs, name)) // after an error, the program is not found
	return path
}

// start starts a fleet with one server's memory, and waits until a first like shows.
func (s *site) start(ctx context.Context) error {
	var addrs [3]string
	for i := range addrs {
		var err error
		if addrs[i], err = program.FreeAddr(); err != nil {
			return err
		}
	}
	s.api, s.gateway, s.key = "http://"+addrs[0], "http://"+addrs[1], rand.Text()+rand.Text()
	s.Env = append(s.Env, "COUNTER_MEMORY_MIB=384", "COUNTER_VIEWERS=on",
		"COUNTER_API_ADDR="+addrs[0], "COUNTER_GATEWAY_ADDR="+addrs[1], "TMPDIR="+s.Folder,
		"COUNTER_VIEWERS_SECRET="+rand.Text()+rand.Text(), "KAFKA_GROUP_ID_FOR_WORKER="+rand.Text(),
		fmt.Sprintf("COUNTER_API_KEYS=bench:%x", sha256.Sum256([]byte(s.key))))
	if s.requests {
		s.tickets.Secret = rand.Text() + rand.Text()
		s.Env = append(s.Env, "COUNTER_TICKET_SECRET="+s.tickets.Secret, "COUNTER_LISTINGS=auto")
	}
	names := []string{"processor", "functions", "gateway"}
	if s.who == "standalone" {
		names, s.Env = []string{"standalone"}, append(s.Env, "KAFKA_BROKERS=", "COUNTER_KAFKA_ADDR="+addrs[2])
	}
	s.Env = append(s.Env, strings.Fields(s.settings)...)
	for i, name := range names {
		p, err := s.Start(ctx, s.path(name))
		if err != nil {
			return err
		}
		if _, err := p.Ready(ctx); err != nil {
			return err
		}
		if i == 0 {
			s.processor = p
		}
	}
	_, err := s.visit(ctx, func(context.Context) error { return nil })
	return err
}

// startAnew replaces the fleet with an empty one.
func (s *site) startAnew(ctx context.Context) error {
	err := errors.Join(s.StopAll(), os.RemoveAll(s.Data()))
	if err == nil && s.who == "parts" {
		err = program.DeleteTopics(ctx, s.Admin)
	}
	if err != nil {
		return err
	}
	return s.start(ctx)
}

// counter runs a verb in the run's folder, and returns its standard output.
func (s *site) counter(ctx context.Context, args ...string) ([]byte, error) {
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, s.path("counter"), args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.Folder, &stdout, &stderr
	_, err := s.Execute(cmd)
	if err != nil {
		err = fmt.Errorf("counter %s: %w\n%s%s", args[0], err, stdout.Bytes(), stderr.Bytes())
	}
	return stdout.Bytes(), err
}

// awaitFinal waits until all likes so far are in published panes.
func (s *site) awaitFinal(ctx context.Context) error {
	now := time.Now()
	return wait.Until(ctx, 3*time.Second, patience, func() (bool, error) {
		var status struct {
			FinalUntil time.Time `json:"final_until"`
		}
		output, err := s.counter(ctx, "status", "--output", "json")
		if json.Unmarshal(output, &status) != nil { // it also has a status if the command finds a problem
			return false, errors.Join(errors.New("the status cannot be read"), err)
		}
		return status.FinalUntil.After(now), nil
	})
}
