package stack_test

import (
	"flag"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
)

var emulator = flag.String("emulator", "", "the `path` of SAM's Lambda emulator")

// Viewers and guests write through the routes that the two templates declare, and read from a gateway.
func TestViewersThroughTheLambda(t *testing.T) {
	if *emulator == "" {
		t.Skip("scripts/test/check-platform.sh viewers runs this test")
	}
	for _, name := range []string{"sam", "serverless"} {
		t.Run(name, func(t *testing.T) {
			s := small(t, t.TempDir(), slices.Concat(guests, tokens)...)
			place, _ := startInMemory(t, s)
			ports := freePorts(t, 3)
			api := "127.0.0.1:" + ports[0]
			// The secret is a variable, since there is no Secrets Manager. All else is a parameter of the template.
			secret := "COUNTER_TOKEN_SECRET=" + s.TokenSecret
			parameters := []string{"KafkaBrokers=" + place.Kafka[0], "Viewers=on", "Guests=on", "GuestsPerHour=1",
				"TokenIssuer=" + s.TokenIssuer, "TokenAudience=" + s.TokenAudience}
			command := slices.Concat([]string{"scripts/run/sam.sh", "python", "deploy/lambda/sam_api.py",
				"dist/offline/videos/bootstrap", *emulator}, ports, parameters)
			if name == "serverless" {
				api += "/dev"
				command = []string{"scripts/run/serverless.sh", "--host", "127.0.0.1",
					"--httpPort", ports[0], "--lambdaPort", ports[1]}
				for _, p := range parameters {
					command = append(command, "--param", strings.ToLower(p[:1])+p[1:])
				}
			}
			serve(t, "http://"+api+"/whoami", secret, command)
			visitAsGuest(t, s, &place, api)

			preflight, _ := http.NewRequest("OPTIONS", "http://"+api+"/guests", nil)
			preflight.Header = http.Header{"Origin": {"https://example.com"}, "Access-Control-Request-Method": {"POST"},
				"Access-Control-Request-Headers": {"authorization"}}
			answer, err := http.DefaultClient.Do(preflight)
			if err != nil {
				t.Fatal(err)
			}
			defer answer.Body.Close()
			if !strings.Contains(strings.ToLower(answer.Header.Get("Access-Control-Allow-Headers")), "authorization") {
				t.Errorf("a page may not renew a guest: %s %v", answer.Status, answer.Header)
			}
		})
	}
}

func freePorts(t *testing.T, n int) (ports []string) {
	for _, addr := range program.FreeAddrs(t, n) {
		_, port, _ := net.SplitHostPort(addr)
		ports = append(ports, port)
	}
	return ports
}

// serve runs a command in the repository's root until the test ends, and waits until the URL answers 200.
func serve(t *testing.T, url, variable string, command []string) {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir, cmd.Env = "../..", append(os.Environ(), variable, "AWS_EC2_METADATA_DISABLED=true")
	p := program.Start(t, cmd)
	t.Cleanup(func() { // lets the command end the emulator
		p.Signal(t, syscall.SIGTERM)
		p.Wait(time.Minute)
	})
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if answer, err := http.Get(url); err == nil {
			if answer.Body.Close(); answer.StatusCode == http.StatusOK {
				return
			}
		}
	}
	t.Fatalf("%s does not answer 200", url)
}
