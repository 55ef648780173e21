# What takes longer than a pull request may, once a week: the long studies on real code (what they claim is in
# ci/studies/README.md), validation as a whole, the sanitizers, made-up input for the parsers, the packages on other systems. It
# wants a machine of its own, so give `runs-on` a self-hosted runner if you have one.
name: studies
on:
  schedule:
    - cron: "0 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  study:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        study: [moved, doubling, unchanged_gates]
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: build
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/build all
      - name: study
        run: python3 ci/studies/${{ matrix.study }}.py --out ${{ matrix.study }}.jsonl
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ matrix.study }}
          path: ${{ matrix.study }}.jsonl
  all_languages:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: planted_by_hand, command: planted/slowdowns.py --by-hand}
          - {name: planted_slowdowns, command: planted/slowdowns.py}
          - {name: costs, command: generated/costs.py}
          - {name: verdicts, command: generated/verdicts.py --runs 5}
    steps:
      - name: install git, Catch2, Maven and Rust
        run: >-
          apt-get update &&
          apt-get install --yes --no-install-recommends ca-certificates catch2 curl git maven &&
          curl --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --profile minimal &&
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - name: build
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/setup && scripts/build release
      - name: study
        run: build/test-tools/python/venv/bin/python3 ci/studies/${{ matrix.command }} --out ${{ matrix.name }}.jsonl
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ matrix.name }}
          path: ${{ matrix.name }}.jsonl
  validation:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 240
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: build, with the tests
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/setup && scripts/build all
      - name: measure
        run: scripts/bench
      - name: validate
        run: python3 ci/validation.py --soak 600
      - name: judge the judging
        run: build/release/swarmperf validate --statistics --sessions 400 --markdown validation.md
      - name: judge the referee of loops
        run: build/release/swarmperf validate --loops --nights 200 --seed 1
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: report-${{ github.run_attempt }}
          path: |
            report.html
            validation.md
            swarmperf.db
          retention-days: 90
  slow_tests:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged # other systems are entered by chroot
    timeout-minutes: 360
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates curl git
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v6
        with: {go-version: stable, cache: false}
      - name: install uv, without which its tests are skipped
        run: apt-get install --yes --no-install-recommends python3-pip && python3 -m pip install --break-system-packages uv
      - name: install Maven, for the forms of JMH
        run: apt-get install --yes --no-install-recommends maven
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - name: install Rust, for the forms of criterion and divan
        run: >-
          curl --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --profile minimal &&
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - name: test
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/weekly
  sanitizers:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 300 # This build compiles each source by itself.
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
      - name: check
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/check
  fuzzing:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    steps:
      - name: install git and clang
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git clang-22 libclang-rt-22-dev
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: a minute for each parser
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/fuzz 60
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: inputs
          path: build/fuzz/*-*
  linters:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 240 # clang-tidy takes about ten seconds for each source.
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: the linters on all new files
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/build release && scripts/lint.py --all
  arm:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      - name: install git, compiler and emulator
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git clang-22 g++-aarch64-linux-gnu qemu-user
      - uses: actions/checkout@v7
      - name: test under QEMU
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/setup && scripts/cross
  store:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged # It mounts a small disk.
    timeout-minutes: 120
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
      - name: build
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/build release
      - name: kill its writers and fill its disk
        run: python3 ci/store_under_fire.py --kills 1000 --seconds 1800
  packages:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: pack
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/package
      - name: use what was packed, with the sources out of sight
        run: >-
          apt-get install --yes --no-install-recommends man-db python3-matplotlib && scripts/setup test &&
          "$(scripts/find_python)" -m pytest packaging/test_install.py
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build/package/packages/
