"""A benchmark that uses another version's files never passes, whether the listing shows that or only a later run."""

import sys

import pytest
from conftest import ONE_PAIR, Project
from test_trials import GO, NO_VERDICT, commit, gate, needs_go, toml

pytestmark = pytest.mark.extended

# The times are made up.
READING = """package shop

import (
    "os"
    "path/filepath"
    "runtime"
    "testing"
)

func BenchmarkQuick(b *testing.B) { b.ReportMetric(10, "ns/op") }

func BenchmarkRead(b *testing.B) {
    _, source, _, _ := runtime.Caller(0)
    built := filepath.Dir(source)
    text, _ := os.ReadFile(%s)
    b.ReportMetric(float64(1000+1000*len(text)+0*len(built)), "ns/op")
}
"""
# Only the listing is verbose.
LATE_READING = READING % 'map[bool]string{false: built + "/size.txt"}[testing.Verbose()]'
BOTH_WAYS = pytest.mark.parametrize("more", [(), ("--all",)], ids=["full trial", "no trial"])


@needs_go
@BOTH_WAYS
def test_a_later_benchmark_that_reads_the_build_folder_gets_its_own(theirs, more):
    commit(theirs, GO | {"shop_test.go": READING % 'built + "/size.txt"', "size.txt": "x"})
    commit(theirs, {"size.txt": "xxxxx"})
    result = gate(theirs, *more)
    assert result.code == 1 and result.verdicts()["BenchmarkRead"] == "slower", result.out + result.err
    assert "suite cost uses the build folder" in result.err and "begins again" not in result.err


@needs_go
@pytest.mark.parametrize("command", ["gate", pytest.param("bisect", marks=pytest.mark.weekly)])
def test_it_also_gets_its_own_if_the_listing_does_not_show_that(theirs, command):
    commit(theirs, GO | {"shop_test.go": LATE_READING, "size.txt": "x"})
    commit(theirs, {"size.txt": "xxxxx"})
    result = gate(theirs) if command == "gate" else theirs.call("bisect", "BenchmarkRead", "HEAD~1", "HEAD")
    assert result.code == {"gate": 1, "bisect": 0}[command], result.out + result.err
    assert "BenchmarkRead uses the build folder" in result.err and "separate_folders = true" in result.err


@needs_go
def test_a_shard_begins_again_too(theirs: Project) -> None:
    commit(theirs, GO | {"shop_test.go": LATE_READING, "size.txt": "x"})
    commit(theirs, {"size.txt": "xxxxx"})
    shards = [gate(theirs, "--head", "HEAD", "--shard", shard) for shard in ("2/2", "1/2")]
    assert [shard.code for shard in shards] == [0, 0] and "begins again" in shards[0].err, shards[0].err
    joined = theirs.call("gate", "--join", "--json")
    assert joined.code == 1 and joined.verdicts()["BenchmarkRead"] == "slower", joined.out


@needs_go
@BOTH_WAYS
def test_a_later_benchmark_that_reads_the_checkout_is_no_pass(theirs, more):
    commit(theirs, GO | {"shop_test.go": READING % f'"{theirs.folder}/size.txt"', "size.txt": "x"})
    commit(theirs, {"size.txt": "xxxxx"})
    result = gate(theirs, *more)
    assert result.code == 2 and "it read size.txt from your checkout" in result.err, result.out + result.err


@needs_go
def test_data_that_a_measured_benchmark_misses_is_no_pass(theirs):
    commit(theirs, GO | {"shop_test.go": READING % '"corpus/a"', "corpus/a": "x"})
    commit(theirs, {"other.txt": "x"})
    result = gate(theirs, "--all")
    assert result.code == NO_VERDICT and 'data = ["corpus"]' in result.err, result.out + result.err


def test_a_later_benchmark_that_imports_the_checkout_is_measured(theirs):
    pytest.importorskip("pytest_benchmark")
    tests = ("def test_quick(benchmark):\n    benchmark(int)\n"
             "def test_slug(benchmark):\n    import slug\n    benchmark(slug.work)\n")
    commit(theirs, {"src/slug.py": "def work():\n    return sum(range(500000))\n", "test_a.py": tests,
                    "bench.toml": toml(f"{sys.executable} -m pytest test_a.py", "pytest")})
    commit(theirs, {"src/slug.py": "def work():\n    return sum(range(500001))\n"})
    theirs.environment["PYTHONPATH"] = str(theirs.folder / "src")
    result = gate(theirs, *ONE_PAIR)
    assert {row["benchmark"]: row["unmeasured"] for row in result.json["results"]}["test_a.py::test_slug"] != "unchanged code", result.err


def test_pytest_keeps_its_bytecode_between_processes(theirs):
    pytest.importorskip("pytest_benchmark")
    commit(theirs, {"words.py": "", "test_a.py": "import words\ndef test_sum(benchmark):\n    benchmark(int)\n", "README.md": "",
                    "bench.toml": toml(f"{sys.executable} -m pytest test_a.py", "pytest")})
    commit(theirs, {"README.md": "more"})
    theirs.environment["PYTHONDONTWRITEBYTECODE"] = "1"
    assert gate(theirs).code == 0
    assert len(list(theirs.folder.parent.glob("cache/**/__pycache__/words.*.pyc"))) == 2 and not (theirs.folder / "__pycache__").exists()


@needs_go
@pytest.mark.measures
def test_a_much_slower_start_is_mentioned(theirs):
    table = "package shop\n\nvar Sum uint32\n\nfunc init() {\n\tfor i := uint32(0); i < 200000000; i++ {\n\t\tSum = Sum*31 + i\n\t}\n}\n"
    commit(theirs, GO | {"shop_test.go": READING % '"absent"'})
    commit(theirs, {"table.go": table})
    result = gate(theirs, "--budget", "1s", "--filter", "Quick")
    (facts,) = [finding["facts"] for finding in result.json["findings"] if finding["code"] == "N053"]
    assert facts["suite"] == "cost" and facts["head_s"] > 1.5 * facts["base_s"]
