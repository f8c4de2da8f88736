package manual_test

import (
	"os"
	"slices"
	"testing"
)

// printed has the pages and headings that a program, script or alert of a supported release prints. They must stay.
var printed = map[string][]string{
	"access.md": nil, "button.md": nil, "monitoring.md": nil, "reading.md": nil, "sign-in.md": nil,
	"one-server.md": {"copies-over-sftp", "what-a-backup-may-use"},
	"running.md":    {"on-your-own-kafka"},
	"troubleshooting.md": {
		"what-holds-counting-up", "count-again-without-a-store", "rebuild-topics-from-the-stores",
		"return-to-the-previous-number-of-partitions", "write-the-pairs-again", "fill-a-new-topic-of-pairs",
		"no-api-or-no-gateway-runs", "the-api-answers-503", "a-stuck-transaction", "likes-have-expired",
		"a-gateway-cannot-reach-kafka", "counts-are-late",
		"a-gateway-cannot-read-viewers-likes", "the-changelog-check", "one-broker-was-down-for-more-than-a-day",
	},
	"reference/history.md": {"copying-the-history", "bring-back-a-history-that-was-set-aside"},
}

func TestPrintedPagesLeadToTheirAnswers(t *testing.T) {
	for name, headings := range printed {
		text, err := os.ReadFile(root + "/docs/" + name)
		if err != nil {
			t.Error(err)
			continue
		}
		for _, heading := range headings {
			if !slices.Contains(anchors(string(text)), heading) {
				t.Errorf("%s lacks the heading %s", name, heading)
			}
		}
	}
}
