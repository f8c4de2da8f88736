package likes_test

import (
	"fmt"
	"log"

	"distributed-counter/likes"
)

// Read the topic with any Kafka client and isolation.level=read_committed, and parse the value of each record.
func Example() {
	topic := likes.DefaultTopics().Aggregations[0]
	value := []byte(`{"type":"1min","video_uid":"cat","count":12,
		"window_start":"2026-11-22T10:04:00Z","window_end":"2026-11-22T10:05:00Z","late":0,"total":3456,"unlikes":2}`)

	final, err := likes.ParseFinal(value)
	if err != nil {
		log.Fatal(err)
	}
	gained := int64(final.Count) - int64(final.Unlikes)
	fmt.Printf("%s: %s gained %d likes in %v\n", topic, final.Video, gained, final.End.Sub(final.Start))
	// Output: video_aggregations_1: cat gained 10 likes in 1m0s
}
