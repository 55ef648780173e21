"""Tests that the gate of this repository has a benchmark for every kernel, every folder of the runtime, and every target."""
import json
import os
import re
import sqlite3
import subprocess
import tomllib
from fnmatch import fnmatchcase
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]
CONFIG = tomllib.loads((ROOT / "bench.toml").read_text())
# These are reference loops, which show what the machine can do.
REFERENCES = {"fma_peak", "stream_sum"}
HAS_NATS = (ROOT / "build/release/workloads/runtime/libswarmperf_agents_remote.a").exists()
SUITES = [[ROOT / "build/release/suite"], [ROOT / "build/release/suite_models"], ["node", ROOT / "build/wasm/suite.mjs"]]


def gated_benchmarks(listing):
    excluded = {tag[1:] for tag in CONFIG["gate"]["tags"]} | {"on-demand"}
    for suite in filter(lambda command: command[-1].exists(), SUITES):
        subprocess.run([*suite, "--benchmark_list_tests=true", f"--benchmark_out={listing}"], check=True, capture_output=True)
        for benchmark in json.loads(json.loads(listing.read_text())["context"]["swarmperf"])["benchmarks"]:
            if "/impl=" not in benchmark["name"] and not excluded & set(benchmark["tags"]):
                yield benchmark


def with_all_that_they_include(sources):
    found, waiting = set(), list(sources)
    while waiting:
        file = waiting.pop()
        if file not in found and file.exists():
            found.add(file)
            waiting += [ROOT / name for name in re.findall(r'#include "(.*)"', file.read_text())]
            waiting += [file.with_suffix(ending) for ending in (".cpp", ".simd.cpp")] if file.suffix == ".h" else []
    return found


def test_every_kernel_and_every_folder_of_the_runtime_is_gated(tmp_path):
    used = with_all_that_they_include(ROOT / one["source"].rsplit(":", 1)[0] for one in gated_benchmarks(tmp_path / "listing.json"))
    kernels = {file for file in (ROOT / "kernels").rglob("*.simd.cpp") if file.name.split(".")[0] not in REFERENCES}
    folders = {folder for folder in (ROOT / "workloads/runtime").iterdir() if list(folder.glob("*.h"))}
    folders.remove(ROOT / "workloads/runtime/bank_driver")  # This program only tests the runtime.
    if not HAS_NATS:  # Without libnats, the build has neither that folder nor its benchmarks.
        folders.remove(ROOT / "workloads/runtime/remote")
    assert kernels and not kernels - used
    assert folders and not folders - {file.parent for file in used}


def is_judged(benchmark, metric):
    main = next((one["name"] for one in benchmark["metrics"] if one["primary"]), "time")
    name = {"": main, "items_per_second": "time"}.get(metric, metric)
    declared = [one["name"] for one in benchmark["metrics"] if "declared" in CONFIG["gate"]["metrics"]]
    rules = [rule for rule in CONFIG["override"] if fnmatchcase(benchmark["name"], rule["benchmarks"]) and fnmatchcase(name, rule.get("metric", "*"))]
    return name in [main, *declared] and all("slower" in rule.get("fail_on", ["slower"]) for rule in rules)


@pytest.mark.skipif(not HAS_NATS, reason="not installed: libnats, without which some targets' benchmarks are only placeholders")
def test_the_gate_judges_the_figure_of_each_target_unless_a_reason_is_given(tmp_path):
    gated, wrong = list(gated_benchmarks(tmp_path / "listing.json")), []
    for target in tomllib.loads((ROOT / "baselines/targets.toml").read_text())["target"]:
        platforms = target.get("platform", "") + target.get("differs_from", "")
        is_default = target.get("impl", "own") == "own" and target.get("platform") != "native/scalar" and not re.search("chromium|browser", platforms)
        matching = [one for one in gated if is_default and fnmatchcase(one["name"], target.get("benchmark", ""))]
        if "benchmark" in target and any(is_judged(one, target.get("metric", "")) for one in matching) == ("not_gated" in target):
            wrong.append(target["id"])
    assert not wrong, "each of these needs a gated benchmark or not_gated, but not both"


def test_the_checklist_marks_the_benchmarks_that_only_run_natively():
    listings = ([*SUITES[2], "--benchmark_list_tests=true"], ["node", ROOT / "workloads/wasm/npm_suite.mjs", "--benchmark_list_tests=true"])
    under_node = [name for command in listings for name in subprocess.check_output(command, text=True).split()]
    capabilities = [entry for entry in tomllib.loads((ROOT / "baselines/checklist.toml").read_text())["capability"] if "benchmark" in entry]
    runs = {entry["id"]: any(fnmatchcase(name, entry["benchmark"]) for name in under_node) for entry in capabilities}
    assert [entry["id"] for entry in capabilities if runs[entry["id"]] == entry.get("native_only", False)] == []


def test_each_must_have_with_a_benchmark_of_the_runtime_names_its_platforms():
    for target in tomllib.loads((ROOT / "baselines/targets.toml").read_text())["target"]:
        if target["tier"] == 1 and not target.get("benchmark", "quality/").startswith("quality/"):
            assert re.match("native/|node/", target.get("platform", "")), target["id"]


def test_a_database_with_the_old_direction_of_saved_tokens_takes_new_results(tmp_path):
    database = tmp_path / "old.db"
    run = [ROOT / "build/release/swarmperf", "run", "--db", database, "--suite", "native", "-f", "is:daa/prompts", "--processes", "1"]
    environment = os.environ | {"SWARMPERF_LOCK": str(tmp_path / "lock")}
    subprocess.run(run, cwd=ROOT, env=environment, check=True)
    with sqlite3.connect(database) as old:
        old.execute("UPDATE series SET version = 1, better = 'less' WHERE metric = 'saved'")
    subprocess.run(run, cwd=ROOT, env=environment, check=True)
    assert set(old.execute("SELECT version, better FROM series WHERE metric = 'saved'")) == {(1, "less"), (2, "more")}
