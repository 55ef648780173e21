#!/usr/bin/env python3
"""Compares 100 small tinybench benchmarks with themselves, while a busy loop runs on one core. None may be called slower, and at most 10 % may
be unsure."""
import os
import sys
import tempfile
from pathlib import Path

from study import ROOT, arguments, call, keep, names, read, runs_left

sys.path.insert(0, str(ROOT))
from scripts.eaters import eaters  # noqa: E402

COMMAND = f"node {ROOT / 'ci/studies/fixture/hundred.mjs'}"


def main() -> int:
    options = arguments(__doc__, 1).parse_args()
    for _ in runs_left(options, "neighbour"):
        with tempfile.TemporaryDirectory() as folder, eaters(sorted(os.sched_getaffinity(0))[:1]):
            answer = call(options, Path(folder), "ab", COMMAND, COMMAND, "--kind", "tinybench")
        keep(options, kind="neighbour", seconds=round(answer["seconds"]), results=len(answer["results"]), code=answer["code"],
             **{verdict: names(answer, verdict) for verdict in ("slower", "faster", "unsure")}, findings=[one["code"] for one in answer["findings"]])
    runs = read(options)
    for run in runs:
        print(f"{run['results']} benchmarks in {run['seconds']} s: {len(run['slower'])} slower, {len(run['faster'])} faster, {len(run['unsure'])} unsure")
    return int(any(run["slower"] or len(run["unsure"]) > 0.1 * run["results"] for run in runs))


if __name__ == "__main__":
    sys.exit(main())
