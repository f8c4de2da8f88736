package simulation

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/window"
)

// No processor runs for ten minutes, and VIEWER then begins half a minute after PARTITION. Whatever happens meanwhile,
// each like counts in the pane of its click, and a like that is sent again counts once.
func TestViewersLikesAfterAnOutage(t *testing.T) {
	t.Parallel()
	clickedIn := []int64{2, 3, 17, 58}
	for name, meanwhile := range map[string]func(w *world){
		"nothing":                  func(*world) {},
		"a second processor joins": func(w *world) { w.hosts[1].start() },
		"the processor is killed, and loses its stores": func(w *world) {
			w.hosts[0].kill(restart{store: emptyStores})
			time.Sleep(time.Second)
			w.hosts[0].start()
		},
		"the position is rebuilt from the held watermark": func(w *world) {
			w.hosts[0].kill(restart{store: keepStores})
			request := &kgo.Record{Topic: w.topics.Positions, Key: []byte(window.ResumeKey)}
			if err := w.crowd.plain.ProduceSync(context.Background(), request).FirstErr(); err != nil {
				w.addViolation("ask for a rebuild: %v", err)
			}
			w.start(1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := quiet()
			p.hosts, p.ingestionPartitions, p.repartitionPartitions = 2, 2, 2
			p.likers, p.viewerPartitions, p.videos = len(clickedIn), 2, 1
			story{
				plan: p,
				script: func(w *world) {
					w.cfg.Keys.Window = time.Minute
					send := func(key string) {
						headers := []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte(key)}}
						if err := w.crowd.produce(&kgo.Record{Value: []byte("dog"), Headers: headers}); err != nil {
							w.addViolation("send a like: %v", err)
						}
					}
					w.start(1)
					w.hosts[0].stop()
					for i, pane := range clickedIn {
						w.until(time.Duration(pane)*p.pane + time.Second)
						w.crowd.post(viral)
						w.crowd.send(w.owner(liker(i)), pairs.Intent{Op: pairs.Like, Viewer: liker(i), Video: viral})
					}
					w.until(10 * time.Minute)
					send("again")
					stall := w.cluster.Fault(kfake.Fault{
						Keys: []kmsg.Key{kmsg.Fetch}, Topic: pairs.DefaultIntents, Err: kerr.LeaderNotAvailable, Count: -1,
					})
					w.start(1)
					meanwhile(w)
					send("once")
					send("again")
					w.crowd.account("dog", 2, true)
					time.Sleep(25 * time.Second)
					stall.Remove()
					time.Sleep(20 * time.Second)
				},
				check: func(t *testing.T, w *world) {
					for i, pane := range clickedIn {
						w.want(t, span{viral, 1, w.pane(pane, 1)}, count{likes: 2, total: 2 * int64(i+1)})
					}
				},
			}.run(t)
		})
	}
}
