package settings

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"distributed-counter/internal/http/remote"
)

// kind describes the accepted values of a setting, in words and as a function that checks
// and stores a value. The words and the function are made from the same bounds, so that the
// documentation matches the check.
type kind struct {
	accepts string
	set     func(*Settings, string) error
}

// warning is the error of a kind that has stored a value, although a part of the value has no effect.
type warning string

func (w warning) Error() string { return string(w) }

// errNotAccepted is the usual error of a kind. The loader adds the name, the value and what
// was expected. Any other error of a kind says why a value is ambiguous.
var errNotAccepted = errors.New("not accepted")

func row(name, value, users, meaning string, k kind) Setting {
	return Setting{Name: name, Default: value, UsedBy: users, Meaning: meaning, Accepts: k.accepts, set: k.set}
}

func (s Setting) also(names ...string) Setting { s.Aliases = names; return s }

// hidden returns s marked as a secret, so that its value never appears in errors and logs.
func (s Setting) hidden() Setting { s.secret = true; return s }

// PublicNames returns the names and aliases of all settings that are no secrets.
func PublicNames() (names []string) {
	for _, row := range Table() {
		if !row.secret {
			names = append(append(names, row.Name), row.Aliases...)
		}
	}
	return names
}

// follows returns s with a default that depends on other settings. The argument 'derived'
// computes the default, and the argument 'words' describes it for the documentation.
func (s Setting) follows(words string, derived func(*Settings) string) Setting {
	s.Default, s.derived = words, derived
	return s
}

func duration(field func(*Settings) *time.Duration, low, high time.Duration) kind {
	return kind{
		accepts: fmt.Sprintf("a duration from %s to %s in whole milliseconds, such as 250ms, 5s or 1m30s", short(low), short(high)),
		set: func(s *Settings, v string) error {
			d, err := parseDuration(v)
			if err != nil {
				return err
			}
			if d < low || d > high || d%time.Millisecond != 0 {
				return errNotAccepted
			}
			*field(s) = d
			return nil
		},
	}
}

// short formats a duration as 1h rather than 1h0m0s.
func short(d time.Duration) string {
	t := d.String()
	if strings.HasSuffix(t, "m0s") {
		t = strings.TrimSuffix(t, "0s")
	}
	if strings.HasSuffix(t, "h0m") {
		t = strings.TrimSuffix(t, "0m")
	}
	return t
}

func integer(field func(*Settings) *int, low, high int) kind {
	return number(field, low, high, parseInteger)
}

// mebibytes accepts a number of MiB, or a size with a unit.
func mebibytes(field func(*Settings) *int, low, high int) kind {
	k := number(field, low, high, func(v string) (int, error) { return parseSize(v, 1<<20) })
	k.accepts += ", in whole MiB or with a unit, such as 1GiB"
	return k
}

// byteSize accepts a number of bytes, or a size with a unit.
func byteSize(field func(*Settings) *int, low, high int) kind {
	k := number(field, low, high, func(v string) (int, error) { return parseSize(v, 1) })
	k.accepts += ", in bytes or with a unit, such as 64KiB"
	return k
}

func number(field func(*Settings) *int, low, high int, read func(string) (int, error)) kind {
	return kind{
		accepts: fmt.Sprintf("a number from %d to %d", low, high),
		set: func(s *Settings, v string) error {
			n, err := read(v)
			if err != nil || n < low || n > high {
				return errNotAccepted
			}
			*field(s) = n
			return nil
		},
	}
}

func oneOf(store func(*Settings, string), values ...string) kind {
	return kind{
		accepts: strings.Join(values, " or "),
		set: func(s *Settings, v string) error {
			i := slices.IndexFunc(values, func(choice string) bool { return isChoice(v, choice) })
			if i < 0 {
				return errNotAccepted
			}
			store(s, values[i])
			return nil
		},
	}
}

func boolean(field func(*Settings) *bool) kind {
	return kind{
		accepts: "on or off, true or false, yes or no, 1 or 0",
		set: func(s *Settings, v string) error {
			on, known := truths[strings.ToLower(v)]
			if !known {
				return errNotAccepted
			}
			*field(s) = on
			return nil
		},
	}
}

// level accepts the names of slog's log levels. It also accepts the names of Python's log levels, because this project
// replaces programs that were written in Python.
func level(field func(*Settings) *slog.Level) kind {
	names := map[string]slog.Level{
		"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "warning": slog.LevelWarn,
		"error": slog.LevelError, "critical": slog.LevelError, "fatal": slog.LevelError, "trace": slog.LevelDebug,
	}
	return kind{
		accepts: "debug (or trace), info, warn (or warning), error (or critical, fatal)",
		set: func(s *Settings, v string) error {
			l, ok := names[strings.ToLower(v)]
			if !ok {
				return errNotAccepted
			}
			*field(s) = l
			return nil
		},
	}
}

func text(field func(*Settings) *string, longest int) kind {
	return kind{
		accepts: fmt.Sprintf("a text of 1 to %d bytes without control characters", longest),
		set: func(s *Settings, v string) error {
			if len(v) > longest || !utf8.ValidString(v) || strings.ContainsFunc(v, unicode.IsControl) {
				return errNotAccepted
			}
			*field(s) = v
			return nil
		},
	}
}

