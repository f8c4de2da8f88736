package respond

import (
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// unknownWarning begins the text of [WarnOfUnknown].
const unknownWarning = "this route ignores the parameter "

// labels are names that clients add on purpose, to bypass caches or to track links.
var labels = []string{"", "t", "ts", "v", "cb", "nocache", "fbclid", "gclid"}

// Parameters yields the parameters of a query that have a value. A name is in lower case, and lacks the brackets of
// ids[0]. A value is still percent-encoded.
func Parameters(rawQuery string) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for pair := range strings.SplitSeq(rawQuery, "&") {
			name, value, _ := strings.Cut(pair, "=")
			name, _ = url.QueryUnescape(name) // empty if it is malformed
			name, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(name)), "[")
			if value != "" && !yield(name, value) {
				return
			}
		}
	}
}

// UnknownParameters yields those of the [Parameters] that have none of the known names, and are no labels.
func UnknownParameters(rawQuery string, known ...string) iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for name, value := range Parameters(rawQuery) {
			if !slices.Contains(known, name) && !isLabel(name) && !yield(name, value) {
				return
			}
		}
	}
}

// firstUnknown returns the first of the [UnknownParameters], or "" if there is none.
func firstUnknown(rawQuery string, known ...string) string {
	for name := range UnknownParameters(rawQuery, known...) {
		return name
	}
	return ""
}

// WarnOfUnknown warns of the result of [firstUnknown]. A later call of [Warn] replaces this warning, since it
// knows more.
func WarnOfUnknown(h http.Header, rawQuery string, known ...string) {
	name := firstUnknown(rawQuery, known...)
	if name == "" {
		return
	}
	takes := "none"
	if len(known) > 0 {
		takes = "only " + strings.Join(known, ", ")
	}
	Warn(h, fmt.Sprintf("%s'%.40s': it takes %s", unknownWarning, name, takes))
}

func isLabel(name string) bool {
	return slices.Contains(labels, name) || strings.HasPrefix(name, "_") || strings.HasPrefix(name, "utm_")
}
