# A history for `swarmperf trend` on GitLab: every push to the default branch adds its commit. `swarmperf init` writes these jobs
# after the job `performance`. The results are added to the branch swarmperf-history. For that, allow the job's token to push
# (Settings, CI/CD, Job token permissions), or put an access token with the scope write_repository into the variable
# SWARMPERF_TOKEN. Protect it, and limit it to the environment swarmperf-history, so that no other job gets it.
performance history:
  extends: performance
  stage: .post # No deployment waits for this job, or is skipped because of it.
  # With needs, it doesn't wait for earlier stages, where a deployment may wait for approval. Add what your job `performance` needs.
  needs: [{job: swarmperf, optional: true}]
  allow_failure: true
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  interruptible: false
  resource_group: swarmperf # Two at once would measure the same commits.
  variables:
    RUNNER_SCRIPT_TIMEOUT: 38m # This leaves time to save the commits that are finished.
    SWARMPERF_DB: $CI_PROJECT_DIR/swarmperf.db
    SWARMPERF_CACHE: /tmp/swarmperf-cache-$CI_PROJECT_ID # It has the anchor's build.
  cache:
    - key: swarmperf # Earlier versions of this job kept the database here. Its results are carried over.
      paths: [swarmperf.db]
      policy: pull
    - key: swarmperf-builds
      paths: [.swarmperf-cache/]
      when: always
  script:
    - |
      git config --global --add safe.directory "$(pwd)"
      # GitLab only keeps folders of the project, but a build there would also get the settings of this checkout.
      # The path is spelled out, because a project's variables may point SWARMPERF_CACHE to a folder that isn't this job's.
      cache=/tmp/swarmperf-cache-$CI_PROJECT_ID
      if [ -d .swarmperf-cache ]; then rm -rf "$cache" && mv .swarmperf-cache "$cache"; fi
      git submodule --quiet foreach --recursive 'git fetch --quiet --unshallow 2> /dev/null || true' # for older commits
      # If this fails, some commits are measured again, and nothing is lost.
      git fetch --quiet origin +swarmperf-history:refs/remotes/origin/swarmperf-history || true
      mkdir -p public
      cd "$PROJECT"
      first=$(git rev-list --first-parent --max-count=11 HEAD | tail -n 1)
      swarmperf backfill "$first..HEAD" --keep-builds 3
      swarmperf trend
      swarmperf report --repository "$CI_PROJECT_URL" --out "$CI_PROJECT_DIR/public/index.html"
  after_script:
    - cache=/tmp/swarmperf-cache-$CI_PROJECT_ID
    - if [ -d "$cache" ]; then mv "$cache" "$CI_PROJECT_DIR/.swarmperf-cache"; fi
    - PATH=$(dirname "$(find /tmp/swarmperf -path '*/bin/swarmperf')"):$PATH # This shell is a new one.
    - cd "$PROJECT" && swarmperf export --format history --out "$CI_PROJECT_DIR/swarmperf-results"
  artifacts:
    when: always
    paths: [public/, swarmperf-results/]

# GitLab starts no pipeline that only has jobs in the stage .post. Remove this job if the default branch has others.
performance history start:
  extends: performance
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  allow_failure: true
  variables:
    GIT_STRATEGY: none
  before_script: []
  script: ["true"]

# Only this job may write, and it runs none of the project's code.
save performance history:
  image: debian:12
  stage: .post
  needs: [performance history]
  allow_failure: true
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: always
  inherit:
    default: [tags]
  environment:
    name: swarmperf-history
    action: access
  variables:
    GIT_STRATEGY: none
  script:
    - |
      results=$CI_PROJECT_DIR/swarmperf-results branch=$(mktemp -d) COMMIT=$CI_COMMIT_SHA
      [ -n "$(ls -A "$results" 2> /dev/null)" ] || exit 0
      ADDRESS=$CI_SERVER_PROTOCOL://gitlab-ci-token:${SWARMPERF_TOKEN:-$CI_JOB_TOKEN}@$CI_SERVER_FQDN/$CI_PROJECT_PATH.git
      apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      git init --quiet --initial-branch=swarmperf-history "$branch"
      git -C "$branch" remote add origin "$ADDRESS"
      # The push is never forced, so it fails if the fetch did, or if another job came first.
      for attempt in 1 2 3 4 5; do
        if git -C "$branch" fetch --quiet --depth=1 origin swarmperf-history; then
          git -C "$branch" reset --quiet --mixed FETCH_HEAD
        fi
        git -C "$branch" --work-tree="$results" ls-files -z --others |
          git -C "$branch" --work-tree="$results" update-index --add -z --stdin
        git -C "$branch" -c "user.name=${SWARMPERF_AUTHOR:-swarmperf}" -c "user.email=${SWARMPERF_EMAIL:-swarmperf@invalid}" \
          commit --quiet --allow-empty --message "Add results of $COMMIT"
        if git -C "$branch" push --quiet origin swarmperf-history; then exit 0; fi
        sleep "$attempt"
      done
      echo "The results couldn't be pushed. Allow the job's token to push, or set the variable SWARMPERF_TOKEN."
      exit 1

# This replaces the project's site. It needs GitLab 17.6.
publish performance history:
  image: debian:12
  stage: .post
  needs: [performance history]
  pages: true
  allow_failure: true
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $SWARMPERF_PAGES == "true"
  inherit:
    default: [tags]
  variables:
    GIT_STRATEGY: none
  script: ["true"]
  artifacts:
    paths: [public/]
