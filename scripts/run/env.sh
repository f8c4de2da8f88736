#!/usr/bin/env bash
# Runs a command with the settings of config/.env, if that file exists:
#   scripts/run/env.sh COMMAND…
# Variables that are already set take precedence over the file. Lines are NAME=value, taken literally:
# nothing is expanded or executed.
set -euo pipefail
file=$(dirname "${BASH_SOURCE[0]}")/../../config/.env

if [ -e "$file" ]; then
  while IFS= read -r line || [ -n "$line" ]; do
    name=${line%%=*}
    if [[ $line =~ ^[A-Za-z_][A-Za-z0-9_]*= ]] && [ -z "${!name+set}" ]; then
      export "$name=${line#*=}"
    fi
  done <"$file"
fi
exec "$@"
