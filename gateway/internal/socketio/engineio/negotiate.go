package engineio

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/gorilla/websocket"
)

// In these headers, a client offers extensions and subprotocols for its WebSocket.
const (
	extensionsHeader  = "Sec-Websocket-Extensions"
	subprotocolHeader = "Sec-Websocket-Protocol"
)

// deflate is the only extension that the server accepts.
const deflate = "permessage-deflate"

// negotiable returns the request without the extension offers that the WebSocket library would
// answer wrongly. The library accepts any offer of permessage-deflate, ignores its parameters,
// and always answers that neither side keeps its compression context between messages. But some parameters must be
// confirmed in the answer, or else the client has to close the connection (RFC 7692, section 7.1). So negotiable
// removes the offers that have such a parameter.
func negotiable(r *http.Request) *http.Request {
	offered := r.Header.Values(extensionsHeader)
	if len(offered) == 0 {
		return r
	}
	accepted := slices.ContainsFunc(splitQuoted(strings.Join(offered, ","), ','), acceptable)
	r = r.WithContext(r.Context()) // a shallow copy, which still shares the header
	r.Header = r.Header.Clone()
	r.Header.Del(extensionsHeader)
	if accepted {
		r.Header.Set(extensionsHeader, deflate)
	}
	return r
}

// acceptable reports whether an offer is for permessage-deflate, and the library would
// answer it correctly.
func acceptable(offer string) bool {
	parts := splitQuoted(offer, ';')
	if strings.TrimSpace(parts[0]) != deflate {
		return false
	}
	seen := make(map[string]bool)
	for _, part := range parts[1:] {
		name, value, valued := strings.Cut(part, "=")
		name, value = strings.TrimSpace(name), unquote(strings.TrimSpace(value))
		if seen[name] {
			return false
		}
		seen[name] = true
		switch name {
		case "server_no_context_takeover", "client_no_context_takeover":
			if valued {
				return false
			}
		case "client_max_window_bits": // the server may leave this parameter out of its answer
			if valued && !windowBits(value) {
				return false
			}
		default: // an unknown parameter, or server_max_window_bits, which the library cannot confirm in its answer
			return false
		}
	}
	return true
}

// windowBits reports whether value is a valid window size: 8 to 15, without leading zeros.
func windowBits(value string) bool {
	n, err := strconv.Atoi(value)
	return err == nil && n >= 8 && n <= 15 && strconv.Itoa(n) == value
}

// splitQuoted splits text at each separator outside quoted strings.
func splitQuoted(text string, separator byte) []string {
	var parts []string
	begin, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch {
		case quoted && text[i] == '\\':
			i++ // an escaped character
		case text[i] == '"':
			quoted = !quoted
		case text[i] == separator && !quoted:
			parts, begin = append(parts, text[begin:i]), i+1
		}
	}
	return append(parts, text[begin:])
}

func unquote(value string) string {
	if len(value) >= 2 && value[0] == '"' && value[len(value)-1] == '"' {
		return value[1 : len(value)-1]
	}
	return value
}

// subprotocol returns a header that accepts the first subprotocol that the client offers,
// or nil if the client offers none. The reference implementation also accepts the first offer. Browsers fail a
// connection if the server accepts none of their offers.
func subprotocol(r *http.Request) http.Header {
	offered := websocket.Subprotocols(r)
	if len(offered) == 0 || offered[0] == "" {
		return nil
	}
	return http.Header{subprotocolHeader: offered[:1]}
}
