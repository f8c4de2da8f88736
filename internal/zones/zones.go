// Package zones loads time zones by the newest rules at hand.
//
// Governments change the rules several times a year, and browsers follow within weeks. The rules that Go embeds are
// often a year old, and containers and Windows offer Go no others. So the programs carry their own copy of IANA's
// database, zoneinfo.zip, which is in the public domain. scripts/release/zones.py updates it.
package zones

import (
	"archive/zip"
	_ "embed"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // for the variable TZ, which the package time looks up by itself
)

//go:embed zoneinfo.zip
var archive string

// embedded returns the files of the archive.
var embedded = sync.OnceValue(func() fs.FS {
	files, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
	if err != nil {
		panic("zones: open the embedded archive: " + err.Error())
	}
	return files
})

// databases returns this machine's databases in the order of preference. NixOS has its zones in /etc.
var databases = sync.OnceValue(func() []fs.FS {
	return preferred(os.DirFS("/usr/share/zoneinfo"), os.DirFS("/etc/zoneinfo"))
})

// Load returns the zone that has this name, as [time.LoadLocation] does. It uses the host's rules, unless they are
// known to be older than the embedded ones, or lack the zone. The rules that the variable ZONEINFO names beat both.
func Load(name string) (*time.Location, error) {
	if name == "UTC" || os.Getenv("ZONEINFO") != "" {
		return time.LoadLocation(name)
	}
	return load(name, databases())
}

func load(name string, databases []fs.FS) (*time.Location, error) {
	for _, database := range databases {
		data, err := fs.ReadFile(database, name)
		if err != nil {
			continue
		}
		if zone, err := time.LoadLocationFromTZData(name, data); err == nil {
			return zone, nil
		}
	}
	return time.LoadLocation(name) // for Local, for zones that only the host has, and for the error
}

// preferred returns the host's databases, without the outdated ones, followed by the embedded one.
func preferred(hosts ...fs.FS) []fs.FS {
	var list []fs.FS
	for _, host := range hosts {
		if v := version(host); v == "" || v >= version(embedded()) {
			list = append(list, host)
		}
	}
	return append(list, embedded())
}

var versionForm = regexp.MustCompile(`^(?:# version )?(\d{4}[a-z]+)`)

// version returns a database's release, such as 2026f, or "" if it states none. Releases sort as strings.
func version(database fs.FS) string {
	for _, file := range []string{"tzdata.zi", "+VERSION"} { // Linux has the first, and macOS the second
		data, _ := fs.ReadFile(database, file)
		if match := versionForm.FindSubmatch(data); match != nil {
			return string(match[1])
		}
	}
	return ""
}
