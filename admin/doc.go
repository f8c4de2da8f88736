// Package admin serves the health and the metrics of a process:
//
//	GET /livez          200 while the process answers; it exits by itself if only a restart can help
//	GET /readyz         200 if all parts are ready, otherwise 503; lists all parts, with reasons
//	GET /metrics        Prometheus metrics
//	GET /debug/pprof/…  profiles for go tool pprof; Serve has them, Handler does not
//
// A part is any component of the process. It need not care how the states of
// all parts become one answer. No part is polled: each has a [Check] and
// updates it when its state changes. The package
// does not depend on likes or Kafka.
package admin
