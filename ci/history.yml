# A history for `swarmperf trend`: every push to the default branch adds its commit. Copy to
# .github/workflows/performance_history.yml, with ARCHIVE and SHA256 of your performance.yml.
# The database and the builds, among them the anchor's, are kept in the cache
# of the default branch, which pull requests can read and not write.
name: performance history
on: push
permissions:
  contents: read
concurrency:
  # Two at once would each save a database without the other's commit. GitHub lets one run wait and cancels those before
  # it; what they would have measured, the next one does. Pushes to other branches must not cancel any.
  group: performance-history-${{ github.ref }}
jobs:
  history:
    if: github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      SWARMPERF_DB: ${{ github.workspace }}/swarmperf.db
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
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
      - uses: actions/cache/restore@v5
        with:
          path: |
            swarmperf.db
            ~/.cache/swarmperf
          key: swarmperf-${{ github.run_id }}
          restore-keys: swarmperf- # the newest
      - name: measure this commit and those that were skipped, and look at the history
        run: |
          git submodule --quiet foreach --recursive 'git fetch --quiet --unshallow 2> /dev/null || true' # for older commits
          first=$(git rev-list --first-parent --max-count=11 HEAD | tail -n 1)
          swarmperf backfill "$first..HEAD"
          swarmperf trend | tee -a "$GITHUB_STEP_SUMMARY"
          mkdir -p "$RUNNER_TEMP/page"
          swarmperf report --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --out "$RUNNER_TEMP/page/index.html"
      - uses: actions/upload-pages-artifact@v4
        with:
          path: ${{ runner.temp }}/page
          retention-days: 30
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: |
            swarmperf.db
            ~/.cache/swarmperf
          key: swarmperf-${{ github.run_id }}-${{ github.run_attempt }}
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
      - uses: actions/deploy-pages@v4
