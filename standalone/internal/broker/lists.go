package broker

import (
	"bufio"
	"encoding/binary"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// listsConn is a client's connection, on which answers have an empty list where kfake writes null. Kafka's Java
// client fails on null. kfake has no hook for its answers, so they are corrected on the wire.
type listsConn struct {
	net.Conn
	in     *bufio.Reader
	unread int64    // the bytes that remain of the current request
	asked  sync.Map // an empty [kmsg.Response] for each answer that needs a correction, by correlation id
}

func withEmptyLists(conn net.Conn) net.Conn { return &listsConn{Conn: conn, in: bufio.NewReader(conn)} }

// Read implements [net.Conn].
func (c *listsConn) Read(p []byte) (int, error) {
	if c.unread == 0 {
		header, err := c.in.Peek(12) // size, key, version and correlation id
		if err != nil {
			return 0, err
		}
		c.unread = 4 + int64(binary.BigEndian.Uint32(header))
		switch key := kmsg.Key(binary.BigEndian.Uint16(header[4:])); key {
		case kmsg.CreateTopics, kmsg.DescribeTopicPartitions, kmsg.DescribeClientQuotas:
			resp := key.Response()
			resp.SetVersion(int16(binary.BigEndian.Uint16(header[6:])))
			c.asked.Store(binary.BigEndian.Uint32(header[8:]), resp)
		}
	}
	n, err := c.in.Read(p[:min(int64(len(p)), c.unread)])
	c.unread -= int64(n)
	return n, err
}

// Write implements [net.Conn]. kfake writes each answer in one call.
func (c *listsConn) Write(answer []byte) (int, error) {
	asked, ok := c.asked.LoadAndDelete(binary.BigEndian.Uint32(answer[4:]))
	if !ok {
		return c.Conn.Write(answer)
	}
	resp, header := asked.(kmsg.Response), 8 // size and correlation id
	if resp.IsFlexible() {
		header++ // the number of tags, which is 0
	}
	if err := resp.ReadFrom(answer[header:]); err != nil {
		return 0, err
	}
	switch resp := resp.(type) {
	case *kmsg.CreateTopicsResponse:
		for i, t := range resp.Topics {
			resp.Topics[i].Configs = append([]kmsg.CreateTopicsResponseTopicConfig{}, t.Configs...)
		}
	case *kmsg.DescribeTopicPartitionsResponse:
		for _, t := range resp.Topics {
			for i := range t.Partitions { // a single broker has no other replicas that could lead
				t.Partitions[i].EligibleLeaderReplicas, t.Partitions[i].LastKnownELR = []int32{}, []int32{}
			}
		}
	case *kmsg.DescribeClientQuotasResponse:
		resp.Entries = append([]kmsg.DescribeClientQuotasResponseEntry{}, resp.Entries...)
	}
	corrected := resp.AppendTo(answer[:header:header])
	binary.BigEndian.PutUint32(corrected, uint32(len(corrected)-4))
	if _, err := c.Conn.Write(corrected); err != nil {
		return 0, err
	}
	return len(answer), nil
}
