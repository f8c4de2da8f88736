package catalog

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// slowClient calls a function while its answer is still unread.
type slowClient struct {
	http.ResponseWriter
	meanwhile func(unread int)
}

func (c slowClient) Write(body []byte) (int, error) {
	c.meanwhile(len(body))
	return len(body), nil
}

func TestUnreadPagesAreBounded(t *testing.T) {
	race.SkipSlow(t)
	videos := make([]Video, 2000)
	for i := range videos {
		videos[i] = Video{ID: likes.VideoID(fmt.Sprint(i)), Title: strings.Repeat("x", maxTitle)}
	}
	c, err := New(videos)
	if err != nil {
		t.Fatal(err)
	}
	s := NewServer(c)
	get := func(w http.ResponseWriter, query string) error {
		return s.Serve(w, httptest.NewRequest(http.MethodGet, "/videos/metadata"+query, nil))
	}
	held := 0
	var request func(int)
	request = func(unread int) {
		if held += unread; held > 64<<20 {
			t.Fatalf("slow clients hold %d bytes", held)
		}
		if err := get(slowClient{httptest.NewRecorder(), request}, "?offset=1"); err != nil {
			if got, _ := errors.AsType[respond.Error](err); got.Status != http.StatusTooManyRequests {
				t.Errorf("got %v, want status 429", err)
			}
			if err := get(httptest.NewRecorder(), ""); err != nil {
				t.Errorf("the first page, which all clients share: %v", err)
			}
		}
	}
	request(0)
	if err := get(httptest.NewRecorder(), "?offset=1"); err != nil {
		t.Errorf("after the slow clients have left: %v", err)
	}
}
