//go:build unix

package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"distributed-counter/internal/http/auth"
)

// environment returns the environment variables that AWS and the function's
// owner would set for the Lambda function.
func environment(cfg config, more ...string) []string {
	return append([]string{
		"PATH=" + os.Getenv("PATH"), "KAFKA_BROKERS=" + cfg.Broker, "VIDEO_EVENTS_INGESTION_TOPIC_NAME=" + cfg.topic,
	}, more...)
}

// event returns the event that API Gateway passes to the function for one like.
func event() []byte { return eventOf("/videos/{video_id}/likes", "/videos/"+video+"/likes", nil, "{}") }

// tickets are those of the contestants that need them.
var tickets = auth.Tickets{Secret: rand.Text() + rand.Text()}

// newTicket returns a ticket that the function has not seen yet.
func newTicket(kind auth.Kind) string {
	expiry := time.Now().Add(time.Hour + mathrand.N(1000*time.Hour))
	ticket, _ := tickets.Sign(kind, video, expiry) // the secret is long enough
	return ticket
}

func eventWithTicket() []byte {
	query := map[string]string{"ticket": newTicket(auth.LikeAndSee)}
	return eventOf("/videos/{video_id}/likes", "/videos/"+video+"/likes", query, "{}")
}

func eventOfHearts() []byte {
	return eventOf("/likes", "/likes", nil, fmt.Sprintf(`{"likes":[{"video":%q,"count":50,"key":%q,"ticket":%q}]}`,
		video, rand.Text(), newTicket(auth.HeartsAndSee)))
}

func eventOf(resource, path string, query map[string]string, body string) []byte {
	text, err := json.Marshal(map[string]any{
		"resource": resource, "path": path, "queryStringParameters": query,
		"httpMethod":     "POST",
		"headers":        map[string]string{"Content-Type": "application/json", "Host": "api.example"},
		"requestContext": map[string]any{"stage": "dev", "httpMethod": "POST", "requestId": "1"},
		"body":           body, "isBase64Encoded": false,
	})
	if err != nil {
		panic(err) // cannot happen: the event holds only strings, maps and a bool
	}
	return text
}

// answered reads the function's answer from body, and returns an error unless its status is 200.
func answered(body io.Reader) error {
	var a struct {
		StatusCode int    `json:"statusCode"`
		Body       string `json:"body"`
		Message    string `json:"errorMessage"`
	}
	if err := json.NewDecoder(body).Decode(&a); err != nil {
		return fmt.Errorf("read the Lambda's answer: %w", err)
	}
	if a.StatusCode != http.StatusOK {
		return fmt.Errorf("a like was answered with status %d: %s%s", a.StatusCode, a.Body, a.Message)
	}
	return nil
}

// hosted is a contestant: one of the ways of storing a like that the benchmark compares. It consists of the
// Lambda's executable (the bootstrap) and a minimal server of Lambda's Runtime API (2018-06-01). The server
// has only the endpoints that the bootstrap needs.
type hosted struct {
	*process
	server  *http.Server
	event   func() []byte
	events  chan []byte
	answers chan error
	ended   chan struct{}

	mu sync.Mutex // guards the next field
	at time.Time  // when the bootstrap first requested an event
}

func beginHosted(_ context.Context, cfg config) (contestant, error) { return host(cfg, event) }

// withTickets returns the beginning of a function that reads the secret of tickets as from Secrets Manager.
func withTickets(event func() []byte) func(context.Context, config) (contestant, error) {
	return func(_ context.Context, cfg config) (contestant, error) {
		return host(cfg, event, "COUNTER_TICKET_SECRET_ID=tickets")
	}
}

