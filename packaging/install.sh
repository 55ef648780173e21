#!/bin/sh
# Installs swarmperf @VERSION@ for the current user, without root. The program goes to ~/.local/share/swarmperf, and a link to it
# to ~/.local/bin. Use "sh -s -- FOLDER" instead of "sh" for a prefix other than ~/.local. Set SWARMPERF_FROM to download from
# another address, such as a mirror.
set -eu
from=${SWARMPERF_FROM:-@FROM@}

fail() {
  echo "install.sh: $1" >&2
  exit 1
}

fetch() { # ADDRESS FILE
  if command -v curl > /dev/null; then
    curl -fsSL --retry 3 -o "$2" "$1"
  elif command -v wget > /dev/null; then
    wget -q -O "$2" "$1"
  else
    fail "curl or wget is needed to download $1"
  fi
}

install() {
  prefix=${1:-$HOME/.local}
  machine=$(uname -sm)
  case $machine in
    "Linux x86_64") sum=@SUM_x86_64@ ;;
    "Linux aarch64") sum=@SUM_aarch64@ ;;
    *) sum=none ;;
  esac
  [ "$sum" != none ] || fail "this release has no archive for $machine; on Linux, build it from the sources: scripts/build tool"
  archive=swarmperf-@VERSION@-linux-${machine#* }.tar.xz
  # Alpine has xzcat, but no xz.
  command -v xzcat > /dev/null || fail "xz is needed to unpack the archive; on Debian and Ubuntu it's in the package xz-utils"

  mkdir -p "$prefix/bin" "$prefix/share"
  prefix=$(CDPATH='' cd -- "$prefix" && pwd)
  new=$(mktemp -d "$prefix/share/swarmperf.XXXXXX")
  trap 'rm -rf "$new"' EXIT
  fetch "$from/$archive" "$new/archive" || fail "can't download $from/$archive"
  echo "$sum  $new/archive" | sha256sum -c > /dev/null 2>&1 || fail "$archive has another checksum than the release; nothing was installed"
  xzcat "$new/archive" | tar -xf - -C "$new"
  # Only the archive's own folders are replaced, because scripts/setup keeps its conda environment beside them.
  target=$prefix/share/swarmperf
  for part in "$new"/swarmperf-*/*; do
    [ ! -e "$target/${part##*/}" ] || [ -e "$target/bin/swarmperf" ] ||
      fail "$target/${part##*/} isn't part of an earlier installation; move it, or name another prefix: sh -s -- FOLDER"
  done
  mkdir -p "$target"
  for part in "$new"/swarmperf-*/*; do
    rm -rf "${target:?}/${part##*/}"
    mv "$part" "$target"
  done
  # A relative link would point nowhere if bin is itself a link.
  ln -sf "$prefix/share/swarmperf/bin/swarmperf" "$prefix/bin/swarmperf"

  "$prefix/bin/swarmperf" --version
  case :$PATH: in
    *":$prefix/bin:"*) echo "next: swarmperf ab ./old_bench ./new_bench" ;;
    *) echo "next: export PATH=\"$prefix/bin:\$PATH\"" ;;
  esac
}

install "$@" # the last line, so that nothing runs before all of the script has arrived
