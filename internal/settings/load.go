package settings

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// prefix is reserved for this project's settings. So an unknown name with this prefix is taken to be misspelled.
// Variables that Kubernetes has set are an exception: see ofService.
const prefix = "COUNTER_"

// tracePrefix begins OpenTelemetry's variables. A cluster may set them for all its programs, with values that
// only others understand, so the standard demands a warning instead of an error.
const tracePrefix = "OTEL_"

// Load reads the settings from environ, which has the format of os.Environ. If a name
// occurs more than once, its last value counts. Load reads nothing else.
//
// The error joins all faults, one line each: values that are not accepted, and unknown names
// that begin with COUNTER_. If there are no such faults, Load checks whether the values fit
// together, and the error lists the conflicts. After an error, the caller must not use the
// settings, but may log the returned notes (see [Note]).
func Load(environ []string) (Settings, []Note, error) {
	l := loader{env: parse(environ), known: map[string]bool{}}
	for _, row := range Table() {
		l.read(row)
	}
	l.unknown()
	l.faults = append(l.faults, applyPrefix(&l.settings)...)
	l.settings.Topics = l.settings.Topics.WithInternal()
	if len(l.faults) == 0 {
		l.faults = check(&l.settings)
	}
	return l.settings, l.notes, errors.Join(l.faults...)
}

func parse(environ []string) map[string]string {
	env := make(map[string]string, len(environ))
	for _, line := range environ {
		name, value, _ := strings.Cut(line, "=")
		env[name] = strings.TrimSpace(value)
	}
	return env
}

type loader struct {
	env      map[string]string
	known    map[string]bool
	settings Settings
	notes    []Note
	faults   []error
}

// read takes a setting's value from the environment, and stores it. If the environment has no value, read stores the
// default.
func (l *loader) read(row Setting) {
	name, value := l.lookup(row)
	if row.set == nil {
		if name != "" {
			l.note(name, "has no use here and is ignored: "+row.Meaning)
		}
		return
	}
	if name != "" && strings.HasPrefix(name, tracePrefix) {
		if row.set(&l.settings, value) == nil {
			return
		}
		l.warn(name, "is ignored: expected "+row.Accepts)
		name = ""
	}
	if name == "" {
		name, value = row.Name, row.Default
		if row.derived != nil {
			value = row.derived(&l.settings)
		}
		if value == "" {
			return
		}
	}
	err := row.set(&l.settings, value)
	if text, is := errors.AsType[warning](err); is {
		l.warn(name, string(text))
	} else if err != nil {
		if row.secret {
			value = "(hidden)"
		}
		fault := fmt.Errorf("%s is %q: expected %s", name, clip(value), row.Accepts)
		if !errors.Is(err, errNotAccepted) && hide(value) == value { // the cause may quote a piece of a secret
			fault = fmt.Errorf("%w; %w", fault, err)
		}
		l.faults = append(l.faults, fault)
	}
}

// lookup returns the value that the environment has for a setting, and the name of the
// variable that holds the value. The name is empty if the setting is not set. If two
// names for the same setting have different values, lookup adds a note.
func (l *loader) lookup(row Setting) (name, value string) {
	for _, n := range append([]string{row.Name}, row.Aliases...) {
		l.known[n] = true
		v := l.env[n]
		switch {
		case v == "":
		case name == "":
			name, value = n, v
		case v != value:
			l.note(n, "is ignored: "+name+" is set too, and takes precedence")
		}
	}
	return name, value
}

func (l *loader) note(name, text string) {
	l.notes = append(l.notes, Note{Name: name, Text: text})
}

func (l *loader) warn(name, text string) {
	l.notes = append(l.notes, Note{Name: name, Text: text, Warning: true})
}

// unknown reports the variables that look like settings, but are none.
func (l *loader) unknown() {
	for _, name := range slices.Sorted(maps.Keys(l.env)) {
		switch upper := strings.ToUpper(name); {
		case l.known[name]:
		case strings.HasPrefix(name, prefix) && !l.ofService(name):
			l.faults = append(l.faults, fmt.Errorf("%s: there is no such setting: %s", clip(name), l.nearest(name)))
		case l.env[name] == "":
		case l.known[upper] && l.env[upper] == "":
			l.warn(name, "is ignored: write its name in capitals")
		case strings.HasPrefix(name, tracePrefix) && l.settings.Traces.url() != "" && !l.ofService(name):
			l.note(name, "has no use here and is ignored: traces are sent as OTLP over HTTP with protobuf")
		}
	}
}

