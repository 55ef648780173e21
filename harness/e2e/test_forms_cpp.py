"""Every form of benchmark of Google Benchmark, Catch2 and nanobench, compared with the plain tool (forms/checker.py)."""
import json
import re
import shutil
import subprocess
from collections import Counter
from xml.etree import ElementTree

import pytest
from forms.checker import Forms

SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1}


def skip_without_header(built, *headers):
    test = f"#if !({' || '.join(f'__has_include(<{header}>)' for header in headers)})\n#error\n#endif\n"
    if subprocess.run("c++ $TOOL_FLAGS -E -x c++ -", shell=True, input=test, text=True, capture_output=True, env=built.environment).returncode != 0:
        pytest.skip(f"not installed: {headers[0]}")


class FromCondaForge(Forms):
    """Debian's release is the usual one, and conda-forge has the newest."""

    def build(self, built):
        prefix = built.folder.with_name("newest")
        if prefix.exists():
            built.environment["TOOL_FLAGS"] = f"-I{prefix}/include -L{prefix}/lib -Wl,-rpath,{prefix}/lib"
            built.environment["CATCH2_LIBRARIES"] = "-lCatch2Main -lCatch2"
        skip_without_header(built, *self.headers)
        super().build(built)


def from_conda_forge(package):
    return f"micromamba create --yes --quiet --prefix ../newest --channel conda-forge {package}" if shutil.which("micromamba") else ""


class TestGoogleBenchmark(FromCondaForge):
    folder, headers = "google_benchmark", ["benchmark/benchmark.h"]
    upgrade = from_conda_forge("benchmark")
    skipped = {"skips"}
    with_setup = ["paused"]

    def plain_names(self, built):
        return [prefix + name for prefix, command in built.suites()
                for name in built.shell(f"{command} --benchmark_list_tests --benchmark_format=console").splitlines()]

    def plain_times(self, built):
        times = {}
        for prefix, command in built.suites():
            built.shell(f"{command} --benchmark_min_time=0.1 --benchmark_out=plain.json --benchmark_out_format=json")
            plain = json.loads((built.folder / "plain.json").read_text())
            for row in plain["benchmarks"]:
                if row.get("aggregate_name", "median") != "median":
                    continue
                is_real = re.search("/(real|manual)_time|/threads:", row["run_name"])
                # Newer releases give the time of an operation in one thread. swarmperf keeps the older meaning, so that histories go on.
                threads = row["threads"] if "library_version" in plain["context"] else 1
                times[prefix + row["run_name"]] = row["real_time" if is_real else "cpu_time"] * SECONDS[row["time_unit"]] / threads
        return times


class TestCatch2(FromCondaForge):
    folder, headers = "catch2", ["catch2/catch.hpp", "catch2/catch_all.hpp"]
    upgrade = from_conda_forge("catch2")
    with_setup = ["advanced/destructor"]

    def plain_times(self, built, samples=20):
        times, seen = {}, Counter()

        def read(path, element):
            for child in element:
                name = path + child.get("name", "").strip()
                if child.tag == "BenchmarkResults":
                    seen[name] += 1
                    times[name + f" #{seen[name]}" * (seen[name] > 1)] = float(child.find("mean").get("value")) * 1e-9
                read(name + "/" if child.tag in ("TestCase", "Section") else path, child)

        for prefix, command in built.suites():
            selection = command.split(" -r ")[0] if prefix else command + " '[!benchmark],[benchmark]'"
            built.shell(f"{selection} -r xml -o plain.xml --benchmark-samples {samples} --benchmark-warmup-time 1 --benchmark-no-analysis")
            read(prefix, ElementTree.parse(built.folder / "plain.xml").getroot())
        return times

    def plain_names(self, built):
        return self.plain_times(built, samples=1)


class TestNanobench(Forms):
    """No registry that we use has nanobench. To run these tests, add the folder of nanobench.h (4.6) to CPATH."""
    folder = "nanobench"
    refused = {"no time": "column"}

    def build(self, built):
        skip_without_header(built, "nanobench.h")
        super().build(built)

    def plain_times(self, built):
        return {name: float(time) for name, time in re.findall(r"oracle\t(.*)\t(.*)", built.shell("./forms oracle"))}

    plain_names = plain_times
