#!/usr/bin/env python3
"""How long would a comparison take on a machine with more cores? This replays its stored pairs round by round, and schedules them as a session
does: each core takes the next pair when it's free, and one core is left to the system if there are three or more.

It ignores interference between cores, such as contention for memory.
"""
from __future__ import annotations

import argparse
import heapq
import sqlite3
import sys

CORES = (1, 2, 4, 16)
PAIRS_QUERY = """SELECT session, round, benchmarks, min(started_ns), max(started_ns + elapsed_ns) FROM launch
           WHERE session IN (SELECT id FROM session WHERE id = ?1 OR parent = ?1) AND pairing = 'twin' AND aside = ''
           GROUP BY session, round, benchmarks ORDER BY min(started_ns)"""


def seconds_on(cores: int, rounds: list[list[float]]) -> float:
    usable_cores = cores - 1 if cores >= 3 else cores
    total = 0.0
    for pairs in rounds:
        free_at_s = [0.0] * usable_cores
        for seconds in pairs:
            heapq.heappush(free_at_s, heapq.heappop(free_at_s) + seconds)
        total += max(free_at_s)
    return total


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("database", help="where the comparison is stored")
    parser.add_argument("session", type=int, help="its number, as swarmperf log shows it")
    options = parser.parse_args()
    rounds: dict[tuple[int, int], list[float]] = {}
    with sqlite3.connect(f"file:{options.database}?mode=ro", uri=True) as store:
        for session, number, _, begin_ns, end_ns in store.execute(PAIRS_QUERY, (options.session,)):
            rounds.setdefault((session, number), []).append((end_ns - begin_ns) * 1e-9)
    if not rounds:
        raise SystemExit(f"session {options.session} of {options.database} has no pairs that shared a core; swarmperf log lists the sessions")
    one_core_s = seconds_on(1, list(rounds.values()))
    print("| cores | seconds | of one core |\n|--:|--:|--:|")
    for cores in CORES:
        seconds = seconds_on(cores, list(rounds.values()))
        print(f"| {cores} | {seconds:.0f} | 1/{one_core_s / seconds:.1f} |")
    return 0


if __name__ == "__main__":
    sys.exit(main())
