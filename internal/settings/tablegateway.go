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
		row("COUNTER_GATEWAY_ORIGINS", "*", gateway, "the origins whose pages may read counts (CORS), besides the gateway's own",
			origins(func(s *Settings) *[]string { return &s.Gateway.Origins })),
		row("COUNTER_GATEWAY_ROOMS", "200", gateway, "the most videos that one client may watch at a time",
			integer(func(s *Settings) *int { return &s.Gateway.MaxRooms }, 1, 10_000)),
		row("COUNTER_GATEWAY_CLIENTS", "20000", gateway, "the most WebSockets and streams of one gateway, if its limit on open files allows; further ones get 503. It admits twice as many other connections, and then replaces idle ones",
			integer(func(s *Settings) *int { return &s.Gateway.MaxClients }, 1, 1_000_000)),
		row("COUNTER_GATEWAY_CLIENTS_PER_ADDRESS", "1000", gateway, "the most clients from one address or IPv6 /64 network; further ones get 429. Behind a plain TCP balancer, set 0 for no bound",
			integer(func(s *Settings) *int { return &s.Gateway.MaxPerAddress }, 0, 1_000_000)),
		row("COUNTER_GATEWAY_MAX_PAYLOAD", "1000000", gateway, "the most bytes in a client's message; a longer one disconnects it",
			byteSize(func(s *Settings) *int { return &s.Gateway.MaxPayload }, 1024, 16<<20)),
		row("COUNTER_GATEWAY_HISTORY_MIB", "", gateway, "a bound for the history; the oldest short windows are dropped first, and days last. By default, a history in a folder keeps all days, and shorter windows share a sixteenth of the disk. 0 deletes the history, and keeps none",
			mebibytes(func(s *Settings) *int { return &s.GatewayHistoryMiB }, 0, 64<<10)).
			follows("64 in memory; in a folder, as the disk allows", historyBound),
		row("COUNTER_GATEWAY_DIR", "", gateway, "each gateway's own folder for counts. It has the only copy of the history beyond Kafka's retention (see history.md). With off, a million videos take 350 MB of memory, and a restart loses that history",
			gatewayDir()).
			follows("gateway in COUNTER_DATA_DIR", later),
		row("COUNTER_GATEWAY_CACHE_MIB", "64", gateway, "the cache for counts in the gateway's folder",
			mebibytes(func(s *Settings) *int { return &s.GatewayCacheMiB }, 8, 64<<10)),
		row("COUNTER_GATEWAY_ADDRESS_HEADER", "", gateway, "a header, such as X-Forwarded-For, whose last entry is the client's address. Set it only if your proxy always does",
			header(func(s *Settings) *string { return &s.Gateway.AddressHeader })),
		row("COUNTER_GATEWAY_PEERS", "", gateway, "all gateways behind one balancer, or one DNS name for them, so that a polling client's requests reach its session. A sticky balancer, or WebSocket alone, does not need it",
			peers(func(s *Settings) *[]string { return &s.Gateway.Peers })),
		row("COUNTER_PAGE_API", "", gateway, "where the page and the button send likes; without a host, they use the gateway's",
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
