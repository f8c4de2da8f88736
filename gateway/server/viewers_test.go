package server_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/gateway/internal/owners"
	"distributed-counter/gateway/server"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/sockettest"
)

var viewersOn = pairs.Config{On: true, Intents: pairs.DefaultIntents, Group: "viewer", Secret: "shh"}

// viewerWorld has a gateway, and mock processors at any address. At the start, old:1 has all three partitions.
type viewerWorld struct {
	*world
	g     *replica
	dials atomic.Int32
	log   bytes.Buffer // read it only after the gateway has stopped

	lock   sync.Mutex
	status map[string]int // what the processor at an address answers in place of 200
	asked  []pairs.Query
}

const hangs, dead = -1, -2 // values of viewerWorld.status

// Every viewer of the mock processors likes these.
var mockLikes = []pairs.Liked{{Video: "cat", At: 3000}, {Video: "a,b", At: 2000}, {Video: "猫/1", At: 2000}, {Video: "b", At: 1000}}

func withViewers(t *testing.T, change func(*server.Config), f func(w *viewerWorld)) {
	inWorld(t, func(plain *world) {
		w := &viewerWorld{world: plain, status: map[string]int{}}
		w.create()
		if err := w.cluster.CreateTopic(viewersOn.Intents, 3, nil); err != nil {
			w.Fatal(err)
		}
		w.assign("old:1", 0, 1, 2)
		network, processors := sockettest.Listen(), &http.Server{Handler: w}
		go processors.Serve(network)
		defer processors.Close()
		w.g = w.gateway(func(c *server.Config) {
			c.Viewers, c.Origins, c.Log = viewersOn, []string{"https://page.example"}, slog.New(slog.NewTextHandler(&w.log, nil))
			c.DialProcessor = func(ctx context.Context, _, address string) (net.Conn, error) {
				if w.dials.Add(1); w.statusAt(address) == dead {
					return nil, errors.New("connection refused")
				}
				return network.DialContext(ctx, "", "")
			}
			if change != nil {
				change(c)
			}
		})
		defer w.g.stop()
		f(w)
	})
}

func (w *viewerWorld) assign(address string, partitions ...int32) {
	var offsets kadm.Offsets
	for _, p := range partitions {
		offsets.Add(kadm.Offset{Topic: viewersOn.Intents, Partition: p, LeaderEpoch: -1, Metadata: offsetmeta.Offset{Admin: "x:1", Read: address}.String()})
	}
	if err := kadm.NewClient(w.client).CommitAllOffsets(w.Context(), viewersOn.Group, offsets); err != nil {
		w.Error(err)
	}
}

func (w *viewerWorld) answerWith(address string, status int) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.status[address] = status
}

func (w *viewerWorld) statusAt(address string) int {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.status[address]
}

func (w *viewerWorld) lastQuery() pairs.Query {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.asked[len(w.asked)-1]
}

func (w *viewerWorld) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	var q pairs.Query
	if err := json.NewDecoder(r.Body).Decode(&q); err != nil || r.URL.Path != pairs.ReadPath || r.Method != "POST" ||
		r.Header.Get("Authorization") != "Bearer shh" || len(q.Videos) > pairs.MaxCheck || len(q.Videos)+q.Limit == 0 {
		w.Errorf("the processor got %s %s %v %+v, error %v", r.Method, r.URL, r.Header, q, err)
	}
	w.lock.Lock()
	w.asked = append(w.asked, q)
	w.lock.Unlock()
	switch status := w.statusAt(r.Host); status {
	case 0:
	case hangs:
		<-r.Context().Done()
		return
	case dead:
		panic(http.ErrAbortHandler)
	default:
		out.Header().Set("Location", "/elsewhere")
		http.Error(out, q.Viewer, status)
		return
	}
	a := pairs.Answer{AsOf: 5000, Limit: map[string]*pairs.Limit{"eager": {Likes: 7, Until: 3_600_000}, "full": {Likes: 9}}[q.Viewer]}
	for _, video := range q.Videos {
		if i := slices.IndexFunc(mockLikes, func(l pairs.Liked) bool { return l.Video == video }); i >= 0 {
			a.Likes = append(a.Likes, mockLikes[i])
		}
	}
	if rest := mockLikes; q.Videos == nil {
		if q.After != nil {
			rest = rest[slices.Index(rest, *q.After)+1:]
		}
		a.Likes, a.More = rest[:min(q.Limit, len(rest))], len(rest) > q.Limit
	}
	json.NewEncoder(out).Encode(a)
}

