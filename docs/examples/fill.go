//go:build ignore

// This program creates the ingestion topic, and writes old likes from a CSV on standard input. See
// docs/reference/import.md#count-old-likes-through-kafka.
package main

import (
	"context"
	"encoding/csv"
	"io"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const topic, partitions, copies = "video_clicks_ingestion", 3, 1

func main() {
	likes := read()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...))
	check(err)
	_, err = kadm.NewClient(client).CreateTopic(context.Background(), partitions, copies, map[string]*string{
		"message.timestamp.type":          new("CreateTime"),
		"message.timestamp.after.max.ms":  new("5000"),
		"message.timestamp.before.max.ms": new("599184000000"), // 19 years
		"retention.ms":                    new("631152000000"), // processors delete what they have counted
	}, topic)
	check(err)
	check(client.ProduceSync(context.Background(), likes...).FirstErr())
}

// read returns the likes, oldest first.
func read() (likes []*kgo.Record) {
	text, err := io.ReadAll(os.Stdin)
	check(err)
	in := csv.NewReader(strings.NewReader(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))))
	in.TrimLeadingSpace = true
	rows, err := in.ReadAll()
	check(err)
	for _, row := range rows {
		if len(row) < 2 || strings.TrimSpace(row[1]) == "" {
			log.Fatalf("%q: expected a time, a comma and a video", row)
		}
		at, err := time.Parse(time.RFC3339, strings.Trim(row[0], " \t\ufeff"))
		check(err)
		likes = append(likes, &kgo.Record{Topic: topic, Value: []byte(strings.TrimSpace(row[1])), Timestamp: at})
	}
	slices.SortFunc(likes, func(a, b *kgo.Record) int { return a.Timestamp.Compare(b.Timestamp) })
	return likes
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
