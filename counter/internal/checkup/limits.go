package checkup

import (
	"context"
	"fmt"
)

// limits names, for each metric that counts refusals, the setting that causes them.
var limits = []struct {
	series, setting, refused string
	perAddress               bool
}{
	{`likes_api_limited_total{limit="rate"}`, "COUNTER_API_RATE", "writes", true},
	{`likes_api_limited_total{limit="guests"}`, "COUNTER_GUESTS_PER_HOUR", "new guests", true},
	{`likes_api_refused_total{cause="busy"}`, "COUNTER_API_IN_FLIGHT", "likes", false},
	{`likes_api_connections_refused_total{bound="all"}`, "COUNTER_API_CONNECTIONS", "connections", false},
	{`likes_viewer_intents_total{result="limited"}`, "COUNTER_VIEWER_LIKES_PER_HOUR", "likes", false},
	{`likes_gateway_connections_refused_total{bound="all"}`, "COUNTER_GATEWAY_CLIENTS", "connections", false},
	{`likes_gateway_refused_total{message="Too many connections"}`, "COUNTER_GATEWAY_CLIENTS", "streams", false},
	{`likes_gateway_refused_total{message="Too many connections from this address"}`,
		"COUNTER_GATEWAY_CLIENTS_PER_ADDRESS", "streams", true},
}

// Refusals returns a line for each limit that has turned visitors away since its program started.
func (s Server) Refusals(ctx context.Context) []string {
	var lines []string
	perAddress := false
	for _, p := range s.Programs {
		metrics, _ := get(ctx, p.URL+"/metrics") // Problems reports a program that does not answer
		for _, limit := range limits {
			if n := valueOf(metrics, limit.series); n > 0 {
				lines = append(lines, fmt.Sprintf("%s has refused %s: %.0f since the %s started.",
					limit.setting, limit.refused, n, p.Name))
				perAddress = perAddress || limit.perAddress
			}
		}
	}
	if perAddress {
		lines = append(lines, "Behind a CDN, visitors share its addresses unless LIKES_TRUSTED_PROXIES lists them.")
	}
	return lines
}
