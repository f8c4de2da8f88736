#!/usr/bin/env bash
exec "$(dirname "${BASH_SOURCE[0]}")/../scripts/test/try-fresh.sh" "$@" # released manuals name this path