// ofService reports whether the named variable is one that Kubernetes sets for a Service. For the Service
// counter-gateway, for example, Kubernetes sets COUNTER_GATEWAY_SERVICE_HOST, COUNTER_GATEWAY_PORT and
// similar variables in every container.
func (l *loader) ofService(name string) bool {
	for host := range l.env {
		service, found := strings.CutSuffix(host, "_SERVICE_HOST")
		if !found {
			continue
		}
		rest, found := strings.CutPrefix(name, service)
		if found && (rest == "_SERVICE_HOST" || rest == "_SERVICE_PORT" || rest == "_PORT" ||
			strings.HasPrefix(rest, "_SERVICE_PORT_") || strings.HasPrefix(rest, "_PORT_")) {
			return true
		}
	}
	return false
}

// nearest suggests the known name that has the least edit distance to the given name. One
// suggestion helps more than a list of fifty names. In a tie, nearest prefers the name with
// the longest common prefix, since typing mistakes are rare at the start of a name.
func (l *loader) nearest(name string) string {
	best, least := "", 4 // a name that differs by 4 edits or more is not a misspelling
	for known := range l.known {
		if !strings.HasPrefix(known, prefix) {
			continue
		}
		d := distance(name, known)
		if d < least || d == least && best != "" && (shared(name, known) > shared(name, best) ||
			shared(name, known) == shared(name, best) && known < best) {
			best, least = known, d
		}
	}
	if best == "" {
		return "expected one of the names in docs/reference/settings.md"
	}
	return "expected " + best + "?"
}

// shared returns the length of the common prefix of two names.
func shared(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// distance returns the edit distance (Levenshtein) between two names.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := diagonal
			if a[i] != b[j] {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, diagonal+1)
		}
	}
	return row[len(b)]
}

// check returns the faults that involve more than one setting.
func check(s *Settings) []error {
	var faults []error
	if s.DedupeWindow > s.IngestionRetention {
		faults = append(faults, fmt.Errorf(
			"COUNTER_DEDUPE_WINDOW is %q: expected at most COUNTER_INGESTION_RETENTION, which is %q: when a processor starts, it reads the idempotency keys again from the ingestion topic",
			short(s.DedupeWindow), short(s.IngestionRetention)))
	}
	if err := closeListings(s); err != nil {
		faults = append(faults, err)
	}
	t := s.Topics
	seen := map[string]string{}
	for _, n := range []struct{ name, topic string }{
		{"VIDEO_EVENTS_INGESTION_TOPIC_NAME", t.Ingestion}, {"the topic of positions", t.Positions},
		{"VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME", t.Repartition}, {"the changelog", t.Changelog},
		{"the temporary topic of `counter resize`", t.Resize}, {"the topic of erasures", t.Erasures},
		{"LIKES_1_MIN_AGGREGATION_TOPIC_NAME", t.Aggregations[0]},
		{"LIKES_5_MIN_AGGREGATION_TOPIC_NAME", t.Aggregations[1]},
		{"LIKES_10_MIN_AGGREGATION_TOPIC_NAME", t.Aggregations[2]},
		{"VIDEO_LIKES_LIVE_TOPIC_NAME", t.Live}, {"VIDEO_CLICKS_DEAD_TOPIC_NAME", t.Dead},
		{"VIEWER_INTENTS_TOPIC_NAME", s.Viewers.Intents}, {"VIEWER_LIKES_TOPIC_NAME", s.Viewers.Pairs},
	} {
		// Kafka refuses topics that differ only in dots and underscores, since its metrics
		// write a dot as an underscore.
		key := strings.ReplaceAll(n.topic, ".", "_")
		if other, taken := seen[key]; taken {
			faults = append(faults, fmt.Errorf("%s is %q: expected a topic of its own, but %s is the same topic (Kafka treats a dot in a topic name like an underscore)", n.name, n.topic, other))
		}
		seen[key] = n.name
	}
	return faults
}
