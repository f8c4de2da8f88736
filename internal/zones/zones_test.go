package zones

import (
	"archive/zip"
	"io/fs"
	"testing"
	"testing/fstest"
	"time"
)

// dayBegins returns the time in UTC at which 2026-12-15 begins in a zone.
func dayBegins(zone *time.Location) string {
	return time.Date(2026, time.December, 15, 0, 0, 0, 0, zone).UTC().Format("15:04")
}

// hostWith returns a database with a file that states its version. Its Vancouver has the rules of Los Angeles, as the
// real one had until British Columbia stopped changing its clocks in 2026.
func hostWith(t *testing.T, file, text string) fstest.MapFS {
	t.Helper()
	rules, err := fs.ReadFile(embedded(), "America/Los_Angeles")
	if err != nil {
		t.Fatal(err)
	}
	return fstest.MapFS{"America/Vancouver": {Data: rules}, file: {Data: []byte(text)}}
}

func TestNewestRulesCutTheDay(t *testing.T) {
	const byOurs, byHosts = "07:00", "08:00"
	for name, c := range map[string]struct {
		host fstest.MapFS
		want string
	}{
		"no zones":                    {nil, byOurs},
		"older Linux":                 {hostWith(t, "tzdata.zi", "# version 2025b\n# redo posix_only\n"), byOurs},
		"older macOS":                 {hostWith(t, "+VERSION", "2025c\n"), byOurs},
		"equal":                       {hostWith(t, "+VERSION", version(embedded())), byHosts},
		"newer Linux":                 {hostWith(t, "tzdata.zi", "# version 2999a-rearguard\n"), byHosts},
		"unknown version":             {hostWith(t, "tzdata.zi", "# version unknown\n"), byHosts},
		"newer, but without the zone": {fstest.MapFS{"+VERSION": {Data: []byte("2999a")}}, byOurs},
		"damaged zone":                {fstest.MapFS{"America/Vancouver": {Data: []byte("TZif")}}, byOurs},
	} {
		zone, err := load("America/Vancouver", preferred(c.host))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := dayBegins(zone); got != c.want {
			t.Errorf("%s: the day begins at %s UTC, want %s", name, got, c.want)
		}
	}
}

func TestEveryEmbeddedZoneLoads(t *testing.T) {
	files := embedded().(*zip.Reader).File
	if len(files) < 590 {
		t.Errorf("the archive has %d files, want all zones with their old names", len(files))
	}
	for _, file := range files {
		data, err := fs.ReadFile(embedded(), file.Name)
		if err == nil && file.Name != "+VERSION" {
			_, err = time.LoadLocationFromTZData(file.Name, data)
		}
		if err != nil {
			t.Errorf("%s: %v", file.Name, err)
		}
	}
}

func TestLoadTakesTheNamesOfThePackageTime(t *testing.T) {
	for _, name := range []string{"", "UTC", "Local", "Asia/Calcutta", "Etc/GMT+5", "Europe", "Europe/Nowhere", "+VERSION", "../UTC"} {
		want, wantErr := time.LoadLocation(name)
		got, err := Load(name)
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%q: error %v, want %v", name, err, wantErr)
		}
		if err == nil && (got.String() != want.String() || (got == time.UTC) != (want == time.UTC)) {
			t.Errorf("%q: zone %v, want %v", name, got, want)
		}
	}
}
