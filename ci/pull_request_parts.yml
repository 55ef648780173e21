# The performance gate of pull requests on several machines at once: each measures a part, and the job `gate` judges all of them.
# Copy to .github/workflows/performance.yml in place of the one that `swarmperf init` wrote, with its ARCHIVE and SHA256. As many
# machines measure as `part` has numbers. docs/team.md explains it.
# The parts travel as artefacts: code of a pull request must not see the password of a database.
name: performance
on: [pull_request, merge_group]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.ref }}
  cancel-in-progress: true
env:
  ARCHIVE: ""
  SHA256: ""
jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # base is built from the history
          submodules: recursive
          persist-credentials: false
      - name: fetch the files in Git LFS
        env:
          TARGET: ${{ github.event.merge_group.base_sha || format('origin/{0}', github.base_ref) }}
          TOKEN: ${{ github.token }} # only this step has it, before any code of the project runs
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          git grep --quiet filter=lfs -- ':/*.gitattributes' || exit 0
          header="AUTHORIZATION: basic $(printf x-access-token:%s "$TOKEN" | base64 --wrap=0)"
          git -c "http.$GITHUB_SERVER_URL/.extraheader=$header" lfs fetch origin HEAD "$(git merge-base "$TARGET" HEAD)"
      - name: install swarmperf
        run: |
          curl --fail --silent --show-error --location --retry 3 --output "$RUNNER_TEMP/swarmperf.tar.xz" "$ARCHIVE"
          echo "$SHA256  $RUNNER_TEMP/swarmperf.tar.xz" | sha256sum --check
          mkdir -p "$RUNNER_TEMP/swarmperf"
          tar --extract --file "$RUNNER_TEMP/swarmperf.tar.xz" --directory "$RUNNER_TEMP/swarmperf"
          dirname "$(find "$RUNNER_TEMP/swarmperf" -path '*/bin/swarmperf')" >> "$GITHUB_PATH"
      - name: install what the build needs
        run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends g++ cmake ninja-build lld
      - name: measure
        env:
          PART: ${{ matrix.part }}/${{ strategy.job-total }}
          SWARMPERF_DB: ${{ github.workspace }}/swarmperf.db
        run: swarmperf gate --ci performance --shard "$PART"
      - uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.part }}
          path: swarmperf.db
  gate:
    needs: part
    if: ${{ !cancelled() }} # what a part did not report is missing
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: install swarmperf
        run: |
          curl --fail --silent --show-error --location --retry 3 --output "$RUNNER_TEMP/swarmperf.tar.xz" "$ARCHIVE"
          echo "$SHA256  $RUNNER_TEMP/swarmperf.tar.xz" | sha256sum --check
          mkdir -p "$RUNNER_TEMP/swarmperf"
          tar --extract --file "$RUNNER_TEMP/swarmperf.tar.xz" --directory "$RUNNER_TEMP/swarmperf"
          dirname "$(find "$RUNNER_TEMP/swarmperf" -path '*/bin/swarmperf')" >> "$GITHUB_PATH"
      - uses: actions/download-artifact@v7
        with:
          pattern: part-*
          path: parts
      - name: gate
        run: |
          mkdir -p parts
          # A single artefact gets no folder of its own. If there's none, the gate says so in its comment.
          find parts -name swarmperf.db -print0 | xargs -0 -I PART swarmperf db merge PART --db swarmperf.db
          swarmperf gate --ci performance --join --db swarmperf.db
      - uses: actions/upload-artifact@v7
        if: always()
        continue-on-error: true # The summary has the verdict, too.
        with:
          name: performance
          path: performance/
          if-no-files-found: ignore
