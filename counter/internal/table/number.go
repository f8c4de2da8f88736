package table

import (
	"bytes"
	"errors"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// MaxNumber is the greatest magnitude of a number. Up to it, JSON's readers keep every whole number exact.
const MaxNumber = 1 << 53

// A Number is a whole number, as far as its cell alone tells.
type Number struct {
	Value int64
	// Doubt is the point or comma in a cell such as 1.234, or 0. Value takes it for a thousands separator.
	Doubt byte
	// Decimal is the decimal mark that the cell proves, as 12.0 and 1,234,567 prove the point, or 0.
	Decimal byte
}

// The errors of [Cell.Number] complete a sentence about the cell.
var (
	errNoNumber = errors.New("is not a number")
	errRounded  = errors.New("is rounded: export the column with all its digits")
	errRange    = errors.New("is beyond the limit of ±9,007,199,254,740,992")
	// ErrFraction is the error for a number such as 1.5.
	ErrFraction = errors.New("is not a whole number")
)

var (
	spelling = strings.NewReplacer("\u00a0", " ", "\u202f", " ", "\u2009", " ", "'", " ", "’", " ", "_", " ", "−", "-")
	// Groups have three digits, or two before the last group, as in India.
	withPoint   = regexp.MustCompile(`^([-+]?(?:\d+|[1-9]\d{0,2}(?:[, ]\d{3})+|[1-9]\d?(?:,\d\d)+,\d{3}))(?:\.(\d*))?$`)
	withComma   = regexp.MustCompile(`^([-+]?(?:\d+|[1-9]\d{0,2}(?:[. ]\d{3})+))(?:,(\d*))?$`)
	ungroup     = strings.NewReplacer(",", "", ".", "", " ", "")
	scientific  = regexp.MustCompile(`^[-+]?\d+(?:[.,](\d+))?([Ee])([-+]?\d{1,2})$`)
	abbreviated = regexp.MustCompile(`^[\d.,]+ ?[kKMB]$`)
)

// Numeric reports whether the cell begins like a number, be it a valid one or not.
func (c Cell) Numeric() bool {
	_, err := c.Number()
	return !errors.Is(err, errNoNumber)
}

// Number returns the whole number in the cell.
func (c Cell) Number() (Number, error) {
	text := trim(c.Text)
	if len(text) < 16 && digits(text) { // the fast path
		var n int64
		for _, digit := range text {
			n = n*10 + int64(digit-'0')
		}
		return Number{Value: n}, nil
	}
	s := spelling.Replace(string(bytes.TrimPrefix(trim(c.ID().Text), []byte("'"))))
	if m := scientific.FindStringSubmatch(s); m != nil {
		// Spreadsheets round when they write 1.23E+11. R writes 1e+05, but only for exactly that number.
		exponent, _ := strconv.Atoi(m[3])
		if exponent > len(m[1]) && c.Kind != jsonOther && (m[1] != "" || m[2] == "E") {
			return Number{}, errRounded
		}
		return exactly(strings.Replace(s, ",", ".", 1))
	}
	point, comma := withPoint.FindStringSubmatch(s), withComma.FindStringSubmatch(s)
	switch {
	case point != nil && c.Kind == jsonOther:
		return exactly(s)
	case point != nil && comma != nil:
		n, err := exactly(ungroup.Replace(s))
		if i := strings.IndexAny(s, ".,"); i >= 0 {
			n.Doubt = s[i]
		}
		return n, err
	case point != nil:
		return proven(point, '.')
	case comma != nil:
		return proven(comma, ',')
	case abbreviated.MatchString(s):
		return Number{}, errRounded
	}
	return Number{}, errNoNumber
}

// proven returns a number that has only one reading.
func proven(match []string, decimal byte) (Number, error) {
	if strings.Trim(match[2], "0") != "" {
		return Number{}, ErrFraction
	}
	n, err := exactly(ungroup.Replace(match[1]))
	n.Decimal = decimal
	return n, err
}

func exactly(s string) (Number, error) {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		if len(s) > 100 {
			return Number{}, errRange
		}
		r, ok := new(big.Rat).SetString(s)
		switch {
		case !ok:
			return Number{}, errNoNumber
		case !r.IsInt():
			return Number{}, ErrFraction
		case !r.Num().IsInt64():
			return Number{}, errRange
		}
		n = r.Num().Int64()
	}
	if n > MaxNumber || n < -MaxNumber {
		return Number{}, errRange
	}
	return Number{Value: n}, nil
}
