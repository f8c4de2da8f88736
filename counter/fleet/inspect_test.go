package fleet_test

import (
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/inspect"
)

// inspect does what "counter inspect" does.
func (s *site) inspect(video string) (*inspect.Inspection, error) {
	t := s.Cfg.Topics
	c, err := cluster.Open(cluster.Config{Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: t})
	s.Must(err)
	defer c.Close()
	return inspect.Video(s.Context(), inspect.Config{Source: c.Books(), Live: t.Live, Finals: t.Aggregations[:]}, video)
}
