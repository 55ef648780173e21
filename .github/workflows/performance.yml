# The gate of this repository's own pull requests, by its own action and with the program that they would release. The runtime is
# what's measured: bench.toml.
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
    container: debian:12
    timeout-minutes: 120
    steps:
      - name: install git and curl
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates curl git xz-utils
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # base is built from the history
          persist-credentials: false
      # tests.yml saves this cache for each pull request, and for the default branch.
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/ccache
          key: compiled-${{ github.run_id }}
          restore-keys: compiled-
      - name: build swarmperf, and install what the benchmarks need
        id: built
        run: |
          git config --global --add safe.directory "$PWD"
          ci/toolchain
          scripts/setup gate
          scripts/package program
          archive=$(ls "$PWD"/build/tool/packages/swarmperf-*.tar.xz)
          echo "archive=$archive" >> "$GITHUB_OUTPUT"
      - name: compute its checksum
        id: sum
        env:
          ARCHIVE: ${{ steps.built.outputs.archive }}
        run: echo "sha256=$(sha256sum < "$ARCHIVE" | cut -d ' ' -f 1)" >> "$GITHUB_OUTPUT"
      - uses: ./
        with:
          archive: file://${{ steps.built.outputs.archive }}
          sha256: ${{ steps.sum.outputs.sha256 }}
