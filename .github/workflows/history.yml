# The runtime's history: ci/history.yml, with scripts/trend as its measurement. scripts/test_trend.py keeps the rest equal.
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
    container: debian:12
    timeout-minutes: 150
    outputs:
      page: page-${{ github.run_attempt }}
    env:
      SWARMPERF_DB: build/trend.db
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # This also fetches the branch with the results.
          submodules: recursive
          persist-credentials: false
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/ccache
          key: compiled-${{ github.run_id }}
          restore-keys: compiled-
      - name: build swarmperf
        run: |
          git config --global --add safe.directory "$PWD"
          ci/toolchain
          scripts/build bench
          echo "$PWD/build/release" >> "$GITHUB_PATH"
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/swarmperf
          key: swarmperf-builds-none # A key that begins a saved one would match it, instead of the newest.
          restore-keys: swarmperf-builds-
      - name: measure the newest change and the points that are missing, and look at the history
        timeout-minutes: 100 # This leaves time to save the commits that are finished.
        run: |
          scripts/trend --keep-builds 3
          # The summary is Markdown, in which indented lines stay text.
          swarmperf trend | sed 's/^/    /' >> "$GITHUB_STEP_SUMMARY"
          mkdir -p "$RUNNER_TEMP/page"
          swarmperf report --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --out "$RUNNER_TEMP/page/index.html"
      - name: write the new results
        if: always()
        run: |
          [ -e "$SWARMPERF_DB" ] || exit 0
          mkdir -p "$RUNNER_TEMP/results"
          swarmperf export --format history --out "$RUNNER_TEMP/results"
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
    if: vars.SWARMPERF_PAGES == 'true' # Turn on Pages first, or this job fails.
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
