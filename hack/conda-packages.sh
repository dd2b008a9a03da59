# shellcheck shell=bash
# Takes programs from conda-forge where micromamba, mamba or conda is there. The scripts beside it source it, after common.sh.

conda_client() { type -P micromamba || type -P mamba || type -P conda; }

# conda_advice : the first way to get what conda-forge has, as the beginning of a list.
conda_advice() {
  if conda_client >/dev/null; then echo "try again when conda-forge gives it"; else echo "install micromamba, mamba or conda"; fi
}

# conda_unpack DIR PACKAGE[=VERSION]... : the packages and all they depend on; programs are in DIR/bin. False where it cannot be done.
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
