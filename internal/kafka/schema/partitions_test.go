package schema

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/likes"
)

func config() *Config {
	return &Config{
		Topics: likes.DefaultTopics(), IngestionPartitions: 6, RepartitionPartitions: 3, OutputPartitions: [len(likes.Windows)]int{1, 1, 1},
		Replication: 1, IngestionRetention: time.Hour,
	}
}

// The ingestion topic has grown while no processor ran. The topic of positions now has too few partitions. That is not
// an error, because the processor adds the missing ones.
func TestPositionsMayHaveFewerPartitions(t *testing.T) {
	c := config()
	for _, tt := range []struct {
		ingestion, positions int
		want                 string
	}{
		{6, 6, ""},
		{6, 3, ""},
		{6, 7, ""},
		{3, 3, "topic " + c.Topics.Ingestion + " has 3 partitions, expected 6"},
	} {
		count := map[string]int{c.Topics.Ingestion: tt.ingestion, c.Topics.Positions: tt.positions}
		err := c.CheckPartitions(func(topic string) int { return count[topic] }, []string{"localhost:9092"})
		if (err != nil) != (tt.want != "") || err != nil && !strings.HasPrefix(err.Error(), tt.want) {
			t.Errorf("ingestion topic with %d partitions, topic of positions with %d: got error %v, want %q",
				tt.ingestion, tt.positions, err, tt.want)
		}
	}
}
