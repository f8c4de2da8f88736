package main_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"testing"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/fleettest/stacktest"
)

// With more streams than the limit on open files allows, the surplus is refused, and all else goes on.
func TestMoreStreamsThanOpenFiles(t *testing.T) {
	race.SkipShort(t)
	const files, streams = 1024, 1100
	at := program.FreeAddrs(t, 3)
	gateway, admin := "http://"+at[1], "http://"+at[2]
	cmd := command(t, "standalone", "COUNTER_API_ADDR="+at[0], "COUNTER_GATEWAY_ADDR="+at[1], "COUNTER_ADMIN_ADDR="+at[2],
		"COUNTER_KAFKA_ADDR=127.0.0.1:0", "COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=0")
	cmd.Path, cmd.Args = "/bin/sh", []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d && exec "$0"`, files), cmd.Path}
	p := program.Start(t, cmd)
	p.Line(t, "limit on open files")
	program.Await(t, gateway+"/totals?ids=cat", `"cat":0`)

	answers := make(map[int]int)
	for range streams {
		conn, err := net.Dial("tcp", at[1])
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Fprint(conn, "GET /totals/stream?ids=cat HTTP/1.1\r\nHost: gateway\r\n\r\n")
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatalf("after the answers %v: %v", answers, err)
		}
		answers[resp.StatusCode]++
	}
	if answers[200] < files/4 || answers[200]+answers[503] != streams {
		t.Errorf("the streams got the answers %v, want at least %d with 200, and the rest with 503", answers, files/4)
	}
	program.Await(t, admin+"/livez", `"ok":true`)
	stacktest.Like(t, at[0], "cat")
	program.Await(t, gateway+"/totals?ids=cat", `"cat":1`)
}
