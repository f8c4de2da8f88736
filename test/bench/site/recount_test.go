package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestRecountAcceptsOnlyTheAcknowledgedLikes(t *testing.T) {
	for answer, exact := range map[string]bool{
		`{"totals":{"cat":2}}`: true,
		`{"totals":{"cat":1}}`: false,
		`{"totals":{"cat":3}}`: false,
		`{"totals":{}}`:        false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, answer)
		}))
		t.Cleanup(server.Close)
		s := &site{api: server.URL, gateway: server.URL}
		for range 2 {
			if err := s.newLike(t.Context(), "cat"); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.awaitTotals(t.Context(), 0, s.acknowledged.videos()...); (err == nil) != exact {
			t.Errorf("two likes, and the answer %s: got %v", answer, err)
		}
	}
}
