// Package features compares the requests and features that a cluster offers with those that the counter uses. It says
// what is missing or refused, what follows from that, and what to do.
//
// It ignores names and versions of brokers. Kafka does not state its patch level, so a release that loses markers
// looks like a repaired one.
package features

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Offer is one broker's answer to ApiVersions. It stands for the whole cluster.
type Offer struct{ answer *kmsg.ApiVersionsResponse }

// Ask asks any broker what it offers. That needs no permission.
func Ask(ctx context.Context, cl kmsg.Requestor) (Offer, error) {
	answer, err := kmsg.NewPtrApiVersionsRequest().RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(answer.ErrorCode)
	}
	if err != nil {
		return Offer{}, fmt.Errorf("ask which requests the brokers offer: %w", err)
	}
	return Offer{answer}, nil
}

// Of returns the offer in an answer.
func Of(answer *kmsg.ApiVersionsResponse) Offer { return Offer{answer} }

// Has reports whether the brokers offer a request.
func (o Offer) Has(key kmsg.Key) bool { return o.has(key, 0) }

func (o Offer) has(key kmsg.Key, version int16) bool {
	return slices.ContainsFunc(o.answer.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == key.Int16() && k.MaxVersion >= version
	})
}

// HasNewestTime reports whether ListOffsets can find a partition's newest timestamp (KIP-734). Other brokers may take
// that question for an ordinary time, and answer with the oldest record.
func (o Offer) HasNewestTime() bool { return o.has(kmsg.ListOffsets, 7) }

// otherBrokers is the remedy for whatever no setting of the cluster can add.
const otherBrokers = "use brokers that offer this, such as those of Apache Kafka 4: see docs/reference/brokers.md"

// LackError names requests that the brokers do not offer.
type LackError struct{ names []string }

func (e *LackError) Error() string { return e.what() + ": " + otherBrokers }

func (e *LackError) what() string {
	last := len(e.names) - 1
	if last == 0 {
		return "the brokers lack the request " + e.names[0]
	}
	return "the brokers lack the requests " + strings.Join(e.names[:last], ", ") + " and " + e.names[last]
}

// Require returns a [LackError] unless the brokers offer all of the requests.
func (o Offer) Require(keys ...kmsg.Key) error {
	if lack := o.lack(keys); lack != nil {
		return lack
	}
	return nil
}

func (o Offer) lack(keys []kmsg.Key) *LackError {
	var names []string
	for _, key := range keys {
		if !o.Has(key) {
			names = append(names, key.Name())
		}
	}
	if names == nil {
		return nil
	}
	return &LackError{names}
}

// Essential returns the requests without which no processor can work on these brokers.
func (o Offer) Essential() []kmsg.Key {
	keys := []kmsg.Key{
		kmsg.Produce, kmsg.Fetch, kmsg.ListOffsets, kmsg.DescribeConfigs, kmsg.FindCoordinator,
		kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.OffsetCommit, kmsg.OffsetFetch,
		kmsg.InitProducerID, kmsg.EndTxn,
	}
	if !o.HasNewTransactions() {
		keys = append(keys, kmsg.AddPartitionsToTxn)
	}
	return keys
}

// ToSeeTransactions lists the requests that find open transactions and their owners.
var ToSeeTransactions = []kmsg.Key{kmsg.DescribeProducers, kmsg.ListTransactions, kmsg.DescribeTransactions}

// consequences says what follows if an optional request cannot be used.
var consequences = map[kmsg.Key]string{
	kmsg.OffsetForLeaderEpoch: "processors and gateways can overlook that a partition has lost its newest records, " +
		"and counts are then wrong",
	kmsg.DescribeProducers: "processors cannot notice that Kafka has lost the end of a transaction, " +
		"and counts can then be wrong",
	kmsg.DescribeTransactions: "a transaction whose end Kafka has lost can stay stuck, and counter cannot show it",
	kmsg.ListTransactions:     "counter status and counter transactions cannot show open transactions",
	kmsg.WriteTxnMarkers:      "counter transactions cannot end a stuck transaction",
	kmsg.DeleteRecords:        "the repartition topic and the topic of positions grow without bound",
	kmsg.CreateTopics:         "processors wait until somebody else has created their topics",
	kmsg.DescribeGroups:       "counter cannot see which processors run",
	kmsg.ListGroups:           "a processor that starts can overlook that its topics belong to another fleet",
}

// Weakness is something that the brokers lack or refuse.
type Weakness struct {
	What   string // what is missing, and what follows from that
	Remedy string
}

// Weaknesses returns all that the brokers lack, the gravest first. A command in a remedy names the given broker.
func (o Offer) Weaknesses(broker string) (found []Weakness) {
	without := func(consequence string, keys ...kmsg.Key) {
		if lack := o.lack(keys); lack != nil {
			found = append(found, Weakness{lack.what() + ", so " + consequence, otherBrokers})
		}
	}
	without("processors do not start", o.Essential()...)
	if !o.HasNewTransactions() {
		found = append(found, Weakness{"the brokers lack transaction.version 2 (KIP-890), so in rare cases they may " +
			"commit only a part of a transaction", o.transactionsRemedy(broker)})
	}
	without(consequences[kmsg.OffsetForLeaderEpoch], kmsg.OffsetForLeaderEpoch)
	without(consequences[kmsg.DescribeProducers], kmsg.DescribeProducers, kmsg.DescribeTransactions)
	without(consequences[kmsg.ListTransactions], ToSeeTransactions...)
	for _, key := range []kmsg.Key{
		kmsg.WriteTxnMarkers, kmsg.DeleteRecords, kmsg.CreateTopics, kmsg.DescribeGroups, kmsg.ListGroups,
	} {
		without(consequences[key], key)
	}
	if !o.HasNewestTime() {
		found = append(found, Weakness{"the brokers lack version 7 of the request ListOffsets, so commands that wait " +
			"for the newest like, such as counter erase, may wait longer", otherBrokers})
	}
	return found
}

// transactionFeature is the feature whose level 2 turns on the transactions of KIP-890.
const transactionFeature = "transaction.version"

// HasNewTransactions reports whether the transactions of KIP-890 are turned on.
func (o Offer) HasNewTransactions() bool {
	return slices.ContainsFunc(o.answer.FinalizedFeatures, func(f kmsg.ApiVersionsResponseFinalizedFeature) bool {
		return f.Name == transactionFeature && f.MaxVersionLevel >= 2
	})
}

func (o Offer) transactionsRemedy(broker string) string {
	for _, f := range o.answer.SupportedFeatures {
		if f.Name == transactionFeature && f.MaxVersion >= 2 {
			return "kafka-features.sh --bootstrap-server " + broker + " upgrade --feature transaction.version=2"
		}
	}
	return otherBrokers
}
