# The performance gate of merge requests on several machines at once. The job that `swarmperf init` wrote has the image, the
# installation and the variables: rename it from `performance` to `.performance`, which GitLab doesn't run by itself. Then
# include this file or copy it, in any order. docs/team.md explains it.

# This job never runs. It keeps the name that ci/gitlab_history.yml extends.
performance:
  extends: .performance
  rules:
    - when: never

performance part:
  extends: .performance
  parallel: 5
  script:
    - |
      cd "$PROJECT" && mkdir -p performance
      swarmperf gate --ci performance --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --db "performance/part-$CI_NODE_INDEX.db"
  artifacts:
    when: always
    paths: [performance/]

performance verdict:
  extends: .performance
  stage: .post
  needs:
    - job: swarmperf # It only exists if swarmperf is built from its sources.
      optional: true
    - job: performance part
  # Also if a part failed: its benchmarks are missing then.
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      when: always
  script:
    - |
      cd "$PROJECT" && mkdir -p performance
      find performance -name 'part-*.db' -print0 | xargs -0 -I PART swarmperf db merge PART --db joined.db
      swarmperf gate --ci performance --join --db joined.db
  artifacts:
    when: always
    paths: [performance/]
    reports:
      junit: performance/junit.xml
