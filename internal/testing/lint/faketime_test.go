package lint_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

// inMemory matches the ways to start a Kafka on an in-memory network, as tests under fake time do.
var inMemory = regexp.MustCompile(`kfake\.VirtualNetwork|kafkatest\.StartInMemory|fleettest\.New\(|/pipelinetest"`)

// A test that uses a Kafka client under fake time hangs now and then, unless
// its package calls faketime.Main.
func TestFakeTimeHasItsBuildTag(t *testing.T) {
	race.SkipDetector(t)
	needs, has := make(map[string]bool), make(map[string]bool)
	err := filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "node_modules" || entry.Name() == "dist" || name == filepath.Join(root, "internal", "testing", "lint"):
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(name)
		dir := filepath.Dir(name)
		needs[dir] = needs[dir] || inMemory.Match(text)
		has[dir] = has[dir] || bytes.Contains(text, []byte("faketime.Main"))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for dir, needed := range needs {
		if needed && !has[dir] {
			t.Errorf("the tests in %s use Kafka under fake time: call faketime.Main in their TestMain", dir)
		}
	}
}
