"""Tests --metrics memory: the peak memory of whole programs, in comparisons and in hyperfine's files."""

import json
import sys

TOML = f"""schema = 1
[build]
commands = ["true"]
artefacts = ["load.py"]
[gate]
metrics = ["memory"]
[[suite]]
name = "load"
kind = "command"
command = "'{sys.executable}' -S load.py"
"""


def test_a_program_that_needs_more_memory_fails_the_gate(project):
    project.write(bench_dot_toml=TOML, load_dot_py="kept = bytearray(10_000_000)\n")
    project.commit("lean")
    project.write(load_dot_py="kept = bytearray(40_000_000)\n")
    project.commit("greedy")
    result = project.call("gate", "--base", "HEAD~1", "--json")
    assert result.code == 1, result.out + result.err
    (row,) = result.json["results"]
    assert (row["benchmark"], row["metric"], row["verdict"]) == ("load", "memory", "slower")
    assert 1.5 < row["ratio"] < 4, "the interpreter needs some as well"
    same = project.call("ab", "--base", "HEAD", "--head", "HEAD", "--all", "--metrics", "time,memory", "--json")
    assert {r["metric"]: r["verdict"] for r in same.json["results"] if r["metric"] == "memory"} == {"memory": "same"}, same.out


def test_memory_alone_is_refused_if_none_can_be_measured(project):
    result = project.call("ab", "--base", "HEAD", "--head", "HEAD", "--metrics", "memory", "--all")
    assert result.code == 2
    assert "the memory of first, second wasn't compared: swarmperf-allocations.so isn't installed" in result.err


def test_compare_shows_peak_memory_from_result_files(project, tmp_path):
    for name, peak in (("old", 50_000_000), ("new", 200_000_000)):
        times = [0.5 + i / 1000 for i in range(10)]
        result = {"command": "convert big.png", "times": times, "memory_usage_byte": [peak + 4096 * i for i in range(10)], "exit_codes": [0] * 10}
        (tmp_path / f"{name}.json").write_text(json.dumps({"results": [result]}))
    result = project.call("compare", str(tmp_path / "old.json"), str(tmp_path / "new.json"), "--json")
    assert {r["metric"]: r["verdict"] for r in result.json["results"]} == {"time": "same", "memory": "slower"}, result.out
    text = project.call("compare", str(tmp_path / "old.json"), str(tmp_path / "new.json")).out
    assert "convert big.png [memory]" in text
