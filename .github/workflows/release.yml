# A tag v1.2.3 makes the release of that version; packaging/README.md says how. Started by hand, it does all but publish.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
env:
  SWARMPERF_PROJECT: ${{ github.server_url }}/${{ github.repository }}
jobs:
  pack:
    strategy:
      matrix:
        runner: [ubuntu-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: debian:12
    timeout-minutes: 90
    steps:
      - name: install git
        run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: compare the tag with the version
        if: github.ref_type == 'tag'
        run: packaging/release.py --version "$GITHUB_REF_NAME"
      - name: pack
        run: git config --global --add safe.directory "$PWD" && ci/toolchain && scripts/package
      - uses: actions/upload-artifact@v7
        with:
          name: packed-${{ matrix.runner }}
          path: build/package/packages/
  combine:
    needs: pack
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: packed-*
          path: packed
      - name: write the page, the script and the checksums for both processors
        # Both folders have the runtime's npm package, which doesn't depend on the processor.
        run: |
          mkdir packages
          for folder in packed/*; do cp "$folder"/* packages; done
          packaging/release.py packages "$SWARMPERF_PROJECT"
          cat packages/RELEASE.md packages/SHA256SUMS >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: packages/
  try:
    needs: combine
    strategy:
      fail-fast: false
      matrix:
        # List only systems that are still supported: first_verdict.sh needs their package mirrors, and a failure here stops the release.
        system: ["debian:12", "debian:13", "ubuntu:22.04", "ubuntu:24.04"]
        runner: [ubuntu-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: packages
      - name: install each package, and get a verdict
        run: packaging/first_verdict.sh packages
  publish:
    needs: try
    if: github.ref_type == 'tag' && github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      attestations: write
      contents: write
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: packages
      - name: sign where the files come from
        if: ${{ !github.event.repository.private }} # GitHub has no such signatures for most private repositories
        uses: actions/attest-build-provenance@v4
        with:
          subject-checksums: packages/SHA256SUMS
      - name: publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          notes=packages/RELEASE.md
          mv "$notes" . && gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag \
            --title "swarmperf ${GITHUB_REF_NAME#v}" --notes-file RELEASE.md packages/*
  # Both need a trusted publisher at the registry, and its name in the repository's variable PUBLISH_TO: "npm", "pypi" or both.
  npm:
    needs: publish
    if: contains(vars.PUBLISH_TO, 'npm')
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: publish the programs, and then what depends on them
        run: |
          for program in ./swarmperf-linux-*.tgz; do npm publish --access public "$program"; done
          npm publish --access public ./swarmperf-[0-9]*.tgz
  pypi:
    needs: publish
    if: contains(vars.PUBLISH_TO, 'pypi')
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: release
      - name: keep only the wheels
        run: mkdir dist && mv release/*.whl dist
      - uses: pypa/gh-action-pypi-publish@release/v1
