package settings

import (
	"fmt"
	"io"
)

// Arguments handles the arguments of a program whose settings come from the
// environment. For -h it prints the settings and returns true. Any other argument
// is an error, so that a mistyped command does not start the program.
func Arguments(args []string, w io.Writer) (helped bool, err error) {
	if len(args) == 0 {
		return false, nil
	}
	switch args[0] {
	case "-h", "-help", "--help", "help":
		if _, err := fmt.Fprint(w, "Settings are read from the environment:\n\n"); err != nil {
			return true, fmt.Errorf("print help: %w", err)
		}
		return true, Describe(w)
	}
	return false, fmt.Errorf("unknown argument %q: settings are read from the environment, and -h lists them", hide(args[0]))
}
