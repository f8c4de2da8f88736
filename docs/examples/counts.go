//go:build ignore

// This program prints the final counts of minutes, and resumes where it stopped. See docs/reference/topics.md.
package main

import (
	"context"
	"fmt"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers("localhost:9094"),
		kgo.ConsumerGroup("my-program"),
		kgo.ConsumeTopics("video_aggregations_1"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(topic string, partition int32, err error) { log.Print(err) })
		fetches.EachRecord(func(r *kgo.Record) {
			fmt.Println(string(r.Key), string(r.Value)) // no value: the video was erased
		})
	}
}
