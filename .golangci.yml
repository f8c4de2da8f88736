# `make check` applies these rules to Go code, in addition to gofmt. No linter is on by default,
# and the comment beside each rule gives its reason. scripts/test/lint-go.sh runs a pinned version of golangci-lint.
version: "2"

run:
  build-tags: [synctests, pebblegozstd, checkloans] # as the tests, so that both share what Go has compiled

linters:
  default: none
  enable:
    - govet # the checks of go vet, which share the parsed packages with the other linters here
    - staticcheck # finds real mistakes, and checks that names, doc comments and errors follow Go's conventions
    - unused # people waste time when they read and maintain unused code
    - errcheck # an ignored error can lose a like; write `_ =` where an error may be ignored
    - errorlint # == and type assertions do not find a wrapped error
    - bodyclose # a response occupies its connection until its body is closed
    - containedctx # a context in a struct outlives the call that it belongs to
    - noctx # a request without a context cannot be stopped
    - sloglint # programs parse the logs, so messages must be constants and keys must be in snake_case
    - forbidigo # forbids functions that have a better replacement
    - lll # two files with short lines fit side by side on a screen
    - misspell # only American spelling is allowed, so that a search finds every use of a word
    - unconvert # a conversion to the same type makes readers look for a reason
    - usestdlibvars # http.MethodGet, not "GET"
    - predeclared # a variable named len or new hides the built-in function of that name
    - durationcheck # multiplying two durations is always a mistake
    - wastedassign # a value that is never read is a mistake, or at least confuses readers
    - nolintlint # an exception names its linter and its reason, and is removed when it is no longer needed
  settings:
    staticcheck:
      checks:
        - all
        - -ST1000 # internal/testing/lint checks package comments
        - -ST1003 # names from outside, such as those of settings, keep their spelling
        - -ST1016 # a receiver's name may differ between a type's build variants
        - -QF* # these suggestions are a matter of taste
    errcheck:
      exclude-functions:
        # These functions write to a terminal or to a test's buffer, so nobody could act on an error.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        # An error from Close does not matter after reading, or after an earlier failure. Code that has
        # written a file does check the error from Close.
        - (io.Closer).Close
        - (net.Listener).Close
        - (net.Conn).Close
        - (*net/http.Server).Close
        - (*os.File).Close
        - (*github.com/gorilla/websocket.Conn).Close
        # These methods fail if the client has gone. The next read from the connection then fails anyway.
        - (net/http.ResponseWriter).Write
        - (net.Conn).SetReadDeadline
        - (net.Conn).SetWriteDeadline
        - (*net/http.ResponseController).SetReadDeadline
        - (*net/http.ResponseController).SetWriteDeadline
        - (*github.com/gorilla/websocket.Conn).SetReadDeadline
    sloglint:
      static-msg: true # a message that varies cannot be searched for or counted
      key-naming-case: snake # one form of keys
      forbidden-keys: ["error", "reason", "answer", "e"] # the key of an error is always err
      no-mixed-args: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.Tick$
          msg: it can never be stopped; use time.NewTicker
        - pattern: ^http\.(Get|Post|PostForm|Head)$
          msg: it has no context and no timeout; use a client of your own
        - pattern: ^log\.(Print|Fatal|Panic).*$
          msg: logs go through log/slog
        - pattern: ^kgo\.NewClient$
          msg: kclient.New adds the options that all clients share
        - pattern: ^kadm\.Client\.ListOffsetsAfterMilli$
          msg: Kafka can find nothing after a trim; kclient.ListSince checks that answer
    lll:
      line-length: 120
      tab-width: 4
    misspell:
      locale: US
      ignore-rules: [distirbuted, strat] # these typos occur in a consumer group's name and in a test of typos
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    rules:
      # A test may wait, send requests without a context, and write 200 instead of http.StatusOK.
      # The simulator is test code, too.
      - path: _test\.go$|^test/simulation/
        linters: [noctx, lll, bodyclose, containedctx, forbidigo, errcheck, usestdlibvars]
      # Requests of benchmarks and of the judge may last until the process ends.
      - path: ^test/(bench|chaos)/
        linters: [noctx]
      # These share no code with the programs, or only serve tests.
      - path: ^(test/(bench|chaos)|docs|internal/(format/record|kafka/kclient|testing))/
        text: kgo\.NewClient
        linters: [forbidigo]
      # A message stays in one piece, so that a search for its text finds it.
      - source: '"[^"]{60,}|`[^`]{60,}'
        linters: [lll]
      # A setting and its meaning stay on one line, which becomes a row of docs/reference/settings.md.
      - path: ^internal/settings/table
        source: '^\s+row\('
        linters: [lll]
      # Attributes of spans have the names of OpenTelemetry's conventions.
      - path: (^|/)(trace/\w+|trace|api)\.go$
        source: '"(http|messaging|service|url)\.'
        linters: [sloglint]
      # A listener lives as long as its process: a context for opening it would change nothing.
      - text: net\.Listen must not be called
        linters: [noctx]
