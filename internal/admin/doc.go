// Package admin serves the health and the metrics of a process:
//
//	GET /livez          always 200, because a process that needs a restart exits by itself
//	GET /readyz         200 if all parts are ready, otherwise 503; lists all parts, with reasons
//	GET /metrics        Prometheus metrics
//	GET /debug/pprof/…  profiles for go tool pprof
//
// A part is any component of the process. A part need not care how the states of
// all parts are combined into one answer. No part is polled: each part has a [Check],
// which the part updates whenever its state changes. The package
// does not depend on likes or Kafka.
package admin
