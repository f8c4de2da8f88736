package lint_test

import "slices"

const rooms = "processor/internal/"

// The packages in processor/internal that are no stage, from the bottom up. Any other package there is a stage.
var layers = []string{"health", "commit", "fetch", "topics", "task", "member"}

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
		may:     below[:len(below)-1],
		example: example{rooms + "partition", ours + "/" + rooms + "count"},
	})
}
