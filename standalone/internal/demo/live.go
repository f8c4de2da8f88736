package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/wait"
)

const (
	pause    = 100 * time.Millisecond // between two batches of likes, and between two attempts
	patience = 2 * time.Minute        // for each step of the start
)

// live imports the totals of the past, if there is one, and then likes the videos of the first page until ctx ends.
func live(ctx context.Context, s settings.Settings) error {
	// Standalone creates the broker's folder only once all its addresses are its own. Whatever answers there before
	// that is another program, which may count real likes.
	err := retry(ctx, func() error {
		_, err := os.Stat(filepath.Join(s.DataDir, "kafka"))
		return err
	})
	if err != nil {
		return fmt.Errorf("wait for standalone: %w", err)
	}
	totals := filepath.Join(s.DataDir, totalsFile)
	if _, err := os.Stat(totals); err == nil {
		// An import fails until the topics exist, and is safe to repeat.
		if err := retry(ctx, func() error { return importTotals(ctx, totals, s.KafkaAddr) }); err != nil {
			return err
		}
	}
	addr, _ := s.ListenAddrs()
	api := "http://" + dialable(addr)
	var listed []video
	err = retry(ctx, func() error { return call(ctx, http.MethodGet, api+"/videos/metadata?limit=12", nil, &listed) })
	if err != nil {
		return fmt.Errorf("read the list of videos, in order to like them: %w", err)
	}
	return sendLikes(ctx, api, withAudiences(listed), s.DevInterval)
}

// retry calls attempt until it succeeds or is refused. If that takes too long, it returns the last error.
func retry(ctx context.Context, attempt func() error) error {
	var last error
	_ = wait.Until(ctx, pause, patience, func() (bool, error) {
		last = attempt()
		return last == nil || errors.Is(last, errRefused), nil
	})
	return last
}

// importTotals runs `counter import` against the embedded broker. The user's settings for Kafka are left out: they
// may name a real cluster, which standalone ignores but counter would not.
func importTotals(ctx context.Context, file, broker string) error {
	cmd := exec.CommandContext(ctx, "dist/counter", "import", "--yes", file)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(setting string) bool {
		return strings.HasPrefix(setting, "COUNTER_KAFKA_") || strings.HasPrefix(setting, "KAFKA_BROKER") ||
			strings.HasPrefix(setting, "COUNTER_LOCALHOST_BROKERS=")
	})
	cmd.Env = append(cmd.Env, "KAFKA_BROKERS="+dialable(broker))
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("import %s: %w: %s", file, err, output)
	}
	return nil
}

// dialable returns the address at which a listener on this machine is reached.
func dialable(listener string) string {
	host, port, _ := net.SplitHostPort(listener)
	if host == "" || host == "localhost" || net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// withAudiences gives each listed video a model. In a list of the user's own, later videos get fewer likes.
func withAudiences(listed []video) []video {
	all := make([]video, len(listed))
	for place, v := range listed {
		all[place] = video{ID: v.ID, usual: 24 / float64(place+2), age: year}
		if i := slices.IndexFunc(videos, func(own video) bool { return own.ID == v.ID }); i >= 0 {
			all[place] = videos[i]
		}
	}
	return all
}

// sendLikes sends batches of likes until ctx ends, or the API refuses one. A batch that fails otherwise is dropped.
func sendLikes(ctx context.Context, api string, liked []video, devInterval time.Duration) error {
	start := time.Now()
	last := start
	for wait.Sleep(ctx, pause) {
		now := time.Now()
		batch := likesOf(liked, now, start, min(now.Sub(last), time.Second), devInterval)
		last = now
		if len(batch) == 0 {
			continue
		}
		body, err := json.Marshal(map[string][]like{"likes": batch})
		if err != nil {
			return err
		}
		if err := call(ctx, http.MethodPost, api+"/likes", body, new(any)); errors.Is(err, errRefused) {
			return fmt.Errorf("send generated likes: %w", err)
		}
	}
	return nil
}

// like is an entry of a batch.
type like struct {
	Video string `json:"video"`
	Count int    `json:"count"`
}

// likesOf returns the likes of a short span of time, less those that the processor generates.
func likesOf(liked []video, at, start time.Time, span, devInterval time.Duration) []like {
	var batch []like
	for _, v := range liked {
		rate := v.rate(at, start)
		if v.dev {
			rate -= 0.5 / devInterval.Seconds() // it chooses one of two videos
		}
		// Rounding by chance keeps the average.
		if count := int(rate*v.swell(at)*span.Seconds() + rand.Float64()); count > 0 {
			batch = append(batch, like{v.ID, count})
		}
	}
	return batch
}

// errRefused means that a setting forbids a request, so that repeating it is useless.
var errRefused = errors.New("the API refuses")

// client has a transport of its own, because the default one would use a proxy of the environment.
var client = &http.Client{Transport: new(http.Transport), Timeout: 2 * time.Second}

// call sends a request to the API, and decodes its answer.
func call(ctx context.Context, method, url string, body []byte, answer any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	switch response.StatusCode {
	case http.StatusOK:
		return json.Unmarshal(text, answer)
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound:
		return fmt.Errorf("%w: %s", errRefused, bytes.TrimSpace(text))
	}
	return fmt.Errorf("%s: %s", response.Status, text)
}
