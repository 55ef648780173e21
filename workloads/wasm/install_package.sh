#!/usr/bin/env bash
# Packs the npm package, and installs it next to the benchmarks in a WebAssembly build folder. CMakeLists.txt calls this.
#   workloads/wasm/install_package.sh BUILD
set -euo pipefail
build=$(realpath "$1")
cd "$(dirname "$0")/../.."
scripts/setup npm  # A gate builds in new checkouts, which have no esbuild yet.

scratch=$(mktemp --directory)
trap 'rm -rf "$scratch"' EXIT
SWARMPERF_SOURCE_MAPS=$scratch node packaging/npm.mjs "$build/modules" "$scratch/swarmperf" > /dev/null

mkdir -p "$build/benchmarks"
cd "$build/benchmarks"
rm -rf node_modules
echo '{"private": true, "type": "module", "imports": {"#swarmperf": "swarmperf", "#swarmperf/models": "swarmperf/models"}}' > package.json
options=(--offline --no-audit --no-fund --loglevel error --cache "$scratch/cache")
archive=$(cd "$scratch" && npm pack "${options[@]}" ./swarmperf)
npm install "${options[@]}" --no-save --no-package-lock "$scratch/$archive" > /dev/null
# The maps let a profile name the lines of our sources. The lock file names the temporary folder, so it would differ in every build.
mv "$scratch"/*.map node_modules/swarmperf
rm -f node_modules/.package-lock.json
# The repository's package.json uses this link, because Node allows no import to name node_modules.
ln --symbolic --force --no-dereference benchmarks/node_modules/swarmperf "$build/package"
touch node_modules/.installed
