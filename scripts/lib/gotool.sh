# shellcheck shell=bash
# Builds tools that are written in Go. Source this file after process.sh, in the repository's root.
# Their versions are pinned where they are used, and not in go.mod, because the programs need none of their modules.

# go_tool PACKAGE VERSION HOW_LONG builds a tool into dist/tools/ unless it is there, and sets $tool to its path.
go_tool() {
  tool=$PWD/dist/tools/${1##*/}-$2
  # A tool that was built with an older go may refuse code that needs a newer go.
  [[ $(go version "$tool" 2>/dev/null) != *": $(go env GOVERSION)" ]] || return 0
  mkdir -p dist/tools
  # Replace GOFLAGS: it may contain -modfile, and "go install PACKAGE@VERSION" refuses that flag.
  GOFLAGS=-buildvcs=false GOBIN=$PWD/dist/tools scripts/build/progress.sh \
    "building ${1##*/} $2: $3 the first time" scripts/build/go.sh --no-cgo go install -v -ldflags -s "$1@$2"
  mv "dist/tools/${1##*/}" "$tool"
}
