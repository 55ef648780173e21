#!/usr/bin/env python3
"""Checks gates that measure on all cores. Are identical programs still judged the same? Are slowdowns of 6 and 10 % found as often as on one core?
Does the gate finish within the time limit that it announces?

A program of 24 benchmarks is compared with itself, both on a quiet machine and with intermittent load on each core, and with a copy in which
one benchmark is slower."""
from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from pathlib import Path

from languages import beside
from planted import BUILD, PLANTED_IN
from study import arguments, call, keep, names, read, runs_left

# Maps each kind of gate to the added work in per cent, the number of cores (0: all), and whether the machine is busy.
KINDS = {"equal, quiet": (0, 0, False), "equal, busy": (0, 0, True), "+6 %, all cores": (6, 0, False), "+10 %, all cores": (10, 0, False),
         "+6 %, one core": (6, 1, False), "+10 %, one core": (10, 1, False)}
# The allowed ratio of a gate's time to its limit, and the allowed drop in detection rate from one core to all, in percentage points.
MAX_OVERRUN, MAX_DROP = 1.1, 2
LIMIT = re.compile(r"(?:at most|limit of) (?:(\d+) h ?)?(?:(\d+) m(?:in)? ?)?(?:([\d.]+) s)?")


def announced_limit_s(output: str) -> float:
    """Returns the time limit that a gate announced."""
    found = LIMIT.search(next(line for line in output.splitlines() if line.startswith("plan ")))
    assert found, output
    hours, minutes, seconds = (float(part or 0) for part in found.groups())
    return 3600 * hours + 60 * minutes + seconds


def main() -> int:
    parser = arguments(__doc__ or "", 40)
    parser.add_argument("--kinds", nargs="*", default=list(KINDS), choices=list(KINDS), help="these alone")
    options = parser.parse_args()
    pending_runs = {kind: list(runs_left(options, kind)) for kind in options.kinds}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        programs = {}
        for extra in sorted({extra for extra, _, _ in KINDS.values()}):
            programs[extra] = str(folder / f"slower-{extra}")
            subprocess.run([*BUILD, f"-DEXTRA={extra}", "-o", programs[extra]], check=True)
        for run in range(options.runs):
            for kind in options.kinds:
                if run not in pending_runs[kind]:
                    continue
                extra, cores, busy = KINDS[kind]
                core_flags = ["--cores", str(cores)] if cores else []
                with beside("neighbour" if busy else "quiet", run):
                    answer = call(options, folder, "gate", "--base-suite", programs[0], "--head-suite", programs[extra], "--all", *core_flags,
                                  SWARMPERF_DB=str(folder / f"{extra}-{cores}.db"))
                keep(options, kind=kind, code=answer["code"], limit_s=announced_limit_s(answer["said"]), took_s=answer["seconds"],
                     results=len(answer["results"]), **{verdict: names(answer, verdict) for verdict in ("slower", "faster", "unsure")})
    return report(read(options))


def report(runs: list[dict]) -> int:
    found = {}
    print("\n| | gates | results | slower | faster | unsure | slowdown found | median time | longest time / announced limit |\n"
          "|---|--:|--:|--:|--:|--:|--:|--:|--:|")
    missed_target = False
    for kind in KINDS:
        of_kind = [run for run in runs if run["kind"] == kind]
        if not of_kind:
            continue
        planted = KINDS[kind][0] > 0
        count = {verdict: sum(len([each for each in run[verdict] if not planted or each != PLANTED_IN]) for run in of_kind)
                 for verdict in ("slower", "faster", "unsure")}
        found[kind] = 100 * sum(PLANTED_IN in run["slower"] for run in of_kind) / len(of_kind)
        worst_overrun = max(run["took_s"] / run["limit_s"] for run in of_kind)
        times = sorted(run["took_s"] for run in of_kind)
        print(f"| {kind} | {len(of_kind)} | {sum(run['results'] for run in of_kind)} | {count['slower']} | {count['faster']} | {count['unsure']} "
              f"| {f'{found[kind]:.0f} %' if planted else ''} | {times[len(times) // 2]:.0f} s | {worst_overrun:.2f} |")
        missed_target |= count["slower"] + count["faster"] > 0 or worst_overrun > MAX_OVERRUN
    for percent in "+6 %", "+10 %":
        all_cores, one = f"{percent}, all cores", f"{percent}, one core"
        missed_target |= all_cores in found and one in found and found[all_cores] < found[one] - MAX_DROP
    return int(missed_target)


if __name__ == "__main__":
    sys.exit(main())
