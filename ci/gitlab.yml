# The performance gate of a project's merge requests on GitLab. `swarmperf init --ci gitlab` writes this file, and fills in
# the values that are empty here. docs/ci.md explains it.
performance:
  image: debian:12
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  interruptible: true
  timeout: 45 minutes
  variables:
    GIT_DEPTH: "0" # base is built from the history
    GIT_SUBMODULE_STRATEGY: recursive
    PROJECT: .
    ARCHIVE: ""
    SHA256: ""
  before_script:
    - apt-get update && apt-get install --yes --no-install-recommends ca-certificates curl git xz-utils g++ cmake ninja-build lld
    - |
      curl --fail --silent --show-error --location --retry 3 --output /tmp/swarmperf.tar.xz "$ARCHIVE"
      echo "$SHA256  /tmp/swarmperf.tar.xz" | sha256sum --check
      mkdir -p /tmp/swarmperf && tar --extract --file /tmp/swarmperf.tar.xz --directory /tmp/swarmperf
      PATH=$(dirname "$(find /tmp/swarmperf -path '*/bin/swarmperf')"):$PATH
  script:
    - |
      git config --global --add safe.directory "$(pwd)"
      # With another GIT_DEPTH the history is missing.
      [ "$(git rev-parse --is-shallow-repository)" = false ] || git fetch --quiet --unshallow origin "$(git rev-parse HEAD)"
      # Commits, not the branch: the pipeline of a fork has the fork for its origin, whose main may be old. The first is
      # there if the pipeline merged the request with its target.
      base=$(git merge-base "${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}" HEAD)
      # The checkout only has the submodules of the new version.
      if git diff --raw --no-relative "$base" HEAD | grep '^:160000' > /dev/null; then
        old=$(mktemp -d)
        git worktree add --quiet --detach "$old" "$base" || true
        git -C "$old" submodule update --init --recursive || true
      fi
      cd "$PROJECT"
      mkdir -p performance
      rm -f performance/comment.md performance/junit.xml performance/result.json # left by an earlier run
      status=0
      swarmperf gate --base "$base" --head HEAD --json --markdown performance/comment.md \
        --junit performance/junit.xml > performance/result.json || status=$?
      cat performance/comment.md || true # a gate that was killed leaves none
      exit "$status"
  artifacts:
    when: always
    paths: [performance/]
    reports:
      junit: performance/junit.xml
