# The performance gate as a step of any GitHub job:
#   - uses: actions/checkout@v7
#     with: {fetch-depth: 0}
#   - uses: OWNER/swarmperf@v1.0.0
# The program comes from the release that has the action's own version. docs/ci.md explains it.
name: swarmperf
description: Tells whether a pull request makes the program slower
branding:
  icon: activity
  color: blue
inputs:
  base:
    description: The commit or branch to compare with. Without it, the one where the pull request left its target branch
    default: ""
  folder:
    description: The folder of bench.toml
    default: .
  archive:
    description: The address of another archive of swarmperf, such as that of a mirror
    default: ""
  sha256:
    description: The checksum that the archive must have. Without it, that of the release counts
    default: ""
  artefact:
    description: The name of the artefact with the results, which no other job of the workflow may use. It has to begin with performance to get a comment. Without it, performance, and the folder
    default: ""
outputs:
  results:
    description: The folder with comment.md, report.html, result.json, result.sarif and junit.xml
    value: ${{ inputs.folder }}/performance
runs:
  using: composite
  steps:
    - name: name the artefact
      id: artefact
      shell: bash
      env:
        NAME: ${{ inputs.artefact }}
        FOLDER: ${{ inputs.folder }}
      run: |
        [ "$FOLDER" = . ] && suffix= || suffix=-${FOLDER//[^A-Za-z0-9_.-]/-}
        echo "name=${NAME:-performance$suffix}" >> "$GITHUB_OUTPUT"
    - name: install swarmperf
      shell: bash
      env:
        RELEASES: ${{ github.server_url }}/${{ github.action_repository }}/releases/download
        ACTION: ${{ github.action_path }}
        ARCHIVE: ${{ inputs.archive }}
        SHA256: ${{ inputs.sha256 }}
      run: |
        fetch() { curl --fail --silent --show-error --location --retry 3 --output "$2" "$1"; }
        version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' "$ACTION/package.json")
        machine=$(uname -sm)
        if [[ ! $ARCHIVE && $machine != "Linux x86_64" && $machine != "Linux aarch64" ]]; then
          echo "::error::swarmperf runs on Linux on x86-64 and arm64, and this runner is $machine; use runs-on: ubuntu-latest"
          exit 1
        fi
        : "${ARCHIVE:=$RELEASES/v$version/swarmperf-$version-linux-${machine#* }.tar.xz}"
        cd "$RUNNER_TEMP"
        fetch "$ARCHIVE" swarmperf.tar.xz
        if [ -z "$SHA256" ]; then
          fetch "${ARCHIVE%/*}/SHA256SUMS" SHA256SUMS
          SHA256=$(awk -v name="${ARCHIVE##*/}" '$2 == name {print $1}' SHA256SUMS)
        fi
        echo "$SHA256  swarmperf.tar.xz" | sha256sum --check
        rm -rf swarmperf && mkdir swarmperf
        tar --extract --file swarmperf.tar.xz --directory swarmperf
        dirname "$(find "$PWD/swarmperf" -path '*/bin/swarmperf')" >> "$GITHUB_PATH"
    - name: install lld
      shell: bash
      run: |
        # lld shuffles the code layouts of C, C++ and Rust. The gate works without it, and warns (W113).
        command -v ld.lld > /dev/null && exit 0
        [ -n "$(git -c safe.directory="$PWD" ls-files -- '*.c' '*.cc' '*.cpp' '*.cxx' '*.rs')" ] || exit 0
        [ "$(id -u)" = 0 ] && root=() || root=(sudo --non-interactive)
        { "${root[@]}" apt-get update && "${root[@]}" apt-get install --yes --no-install-recommends lld; } ||
          echo "::warning::lld couldn't be installed, so code layouts aren't shuffled; install it in an earlier step"
    - name: gate
      shell: bash
      working-directory: ${{ inputs.folder }}
      env:
        BASE: ${{ inputs.base }}
      run: swarmperf gate --ci performance ${BASE:+"--base=$BASE"}
    - uses: actions/upload-artifact@v7
      if: always()
      continue-on-error: true # GitHub Enterprise Server refuses this version, and the summary has the verdict, too.
      with:
        name: ${{ steps.artefact.outputs.name }}
        path: ${{ inputs.folder }}/performance
        if-no-files-found: ignore
