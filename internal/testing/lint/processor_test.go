package lint_test

import "slices"

const rooms = "processor/internal/"

// The packages in processor/internal that are no stage, from the bottom up. Any other package there is a stage,
// except for the harness.
var layers = []string{"every", "group", "recovery", "pace", "health", "commit", "schedule", "fetch", "topics", "trim", "task", "member"}

// The stores, and the core of VIEWER.
var parts = []string{
	ours + "/" + rooms + "rocks", ours + "/" + rooms + "pairstore", ours + "/" + rooms + "pairrocks",
	ours + "/" + rooms + "viewer/ledger",
}

// The harness runs whole processors for the tests of each package, so it stands above them all.
const harness = rooms + "pipelinetest"

func init() {
	var below []string
	for _, layer := range layers {
		rules = append(rules, rule{
			text:    "The packages in `processor/internal` import in one direction: see docs/internals/architecture.md.",
			in:      []string{rooms + layer},
			never:   []string{ours + "/processor/internal"}, // only tests can import pipeline without a cycle
			may:     append(slices.Clone(below), ours+"/"+harness),
			tests:   true,
			example: example{rooms + layer, ours + "/" + rooms + "member"},
		})
		below = append(below, ours+"/"+rooms+layer)
	}
	rules = append(rules, rule{
		text:    "Only `processor/pipeline` imports a stage, or `member`, which runs the stages.",
		alone:   "processor/pipeline",
		never:   []string{ours + "/processor/internal"},
		may:     slices.Concat(below[:len(below)-1], parts),
		example: example{rooms + "partition", ours + "/" + rooms + "count"},
	}, rule{
		text:    "Only tests import `processor/internal/pipelinetest`.",
		never:   []string{ours + "/" + harness},
		example: example{"processor/pipeline", ours + "/" + harness},
	}, rule{
		text:    "The core of VIEWER has no I/O, goroutine or logger; it imports only `likes`, `internal/format/pairs` and `internal/loan`.",
		in:      []string{rooms + "viewer/ledger"},
		never:   []string{ours, thirdParty, "context", "io", "log", "math/rand", "net", "os", "sync"},
		may:     []string{ours + "/likes", ours + "/internal/format/pairs", ours + "/internal/loan"},
		example: example{rooms + "viewer/ledger", "log/slog"},
	}, rule{
		text:    "`processor/internal/recovery` has no I/O, clock, goroutine or logger.",
		in:      []string{rooms + "recovery"},
		never:   []string{ours, thirdParty, "context", "io", "log", "math/rand", "net", "os", "sync", "time"},
		example: example{rooms + "recovery", "time"},
	})
}
