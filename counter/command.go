package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/terminal"
)

// Exit statuses, for scripts and alerts.
const (
	exitGood    = 0
	exitFinding = 1 // the command worked, and found something wrong
	exitUnknown = 2 // the command has no result, or was used wrongly
)

// errFinding is returned by a command that has found a problem and has already printed it.
var errFinding = errors.New("something is wrong")

// console holds the input, the outputs and the environment of a command.
type console struct {
	in       io.Reader
	out, err io.Writer
	attended bool // err is a terminal
	environ  []string
	output   outputFormat
	network  []kgo.Opt // replaces TCP, in tests; may be nil

	settings settings.Settings
	kafka    []kgo.Opt        // how to reach the brokers; verbs use the options of [console.fleet]
	opened   *cluster.Cluster // nil until the command has opened the fleet
	saying   sync.Mutex
	untold   []string // see [console.done]
}

// run runs a command line, and returns the exit status.
func run(ctx context.Context, args []string, c *console) int {
	root := newRoot(c)
	root.SetArgs(args)
	root.SetIn(c.in)
	root.SetOut(c.out)
	root.SetErr(c.err)
	err := root.ExecuteContext(ctx)
	c.tell()
	switch {
	case err == nil:
		return exitGood
	case errors.Is(err, errFinding):
		return exitFinding
	}
	fmt.Fprintf(c.err, "counter: %v\n", err)
	c.printDoubts(err)
	if c.opened != nil {
		c.explainOutage(ctx, err)
	}
	return exitUnknown
}

// printDoubts gives scripts the codes of the doubts at which a command has stopped.
func (c *console) printDoubts(err error) {
	if codes := doubt.In(err); len(codes) > 0 && c.output == outputJSON {
		_ = c.print(struct { // the exit status already says that the command has failed
			Doubts []doubt.Code `json:"doubts"`
			Error  string       `json:"error"`
		}{codes, err.Error()}, nil)
	}
}

// explainOutage adds what the error of a request seldom says: where the request went, and what to do.
func (c *console) explainOutage(ctx context.Context, err error) {
	if lost := c.opened.Links.Lost(); len(lost) > 0 {
		fmt.Fprintf(c.err, "counter: this machine cannot reach %v: %s\n", lost, reach.Remedy)
	}
	if _, hungUp := errors.AsType[*kgo.ErrFirstReadEOF](err); hungUp {
		if cause, again := errors.AsType[*kgo.ErrFirstReadEOF](c.pingOnce(ctx)); again {
			fmt.Fprintf(c.err, "counter: on another try, the %v\n", cause)
		}
		if remedy := kclient.LoginRemedy(err); !strings.Contains(err.Error(), remedy) {
			fmt.Fprintf(c.err, "counter: if no broker is restarting, %s\n", remedy)
		}
	}
	if c.opened.Interrupted(err) {
		fmt.Fprintln(c.err, "counter: if a broker was away, run the command again when it is back; that is safe")
	}
}

// pingOnce asks with a client that does not outlast restarts. Only its error tells a lack of TLS from one of SASL.
func (c *console) pingOnce(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	cl, err := kclient.New(append([]kgo.Opt{kgo.SeedBrokers(c.settings.Brokers...)}, c.kafka...)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	return cl.Ping(ctx)
}

const rootHelp = `counter shows what the fleet is doing, verifies and repairs the counts, imports
likes, and makes backups.

It reads its settings from the environment, as the other programs do. KAFKA_BROKERS
names the brokers (default localhost:9094); COUNTER_KAFKA_TLS and
COUNTER_KAFKA_SASL set how to reach them. "counter settings" lists all settings.
Run it with the fleet's settings:

  counter status
  docker compose run --rm counter status                   # in containers
  kubectl -n likes exec deploy/counter -- counter status   # on Kubernetes
  sudo likes counter status                                # on one server

A command that changes something also writes a log line to standard error, with the
change and the user who made it. On a terminal it leaves that line out, unless
COUNTER_LOG_FORMAT is text. If an id begins with a dash, put -- after the flags:

  counter erase --yes -- -D2IEZbn5Xs

Once Kafka has answered, a command outlasts a broker's restart of half a minute,
and gives up after a few minutes at most. It is then safe to run it again.
"counter status" does not wait, but reports the broker.

Exit status: 0 if all is well, 1 if something is wrong, 2 if the command failed.
With --output json, a command that a safety check has stopped prints the check's code in
the member "doubts". docs/reference/commands.md#safety-checks lists the codes.`

func newRoot(c *console) *cobra.Command {
	root := &cobra.Command{
		Use:           "counter",
		Short:         "For operators of the like counter",
		Long:          rootHelp,
		Version:       process.Version(),
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if offline(cmd) {
				return nil
			}
			return c.load()
		},
	}
	root.SetVersionTemplate("counter {{.Version}}\n")
	root.SetFlagErrorFunc(explainFlagError)
	root.PersistentFlags().VarP(&c.output, "output", "o", "table for people, json for programs")
	_ = root.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(outputFormats, cobra.ShellCompDirectiveNoFileComp))
	addGroup(root, "Every day", statusCommand(c), watchCommand(c), inspectCommand(c), auditCommand(c), settingsCommand(c))
	addGroup(root, "Backups", backupCommand(c), checkBackupCommand(c), restoreCommand(c),
		saveHistoryCommand(c), restoreHistoryCommand(c))
	addGroup(root, "Importing and exporting", importCommand(c), backfillCommand(c), exportCommand(c))
	addGroup(root, "Correcting counts", eraseCommand(c), eraserCommand(c), unlikeCommand(c), mergeCommand(c))
	addGroup(root, "Access", keyCommand(c), tokenCommand(c), ticketCommand(c))
	addGroup(root, "Resizing and repairs", resizeCommand(c), repairCommand(c), republishCommand(c),
		transactionsCommand(c), adoptCommand(c))
	root.AddCommand(serverCommand(c), idleCommand(), healthcheckCommand(c))
	explainArguments(root)
	plainSwitches(root)
	return root
}

