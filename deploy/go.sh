#!/usr/bin/env bash
exec "$(dirname "${BASH_SOURCE[0]}")/../scripts/build/go.sh" "$@" # released manuals name this path
