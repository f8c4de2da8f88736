package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// explainArguments makes cmd and all its verbs name an argument that is missing or too many. Cobra only counts them.
func explainArguments(cmd *cobra.Command) {
	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if check(cmd, args) == nil {
				return nil
			}
			return fmt.Errorf("%s: %s; usage: %s", cmd.Name(), argumentFault(cmd, check, args), cmd.UseLine())
		}
	}
	for _, verb := range cmd.Commands() {
		explainArguments(verb)
	}
}

// argumentFault says why check refuses args. It takes the names of the arguments from the command's Use.
func argumentFault(cmd *cobra.Command, check cobra.PositionalArgs, args []string) string {
	for i, arg := range args {
		if check(cmd, args[:i]) == nil && check(cmd, args[:i+1]) != nil {
			return fmt.Sprintf("unexpected argument %q", arg)
		}
	}
	required, _, _ := strings.Cut(cmd.Use, "[")
	names := strings.Fields(strings.TrimSuffix(required, "…"))
	missing := names[min(1+len(args), len(names)):]
	return "missing " + strings.ReplaceAll(strings.Join(missing, " and "), "|", " or ")
}
