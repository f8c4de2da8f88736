package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
	"uuid"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/probe"
	"distributed-counter/test/bench/program"
)

// verb is a command to measure.
type verb struct {
	name         string
	prepare, run func(*site, context.Context) error // prepare is not measured, and may be nil
	opensWindows bool                               // it leaves all videos in open windows
}

// erased is how many videos the eraser gets: as many as fit into one pass over the pairs.
const erased = 500

var verbs = []verb{
	{name: "import-pairs", run: command("import --yes --pairs pairs.csv"), opensWindows: true},
	{name: "backfill", run: command("backfill --yes pairs.csv")},
	{name: "export", run: command("export exported.csv")},
	{name: "export-pairs", run: command("export --pairs exported-pairs.csv")},
	{name: "audit", run: command("audit")},
	{name: "audit-viewers", run: command("audit --viewers")},
	{name: "import", run: command("import --yes --add totals.csv")},
	{name: "backup", run: command("backup likes.backup")},
	{name: "repair", run: command("repair --yes --only-viewers")}, // it removes what import has added
	{name: "merge", run: command("merge --yes " + videoID(erased) + " " + videoID(erased+1))},
	{name: "erase", run: command("erase --yes " + videoID(erased+2))},
	{name: "eraser", prepare: (*site).startEraser, run: (*site).erase},
	{name: "unlike", run: command("unlike --yes --file pairs.csv --save unliked.csv"), opensWindows: true},
	{name: "restore", prepare: (*site).startAnew, run: command("restore --yes likes.backup"), opensWindows: true},
}

// choose returns the named verbs, and those that they need.
func choose(names []string) ([]verb, error) {
	for _, name := range names {
		if !slices.ContainsFunc(verbs, func(v verb) bool { return v.name == name }) {
			return nil, fmt.Errorf("there is no verb %q; -h lists them", name)
		}
	}
	names = append(names, "import-pairs")
	for name, needs := range map[string]string{"restore": "backup", "repair": "import"} {
		if slices.Contains(names, name) {
			names = append(names, needs)
		}
	}
	return slices.DeleteFunc(slices.Clone(verbs), func(v verb) bool { return !slices.Contains(names, v.name) }), nil
}

func command(line string) func(*site, context.Context) error {
	return func(s *site, ctx context.Context) error {
		_, err := s.counter(ctx, strings.Fields(line)...)
		return err
	}
}

// idOf returns the nth UUID of a series. The ids are in no order.
func idOf(series uint64, n int) string {
	var id uuid.UUID
	r := rand.NewPCG(series, uint64(n))
	binary.BigEndian.PutUint64(id[:], r.Uint64())
	binary.BigEndian.PutUint64(id[8:], r.Uint64())
	return id.String()
}

func videoID(n int) string { return idOf(1, n) }

// writeFiles writes a table with one pair of last week for each video, and one of totals.
func (s *site) writeFiles() error {
	pairs, totals := []byte("viewer,video,time\n"), []byte("video,total\n")
	at := time.Now().UTC().AddDate(0, 0, -7).Format(time.RFC3339)
	for n := range s.videos {
		pairs = fmt.Appendf(pairs, "%s,%s,%s\n", idOf(2, n), videoID(n), at)
		totals = fmt.Appendf(totals, "%s,%d\n", videoID(n), 1+n%1000)
	}
	return errors.Join(
		os.WriteFile(s.Path("pairs.csv"), pairs, 0o666), os.WriteFile(s.Path("totals.csv"), totals, 0o666))
}

func (s *site) startEraser(ctx context.Context) error {
	if s.who == "standalone" { // it has its own
		return nil
	}
	cfg := program.Config{Path: s.path("counter"), Args: []string{"eraser"}, Log: s.Path("eraser.log")}
	eraser, err := s.Launch(ctx, cfg)
	if err == nil {
		_, err = eraser.Ready(ctx)
	}
	return err
}

// erase asks the eraser to erase videos, and waits until the gateway has none of them.
func (s *site) erase(ctx context.Context) error {
	videos := make([]string, erased)
	for n := range videos {
		videos[n] = videoID(n)
	}
	body, err := json.Marshal(map[string][]string{"videos": videos})
	if err != nil {
		return err
	}
	err = wait.Until(ctx, time.Second, patience, func() (bool, error) {
		err := probe.Send(ctx, http.DefaultClient, http.MethodPost, s.api+"/erasures", s.key, body)
		if got, is := errors.AsType[*probe.StatusError](err); is { // 503 comes until the eraser has made its topic
			if got.Status == http.StatusAccepted || got.Status == http.StatusServiceUnavailable {
				return got.Status == http.StatusAccepted, nil
			}
		}
		return true, err
	})
	if err != nil {
		return fmt.Errorf("ask for the erasure: %w", err)
	}
	return wait.Until(ctx, time.Second, patience, func() (bool, error) {
		left, err := s.liked(ctx, videos)
		return len(left) == 0, err
	})
}