// read expects a private answer with a status and a text, and returns its body.
func (w *viewerWorld) read(path string, code int, text string, headers ...string) string {
	w.Helper()
	resp, body := w.g.get("GET", "/viewers/"+path, headers...)
	if h := resp.Header; resp.StatusCode != code || !strings.Contains(body, text) || h.Get("Cache-Control") != "private, no-store" ||
		!slices.Equal(h["Vary"], []string{"Origin, Authorization"}) || (code == 503) != (h.Get("Retry-After") != "") {
		w.Errorf("%.100s: got %d %v %.300s, want a private %d with %s", path, resp.StatusCode, h, body, code, text)
	}
	return body
}

func receipt(viewer string, partitions int) string {
	return pairs.Receipt{Partition: pairs.Owner(viewer, partitions), Offset: 41}.String()
}

func TestReadNamesTheLimit(t *testing.T) {
	withViewers(t, nil, func(w *viewerWorld) {
		for _, query := range []string{"ids=dog", "ids=", "limit=1"} {
			w.read("eager/likes?"+query+"&after="+receipt("eager", 3), 200, `"limit":{"kind":"hourly","likes":7,"until":"1970-01-01T01:00:00.000Z"}`)
			w.read("full/likes?"+query+"&after="+receipt("full", 3), 200, `"limit":{"kind":"total","likes":9}`)
		}
	})
}

func TestReadsOfAViewer(t *testing.T) {
	withViewers(t, func(c *server.Config) { c.MaxRooms = 1 }, func(w *viewerWorld) {
		longest := strings.Repeat("ids%5B%5D="+strings.Repeat("%41", 128)+"&", 199) + "ids%5B%5D=cat"
		var twoWays string
		for i := range 199 {
			twoWays += fmt.Sprintf("+%d,", i)
		}
		for query, liked := range map[string]string{
			"ids=dog,cat,b,cat": `"cat","b"`, "ids=b&id=%E7%8C%AB/1": `"b","猫/1"`, "id=a,b": `"a,b"`, "ids=cat%2Cb": `"cat","b"`,
			"ids=dog": "", "ids=": "", "ids=&id=cat": `"cat"`, "ids=cat&after=": `"cat"`, longest: `"cat"`, "ids=" + twoWays + "+b": `"b"`,
		} {
			w.read("ann/likes?"+query, 200, `{"liked":[`+liked+`],"as_of":"1970-01-01T00:00:05.000Z","stale":false}`)
		}
		for query, text := range map[string]string{
			longest + "&id=b": "1 to 200", "id=": "empty", "ids=cat&limit=1": "without 'ids'", "video=cat": "this route takes",
			"limit=0": "1 to 200", "limit=201": "1 to 200", "cursor=x": "not a cursor", "cursor=e30": "not a cursor", "page=2": "this route takes",
			"after=undefined": "not a receipt", "receipt=0.1": "this route takes", "after=7.1": "read without it",
		} {
			w.read("ann/likes?"+query, 400, text)
		}
		w.read("me/likes", 400, "name the viewer")
		w.read("ann/likes/cat", 404, "PUT or DELETE http://gateway:3000/dev/viewers/")
		w.read("a%2Fb/likes?after="+receipt("a/b", 3), 200, `{"likes":[{"id":"cat","at":"1970-01-01T00:00:03.000Z"},`)
		if q := w.lastQuery(); q.Viewer != "a/b" || q.Partition != pairs.Owner("a/b", 3) || q.Next != 42 || q.Limit != 50 {
			t.Errorf("the processor got %+v, want 50 likes of a/b with the receipt's write", q)
		}
		var listed []string
		for cursor := ""; ; {
			page := decode[struct {
				Likes  []struct{ ID string }
				Cursor string
			}](w.world, w.read("ann/likes?limit=1&cursor="+cursor, 200, "likes"))
			listed, cursor = append(listed, page.Likes[0].ID), page.Cursor
			if cursor == "" {
				break
			}
			w.read("ann/likes?cursor="+cursor[:len(cursor)-4], 400, "not a cursor")
		}
		if fmt.Sprint(listed) != "[cat a,b 猫/1 b]" || w.dials.Load() != 1 {
			t.Errorf("listed %v over %d connections, want all four likes over one", listed, w.dials.Load())
		}
		pages := ""
		for next := "?Limit=3&Cursor=&after=" + receipt("ann", 3); next != ""; {
			resp, body := w.g.get("GET", "/viewers/ann/likes"+next)
			pages += fmt.Sprint(strings.Count(body, `"id"`), " ")
			next = strings.TrimSuffix(strings.TrimPrefix(resp.Header.Get("Link"), "<"), `>; rel="next"`)
		}
		if pages != "3 1 " {
			t.Errorf("the header Link leads through pages of %s likes, want 3 and 1", pages)
		}
		if _, body := w.g.get("GET", "/config.json"); !strings.Contains(body, `"viewers":"open"`) {
			t.Errorf("got %s, want open viewers", body)
		}
	})
}

