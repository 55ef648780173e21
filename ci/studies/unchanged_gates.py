#!/usr/bin/env python3
"""Gates this repository's last commit against itself, with all its metrics, and counts the gates that are red for any reason.

It measures the benchmarks of baselines/headline.txt, first on a quiet machine, and then while a build runs.
"""
from __future__ import annotations

import os
import signal
import subprocess
import sys
from statistics import median

import study

BUILD = "c++ -O2 -std=c++20 -c ci/studies/fixture/ordinary/work.cpp -o /dev/null"


def main() -> int:
    parser = study.arguments(__doc__, 5)
    parser.add_argument("--build", default=f"{BUILD} & {BUILD}; wait", help="the command that's repeated during the busy gates")
    parser.add_argument("--only", choices=["quiet", "busy"], help="run only these gates")
    options = parser.parse_args()
    names = [line for line in (study.ROOT / "baselines/headline.txt").read_text().splitlines() if line[:1].isalpha()]
    filters = [f"--filter=is:{name}" for name in names]
    for kind in [options.only] if options.only else ["quiet", "busy"]:
        for _ in study.runs_left(options, kind):
            loop = f"while true; do {options.build}; done" if kind == "busy" else "true"
            with subprocess.Popen(loop, shell=True, cwd=study.ROOT, start_new_session=True) as build:
                try:
                    gate = study.call(options, study.ROOT, "gate", "--base", "HEAD", "--head", "HEAD", "--all", *filters)
                finally:
                    os.killpg(build.pid, signal.SIGKILL)
            rows = gate.get("results", [])
            study.keep(options, kind=kind, code=gate["code"], headline=gate.get("headline", gate["said"]), rows=len(rows), seconds=gate["seconds"],
                       not_same=[f"{row['verdict']}: {row['benchmark']} [{row['metric']}]" for row in rows if row["verdict"] != "same"])
    runs = study.read(options)
    print("\n| machine | red gates | results in each | not `same` | seconds |\n|---|--:|--:|--:|--:|")
    for kind in sorted({run["kind"] for run in runs}, reverse=True):
        own = [run for run in runs if run["kind"] == kind]
        print(f"| {kind} | {sum(run['code'] != 0 for run in own)} of {len(own)} | {median(run['rows'] for run in own):.0f} | "
              f"{median(len(run['not_same']) for run in own):.0f} | {median(run['seconds'] for run in own):.0f} |")
    return int(any(run["code"] != 0 for run in runs))


if __name__ == "__main__":
    sys.exit(main())
