"""Tests that a gate finds what the project's own command shows (docs/judging.md#the-plain-pair), and never passes without a measurement."""
import os
import shutil
import sys

import pytest
import test_unchanged
from test_late_changes import BENCH_MJS, PYTEST, SCRIPT, SHOP_MJS, SHOP_PY, TEST_PY, commit, measured, needs_node

# It speaks Google Benchmark's protocol, and makes its times up. slowdown.py decides from the conditions of a run.
SUITE = """import json, os, re, sys
from slowdown import factor
flags = dict(word.split("=", 1) for word in sys.argv[1:])
names = [name for name in ("BM_fill", "BM_find") if re.search(flags.get("--benchmark_filter", ""), name)]
if "--benchmark_list_tests" in flags:
    sys.exit(print(*names, sep="\\n"))
seconds = float(flags["--benchmark_min_time"].rstrip("sx"))
times = {name: 1000 * (factor(seconds, names, len(os.sched_getaffinity(0))) if name == "BM_find" else 1) for name in names}
rows = [{"name": name, "iterations": int(2e9 * seconds / ns) + 1, "cpu_time": ns, "real_time": ns, "time_unit": "ns"} for name, ns in times.items()]
json.dump({"benchmarks": rows}, open(flags["--benchmark_out"], "w"))
"""
TOML = 'schema = 1\n[gate]\nfail_on = ["slower", "failed"]\n[[suite]]\nname = "all"\ncommand = "{} -B -S suite.py{}"\n{}\n'


def gate(project, *arguments):
    return test_unchanged.gate(project, *arguments, rules=())


def gate_with(project, slower_if, options="", keys="", base="1"):
    rule = "import os\ndef factor(seconds, names, processors):\n    return {}\n"
    commit(project, {"bench.toml": TOML.format(sys.executable, options, keys), "suite.py": SUITE, "slowdown.py": rule.format(base)})
    commit(project, {"slowdown.py": rule.format(slower_if)})
    return gate(project, "--all", "--no-cause")


@pytest.mark.parametrize("condition, options, keys, code", [
    ("seconds >= 0.5", "", "", 1),
    ("seconds > 0.5", "", "", 0),
    ("seconds >= 3", " --benchmark_min_time=3", "", 1),
    ("seconds >= 3", " --benchmark_min_time=1s --benchmark_repetitions=3", "", 1),
    ("seconds > 5", " --benchmark_min_time=60", "", 0),
    ("seconds >= 1.4", "", 'long_run = "2s"', 1),
    ("seconds >= 0.4 and 'BM_fill' in names", "", "", 1),
    pytest.param("seconds >= 0.4 and processors > 1", "", "", 1, marks=pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="needs two cores"))])
def test_a_slowdown_under_the_conditions_of_a_plain_run_fails(project, condition, options, keys, code):
    result, rows = gate_with(project, f"3 if {condition} else 1", options, keys)
    assert result.code == code and rows["BM_fill"]["verdict"] == "same", result.out


# The first plain run holds a lock until the other version has failed to get it, which only happens side by side.
COLLIDES = """import fcntl, os, sys, time
def factor(seconds, names, processors):
    if seconds < 1.4 or len(names) < 2:
        return 1
    lock = open({lock!r}, "a")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        lock.write("collided")
        lock.close()
        sys.exit("the port is taken")
    for _ in range(100):
        if not os.path.getsize({lock!r}):
            time.sleep(0.1)
    return {factor}
"""


@pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="needs two cores")
@pytest.mark.parametrize("factor, verdict", [(1.001, "same"), (3, "slower")])
def test_plain_runs_that_collide_side_by_side_take_turns(project, tmp_path, factor, verdict):
    lock = tmp_path / "port"
    commit(project, {"bench.toml": TOML.format(sys.executable, "", 'long_run = "2s"'), "suite.py": SUITE,
                     "slowdown.py": COLLIDES.format(lock=str(lock), factor=1)})
    commit(project, {"slowdown.py": COLLIDES.format(lock=str(lock), factor=factor)})
    result, rows = gate(project, "--all", "--no-cause")
    assert (lock.read_text(), rows["BM_find"]["verdict"]) == ("collided", verdict), result.out


