//go:build unix

package chaos_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestReplaceBroker replaces one of three brokers with the manual's commands. The cluster must then survive the loss
// of another broker, and count every like once.
func TestReplaceBroker(t *testing.T) {
	needKafka(t)
	if os.Getenv("KAFKA_VERSION") != "" {
		t.Skip("reads the output of the default version's commands: unset KAFKA_VERSION")
	}
	bin := build(t, nil, "./processor", "./counter")
	t.Run("static", func(t *testing.T) { testReplaceBroker(t, bin, false) })
	t.Run("dynamic", func(t *testing.T) { testReplaceBroker(t, bin, true) })
}

func testReplaceBroker(t *testing.T, bin string, dynamic bool) {
	page := openRunbook(t, "docs/troubleshooting.md#replace-a-broker")
	brokers := installBrokers(t, page, dynamic)
	replaced := brokers[2]
	w := newTenant(t, brokers[0], bin, "COUNTER_REPLICATION=3")
	w.begin()
	replaced.kill()
	w.awaitLeaders()
	w.count(50)

	page.set("NODE", "3")
	page.set("CONFIG", replaced.config())
	page.set("BROKER", brokers[0].addr)
	if out := page.follow("--unavailable-partitions"); out != "" {
		t.Fatal("partitions are unavailable, although two brokers run")
	}
	quorum := page.follow("describe --status")
	page.set("CLUSTER", mustFind(t, `ClusterId:\s+(\S+)`, quorum))
	level := mustFind(t, `kraft\.version.*FinalizedVersionLevel: (\d+)`, quorum)
	if (level != "0") != dynamic {
		t.Fatalf("kraft.version is %s, which indicates the other kind of quorum", level)
	}
	if err := os.Rename(replaced.data, replaced.data+".old"); err != nil {
		t.Fatal(err)
	}
	if dynamic {
		page.set("OLD_DIRECTORY", mustFind(t, `(?m)^3\s+(\S+)`, quorum))
		page.follow("--no-initial-controllers")
	} else {
		page.follow("--config \"$CONFIG\"\n")
	}
	replaced.launchInstalled()
	w.count(50)
	eventually(t, kafkaWithin, "all replicas are in sync", w.inSync)
	if dynamic {
		eventually(t, kafkaWithin, "the broker is an observer, so the check of the voters fails", func() bool {
			quorum = page.follow("describe --replication")
			return caughtUp(quorum, "Observer") == 1 && caughtUp(quorum, "Leader|Follower") == 2
		})
		page.follow("remove-controller")
		addVoter(t, page)
	}
	eventually(t, kafkaWithin, "three voters have caught up", func() bool {
		quorum = page.follow("describe --replication")
		return caughtUp(quorum, "Leader|Follower") == 3
	})
	eventually(t, kafkaWithin, "no partition lacks a replica", func() bool {
		return page.follow("--under-replicated-partitions") == ""
	})

	// Without its leader, the quorum needs the replaced broker's vote.
	next := brokers[0]
	if mustFind(t, `(?m)^(\d+)\s.*Leader`, quorum) == "2" {
		next = brokers[1]
	}
	w.like(50)
	next.kill()
	w.awaitLeaders()
	w.count(50)
	w.mustBeExact()
}

// addVoter makes broker 3 a voter. It repeats the command only after the failure that the manual names.
func addVoter(t *testing.T, page *runbook) {
	t.Helper()
	isVoter := regexp.MustCompile(`(?m)^3\s.*(Leader|Follower)`)
	eventually(t, kafkaWithin, "the broker is added to the voters", func() bool {
		_, err := page.try(page.command("add-controller"))
		if err == nil {
			return true
		}
		if !strings.Contains(err.Error(), "NotLeaderOrFollowerException") {
			t.Fatal(err)
		}
		t.Log(err)
		return isVoter.MatchString(page.follow("describe --replication"))
	})
}

// caughtUp counts the rows of "describe --replication" that have no lag, and whose status matches a pattern.
func caughtUp(table, status string) int {
	row := regexp.MustCompile(`(?m)^\d+\s+\S+\s+\d+\s+0\s.*(` + status + `)`)
	return len(row.FindAllString(table, -1))
}

// installBrokers formats and starts three brokers as an operator does. It cannot use start.sh, which knows only a
// static quorum, and would format an empty folder in the manual's place.
func installBrokers(t *testing.T, shell *runbook, dynamic bool) (all []*broker) {
	t.Helper()
	const n = 3
	dir := workDir(t)
	port := freePorts(t, 2*n)
	var clients, controllers, voters, initial []string
	for i := range n {
		clients = append(clients, fmt.Sprintf("127.0.0.1:%d", port+i))
		controllers = append(controllers, fmt.Sprintf("127.0.0.1:%d", port+n+i))
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, controllers[i]))
		initial = append(initial, fmt.Sprintf("%s:FirstFolderOfBroker0%dA", voters[i], i+1))
	}
	quorum := "controller.quorum.voters=" + strings.Join(voters, ",")
	format := `kafka-storage.sh format --cluster-id ClusterOfThreeBrokersA --config "$CONFIG"`
	if dynamic {
		quorum = "controller.quorum.bootstrap.servers=" + strings.Join(controllers, ",")
		format += " --initial-controllers " + strings.Join(initial, ",")
	}
	shell.set("root", root(t))
	for i := range n {
		name := fmt.Sprintf("kafka-%d", i+1)
		b := &broker{t: t, name: name, dir: dir, data: filepath.Join(dir, name), addr: clients[i], client: clients[i]}
		shell.set("NODE", fmt.Sprint(i+1))
		shell.set("CONFIG", b.config())
		shell.set("OWN", strings.Join([]string{
			quorum,
			"log.dirs=" + b.data,
			"inter.broker.listener.name=OUTSIDE",
			"listeners=OUTSIDE://" + b.addr + ",CONTROLLER://" + controllers[i],
		}, "\n"))
		shell.run(`. "$root/deploy/kafka/nodes.sh"
			settings_of "$NODE" 3
			printf '%s\n' "${settings[@]}" "$OWN" >"$CONFIG"`)
		shell.run(format)
		all = append(all, b)
	}
	for _, b := range all {
		b.launchInstalled()
	}
	for _, b := range all {
		b.awaitAnswer()
		b.client = strings.Join(clients, ",")
	}
	return all
}

// config returns the file with the settings of a broker of [installBrokers].
func (b *broker) config() string { return b.data + ".properties" }

// launchInstalled starts a broker of [installBrokers]. Without Java's optimizing compiler, it starts sooner.
func (b *broker) launchInstalled() {
	b.t.Helper()
	const script = `. "$root/deploy/kafka/nodes.sh"
		exec java -Xmx512m -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$jars/*" kafka.Kafka "$CONFIG"`
	b.process = start(b.t, launch{
		name: b.name, dir: b.dir, path: "bash", args: []string{"-c", script},
		env: []string{"root=" + root(b.t), "CONFIG=" + b.config()},
	})
}
