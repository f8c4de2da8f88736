package api

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestListedOnly(t *testing.T) {
	a, err := New(Config{Brokers: []string{"127.0.0.1:0"}, ListedOnly: true, Videos: []Video{{ID: "cat", Title: "Cat"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	for _, method := range []string{http.MethodPost, http.MethodDelete} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest(method, "/videos/ca/likes", nil))
		if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), "not in the list") {
			t.Errorf("%s: got %d %s, want 404", method, w.Code, w.Body)
		}
	}
	cat, dog := &kgo.Record{Value: []byte("cat")}, &kgo.Record{Value: []byte("dog")}
	if err := a.checkListed([]*kgo.Record{cat}); err != nil {
		t.Errorf("a listed video: %v", err)
	}
	if a.checkListed([]*kgo.Record{cat, dog}) == nil {
		t.Error("a batch with an unlisted video was accepted")
	}
}
