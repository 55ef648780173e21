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
    - cd "$PROJECT" && swarmperf gate --ci performance
  artifacts:
    when: always
    paths: [performance/]
    reports:
      junit: performance/junit.xml
