#!/usr/bin/env bash
# Runs golangci-lint, whose rules are in .golangci.yml:  scripts/build/go.sh scripts/test/lint-go.sh [PACKAGE…]
set -euo pipefail
module=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/gotool.sh

export GOMEMLIMIT=${GOMEMLIMIT:-2GiB} # in CI, the linter runs beside browsers and brokers
go_tool github.com/golangci/golangci-lint/v2/cmd/golangci-lint v2.16.0 "about three minutes"
cd "$module"
exec "$tool" run --max-issues-per-linter 0 --max-same-issues 0 "${@:-./...}"