def test_a_crash_in_the_order_of_the_suite_fails(project):
    result, rows = gate_with(project, "os.abort() if seconds >= 0.4 and 'BM_fill' in names else 1")
    assert result.code == 5 and "in a plain run" in rows["BM_find"]["note"], result.out


def test_a_limit_that_both_versions_reach_gives_no_verdict(project):
    hang = "__import__('time').sleep(600)"
    result, rows = gate_with(project, hang + " or 2", keys='limit = "2s"', base=hang)
    assert result.code == 3 and "raise limit" in rows["BM_find"]["note"], result.out


def test_results_that_cannot_be_read_give_no_verdict(project):
    commit(project, {"bench.toml": TOML.format(sys.executable, "", ""), "slowdown.py": "def factor(*_): return 1\n",
                     "suite.py": SUITE.replace('json.dump({"benchmarks": rows}', 'json.dump({"rows": rows}')})
    commit(project, {"slowdown.py": "def factor(*_): return 2\n"})
    result, rows = gate(project, "--all")
    assert result.code == 3 and "can't read its results" in rows["BM_find"]["note"], result.out
    assert gate(project, "--all", "--fail-on", "")[0].code == 0


def test_a_cache_that_vanishes_gives_no_verdict(project, tmp_path):
    project.environment["SWARMPERF_CACHE"] = str(cache := tmp_path / "own cache")
    commit(project, {"bench.toml": TOML.format(sys.executable, "", ""), "suite.py": SUITE, "slowdown.py": "def factor(*_): return 1\n"})
    commit(project, {"slowdown.py": f"import shutil\ndef factor(seconds, *_): return seconds > 0.02 and shutil.rmtree({str(cache)!r}, True) or 2\n"})
    result = project.call("gate", "--base", "HEAD~", "--all")
    assert result.code == 3 and "own cache" in result.err and "was deleted" in result.err, result.out + result.err


def test_a_file_that_nothing_uses_does_not_hide_the_last_commit(project):
    script = 'cat extra.txt > /dev/null 2>&1; echo "METRIC cost={}"\n'
    commit(project, {"bench.toml": 'schema = 1\n[[suite]]\nname = "a"\nkind = "metric"\ncommand = "sh a.sh"\nbetter = "less"\nexact = true\n',
                     "a.sh": script.format(10), "README.md": ""})
    commit(project, {"a.sh": script.format(30)})
    for unused in "notes.txt", "scratch.py", "README.md":
        project.write(**{unused: "# ask about the index\n"})
        result = project.call("gate", "--no-cause")
        assert result.code == 1 and "so the last commit is judged" in result.err, result.out + result.err
    project.write(**{"extra.txt": ""})
    result = project.call("gate", "--no-cause")
    assert result.code == 0 and "judging uncommitted changes" in result.err, result.out + result.err


# In these tests, the changed function is first called after more processor time than the tool's default.

@pytest.mark.extended
def test_a_trial_of_pytest_lasts_as_long_as_the_mark_says(clocked):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    late = SHOP_PY.replace("0.25", "1.3")
    marked = TEST_PY.replace("import shop", "import pytest, shop").replace("def test_put", "@pytest.mark.benchmark(max_time=2.5)\ndef test_put")
    commit(clocked, {"bench.toml": PYTEST, "shop.py": late, "test_shop.py": marked})
    assert measured(clocked, {"shop.py": late.replace("11", "12")})[0] == {"test_put"}


