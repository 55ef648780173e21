#!/bin/sh
# Starts the program from wherever it's installed, or prints an error if this machine can't run it.
program=$0
[ ! -L "$program" ] || program=$(readlink -f "$program")
machine=$(uname -sm)
if [ "$machine" != "Linux @CMAKE_SYSTEM_PROCESSOR@" ]; then
  echo "swarmperf: this program is for Linux on @CMAKE_SYSTEM_PROCESSOR@, and this machine is $machine;" \
    "build it from the sources: scripts/build tool" >&2
  exit 126
fi
exec "$(dirname "$program")/../@program_folder@/swarmperf" "$@"
