package program

import (
	"fmt"
	"io"
	"strings"
)

// Value is one measured quantity. By the convention of Go's benchmarks its
// unit is a word, such as "likes/s", "cpu-s/M-likes" or "p99-ms".
type Value struct {
	N    float64
	Unit string
}

// PrintLine prints a result as a line of Go's benchmark format, for tools such
// as benchstat:
//
//	BenchmarkThroughput/work=zipf/who=ours 1 825000 likes/s 1.13 cpu-s/M-likes
//
// The given name is printed after "Benchmark", with "-" in place of spaces and
// commas. Each line holds the result of one run; benchstat compares several runs.
func PrintLine(w io.Writer, name string, values ...Value) {
	var b strings.Builder
	b.WriteString("Benchmark" + strings.Map(func(r rune) rune {
		if r <= ' ' || r == ',' {
			return '-'
		}
		return r
	}, name) + " 1")
	for _, v := range values {
		fmt.Fprintf(&b, " %.6g %s", v.N, v.Unit)
	}
	fmt.Fprintln(w, b.String())
}
