#!/bin/sh
# Runs the self-check of the clock with the C libraries of other systems:
#     other_libraries.sh build/release/swarmperf-clock.so FOLDER...
# Each folder contains such a system, for example the sysroot of conda-forge's package sysroot_linux-64=2.28, or the
# output of `debootstrap bullseye FOLDER`. Exits with 1 if a check fails.
set -u
clock=$(realpath "$1")
shift
report=$(mktemp)
trap 'rm -f "$report"' EXIT
status=0
for root; do
  root=$(realpath "$root")
  libraries=$root/lib64:$root/lib/$(uname -m)-linux-gnu
  loader=$(find "$root/lib64/" "$root/lib/" -name 'ld-*.so*' -type f | head -n 1)
  name=$("$loader" --library-path "$libraries" "$root/usr/bin/getconf" GNU_LIBC_VERSION)
  : > "$report"
  timeout 10 env SWARMPERF_CLOCK_CHECK="$report" LD_PRELOAD="$clock:libdl.so.2:libpthread.so.0:librt.so.1" \
    "$loader" --library-path "$libraries" "$root/usr/bin/getconf" GNU_LIBC_VERSION > /dev/null
  if [ -s "$report" ]; then
    echo "$name: programs can wait by the clock"
  else
    echo "$name: FAILED"
    status=1
  fi
done
exit $status
