package lint_test

import (
	"fmt"
	"slices"
	"strings"
)

// rule is a rule about imports. The name of a package or an import also stands
// for all packages below that path: "processor" includes "processor/window".
type rule struct {
	text  string   // the rule in words, printed with each breach
	in    []string // packages to which the rule applies; if the list is empty, the rule applies to every package
	but   []string // packages to which the rule does not apply
	alone string   // a single package that is exempt; the rule still applies to the packages below it
	never []string // what must not be imported
	may   []string // exceptions: what may be imported although it is listed in rule.never
	mains bool     // whether main packages are exempt
	tests bool     // whether the rule also applies to tests

	example example
}

// example is an import that breaks a rule.
type example struct{ dir, imports string }

// Each of these constants stands for a group of imports.
const (
	ours       = module
	thirdParty = "…" // every import path that begins with a domain name, that is, whose first element has a dot
)

// fleettest runs whole programs inside tests, so it may wire them as a main function does.
const fleettest = "test/fleettest"

var rules = []rule{
	{
		text:    "Nothing but the standard library is imported by `likes`.",
		in:      []string{"likes"},
		never:   []string{ours, thirdParty},
		example: example{"likes", "github.com/twmb/franz-go/pkg/kgo"},
	},
	{
		text:    "`internal/loan` imports nothing that the cores may not, since they import it.",
		in:      []string{"internal/loan"},
		never:   []string{ours, thirdParty, "context", "io", "log", "math/rand", "net", "os", "runtime", "sync", "time"},
		example: example{"internal/loan", "os"},
	},
	apart("functions", "processor", "gateway"),
	apart("processor", "functions", "gateway"),
	apart("gateway", "functions", "processor"),
	{
		text: "The core, `processor/window`, has no I/O, clock, goroutine or logger; besides the standard library it imports `likes` and `internal/loan` only.",
		in:   []string{"processor/window"},
		never: []string{ours, thirdParty, "bufio", "context", "crypto/rand", "io", "log", "math/rand", "net", "os",
			"runtime", "sync", "syscall", "testing"},
		may:     []string{ours + "/likes", ours + "/internal/loan"},
		example: example{"processor/window", "log/slog"},
	},
	{
		text:    "Only `processor/internal/rocks` and `processor/internal/pairrocks` import RocksDB.",
		but:     []string{rooms + "rocks", rooms + "pairrocks"},
		never:   []string{"github.com/linxGnu/grocksdb"},
		example: example{"processor/pipeline", "github.com/linxGnu/grocksdb"},
		tests:   true,
	},
	{
		text:    "Linking RocksDB takes long, so only `processor/rocksdb` imports the stores that need it, even in tests.",
		but:     []string{"processor/rocksdb", rooms + "rocks", rooms + "pairrocks"},
		never:   []string{ours + "/" + rooms + "rocks", ours + "/" + rooms + "pairrocks"},
		example: example{"processor/pipeline", ours + "/" + rooms + "rocks"},
		tests:   true,
	},
	{
		text:    "Nothing in `internal/` imports a program; its tests may.",
		in:      []string{"internal"},
		never:   []string{ours},
		may:     []string{ours + "/internal", ours + "/likes"},
		example: example{"internal/testing/kafkatest", ours + "/processor/pipeline"},
	},
	{
		text:    "Only `gateway/internal/store` imports Pebble.",
		alone:   "gateway/internal/store",
		never:   []string{"github.com/cockroachdb/pebble"},
		example: example{"gateway/internal/feed", "github.com/cockroachdb/pebble/v2"},
		tests:   true,
	},
	{
		text:    "Only `gateway/server` imports `gateway/internal/store`.",
		alone:   "gateway/server",
		never:   []string{ours + "/gateway/internal/store"},
		example: example{"standalone/stack", ours + "/gateway/internal/store"},
	},
	{
		text:    "Only the main package of `functions` imports Lambda's library.",
		alone:   "functions",
		never:   []string{"github.com/aws/aws-lambda-go", "github.com/awslabs"},
		example: example{"functions/api", "github.com/aws/aws-lambda-go/lambda"},
		tests:   true,
	},
	{
		text:    "Only `internal/settings/iam` imports the SDK of AWS.",
		alone:   "internal/settings/iam",
		never:   []string{"github.com/aws/aws-sdk-go-v2"},
		example: example{"functions", "github.com/aws/aws-sdk-go-v2/aws"},
		tests:   true,
	},
	{
		text:    "Only `internal/trace` imports OpenTelemetry.",
		but:     []string{"internal/trace"},
		never:   []string{"go.opentelemetry.io"},
		example: example{"functions/api", "go.opentelemetry.io/otel"},
		tests:   true,
	},
	{
		text:    "The embedded broker, kfake, is linked into `standalone` and `test/simulation` only; tests start it with `internal/testing/kafkatest`.",
		but:     []string{"standalone", "test/simulation", "internal/kafka/keepalive", "internal/testing/kafkatest", fleettest, harness},
		never:   []string{"github.com/twmb/franz-go/pkg/kfake", ours + "/internal/kafka/keepalive", ours + "/internal/testing/kafkatest"},
		example: example{"processor/pipeline", "github.com/twmb/franz-go/pkg/kfake"},
	},
	{
		text:    "`settings` is read where programs are wired: in mains, `internal/process`, `functions/api`, `processor/pipeline`, `gateway/server`, `counter/internal/cluster`, `standalone` and the harnesses. Stages get their settings from `task.Env`, and every other package gets a Config.",
		but:     []string{"internal/settings", "standalone", "test/simulation", "internal/process", "functions/api", "processor/pipeline", "gateway/server", "counter/internal/cluster", "internal/testing", fleettest, "test/counttest", "test/apitest", "test/gatewaytest", rooms + "task", harness},
		mains:   true,
		never:   []string{ours + "/internal/settings"},
		example: example{"functions/internal/catalog", ours + "/internal/settings"},
	},
	{
		text:    "The Socket.IO server, `gateway/internal/socketio`, depends on neither likes nor Kafka.",
		in:      []string{"gateway/internal/socketio", "gateway/internal/clients"},
		never:   []string{ours, "github.com/twmb"},
		may:     []string{ours + "/gateway/internal/socketio", ours + "/gateway/internal/clients"},
		example: example{"gateway/internal/socketio/engineio", ours + "/likes"},
	},
	{
		text:    "The hub, `gateway/internal/followers`, imports no transport.",
		in:      []string{"gateway/internal/followers"},
		never:   []string{ours + "/gateway/internal/socketio", ours + "/gateway/internal/sse"},
		example: example{"gateway/internal/followers", ours + "/gateway/internal/sse"},
	},
	{
		text:    "The judge must not share the mistakes of the programs that it checks: of our packages, `test/chaos` and `internal/format/record` import `internal/format/record` and `test/chaos` only, even in tests. They may start programs with `internal/testing/program`, which has none of their logic.",
		in:      []string{"test/chaos", "internal/format/record"},
		never:   []string{ours},
		may:     []string{ours + "/test/chaos", ours + "/internal/format/record", ours + "/internal/testing/program"},
		tests:   true,
		example: example{"test/chaos/judge/cmd/judge", ours + "/likes"},
	},
	{
		text:  "The audit must not share the processors' mistakes either: of our packages, `counter/internal/audit`, `counter/internal/inspect` and `counter/internal/books` import `counter/internal/books`, `internal/kafka/kclient`, `internal/procedure`, `internal/format/record`, `internal/spool`, `internal/terminal`, `internal/wait` and `counter/internal/reader` only.",
		in:    []string{"counter/internal/audit", "counter/internal/inspect", "counter/internal/books"},
		never: []string{ours},
		may: []string{
			ours + "/internal/format/record", ours + "/internal/spool", ours + "/internal/terminal", ours + "/internal/wait",
			ours + "/internal/procedure", ours + "/internal/kafka/kclient", ours + "/counter/internal/reader",
			ours + "/counter/internal/books",
			ours + "/internal/testing/kafkatest", ours + "/internal/testing/faketime", // they know none of our formats
		},
		tests:   true,
		example: example{"counter/internal/books", ours + "/processor/window"},
	},
	{
		text:    "Nothing is imported from `standalone`, `test/simulation` or `counter`: they are at the top, below only `stacktest`, which runs a stack for their tests.",
		but:     []string{"standalone", "test/simulation", "counter", fleettest + "/stacktest"},
		never:   []string{ours + "/standalone", ours + "/test/simulation", ours + "/counter"},
		tests:   true,
		example: example{"processor/pipeline", ours + "/test/simulation"},
	},
	{
		text:    "`counter` imports neither `standalone` nor `test/simulation`; its tests may.",
		in:      []string{"counter"},
		never:   []string{ours + "/standalone", ours + "/test/simulation"},
		example: example{"counter", ours + "/standalone/internal/show"},
	},
	{
		text:    "Only tests and their harnesses import `test/fleettest`, since it links kfake.",
		but:     []string{fleettest, harness, "test/counttest"},
		never:   []string{ours + "/" + fleettest},
		example: example{"processor/pipeline", ours + "/" + fleettest},
	},
	{
		text:    "`internal/testing/program` imports only the standard library, so that `test/chaos` and the benchmarks get no logic of the programs through it.",
		in:      []string{"internal/testing/program"},
		never:   []string{ours, thirdParty},
		example: example{"internal/testing/program", ours + "/likes"},
	},
	{
		text:    "No shipped program imports `test/chaos`.",
		but:     []string{"test/chaos", "test/bench", "test/simulation"},
		never:   []string{ours + "/test/chaos"},
		example: example{"counter/internal/audit", ours + "/test/chaos/judge"},
	},
}

