package settings

import (
	"cmp"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

func gatewayRows() []Setting {
	return []Setting{
		row("COUNTER_GATEWAY_ORIGINS", "*", gateway, "the origins whose pages may read counts from a browser, besides the gateway's own; requests may carry credentials, such as a balancer's cookie, but the gateway ignores them: counts are public",
			origins(func(s *Settings) *[]string { return &s.Gateway.Origins })),
		row("COUNTER_GATEWAY_ROOMS", "200", gateway, "the most videos that one client may watch at a time; a longer list is refused",
			integer(func(s *Settings) *int { return &s.Gateway.MaxRooms }, 1, 10_000)),
		row("COUNTER_GATEWAY_CLIENTS", "20000", gateway, "the most clients of one gateway; further clients are answered 503. A gateway admits fewer if its limit on open files is too low, and says so at its start. Connections that are neither WebSockets nor streams have a separate bound, which is twice this number: when that bound is reached, a new connection replaces an idle one, or is closed at once if none is idle",
			integer(func(s *Settings) *int { return &s.Gateway.MaxClients }, 1, 1_000_000)),
		row("COUNTER_GATEWAY_CLIENTS_PER_ADDRESS", "1000", gateway, "how many clients may connect from one address; further clients are answered 429. Other connections are bounded as described for COUNTER_GATEWAY_CLIENTS. An IPv6 /64 network counts as one address. 0 sets no bound; gateways behind a plain TCP balancer need the value 0, since all their clients have the balancer's address",
			integer(func(s *Settings) *int { return &s.Gateway.MaxPerAddress }, 0, 1_000_000)),
		row("COUNTER_GATEWAY_MAX_PAYLOAD", "1000000", gateway, "the most bytes in one message of a client; a client that sends more is disconnected",
			byteSize(func(s *Settings) *int { return &s.Gateway.MaxPayload }, 1024, 16<<20)),
		row("COUNTER_GATEWAY_HISTORY_MIB", "", gateway, "a bound for the history, which has the final counts of past windows and their sums by hour and day. When it is reached, the oldest of the shorter windows are dropped first, and days last. Unless you set it, a history in the gateway's folder never drops a day, and its shorter windows share a sixteenth of the disk. With 0, there is no history, and the one in the folder is deleted",
			mebibytes(func(s *Settings) *int { return &s.GatewayHistoryMiB }, 0, 64<<10)).
			follows("64 in memory; in a folder, as the disk allows", historyBound),
		row("COUNTER_GATEWAY_DIR", "", gateway, "the folder for the history, and for all counts that are not changing at the moment. Each gateway needs a folder of its own. It has the only copy of the history that is older than Kafka's retention, so keep it or copy the history (see history.md). With off, everything stays in memory, which takes 350 MB for a million videos, and a restart loses that part of the history",
			gatewayDir()).
			follows("gateway in COUNTER_DATA_DIR", later),
		row("COUNTER_GATEWAY_CACHE_MIB", "64", gateway, "the memory for counts that were recently read from the gateway's folder or written there",
			mebibytes(func(s *Settings) *int { return &s.GatewayCacheMiB }, 8, 64<<10)),
		row("COUNTER_GATEWAY_ADDRESS_HEADER", "", gateway, "the name of a header, such as X-Forwarded-For, whose last entry is the client's address. Set this only behind a proxy that always sets the header. By default, the address of the connection is used",
			header(func(s *Settings) *string { return &s.Gateway.AddressHeader })),
		row("COUNTER_GATEWAY_PEERS", "", gateway, "the addresses of all gateways behind one balancer, this one included, or one DNS name for all of them. A gateway uses these addresses to forward the requests of a polling client to the gateway that has the client's session. The setting is not needed if the balancer is sticky, or if clients use WebSocket only",
			peers(func(s *Settings) *[]string { return &s.Gateway.Peers })),
		row("COUNTER_PAGE_API", "", gateway, "the address to which the page sends likes; if the address names no host, the page uses the host from which it was loaded",
			pageAPI(func(s *Settings) *string { return &s.Gateway.APIURL })).
			follows("the port of COUNTER_API_ADDR, with the first of COUNTER_API_STAGES", func(s *Settings) string {
				_, port, _ := net.SplitHostPort(cmp.Or(s.APIAddr, ":"+apiPort))
				if len(s.API.Stages) == 0 {
					return ":" + port
				}
				return ":" + port + "/" + s.API.Stages[0]
			}),
	}
}

func peers(field func(*Settings) *[]string) kind {
	return kind{
		accepts: "a list such as gateway-1:8000,gateway-2:8000, or gateways:8000",
		set: func(s *Settings, v string) error {
			list := split(v, ",;")
			for _, p := range list {
				if host, err := hostPort(p, 1); err != nil || host == "" {
					return errNotAccepted
				}
			}
			if len(list) == 0 {
				return errNotAccepted
			}
			*field(s) = list
			return nil
		},
	}
}

func header(field func(*Settings) *string) kind {
	legal := regexp.MustCompile(`^[a-zA-Z0-9-]{1,100}$`)
	return kind{
		accepts: "the name of a header: 1 to 100 letters, digits and dashes",
		set: func(s *Settings, v string) error {
			if !legal.MatchString(v) {
				return errNotAccepted
			}
			*field(s) = v
			return nil
		},
	}
}

func pageAPI(field func(*Settings) *string) kind {
	return kind{
		accepts: "a URL such as https://example.com/prod, or a port and path such as :3000/dev; without a slash at the end",
		set: func(s *Settings, v string) error {
			full := v
			if strings.HasPrefix(v, ":") {
				full = "http://localhost" + v
			}
			u, err := url.Parse(full)
			if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" ||
				u.RawQuery != "" || u.Fragment != "" || strings.HasSuffix(v, "/") {
				return errNotAccepted
			}
			if _, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && err != nil {
				return errNotAccepted
			}
			*field(s) = v
			return nil
		},
	}
}

func gatewayDir() kind {
	k := text(func(s *Settings) *string { return &s.GatewayDir }, 4096)
	k.accepts = "off, or " + k.accepts
	return k
}

// GatewayFolder returns the path of a gateway's folder, or "" if it has none. The caller must first replace an asterisk
// at the end of DataDir.
func (s Settings) GatewayFolder() string {
	if strings.EqualFold(s.GatewayDir, "off") {
		return ""
	}
	return cmp.Or(s.GatewayDir, filepath.Join(s.DataDir, "gateway"))
}

// historyBound returns the default of COUNTER_GATEWAY_HISTORY_MIB. Only with this default may a history outgrow it.
func historyBound(s *Settings) string {
	s.GatewayKeepsDays = true
	return "64"
}
