package main_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/sockettest"
)

// object is a JSON object. The result of a step is one, with a "status" or an "exit" code.
type object = map[string]any

// session runs the steps of testdata/replay/script.txt, which describes them, with the programs of one version.
type session struct {
	t        *testing.T
	programs string            // the folder of standalone and counter
	source   string            // the version's checkout
	dir      string            // the working directory of all programs
	settings []string          // from the steps "load" and "start"
	places   map[string]string // the addresses of standalone, by their placeholders
}

func newSession(t *testing.T, source, programs string) *session {
	unused, err := net.Listen("tcp", "127.0.0.1:0") // stands in for the broker until standalone has started
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unused.Close() })
	return &session{t: t, source: source, programs: programs, dir: t.TempDir(),
		places: map[string]string{"{kafka}": unused.Addr().String()}}
}

var word = regexp.MustCompile("\"(?:[^\"\\\\]|\\\\.)*\"|`[^`]*`|\\S+")

// words splits a step at spaces. A word may be a string literal of Go.
func words(step string) []string {
	all := word.FindAllString(step, -1)
	for i, w := range all {
		if unquoted, err := strconv.Unquote(w); err == nil {
			all[i] = unquoted
		}
	}
	return all
}

// reads reports whether a step changes nothing, so that it may be repeated until the counts have arrived.
func reads(step string) bool { return readingStep.MatchString(step) }

var readingStep = regexp.MustCompile(
	`^(GET|HEAD|OPTIONS|stream|socket|topic|counter (status|inspect|audit|settings|transactions))\b`)

// do runs a step, and returns its result without what differs from run to run.
func (s *session) do(step string) object {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	for placeholder, address := range s.places {
		step = strings.ReplaceAll(step, placeholder, address)
	}
	var result object
	var err error
	switch w := words(step); w[0] {
	case "file":
		result, err = object{}, s.write(w[1], w[2])
	case "load":
		result, err = s.load(ctx, w[1])
	case "start":
		result, err = s.start(w[1:])
	case "counter":
		result, err = s.counter(ctx, w[1:])
	case "stream":
		method := http.MethodGet
		if len(w) > 3 {
			method = w[3]
		}
		result, err = stream(ctx, method, w[1], w[2])
	case "socket":
		result, err = socket(ctx, s.places["{gateway}"], w[1], w[2])
	case "topic":
		result, err = topic(ctx, s.places["{kafka}"], w[1], w[2])
	default:
		result, err = request(ctx, w[0], w[1], w[2:])
	}
	if err != nil {
		return object{"error": err.Error()}
	}
	text, _ := json.Marshal(result) // cannot fail: the values are texts, numbers or decoded JSON
	return steady(decoded(text)).(object)
}

// decoded returns the value of JSON, or any other text as it is.
func decoded(text []byte) (value any) {
	if !json.Valid(text) {
		return string(text)
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	_ = dec.Decode(&value) // the syntax is valid
	return value
}

func (s *session) write(name, text string) error {
	path := filepath.Join(s.dir, name)
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o600))
}

// command returns a program with the session's settings. Whatever they say, it stays on loopback and on free ports.
func (s *session) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	const free = "127.0.0.1:0"
	cmd := exec.CommandContext(ctx, filepath.Join(s.programs, program), args...)
	cmd.Dir = s.dir
	cmd.Env = slices.Concat(s.settings, []string{"KAFKA_BROKERS=" + s.places["{kafka}"],
		"COUNTER_KAFKA_ADDR=" + free, "COUNTER_API_ADDR=" + free, "COUNTER_GATEWAY_ADDR=" + free,
		"COUNTER_ADMIN_ADDR=" + free, "COUNTER_LOG_FORMAT=json"})
	return cmd
}

// output runs a command, and returns its exit code and its standard output.
func output(cmd *exec.Cmd) (object, []byte, error) {
	out, err := cmd.Output()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		return nil, nil, err
	}
	return object{"exit": cmd.ProcessState.ExitCode()}, out, nil
}

// load makes a text the file config/.env, and takes the session's settings from it, as make does.
func (s *session) load(ctx context.Context, text string) (object, error) {
	const name = "scripts/run/env.sh"
	script, err := os.ReadFile(filepath.Join(s.source, name))
	if err := errors.Join(err, s.write(name, string(script)), s.write("config/.env", text)); err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, "bash", name, "env", "-0")
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + os.Getenv("PATH")}
	result, out, err := output(cmd)
	if err != nil {
		return nil, err
	}
	s.settings = slices.DeleteFunc(strings.Split(string(out), "\x00"), ofTheShell.MatchString)
	slices.Sort(s.settings)
	result["settings"] = s.settings
	return result, nil
}

// ofTheShell matches what is no setting: the variables of bash, and the notes of env.sh for the other scripts.
var ofTheShell = regexp.MustCompile(`^((PATH|PWD|OLDPWD|SHLVL|_|AS_IN_FILE|EXPANDED_BY_COMPOSE)=|$)`)

