package settings

import "cmp"

// Trial reports whether the programs allow their own machine everything. That must be asked for, since no request can
// prove where it began: a proxy on the same machine may pass on a stranger's as a local one. Keys and tokens end it.
func (s Settings) Trial() bool { return s.TrialAsked && !s.Auth(nil).HasCredentials() }

// The ports at which the API and the gateway listen by default.
const apiPort, gatewayPort = "3000", "8000"

// ListenAddrs returns the addresses of the API and the gateway. By default, they are on loopback if a trial was asked
// for, even if a key has ended it, and in a standalone without keys and tokens.
func (s Settings) ListenAddrs() (api, gateway string) {
	host := ""
	if s.TrialAsked || s.Viewers.Standalone && !s.Auth(nil).HasCredentials() {
		host = "localhost"
	}
	return cmp.Or(s.APIAddr, host+":"+apiPort), cmp.Or(s.GatewayAddr, host+":"+gatewayPort)
}

func trialRows() []Setting {
	return []Setting{
		row("COUNTER_TRIAL", "", servers,
			"asks for a trial, which allows its own machine everything while there are neither keys nor tokens; "+
				"never put a proxy before a trial (see access.md)",
			boolean(func(s *Settings) *bool { return &s.TrialAsked })).
			follows("on with MODE=dev, and off otherwise", func(s *Settings) string {
				if s.Dev {
					return "on"
				}
				return "off"
			}),
		row("COUNTER_TRIAL_PEERS", "loopback", "api, gateway",
			"from which addresses a trial takes a connection for one of its own machine; "+
				"our images set any, because Docker changes the address",
			oneOf(func(s *Settings, v string) { s.TrialAnyPeer = v == "any" }, "loopback", "any")),
	}
}