// Counts answer for any receipt, and refuse none.
func TestCountsWithAnUnknownReceipt(t *testing.T) {
	withViewers(t, nil, func(w *viewerWorld) {
		for _, path := range []string{"/videos/likes?ids=cat&after=", "/videos/cat/likes?after="} {
			for after, says := range map[string]bool{"": false, "0.0": true, "undefined": true, "0.0&after=1.0": true} {
				resp, body := w.g.get("GET", path+after)
				if resp.StatusCode != 200 || strings.Contains(body, `"counted":false,"as_of"`) != says ||
					strings.Contains(body, "counted") != says {
					t.Errorf("%s: got %d %s", path+after, resp.StatusCode, body)
				}
			}
		}
	})
}

// Only the viewer and servers read a viewer's likes. The reference describes each answer, and no other.
func TestViewersMatchTheReference(t *testing.T) {
	key, entry, _ := auth.NewServerKey("shop")
	access := auth.Config{ServerKeys: []string{entry}, Issuer: "site", Audience: "likes", Secret: strings.Repeat("s", 32)}
	withViewers(t, func(c *server.Config) { c.Auth = access }, func(w *viewerWorld) {
		_, text := w.g.get("GET", "/docs/openapi.json")
		at := func(value any, path ...string) map[string]any {
			for _, member := range path {
				value = value.(map[string]any)[member]
			}
			return value.(map[string]any)
		}
		document := decode[any](w.world, text)
		responses := at(document, "paths", "/viewers/{viewer}/likes", "get", "responses")
		unseen := maps.Clone(responses)
		check := func(path, credential string, code int, text string) {
			t.Helper()
			if credential != "" {
				credential = "Bearer " + credential
			}
			body := w.read(path, code, text, "Authorization", credential)
			response := at(responses, fmt.Sprint(code))
			if ref, is := response["$ref"].(string); is {
				response = at(document, strings.Split(ref, "/")[1:]...)
			}
			schema := at(document, "components", "schemas", "problem")
			if code == 200 {
				schema = at(response, "content", "application/json", "schema")
			}
			if err := conforms(decode[any](w.world, body), schema); err != nil || response["description"] == nil {
				t.Errorf("%s: %v in %s", path, err, body)
			}
			delete(unseen, fmt.Sprint(code))
		}
		ann, _ := access.Sign("ann", time.Now().Add(time.Hour))
		check("bob/likes?ids=cat", key, 200, "cat")
		check("me/likes?limit=1", ann, 200, "cursor")
		check("me/likes?limit=1&counts=1", ann, 200, `"counts":{"videos":[{"id":"cat","total":0,`)
		check("me/likes?ids=dog&counts=1", ann, 200, `"liked":[],"counts":{"videos":[{"id":"dog","total":0,`)
		check("me/likes?ids=&counts=1&after="+receipt("ann", 3), ann, 200, `"counts":{"videos":[],"counted":false,`)
		check("me/likes?ids=cat&counts=1792", ann, 400, "expected 1 or 0")
		check("bob/likes", ann, 403, "own viewer")
		check("bob/likes", "", 401, "token")
		check("bob/likes", ann+"x", 401, "token")
		check("ann/likes?limit=x", ann, 400, "limit")
		check("ann/likes?after="+receipt("ann", 3)+".00000000", ann, 409, "another Kafka cluster")
		if q := w.lastQuery(); q.Viewer != "ann" {
			t.Errorf("the last query is %+v, want that of the token's viewer", q)
		}
		for origin, want := range map[string]string{"https://page.example": "authorization", "https://foreign.example": ""} {
			resp, _ := w.g.get("OPTIONS", "/viewers/me/likes", "Origin", origin,
				"Access-Control-Request-Method", "GET", "Access-Control-Request-Headers", "authorization")
			if got := resp.Header.Get("Access-Control-Allow-Headers"); got != want {
				t.Errorf("%s may send the headers %q, want %q", origin, got, want)
			}
		}
		if _, body := w.g.get("GET", "/config.json"); !strings.Contains(body, `"viewers":"token"`) {
			t.Errorf("got %s, want viewers with tokens", body)
		}
		w.answerWith("old:1", 401)
		check("me/likes", ann, 503, "COUNTER_VIEWERS_SECRET")
		w.g = w.gateway(nil)
		defer w.g.stop()
		check("me/likes", ann, 404, "COUNTER_VIEWERS")
		if _, body := w.g.get("GET", "/config.json"); strings.Contains(body, "viewers") {
			t.Errorf("got %s, want no viewers", body)
		}
		if len(unseen) > 0 {
			t.Errorf("the gateway never gave the answers %v", slices.Collect(maps.Keys(unseen)))
		}
	})
}

