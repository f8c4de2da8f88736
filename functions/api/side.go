package api

import (
	"sync"

	"golang.org/x/sync/semaphore"
)

// side sends the records of a topic beside that of the likes. They have their own Kafka client, circuit breaker and
// places, so that trouble with their topic refuses no anonymous like. In a Lambda, no like waits beside them, so one
// client serves all.
type side struct {
	cfg      Config // with the side's Topic
	metrics  *metrics
	lines    *outageLines
	inFlight *semaphore.Weighted

	mu       sync.Mutex // guards the rest
	producer *producer  // outside Lambda, nil until it is needed, so that a start pays nothing for it
	closed   bool
}

func newSide(cfg Config, topic string, ofLikes *kafka, lines *outageLines) *side {
	cfg.Topic = topic
	s := &side{cfg: cfg, metrics: ofLikes.metrics, lines: lines, inFlight: semaphore.NewWeighted(int64(cfg.InFlight))}
	if cfg.Lambda {
		s.producer = newProducer(cfg, ofLikes, lines)
	}
	return s
}

// open returns the producer, or [errClosed].
func (s *side) open() (*producer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errClosed
	}
	if s.producer == nil {
		k, err := newKafka(s.cfg, s.metrics)
		if err != nil {
			return nil, err
		}
		s.producer = newProducer(s.cfg, k, s.lines)
	}
	return s.producer, nil
}

func (s *side) close() {
	s.mu.Lock()
	s.closed = true
	p := s.producer
	s.mu.Unlock()
	if p != nil {
		p.close()
	}
}
