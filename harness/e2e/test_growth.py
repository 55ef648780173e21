"""Tests that commands scale linearly: an input ten times as large takes ten times as many instructions, not a hundred times. Instructions are
counted because times depend on the machine's load."""

import re
import subprocess

import pytest
import scripted

pytestmark = pytest.mark.extended

ORDINARY_SIZE = 100  # benchmarks
MAX_COST_FACTOR = 13  # for ten times the benchmarks, because sorting and indexes grow a little faster than linearly
# Cachegrind counts the same instructions as Callgrind, but is faster, because it doesn't follow calls.
COUNTER = "valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"


def instructions(project, *arguments):
    proc = subprocess.run([*COUNTER, project.tool, *arguments], cwd=project.folder, env=project.environment, capture_output=True, text=True)
    assert proc.returncode in (0, 4), proc.stderr  # 4: no benchmark is on both sides
    return int(re.search(r"I +refs: +([\d,]+)", proc.stderr)[1].replace(",", ""))


def write(project, name, benchmarks, first=0):
    rows = [f"benchmark/{i},{1 + i % 7 + batch / 100}\n" for i in range(first, first + benchmarks) for batch in range(3)]
    (project.folder / name).write_text("benchmark,value\n" + "".join(rows))
    return name


def import_cost(project, benchmarks):
    files = [write(project, f"part{i}.csv", benchmarks // 4, i * benchmarks // 4) for i in range(4)]
    return instructions(project, "import", *files, "--label", "one", "--db", f"{benchmarks}.db")


def compare_cost(project, benchmarks):
    return instructions(project, "compare", write(project, "base.csv", benchmarks), write(project, "head.csv", benchmarks))


def compare_cost_without_a_match(project, benchmarks):
    base, head = write(project, "base.csv", benchmarks), write(project, "head.csv", benchmarks, benchmarks)
    return instructions(project, "compare", base, head)


def trend_cost(project, benchmarks):
    for day in range(1, 4):
        file = write(project, "day.csv", benchmarks, 0)
        commit_options = ["--commit", f"{day:040x}", "--commit-time", f"2026-01-0{day}T00:00:00Z"]
        stored = project.call("import", str(project.folder / file), *commit_options, "--db", f"{benchmarks}.db", folder=project.folder.parent)
        assert stored.code == 0, stored.err
    return instructions(project, "trend", "--db", f"../{benchmarks}.db")


@pytest.mark.parametrize("cost", [import_cost, compare_cost, compare_cost_without_a_match, trend_cost])
def test_ten_times_the_benchmarks_take_ten_times_the_instructions(project, cost):
    assert cost(project, 10 * ORDINARY_SIZE) < MAX_COST_FACTOR * cost(project, ORDINARY_SIZE)


def test_the_time_limit_holds_with_too_many_benchmarks_to_calibrate(project):
    scripted.write(project.folder, {f"work/{i}": 1000 for i in range(5000)})
    result = project.call("run", "--budget", "1s", "--json")
    assert result.code == 0, result.err
    (left_out,) = [f for f in result.json["findings"] if f["code"] == "W124"]
    assert len(result.json["results"]) + int(re.search(r"\d+", left_out["text"])[0]) == 5000
