"""What our native host writes when benchmarks go wrong: read by Google Benchmark's own tool, and named by ours."""

import json
import subprocess
import sys

import pytest
from conftest import ROOT
from system_files import compare_py

ODD = ROOT / "build/release/odd_suite"
COMPARE = compare_py()


def test_wrong_results_are_never_timed_and_each_is_named(project):
    result = project.call("run", "--suite", f"'{ODD}'", "--processes", "1", "--json")
    assert result.code == 5
    assert [r["benchmark"] for r in result.json["results"]] == ["odd/good"]
    why = {f["benchmark"]: f["why"] for f in result.json["failures"]}
    assert why["odd/wrong"] == why["odd/wrong_later"] == "wrong result: another value"
    assert "operations" in why["odd/lazy"] and "done" in why["odd/lazy"]
    assert why["odd/nan"] == "it did not report its metric share"
    assert [(f["benchmark"], f["why"]) for f in result.json["failures"] if f["skipped"]] == [("odd/absent", "it needs another machine")]


def test_a_skipped_benchmark_is_no_failure():
    done = subprocess.run([ODD, "--benchmark_format=json", "--benchmark_filter=^odd/(absent|good)$", "--iterations=3"], capture_output=True, check=True)
    assert {e["name"]: e.get("skip_message") for e in json.loads(done.stdout)["benchmarks"]} == {"odd/absent": "it needs another machine", "odd/good": None}


def test_standard_output_has_the_format_that_is_asked_for():
    def printed(form):
        wanted = [f"--benchmark_format={form}", "--benchmark_filter=^odd/good$", "--iterations=3", "--batches=2"]
        return subprocess.run([ODD, *wanted], capture_output=True, text=True, check=True).stdout

    entries = [e for e in json.loads(printed("json"))["benchmarks"] if e["run_type"] == "iteration"]
    assert [(e["name"], e["iterations"]) for e in entries] == [("odd/good", 3)] * 2
    assert printed("csv").startswith("name,iterations,real_time,")
    assert "odd/good" in printed("console") and "{" not in printed("console")


def test_a_sweep_gives_each_benchmark_its_work_and_meets_the_other_version_for_each(tmp_path):
    sweep = json.dumps([["odd/wrong", 1, 1], ["odd/good", 7, 2]])
    with open(tmp_path / "met", "wb") as sent, open("/dev/zero", "rb") as received:
        ends = received.fileno(), sent.fileno()
        done = subprocess.run([ODD, "--benchmark_format=json", f"--sweep={sweep}", "--meet={},{}".format(*ends)], capture_output=True, pass_fds=ends)
    entries = [(e["name"], e["iterations"]) for e in json.loads(done.stdout)["benchmarks"] if e["run_type"] == "iteration"]
    assert entries == [("odd/wrong", 0), ("odd/good", 7), ("odd/good", 7)] and (tmp_path / "met").stat().st_size == 2
    for wrong in '[["odd/none", 1, 1]]', '[["odd/good", 0, 1]]', "{":
        assert subprocess.run([ODD, f"--sweep={wrong}"], capture_output=True).returncode == 2


@pytest.mark.skipif(not COMPARE, reason="not installed: Google Benchmark's compare.py (libbenchmark-tools)")
def test_compare_py_reads_error_and_nan_entries(tmp_path):
    written = []
    for name in ("a.json", "b.json"):
        written.append(tmp_path / name)
        suite = subprocess.run([ODD, f"--benchmark_out={written[-1]}", "--benchmark_out_format=json", "--benchmark_min_time=0.01"],
                               capture_output=True, text=True)
        assert suite.returncode == 1, "a wrong result is no success"
    text = written[0].read_text()
    assert '"error_occurred": true' in text and "NaN" in text
    compared = subprocess.run([sys.executable, str(COMPARE), "benchmarks", *map(str, written)], capture_output=True, text=True)
    assert compared.returncode == 0, compared.stderr
    assert "odd/good" in compared.stdout and "odd/nan" in compared.stdout
