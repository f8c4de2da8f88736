package probe

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"distributed-counter/test/bench/program"
)

// StatusError is an answer with another status than the expected one.
type StatusError struct {
	Status int
	text   string
}

func (e *StatusError) Error() string { return e.text }

// Send sends a request, with a token or a key unless bearer is empty, and discards the answer. It expects
// the status 200, or 202 after a PUT, and otherwise returns a [StatusError].
func Send(ctx context.Context, client *http.Client, method, url, bearer string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if bearer != "" {
		req.Header.Set("Authorization", "Bearer "+bearer)
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	status := resp.StatusCode
	if status != http.StatusOK && (status != http.StatusAccepted || method != http.MethodPut) {
		answer, _ := io.ReadAll(resp.Body) // the status is the error
		return &StatusError{status, fmt.Sprintf("%s %s: %s: %s", method, req.URL.Path, resp.Status, answer)}
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// Stream follows videos at a gateway, and passes each server-sent event to see, which must not keep the data.
// It always returns an error, which says why the stream has ended.
func Stream(ctx context.Context, gateway string, videos []string, see func(event string, data []byte) error) error {
	answer, err := program.Get(ctx, gateway+"/videos/likes/stream?ids="+strings.Join(videos, ","))
	if err != nil {
		return fmt.Errorf("open a stream: %w", err)
	}
	defer answer.Body.Close()
	lines := bufio.NewScanner(answer.Body)
	for lines.Scan() {
		event, found := strings.CutPrefix(lines.Text(), "event: ")
		if !found || !lines.Scan() {
			continue
		}
		if err := see(event, bytes.TrimPrefix(lines.Bytes(), []byte("data: "))); err != nil {
			return err
		}
	}
	return errors.Join(fmt.Errorf("a stream has ended, with the status %s", answer.Status), lines.Err())
}
