#!/usr/bin/env bash
# Refuses what a Mac's own tools lack, in shell scripts and makefiles:  scripts/test/portable.sh FILE…
# portable.txt has the rules. They look for common mistakes, and prove nothing. There are two exceptions:
#   - A script for Linux alone says so in its first comment, with a line that begins "# Needs Linux". No target of the
#     Makefile may reach it, unless the target's help says "needs Linux".
#   - A line that a Mac never runs ends with "# not on a Mac".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

needs_linux() { awk '!/^#/ { exit } /^# Needs Linux/ { found = 1 } END { exit !found }' "$1"; }

# code FILE… prints each line as FILE:NUMBER: TEXT, without comments. A script may use /proc and /sys once it has
# tested for /proc.
code() {
  awk '
    /# not on a Mac$/ || /^[ \t]*#/ { next }
    /-[er] "?\/proc\// { tested = FILENAME }
    tested == FILENAME { gsub(/\/(proc|sys)\//, "") }
    { sub(/[ \t]##? .*/, ""); print FILENAME ":" FNR ": " $0 }' "$@"
}

# broken_rules FILE… prints the lines that match a rule.
broken_rules() {
  local line message lines
  local command='(: |[;|&({`!] *|(if|then|else|do|while|until|exec|xargs|sudo) +)[[:space:]@]*([A-Z_]+=[^ ]* +)*'
  local arguments="( +([^ |;&)'\"]|'[^']*'|\"[^\"]*\")+)*"
  lines=$(code "$@") || return
  while IFS= read -r line; do
    case $line in
      "" | "#"*) ;;
      "  "*)
        line=${line#  }
        [[ $line != "<"* ]] || line=$command${line#<}
        while [[ $line == *…* ]]; do line=${line%%…*}$arguments${line#*…}; done
        # An expression that grep cannot read must not pass for one that finds nothing.
        { LC_ALL=C grep -E -e "$line" <<<"$lines" || [ $? = 1 ]; } | MESSAGE=$message awk '{ print $1, ENVIRON["MESSAGE"] }' || return
        ;;
      *) message=$line ;;
    esac
  done <scripts/test/portable.txt
}

# empty_arrays FILE… prints the lines that expand an array which may be empty, since bash 3.2 takes that for an unset
# variable. A look at the array's length in the five lines before counts as a guard.
empty_arrays() {
  code "$@" | awk '
    # next_name returns the name in the next match of a pattern in the variable rest, and moves rest past it.
    function next_name(pattern,   name) {
      if (!match(rest, pattern)) return ""
      name = substr(rest, RSTART, RLENGTH)
      rest = substr(rest, RSTART + RLENGTH)
      match(name, /[A-Za-z_][A-Za-z0-9_]*/)
      return substr(name, RSTART, RLENGTH)
    }
    {
      split($1, place, ":")
      file = place[1]
      rest = $0
      while ((name = next_name("[A-Za-z0-9_]+=[(](\"[$]@\")?[)]")) != "") empty[file, name] = 1
      rest = $0
      while ((name = next_name("[$][{](#[A-Za-z0-9_]+[[]@|[A-Za-z0-9_]+[[][@*][]]:?[+-])")) != "") guarded[file, name] = NR + 5
      rest = $0
      while ((name = next_name("[$][{][A-Za-z0-9_]+[[][@*][]][}/]")) != "")
        if (empty[file, name] && guarded[file, name] < NR)
          print $1, "bash 3.2 fails if this array is empty; write ${" name "[@]+\"${" name "[@]}\"}"
    }'
}

# named FILE prints the scripts that a file names. Of the Makefile, it leaves out the targets that need Linux.
named() {
  awk '/^[^\t]/ { skip = /##.*needs Linux/ } !skip && !/^[ \t]*#/' "$1" |
    grep -oE '(scripts|deploy|gateway)/[A-Za-z0-9_./-]+([.]sh|/run)' | sort -u
}

# reach FILE WAY follows the scripts that a file names, and prints the way to each that needs Linux.
reach() {
  local script
  for script in $(named "$1"); do
    [[ -f $script && $seen != *" $script "* ]] || continue
    seen+="$script "
    if needs_linux "$script"; then
      say "$script needs Linux, but users reach it: $2 > $script"
    else
      reach "$script" "$2 > $script"
    fi
  done
}

problems() {
  local file files=() seen=" "
  for file in "$@"; do needs_linux "$file" || files+=("$file"); done
  if [ ${#files[@]} != 0 ]; then
    broken_rules "${files[@]}" || return
    empty_arrays "${files[@]}" || return
  fi
  for file in Makefile scripts/build/common.mk; do reach $file $file; done
}

found=$(problems "$@") || die "scripts/test/portable.sh could not read the files or its rules: see above"
[ -z "$found" ] || die "$found"$'\n'"This would fail on a Mac. The top of scripts/test/portable.sh says how to mark what is for Linux alone."
