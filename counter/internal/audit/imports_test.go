package audit

import (
	"testing"

	"distributed-counter/internal/format/record"
)

// A total may jump only by what was imported.
func TestJumps(t *testing.T) {
	for name, tt := range map[string]struct {
		record        record.Published
		earlier, want bool
	}{
		"no import":            {record.Published{Newest: 9}, false, false},
		"no import, old likes": {record.Published{Newest: 9}, true, false},
		"the imported amount":  {record.Published{HasImport: true, Imported: 70, Newest: 9}, false, true},
		"another amount":       {record.Published{HasImport: true, Imported: 71, Newest: 9}, false, false},
		"a later import too":   {record.Published{HasImport: true, Imported: 75, ImportedSince: 5, Newest: 9}, false, true},
		"maybe an earlier one": {record.Published{HasImport: true, Imported: 75, Newest: 9}, true, true},
	} {
		v := video{last: 9, jumps: jumps{sum: 70}}
		v.explain(&tt.record, tt.earlier)
		if j := v.jumps; j.explained != tt.want {
			t.Errorf("%s: explained is %v, want %v", name, j.explained, tt.want)
		}
	}
}
