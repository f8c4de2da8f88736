package settings

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"

	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

// Auth returns how callers are identified. [Load] does not check that these settings are complete, since a
// processor may share an environment that lacks the secret.
func (s Settings) Auth(log *slog.Logger) auth.Config {
	c := auth.Config{ServerKeys: s.APIKeys, Issuer: s.TokenIssuer, Audience: s.TokenAudience,
		Keys: s.TokenKeys, Secret: s.TokenSecret, Anonymous: auth.Anonymous(s.Anonymous), Log: log,
		Trial: s.TrialAsked, TrialAnyPeer: s.TrialAnyPeer,
		TrialOrigins: slices.Concat(s.API.Origins, s.Gateway.Origins),
		Viewer:       s.TokenViewer, SecondSecret: s.TokenSecondSecret, SecretIssuer: s.TokenSecretIssuer,
		Guests: s.Guests, GuestsPerHour: s.GuestsPerHour,
		ReadSecret: secretReader(s.TokenSecretID), Tickets: s.Tickets()}
	if c.Anonymous == auth.Auto && c.HasTokens() { // whoever has a token could otherwise like again without it
		c.Anonymous = auth.Off
	}
	return c
}

// secretReader returns the function that reads a secret of AWS Secrets Manager, or nil if the id is empty.
func secretReader(id string) func(context.Context) (string, error) {
	if id == "" {
		return nil
	}
	return func(ctx context.Context) (string, error) {
		secret, err := readSecretString(ctx, id)
		return strings.TrimSpace(secret), err
	}
}

// VideoRule returns which ids can be liked. It panics if VideoIDs is a value that [Load] refuses.
func (s Settings) VideoRule() likes.IDRule {
	rule, err := likes.ParseIDRule(s.VideoIDs)
	if err != nil {
		panic("settings: COUNTER_VIDEO_IDS: " + err.Error())
	}
	return rule
}

