package settings

import (
	"cmp"
	"strings"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/schema"
)

// Viewers holds the settings of "one like per viewer". Programs use [Settings.Pairs].
type Viewers struct {
	Mode       string // "auto", "on" or "off"
	Intents    string // the topic of intents
	Pairs      string // the topic of pairs
	Partitions int    // of both topics; 0: not set
	PerHour    int    // new likes of one viewer in an hour; 0 sets no limit
	Secret     string // between gateways and processors
	Standalone bool   // set by that program, not by a variable
}

// Pairs returns what the programs share about viewers.
func (s Settings) Pairs() pairs.Config {
	v, partitions := s.Viewers, 12
	if v.Standalone {
		partitions = 3
	}
	byDefault := s.Dev || v.Standalone
	return pairs.Config{
		On: v.Mode == "on" || v.Mode == "auto" && byDefault, NeedsNoCredentials: byDefault || s.TrialAsked,
		Intents: v.Intents, Pairs: v.Pairs, Group: schema.ViewerGroup(s.Group),
		Partitions: cmp.Or(v.Partitions, partitions), PerHour: v.PerHour, Secret: v.Secret,
	}
}

func viewerRows() []Setting {
	return []Setting{
		row("COUNTER_VIEWERS", "auto", servers,
			"one like per viewer (see backend.md); auto is on only in standalone and with MODE=dev",
			viewersMode()),
		row("COUNTER_VIEWERS_SECRET", "", "processor, gateway",
			"what a gateway must show a processor to read viewers' likes; needed unless MODE=dev; it is never logged",
			secretIn(func(s *Settings) *string { return &s.Viewers.Secret })).
			hidden(),
		row("COUNTER_VIEWER_LIKES_PER_HOUR", "0", processor,
			"the most new likes of one viewer in an hour of the clock, apart from those with a server key; 0 sets no limit",
			integer(func(s *Settings) *int { return &s.Viewers.PerHour }, 0, 1_000_000)),
		row("VIEWER_INTENTS_TOPIC_NAME", pairs.DefaultIntents, servers,
			"the topic of viewers' requests",
			topic(func(s *Settings) *string { return &s.Viewers.Intents }, longestTopic)),
		row("VIEWER_INTENTS_TOPIC_PARTITIONS", "", processor,
			"the number of partitions of both topics of viewers; once they exist, use `counter resize` to raise it",
			integer(func(s *Settings) *int { return &s.Viewers.Partitions }, 1, 1000)).
			follows("12, or 3 in standalone", later),
		row("VIEWER_LIKES_TOPIC_NAME", pairs.DefaultPairs, processor,
			"the topic that says which viewer likes which video",
			topic(func(s *Settings) *string { return &s.Viewers.Pairs }, longestSuffixed)),
	}
}

func viewersMode() kind {
	return kind{
		accepts: "auto, on or off",
		set: func(s *Settings, v string) error {
			switch on, known := truths[strings.ToLower(v)]; {
			case strings.EqualFold(v, "auto"):
				s.Viewers.Mode = "auto"
			case !known:
				return errNotAccepted
			case on:
				s.Viewers.Mode = "on"
			default:
				s.Viewers.Mode = "off"
			}
			return nil
		},
	}
}
