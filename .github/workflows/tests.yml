# Every push and pull request: the tests, by the script that people run too.
name: tests
on: [push, pull_request]
permissions:
  contents: read
jobs:
  tests:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 90
    steps:
      - name: install git, a server for the tests of a team's database, and micromamba, by which scripts/setup gets a language model's
        run: >-
          apt-get update && apt-get install --yes --no-install-recommends ca-certificates curl git postgresql &&
          curl --location --fail --silent --show-error --output /usr/local/bin/micromamba
          https://github.com/mamba-org/micromamba-releases/releases/latest/download/micromamba-linux-64 &&
          chmod +x /usr/local/bin/micromamba
      - name: install what the tests of arm64 code and of musl need
        run: apt-get install --yes --no-install-recommends g++-aarch64-linux-gnu qemu-user musl-tools
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: test
        run: git config --global --add safe.directory "$PWD" && ./.ci/run
