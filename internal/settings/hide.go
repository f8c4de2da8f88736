package settings

import (
	"regexp"
	"strings"
)

// secretParts finds the secrets that people put into settings that are not meant for them. A malformed value does not
// show where its secret ends, so each pattern takes as much as could belong to it.
var secretParts = []struct {
	pattern *regexp.Regexp
	shown   string
}{
	// PEM text, also in base64, may include a key.
	{regexp.MustCompile(`(?s).*(-----BEGIN |-----END |LS0tLS1CRUdJTi).*`), "(PEM text)"},
	// A login stands before a host, with or without a scheme.
	{regexp.MustCompile(`(?s)(\w://)(?:[^/]*:.*|[^/]*)@`), "${1}(hidden)@"},
	{regexp.MustCompile(`(?s)((?:^|["'\s,;])[\w.@-]+:)/?[^/].*@`), "${1}(hidden)@"},
	// A URL's query may have a token under any name.
	{regexp.MustCompile(`(?s)([\w/]\?[\w-]+=).+`), "${1}(hidden)"},
	// Connection strings, JSON and two variables on one line name their secrets.
	{regexp.MustCompile(`(?is)((?:password|pwd|secret|token|keys?|headers)(?:\s*=|["']\s*:|:\s)).+`), "${1}(hidden)"},
	{regexp.MustCompile(`(?s)(_(?:PASSWORD|SECRET|KEYS?)[\s:]).+`), "${1}(hidden)"},
}

// hide returns a value without the parts that look like secrets.
func hide(value string) string {
	for _, part := range secretParts {
		value = part.pattern.ReplaceAllString(value, part.shown)
	}
	return value
}

// clip returns a value as a message may quote it: without secrets, and short enough for one line.
func clip(v string) string {
	const longest = 80
	v = hide(v)
	if len(v) <= longest {
		return v
	}
	return strings.ToValidUTF8(v[:longest], "") + "…"
}
