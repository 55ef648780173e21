# Both tiers of tests, by the scripts that people run too. scripts/weekly has the newest tools, from conda-forge.
name: tests
on:
  # A push to another branch is tested through its pull request. With both events, it would be tested twice.
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.ref }}
  cancel-in-progress: true
jobs:
  tests:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    env:
      CCACHE_MAXSIZE: 1G # Each run saves a copy.
    steps:
      - name: install git, and a server for the tests of a team's database
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git postgresql
      - name: install what the tests of arm64 code and of musl need
        run: apt-get install --yes --no-install-recommends g++-aarch64-linux-gnu qemu-user musl-tools
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: install Maven
        run: apt-get install --yes --no-install-recommends maven
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", cache: false}
      - name: install Rust
        shell: bash
        run: |
          curl --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --profile minimal --default-toolchain 1.100.1
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/ccache
          key: compiled-${{ github.run_id }}
          restore-keys: compiled-
      - name: test, quick tier and extended tier
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && ./.ci/run
      # Pull requests and the merge queue read the default branch's cache. So does performance.yml, whose builds need the same objects.
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ~/.cache/ccache
          key: compiled-${{ github.run_id }}-${{ github.run_attempt }}
  # The README's commands, as a new user types them. Only micromamba is prepared, so the scripts have to install all that they need.
  readme:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: debian-13, container: "debian:13"}
          - {system: ubuntu, container: ""} # the runner itself, as an ordinary user with sudo
    runs-on: ubuntu-latest
    container: ${{ matrix.container }}
    timeout-minutes: 150
    env:
      CCACHE_MAXSIZE: 1G
    steps:
      - name: install git
        if: matrix.container != ''
        run: apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/cache/restore@v5
        with:
          path: ~/.cache/ccache
          key: ${{ matrix.system }}-compiled-${{ github.run_id }}
          restore-keys: ${{ matrix.system }}-compiled-
      - uses: mamba-org/setup-micromamba@v2 # The systems' own compilers are too old.
      - name: try
        run: git config --global --add safe.directory "$PWD" && ./scripts/try
      - name: test, quick tier
        run: ./scripts/test
      - name: bench
        run: ./scripts/bench --filter 'core/dot/*'
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ~/.cache/ccache
          key: ${{ matrix.system }}-compiled-${{ github.run_id }}-${{ github.run_attempt }}