func topic(field func(*Settings) *string, longest int) kind {
	k := namePrefix(field, longest)
	return kind{
		accepts: "a topic name: " + k.accepts,
		set: func(s *Settings, v string) error {
			if v == "." || v == ".." {
				return errNotAccepted
			}
			return k.set(s, v)
		},
	}
}

// namePrefix accepts what a topic's name may begin with.
func namePrefix(field func(*Settings) *string, longest int) kind {
	legal := regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)
	return kind{
		accepts: fmt.Sprintf("1 to %d letters, digits, dots, dashes and underscores", longest),
		set: func(s *Settings, v string) error {
			if len(v) > longest || !legal.MatchString(v) {
				return errNotAccepted
			}
			*field(s) = v
			return nil
		},
	}
}

func address(field func(*Settings) *string) kind {
	return kind{
		accepts: "host:port or :port, the port from 0 (any free one) to 65535",
		set: func(s *Settings, v string) error {
			if _, err := hostPort(v, 0); err != nil {
				return err
			}
			*field(s) = v
			return nil
		},
	}
}

// orOff returns a kind that accepts "off" as well as the values of k. For "off", the kind calls the function disable.
func orOff(k kind, disable func(*Settings)) kind {
	return kind{
		accepts: "off, or " + k.accepts,
		set: func(s *Settings, v string) error {
			if meansOff(v) {
				disable(s)
				return nil
			}
			return k.set(s, v)
		},
	}
}

// orAuto returns a kind that accepts "auto" as well as the values of k. For "auto", the field stays zero.
func orAuto(k kind) kind {
	return kind{
		accepts: k.accepts + ", or auto",
		set: func(s *Settings, v string) error {
			if strings.EqualFold(v, "auto") {
				return nil
			}
			return k.set(s, v)
		},
	}
}

// hostPort splits an address and refuses a port outside [lowest, 65535].
func hostPort(v string, lowest int) (host string, err error) {
	host, port, err := net.SplitHostPort(v)
	if err != nil {
		return "", errNotAccepted
	}
	n, err := strconv.Atoi(port)
	if err != nil || n < lowest || n > 65535 || strings.ContainsAny(host, " /@,;") {
		return "", errNotAccepted
	}
	if hide(host) != host { // logs name addresses
		return "", errNotAccepted
	}
	return host, nil
}

// brokers accepts a comma-separated list as franz-go does, and also the form that the
// Python library Faust uses: semicolons between addresses, and kafka:// before an address.
func brokers(field func(*Settings) *[]string) kind {
	return kind{
		accepts: "a list such as localhost:9094 or kafka://one:9092,two:9092",
		set: func(s *Settings, v string) error {
			var list []string
			for _, b := range split(v, ",;") {
				b = strings.TrimPrefix(b, "kafka://")
				if b != "" && !strings.Contains(b, ":") || strings.HasSuffix(b, "]") {
					b += ":9092"
				}
				host, err := hostPort(b, 1)
				if err != nil {
					return err
				}
				if host == "" {
					b = "localhost" + b
				}
				list = append(list, b)
			}
			if len(list) == 0 {
				return errNotAccepted
			}
			*field(s) = list
			return nil
		},
	}
}

func origins(field func(*Settings) *[]string) kind {
	return kind{
		accepts: "* alone, none, or a list of origins such as https://example.com,https://*.example.com,http://localhost:8000",
		set: func(s *Settings, v string) error {
			list := split(v, ",")
			if meansOff(v) {
				list = nil
			}
			var useless error
			for i, o := range list {
				if o == "*" && len(list) == 1 {
					break
				}
				origin, err := remote.ParseOrigin(o)
				if err == nil {
					list[i] = origin
					continue
				}
				if !isSchemeAndHost(o) { // releases have accepted those, even if no browser sends them
					return err
				}
				if useless == nil {
					useless = warning(fmt.Sprintf("has %q, which matches no page: %v", clip(o), err))
				}
			}
			*field(s) = list
			return useless
		},
	}
}

func isSchemeAndHost(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && text == u.Scheme+"://"+u.Host
}

func stages(field func(*Settings) *[]string) kind {
	legal := regexp.MustCompile(`^[a-zA-Z0-9_-]{1,128}$`)
	return kind{
		accepts: "none, or a list of up to 16 names of letters, digits, dashes and underscores; the names videos and likes are not allowed",
		set: func(s *Settings, v string) error {
			list := split(v, ",")
			if strings.EqualFold(v, "none") {
				list = nil
			}
			for _, stage := range list {
				if !legal.MatchString(stage) || stage == "videos" || stage == "likes" || len(list) > 16 {
					return errNotAccepted
				}
			}
			*field(s) = list
			return nil
		},
	}
}

// split splits at any of the separators, trims the parts and drops empty ones.
func split(v, separators string) []string {
	var list []string
	for _, f := range strings.FieldsFunc(v, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if f = strings.TrimSpace(f); f != "" {
			list = append(list, f)
		}
	}
	return list
}
