#!/usr/bin/env bash
# Makes what an image needs below the application, without a registry: a Java run time that is linked to what is used, and a C library.
# The C library is Debian's. Where Debian's packages cannot be used, it is this machine's own.
#   rootfs.sh DIR            made anew unless it is there already
#   IMAGE_JDK     a JDK with jlink (default: the newest long-term release of this machine, else the one on the PATH)
#   IMAGE_SUITE   Debian's release (default trixie)
# The image is of this machine's architecture; run it on each one for more.
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")
. "$here/common.sh"
. "$here/debian-packages.sh"
otherwise="or set IMAGE_BASE to a base image as a tar, or build with src/main/docker/Dockerfile"
[ "$(uname -s)" = Linux ] || die "a base image can only be made on Linux: use the development container, $otherwise"
out=$(realpath -m "${1:?rootfs.sh DIR}")
[ -x "$out/opt/java/bin/java" ] && { say "rootfs: $out (already there)"; exit; }

release_of() { sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null; }
on_path=$(realpath -m "$(type -P jlink || echo /)/../..")
newest() {
  local dir
  for dir in "$on_path" "${JAVA_HOME:-}" /usr/lib/jvm/*; do
    [ -x "$dir/bin/jlink" ] || continue
    case $(release_of "$dir") in 25 | 29) printf '%s %s\n' "$(release_of "$dir")" "$dir" ;; esac
  done | sort -n | tail -1 | cut -d' ' -f2-
}
jdk=${IMAGE_JDK:-$(newest)}
jdk=${jdk:-$on_path}
[ -x "$jdk/bin/jlink" ] || die "no JDK with jlink: set IMAGE_JDK to one, $otherwise"
[ "$(release_of "$jdk")" -ge 25 ] || die "$jdk is older than Java 25: set IMAGE_JDK to a newer JDK, $otherwise"

link_java() {
  local strip=--strip-debug modules
  # jlink strips native code with objcopy, which a machine without a compiler lacks.
  command -v objcopy >/dev/null || strip=--strip-java-debug-attributes
  modules=java.base,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.security.sasl,java.sql,java.xml
  modules+=,java.instrument,jdk.crypto.ec,jdk.unsupported,jdk.management,jdk.zipfs
  "$jdk/bin/jlink" --output "$out.part/opt/java" "$strip" --no-man-pages --no-header-files --compress zip-6 \
    --add-modules "$modules" ||
    die "the jlink of $jdk failed: install that JDK's jmods package, or set IMAGE_JDK to another JDK, $otherwise"
}

# Prints the files of this machine that the linked Java loads, with the loader.
needed_libraries() {
  local java=$out.part/opt/java
  LD_LIBRARY_PATH=$java/lib:$java/lib/server ldd "$java/bin/java" "$java"/lib/*.so "$java"/lib/server/*.so |
    sed -n 's|^\t\(.* => \)\?\(/.*\) (0x.*|\2|p' | grep -vF "$java/" | sort -u
}

# Image layers here have no symbolic links: the loader is put where programs name it, the libraries where it looks for them.
libraries_of_debian() {
  local packages=(libc6 zlib1g base-files) file at
  # A distribution's JDK loads the C++ library; other builds contain it.
  [[ $(needed_libraries) != *libstdc++* ]] || packages+=(libstdc++6)
  DEBIAN_UPDATES=true debian_unpack "$IMAGE_SUITE" "$out.debian" "${packages[@]}" ||
    die "Debian's C library could not be had: check apt's sources or DEBIAN_MIRROR, $otherwise"
  mkdir -p "$out.part/var/lib/dpkg"
  cp -r "$out.debian/var/lib/dpkg/status.d" "$out.part/var/lib/dpkg/"
  # of base-files only the next file is taken, and nothing of what it depends on
  rm -f "$out.part/var/lib/dpkg/status.d/mawk"
  cp -L "$out.debian/usr/lib/os-release" "$out.part/etc/os-release"
  for file in "$out.debian"/{usr/,}lib/*-linux-gnu*/*.so*; do
    at=$out.part/usr/lib/$(basename "$(dirname "$file")")
    mkdir -p "$at"
    cp -L "$file" "$at/"
  done
  for file in "$out.debian"/{usr/,}lib64/ld-linux-*.so.* "$out.debian"/{usr/,}lib/ld-linux-*.so.*; do
    at=$out.part/$(basename "$(dirname "$file")")
    mkdir -p "$at"
    cp -L "$file" "$at/"
  done
}

libraries_of_this_machine() {
  local files libc file
  mapfile -t files < <(needed_libraries)
  libc=$(printf '%s\n' "${files[@]}" | grep '/libc\.so\.6$') || die "this machine has no glibc: use the development container, $otherwise"
  # glibc before 2.34 loads these when it resolves a name, so ldd does not list them.
  for file in "${files[@]}" "${libc%/*}"/lib{nss_dns,nss_files,resolv}.so.[2]; do
    [[ $file == /lib* || $file == /usr/* ]] || die "$jdk loads $file, which is no library of the system: set IMAGE_JDK, $otherwise"
    mkdir -p "$out.part${file%/*}"
    cp -L "$file" "$out.part$file"
  done
  cp -L /etc/os-release "$out.part/etc/os-release"
}

shopt -s nullglob
rm -rf "$out.part" "$out.debian"*
mkdir -p "$out.part"/{opt,etc,tmp,usr}
link_java
if debian_usable; then
  say "rootfs: Java $(release_of "$jdk") of $jdk, Debian ${IMAGE_SUITE:=trixie}"
  libraries_of_debian
else
  say "rootfs: Java $(release_of "$jdk") of $jdk, and this machine's C library, since Debian's packages cannot be used here"
  say "rootfs: scanners of images find no list of packages in it; src/main/docker/Dockerfile gives an image that has one"
  libraries_of_this_machine
fi
echo 'nonroot:x:65532:65532:nonroot:/:/sbin/nologin' >"$out.part/etc/passwd"
echo 'nonroot:x:65532:' >"$out.part/etc/group"
echo 'hosts: files dns' >"$out.part/etc/nsswitch.conf"
rm -rf "$out.debian" "$out"
mv "$out.part" "$out"
du -sh "$out" >&2
