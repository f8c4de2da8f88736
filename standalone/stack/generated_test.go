package stack_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"distributed-counter/standalone/stack"
)

var generators = flag.String("generators", "", "the folder that scripts/test/generated-clients.sh fills")

// Clients that are generated with the commands of the manual send the last three likes of three billion, and read
// that total.
func TestGeneratedClients(t *testing.T) {
	if *generators == "" {
		t.Skip("needs generators of clients: run make test-clients")
	}
	const (
		total     = 3_000_000_000
		buildJava = `mvn -B -q -f api dependency:copy-dependencies -DincludeScope=compile -DoutputDirectory="$PWD/jars"
			javac -cp 'jars/*' -d classes Main.java $(find api/src/main gateway/src/main -name '*.java')`
		runJava = `java -cp 'classes:jars/*' Main`
	)
	environ := append([]string{"COUNTER_GUESTS=on", "COUNTER_ANONYMOUS=open"}, tokens...) // likeOften has no key
	place, _ := startInMemory(t, small(t, t.TempDir(), environ...))
	for name, server := range map[string]string{"api": place.API + "/dev", "gateway": place.Page} {
		want := fmt.Sprintf(`"servers":[{"url":"http://%s"}]`, server)
		if _, body := ask(t, "GET", place.Page+"/docs/openapi-"+name+".json"); !strings.Contains(body, want) {
			t.Fatalf("the document of the %s lacks %s, so its clients would ask another server", name, want)
		}
	}
	for _, c := range []struct{ name, heading, jar, build, run string }{
		{"java", "Java", "newer.jar", buildJava, runJava},
		{"older-java", "Java", "older.jar", buildJava, runJava},
		{"typescript", "TypeScript", "newer.jar", "tsc --strict --module node16 --target es2022 main.ts", "node main.js"},
		{"python", "Python", "", "", "python3 main.py"},
	} {
		t.Run(c.name, func(t *testing.T) {
			video := c.name + "-é"
			likeOften(t, place, video, total-3)
			t.Setenv("VIDEO", video)
			t.Setenv("API", "http://"+place.API)
			t.Setenv("GATEWAY", "http://"+place.Page)
			t.Setenv("LC_ALL", "C.UTF-8")
			dir := clientFolder(t, c.jar)
			shell(t, dir, strings.ReplaceAll(generatorCommand(t, c.heading), "localhost:8000", place.Page))
			shell(t, dir, c.build)
			got := shell(t, dir, "exec "+c.run)
			want := fmt.Sprintf("total %d\ntotals %[1]d\nsum %[1]d\nunknown 0\nliked %s\nlisted %[2]s\n", int64(total), video)
			if got != want {
				t.Errorf("the client printed\n%swant\n%s", got, want)
			}
		})
	}
}

// likeOften gives a video n likes, and waits until the gateway's history has them.
func likeOften(t *testing.T, at stack.Place, video string, n int64) {
	t.Helper()
	const mostPerElement, mostElements = 1_000_000, 500
	for left := n; left > 0; {
		var elements []string
		for left > 0 && len(elements) < mostElements {
			count := min(left, mostPerElement)
			elements = append(elements, fmt.Sprintf(`{"video":%q,"count":%d}`, video, count))
			left -= count
		}
		resp, body := request(t, "POST", at.API+"/likes", `{"likes":[`+strings.Join(elements, ",")+`]}`)
		if resp.StatusCode != 200 {
			t.Fatalf("a batch got %d %s, want 200", resp.StatusCode, body)
		}
	}
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		_, body := ask(t, "GET", at.Page+"/videos/"+video+"/likes/sum")
		if strings.Contains(body, fmt.Sprintf(`"likes":%d,`, n)) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("the sum is %s, want %d likes", body, n)
		}
	}
}

// clientFolder returns a new folder with the programs that use the clients, and with the generator's jar, if any.
func clientFolder(t *testing.T, jar string) string {
	t.Helper()
	dir := t.TempDir()
	err := os.CopyFS(dir, os.DirFS("testdata/generated"))
	if err == nil && jar != "" {
		err = os.Symlink(filepath.Join(*generators, jar), filepath.Join(dir, "openapi-generator-cli.jar"))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// generatorCommand returns the first indented block below a heading of docs/reference/http.md.
func generatorCommand(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/reference/http.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n### "+heading+"\n")
	command := regexp.MustCompile(`(\n {4}.*)+`).FindString(section)
	if !strings.Contains(command, "localhost:8000") {
		t.Fatalf("docs/reference/http.md has no command for localhost:8000 below %s", heading)
	}
	return command
}

// shell runs a script in a folder, and returns its standard output.
func shell(t *testing.T, dir, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	var stderr strings.Builder
	command := exec.CommandContext(ctx, "sh", "-ec", script)
	command.Dir = dir
	command.Stderr = &stderr
	command.WaitDelay = time.Second
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", script, err, out, &stderr)
	}
	return string(out)
}
