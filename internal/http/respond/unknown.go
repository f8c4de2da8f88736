package respond

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// unknownWarning begins the text of [WarnOfUnknown].
const unknownWarning = "this route ignores the parameter "

// labels are names that clients add on purpose, to bypass caches or to track links.
var labels = []string{"", "t", "ts", "v", "cb", "nocache", "fbclid", "gclid"}

// UnknownParameter returns the first parameter in a query that has a value, and none of the known names in any letter
// case. It returns "" if there is none.
func UnknownParameter(rawQuery string, known ...string) string {
	for pair := range strings.SplitSeq(rawQuery, "&") {
		name, value, _ := strings.Cut(pair, "=")
		name, _ = url.QueryUnescape(name) // empty if it is malformed
		name, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(name)), "[")
		if value != "" && !slices.Contains(known, name) && !isLabel(name) {
			return name
		}
	}
	return ""
}

// WarnOfUnknown warns of the result of [UnknownParameter]. A later call of [Warn] replaces this warning, since it
// knows more.
func WarnOfUnknown(h http.Header, rawQuery string, known ...string) {
	name := UnknownParameter(rawQuery, known...)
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
