#!/usr/bin/env bash
# Makes a small repository, commits a slowdown to it, and runs the gate, which has to fail. scripts/try shows this.
#   packaging/samples/show_gate.sh PROGRAM      the absolute path of swarmperf
set -euo pipefail
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/words"
cp "$(dirname "$0")/words.cpp" "$scratch/words"
cd "$scratch/words"
cat > bench.toml << 'EOF'
schema = 1

[build]
commands = ["c++ -O2 -g1 -falign-functions=64 words.cpp -o words"]

[[suite]]
name = "words"
kind = "command"
command = "./words"
EOF
# Your settings might sign commits, or run hooks.
export GIT_CONFIG_GLOBAL=/dev/null SWARMPERF_DB=$scratch/try.db SWARMPERF_CACHE=$scratch/cache
commit() { git add . && git -c user.name=sample -c user.email=sample@example.org commit --quiet --message "$1"; }
git -c init.defaultBranch=main init --quiet
commit "Hash words"
git checkout --quiet -b ignore-case
sed -i '/^std::uint64_t hash_word/a\  for (char\& letter : word) letter = char(std::tolower(letter));' words.cpp
commit "Ignore case"

echo "$ swarmperf gate --base main --all --layout as-built"
status=0
"$1" gate --base main --all --layout as-built || status=$?
if [[ $status != 1 ]]; then
  echo "the sample's slowdown wasn't found (exit $status); see what disturbs this machine: $1 doctor" >&2
  exit 1
fi
