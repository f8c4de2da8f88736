package server

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // a container may have no zones of its own
)

var (
	// offsetForm matches an offset. Its sign may be a space, because that is how a query's "+" is decoded.
	offsetForm = regexp.MustCompile(`^(?i:utc|gmt)?([-+ ])(0?\d|1[0-4])(?::?(00|15|30|45))? *$`)
	// zoneForm matches the names of places. It leaves out Local and abbreviations: EST, for example, would load,
	// but has no daylight saving time.
	zoneForm  = regexp.MustCompile(`^[A-Za-z]{1,20}(/[A-Za-z0-9_+-]{1,30}){1,2}$`)
	wordStart = regexp.MustCompile(`(^|[/_-])[a-z]`)

	errZone = errors.New("expected a time zone such as Europe/Berlin, UTC, or an offset in quarter hours such as +05:30")

	// zones holds each zone that was asked for under its name in lower case, so that equal zones are equal pointers.
	zones sync.Map
)

// parseZone parses the IANA name of a time zone, or an offset from UTC.
func parseZone(text string) (*time.Location, error) {
	if match := offsetForm.FindStringSubmatch(text); match != nil {
		return fixedZone(match[1] == "-", match[2], match[3]), nil
	}
	name := strings.ReplaceAll(strings.Replace(strings.TrimSpace(text), "GMT ", "GMT+", 1), " ", "_")
	key := strings.ToLower(name)
	if key == "utc" || key == "z" || key == "gmt" {
		return time.UTC, nil
	}
	if !zoneForm.MatchString(name) {
		return nil, errZone
	}
	if zone, known := zones.Load(key); known {
		return zone.(*time.Location), nil
	}
	for _, spelling := range []string{name, wordStart.ReplaceAllStringFunc(key, strings.ToUpper)} {
		if zone, err := time.LoadLocation(spelling); err == nil {
			return keepZone(key, zone), nil
		}
	}
	return nil, errZone
}

func fixedZone(west bool, hours, minutes string) *time.Location {
	h, _ := strconv.Atoi(hours)
	m, _ := strconv.Atoi(minutes) // 0 if there are none
	seconds := (h*60 + m) * 60
	if seconds == 0 {
		return time.UTC
	}
	if west {
		seconds = -seconds
	}
	name := strconv.Itoa(seconds)
	return keepZone(name, time.FixedZone(name, seconds))
}

func keepZone(key string, zone *time.Location) *time.Location {
	kept, _ := zones.LoadOrStore(key, zone)
	return kept.(*time.Location)
}
