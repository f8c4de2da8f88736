// Command sql is another name for counter-sql, which copies counts from Kafka into a SQL database:
//
//	DATABASE_URL=postgres://localhost/likes go run ./deploy/sql
package main

import "distributed-counter/deploy/sql/internal/sink"

func main() { sink.Main() }
