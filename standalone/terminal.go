package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"golang.org/x/term"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/likes"
	"distributed-counter/standalone/internal/show"
	"distributed-counter/standalone/stack"
)

// terminal shows the counts as a table, with the newest log lines below it. When the
// program ends, the last counts and the log lines stay on the screen.
type terminal struct {
	tail *show.Tail // nil if standard error is not a terminal
}

// logger returns a logger. If standard error is a terminal, the logger's lines are
// shown below the table.
func (t *terminal) logger(s *settings.Settings) *slog.Logger {
	var to io.Writer = os.Stderr
	if term.IsTerminal(int(os.Stderr.Fd())) {
		t.tail = show.NewTail(os.Stderr)
		to = t.tail
	}
	if s.LogFormat == "json" {
		return settings.JSONLogger(to, s.LogLevel, nil)
	}
	return slog.New(show.NewLogHandler(to, s.LogLevel))
}

func (t *terminal) run(ctx context.Context, p *process.Process) error {
	err := stack.Run(ctx, stack.Config{Process: p, Show: func(ctx context.Context, at stack.Place) error {
		titles := make(map[likes.VideoID]string, len(at.Videos))
		for _, v := range at.Videos {
			titles[v.ID] = v.Title
		}
		table := &show.Table{
			Terminal: os.Stdout, Source: follow.Source{Brokers: at.Kafka}, Topics: p.Settings.Topics,
			Titles: titles, Log: t.tail,
			Head: func() []string { return head(p.Settings, at) },
		}
		return table.Run(ctx)
	}})
	if err == nil {
		fmt.Printf("stopped; all counts are in %s\n", p.Settings.DataDir)
	}
	return err
}

// finish writes the log lines that have not been written yet.
func (t *terminal) finish() {
	if t.tail != nil {
		t.tail.End()
	}
}

// head returns the lines above the table: addresses, and commands to try.
func head(s settings.Settings, p stack.Place) []string {
	state := "starting…"
	select {
	case <-p.Ready:
		state = curl(s, p)
	default:
	}
	lines := []string{
		fmt.Sprintf("Counting likes in windows of %s, %s and %s.", short(s.Pane), short(5*s.Pane), short(10*s.Pane)),
		"open the page:   " + page(p),
		"like a video:    " + state,
		"see each count:  " + watch(os.Args[0], p),
		"health, metrics: " + metrics(p),
		fmt.Sprintf("Kafka listens at %s; the data is in %s; Ctrl-C quits.", p.Kafka[0], s.DataDir),
	}
	if how := waysIn(s); how != "" {
		lines = append(lines, "Every caller is a stranger, without rankings, batches or viewers.", "To try all, "+how+".")
	}
	return lines
}

// short formats a duration as 1m rather than 1m0s.
func short(d time.Duration) string {
	if text, whole := strings.CutSuffix(d.String(), "m0s"); whole {
		return text + "m"
	}
	return d.String()
}

// page returns the address of the page.
func page(p stack.Place) string {
	_, port, _ := net.SplitHostPort(p.Page)
	return "http://localhost:" + port
}

// metrics returns the address of the metrics. /livez and /readyz have the same host
// and port.
func metrics(p stack.Place) string { return "http://" + p.Admin + "/metrics" }

// counter returns the command for the program counter. It is built and installed beside this one, so it is reached
// the way this one was: self is the name that started it.
func counter(self string) string {
	folder, _ := filepath.Split(self)
	command := folder + "counter"
	if runtime.GOOS != "windows" && strings.ContainsAny(folder, " '\"\\$&;()<>|*?[`!") {
		command = "'" + strings.ReplaceAll(command, "'", `'\''`) + "'"
	}
	return command
}

// watch returns a command that prints each count.
func watch(self string, p stack.Place) string {
	command := counter(self)
	if broker := p.Kafka[0]; broker != "localhost:9094" && broker != "127.0.0.1:9094" {
		command = "KAFKA_BROKERS=" + broker + " " + command
	}
	return command + " watch"
}
