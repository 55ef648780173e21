# The performance gate of a project's pull requests. `swarmperf init` writes this file to .github/workflows, and fills in
# the values that are empty here. docs/ci.md explains it.
# It builds and runs the code of the pull request, so it has a read-only token and no secrets: a fork's pull request gets
# the summary, the annotations and the artefact. The comment is written by comment.yml, which runs none of that code.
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
    timeout-minutes: 45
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
        if: github.event_name != 'push'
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
      - name: keep the survey of the base for the next push
        uses: actions/cache@v5
        with:
          path: ~/.cache/swarmperf/*/copies/*.traces
          key: survey-${{ github.job }}-${{ github.run_id }}
          restore-keys: survey-${{ github.job }}-
      - name: gate
        env:
          # What a merge queue puts the change on is no branch.
          TARGET: ${{ github.event.merge_group.base_sha || format('origin/{0}', github.base_ref) }}
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          mkdir -p performance
          # left by an earlier run
          rm -f performance/comment.md performance/annotations.txt performance/junit.xml performance/result.* performance/report.html
          # What the change was merged with. A run that is repeated keeps that merge, while the branch goes on.
          base=$(git merge-base "$TARGET" HEAD) || base=$TARGET
          # The checkout only has the submodules of the new version.
          if git diff --raw --no-relative "$base" HEAD | grep '^:160000' > /dev/null; then
            old=$(mktemp -d)
            git worktree add --quiet --detach "$old" "$base" || true
            git -C "$old" -c "url.$GITHUB_SERVER_URL/.insteadOf=git@github.com:" submodule update --init --recursive || true
          fi
          status=0
          swarmperf gate --base "$base" --head HEAD --json --markdown performance/comment.md \
            --annotations performance/annotations.txt --junit performance/junit.xml --sarif performance/result.sarif \
            --summary "$GITHUB_STEP_SUMMARY" > performance/result.json || status=$?
          cat performance/annotations.txt || true # a gate that was killed leaves none
          swarmperf report --out performance/report.html --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" > /dev/null || true
          exit "$status"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: performance
          path: performance/
          if-no-files-found: ignore