func accessRows() []Setting {
	const both = "api, gateway"
	return append([]Setting{
		row("COUNTER_ANONYMOUS", "auto", both,
			"what callers without a server key may write (see access.md); with viewers and only server keys, an API server needs another value than auto",
			oneOf(func(s *Settings, v string) { s.Anonymous = v }, "auto", "open", "single", "off")),
		row("COUNTER_VIDEO_IDS", "", both,
			"what the whole id of a liked video must match; other likes get 404",
			kind{"a regular expression in RE2's syntax, such as [0-9]{1,9}", func(s *Settings, v string) error {
				s.VideoIDs = v
				_, err := likes.ParseIDRule(v)
				return err
			}}),
		row("COUNTER_LISTINGS", "auto", both,
			"what needs a key: with auto, rankings and the site's sums; with private, also the page and the list of videos. If counts need tickets, auto means private, and public is refused",
			oneOf(func(s *Settings, v string) { s.Listings = v }, "auto", "public", "private")),
		row("COUNTER_API_KEYS", "", both,
			"the server keys and read-only keys; `counter key` makes an entry",
			serverKeys()).
			hidden(),
		row("COUNTER_TOKEN_ISSUER", "", both,
			"the claim iss of viewers' tokens, letter for letter; several are separated by commas (see sign-in.md)",
			text(func(s *Settings) *string { return &s.TokenIssuer }, 2048)),
		row("COUNTER_TOKEN_AUDIENCE", "", both,
			"a value that the claim aud of viewers' tokens must have, or else client_id or azp; "+
				"several are separated by commas",
			text(func(s *Settings) *string { return &s.TokenAudience }, 2048)),
		row("COUNTER_TOKEN_VIEWER", "sub", both, "the claim of a token that has the viewer's id",
			text(func(s *Settings) *string { return &s.TokenViewer }, 2048)),
		row("COUNTER_TOKEN_KEYS", "", both,
			"the issuer's public keys (a JWKS), for tokens that are signed with RSA, ECDSA or EdDSA",
			kind{"an https URL, a file, or the key set's JSON", func(s *Settings, v string) error {
				s.TokenKeys = v
				return nil
			}}).
			hidden(),
		row("COUNTER_TOKEN_SECRET", "", both,
			"the secret of tokens that your site signs with HS256, and of guests' tokens; it is never logged",
			secretIn(func(s *Settings) *string { return &s.TokenSecret })).
			hidden(),
		row("COUNTER_TOKEN_SECOND_SECRET", "", both,
			"during a rotation, another secret whose tokens are accepted; it signs nothing, and is never logged",
			secretIn(func(s *Settings) *string { return &s.TokenSecondSecret })).
			hidden(),
		row("COUNTER_TOKEN_SECRET_ISSUER", "", both,
			"the claim iss of the tokens that your site signs, if COUNTER_TOKEN_ISSUER belongs to COUNTER_TOKEN_KEYS",
			text(func(s *Settings) *string { return &s.TokenSecretIssuer }, 2048)),
		row("COUNTER_TOKEN_SECRET_ID", "", api, "a secret in AWS Secrets Manager whose whole value a Lambda uses instead of COUNTER_TOKEN_SECRET",
			text(func(s *Settings) *string { return &s.TokenSecretID }, 2048)),
		row("COUNTER_GUESTS", "off", both,
			"whether POST /guests makes viewers; it needs viewers and COUNTER_TOKEN_SECRET. With local, standalone admits guests from its own machine without a secret, as long as anybody may name any viewer",
			guestsMode()),
		row("COUNTER_GUESTS_PER_HOUR", "60", api,
			"how many new guests one API server, or one instance of a Lambda, gives one client address in an hour; "+
				"0 sets no limit",
			integer(func(s *Settings) *int { return &s.GuestsPerHour }, 0, 1_000_000)),
		row("COUNTER_API_RATE", "0", api, "the most writes a second from one address without a server key, in bursts of ten times as many; 0 sets no limit; a Lambda ignores it",
			integer(func(s *Settings) *int { return &s.API.Rate }, 0, 1_000_000)),
		row("COUNTER_API_ADDRESS_HEADER", "", api, "a header, such as X-Forwarded-For, whose last entry is the client's address. Set it only if your proxy always does. COUNTER_API_CONNECTIONS_PER_ADDRESS then does not apply",
			header(func(s *Settings) *string { return &s.API.AddressHeader })),
		row("LIKES_TRUSTED_PROXIES", "", both,
			"the addresses of a CDN before your proxy. The client is the last other entry in the address header, so each proxy must append to it",
			kind{"a list of addresses and ranges, such as 192.0.2.0/24,2001:db8::/32", setTrustedProxies}),
	}, ticketRows()...)
}

func guestsMode() kind {
	k := boolean(func(s *Settings) *bool { return &s.Guests })
	return kind{
		accepts: k.accepts + ", or local",
		set: func(s *Settings, v string) error {
			if s.LocalGuests = strings.EqualFold(v, "local"); s.LocalGuests {
				return nil
			}
			return k.set(s, v)
		},
	}
}

func setTrustedProxies(s *Settings, v string) error {
	for _, entry := range split(v, ", \t\n") {
		if ip, err := netip.ParseAddr(entry); err == nil {
			entry = netip.PrefixFrom(ip, ip.BitLen()).String()
		}
		proxies, err := netip.ParsePrefix(entry)
		switch {
		case err != nil || proxies.Addr().Is4In6():
			return fmt.Errorf("%q is neither", clip(entry))
		case proxies.Bits() == 0:
			return errors.New("if every address were trusted, each visitor could choose their own")
		}
		s.TrustedProxies = append(s.TrustedProxies, proxies)
	}
	return nil
}

func serverKeys() kind {
	return kind{
		accepts: "a list of name:hash, where hash is the SHA-256 of a server key in hex",
		set: func(s *Settings, v string) error {
			s.APIKeys = split(v, ",\n")
			_, err := auth.ParseServerKeys(s.APIKeys)
			return err
		},
	}
}

func secretIn(field func(*Settings) *string) kind {
	const longest = 1024
	k := text(field, longest)
	return kind{
		accepts: fmt.Sprintf("a random text of %d to %d bytes without control characters", auth.MinSecret, longest),
		set: func(s *Settings, v string) error {
			if len(v) < auth.MinSecret {
				return errNotAccepted
			}
			return k.set(s, v)
		},
	}
}
