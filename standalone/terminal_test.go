package main

import (
	"testing"

	"distributed-counter/standalone/stack"
)

func TestWatchNamesTheProgramBesideThisOne(t *testing.T) {
	for _, c := range []struct{ self, broker, want string }{
		{"standalone", "localhost:9094", "counter watch"},
		{"./standalone", "127.0.0.1:9094", "./counter watch"},
		{"dist/standalone", "127.0.0.1:5000", "KAFKA_BROKERS=127.0.0.1:5000 dist/counter watch"},
		{"/it's here/standalone", "localhost:9094", `'/it'\''s here/counter' watch`},
	} {
		if got := watch(c.self, stack.Place{Kafka: []string{c.broker}}); got != c.want {
			t.Errorf("%s with Kafka at %s recommends %s, want %s", c.self, c.broker, got, c.want)
		}
	}
}
