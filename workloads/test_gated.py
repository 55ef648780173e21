"""Tests that the gate of this repository has a benchmark for every kernel, and for every folder of the runtime."""
import json
import re
import subprocess
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
# These are reference loops, which show what the machine can do.
REFERENCES = {"fma_peak", "stream_sum"}
SUITES = [[ROOT / "build/release/suite"], [ROOT / "build/release/suite_models"], ["node", ROOT / "build/wasm/suite.mjs"]]


def gated_sources(listing):
    excluded = {tag[1:] for tag in tomllib.loads((ROOT / "bench.toml").read_text())["gate"]["tags"]} | {"on-demand"}
    for suite in filter(lambda command: command[-1].exists(), SUITES):
        subprocess.run([*suite, "--benchmark_list_tests=true", f"--benchmark_out={listing}"], check=True, capture_output=True)
        for benchmark in json.loads(json.loads(listing.read_text())["context"]["swarmperf"])["benchmarks"]:
            if "/impl=" not in benchmark["name"] and not excluded & set(benchmark["tags"]):
                yield ROOT / benchmark["source"].rsplit(":", 1)[0]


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
    used = with_all_that_they_include(gated_sources(tmp_path / "listing.json"))
    kernels = {file for file in (ROOT / "kernels").rglob("*.simd.cpp") if file.name.split(".")[0] not in REFERENCES}
    folders = {folder for folder in (ROOT / "workloads/runtime").iterdir() if list(folder.glob("*.h"))}
    assert kernels and not kernels - used
    assert folders and not folders - {file.parent for file in used}