// start starts standalone, which runs until the test ends.
func (s *session) start(settings []string) (object, error) {
	s.settings = append(s.settings, settings...)
	cmd := s.command(s.t.Context(), "standalone")
	log, err := cmd.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	s.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	var last string
	for lines := bufio.NewScanner(log); lines.Scan(); {
		var line struct {
			Msg, API, Open string
			Kafka          []string
		}
		last = lines.Text()
		_ = json.Unmarshal(lines.Bytes(), &line) // other lines have other members
		switch line.Msg {
		case "starting":
			s.places = map[string]string{"{api}": "http://" + line.API, "{kafka}": line.Kafka[0]}
		case "ready":
			s.places["{gateway}"] = strings.Replace(line.Open, "localhost", "127.0.0.1", 1)
			go func() { _, _ = io.Copy(io.Discard, log) }() // a full pipe would block the program
			return object{"exit": 0}, nil
		}
	}
	return nil, fmt.Errorf("standalone has ended: %s", last)
}

// counter runs the command. Its output counts only if it is for programs: JSON, or an export.
func (s *session) counter(ctx context.Context, args []string) (object, error) {
	result, out, err := output(s.command(ctx, "counter", args...))
	if err == nil && (json.Valid(out) || args[0] == "export") {
		result["output"] = decoded(out)
	}
	return result, err
}

var badgeTitle = regexp.MustCompile(`<title>.*</title>`)

// request sends a request with headers, which are written "Name: value", and perhaps a body.
func request(ctx context.Context, method, url string, more []string) (object, error) {
	header, body := http.Header{}, ""
	for _, w := range more {
		if name, value, is := strings.Cut(w, ": "); is && !strings.HasPrefix(w, "{") {
			header.Add(name, value)
		} else {
			body = w
		}
	}
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header = header
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	result := object{"status": resp.StatusCode}
	if origin := resp.Header.Get("Access-Control-Allow-Origin"); header.Get("Origin") != "" {
		result["readable"] = origin == "*" || origin == header.Get("Origin")
	}
	if resp.StatusCode < 300 && len(answer) > 0 { // the wording of a refusal may change
		result["type"], _, _ = strings.Cut(resp.Header.Get("Content-Type"), ";")
		if result["body"] = decoded(answer); result["type"] == "image/svg+xml" {
			result["body"] = string(badgeTitle.Find(answer)) // the drawing may change
		}
	}
	return result, err
}

// stream returns the first server-sent event of a name.
func stream(ctx context.Context, method, url, event string) (object, error) {
	r, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
		if lines.Text() == "event: "+event && lines.Scan() {
			return object{"data": decoded(bytes.TrimPrefix(lines.Bytes(), []byte("data: ")))}, nil
		}
	}
	return nil, fmt.Errorf("status %d, and no such event", resp.StatusCode)
}

// socket follows a video over Socket.IO, and returns the first event of a name.
func socket(ctx context.Context, gateway, video, event string) (object, error) {
	c, err := sockettest.Connect(ctx, sockettest.Options{URL: "ws" + strings.TrimPrefix(gateway, "http") + "/socket.io/"})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	for err = c.Emit("register_room", object{"rooms": []string{video}}); err == nil; {
		var e sockettest.Event
		if e, err = c.NextWithin(10 * time.Second); e.Name == event {
			return object{"data": e.Args}, nil
		}
	}
	return nil, err
}

// topic returns the first committed record of a key.
func topic(ctx context.Context, broker, name, key string) (object, error) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(name),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(100*time.Millisecond))
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for _, r := range cl.PollFetches(ctx).Records() {
			if string(r.Key) == key {
				return object{"data": decoded(r.Value)}, nil
			}
		}
	}
	return nil, ctx.Err()
}

var (
	// unsteady matches the names of members whose values depend on timing or chance, or are prose.
	unsteady = regexp.MustCompile(`^(receipt|token|late|notes|copy)$`)
	instant  = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|\+00:00)?`)
	port     = regexp.MustCompile(`(127\.0\.0\.1:)\d+`)
)

// steady removes unsteady members, and masks ports and all times after 2025. The script's own times are older.
// A list of settings becomes an object, so that later versions may add to it.
func steady(value any) any {
	switch v := value.(type) {
	case string:
		return instant.ReplaceAllStringFunc(port.ReplaceAllString(v, "$1<port>"), func(at string) string {
			if at >= "2026" {
				return "<time>"
			}
			return at
		})
	case []any:
		named := object{}
		for i := range v {
			v[i] = steady(v[i])
			if setting, _ := v[i].(object); setting["name"] != nil && setting["value"] != nil {
				named[fmt.Sprint(setting["name"])] = setting["value"]
			}
		}
		if len(named) > 0 {
			return named
		}
	case object:
		for name := range v {
			if v[name] = steady(v[name]); unsteady.MatchString(name) {
				delete(v, name)
			}
		}
	}
	return value
}
