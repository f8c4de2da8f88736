//go:build ignore

// This program creates the ingestion topic, and writes old likes from a CSV on standard input. See
// docs/reference/backfill.md.
package main

import (
	"context"
	"encoding/csv"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const topic, partitions, copies, retention = "video_clicks_ingestion", 3, 1, 30 * 24 * time.Hour

func main() {
	rows, err := csv.NewReader(os.Stdin).ReadAll()
	check(err)
	var likes []*kgo.Record
	for _, row := range rows {
		at, err := time.Parse(time.RFC3339, row[0])
		check(err)
		likes = append(likes, &kgo.Record{Topic: topic, Value: []byte(row[1]), Timestamp: at})
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...))
	check(err)
	_, err = kadm.NewClient(client).CreateTopic(context.Background(), partitions, copies, map[string]*string{
		"message.timestamp.type":          new("CreateTime"),
		"message.timestamp.after.max.ms":  new("5000"),
		"message.timestamp.before.max.ms": new(fmt.Sprint(retention.Milliseconds() / 2)),
		"retention.ms":                    new(fmt.Sprint(retention.Milliseconds())),
	}, topic)
	check(err)
	check(client.ProduceSync(context.Background(), likes...).FirstErr())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
