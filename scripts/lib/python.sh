# shellcheck shell=bash
# Finds the Python of .python-version, and installs packages for it. Source this file after process.sh, with the
# repository's root as the current folder.

# The version is not the latest one, because aws-sam-cli needs a cfn-lint that refuses Python 3.15.
python_version=$(<.python-version)

# python_path COMMAND prints the path of the Python that COMMAND runs. It fails unless that Python has our version, with
# venv and pip. The path works in any folder, whereas a shim of pyenv chooses its Python by the current folder.
python_path() {
  "$1" -c 'import ensurepip, sys, venv
if "%d.%d" % sys.version_info[:2] != sys.argv[1]: sys.exit(1)
print(sys.executable)' "$python_version" 2>/dev/null
}

# need_python sets $python. It tries every match in PATH, because a shim of pyenv can exist and yet fail.
need_python() {
  local candidate
  while IFS= read -r candidate; do
    python=$(python_path "$candidate" </dev/null) && return
  done <<<"$(type -aP "python$python_version" python3)"
  die "Python $python_version is missing: install it with venv and pip, as python$python_version in PATH, https://www.python.org/downloads/"
}

# need_venv FOLDER PACKAGE==VERSION… installs packages in a virtual environment, unless it has them already.
need_venv() {
  local folder wanted
  mkdir -p "$1"
  folder=$(cd "$1" && pwd -P) # its programs remember the path, and a link may go
  wanted="$python_version $folder ${*:2}"
  [[ ! -x $folder/bin/python || $(cat "$folder/installed" 2>/dev/null) != "$wanted" ]] || return 0
  need_python
  say "fetching Python packages into $1, once" >&2
  "$python" -m venv --clear "$folder" >&2 &&
    "$folder/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile "${@:2}" >&2 ||
    die "pip could not install ${*:2}: see above"
  say "$wanted" >"$folder/installed"
}
