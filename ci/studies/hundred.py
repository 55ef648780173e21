#!/usr/bin/env python3
"""Compares 100 small tinybench benchmarks with themselves, while a busy loop runs on each of two cores. None may be called slower, and at most 10 % may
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
    parser = arguments(__doc__, 1)
    parser.add_argument("--no-neighbour", action="store_true", help="for a machine that is busy already")
    options = parser.parse_args()
    busy_cores = [] if options.no_neighbour else sorted(os.sched_getaffinity(0))[:2]
    for _ in runs_left(options, "neighbour"):
        with tempfile.TemporaryDirectory() as folder, eaters(busy_cores):
            answer = call(options, Path(folder), "ab", COMMAND, COMMAND, "--kind", "tinybench")
        if "results" not in answer:
            raise SystemExit(f"swarmperf measured nothing; if tinybench is missing, run scripts/setup. It answered: {answer}")
        keep(options, kind="neighbour", seconds=round(answer["seconds"]), results=len(answer["results"]), code=answer["code"],
             **{verdict: names(answer, verdict) for verdict in ("slower", "faster", "unsure")}, findings=[one["code"] for one in answer["findings"]])
    runs = read(options)
    for run in runs:
        print(f"{run['results']} benchmarks in {run['seconds']} s: {len(run['slower'])} slower, {len(run['faster'])} faster, {len(run['unsure'])} unsure")
    return int(any(run["slower"] or len(run["unsure"]) > 0.1 * run["results"] for run in runs))


if __name__ == "__main__":
    sys.exit(main())
