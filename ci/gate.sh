#!/bin/sh
# The gate of a change, for any CI: measures the checked-out commit against the commit where it left the branch that it is
# to be merged into. Leaves comment.md, report.html and result.json in a folder, and ends with the gate's exit code,
# with 127 if swarmperf isn't installed, or with 137 if it was killed.
#   ci/gate.sh [BASE [FOLDER]]      default: the target branch that GitHub, GitLab, Jenkins, Azure or Bitbucket name; performance
# On GitHub it also writes the summary of the job, annotations, and files for the tools that read SARIF and JUnit.
set -eu
target=${CI_MERGE_REQUEST_TARGET_BRANCH_NAME:-${CHANGE_TARGET:-${SYSTEM_PULLREQUEST_TARGETBRANCH:-${BITBUCKET_PR_DESTINATION_BRANCH:-${GITHUB_BASE_REF:-}}}}}
# GitLab names the commit, too. In the pipeline of a fork, origin is the fork, whose main may be old.
commit=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-}}
base=${1:-${commit:-${target:+origin/${target#refs/heads/}}}}
folder=${2:-performance}

mkdir -p "$folder"
rm -f "$folder/comment.md" "$folder/result.json" "$folder/report.html" # left by an earlier run
if [ -z "$base" ]; then
  echo "gate.sh: which branch to compare with? give it: ci/gate.sh origin/main" >&2
  exit 2
fi
is_here() { git rev-parse --quiet --verify --end-of-options "$1^{commit}" > /dev/null; }

# A CI often clones one commit of one branch. The commit is named, because its branch may be none of origin's.
whole=
[ "$(git rev-parse --is-shallow-repository)" = false ] || whole=--unshallow
case $base in
  origin/*)
    if [ -n "$whole" ] || ! is_here "$base"; then
      git fetch --quiet $whole origin "+refs/heads/${base#origin/}:refs/remotes/$base" "$(git rev-parse HEAD)" || true
    fi
    ;;
  *) [ -z "$whole" ] || git fetch --quiet $whole origin "$(git rev-parse HEAD)" || true ;;
esac
if ! is_here "$base"; then
  echo "gate.sh: '$base' is no commit here, and origin has no such branch; fetch it first" >&2
  exit 2
fi
# What the target got since is no work of this change.
base=$(git merge-base "$base" HEAD || git rev-parse --verify --end-of-options "$base^{commit}")

# The checkout only has the submodules of the new version.
if git diff --raw --no-relative "$base" HEAD | grep '^:160000' > /dev/null; then
  old=$(mktemp -d)
  { git worktree add --quiet --detach "$old" "$base" && git -C "$old" submodule update --init --recursive; } || true
fi

set --
said=$folder/comment.md
if [ -n "${GITHUB_STEP_SUMMARY:-}" ]; then
  said=$folder/annotations.txt # GitHub reads them from the log
  rm -f "$said" "$folder/junit.xml" "$folder/result.sarif"
  set -- --annotations "$said" --junit "$folder/junit.xml" --sarif "$folder/result.sarif" --summary "$GITHUB_STEP_SUMMARY"
fi
status=0
swarmperf gate --base "$base" --head HEAD --json --markdown "$folder/comment.md" "$@" > "$folder/result.json" || status=$?
cat "$said" || true # a gate that was killed leaves none
swarmperf report --out "$folder/report.html" > /dev/null || true
exit "$status"
