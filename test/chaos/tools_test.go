//go:build unix

package chaos_test

import (
	"os"
	"strings"
	"testing"
)

// needTools is like needLong, but for tests of tools that do not depend on the version of Kafka. It skips
// the test if KAFKA_VERSION is set, so that the test is not repeated for each version of Kafka.
func needTools(t *testing.T) {
	t.Helper()
	needLong(t)
	if os.Getenv("KAFKA_VERSION") != "" {
		t.Skip("runs only with the default version of Kafka: unset KAFKA_VERSION")
	}
}

// useClone returns a new checkout that has two commits.
func useClone(t *testing.T) *checkout {
	c := useCheckout(t, copyRepository(t))
	const commit = "git -c user.name=test -c user.email=test@example.com commit -q --no-gpg-sign --allow-empty"
	c.works("git init -q && git add -A && " + commit + " -m first && " + commit + " -m second")
	return c
}

// reports runs a command. The command must succeed, and its output must contain the given result.
func (c *checkout) reports(command, result string) {
	c.Helper()
	if out := c.works(command); !strings.Contains(out, result) {
		c.Fatalf("%s printed:\n%s\nwant %q", command, out, result)
	}
}

// TestRemediesOfBuildTools provokes errors in the programs that generate dashboards and software bills of
// materials. It then carries out the remedies that these programs print.
func TestRemediesOfBuildTools(t *testing.T) {
	needTools(t)
	c := useClone(t)
	c.works("rm deploy/grafana/dashboards/fleet.json")
	c.prints("cd deploy/grafana && go run .", "run this in the repository's top folder")
	c.works("go run ./deploy/grafana && git diff --exit-code")

	c.prints("go run ./scripts/release/sbom", "name the programs")
	c.reports("go build -o dist/ ./scripts/release/sbom && go run ./scripts/release/sbom dist/sbom", `"CycloneDX"`)
}
