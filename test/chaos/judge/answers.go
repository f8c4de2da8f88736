package judge

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

// ReadAnswers reads the log that package load writes. Each line has three fields: the time of the
// answer in milliseconds, the answer, and the video. For a bad record, the third field is a digest of its value.
// The answers are
//
//	acknowledged  the like must count exactly once, however often it was sent with its key
//	refused       the like does not count
//	unknown       the like was never acknowledged: it counts once, or not at all
//	bad           Kafka acknowledged a bad record that was sent to it directly
//	intent        the API acknowledged a viewer's intent; the third field is receipt/viewer/value
func ReadAnswers(r io.Reader) (Answers, error) {
	a := Answers{Acknowledged: make(map[string]uint64), Unknown: make(map[string]uint64)}
	lines := bufio.NewScanner(r)
	for n := 1; lines.Scan(); n++ {
		f := strings.Fields(lines.Text())
		if len(f) != 3 {
			return a, fmt.Errorf("line %d of the log of answers has %d words, want 3: %q", n, len(f), lines.Text())
		}
		switch video := f[2]; f[1] {
		case "acknowledged":
			a.Acknowledged[video]++
		case "unknown":
			a.Unknown[video]++
		case "refused":
		case "bad":
			a.Bad++
		case "intent":
			a.Intents = append(a.Intents, f[2])
		default:
			return a, fmt.Errorf("line %d of the log of answers has the unknown answer %q", n, f[1])
		}
	}
	return a, lines.Err()
}
