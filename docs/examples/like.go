//go:build ignore

// This program sends one like with an idempotency key. See docs/reference/topics.md.
package main

import (
	"context"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(kgo.SeedBrokers("localhost:9094"))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	key := []byte("like-41")
	like := &kgo.Record{
		Topic: "video_clicks_ingestion", Key: key, Value: []byte("cat"),
		Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: key}},
	}
	if err := client.ProduceSync(context.Background(), like).FirstErr(); err != nil {
		log.Fatal(err)
	}
}
