# A history for `swarmperf trend` on GitLab: every push to the default branch adds its commit, and publishes the report
# with Pages, which replaces the project's site. Include it next to the job `performance` that `swarmperf init` wrote.
pages:
  extends: performance
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  interruptible: false
  resource_group: swarmperf # Two at once would each save a database without the other's commit.
  variables:
    SWARMPERF_DB: $CI_PROJECT_DIR/swarmperf.db
    SWARMPERF_CACHE: $CI_PROJECT_DIR/.swarmperf-cache # It has the anchor's build.
  cache:
    key: swarmperf
    paths: [swarmperf.db, .swarmperf-cache/]
    when: always
  script:
    - |
      git config --global --add safe.directory "$(pwd)"
      mkdir -p public
      cd "$PROJECT"
      first=$(git rev-list --first-parent --max-count=11 HEAD | tail -n 1)
      swarmperf backfill "$first..HEAD"
      swarmperf trend
      swarmperf report --repository "$CI_PROJECT_URL" --out "$CI_PROJECT_DIR/public/index.html"
  artifacts:
    paths: [public/]
