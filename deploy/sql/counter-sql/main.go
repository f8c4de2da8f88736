// Command counter-sql copies final counts and totals from Kafka into a SQL database, and keeps them up to date:
//
//	DATABASE_URL=postgres://localhost/likes counter-sql
//
// docs/reference/sql.md shows how to use it.
package main

import "distributed-counter/deploy/sql/internal/sink"

func main() { sink.Main() }
