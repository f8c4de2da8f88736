// Package process starts and stops a program: it handles arguments, settings, the
// logger, signals, and the options of Kafka clients, and it runs the admin server,
// which serves metrics and health.
//
// All programs that use this package therefore start and stop in the same way. A main function
// passes a [Program] to [Main]. The program's own components are created and run by Program.Run.
//
// A program stops in this order, after SIGINT or SIGTERM:
//
//  1. /readyz answers 503 "shutting down", so that balancers send requests elsewhere;
//  2. the program still takes requests for the time that COUNTER_DRAIN sets;
//  3. the context of Program.Run ends: listeners close, and requests that have begun are finished;
//  4. Program.Run returns, and only then does the admin server close.
//
// A second signal ends the process at once.
//
// The Lambda does not use this package, so that its cold start stays short.
package process
