#!/usr/bin/env python3
"""Do the verdicts on public servers agree with ten long runs by hand? One is njapke/flight-booking-service, whose slow request IDs can be turned up,
with its own k6 script. The other is a commit of Redis that shortens the path of each reply.

It needs Go, k6 and redis-benchmark (Debian: redis-tools). While swarmperf measures, another process keeps one core busy half of the time.
"""
from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import study
from repository import BrokenCase, Repository, work_folder
from servers import neighbour

FLIGHT_COMMIT, REDIS_COMMIT = "origin/perf-issue-request-id", "7d3545cb1"
REDIS_BUILD = f"make --jobs {len(os.sched_getaffinity(0))} --directory src redis-server MALLOC=libc OPTIMIZATION=-O2"
REDIS_COMMAND = "src/redis-server --bind 127.0.0.1 --port {port} --save ''"
TOLERANCE = 0.05


@dataclass(frozen=True)
class Comparison:
    commands: tuple[str, str]  # These start the old and the new server.
    load: Callable[[int], str]  # It returns the command that sends so many times the usual number of requests.
    long_run_factor: int  # This makes a run by hand take about five seconds.
    run_swarmperf: Callable[[], dict]


def flight_service(options: argparse.Namespace, repository: Repository, severity: str) -> Comparison:
    if not (repository.folder / "server").exists():
        repository.clone_from(f"{options.sources}/njapke/flight-booking-service", FLIGHT_COMMIT)
        # The script's users pause for up to five seconds between requests, which only makes a run longer.
        (repository.folder / "load.js").write_text(re.sub(r"(?m)^ *sleep\(.*\n", "", (repository.folder / "k6/script.js").read_text()))
        repository.shell("go build -o server ./cmd/flight-booking-service")
    base, head = (f"env SEVERITY={each} LOG_LEVEL=error BIND_ADDRESS=127.0.0.1:{{port}} ./server" for each in (0, severity))

    def load(factor: int) -> str:
        return (f"k6 run --quiet --address '' -e target=127.0.0.1:{{port}} -e searchFlights_vus=5 -e searchAndBookFlight_vus=1 "
                f"-e searchFlights_iterations={3 * factor} -e searchAndBookFlight_iterations={factor} load.js")

    return Comparison((base, head), load, 45,
                      lambda: study.call(options, repository.folder, "ab", "--kind", "server", base, head, "--load", load(1), **repository.environment))


def redis(options: argparse.Namespace, repository: Repository, _: str) -> Comparison:
    def load(factor: int) -> str:
        return f"redis-benchmark -h 127.0.0.1 -p {{port}} -c 4 -n {600 * factor} -t lrange_600"

    if not (repository.work / "head/src/redis-server").exists():
        repository.clone_from(f"{options.sources}/redis/redis", REDIS_COMMIT)
        for name, revision in (("base", "HEAD~1"), ("head", "HEAD")):
            repository.shell(REDIS_BUILD, repository.fresh_clone(revision, name))
    (repository.folder / "bench.toml").write_text(
        f'schema = 1\n\n[build]\ncommands = [{json.dumps(REDIS_BUILD)}]\n\n[[suite]]\nname = "redis"\nkind = "server"\n'
        f"command = {json.dumps(REDIS_COMMAND)}\nload = {json.dumps(load(1))}\n")
    return Comparison((f"../base/{REDIS_COMMAND}", f"../head/{REDIS_COMMAND}"), load, 120, lambda: repository.gate(options, "HEAD~1", "HEAD"))


def cpu_seconds(pid: int) -> float:
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def run_by_hand(repository: Repository, command: str, comparison: Comparison) -> dict[str, float]:
    """Starts a server on all cores, warms it up, and returns the seconds that one long load takes."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    with subprocess.Popen(shlex.split(command.format(port=port)), cwd=repository.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            while not accepts_connections(port):
                if server.poll() is not None:
                    raise BrokenCase(f"`{command}` ended with {server.returncode}")
                time.sleep(0.05)
            repository.shell(comparison.load(1).format(port=port))
            cpu_before, started = cpu_seconds(server.pid), time.monotonic()
            repository.shell(comparison.load(comparison.long_run_factor).format(port=port))
            return {"cpu": round(cpu_seconds(server.pid) - cpu_before, 2), "wall": round(time.monotonic() - started, 3)}
        finally:
            server.kill()


def accepts_connections(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def measure(options: argparse.Namespace, kind: str, repository: Repository, comparison: Comparison) -> None:
    with neighbour(0):
        answer = comparison.run_swarmperf()
    if not answer.get("results"):
        raise BrokenCase(f"swarmperf ended with {answer['code']}: {answer['said'][-1500:]}")
    by_hand: list[list[dict[str, float]]] = [[], []]
    for run in range(options.long_runs):
        for side in (0, 1) if run % 2 else (1, 0):
            by_hand[side].append(run_by_hand(repository, comparison.commands[side], comparison))
    results = {row["benchmark"].rpartition("/")[2]: {key: row[key] for key in ("verdict", "ratio", "pairs")} for row in answer["results"]}
    study.keep(options, kind=kind, seconds=answer["seconds"], results=results, base=by_hand[0], head=by_hand[1],
               findings=[finding["text"] for finding in answer["findings"]])


def print_table(runs: list[dict]) -> bool:
    """Returns whether all verdicts agree. Runs by hand are noisy, so only their 95 % interval can contradict a verdict."""
    print("\n| server | time | swarmperf | by hand | its interval | agree |\n|---|---|---|--:|--:|---|")
    all_agree = True
    for run in runs:
        for clock, result in run["results"].items():
            changes = [head[clock] / base[clock] - 1 for base, head in zip(run["base"], run["head"])]
            mean, margin = statistics.mean(changes), 2.3 * statistics.stdev(changes) / len(changes) ** 0.5  # 2.3 is Student's t for ten runs.
            agrees = {"slower": mean > 0 and mean + margin >= TOLERANCE / 2, "faster": mean < 0 and mean - margin <= -TOLERANCE / 2,
                      "same": abs(mean) - margin <= TOLERANCE}.get(result["verdict"], False)
            all_agree &= agrees
            verdict = f"{result['verdict']}, {100 * ((result['ratio'] or 1) - 1):+.1f} %, {run['seconds']:.0f} s"
            interval = f"{100 * (mean - margin):+.0f} to {100 * (mean + margin):+.0f} %"
            print(f"| {run['kind']} | {clock} | {verdict} | {100 * mean:+.1f} % | {interval} | {'yes' if agrees else 'no'} |")
    return all_agree


def main() -> int:
    parser = study.arguments(__doc__ or "", 1)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--kinds", nargs="+", default=["redis", "flight/512", "flight/256", "flight/128"], help="redis, or flight/SEVERITY")
    parser.add_argument("--long-runs", type=int, default=10, help="runs by hand of each version")
    parser.add_argument("--work", type=Path, help="keep the clones in this folder")
    parser.add_argument("--prepare", action="store_true", help="only clone and build, which needs no quiet machine")
    options = parser.parse_args()
    for kind in options.kinds:
        name, _, severity = kind.partition("/")
        for _run in study.runs_left(options, kind):
            with work_folder(options, f"servers/{name}") as work:
                repository = Repository(work, "clone")
                comparison = {"flight": flight_service, "redis": redis}[name](options, repository, severity)
                if not options.prepare:
                    measure(options, kind, repository, comparison)
    return 0 if options.prepare or print_table(study.read(options)) else 1


if __name__ == "__main__":
    sys.exit(main())
