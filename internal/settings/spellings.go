package settings

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// truths holds the spellings of on and off, in lower case.
var truths = map[string]bool{
	"on": true, "true": true, "yes": true, "1": true, "enabled": true,
	"off": false, "false": false, "no": false, "0": false, "disabled": false,
}

// meansOff reports whether v is "none" or a spelling of off.
func meansOff(v string) bool {
	on, known := truths[strings.ToLower(v)]
	return known && !on || strings.EqualFold(v, "none")
}

// synonyms maps other spellings of a choice to the choice.
var synonyms = map[string]string{"production": "prod", "development": "dev"}

// isChoice reports whether v spells a choice. Letter case does not matter, and an underscore is as good
// as a dash: Kafka's own tools write AWS_MSK_IAM.
func isChoice(v, choice string) bool {
	v = strings.ReplaceAll(strings.ToLower(v), "_", "-")
	return v == strings.ReplaceAll(choice, "_", "-") || synonyms[v] == choice || choice == "none" && meansOff(v)
}

var groupedDigits = regexp.MustCompile(`^[1-9]\d{0,2}([,_]\d{3})+$`)

// parseInteger reads a whole number, such as 20000, 20,000 or 20_000.
func parseInteger(v string) (int, error) {
	if groupedDigits.MatchString(v) {
		v = strings.NewReplacer(",", "", "_", "").Replace(v)
	}
	n, err := strconv.Atoi(v)
	if err != nil {
		return 0, errNotAccepted
	}
	return n, nil
}

var sizeWithUnit = regexp.MustCompile(`^(\d+(?:\.\d+)?) *(?:([kmgt])i?b?|b)$`)

// parseSize returns a size as a whole number of units. A number alone is in these units already.
// Prefixes are powers of 1024, as for Docker and the JVM: who writes 512MB means 512 MiB.
func parseSize(v string, unit int) (int, error) {
	m := sizeWithUnit.FindStringSubmatch(strings.ToLower(v))
	if m == nil {
		return parseInteger(v)
	}
	bytes, _ := strconv.ParseFloat(m[1], 64) // too large a number becomes infinite, and is refused below
	prefixes := map[string]float64{"": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40}
	return parseInteger(strconv.FormatFloat(bytes*prefixes[m[2]]/float64(unit), 'f', -1, 64))
}

var (
	durationPart = regexp.MustCompile(`^(\d*\.?\d+) *([a-zA-Z]*) *`)
	timeUnits    = map[string]time.Duration{
		"ms": time.Millisecond, "msec": time.Millisecond, "millisecond": time.Millisecond,
		"s": time.Second, "sec": time.Second, "second": time.Second,
		"m": time.Minute, "min": time.Minute, "minute": time.Minute,
		"h": time.Hour, "hr": time.Hour, "hour": time.Hour,
		"d": 24 * time.Hour, "day": 24 * time.Hour, "w": 7 * 24 * time.Hour, "week": 7 * 24 * time.Hour,
	}
)

// parseDuration reads what [time.ParseDuration] reads, and also spellings such as 7d, 5 s and 1 hour 30 min.
func parseDuration(v string) (time.Duration, error) {
	if d, err := time.ParseDuration(v); err == nil {
		return d, nil
	}
	var sum float64
	for v != "" {
		m := durationPart.FindStringSubmatch(v)
		if m == nil {
			return 0, errNotAccepted
		}
		unit, err := timeUnit(m[2])
		if err != nil {
			return 0, err
		}
		n, _ := strconv.ParseFloat(m[1], 64) // too large a number becomes infinite, and is refused below
		sum += n * float64(unit/time.Millisecond)
		v = v[len(m[0]):]
	}
	// Three decimals round away the error of a fraction such as 0.7d.
	d, err := time.ParseDuration(strconv.FormatFloat(sum, 'f', 3, 64) + "ms")
	if err != nil {
		return 0, errNotAccepted
	}
	return d, nil
}

func timeUnit(name string) (time.Duration, error) {
	switch name {
	case "":
		return 0, errors.New("a number without a unit could be seconds or milliseconds")
	case "M":
		return 0, errors.New("a capital M could be minutes or months")
	}
	name = strings.ToLower(name)
	if len(name) > 2 {
		name = strings.TrimSuffix(name, "s")
	}
	unit, known := timeUnits[name]
	if !known {
		return 0, errNotAccepted
	}
	return unit, nil
}
