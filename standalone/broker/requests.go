package broker

import (
	"errors"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var errStopping = errors.New("the broker is stopping")

// inspect sees each request before kfake does, one at a time. If inspect returns a response
// or an error, kfake does not carry out the request. An error closes the connection.
func (b *Broker) inspect(in *instance, req kmsg.Request) (kmsg.Response, error) {
	if in.stopping.Load() {
		return nil, errStopping
	}
	if fetch, ok := req.(*kmsg.FetchRequest); ok {
		limitByPartition(fetch)
	}
	if b.memory != nil {
		return b.memory.inspect(req), nil
	}
	var err error
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		if full := b.cfg.Space(); full != nil && req.Acks != 0 {
			return refusal(req, full), nil
		}
		// Clear the decision, because these records may begin a new transaction. Older
		// clients keep their epoch after a commit, so the previous decision would otherwise
		// apply to the new transaction, too.
		err = b.decision.set(noProducer)
	case *kmsg.EndTxnRequest:
		if req.Commit {
			err = b.decision.set(producer{req.ProducerID, req.ProducerEpoch})
		}
	case *kmsg.DeleteRecordsRequest:
		keepLast(in.cluster, req)
	}
	if err != nil {
		in.log.Logf(kfake.LogLevelError, "cannot write the decision to commit: %v", err)
	}
	return nil, err
}

// limitByPartition moves the size limit of a fetch of committed records to each of its
// partitions. If a response reaches the limit of the whole request, kfake leaves out the
// list of aborted transactions, and the client takes their records for committed ones.
func limitByPartition(req *kmsg.FetchRequest) {
	if req.IsolationLevel == 0 {
		return
	}
	for _, t := range req.Topics {
		for i, p := range t.Partitions {
			t.Partitions[i].PartitionMaxBytes = min(p.PartitionMaxBytes, req.MaxBytes)
		}
	}
	req.MaxBytes = math.MaxInt32
}

// keepLast changes a request so that it spares the last record of each partition.
// Without any record, the partition would begin at offset 0 after a restart.
func keepLast(cluster *kfake.Cluster, req *kmsg.DeleteRecordsRequest) {
	for _, t := range req.Topics {
		for i, p := range t.Partitions {
			info := cluster.PartitionInfo(t.Topic, p.Partition)
			if info != nil && (p.Offset == -1 || p.Offset == info.HighWatermark) {
				t.Partitions[i].Offset = max(info.LogStartOffset, info.HighWatermark-1)
			}
		}
	}
}

// refusal returns the answer to a produce request that is refused. Clients do not
// retry after this error code, so the API answers 503 at once instead of waiting for
// its deadline.
func refusal(req *kmsg.ProduceRequest, why error) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.ProduceResponse)
	text := why.Error()
	for _, t := range req.Topics {
		topic := kmsg.NewProduceResponseTopic()
		topic.Topic, topic.TopicID = t.Topic, t.TopicID
		for _, p := range t.Partitions {
			partition := kmsg.NewProduceResponseTopicPartition()
			partition.Partition = p.Partition
			partition.ErrorCode, partition.ErrorMessage = kerr.PolicyViolation.Code, &text
			topic.Partitions = append(topic.Partitions, partition)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
