// Package audit recounts what Kafka still holds, and changes nothing. It only forwards to counter/internal/audit, whose
// comments have the details.
package audit

import (
	"context"

	"distributed-counter/counter/internal/audit"
)

// The arguments and results of an audit.
type (
	Config        = audit.Config
	Topics        = audit.Topics
	Report        = audit.Report
	Sums          = audit.Sums
	ViewersReport = audit.ViewersReport
	Finding       = audit.Finding
	Kind          = audit.Kind
	Inspection    = audit.Inspection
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

// Run checks that every like is counted once.
func Run(ctx context.Context, cfg Config) (*Report, error) { return audit.Run(ctx, cfg) }

// Viewers checks the totals against the pairs.
func Viewers(ctx context.Context, cfg Config) (*ViewersReport, error) { return audit.Viewers(ctx, cfg) }

// Inspect shows what each stage has of one video.
func Inspect(ctx context.Context, cfg Config, video string) (*Inspection, error) {
	return audit.Inspect(ctx, cfg, video)
}