// The help lists the verbs in the order in which newRoot adds them. Cobra has only a global variable for that.
func init() { cobra.EnableCommandSorting = false }

// addGroup adds verbs that the help lists under one title.
func addGroup(root *cobra.Command, title string, verbs ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, verb := range verbs {
		verb.GroupID = title
	}
	root.AddCommand(verbs...)
}

// plainSwitches makes the help show a switch as --yes. pflag adds [=true|false] if a value has the method IsBoolFlag.
func plainSwitches(cmd *cobra.Command) {
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f.Value = struct{ pflag.Value }{f.Value}
		}
	})
	for _, verb := range cmd.Commands() {
		plainSwitches(verb)
	}
}

// explainFlagError adds the remedy for a flag that is gone, or for an argument that was taken for a flag.
func explainFlagError(cmd *cobra.Command, err error) error {
	if unknown, is := errors.AsType[*pflag.NotExistError](err); is && unknown.GetSpecifiedName() == "every-row" {
		return fmt.Errorf("%w: name each column or row that you accept, as in --accept other_rows:is_mobile. "+
			"With --dry-run in its place, the command prints the options that your file needs", err)
	}
	if !cmd.HasParent() || cmd.ValidateArgs([]string{"a"}) != nil && cmd.ValidateArgs([]string{"a", "b"}) != nil {
		return err
	}
	return fmt.Errorf("%w; if an id or a name begins with a dash, write all flags first, then --, and then the ids or names", err)
}

// offline reports whether a command must work without valid settings. That is true
// of "counter help" and of the commands for shell completion.
func offline(cmd *cobra.Command) bool {
	for ; cmd != nil; cmd = cmd.Parent() {
		if slices.Contains([]string{"help", "completion", cobra.ShellCompRequestCmd, cobra.ShellCompNoDescRequestCmd}, cmd.Name()) {
			return true
		}
	}
	return false
}

func (c *console) load() (err error) {
	if c.settings, _, err = settings.Load(c.environ); err != nil {
		return err
	}
	c.kafka, err = c.settings.KafkaOptions()
	c.kafka = append(c.kafka, c.network...)
	return err
}

// getenv returns a variable of the environment.
func (c *console) getenv(name string) (value string) {
	for _, v := range c.environ {
		if after, ok := strings.CutPrefix(v, name+"="); ok {
			value = after
		}
	}
	return value
}

// print prints value as JSON if --output is json. Otherwise it prints what the function "lines" returns.
func (c *console) print(value any, lines func(terminal.Screen) []string) error {
	c.untold = nil
	if c.output == outputJSON {
		encoder := json.NewEncoder(c.out)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(value); err != nil {
			return fmt.Errorf("print: %w", err)
		}
		return nil
	}
	if _, err := fmt.Fprintln(c.out, strings.Join(lines(terminal.ScreenOf(c.out, c.getenv)), "\n")); err != nil {
		return fmt.Errorf("print: %w", err)
	}
	return nil
}

// printLine is like print for a result that people get as one sentence.
func (c *console) printLine(value any, line string) error {
	return c.print(value, func(s terminal.Screen) []string { return s.Wrap(line, 0) })
}

// withFleet calls do with the fleet that the settings name, and puts the verb before its error.
func (c *console) withFleet(verb string, do func(*cluster.Cluster) error) error {
	f, err := c.fleet()
	if err == nil {
		defer f.Close()
		err = do(f)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", verb, err)
	}
	return nil
}

// outputFormat is the value of --output.
type outputFormat string

const (
	outputTable outputFormat = "table"
	outputJSON  outputFormat = "json"
)

var outputFormats = []string{string(outputTable), string(outputJSON)}

// String is part of pflag.Value.
func (f *outputFormat) String() string {
	if *f == "" {
		return string(outputTable)
	}
	return string(*f)
}

// Set is part of pflag.Value.
func (f *outputFormat) Set(v string) error {
	if !slices.Contains(outputFormats, v) {
		return fmt.Errorf("expected %s", strings.Join(outputFormats, " or "))
	}
	*f = outputFormat(v)
	return nil
}

// Type is part of pflag.Value.
func (f *outputFormat) Type() string { return strings.Join(outputFormats, "|") }
