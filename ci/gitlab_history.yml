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
    SWARMPERF_CACHE: /tmp/swarmperf-cache-$CI_PROJECT_ID # It has the anchor's build.
  cache:
    key: swarmperf
    paths: [swarmperf.db, .swarmperf-cache/]
    when: always
  script:
    - |
      git config --global --add safe.directory "$(pwd)"
      # GitLab only keeps folders of the project, but a build there would also get the settings of this checkout.
      if [ -d .swarmperf-cache ]; then rm -rf "$SWARMPERF_CACHE" && mv .swarmperf-cache "$SWARMPERF_CACHE"; fi
      git submodule --quiet foreach --recursive 'git fetch --quiet --unshallow 2> /dev/null || true' # for older commits
      mkdir -p public
      cd "$PROJECT"
      first=$(git rev-list --first-parent --max-count=11 HEAD | tail -n 1)
      swarmperf backfill "$first..HEAD"
      swarmperf trend
      swarmperf report --repository "$CI_PROJECT_URL" --out "$CI_PROJECT_DIR/public/index.html"
  after_script:
    - if [ -d "$SWARMPERF_CACHE" ]; then mv "$SWARMPERF_CACHE" "$CI_PROJECT_DIR/.swarmperf-cache"; fi
  artifacts:
    paths: [public/]
