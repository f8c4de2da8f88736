// Package audit offers "counter audit" to Go programs. It recounts what Kafka still holds while likes come in, and
// changes nothing. Begin with [ConfigFromEnv]. docs/reference/http.md#the-go-api says how to import the package, and
// docs/reference/maintenance.md#audit explains the findings.
package audit

import (
	"cmp"
	"context"
	"fmt"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// The arguments and results of an audit.
type (
	Config        = audit.Config
	Topics        = audit.Topics
	Start         = audit.Start
	Report        = audit.Report
	Sums          = audit.Sums
	ViewersReport = audit.ViewersReport
	Finding       = audit.Finding
	Kind          = audit.Kind
)

// The values of [Kind].
const (
	Lost           = audit.Lost
	TooMany        = audit.TooMany
	LateTooMany    = audit.LateTooMany
	NoRecord       = audit.NoRecord
	WindowOff      = audit.WindowOff
	TotalOff       = audit.TotalOff
	UnlikesLost    = audit.UnlikesLost
	UnlikesTooMany = audit.UnlikesTooMany
	DeadOff        = audit.DeadOff
	Readable       = audit.Readable
	KeyTwice       = audit.KeyTwice
	PairsOff       = audit.PairsOff
	TallyOff       = audit.TallyOff
	PositionOff    = audit.PositionOff
	Misplaced      = audit.Misplaced
)

// ConfigFromEnv returns the configuration for the fleet whose settings are in an environment, such as that of
// [os.Environ]. Set Since and Until in it to audit only a period.
func ConfigFromEnv(environ []string) (Config, error) {
	s, kafka, err := cluster.LoadSettings(environ)
	if err != nil {
		return Config{}, err
	}
	topics := cluster.AuditTopics(s)
	topics.Intents, topics.Pairs = s.Viewers.Intents, s.Viewers.Pairs
	return Config{
		Brokers: s.Brokers, Kafka: kafka, Topics: topics, Keys: s.DedupeWindow, Trims: cluster.AuditTrims(s),
	}, nil
}

// Run checks that every like is counted once. The counts are exact if Report.Findings is 0 and Report.Share is 1.
//
// Config.Videos bounds the videos in memory, and 0 means four million. With too little room, Run audits only one
// video in Report.Share. It fails if that leaves none. An error means that there is no result.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	if cfg.Videos < 0 {
		return nil, fmt.Errorf("audit: Config.Videos is %d: leave it 0 for the default", cfg.Videos)
	}
	cfg.Videos = cmp.Or(cfg.Videos, audit.DefaultVideos)
	c, err := connect(&cfg)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return audit.Run(ctx, cfg)
}

// Viewers checks that the viewers' share of each total equals the video's pairs, and that no restore is unfinished.
// The report is a proof if Findings, Undecided and Changing are 0. An error means that there is no result.
func Viewers(ctx context.Context, cfg Config) (*ViewersReport, error) {
	c, err := connect(&cfg)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	r, err := audit.Viewers(ctx, cfg)
	if err != nil {
		return nil, err
	}
	last, err := readJournal(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("look for an unfinished restore: %w", err)
	}
	last.AddFinding(r, cfg.Topics.Pairs)
	return r, nil
}

// readJournal is like [parcels.ReadJournal], but needs only the changelog: a caller need not name all topics.
func readJournal(ctx context.Context, c *cluster.Cluster) (parcels.JournalEntry, error) {
	topic := c.Topics.Changelog
	listed, err := c.List.Topics(ctx, topic)
	if err := cmp.Or(err, listed.Error()); err != nil {
		return parcels.JournalEntry{}, fmt.Errorf("list topic %s: %w", topic, err)
	}
	positions := make([]*window.Position, len(listed[topic].Partitions))
	for p := range positions {
		if positions[p], err = c.Position(ctx, int32(p)); err != nil {
			return parcels.JournalEntry{}, err
		}
	}
	return parcels.LastEntry(positions), nil
}

// connect makes the clients of an audit deal with unreachable brokers as those of the command do, until the returned
// cluster is closed.
func connect(cfg *Config) (*cluster.Cluster, error) {
	topics := likes.Topics{Changelog: cfg.Topics.Changelog}
	c, err := cluster.Open(cluster.Config{Brokers: cfg.Brokers, Kafka: cfg.Kafka, Topics: topics})
	if err != nil {
		return nil, err
	}
	cfg.Kafka = c.Kafka
	return c, nil
}