func host(cfg config, event func() []byte, env ...string) (contestant, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listen for requests from the Lambda's executable: %w", err)
	}
	h := &hosted{event: event, events: make(chan []byte), answers: make(chan error, 1), ended: make(chan struct{})}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /2018-06-01/runtime/invocation/next", h.next)
	take := func(w http.ResponseWriter, r *http.Request) {
		h.answers <- answered(r.Body)
		w.WriteHeader(http.StatusAccepted)
	}
	mux.HandleFunc("POST /2018-06-01/runtime/invocation/1/response", take)
	mux.HandleFunc("POST /2018-06-01/runtime/invocation/1/error", take)
	mux.HandleFunc("POST /2020-01-01/extension/register", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Lambda-Extension-Identifier", "bench")
		fmt.Fprint(w, "{}")
	})
	mux.HandleFunc("GET /2020-01-01/extension/event/next", func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-r.Context().Done():
		case <-h.ended:
		}
	})
	mux.HandleFunc("GET /secretsmanager/get", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"SecretString":%q}`, tickets.Secret)
	})
	h.server = &http.Server{Handler: mux, ReadHeaderTimeout: likeWait}
	go func() { _ = h.server.Serve(listener) }() // it returns when the server is closed
	_, port, _ := strings.Cut(listener.Addr().String(), ":")
	env = append(env, "AWS_LAMBDA_RUNTIME_API=127.0.0.1:"+port, "PARAMETERS_SECRETS_EXTENSION_HTTP_PORT="+port)
	h.process, err = startProcess(cfg.Dir, environment(cfg, env...), cfg.bootstrap)
	if err != nil {
		_ = h.server.Close()
		return nil, err
	}
	return h, nil
}

func (h *hosted) next(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	if h.at.IsZero() {
		h.at = time.Now()
	}
	h.mu.Unlock()
	select {
	case event := <-h.events:
		w.Header().Set("Lambda-Runtime-Aws-Request-Id", "1")
		w.Header().Set("Lambda-Runtime-Deadline-Ms", fmt.Sprint(time.Now().Add(10*time.Second).UnixMilli()))
		w.Header().Set("Lambda-Runtime-Invoked-Function-Arn", "arn:aws:lambda:eu-central-1:123456789012:function:likes")
		_, _ = w.Write(event)
	case <-r.Context().Done():
	case <-h.ended:
	}
}

func (h *hosted) asked() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.at
}

func (h *hosted) like(ctx context.Context) error {
	select {
	case h.events <- h.event():
	case <-h.gone:
		return h.why()
	case <-ctx.Done():
		return fmt.Errorf("the Lambda's executable did not request an event: %w", ctx.Err())
	}
	select {
	case err := <-h.answers:
		return err
	case <-h.gone:
		return h.why()
	case <-ctx.Done():
		return fmt.Errorf("the Lambda's executable did not answer a like: %w", ctx.Err())
	}
}

func (h *hosted) end() {
	h.process.end()
	close(h.ended)
	_ = h.server.Close()
}

// process is a running program.
type process struct {
	cmd  *exec.Cmd
	log  strings.Builder // to be read only after the process has ended
	gone chan struct{}
}

func startProcess(dir string, environ []string, command ...string) (*process, error) {
	path, err := filepath.Abs(command[0])
	if err != nil {
		return nil, err
	}
	p := &process{cmd: exec.Command(path, command[1:]...), gone: make(chan struct{})}
	p.cmd.Dir, p.cmd.Env = dir, environ
	p.cmd.Stdout, p.cmd.Stderr = &p.log, &p.log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that end can also kill the program's children
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", command[0], err)
	}
	go func() {
		_ = p.cmd.Wait() // the process's log shows how it ended
		close(p.gone)
	}()
	return p, nil
}

func (p *process) why() error {
	return fmt.Errorf("the measured process ended early; its output: %s", p.log.String())
}

func (p *process) pid() int { return p.cmd.Process.Pid }

// end sends SIGTERM to the process, waits up to five seconds for it to exit, and then kills its process group.
func (p *process) end() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	select {
	case <-p.gone:
	case <-time.After(5 * time.Second):
	}
	_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL) // kills whatever is left of the process group
	<-p.gone
}
