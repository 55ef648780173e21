"""Creates the project that the manual's examples refer to, with its tags, benchmarks, results and files, so that tests can run those
commands. All times are synthetic."""

import json
import os
import subprocess

import scripted

BENCHMARKS = ("BM_CountWords", "BM_Parse", "BM_SumNumbers", "parser/small")
TARGET = '[[target]]\nid = "parse"\ntitle = "parse 1 MB"\ntarget = "< 5 ms"\nbenchmark = "BM_Parse"\ntier = 1\n'
PAIRS = "benchmark,side,round,value,unit\n" + "".join(
    f"parse/small,{side},{turn},{800 + turn % 3 + (side == 'head')}.5,ns\n" for turn in range(12) for side in ("base", "head"))


def results(time):
    """Returns a result file in Google Benchmark's format."""
    return json.dumps({"context": {}, "benchmarks": [
        {"name": "BM_Parse", "run_type": "iteration", "iterations": 9, "real_time": time + i, "cpu_time": time + i, "time_unit": "ns"} for i in range(3)]})


def hyperfine_results(*commands):
    """Returns a result file in hyperfine's format."""
    return json.dumps({"results": [{"command": command, "times": [0.1, 0.11, 0.12], "exit_codes": [0, 0, 0]} for command in commands]})


def write_files(folder):
    """Writes the files that the examples name, other than the commits that they compare."""
    times = {"result.json": 800, "results.json": 900, "old.json": 800, "new.json": 900, "a1.json": 801, "a2.json": 802, "b1.json": 901,
             "b2.json": 902}
    for name, time in times.items():
        (folder / name).write_text(results(time))
    for name, text in {"two.json": hyperfine_results("./old", "./new"), "pairs.csv": PAIRS}.items():
        (folder / name).write_text(text)
    (folder / "series.json").write_text(json.dumps({"name": "x", "values": [1, 1.01] * 10 + [2, 2.01] * 10}))
    for name, planted in ("old_bench", 0), ("new_bench", 10):
        (folder / name).write_text(f'#!/bin/sh\nexec "{scripted.TIMES}" --planted={planted} "$@"\n')
        (folder / name).chmod(0o755)


def make(project):
    """Creates the history: v1.2 and main precede a change that slows everything down, and the work tree includes it."""
    commits = scripted.row(project, [1000, 1000])
    times = dict.fromkeys(BENCHMARKS, 1000)
    (project.folder / "bench").mkdir()
    (project.folder / "bench/new.cpp").write_text("// a benchmark that the old version lacks\n")
    (project.folder / "baselines").mkdir()
    (project.folder / "baselines/targets.toml").write_text(TARGET)
    (project.folder / ".gitignore").write_text("*_bench\n*.json\n*.txt\n*.csv\n*.db*\n*.html\n*.md\ncount\n!times.txt\n!declaration.json\n")
    commits.append(scripted.commit(project, times))
    for name in "v1.2", "origin/main":
        project.git("update-ref", f"refs/{'tags' if name[0] == 'v' else 'remotes'}/{name}", "HEAD")
    project.git("checkout", "-q", "-b", "work")
    commits += [scripted.commit(project, dict.fromkeys(BENCHMARKS, time)) for time in (1001, 1200, 1201)]
    write_files(project.folder)
    project.db = project.folder / "swarmperf.db"
    project.environment["SWARMPERF_DB"] = str(project.db)
    return commits


def typed(project, command):
    """Runs a command line in a shell, as a reader would type it."""
    environment = project.environment | project.lock() | {"PATH": f"{project.tool.parent}:{os.environ['PATH']}"}
    return subprocess.run(["bash", "-c", command], cwd=project.folder, env=environment, capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=300)
