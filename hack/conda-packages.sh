# shellcheck shell=bash
# Installs programs from conda-forge with micromamba, mamba or conda. Other scripts source this file after common.sh.

conda_client() { type -P micromamba || type -P mamba || type -P conda; }

# conda_advice : prints how to get a package from conda-forge, as the first item of a list of fixes.
conda_advice() {
  if conda_client >/dev/null; then echo "try again when conda-forge gives it"; else echo "install micromamba, mamba or conda"; fi
}

# conda_unpack DIR PACKAGE[=VERSION]... : installs the packages and their dependencies, with programs in DIR/bin. False on failure.
conda_unpack() {
  local dir=$1 client told
  shift
  client=$(conda_client) || return 1
  rm -rf "$dir"
  told=$("$client" create --yes --prefix "$dir" --override-channels --channel conda-forge "$@" 2>&1) && return
  rm -rf "$dir"
  say "conda-forge did not give $*: $(grep . <<<"$told" | tail -2 | tr -s ' \n' ' ')"
  return 1
}

# conda_program PROGRAM PACKAGE : prints the path of the program, from the PATH or else from conda-forge, in the cache. False on failure.
conda_program() {
  # shellcheck disable=SC2154 # common.sh sets it.
  local dir=$cache/$2
  type -P "$1" && return
  mkdir -p "$cache"
  [ -x "$dir/bin/$1" ] || conda_unpack "$dir" "$2" || return 1
  echo "$dir/bin/$1"
}
