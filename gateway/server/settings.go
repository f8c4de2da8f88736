package server

import (
	"errors"

	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
)

// CheckSettings returns an error if a gateway with these settings would leave viewers' likes unprotected.
func CheckSettings(s settings.Settings) error {
	viewers := s.Pairs()
	err := s.Auth(nil).Protects(viewers)
	if viewers.On && !viewers.NeedsNoCredentials && viewers.Secret == "" {
		err = errors.Join(err, errors.New("COUNTER_VIEWERS is on, but COUNTER_VIEWERS_SECRET is not set: give processors and gateways the same random text, such as that of `openssl rand -hex 32`"))
	}
	return err
}

// ConfigFrom returns the gateway's configuration. The caller must add the listener, and may add
// the page and call [UseFolder].
func ConfigFrom(p *process.Process) Config {
	s := p.Settings
	return Config{
		Gateway:   s.Gateway,
		Brokers:   s.Brokers,
		Topics:    s.Topics,
		Group:     s.Group,
		Pane:      s.Pane,
		Auth:      s.Auth(p.Log),
		Viewers:   s.Pairs(),
		Generator: s.Dev || s.Trial(),
		Demo:      s.Dev,

		CommitInterval: s.CommitInterval,
		Listings:       auth.Listings(s.Listings),
		VideoIDs:       s.VideoRule(),
		ListedOnly:     s.ListedOnly,

		HistoryBytes:   s.GatewayHistoryMiB << 20,
		TrustedProxies: s.TrustedProxies,

		Kafka:   p.Kafka,
		Health:  p.Health.Check("gateway"),
		Metrics: p.Registry,
		Tracer:  p.Tracer,
		Log:     p.Log,
	}
}
