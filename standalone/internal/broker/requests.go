package broker

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var errStopping = errors.New("the broker is stopping")

// inspect is called for one request at a time, before kfake handles the request. If inspect returns a response
// or an error, kfake does not carry out the request. An error closes the connection.
func (b *Broker) inspect(in *instance, req kmsg.Request) (kmsg.Response, error) {
	if in.stopping.Load() {
		return nil, errStopping
	}
	if err := b.checkFolder(); err != nil {
		return nil, err
	}
	in.members.Observe(req)
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		limitByPartition(req)
	case *kmsg.ListGroupsRequest: // Kafka's commands ask for "Classic", and kfake knows only "classic"
		for i, kind := range req.TypesFilter {
			req.TypesFilter[i] = strings.ToLower(kind)
		}
	}
	if b.memory != nil {
		return b.memory.inspect(req), nil
	}
	b.disk.expect(b.folders(in.cluster, req)...)
	var err error
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		if full := b.cfg.Space(); full != nil && req.Acks != 0 {
			return refusal(req, full), nil
		}
		// The decision names a transaction only by producer id and epoch, and older clients keep
		// their epoch after a commit. If the decision stayed, recovery after a kill would wrongly
		// commit the transaction that these records begin.
		if sentBy(req, b.decision.commits) {
			err = b.decision.set(noProducer)
		}
	case *kmsg.EndTxnRequest:
		if req.Commit {
			err = b.decision.set(producer{req.ProducerID, req.ProducerEpoch})
		}
	case *kmsg.DeleteRecordsRequest:
		keepLast(in.cluster, req)
	case *kmsg.OffsetForLeaderEpochRequest:
		return b.term.epochEnds(in.cluster, req), nil
	}
	if err != nil {
		in.log.Logf(kfake.LogLevelError,
			"cannot update the file that records which transaction is being committed: %v", err)
	}
	return nil, err
}

// folders returns the folders to which a request may write. Deleted records are left out: they may come back.
func (b *Broker) folders(cluster *kfake.Cluster, req kmsg.Request) (folders []string) {
	var ends *string // the transactional id whose transaction may get markers
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		return nil
	case *kmsg.ProduceRequest:
		for _, t := range req.Topics {
			if t.Topic == "" { // newer requests name a topic by its id
				t.Topic = cmp.Or(cluster.TopicIDInfo(t.TopicID), new(kfake.TopicInfo)).Topic
			}
			for _, p := range t.Partitions {
				folders = append(folders, partitionDir(b.cfg.Dir, t.Topic, p.Partition))
			}
		}
		if id := req.TransactionID; id != nil {
			b.written[*id] = union(b.written[*id], folders)
		}
		return folders
	case *kmsg.EndTxnRequest:
		ends = &req.TransactionalID
	case *kmsg.InitProducerIDRequest:
		ends = req.TransactionalID
	}
	if ends != nil {
		folders = slices.Clone(b.written[*ends])
	}
	return append(folders, b.cfg.Dir)
}

// sentBy reports whether a request has a batch of the given producer.
func sentBy(req *kmsg.ProduceRequest, sender producer) bool {
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			var b kmsg.RecordBatch
			if b.ReadFrom(p.Records) == nil && sender == (producer{b.ProducerID, b.ProducerEpoch}) {
				return true
			}
		}
	}
	return false
}

// limitByPartition removes the overall size limit from a read_committed fetch request, and applies
// that limit to each partition instead. This avoids a bug in kfake: if a response reaches the overall
// limit, kfake leaves out the list of aborted transactions. The client would then treat aborted
// records as committed.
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

// keepLast changes a DeleteRecords request so that it does not delete the last record of a partition.
// If a partition had no record left, its offsets would start again at 0 after a restart.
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

// refusal returns a response that refuses a produce request with the error code POLICY_VIOLATION.
// Kafka clients do not retry after this error, so the API answers 503 at once instead of waiting for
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
