package lint_test

import "slices"

const rooms = "processor/internal/"

// The packages in processor/internal that are no stage, from the bottom up. Any other package there is a stage.
var layers = []string{"health", "commit", "fetch", "topics", "task", "member"}

// The parts of VIEWER that are packages of their own.
var parts = []string{ours + "/" + rooms + "pairstore", ours + "/" + rooms + "viewer/ledger"}

func init() {
	var below []string
	for _, layer := range layers {
		rules = append(rules, rule{
			text:    "The packages in `processor/internal` import in one direction: see docs/architecture.md.",
			in:      []string{rooms + layer},
			never:   []string{ours + "/processor/internal", ours + "/processor/pipeline"},
			may:     slices.Clone(below),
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
		text:    "The core of VIEWER has no I/O, goroutine or logger; it imports only `likes` and `internal/pairs`.",
		in:      []string{rooms + "viewer/ledger"},
		never:   []string{ours, thirdParty, "context", "io", "log", "math/rand", "net", "os", "sync"},
		may:     []string{ours + "/likes", ours + "/internal/pairs"},
		example: example{rooms + "viewer/ledger", "log/slog"},
	})
}
