// Command grafana writes the dashboards for Grafana into the folder
// deploy/grafana/dashboards:
//
//	go run ./deploy/grafana
//
// fleet.go and videos.go describe the dashboards, and dashboard.go encodes them as
// JSON. Change a dashboard in these Go files, not in its JSON file.
package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// dashboards maps the name of each JSON file to its dashboard.
var dashboards = map[string]dashboard{"fleet.json": fleet, "videos.json": videos}

func main() {
	for name, d := range dashboards {
		text, err := d.encode()
		if err == nil {
			err = os.WriteFile(filepath.Join("deploy", "grafana", "dashboards", name), text, 0o644)
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "write %s: %v: run this in the repository's top folder\n", name, err)
			os.Exit(1)
		}
	}
}
