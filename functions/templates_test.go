package main_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"distributed-counter/functions/api"
)

// API Gateway passes on only the routes that a template lists.
func TestTemplatesListTheRoutes(t *testing.T) {
	var want []string
	for _, route := range api.Routes {
		for method := range strings.SplitSeq(route.Methods, ", ") {
			if !route.ServerOnly {
				want = append(want, method+" "+route.Path)
			}
		}
	}
	slices.Sort(want)
	for _, file := range []string{"../template.yaml", "../serverless.yml"} {
		text, err := os.ReadFile(file)
		var root yaml.Node
		if err == nil {
			err = yaml.Unmarshal(text, &root)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.Sorted(slices.Values(eventsIn(&root))); !slices.Equal(got, want) {
			t.Errorf("%s has the routes\n%q\nbut api.Routes has\n%q", file, got, want)
		}
	}
}

// eventsIn returns the method and the path of each mapping that has both.
func eventsIn(n *yaml.Node) (events []string) {
	fields := make(map[string]string)
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 1 {
			fields[strings.ToLower(n.Content[i-1].Value)] = child.Value
		}
		events = append(events, eventsIn(child)...)
	}
	if fields["method"] != "" && fields["path"] != "" {
		events = append(events, strings.ToUpper(fields["method"])+" /"+strings.TrimPrefix(fields["path"], "/"))
	}
	return events
}
