package main_test

import (
	"context"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
)

// The function stores the viewer and the video that were sent, through every kind of gateway.
func TestLambdaTakesIntents(t *testing.T) {
	kafka, lambda := broker(t, kfake.SeedTopics(3, pairs.DefaultIntents)), newRuntime(t)
	key, entry, _ := auth.NewServerKey("shop")
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_VIEWERS=on", "COUNTER_API_KEYS="+entry)...)
	want, sent := map[string]int{}, 0
	for _, id := range []string{"ann", "a/likes/b", "a%2Fb", "a+b 猫", "viewers"} {
		const like = "/viewers/{viewer}/likes/{video_id}"
		video := "v/" + id
		for _, write := range [][3]string{{"PUT", like, "+" + video}, {"DELETE", like, "-" + video}, {"DELETE", "/viewers/{viewer}", "x"}} {
			method, route := write[0], write[1]
			plain := strings.NewReplacer("{viewer}", id, "{video_id}", video).Replace(route)
			encoded := strings.NewReplacer("{viewer}", url.PathEscape(id), "{video_id}", url.PathEscape(video)).Replace(route)
			for _, tc := range []struct {
				file   string
				change func(map[string]any)
			}{
				{"rest-api.json", routed("/v1"+encoded, "dev", route, url.PathEscape(video))},
				{"http-api.json", routed("/blue"+plain, "blue", route, video)},
				{"http-api.json", functionURL(encoded, "$default")},
				{"load-balancer.json", balanced("/dev" + encoded)},
			} {
				a := lambda.invoke(tc.file, event(t, tc.file, func(e map[string]any) {
					withMethod(method, "")(e)
					tc.change(e)
					if params, is := e["pathParameters"].(map[string]any); is {
						params["viewer"] = id
					}
					e["headers"].(map[string]any)["authorization"] = "Bearer " + key
					if lists, is := e["multiValueHeaders"].(map[string]any); is {
						lists["Authorization"] = []string{"Bearer " + key}
					}
				}), time.Minute)
				if a.StatusCode != 202 {
					t.Fatalf("%s, %s %s: %d %s, error %q; want 202", tc.file, method, encoded, a.StatusCode, a.Body, a.failed)
				}
				want[id+" "+write[2]]++
				sent++
			}
		}
	}
	reader := kafka.Client(kgo.ConsumeTopics(pairs.DefaultIntents), kgo.FetchMaxWait(50*time.Millisecond))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	got := map[string]int{}
	for sent > 0 && ctx.Err() == nil {
		reader.PollFetches(ctx).EachRecord(func(r *kgo.Record) { got[string(r.Key)+" "+string(r.Value)]++; sent-- })
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("intents in Kafka (-want +got):\n%s", diff)
	}
}
