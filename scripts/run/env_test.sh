#!/usr/bin/env bash
# Tests how config/.env and the variables of make reach a command:  scripts/run/env_test.sh
# shellcheck disable=SC2016 # a $ in single quotes is the subject of these tests
unset MAKEFLAGS MFLAGS MAKELEVEL A B VIDEO PREFIX DESTDIR
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

machine env
mkdir "$dir/config"
cp Makefile "$dir"

# same NAME GOT TEXT records a failure unless GOT is TEXT.
same() { [ "$2" = "$3" ] || want "$1" "$2" "exactly $3"; }

# load FORMAT writes config/.env with printf, and prints the messages about it and the value of A.
load() {
  # shellcheck disable=SC2059 # the escapes of the format are wanted
  printf "$1" >"$dir/config/.env"
  "$dir/scripts/run/env.sh" bash -c 'printf "<%s>" "${A-unset}"' 2>&1 || say refused
}

test_the_usual_syntax_is_read() {
  local file
  for file in 'A=b c' '\xef\xbb\xbf# x\nA=b c\n' '# x\r\n\r\nA=b c\r\n' 'A= b c \n' 'A="b c"\r\n' "A= 'b c' # it's\n" \
    'A=b c  # "x"\n' 'A="b c"#x\n' 'A=b c\nB="\nA=x\n"\n' 'line=1\nname=2\nrest=3\nA=b c'; do
    same "$file" "$(load "$file")" "<b c>"
  done
}

test_the_other_forms_of_compose_apply() {
  local file
  for file in 'export A=b c\n' '\xef\xbb\xbfA=b c\n' ' \tA=b c\n' 'A = b c \n' 'A: b c\n' "A = 'b c'"; do
    same "$file" "$(load "$file")" "<b c>"
  done
  same "a repeated name" "$(load 'A=a\nA=b c\n')" "<b c>"
  same "a repeated name, empty" "$(load 'A=b\nA=\n')" "<>"
}

test_values_arrive_whole() {
  same "empty" "$(load 'A=\n')" "<>"
  same "no comment" "$(load 'A=#a#b=c:d\n')" "<#a#b=c:d>"
  same "no quotes" "$(load 'A=a"b\\n*é 5$\n')" '<a"b\n*é 5$>'
  same "double quotes" "$(load 'A=" # \\"\\\\n\\t\\n\\$b\\0101\\d"\n')" $'< # "\\n\t\n$bA\\d>'
  same "single quotes" "$(load "A='\$b\\\\n\\\\'\"'\n")" "<\$b\\n'\">"
  same "several lines" "$(load 'A="a\r\n\r\n# b\\\\"\r\n')" $'<a\n\n# b\\>'
  same "commands" "$(load 'A=$(echo a)`echo b`\n')" '<$(echo a)`echo b`>'
  same "the environment wins" "$(A=mine load 'A=b\n')" "<mine>"
}

test_differences_from_compose_are_named() {
  want "a variable" "$(load '\nA=a$b\n')" 'config/.env, line 2: *single quotes?<a$b>'
  want "braces" "$(load 'A="${HOME}"\n')" 'config/.env, line 1: *single quotes?<${HOME}>'
  want "two dollars" "$(load 'A=a$$\n')" 'config/.env, line 1: *single quotes?<a$$>'
  want "only a comment" "$(load 'A= # b\n')" 'config/.env, line 1: *comment*<>'
  want "a tab" "$(load 'A=a\t# b\n')" 'config/.env, line 1: *comment*<a>'
  want "a name alone" "$(load 'A\n')" 'config/.env, line 1: *sets nothing*<unset>'
  want "a dash" "$(load 'A-B=c\n')" 'config/.env, line 1: *ignored*<unset>'
}

test_a_bad_line_causes_a_warning() {
  local line
  for line in 'A secret' 'set A=secret' '=secret' '; secret' '// secret' 'C="secret' "C='secret\nD=b" 'C="secret"s' \
    'C="secret\nD="b"' 'C=secret\rD=b' '# a\rC=secret'; do
    want "$line" "$(load "B='\n'\n$line\nA=b\n")" "config/.env, line 3: *<b>"
    same "the value in the message" "$(load "$line" | grep -c secret)" 0
  done
  want "no closing quote" "$(load 'A="a # b\nB=c')" 'config/.env, line 1: *<"a # b>'
  want "text after the quote" "$(load 'A="a"b')" 'config/.env, line 1: *<"a"b>'
  want "UTF-16" "$(load '\xff\xfeA\0=\0b\0\r\0\n\0')" "config/.env, line 1: *UTF-16*<b>"
}

test_make_passes_text_as_it_is() {
  local text run=(make --silent --directory "$dir" --old-file build)
  rm -f "$dir/config/.env"
  printf '#!/bin/sh\nprintf "<%%s>" "$@"\n' | tee "$dir/scripts/run/like.sh" >"$dir/scripts/build/install.sh"
  for text in 'a$b' 'say "hi"' "it's" 'a  b' '`echo a`;b' 'a#b,c%\d' 'a$$b'; do
    same "VIDEO" "$("${run[@]}" like VIDEO="$text" 2>&1)" "<$text>"
    same "VIDEO in the environment" "$(VIDEO=$text "${run[@]}" like 2>&1)" "<$text>"
    same "DESTDIR and PREFIX" "$("${run[@]}" install DESTDIR="$text" PREFIX="/$text" 2>&1)" "<$text></$text>"
  done
  same "a function of make" "$("${run[@]}" like VIDEO='$(error a)' 2>&1)" '<$(error a)>'
  same "a variable of make in a path" "$("${run[@]}" install PREFIX='$(HOME)/a' 2>&1)" "<><$HOME/a>"
  same "the default" "$("${run[@]}" like 2>&1)" "<93f98662-8907-4f43-bb4c-280501481046>"
}

run_tests
