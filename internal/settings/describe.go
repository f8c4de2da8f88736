package settings

import (
	"cmp"
	"fmt"
	"io"
	"strings"
)

// Describe prints all settings, one paragraph each:
//
//	COUNTER_PANE (default 1m; processor, gateway)
//	    the length of the shortest window; …
//	    a duration from 100ms to 1h …
func Describe(w io.Writer) error {
	for _, s := range Table() {
		also := ""
		if len(s.Aliases) > 0 {
			also = "; also " + strings.Join(s.Aliases, ", ")
		}
		head := fmt.Sprintf("%s (default %s; %s%s)", s.Name, cmp.Or(s.Default, "none"), s.UsedBy, also)
		if s.set == nil {
			head = s.Name + " (accepted and ignored)"
		}
		if _, err := fmt.Fprintf(w, "%s\n    %s\n    %s\n", head, s.Meaning, s.Accepts); err != nil {
			return fmt.Errorf("describe settings: %w", err)
		}
	}
	return nil
}
