# A history for `swarmperf trend`: every push to the default branch adds its commit. `swarmperf init` writes this file
# to .github/workflows/performance_history.yml, and fills in the values that are empty here.
# The results are added to the branch swarmperf-history, where `swarmperf trend` finds them after a `git fetch`.
# The builds are kept in a cache, which pull requests read. If rules protect all branches, exempt that one: docs/trend.md.
name: performance history
on: push
permissions:
  contents: read
defaults:
  run:
    shell: bash # This also sets pipefail.
concurrency:
  # Two at once would measure the same commits. GitHub lets one run wait and cancels those before it; what they would have
  # measured, the next one does. Pushes to other branches must not cancel any.
  group: performance-history-${{ github.ref }}
jobs:
  history:
    if: github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
        working-directory: .
    outputs:
      page: page-${{ github.run_attempt }}
    env:
      SWARMPERF_DB: ${{ github.workspace }}/swarmperf.db
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # This also fetches the branch with the results.
          submodules: recursive
          persist-credentials: false
      - name: fetch the files in Git LFS
        env:
          TOKEN: ${{ github.token }} # only this step has it, before any code of the project runs
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git grep --quiet filter=lfs -- ':/*.gitattributes' || exit 0
          header="AUTHORIZATION: basic $(printf x-access-token:%s "$TOKEN" | base64 --wrap=0)"
          git rev-list --first-parent --max-count=11 HEAD | xargs git -c "http.$GITHUB_SERVER_URL/.extraheader=$header" lfs fetch origin
      - name: install swarmperf
        env:
          ARCHIVE: ""
          SHA256: ""
        run: |
          curl --fail --silent --show-error --location --retry 3 --output "$RUNNER_TEMP/swarmperf.tar.xz" "$ARCHIVE"
          echo "$SHA256  $RUNNER_TEMP/swarmperf.tar.xz" | sha256sum --check
          mkdir -p "$RUNNER_TEMP/swarmperf"
          tar --extract --file "$RUNNER_TEMP/swarmperf.tar.xz" --directory "$RUNNER_TEMP/swarmperf"
          dirname "$(find "$RUNNER_TEMP/swarmperf" -path '*/bin/swarmperf')" >> "$GITHUB_PATH"
      - name: install what the build needs
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends g++ cmake ninja-build lld
      - name: compile with ccache
        run: |
          sudo apt-get install --yes --no-install-recommends ccache
          echo /usr/lib/ccache >> "$GITHUB_PATH"
          # An object that was compiled with -march=native only fits the same kind of processor.
          processor=$(grep --max-count=1 --extended-regexp '^(flags|Features)' /proc/cpuinfo | sha256sum | head -c 16)
          printf '%s\n' "CCACHE_DIR=$HOME/.cache/swarmperf/ccache" CCACHE_MAXSIZE=1G "CCACHE_NAMESPACE=$processor" >> "$GITHUB_ENV"
      - id: branch # Earlier versions of this job kept the database in a cache. It's read until its results are in the branch.
        run: git cat-file -e origin/swarmperf-history:carried-over || echo 'lacks_cache=true' >> "$GITHUB_OUTPUT"
      - uses: actions/cache/restore@v5
        id: database
        if: steps.branch.outputs.lacks_cache
        with:
          path: |
            swarmperf.db
            ~/.cache/swarmperf
          key: swarmperf-none
          restore-keys: swarmperf-
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/swarmperf
          key: swarmperf-builds-none # A key that begins a saved one would match it, instead of the newest.
          restore-keys: swarmperf-builds-
      - name: measure this commit and those that were skipped, and look at the history
        timeout-minutes: 50 # This leaves time to save the commits that are finished.
        run: |
          git submodule --quiet foreach --recursive 'git fetch --quiet --unshallow 2> /dev/null || true' # for older commits
          first=$(git rev-list --first-parent --max-count=11 HEAD | tail -n 1)
          swarmperf backfill "$first..HEAD" --keep-builds 3
          # The summary is Markdown, in which indented lines stay text.
          swarmperf trend | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
          mkdir -p "$RUNNER_TEMP/page"
          swarmperf report --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --out "$RUNNER_TEMP/page/index.html"
      - name: write the new results
        if: always()
        env:
          CARRIED_OVER: ${{ steps.database.outputs.cache-matched-key }}
        run: |
          [ -e "$SWARMPERF_DB" ] || exit 0
          mkdir -p "$RUNNER_TEMP/results"
          swarmperf export --format history --out "$RUNNER_TEMP/results"
          [ -z "$CARRIED_OVER" ] || echo "$CARRIED_OVER" > "$RUNNER_TEMP/results/carried-over"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: results-${{ strategy.job-index }}-${{ github.run_attempt }}
          path: ${{ runner.temp }}/results
          if-no-files-found: ignore
      - uses: actions/upload-pages-artifact@v5
        if: strategy.job-index == 0
        with:
          name: page-${{ github.run_attempt }}
          path: ${{ runner.temp }}/page
          retention-days: 30
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ~/.cache/swarmperf
          key: swarmperf-builds-${{ github.run_id }}-${{ github.run_attempt }}-${{ strategy.job-index }}
  # Only this job may write, and it runs none of the project's code.
  save:
    needs: history
    if: always() && needs.history.result != 'skipped'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: results-*
          merge-multiple: true
          path: ${{ runner.temp }}/results
      - name: add the results to the branch
        env:
          ADDRESS: ${{ github.server_url }}/${{ github.repository }}
          COMMIT: ${{ github.sha }}
          SWARMPERF_AUTHOR: ${{ vars.SWARMPERF_AUTHOR }}
          SWARMPERF_EMAIL: ${{ vars.SWARMPERF_EMAIL }}
          TOKEN: ${{ github.token }}
        run: |
          results=$RUNNER_TEMP/results branch=$(mktemp -d)
          [ -n "$(ls -A "$results" 2> /dev/null)" ] || exit 0
          export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0="http.$GITHUB_SERVER_URL/.extraheader"
          GIT_CONFIG_VALUE_0="AUTHORIZATION: basic $(printf x-access-token:%s "$TOKEN" | base64 --wrap=0)"
          export GIT_CONFIG_VALUE_0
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
          exit 1
  publish:
    if: vars.SWARMPERF_PAGES == 'true' # This replaces the repository's site.
    needs: history
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v5
        with:
          artifact_name: ${{ needs.history.outputs.page }}
