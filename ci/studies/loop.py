#!/usr/bin/env python3
"""Simulates a night of `swarmperf try` on a small C program, under intermittent load: 100 changes that do nothing, and 30 that make
the program 1 to 8 % faster. Target: at most 1 of the no-op changes is kept, and at least 27 of the speed-ups."""
from __future__ import annotations

import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

from languages import beside
from study import arguments, call, keep, read

EMPTY, GAINS = 100, 30
STEPS = 60_000_000  # in the first version; takes about 30 ms
BENCH_TOML = """schema = 1
[build]
commands = ["cc -O2 work.c -o work"]
artefacts = ["work"]
[[suite]]
name = "work"
kind = "command"
command = "./work"
"""
# The second function is never called. Its contents shift the rest of the code, as any edit does.
PROGRAM = """#include <stdio.h>
int main(void) {{
  unsigned long x = 1;
  for (long i = 0; i < {steps}L; ++i) x = x * 6364136223846793005UL + (x >> 33);
  return printf("%lu\\n", x) < 0;
}}
__attribute__((used)) static long moved(long x) {{
{filling}
  return x;
}}
"""


def program(steps: float, idea: int) -> str:
    rng = random.Random(idea)
    filling = "\n".join(f"  x ^= x * {rng.randrange(1 << 30)}L;" for _ in range(rng.randrange(1, 60)))
    return PROGRAM.format(steps=round(steps), filling=filling)


def ideas(empty: int, gains: int) -> list[float]:
    """Returns the speed-up of each idea, as a fraction."""
    rng = random.Random(1)
    speedups = [0.0] * empty + [rng.uniform(0.01, 0.08) for _ in range(gains)]
    rng.shuffle(speedups)
    return speedups


def main() -> int:
    parser = arguments(__doc__, 1)
    parser.add_argument("--empty", type=int, default=EMPTY, help="changes that do nothing")
    parser.add_argument("--gains", type=int, default=GAINS, help="changes that make the program faster")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        steps = float(STEPS)
        for run in read(options):
            steps *= 1 - run["gain"] * (run["answer"] == "kept")
        (folder / "bench.toml").write_text(BENCH_TOML)
        (folder / "work.c").write_text(program(steps, -1))
        for command in ("init -q", "add -A", "-c user.name=study -c user.email=study@example.org commit -qm start"):
            subprocess.run(["git", *command.split()], cwd=folder, check=True)
        environment = dict(SWARMPERF_CACHE=str(folder / ".git/cache"), SWARMPERF_DB=str(folder / ".git/store.db"), GIT_AUTHOR_NAME="study",
                           GIT_AUTHOR_EMAIL="study@example.org", GIT_COMMITTER_NAME="study", GIT_COMMITTER_EMAIL="study@example.org")
        pending = list(enumerate(ideas(options.empty, options.gains)))[len(read(options)):]
        for idea, gain in pending:
            (folder / "work.c").write_text(program(steps * (1 - gain), idea))
            with beside("neighbour", idea):
                answer = call(options, folder, "try", "--apply", "--idea", f"idea {idea}", **environment)
            keep(options, kind="loop", gain=round(gain, 4), answer=answer["answer"], change=answer["change"], pairs=answer["pairs"],
                 seconds=answer["seconds"])
            steps *= 1 - gain * (answer["answer"] == "kept")
    runs = read(options)
    empty, gains = [run for run in runs if not run["gain"]], [run for run in runs if run["gain"]]
    kept_no_ops, kept_gains = (sum(run["answer"] == "kept" for run in group) for group in (empty, gains))
    seconds = sorted(run["seconds"] for run in runs)
    print(f"\n{kept_no_ops} of {len(empty)} empty changes and {kept_gains} of {len(gains)} gains were kept; an answer took "
          f"{seconds[len(seconds) // 2]:.1f} s (median) on {os.cpu_count()} cores")
    return int(kept_no_ops > 0.01 * len(empty) or kept_gains < 0.9 * len(gains))


if __name__ == "__main__":
    sys.exit(main())
