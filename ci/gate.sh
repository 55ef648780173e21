#!/bin/sh
# Runs `swarmperf gate --ci FOLDER`, and prints the comment. It ends with the gate's exit code, with 127 if swarmperf isn't installed,
# or with 137 if it was killed.
#   ci/gate.sh [BASE [FOLDER]]      default: the target branch that the CI names; performance
set -u
folder=${2:-performance}
for name in comment.md result.json report.html; do rm -f "$folder/$name"; done # left by an earlier run
swarmperf gate --ci "$folder" ${1:+"--base=$1"} >&2
status=$?
[ -n "${GITHUB_STEP_SUMMARY:-}" ] || cat "$folder/comment.md"
exit "$status"
