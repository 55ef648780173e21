#!/bin/sh
# `npx swarmperf`: starts the program, which is a separate package (npm.mjs). npm, pnpm and yarn install that next to this one, or
# in a parent folder.
machine=$(uname -sm)
if [ "$machine" != "Linux x86_64" ]; then
  echo "swarmperf: the command is for Linux on x86_64, and this machine is $machine; the rest of the package works here" >&2
  exit 126
fi
folder=$(dirname "$(readlink -f "$0")")
while [ "$folder" != / ]; do
  folder=$(dirname "$folder")
  program=$folder/node_modules/@swarmperf/linux-x64/bin/swarmperf
  if [ -x "$program" ]; then exec "$program" "$@"; fi
done
echo "swarmperf: the command's program is not installed. npm leaves it out without a network, and with --omit=optional. To add it:" \
  "npm install --save-dev @swarmperf/linux-x64, or the file swarmperf-linux-x64-*.tgz of the same release" >&2
exit 127
