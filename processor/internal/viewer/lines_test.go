package viewer_test

import (
	"bufio"
	"bytes"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"distributed-counter/internal/format/pairs"
)

type hijackable struct {
	*httptest.ResponseRecorder
	conn net.Conn
}

func (h hijackable) Hijack() (net.Conn, *bufio.ReadWriter, error) { return h.conn, nil, nil }

// checkLines checks that an upgraded connection needs the secret, and answers as HTTP does.
func (s *viewerSite) checkLines(t *testing.T, queries ...pairs.Query) {
	gateway, processor := net.Pipe()
	defer gateway.Close()
	upgrade := func(secret string) int {
		r := httptest.NewRequest("POST", pairs.ReadPath, strings.NewReader(`{"viewer":"ann","limit":1}`))
		r.Header = http.Header{"Authorization": {"Bearer " + secret}, "Upgrade": {pairs.ReadLines}}
		w := hijackable{httptest.NewRecorder(), processor}
		s.handler.Load().(http.Handler).ServeHTTP(w, r)
		return w.Code
	}
	if code := upgrade("wrong"); code != 401 {
		t.Errorf("with a wrong secret: got %d, want 401", code)
	}
	go upgrade("secret")
	answers := bufio.NewReader(gateway)
	if resp, err := http.ReadResponse(answers, nil); err != nil || resp.Body.Close() != nil || resp.StatusCode != 101 {
		t.Fatalf("got %v, error %v, want 101", resp, err)
	}
	expect := func(q pairs.Query) {
		line, _, _ := answers.ReadLine()
		code, got, err := pairs.ParseAnswerLine(line)
		want, wantCode := s.ask(q)
		if got.AsOf = want.AsOf; err != nil || code != wantCode || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: got %s, want %d %+v", q, line, wantCode, want)
		}
	}
	expect(pairs.Query{Viewer: "ann", Limit: 1})
	for _, q := range queries {
		gateway.Write(q.AppendLine(nil))
		expect(q)
	}
	if _, err := gateway.Write(bytes.Repeat([]byte("x"), 1<<20)); err == nil {
		t.Error("the processor has read an endless line")
	}
}

func TestReadsOverAnUpgradedConnection(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat", `+ a,"猫" `)
		s.wantLiked("ann", ` a,"猫" `, "cat")
		s.checkLines(t,
			pairs.Query{Viewer: "ann", Videos: []string{"dog", "cat", ` a,"猫" `}},
			pairs.Query{Viewer: "bob", Videos: []string{"cat"}},
			pairs.Query{Viewer: "ann", Limit: 5, After: &pairs.Liked{Video: "cat", At: 1}},
			pairs.Query{Viewer: "ann", Limit: 5, Next: 99},
			pairs.Query{Viewer: "ann", Limit: 5, Partition: 1},
			pairs.Query{Viewer: "ann"})
	})
}