// A read that begins before a takeover is answered by the successor. Without one, it fails in time.
func TestReadsAcrossATakeover(t *testing.T) {
	for status, most := range map[int]time.Duration{421: time.Second, 503: time.Second, 307: time.Second, dead: time.Second, hangs: 2500 * time.Millisecond} {
		withViewers(t, nil, func(w *viewerWorld) {
			w.read("secret-ann/likes", 200, "cat")
			w.answerWith("old:1", status)
			start := time.Now()
			w.read("secret-ann/likes", 503, "processor")
			if took := time.Since(start); took != owners.Deadline {
				t.Errorf("status %d: refused after %v of fake time, want %v", status, took, owners.Deadline)
			}
			start = time.Now()
			time.AfterFunc(500*time.Millisecond, func() { w.assign("new:1", 0, 1, 2) })
			w.read("secret-ann/likes", 200, "cat")
			if took := time.Since(start); took > most {
				t.Errorf("status %d: answered after %v of fake time, want at most %v", status, took, most)
			}
			w.g.stop()
			if log := w.log.String(); strings.Count(log, "old:1") != 1 || strings.Contains(log, "secret-ann") || strings.Contains(log, "shh") {
				t.Errorf("the log is %s, want the address once, but no viewer or secret", log)
			}
		})
	}
}