// apart returns the rule that one part of the system does not import the others.
func apart(stage string, others ...string) rule {
	r := rule{
		text:    "`functions`, `processor` and `gateway` never import each other: what they share, they share through topics.",
		in:      []string{stage},
		tests:   true,
		example: example{stage + "/x", ours + "/" + others[0]},
	}
	for _, o := range others {
		r.never = append(r.never, ours+"/"+o)
	}
	return r
}

// breaches returns a line for each import that the rule forbids.
func (r rule) breaches(all []pkg) []string {
	var found []string
	for _, p := range all {
		if !r.binds(p) {
			continue
		}
		imports := p.Imports
		if r.tests {
			imports = slices.Concat(p.Imports, p.Tests)
		}
		for _, i := range imports {
			if under(i, r.never) && !under(i, r.may) {
				found = append(found, fmt.Sprintf("%s imports %s", p.Dir, i))
			}
		}
	}
	return found
}

func (r rule) binds(p pkg) bool {
	if r.mains && p.Name == "main" || r.alone == p.Dir || under(p.Dir, r.but) {
		return false
	}
	return len(r.in) == 0 || under(p.Dir, r.in)
}

// under reports whether a path equals one of the prefixes or lies below one of them.
func under(name string, prefixes []string) bool {
	first, _, _ := strings.Cut(name, "/")
	return slices.ContainsFunc(prefixes, func(prefix string) bool {
		if prefix == thirdParty {
			return strings.Contains(first, ".")
		}
		return name == prefix || strings.HasPrefix(name, prefix+"/")
	})
}
