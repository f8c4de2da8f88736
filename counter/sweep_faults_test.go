package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/outage"
)

// The addresses of the sweep's cluster. The spare one is another name of the first broker, which only KAFKA_BROKERS has.
const (
	spareAddress = "spare:9092"
	firstBroker  = "localhost:9092"
	secondBroker = "localhost:9093"
)

// leaderless is the outage of brokers that answer, but lead no partition and coordinate nothing yet.
const leaderless outage.Kind = "leaderless"

// The lengths of outages. Each also ends with its command.
const (
	blip    = 6 * time.Second
	restart = 30 * time.Second
	lasting = time.Hour
)

// disturbance is an outage that hits a command and the processors alike.
type disturbance struct {
	kind   outage.Kind
	length time.Duration
	addrs  []string // nil for all
}

func (d disturbance) String() string {
	if d.addrs == nil {
		return fmt.Sprint(d.kind, "-", d.length)
	}
	return fmt.Sprint(d.kind, "-", d.length, "-", d.addrs[0])
}

func (d disturbance) sparesBrokers() bool { return d.addrs != nil && d.addrs[0] == spareAddress }

func disturbances() []disturbance {
	all := []disturbance{{leaderless, restart, nil}, {leaderless, lasting, nil}}
	for _, kind := range outage.Kinds {
		all = append(all,
			disturbance{kind, blip, nil},
			disturbance{kind, restart, nil},
			disturbance{kind, lasting, nil},
			disturbance{kind, restart, []string{secondBroker}},
			disturbance{kind, lasting, []string{secondBroker}},
			disturbance{kind, lasting, []string{spareAddress}})
	}
	return all
}

func (d disturbance) begin(s *site) (end func()) {
	if d.kind != leaderless {
		s.faulty.Begin(d.kind, d.addrs...)
		return s.faulty.End
	}
	partitions := []int32{0, 1, 2, 3, 4}
	ofLeaders := []kmsg.Key{kmsg.ListOffsets, kmsg.Fetch, kmsg.Produce, kmsg.DescribeProducers}
	ofCoordinators := []kmsg.Key{kmsg.DescribeGroups, kmsg.OffsetFetch, kmsg.InitProducerID, kmsg.EndTxn}
	return s.Kafka.Fault(
		kfake.Fault{Keys: []kmsg.Key{kmsg.Metadata}, Partitions: partitions, Err: kerr.LeaderNotAvailable, Count: -1},
		kfake.Fault{Keys: ofLeaders, Partitions: partitions, Err: kerr.NotLeaderForPartition, Count: -1},
		kfake.Fault{Keys: ofCoordinators, Err: kerr.CoordinatorLoadInProgress, Count: -1},
	).Remove
}

// stepper counts the steps of a command: its connections, its requests, and the answers to those that change something.
type stepper struct {
	site   *site
	steps  atomic.Int64
	before func(step int64)
	// working is set once the command has sent a request for which it must have heard from Kafka.
	working atomic.Bool
}

func (s *stepper) step() { s.before(s.steps.Add(1)) }

func (s *stepper) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	s.step()
	conn, err := s.site.dial(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return steppedConn{conn, s}, nil
}

type steppedConn struct {
	net.Conn
	*stepper
}

func (c steppedConn) Write(request []byte) (int, error) {
	switch kmsg.Key(binary.BigEndian.Uint16(request[4:])) {
	case kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate: // a part of connecting
		return c.Conn.Write(request)
	case kmsg.Produce, kmsg.InitProducerID, kmsg.EndTxn, kmsg.WriteTxnMarkers,
		kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions:
		defer c.step()
	case kmsg.Metadata:
	default:
		c.working.Store(true)
	}
	c.step()
	return c.Conn.Write(request)
}
