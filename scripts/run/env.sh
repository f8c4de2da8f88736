#!/usr/bin/env bash
# Runs a command with the settings of config/.env, if that file exists:
#   scripts/run/env.sh COMMAND…
# Variables that are already set take precedence over the file. The syntax is that of Docker Compose, which is given
# the same file, but nothing is expanded or executed: docs/reference/settings.md describes it. This is a shell script,
# since it also runs before anything is built. Its messages never show a value, which may be a password.
# No line stops the start, because the first releases skip every line but NAME=value, and take its value literally.
set -euo pipefail

warn() { printf 'config/.env, line %d: %s\n' "$number" "$1" >&2; }

# next_line moves the first line of $rest to $line, without its line break.
next_line() {
  line=${rest%%$'\n'*}
  rest=${rest:${#line}+1}
  line=${line%$'\r'}
  number=$((number + 1))
  [[ $line != *$'\r'*[![:space:]]* ]] || warn "a carriage return does not end a line: save the file with LF or CRLF line ends"
}

# check_dollar TEXT warns if Compose would expand something in TEXT. Containers then get the value that Compose reads.
check_dollar() {
  local expanded='\$[A-Za-z_{$]'
  [[ $1 =~ $expanded ]] || return 0
  [[ $name == [0-9]* || $name == *[!A-Za-z0-9_]* || -n ${!name+set} ]] || export EXPANDED_BY_COMPOSE+=" $name"
  warn "make keeps the \$ in $name as it is, but Docker Compose expands it: put the value in single quotes"
}

# unquoted sets $value to $line, without a comment and the spaces around the value.
unquoted() {
  value=${line%%[[:blank:]]#*}
  [[ $value == "$line" || ($value == *[![:space:]]* && ${line:${#value}:1} == " ") ]] ||
    warn "make skips the comment after $name, but Docker Compose may take it for the value: give it a line of its own"
  value=${value#"${value%%[![:space:]]*}"}
  value=${value%"${value##*[![:space:]]}"}
  check_dollar "$value"
}

# quoted QUOTE TEXT sets $value to TEXT up to the closing QUOTE, which may also be in a later line. If that QUOTE is
# missing, or more than a comment follows it, $value is $line as it is, and no later line is used.
quoted() {
  local closed="^(([^\\$1]|\\\\.)*)$1(.*)\$" end='^[[:space:]]*(#.*)?$' text="" after="no quote"
  local first=$number literal=$line later=$rest
  line=$2
  until [[ $line =~ $closed || -z $rest ]]; do
    text+=$line$'\n'
    next_line
  done
  [[ ! $line =~ $closed ]] || text+=${BASH_REMATCH[1]} after=${BASH_REMATCH[3]}
  if [[ $after =~ $end ]]; then
    unescape "$1" "$text"
  else
    number=$first value=$literal rest=$later
    warn "the value of $name does not end with its closing $1, so make keeps its quotes: inside a value, write \\$1"
  fi
}

# unescape QUOTE TEXT sets $value to TEXT with its escapes replaced. In single quotes, the only escape is \'.
unescape() {
  local text=$2 bare="" escape='^([^\]*)\\(0[0-3][0-7][0-7]|.)(.*)$' character
  value=""
  while [[ $text =~ $escape ]]; do
    value+=${BASH_REMATCH[1]} bare+="${BASH_REMATCH[1]} " character=${BASH_REMATCH[2]} text=${BASH_REMATCH[3]}
    case $1$character in
      \'\' | \"[\"\\$]) ;;
      \"[abfnrtv] | \"0???) printf -v character %b "\\$character" ;;
      *) character=\\$character ;;
    esac
    value+=$character
  done
  value+=$text
  [ "$1" = "'" ] || check_dollar "$bare$text"
}

# read_settings FILE puts each NAME=value of FILE into the array _settings, the last one first.
read_settings() {
  local LC_ALL=C rest line name value number=0
  local blank='^[[:space:]]*(#.*)?$' opening="^[[:space:]]*([\"'])(.*)\$"
  local setting='^[[:space:]]*(export[[:space:]]+)?([][A-Za-z0-9_.-]+)[[:space:]]*([=:](.*))?$'
  if IFS= read -r -d '' rest <"$1"; then # read has found a zero byte
    number=1 warn "this looks like UTF-16, of which make reads only ASCII and Docker Compose nothing: save it as UTF-8"
    rest=$(LC_ALL=C tr -d '\000\376\377' <"$1")
  fi
  while [ -n "$rest" ]; do
    next_line
    [ "$number" != 1 ] || line=${line#$'\xef\xbb\xbf'}
    [[ ! $line =~ $blank ]] || continue
    if [[ ! $line =~ $setting ]]; then
      warn "the line is ignored: expected NAME=value, or a comment that begins with #"
      continue
    fi
    name=${BASH_REMATCH[2]} line=${BASH_REMATCH[4]}
    if [ -z "${BASH_REMATCH[3]}" ]; then # to Compose, a name alone means the value in the environment
      warn "a name without a value sets nothing: write NAME=value"
      continue
    fi
    if [[ $line =~ $opening ]]; then
      quoted "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    else
      unquoted
    fi
    case $name in
      [0-9]* | *[!A-Za-z0-9_]*) warn "the line is ignored: a setting's name has only letters, digits and underscores, and no digit first" ;;
      *) _settings=("$name=$value" ${_settings[@]+"${_settings[@]}"}) ;;
    esac
  done
}

# The global names begin with an underscore, so that they do not hide variables of the file or of the environment.
_settings=()
_file=$(dirname "${BASH_SOURCE[0]}")/../../config/.env
if [ -e "$_file" ]; then
  [[ -r $_file && ! -d $_file ]] || { echo "config/.env is not a file that you may read" >&2; exit 1; }
  read_settings "$_file"
fi
for _setting in ${_settings[@]+"${_settings[@]}"}; do
  _name=${_setting%%=*}
  [ -n "${!_name+set}" ] || export "${_setting?}"
  [ "$_name=${!_name}" != "$_setting" ] || export AS_IN_FILE+=" $_name" # for scripts/lib/settings.sh
done
exec "$@"
