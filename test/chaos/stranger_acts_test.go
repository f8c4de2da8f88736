//go:build unix

package chaos_test

import (
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/test/chaos/judge"
)

var strangersActs = []act{
	{"committed-transaction", committedTransaction},
	{"aborted-transaction", func(t *tenant) { t.transaction(t.topics.Ingestion).end(kgo.TryAbort) }},
	{"open-transaction-in-ingestion", openTransaction(func(t judge.Topics) string { return t.Ingestion })},
	{"open-transaction-in-sums", openTransaction(func(t judge.Topics) string { return t.Repartition })},
	{"open-transaction-in-running-counts", openTransaction(func(t judge.Topics) string { return t.Live })},
	{"open-transaction-in-final-counts", openTransactionsInFinals},
	{"open-transaction-in-dead-letters", openTransactionInDeadLetters},
	{"open-transaction-in-positions-at-a-start", openTransactionAtStart(func(t judge.Topics) string { return t.Positions })},
	{"open-transaction-in-changelog-at-a-start", openTransactionAtStart(func(t judge.Topics) string { return t.Changelog })},
	{"foreign-record-in-sums", foreignRecord(func(t judge.Topics) string { return t.Repartition })},
	{"foreign-record-in-positions", foreignRecord(func(t judge.Topics) string { return t.Positions })},
	{"foreign-record-in-changelog", foreignRecord(func(t judge.Topics) string { return t.Changelog })},
	{"foreign-record-in-running-counts", foreignRecord(func(t judge.Topics) string { return t.Live })},
	{"bomb", bomb},
	{"many-bombs", manyBombs},
	{"reserved-attributes", reservedAttributes},
}

// transaction is an open transaction of another program.
type transaction struct {
	t  *tenant
	id string
	cl *kgo.Client
}

// transaction begins a transaction of another program, and writes a bad record in
// it.
func (t *tenant) transaction(topic string) *transaction {
	t.Helper()
	x := &transaction{t: t, id: "stranger-" + topic}
	x.cl = t.dial(kgo.TransactionalID(x.id), kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.TransactionTimeout(10*time.Minute))
	if err := x.cl.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := x.cl.ProduceSync(t.Context(), &kgo.Record{Key: []byte("stranger")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return x
}

func (x *transaction) end(how kgo.TransactionEndTry) {
	x.t.Helper()
	if err := x.cl.EndTransaction(x.t.Context(), how); err != nil {
		x.t.Fatal(err)
	}
	x.cl.Close()
}

func committedTransaction(t *tenant) {
	t.transaction(t.topics.Ingestion).end(kgo.TryCommit)
	t.awaitDead(1)
}

// openTransaction returns a function that leaves a transaction open in a topic, and later aborts it
// with "counter transactions --abort". While the transaction is open, readers of committed records
// cannot read past its first record.
func openTransaction(in func(judge.Topics) string) func(t *tenant) {
	return func(t *tenant) {
		topic, began := in(t.topics), time.Now()
		x := t.transaction(topic)
		t.like(20)
		t.awaitHoldUp(began, topic, "transaction", x.id)
		t.mustWork("transactions", "--abort", x.id, "--yes")
		x.cl.Close()
		t.awaitCounts()
	}
}

// openTransactionsInFinals opens a transaction in each topic of final counts. It aborts each
// transaction once the processor has logged that transaction's id.
func openTransactionsInFinals(t *tenant) {
	began := time.Now()
	open := make(map[string]*transaction)
	for _, topic := range t.topics.Finals {
		open[topic] = t.transaction(topic)
	}
	t.like(20)
	for topic, x := range open {
		t.awaitHoldUp(began, "open in "+topic+"/0", x.id)
		x.end(kgo.TryAbort)
	}
	t.awaitCounts()
}

// openTransactionInDeadLetters shows that an open transaction in the dead-letter topic does not delay counting.
func openTransactionInDeadLetters(t *tenant) {
	x := t.transaction(t.topics.Dead)
	t.produce(t.topics.Ingestion, &kgo.Record{Value: []byte("not\na like")})
	t.count(20)
	x.end(kgo.TryAbort)
	t.awaitDead(1)
}

// openTransactionAtStart is like openTransaction, but for a topic that a starting
// processor has to read. The processor starts while the transaction is open. Later, the
// program that began the transaction aborts it.
func openTransactionAtStart(in func(judge.Topics) string) func(t *tenant) {
	return func(t *tenant) {
		t.stop()
		topic, began := in(t.topics), time.Now()
		x := t.transaction(topic)
		t.like(20)
		t.processor.start()
		t.awaitHoldUp(began, topic, "transaction", x.id)
		x.end(kgo.TryAbort)
		t.awaitCounts()
	}
}

// foreignRecord returns a function that puts a record into a topic to which only
// processors should write. Processors read some of these topics only when they start.
// So the function restarts the processor, and later starts it without its store.
func foreignRecord(in func(judge.Topics) string) func(t *tenant) {
	return func(t *tenant) {
		t.produce(in(t.topics), &kgo.Record{Key: []byte(steady), Value: []byte("hello")})
		t.count(10)
		t.restart()
		t.count(10)
		t.stop()
		if err := os.RemoveAll(t.processor.data); err != nil {
			t.Fatal(err)
		}
		t.processor.start()
	}
}

// bomb sends a record of 49 KB that decompresses to 1.5 GiB.
func bomb(t *tenant) {
	began := time.Now()
	t.sendBombs(t.topics.Ingestion, 1536<<20, 1)
	t.count(10)
	t.awaitLine(began, t.topics.Ingestion)
	t.awaitDead(1)
	t.checkMemory()
}

// manyBombs sends batches of 8 KB that decompress to 250 MiB each.
func manyBombs(t *tenant) {
	const n = 12
	t.sendBombs(t.topics.Ingestion, 250<<20, n)
	t.count(10)
	t.awaitDead(n)
	t.checkMemory()
}

// reservedAttributes sends likes in batches with an attribute that Kafka does not define. If the producer
// sets a batch's timestamp, Kafka keeps the attribute, and the batch becomes a dead letter. If Kafka sets
// the timestamp, Kafka also clears the attribute, and the like is counted.
func reservedAttributes(t *tenant) {
	began, dead := time.Now(), 0
	for _, kind := range []string{"CreateTime", "LogAppendTime"} {
		t.alter(t.topics.Ingestion, "message.timestamp.type", kind)
		eventually(t.T, patience, "the broker applies "+kind, func() bool {
			l := &like{video: fmt.Sprintf("like-%05d", len(t.likes))}
			r := kmsg.Record{Value: []byte(l.video)}
			r.Length = int32(len(r.AppendTo(nil)) - 1)
			appendTime := t.sendBatch(t.topics.Ingestion, rawBatch(0x4000, r.AppendTo(nil)), 1)
			if appendTime {
				// Earlier attempts with the same video became dead letters. If one of them was
				// counted anyway, the recount finds two likes for this video, and fails.
				t.likes = append(t.likes, l)
			} else {
				dead++
			}
			return appendTime == (kind == "LogAppendTime")
		})
	}
	t.awaitCounts()
	t.awaitLine(began, "unknown attributes")
	t.awaitDead(dead)
}

// awaitDead waits until n more records have become dead letters.
func (t *tenant) awaitDead(n int) {
	t.Helper()
	t.dead += n
	eventually(t.T, patience, fmt.Sprintf("there are %d dead letters", t.dead),
		func() bool { return len(t.read(t.topics.Dead)) == t.dead })
}
