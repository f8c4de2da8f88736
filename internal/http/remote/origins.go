package remote

import (
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// ParseOrigin returns an origin as a browser sends it: in lower case, without a default port or a final slash.
// The host may begin with "*.", which stands for its subdomains at any depth.
func ParseOrigin(written string) (string, error) {
	written = strings.TrimSuffix(strings.ToLower(written), "/")
	if strings.ContainsFunc(written, func(r rune) bool { return r > unicode.MaxASCII }) {
		return "", errors.New("browsers send a host in ASCII: write its form with xn--")
	}
	u, err := url.Parse(written)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || written != u.Scheme+"://"+u.Host {
		return "", errors.New("an origin is http:// or https://, a host and perhaps a port, without a path")
	}
	if domain := strings.TrimPrefix(u.Hostname(), "*."); domain == "" || strings.Contains(domain, "*") {
		return "", errors.New("an origin needs a host, and a star can only be its first label, as in https://*.example.com")
	}
	origin := strings.TrimSuffix(written, ":"+u.Port())
	port, err := strconv.ParseUint(u.Port(), 10, 16)
	switch {
	case u.Port() == "", u.Scheme == "http" && port == 80, u.Scheme == "https" && port == 443:
		return origin, nil
	case err != nil:
		return "", errors.New("a port is at most 65535")
	}
	return origin + ":" + strconv.FormatUint(port, 10), nil
}

// Origins is a set of allowed origins.
type Origins struct {
	all      bool
	exact    map[string]bool
	patterns [][2]string // what stands before and after a star
}

// NewOrigins returns the set of the listed origins; "*" stands for all. An entry that [ParseOrigin] refuses,
// such as the origin of a browser extension, matches only itself.
func NewOrigins(list []string) Origins {
	o := Origins{all: slices.Contains(list, "*"), exact: make(map[string]bool, len(list))}
	for _, entry := range list {
		origin, err := ParseOrigin(entry)
		if err != nil {
			o.exact[entry] = true
		} else if before, after, found := strings.Cut(origin, "*"); found {
			o.patterns = append(o.patterns, [2]string{before, after})
		} else {
			o.exact[origin] = true
		}
	}
	return o
}

// All reports whether every origin is allowed.
func (o Origins) All() bool { return o.all }

// Has reports whether the value of a header Origin is allowed.
func (o Origins) Has(header string) bool { return o.all || o.Names(header) }

// Names is like [Origins.Has], but "*" names no origin.
func (o Origins) Names(header string) bool {
	if o.exact[header] {
		return true
	}
	origin, err := ParseOrigin(header)
	return err == nil && (o.exact[origin] || slices.ContainsFunc(o.patterns, func(p [2]string) bool {
		return strings.HasPrefix(origin, p[0]) && strings.HasSuffix(origin, p[1])
	}))
}
