# The performance gate of a project's pull requests. `swarmperf init` writes this file to .github/workflows, and fills in
# the values that are empty here. docs/ci.md explains it.
# It builds and runs the code of the pull request, so it has a read-only token and no secrets: a fork's pull request gets
# the summary, the annotations and the artefact. The comment is written by performance_comment.yml, which runs none of that code.
name: performance
on: [pull_request, merge_group]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.ref }}
  cancel-in-progress: true
jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
        working-directory: .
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
      - name: restore the builds of the default branch # Only performance_history.yml saves them.
        uses: actions/cache/restore@v5
        with:
          path: ~/.cache/swarmperf
          key: swarmperf-builds-none # A key that begins a saved one would match it, instead of the newest.
          restore-keys: swarmperf-builds-
      - name: gate
        timeout-minutes: 45 # This leaves time to upload its comment.
        run: swarmperf gate --ci performance
      - uses: actions/upload-artifact@v7
        if: always()
        continue-on-error: true # GitHub Enterprise Server refuses this version, and the summary has the verdict, too.
        with:
          name: performance
          path: performance/
          if-no-files-found: ignore
