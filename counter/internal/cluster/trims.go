package cluster

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/settings"
)

// AuditTrims returns the function that tells an audit of the processors' trims, by their notes of progress.
func AuditTrims(s settings.Settings) func(context.Context, *kadm.Client) map[audit.Start]time.Time {
	return func(ctx context.Context, admin *kadm.Client) map[audit.Start]time.Time {
		ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
		defer cancel()
		offsets, _ := offsetmeta.Fetch(ctx, admin, s.Group) // without them, the audit goes by timestamps
		trims := make(map[audit.Start]time.Time)
		marked, _ := retention.Keeps(offsets[s.Topics.Ingestion][0].Retention, 0)
		for p, noted := range offsets[s.Topics.Ingestion] {
			keep, _ := noted.Duration(retention.Setting)
			for _, n := range noted.Trim.Notes {
				// No trim has used a younger note, and it would leave the audit little to cover.
				if time.Since(n.At) >= max(keep, marked) {
					trims[audit.Start{Partition: p, Offset: n.Next - 1}] = n.At // the last old like stays
				}
			}
		}
		return trims
	}
}