@pytest.mark.extended
@needs_node
def test_a_trial_of_tinybench_lasts_as_long_as_its_options_say(clocked):
    late = SHOP_MJS.replace("250000", "1600000")
    commit(clocked, SCRIPT | {"shop.mjs": late, "bench.mjs": BENCH_MJS.replace("Bench()", "Bench({time: 2500})").replace('.add("idle", () => 1)', "")})
    assert measured(clocked, {"shop.mjs": late.replace("11", "12")})[0] == {"put"}


GO_BENCHMARKS = """package shop

import ("runtime"; "testing"; "time")

var isFilled bool

func BenchmarkFill(b *testing.B) { isFilled = true; time.Sleep(time.Duration(b.N) * time.Microsecond); b.ReportMetric(1000, "ns/op") }

func BenchmarkFind(b *testing.B) {
    time.Sleep(time.Duration(b.N) * time.Microsecond)
    b.ReportMetric(cost(b.N, runtime.GOMAXPROCS(0), isFilled), "ns/op")
}
"""


@pytest.mark.extended
@pytest.mark.skipif(not shutil.which("go") or len(os.sched_getaffinity(0)) < 2, reason="not installed: go, or only one core")
def test_go_runs_for_a_second_on_all_processors_and_in_order(theirs):
    shop = "package shop\n\n//go:noinline\nfunc cost(calls, processors int, isFilled bool) float64 {{\n    {}\n    return 1000\n}}\n"
    commit(theirs, {"go.mod": "module example.org/shop\n\ngo 1.19\n", "shop_test.go": GO_BENCHMARKS, "shop.go": shop.format("")})
    assert theirs.call("init", "--no-ci", "--quiet").code == 0
    theirs.commit("Set up swarmperf")
    commit(theirs, {"shop.go": shop.format("if calls > 700000 && processors > 1 && isFilled { return 9000 }")})
    result, rows = gate(theirs, "--no-cause")
    assert result.code == 1 and "judged by plain runs" in rows["BenchmarkFind"]["note"], result.out + result.err


@pytest.mark.parametrize("is_filled", [False, True], ids=["empty", "filled by the user"])
def test_a_program_that_caches_in_the_home_folder_gets_a_first_run(theirs, tmp_path, is_filled):
    (cache := tmp_path / "home/.cache/shop").mkdir(parents=True)
    (tmp_path / "home/.shoprc").write_text("10")
    if is_filled:
        (cache / "index").write_text("10")
    theirs.environment["HOME"] = str(tmp_path / "home")
    script = ("steps=$(cat ~/.cache/shop/index 2> /dev/null || {{ mkdir -p ~/.cache/shop; cp ~/.shoprc ~/.cache/shop/index && echo {}; }})\n"
              "echo METRIC steps=$steps\n")
    toml = 'schema = 1\n[[suite]]\nname = "steps"\nkind = "metric"\nbetter = "less"\nexact = true\ncommand = "sh shop.sh"\n'
    commit(theirs, {"bench.toml": toml, "shop.sh": script.format(100)})
    commit(theirs, {"shop.sh": script.format(500)})
    result = theirs.call("gate", "--base", "HEAD~1", "--json")
    assert result.code == 1 and result.verdicts()["steps (first run)"] == "slower", result.out + result.err
    assert (cache / "index").read_text() == "10"


def test_a_quick_script_does_not_pass_because_its_first_runs_agree(theirs, tmp_path):
    """Its slow runs only begin after the first twelve, as happens by chance with a cost in every fourth run."""
    script = f'echo >> {tmp_path}/$1; runs=$(wc -l < {tmp_path}/$1); echo "METRIC time=$((1000 + runs % 2 + (runs > 12 && runs % 2) * $2))"\n'
    (tmp_path / "shop.sh").write_text(script)
    result = theirs.call("gate", "--kind", "metric", "--better", "less", "--json", "--base-suite", f"sh {tmp_path}/shop.sh old 0",
                         "--head-suite", f"sh {tmp_path}/shop.sh new 9000")
    assert result.code == 1, result.out + result.err
