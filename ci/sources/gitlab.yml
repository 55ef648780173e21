swarmperf:
  # Builds swarmperf once, which takes about ten minutes. Later pipelines have it from the cache.
  image: debian:12
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH # for the job that keeps the history
  interruptible: true
  variables:
    SOURCES: ""
    COMMIT: ""
  cache:
    key: swarmperf-COMMIT
    paths: [swarmperf.tar.xz]
  script:
    - |
      if [ ! -e swarmperf.tar.xz ]; then
        apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
        sources=$(mktemp -d)
        git clone --quiet "$SOURCES" "$sources"
        git -C "$sources" checkout --quiet "$COMMIT"
        "$sources/ci/toolchain"
        "$sources/scripts/package" program
        mv "$sources"/build/tool/packages/swarmperf-*.tar.xz swarmperf.tar.xz
      fi
  artifacts:
    paths: [swarmperf.tar.xz]
    expire_in: 1 day
