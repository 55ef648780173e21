#!/usr/bin/env bash
# Installs each package of a release on a clean Debian or Ubuntu, as root, and uses it to compare two small scripts, one of which
# does twice the work. Prints the seconds from the package to the verdict. The exit code is 1 if any package fails.
# `gate` compares two commits of a C++ project with the archive, which also tests reading and patching this processor's code.
#   packaging/first_verdict.sh FOLDER [archive|script|deb|pip|npm|dev|gate ...]      default: all
set -euo pipefail
packages=$(readlink -f "${1:?which folder has the packages?}")
sources=$(readlink -f "$(dirname "$0")")
shift
kinds=("$@")
(($#)) || kinds=(archive script deb pip npm dev gate)
processor=$(uname -m)
debian_processor=$(dpkg --print-architecture)
node_processor=${debian_processor/amd64/x64}
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
export DEBIAN_FRONTEND=noninteractive HOME=$place SWARMPERF_DB=$place/results.db
for name in old:100000 new:200000; do
  echo "i=0; while [ \$i -lt ${name#*:} ]; do i=\$((i + 1)); done" > "$place/${name%:*}.sh"
done

needs() { # Installs the tools that a user of this kind of package already has.
  { apt-get update && apt-get install --yes --no-install-recommends "$@"; } > "$place/log" 2>&1
}

slower() { # PROGRAM...
  "$@" ab 'sh old.sh' 'sh new.sh' --kind command | tee "$place/said"
  grep --quiet slower "$place/said"
}

try() { # KIND
  case $1 in
    archive)
      tar -xf "$packages"/swarmperf-*-"$processor".tar.xz
      slower swarmperf-*/bin/swarmperf
      ;;
    script)
      SWARMPERF_FROM=file://$packages sh "$packages/install.sh"
      slower "$HOME/.local/bin/swarmperf"
      ;;
    deb)
      apt-get install --yes "$packages"/swarmperf_*_"$debian_processor".deb
      slower swarmperf
      ;;
    pip)
      python3 -m venv venv
      venv/bin/pip install --no-index "$packages"/*_"$processor".whl
      slower venv/bin/swarmperf
      ;;
    npm)
      npm install --no-audit --no-fund "$packages"/swarmperf-[0-9]*.tgz "$packages"/swarmperf-linux-"$node_processor"-*.tgz
      slower npx swarmperf
      ;;
    dev)
      apt-get install --yes "$packages"/libswarmperf-dev_*_"$debian_processor".deb
      "$sources/../ci/toolchain" "$PWD/tools"
      PATH=$PWD/tools/bin:$PATH
      cmake -S "$sources/fixture/consumer" -B build -DWAY=package -DCOMPONENTS=bench
      cmake --build build
      build/use_bench --benchmark_list_tests | grep consumer/sum
      ;;
    gate)
      tar -xf "$packages"/swarmperf-*-"$processor".tar.xz
      "$sources/first_gate.sh" "$PWD"/swarmperf-*/bin/swarmperf
      ;;
  esac
}

declare -A before=([archive]=xz-utils [script]="ca-certificates curl xz-utils" [deb]="" [pip]=python3-venv [npm]="nodejs npm"
  [dev]=make [gate]="xz-utils cmake g++ git libbenchmark-dev lld ninja-build")
if command -v npm > /dev/null; then before[npm]=; fi  # Node's own package conflicts with Debian's npm.
status=0
for kind in "${kinds[@]}"; do
  if [[ $kind == dev ]] && dpkg --compare-versions "$(getconf GNU_LIBC_VERSION | cut -d ' ' -f 2)" lt 2.36; then
    echo "dev: left out, because it needs glibc 2.36"
    continue
  fi
  # shellcheck disable=SC2086 # word splitting is intended
  [[ ! ${before[$kind]} ]] || needs ${before[$kind]} || {
    echo "$kind: cannot install ${before[$kind]}"
    tail -n 20 "$place/log"
    exit 1
  }
  begin=$SECONDS
  mkdir "$place/$kind"
  cp "$place"/*.sh "$place/$kind"
  # This runs in a background subshell, because bash ignores set -e inside a condition.
  (set -e && cd "$place/$kind" && try "$kind") > "$place/log" 2>&1 &
  if wait $!; then
    echo "$kind: right, after $((SECONDS - begin)) s"
  else
    echo "$kind: WRONG"
    tail -n 20 "$place/log"
    status=1
  fi
done
exit $status
