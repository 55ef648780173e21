      # Building swarmperf takes about ten minutes. Later jobs have it from the cache: a pull request finds there what it built
      # itself, and what the history's job did. GitHub removes a cache that isn't used for a week.
      - uses: actions/cache/restore@v5
        id: built
        with:
          path: ~/swarmperf.tar.xz
          key: swarmperf-COMMIT
      - name: build swarmperf
        if: steps.built.outputs.cache-hit != 'true'
        env:
          SOURCES: ""
          COMMIT: ""
        run: |
          git clone --quiet "$SOURCES" "$RUNNER_TEMP/sources"
          git -C "$RUNNER_TEMP/sources" checkout --quiet "$COMMIT"
          docker run --rm --volume "$RUNNER_TEMP/sources:/sources" debian:12 sh -c '/sources/ci/toolchain && /sources/scripts/package program'
          cp "$RUNNER_TEMP"/sources/build/tool/packages/swarmperf-*.tar.xz ~/swarmperf.tar.xz
      - uses: actions/cache/save@v5
        if: steps.built.outputs.cache-hit != 'true'
        with:
          path: ~/swarmperf.tar.xz
          key: swarmperf-COMMIT
      - name: install swarmperf
        run: |
          mkdir -p "$RUNNER_TEMP/swarmperf"
          tar --extract --file ~/swarmperf.tar.xz --directory "$RUNNER_TEMP/swarmperf"
          dirname "$(find "$RUNNER_TEMP/swarmperf" -path '*/bin/swarmperf')" >> "$GITHUB_PATH"