func TestReadsFollowTheTopic(t *testing.T) {
	withViewers(t, nil, func(w *viewerWorld) {
		admin, viewer := kadm.NewClient(w.client), "a"
		for pairs.Owner(viewer, 4) != 3 {
			viewer += "a"
		}
		if _, err := admin.UpdatePartitions(w.Context(), 4, viewersOn.Intents); err != nil {
			t.Fatal(err)
		}
		w.read(viewer+"/likes?after="+receipt(viewer, 4), 503, "no processor has this viewer")
		w.assign("old:1", 3)
		w.read(viewer+"/likes?after="+receipt(viewer, 4), 200, "cat")
		w.read(viewer+"/likes?after="+receipt(viewer, 3), 400, "read without it")
		w.cluster.Close()
		time.Sleep(patience)
		w.read(viewer+"/likes", 200, "cat") // the owners are still known
	})
	withViewers(t, func(c *server.Config) { c.Viewers.Intents = "missing" }, func(w *viewerWorld) {
		w.read("ann/likes", 503, "does not exist")
	})
}

// After 400, every released client reads again without the receipt, and shows what is true.
func TestLostReceipt(t *testing.T) {
	withViewers(t, nil, func(w *viewerWorld) {
		w.answerWith("old:1", 410)
		w.read("ann/likes?after="+receipt("ann", 3), 400, "was lost")
	})
}

// A receipt counts only in its own topic, whichever partition it names.
func TestReceiptsOfAnotherTopic(t *testing.T) {
	withViewers(t, nil, func(w *viewerWorld) {
		id := func() string { return pairs.ShortID(w.cluster.TopicInfo(viewersOn.Intents).TopicID) }
		read := "ann/likes?after=" + receipt("ann", 3) + "."
		old := id()
		w.read(read+old, 200, "cat")
		w.read("ann/likes?after=7.1.00000000", 409, "may lack that write")
		if err := w.cluster.DeleteTopic(viewersOn.Intents); err != nil {
			t.Fatal(err)
		}
		if err := w.cluster.CreateTopic(viewersOn.Intents, 3, nil); err != nil {
			t.Fatal(err)
		}
		w.assign("new:1", 0, 1, 2)
		w.answerWith("old:1", 409) // the processor is the first to notice
		w.read(read+old, 409, "may lack that write")
		w.read(read+id(), 200, "cat")
		w.read("ann/likes", 200, "cat")
		if q := w.lastQuery(); q.Topic != id() {
			t.Errorf("the processor got %+v, want topic %s", q, id())
		}
		w.cluster.Close()
		w.read(read+old, 503, "Kafka") // the gateway cannot know whether it has missed a change
	})
}

// Reads that wait for one partition leave room for the others.
func TestReadsAreBounded(t *testing.T) {
	withViewers(t, nil, func(w *viewerWorld) {
		other := "b"
		for pairs.Owner(other, 3) == pairs.Owner("ann", 3) {
			other += "b"
		}
		w.answerWith("stuck:1", hangs)
		w.assign("stuck:1", pairs.Owner("ann", 3))
		time.Sleep(patience)
		var reads sync.WaitGroup
		for range owners.MaxReads {
			reads.Go(func() { w.read("ann/likes", 503, "does not answer") })
		}
		time.Sleep(time.Second)
		w.read("ann/likes", 503, "too many reads")
		w.read(other+"/likes", 200, "cat")
		reads.Wait()
		w.answerWith("stuck:1", 0)
		w.read("ann/likes", 200, "cat")
	})
}

func TestUnprotectedViewersAreRefused(t *testing.T) {
	_, entry, _ := auth.NewServerKey("shop")
	const on, secret = "COUNTER_VIEWERS=on ", "COUNTER_VIEWERS_SECRET=0123456789abcdef0123456789abcdef "
	keys := "COUNTER_API_KEYS=" + entry
	for environ, want := range map[string]string{"": "<nil>", "MODE=dev": "<nil>", on + secret + keys: "<nil>",
		on + secret: "COUNTER_API_KEYS", on + keys: "COUNTER_VIEWERS_SECRET"} {
		s, _, err := settings.Load(strings.Fields(environ))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(server.CheckSettings(s)); !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", environ, got, want)
		}
	}
}
