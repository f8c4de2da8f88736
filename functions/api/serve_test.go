package api_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"distributed-counter/functions/api"
)

func TestProbesNeedNoKafka(t *testing.T) {
	a := newAPI(t, api.Config{Brokers: []string{"127.0.0.1:1"}})
	for _, path := range []string{"/", "/healthz", "/prod/healthz"} {
		for _, method := range []string{"GET", "HEAD"} {
			if w := serve(a, request(method, path, "")); w.Code != 200 {
				t.Errorf("%s %s: %d, want 200", method, path, w.Code)
			}
		}
	}
}

func TestFraming(t *testing.T) {
	a := newAPI(t, api.Config{Deadline: patient, Brokers: broker(t).ListenAddrs()})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- a.Serve(ctx, l) }()
	defer func() { stop(); <-done }()
	const post, chunks = "POST /videos/a/likes HTTP/1.1\r\nHost: a\r\n", "\r\n2\r\n{}\r\n0\r\n\r\n"
	for _, tc := range []struct {
		name, request string
		answers       int // to two such requests on one connection
	}{
		{"a length", post + "Content-Length: 2\r\n\r\n{}", 2},
		{"chunks", post + "Transfer-Encoding: chunked\r\n" + chunks, 2},
		{"both", post + "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n" + chunks, 1},
		{"both, in other letters", post + "transfer-encoding: chunked\r\nCONTENT-LENGTH:2\r\n" + chunks, 1},
		{"the most and longest ids", "GET /videos/metadata?" + strings.Repeat("ids="+strings.Repeat("%2F", 128)+"&", 200) +
			" HTTP/1.1\r\nHost: a\r\n\r\n", 2},
	} {
		conn, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		conn.SetDeadline(time.Now().Add(patient))
		answers := 0
		for from := bufio.NewReader(conn); answers < 2; answers++ {
			fmt.Fprint(conn, tc.request)
			answer, err := http.ReadResponse(from, nil)
			if err != nil || answer.StatusCode != 200 {
				break
			}
			io.Copy(io.Discard, answer.Body)
		}
		conn.Close()
		if answers != tc.answers {
			t.Errorf("%s: %d answers with 200, want %d", tc.name, answers, tc.answers)
		}
	}
}
