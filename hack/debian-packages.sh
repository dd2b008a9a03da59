# shellcheck shell=bash
# Unpacks Debian packages of a given release into a directory of one's own: nothing is installed, and the
# system's package lists are not touched. That needs no root. The scripts beside it source it, after common.sh.

# The archive that this machine's own apt takes Debian from; DEBIAN_MIRROR says which one where apt cannot.
debian_mirror() {
  [ -n "${DEBIAN_MIRROR:-}" ] && { printf '%s\n' "$DEBIAN_MIRROR"; return; }
  local found format='$(REPO_URI) $(RELEASE) $(COMPONENT) $(ORIGIN)/$(LABEL)'
  found=$(apt-get indextargets --format "$format" 'Created-By: Packages' |
    awk '$2 !~ /security/ && $3 == "main" && $4 == "Debian/Debian" && !n++ { print $1 }')
  # Before the first "apt-get update" apt knows addresses, but not yet who is behind them.
  if [ -z "$found" ] && (. /etc/os-release && [ "$ID" = debian ]); then
    found=$(apt-get update --print-uris 2>/dev/null |
      sed -n "s|^'\(.*/\)dists/[^']*/InRelease'.*|\1|p" | awk '!/security/ && !n++')
  fi
  printf '%s\n' "$found"
}

# The archive of Debian's security updates that this machine's own apt knows, or nothing.
debian_security() {
  apt-get indextargets --format '$(REPO_URI) $(RELEASE)' 'Created-By: Packages' | awk '$2 ~ /^[a-z]+-security$/ && !n++ { print $1 }'
}

debian_key() {
  local key
  for key in /usr/share/keyrings/debian-archive-keyring.{gpg,pgp}; do
    [ -e "$key" ] && { echo "$key"; return; }
  done
  return 1
}

# Ubuntu has apt too, but needs DEBIAN_MIRROR and the package debian-archive-keyring.
debian_usable() {
  command -v apt-get >/dev/null && command -v dpkg >/dev/null && debian_key >/dev/null && [ -n "$(debian_mirror)" ]
}

# debian_suite_of PRODUCT:MAJOR.MINOR : prints the Debian release that has this server. False if none has it.
# Only stable releases belong here, because testing and backports replace their versions.
debian_suite_of() {
  case $1 in
    redis:7.0) echo bookworm ;;
    redis:8.0 | valkey:8.1) echo trixie ;;
    *) return 1 ;;
  esac
}

# debian_unpack SUITE DIR PACKAGE... : the packages and all they depend on, without their scripts being run. With DEBIAN_UPDATES=true those of the
# security archive, where apt knows it; and what was unpacked stands in var/lib/dpkg/status.d, where scanners of images look for it.
# False where it cannot be done.
debian_unpack() {
  local suite=$1 dir=$2 mirror key apt
  shift 2
  debian_usable || return 1
  mirror=$(debian_mirror)
  key=$(debian_key)
  mkdir -p "$dir" || return 1
  apt=$(mktemp -d "$dir.apt.XXXXXX") || return 1
  mkdir -p "$apt"/{lists/partial,cache/archives/partial}
  : >"$apt/status"
  echo "deb [signed-by=$key] $mirror $suite main" >"$apt/sources.list"
  if [ "${DEBIAN_UPDATES:-}" = true ]; then
    local security
    security=$(debian_security)
    if [ -n "$security" ]; then
      echo "deb [signed-by=$key] $security $suite-security main" >>"$apt/sources.list"
    else
      say "apt here knows no archive of Debian's security updates: the packages are those of the release"
    fi
  fi
  cat >"$apt/apt.conf" <<C
Dir::State "$apt"; Dir::State::status "$apt/status"; Dir::Cache "$apt/cache";
Dir::Etc::sourcelist "$apt/sources.list"; Dir::Etc::sourceparts "-";
Acquire::Check-Valid-Until "false"; Acquire::Languages "none"; APT::Sandbox::User "root";
C
  if ! APT_CONFIG=$apt/apt.conf apt-get -qq update >&2 ||
    ! APT_CONFIG=$apt/apt.conf apt-get -qq install -y --no-install-recommends --download-only "$@" >&2; then
    rm -rf "$apt" "$dir"
    say "Debian $suite did not give $*"
    return 1
  fi
  local deb
  for deb in "$apt"/cache/archives/*.deb; do
    dpkg -x "$deb" "$dir" || { rm -rf "$apt" "$dir"; return 1; }
    if [ "${DEBIAN_UPDATES:-}" = true ]; then
      mkdir -p "$dir/var/lib/dpkg/status.d"
      { dpkg-deb -f "$deb"; echo "Status: install ok installed"; } >"$dir/var/lib/dpkg/status.d/$(dpkg-deb -f "$deb" Package)"
    fi
  done
  rm -rf "$apt"
}

# debian_wrapper DIR NAME PROGRAM FILE : writes DIR/bin/FILE, which runs a program that is unpacked in DIR/NAME.
# The program runs with its own release's loader and libraries, whatever this machine's are. It replaces the wrapper's process,
# so that signals and process ids mean the program.
debian_wrapper() {
  local root=$1/$2 file=$1/bin/$4 loader libs
  # The link in lib64 is not used: in bookworm it is absolute, and would lead to this machine's loader.
  loader=$(cd "$root" && shopt -s nullglob && set -- {usr/,}lib/*-linux-gnu*/ld-linux*.so.* && echo "$1")
  libs=$(cd "$root" && shopt -s nullglob && printf ':$root/%s' usr/lib/*-linux-gnu* lib/*-linux-gnu*)
  mkdir -p "$1/bin"
  printf '#!/bin/sh\nroot=${0%%/*}/../%s\nexec "$root/%s" --library-path "%s" "$root/usr/bin/%s" "$@"\n' \
    "$2" "$loader" "${libs#:}" "$3" >"$file.part"
  chmod +x "$file.part"
  mv "$file.part" "$file"
}
