//go:build unix

package chaos_test

import (
	"fmt"
	"strings"
	"testing"
)

// TestRemediesOfScripts provokes the errors for which the Makefile's scripts print a remedy. It
// follows each remedy, and then checks the counts. All cases share one copy of the repository,
// so that the programs are built only once.
func TestRemediesOfScripts(t *testing.T) {
	needLong(t)
	dir := copyRepository(t)
	for _, tc := range []struct {
		name string
		run  func(*checkout)
	}{
		{"make run", remediesOfMakeRun},
		{"start and stop", remediesOfStartAndStop},
		{"Kafka", remediesOfKafka},
		{"serverless", remediesOfServerless},
		{"the page", remediesOfThePage},
	} {
		t.Run(tc.name, func(t *testing.T) { tc.run(useCheckout(t, dir)) })
	}
}

func remediesOfMakeRun(c *checkout) {
	c.prints("CGO_ENABLED=0 make deps STORE=auto", "For RocksDB: unset it; then make deps")
	c.prints("env -u CGO_ENABLED make deps STORE=rocksdb", ", go1.") // the line with the version of RocksDB
	c.prints("make rnu", "did you mean make run?")
	c.prints("make like", "make run, or make start-api, first")
	stop := c.makeRun()
	c.recount()

	c.prints("make run", "Stop that first")
	stop()
	stop = c.makeRun()
	c.recount()

	c.prints("make clean-data", "perhaps the command make run is using this data: stop it first")
	stop()
	c.works("make clean-data")
	c.sent = 0

	c.occupy(c.env["COUNTER_KAFKA_ADDR"])
	c.prints("make run", "set COUNTER_KAFKA_ADDR to another address")
	c.env["COUNTER_KAFKA_ADDR"] = freeAddr(c.T)
	c.makeRun()
	c.recount()
}

func remediesOfStartAndStop(c *checkout) {
	c.prints("make logs", "make start-kafka start-processor start-api")
	c.prints("make like", "or make start-api, first")
	c.prints("make start-api", "likes are answered with 503 until a broker is reachable (make start-kafka)")
	c.works("make start-kafka start-api start-processor")
	c.prints("FOLLOW=0 make logs", "processor-1.log")
	c.startAndRecount()

	taken := freeAddr(c.T)
	c.occupy(taken)
	c.prints("COUNTER_ADMIN_ADDR="+taken+" make start-processor N=2", "unset it")
	c.prints("make start-processor N=2", "processor-2 is ready")
	c.recount()

	c.prints("make start-processor N=1", "make stop-processor stops all")
	c.works("make stop-processor")
	if out := c.works("make start-processor N=1"); strings.Contains(out, "running") {
		c.Errorf("a processor still runs:\n%s", out)
	}
	c.recount()

	c.prints("make clean-data", "stop it with "+stopAll)
	c.works(stopAll + " && make clean-data")
	c.sent = 0
	c.prints("make start-kafka", "stop it with make stop-kafka")
	c.prints("make clean-data", "stop it with make stop-kafka, or wait")
	c.works("make stop-kafka && make clean-data")

	stop := c.makeRun()
	c.prints("make start-kafka", "by make run: stop that")
	stop()
	c.works("make start-kafka")
	c.startAndRecount()
}

func remediesOfKafka(c *checkout) {
	const start = "make start-kafka RUNNER=docker"
	c.prints(start, "no Docker engine answers: start it, or try RUNNER=host")
	c.prints(c.withDocker("compose*")+start, "install it, or try RUNNER=host")
	c.prints(c.withDocker("image* | pull*")+start, "cannot be pulled: try RUNNER=host")
	failingUp := c.withDocker("*' up '*")
	c.prints(failingUp+start, "make stop-kafka removes what is left; RUNNER=host needs no Docker")
	c.prints("make stop-kafka", "Docker does not answer, so its containers are not stopped")
	c.works(failingUp + "make stop-kafka")

	c.occupy(c.env["KAFKA_BROKERS"])
	c.prints("make start-kafka RUNNER=host", "choose another port with KAFKA_PORT=PORT, and set KAFKA_BROKERS=localhost:PORT")
	port := freePorts(c.T, 2) + 1 // Kafka's controller uses the port just below this one
	c.env["KAFKA_PORT"], c.env["KAFKA_BROKERS"] = fmt.Sprint(port), fmt.Sprint("localhost:", port)
	c.env["COUNTER_KAFKA_ADDR"] = c.env["KAFKA_BROKERS"]
	c.works("make start-kafka RUNNER=host")
	c.startAndRecount()

	for _, follow := range []func(){
		func() { c.works("make clean-data && make start-kafka BROKERS=1") },
		func() {
			c.env["KAFKA_DATA"] = c.dir + "/data/other"
			c.works("make start-kafka BROKERS=1")
			move := []string{ // the stores belong to the Kafka in the first folder
				"make stop-gateway stop-api stop-processor",
				"rm -rf data/processor-*",
				"make start-processor RUNNER=host KAFKA_BROKERS='" + c.env["KAFKA_BROKERS"] + "'",
			}
			c.prints("make start-processor", strings.Join(move, "\n    "))
			c.works(strings.Join(move, " && "))
		},
	} {
		c.works(stopAll + " && mkdir -p data/kafka-2/topics") // as if three brokers had run
		c.prints("make start-kafka BROKERS=1", "delete it with make clean-data, or name another folder with KAFKA_DATA=")
		follow()
		c.sent = 0
		c.startAndRecount()
	}
}

func remediesOfServerless(c *checkout) {
	c.makeRun()
	c.prints("make start-sam", "or try make start-serverless")
	_, taken, _ := strings.Cut(c.env["COUNTER_API_ADDR"], ":")
	c.prints("make start-serverless PORT="+taken, "choose another, make start-serverless PORT=")
	port := freePorts(c.T, 3)
	c.env["COUNTER_API_ADDR"] = fmt.Sprint("127.0.0.1:", port) // "make like" sends its like to this address
	c.terminal(fmt.Sprint("make start-serverless PORT=", port), c.env["COUNTER_API_ADDR"])
	c.recount()
}

func remediesOfThePage(c *checkout) {
	c.works("echo '<!-- changed -->' >>web/index.html")
	c.prints("make check-web", "make build-web, and commit web/dist")
	c.works("make build-web check-web")
	c.makeRun()
	c.awaitAnswer("/", "<!-- changed -->")
	c.recount()
}
