package status

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/terminal"
)

// recentMistakes is how long a dead letter or a suspect like is reported.
const recentMistakes = 10 * time.Minute

// deadLetters finds the newest dead letter, if it is recent.
func (f observer) deadLetters(ctx context.Context, s *sight) error {
	topic, since := f.Topics.Dead, s.At.Add(-recentMistakes)
	if len(s.stable[topic]) == 0 {
		return nil
	}
	// A failure only makes the search begin earlier.
	recent, _ := kclient.ListSince(ctx, f.Client, since.UnixMilli(), topic)
	for partition := range s.stable[topic] {
		r := s.readable(topic, partition)
		r.From = max(r.From, recent[topic][partition].Offset)
		rec, err := f.Last(ctx, r, func(rec *kgo.Record) bool {
			return header(rec, "dead.reason") != "" && !rec.Timestamp.Before(since)
		})
		if err := cluster.UnlessDeleted(err); err != nil {
			return err
		}
		if rec != nil && (s.letter == nil || rec.Timestamp.After(s.letter.Timestamp)) {
			s.letter = rec
		}
	}
	return nil
}

// header returns the last header with a key. A dead letter's own headers follow those of its record.
func header(rec *kgo.Record, key string) (value string) {
	for _, h := range rec.Headers {
		if h.Key == key {
			value = string(h.Value)
		}
	}
	return value
}

func (s *sight) letterProblems(add adder) {
	if s.letter == nil {
		return
	}
	remedy := fmt.Sprintf("correct the program that wrote them, and send those likes again: topic %s has the records; this problem ends %.0f minutes after the last one",
		s.cfg.Topics.Dead, recentMistakes.Minutes())
	if bytes.HasSuffix(s.letter.Value, []byte("\r")) {
		remedy = `remove the carriage returns of Windows line ends (tr -d '\r'): ` + remedy
	}
	const shown = 40 // bytes
	add(remedy, "records in %s are not likes, and were not counted; the last one, at %s in partition %.10s, offset %.20s, begins with %s: %.200q",
		s.cfg.Topics.Ingestion, clock(s.letter.Timestamp),
		terminal.Plain(header(s.letter, "dead.partition")), terminal.Plain(header(s.letter, "dead.offset")),
		terminal.Quote(string(s.letter.Value[:min(len(s.letter.Value), shown)])), header(s.letter, "dead.reason"))
}
