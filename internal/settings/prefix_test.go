package settings_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/counttest"
)

// Two fleets like the same video on one broker. Each counts its own likes, and uses no name without its prefix.
func TestPrefixSeparatesFleets(t *testing.T) {
	race.SkipShort(t)
	kafka := kafkatest.Start(t)
	var fleets sync.WaitGroup
	for _, prefix := range []string{"one.", "two."} {
		s, _, err := settings.Load([]string{"COUNTER_PREFIX=" + prefix, "COUNTER_PEER_ADDR=127.0.0.1:0", "VIDEO_LIKES_LIVE_TOPIC_NAME=live"})
		if err != nil {
			t.Fatal(err)
		}
		fleets.Go(func() { t.Run(prefix, func(t *testing.T) { counttest.Recount(t, s, kafka.ListenAddrs()) }) })
	}
	fleets.Wait()

	client := kafka.Client()
	admin := kadm.NewClient(client)
	topics, err := admin.ListTopics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	groups, err := admin.ListGroups(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	transactions, err := admin.ListTransactions(t.Context(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for kind, names := range map[string][]string{
		"topics": topics.Names(), "groups": groups.Groups(), "transactional ids": transactions.TransactionalIDs(),
	} {
		slices.Sort(names)
		of := make(map[string][]string)
		for _, name := range names {
			prefix, rest, _ := strings.Cut(name, ".")
			of[prefix] = append(of[prefix], rest)
		}
		if len(of) != 2 || len(of["one"]) < 2 || !cmp.Equal(of["one"], of["two"]) {
			t.Errorf("the %s are %q, want the same ones after each prefix, and no others", kind, names)
		}
	}
}

// A setting for a topic or a group cannot be added without the prefix.
func TestPrefixGoesBeforeEveryName(t *testing.T) {
	for _, row := range settings.Table() {
		if !strings.HasPrefix(row.Accepts, "a topic name") && !strings.Contains(row.Name, "GROUP") || row.Default == "" {
			continue
		}
		for value, want := range map[string]string{"": "p." + row.Default, "mine": "p.mine"} {
			s, _, err := settings.Load([]string{"COUNTER_PREFIX=p.", row.Name + "=" + value})
			names := strings.Fields(strings.NewReplacer("{", "", "}", "", "[", "", "]", "").Replace(fmt.Sprintln(s.Group, s.Topics, s.Viewers.Intents, s.Viewers.Pairs, s.Pairs().Group)))
			if err != nil || !slices.Contains(names, want) || slices.ContainsFunc(names, func(n string) bool { return !strings.HasPrefix(n, "p.") }) {
				t.Errorf("%s=%s: names %q, error %v; want %s, and the prefix before each", row.Name, value, names, err, want)
			}
		}
	}
}

func TestPrefixFaults(t *testing.T) {
	for _, tc := range []struct{ prefix, other, want string }{
		{"video", "VIDEO_LIKES_LIVE_TOPIC_NAME=video_likes_live", ""},
		{"a b", "", `COUNTER_PREFIX is "a b"`},
		{"staging/", "", `COUNTER_PREFIX is "staging/"`},
		{strings.Repeat("p", 65), "", "1 to 64"},
		{"p.", "KAFKA_GROUP_ID_FOR_WORKER=p.group", `set it to "group"`},
		{"p.", "VIDEO_CLICKS_DEAD_TOPIC_NAME=p.dead", `set it to "dead"`},
		{"p.", "VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME=" + strings.Repeat("t", 237), ""},
		{"p.", "VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME=" + strings.Repeat("t", 238), "at most 237 bytes"},
	} {
		_, _, err := settings.Load([]string{"COUNTER_PREFIX=" + tc.prefix, tc.other})
		if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("prefix %q and %q: error %v, want %q", tc.prefix, tc.other, err, tc.want)
		}
	}
}
