//go:build unix

package chaos_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

const (
	brokersMove = "brokers move"
	sparePort   = 9099
	movedPort   = 9194 // of the first broker, after the move
)

// silence makes ports of a host answer nobody but the test itself.
func (s *split) silence(h host, ports string) {
	const rules = "table ip cuts {\nchain in {\ntype filter hook input priority 0\n" +
		"ip saddr != 198.18.77.254 tcp dport %s drop\n}\n}\n"
	s.filter(h, fmt.Sprintf(rules, ports))
}

func (s *split) readFile(path ...string) string {
	s.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		s.Fatal(err)
	}
	return string(text)
}

// startSpare starts a fourth broker on the host of the first, with its Java and its settings.
func (s *split) startSpare() *process {
	first := s.brokers[0]
	settings := filepath.Join(s.dir, "spare.properties")
	own := fmt.Sprintf("node.id=4\nprocess.roles=broker\nlog.dirs=%s/spare\n"+
		"listeners=OUTSIDE://%[2]s\nadvertised.listeners=OUTSIDE://%[2]s\n", s.dir, first.on.addr(sparePort))
	if err := os.WriteFile(settings, []byte(s.readFile(s.dir, "kafka", "server.properties")+own), 0o600); err != nil {
		s.Fatal(err)
	}
	id := regexp.MustCompile(`cluster.id=(.*)`).FindStringSubmatch(s.readFile(s.dir, "kafka/topics/meta.properties"))[1]
	const script = `root=$1; . "$root/deploy/kafka/nodes.sh"
		java -cp "$jars/*" kafka.tools.StorageTool format -t "$2" -c "$3" &&
		exec java -Xmx512m -XX:TieredStopAtLevel=1 -cp "$jars/*" kafka.Kafka "$3"`
	return start(s.T, launch{
		name: "kafka-4", on: first.on, dir: s.dir, env: []string{"KAFKA_VERSION=" + os.Getenv("KAFKA_VERSION")},
		path: "bash", args: []string{"-c", script, "spare", root(s.T), id, settings},
	})
}

func (s *split) awaitListed(brokers int) {
	eventually(s.T, kafkaWithin, fmt.Sprint("the cluster lists ", brokers, " brokers"), func() bool {
		listed, err := s.admin.ListBrokers(s.Context())
		return err == nil && len(listed) == brokers
	})
}

// spareBroker adds an empty broker that no program can reach. Nothing may come of that.
func (s *split) spareBroker(p *processor, _ *broker) {
	s.silence(s.brokers[0].on, fmt.Sprint(sparePort))
	spare := s.startSpare()
	s.awaitListed(len(s.brokers) + 1)
	moved := s.tasks.moved()
	for range 30 {
		time.Sleep(time.Second)
		for _, each := range s.processors {
			if !each.ready() {
				s.Errorf("%s is not ready: %s", each.name, s.get("http://"+each.admin+"/readyz"))
			}
		}
	}
	if n := s.tasks.moved() - moved; n > 0 {
		s.Errorf("tasks moved %d times", n)
	}
	if _, out, _ := s.counterOn(p.on, "status"); !onlyBadRecords(out) || !strings.Contains(out, "broker 4") {
		s.Errorf("counter status should name broker 4, but not as a problem:\n%s", out)
	}
	s.restart(p)
	s.awaitShares()
	spare.kill()
	s.awaitListed(len(s.brokers))
}

// moveBrokers restarts all brokers at other addresses. The old ones are gone, and only the last seed works.
func (s *split) moveBrokers(p *processor, _ *broker) {
	for _, b := range s.brokers {
		s.silence(b.on, "9094-9096")
	}
	for _, b := range s.brokers {
		b.kill()
		b.env = append(b.env, fmt.Sprint("KAFKA_PORT=", movedPort), "KAFKA_CONTROLLER_PORT=9093")
	}
	for _, b := range s.brokers {
		b.launch()
	}
	s.awaitListed(len(s.brokers))
	back := time.Now()
	s.goesOn(0)
	s.Logf("every task commits %v after the brokers are back", time.Since(back).Round(time.Second))
	for _, h := range gatewayHosts {
		eventually(s.T, settleWithin, "the gateway is current", func() bool {
			return strings.Contains(s.get("http://"+h.addr(gatewayPort)+"/videos/cat/likes"), `"stale":false`)
		})
	}
	for _, h := range apiHosts {
		eventually(s.T, settleWithin, "the API is ready", func() bool {
			resp, err := http.Get("http://" + h.addr(adminPort) + "/readyz")
			return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
		})
	}
	if status, _, errOut := s.counterOn(p.on, "status"); status == unknown {
		s.Errorf("counter status: %s", errOut)
	}
}
