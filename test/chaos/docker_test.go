//go:build unix

package chaos_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestRemediesInDocker follows the remedies that the scripts print when the programs run in containers.
func TestRemediesInDocker(t *testing.T) {
	needTools(t)
	needCommand(t, "a Docker engine, docker compose and curl", "docker info && docker compose version && curl -V")
	c := useDocker(t)

	const noNetwork = "make start-kafka RUNNER=docker, or docker compose up, first"
	c.prints("make start-sam", noNetwork)
	c.prints("make start-kafka RUNNER=docker", "log: make logs; stop it with make stop-kafka")
	c.prints("FOLLOW=0 make logs", "kafka-1")
	c.works("make stop-kafka")
	if listens(c.env["KAFKA_BROKERS"]) {
		t.Error("Kafka listens after make stop-kafka")
	}

	c.works("make start-kafka RUNNER=docker")
	c.prints("make start-processor", "in containers; log: make logs")
	c.prints("FOLLOW=0 make logs", "processor-1")
	c.startAndRecount()
	c.prints("make start-sam PORT="+c.env["API_PORT"], "choose another, make start-sam PORT=")
	c.recountWithSAM()

	c.prints("make clean-data", "stop them with "+stopAll)
	c.prints(stopAll+" && make clean-data", "run make clean-data YES=1")
	c.works("make clean-data YES=1")
	c.sent = 0
	c.prints("make start-sam", noNetwork)
	c.works("docker compose up --detach --wait")
	c.recountWithSAM()

	stop := "docker compose -p " + c.env["FLEET"] + " stop"
	c.prints("make clean-data", ", or "+stop)
	c.works(stop + " && make clean-data YES=1")
	c.sent = 0
	c.works("make start-kafka RUNNER=docker")
	c.startAndRecount()
}

// useDocker returns a checkout whose containers have their own project, network and ports.
func useDocker(t *testing.T) *checkout {
	c := useCheckout(t, copyRepository(t))
	name := fmt.Sprint("counter-remedies-", os.Getpid())
	c.env["DOCKER_HOST"] = os.Getenv("DOCKER_HOST")
	c.env["FLEET"], c.env["COMPOSE_PROJECT_NAME"], c.env["NETWORK"] = name, name, name
	c.env["SUBNET"] = fmt.Sprintf("172.31.%d.0/24", os.Getpid()%256)
	_, c.env["API_PORT"], _ = strings.Cut(c.env["COUNTER_API_ADDR"], ":")
	_, c.env["GATEWAY_1_PORT"], _ = strings.Cut(c.env["COUNTER_GATEWAY_ADDR"], ":")
	c.env["GATEWAY_2_PORT"] = fmt.Sprint(freePorts(t, 1))
	c.env["ENV_FILE"] = filepath.Join(t.TempDir(), "env")
	c.write(c.env["ENV_FILE"], "COUNTER_PANE=1s\nCOUNTER_IDLE_AFTER=500ms\n")
	c.env["PUBLISH_ON"] = "127.0.0.1"
	t.Cleanup(func() { c.works(stopAll + " && make clean-data YES=1") })
	return c
}

// recountWithSAM is like recount, but it first runs "make start-sam" on a free port, and sends an
// additional like to that port.
func (c *checkout) recountWithSAM() {
	c.Helper()
	addr := freeAddr(c.T)
	_, port, _ := strings.Cut(addr, ":")
	stop := c.terminal("make start-sam PORT="+port, addr)
	defer stop()
	// The idempotency key makes it safe for curl to send the like again if the Lambda function has timed out.
	c.works(fmt.Sprintf(`curl -fsS --retry 5 -X POST -H 'Idempotency-Key: "sam"' http://%s/videos/cat/likes`, addr))
	c.sent++
	c.recount()
}
