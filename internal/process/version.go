package process

import (
	"runtime"
	"runtime/debug"

	"github.com/prometheus/client_golang/prometheus"
)

// version and commit are set by the linker in releases:
//
//	go build -ldflags "-X distributed-counter/internal/process.version=v1.2.3 -X distributed-counter/internal/process.commit=0123abc"
var version, commit string

// Version returns what --version prints after the program's name: version, commit
// and Go's version. If the linker has not set the version or the commit, that value is
// taken from the build information.
func Version() string {
	v, c := build()
	return v + " (commit " + c + ", " + runtime.Version() + ")"
}

func build() (v, c string) {
	v, c = version, commit
	info, ok := debug.ReadBuildInfo()
	if v == "" {
		v = "devel"
		if ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
			v = info.Main.Version
		}
	}
	if c == "" {
		c = "unknown"
		if ok {
			for _, s := range info.Settings {
				if s.Key == "vcs.revision" {
					c = s.Value
				}
			}
		}
	}
	return v, c
}

// buildInfo returns the metric likes_build_info. A query can join it with another
// metric to find out which version of the program reported that metric.
func buildInfo() prometheus.Collector {
	v, c := build()
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name:        "likes_build_info",
		Help:        "Always 1. The labels hold the program's version, its commit and Go's version.",
		ConstLabels: prometheus.Labels{"version": v, "commit": c, "go_version": runtime.Version()},
	}, func() float64 { return 1 })
}
