"""Tests that a benchmark is only skipped if it reaches no changed code during a probe that lasts as long as a long run."""
import json
import shutil
import sys

import pytest
import scripted
from conftest import ROOT
from test_unchanged import NINJA, TOML, WIDE, gate

pytestmark = pytest.mark.extended

TINYBENCH = ROOT / "node_modules/tinybench"
needs_node = pytest.mark.skipif(not (TINYBENCH.is_dir() and shutil.which("node")), reason="not installed: node, tinybench")

# In each language, put() first calls flush() after 0.25 s of processor time, and idle() never does.
BENCH_CPP = """#include <benchmark/benchmark.h>
int put();
int idle();
static void BM_put(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(put()); }
static void BM_idle(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(idle()); }
BENCHMARK(BM_put);
BENCHMARK(BM_idle);
BENCHMARK_MAIN();
"""
SHOP_CPP = """#include <ctime>
#include <fstream>
__attribute__((noinline)) int flush() { static const int size = std::ifstream("data.txt").get(); return size + 11; }
volatile bool is_full;
int put() { return std::clock() > CLOCKS_PER_SEC / 4 ? flush() : 0; }
int idle() { return is_full ? flush() : 0; }
"""
SHOP_PY = """import time
first = []


def flush():
    return 11


def put():
    if not first:
        first.append(time.process_time())
    return time.process_time() > first[0] + 0.25 and flush()
"""
TEST_PY = "import shop\n\n\ndef test_idle(benchmark):\n    benchmark(len, '')\n\n\ndef test_put(benchmark):\n    benchmark(shop.put)\n"
PYTEST = f'schema = 1\n[[suite]]\nname = "pytest"\nkind = "pytest"\ncommand = "{sys.executable} -m pytest test_shop.py"\n'
SHOP_MJS = """let first, calls = 0;  // tinybench calls it once when it is added
function flush() { return 11; }
export function put() {
  const {user, system} = process.cpuUsage();
  return ++calls > 1 && user + system > (first ??= user + system) + 250000 && flush();
}
export function unused() { return 22; }
"""
BENCH_MJS = """import {Bench} from "tinybench";
import {put} from "./shop.mjs";
await new Bench().add("idle", () => 1).add("put", put).run();
"""
NODE = f"""schema = 1
[build]
commands = ["mkdir -p node_modules && cp -r '{TINYBENCH}' node_modules", "cp reader.cjs node_modules"]
[[suite]]
name = "bench"
kind = "tinybench"
command = "node bench.mjs"
"""
READER = 'exports.read = (path) => require("fs").promises.open(path).then((file) => file.close());\n'
NATIVE = {"build.ninja": NINJA, "bench.toml": TOML, "bench.cpp": BENCH_CPP, "parse.cpp": SHOP_CPP, "data.txt": "1", ".gitignore": "bench\n*.o\n.ninja*\n"}
SCRIPT = {"bench.toml": NODE, "bench.mjs": BENCH_MJS, "shop.mjs": SHOP_MJS, "reader.cjs": READER, ".gitignore": "node_modules\n"}


def commit(project, files):
    project.shares_machine = True
    project.write(**files)
    project.commit("a state")


def measured(project, files):
    commit(project, files)
    result, rows = gate(project)
    return {name.split("::")[-1] for name, row in rows.items() if row["unmeasured"] != "unchanged code"}, result


def findings(result):
    return {finding["code"]: finding["text"] for finding in result.json["findings"]}


@pytest.mark.parametrize("edit", [{"parse.cpp": SHOP_CPP.replace("11", "12")}, {"data.txt": "2"}], ids=["function", "file"])
def test_a_native_change_that_is_reached_late_is_measured(clocked, edit):
    commit(clocked, NATIVE)
    assert measured(clocked, edit)[0] == {"BM_put"}


def test_equal_code_needs_no_trial_unless_the_benchmark_opens_the_changed_source(project):
    reader = '#include <fstream>\nint put() { static const int first = std::ifstream("parse.cpp").get(); return first; }\nint idle() { return 0; }\n'
    commit(project, NATIVE | {"parse.cpp": reader})
    names, result = measured(project, {"parse.cpp": "// a comment\n" + reader})
    assert names == {"BM_put"} and "which files are used" in result.err and "once, to see" not in result.err, result.err


def test_a_suite_with_a_long_run_is_measured_if_it_opens_the_changed_source_late(clocked):
    reader = SHOP_CPP.replace("data.txt", "parse.cpp")
    commit(clocked, NATIVE | {"parse.cpp": reader, "bench.toml": TOML.replace("[[suite]]", '[[suite]]\nlong_run = "0.5s"')})
    assert measured(clocked, {"parse.cpp": "// a comment\n" + reader})[0] == {"BM_put"}


def test_a_file_that_is_built_from_a_changed_source_and_opened_late_is_measured(clocked):
    toml = TOML.replace('"ninja bench"', '"ninja bench", "cc -shared -o plugin.so plugin.c"')
    commit(clocked, NATIVE | {"bench.toml": toml, "parse.cpp": SHOP_CPP.replace("data.txt", "plugin.so"), "plugin.c": "int size = 1;\n"})
    assert measured(clocked, {"plugin.c": "int size = 2;\n"})[0] == {"BM_put"}


def test_a_python_function_that_is_called_late_is_measured(clocked):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    commit(clocked, {"bench.toml": PYTEST, "shop.py": SHOP_PY, "test_shop.py": TEST_PY})
    assert measured(clocked, {"shop.py": SHOP_PY.replace("11", "12")})[0] == {"test_put"}


@needs_node
def test_a_javascript_function_that_is_called_late_is_measured(clocked):
    commit(clocked, SCRIPT)
    names, result = measured(clocked, {"shop.mjs": SHOP_MJS.replace("11", "12").replace("22", "23")})
    assert names == {"put"}
    assert findings(result)["N052"] == "no benchmark runs 1 of the 2 changed functions: unused (shop.mjs)"


@needs_node
def test_a_comment_change_counts_if_a_package_reads_the_module(project):
    commit(project, SCRIPT | {"bench.mjs": 'import {read} from "./node_modules/reader.cjs";\nawait read("shop.mjs");\n' + BENCH_MJS})
    assert measured(project, {"shop.mjs": "// A comment.\n" + SHOP_MJS})[0] == {"idle", "put"}


@needs_node
def test_a_file_mode_change_counts_in_javascript(project):
    commit(project, SCRIPT | {"bench.mjs": 'import {statSync} from "node:fs";\nstatSync("hook");\n' + BENCH_MJS, "hook": ""})
    (project.folder / "hook").chmod(0o755)
    assert measured(project, {})[0] == {"idle", "put"}


def test_a_readme_change_needs_only_one_probe_of_the_old_version(project, tmp_path):
    log = tmp_path / "runs"
    counting = BENCH_CPP.replace("BENCHMARK_MAIN();", f"""#include <fstream>
static void BM_count(benchmark::State& s) {{ static auto& once = *new std::ofstream("{log}", std::ios::app) << "run" << std::endl; for (auto _ : s) put(); }}
BENCHMARK(BM_count);
BENCHMARK_MAIN();""").replace("BENCHMARK(BM_put);\nBENCHMARK(BM_idle);", "")
    commit(project, NATIVE | {"bench.cpp": counting})
    for text in "News.\n", "More news.\n":
        project.write(**{"README.md": text})
        assert project.call("gate", "--base", "HEAD").code == 0
        assert log.read_text() == "run\n"


def test_a_benchmark_that_tracing_slows_down_is_measured(project):
    commit(project, NATIVE | {"parse.cpp": '#include <unistd.h>\nint put() { return access("data.txt", 0); }\nint idle() { return 0; }\n'})
    names, result = measured(project, {"README.md": "News.\n"})
    assert names == {"BM_put"} and "so often" in findings(result)["N050"]


def test_the_first_run_of_a_program_with_a_cache_is_compared_too(project):
    script = 'test -e "$XDG_CACHE_HOME/memo" || {{ sleep {}; : > "$XDG_CACHE_HOME/memo"; }}\n'
    commit(project, {"bench.toml": 'schema = 1\n[[suite]]\nname = "lint"\nkind = "command"\ncommand = "sh lint.sh"\n', "lint.sh": script.format(0.01)})
    commit(project, {"lint.sh": script.format(0.1)})
    result, rows = gate(project, rules=WIDE)
    assert result.code == 1 and rows["lint (first run)"]["verdict"] == "slower", json.dumps(rows)


@pytest.mark.parametrize("script, is_cache", [
    ("mkdir -p .lint; c=1; test -e .lint/memo || { c=$cost; echo 1 > .lint/new; mv .lint/new .lint/memo; }; cat .lint/memo > /dev/null", True),
    ("c=1; grep -q 1 state || { c=$cost; echo 1 > state; }", True),
    ("c=1; echo 1 > report; echo 1 > scratch; cat scratch > /dev/null; rm scratch", False)], ids=["cache", "tracked", "output"])
def test_the_first_run_of_a_script_with_a_cache_in_the_project_is_compared_too(project, script, is_cache):
    toml = 'schema = 1\n[[suite]]\nname = "lint"\nkind = "metric"\ncommand = "sh lint.sh"\nbetter = "less"\n'
    commit(project, {"bench.toml": toml, "lint.sh": f"cost=10; {script}; echo METRIC cost=$c\n", "state": ""})
    commit(project, {"lint.sh": f"cost=30; {script}; echo METRIC cost=$c\n"})
    for _ in "with new trials", "with kept ones":
        verdicts = {"first run" in name: row["verdict"] for name, row in gate(project, rules=())[1].items()}
        assert verdicts == ({False: "same", True: "slower"} if is_cache else {False: "same"})


def test_a_large_gain_lists_the_functions_that_no_longer_run(project):
    checking = """#include <cstdio>
__attribute__((noinline)) int validate() { volatile int sum = 0; for (int i = 0; i < 9000; ++i) sum = sum + i; return sum; }
int put() { return validate() + 1; }
int idle() { return 0; }
"""
    commit(project, NATIVE | {"parse.cpp": checking})
    commit(project, {"parse.cpp": checking.replace("return validate() + 1;", 'static int once = fputs("warning: no schema\\n", stderr); return once;')})
    result, rows = gate(project, "--filter", "BM_put", rules=WIDE)
    assert result.code == 0 and rows["BM_put"]["verdict"] == "faster"
    assert "no longer enters validate;" in findings(result)["W132"] and findings(result)["W133"].endswith("warning: no schema")


def test_a_faster_version_that_leaves_a_coroutine_unawaited_is_incomparable(project):
    warning = "shop.py:7: RuntimeWarning: coroutine 'put' was never awaited"
    commit(project, scripted.files({"put": 1000}))
    commit(project, scripted.files({"put": 100}) | {"suite.sh": scripted.SUITE.replace("exec ", f'echo "{warning}" >&2; exec ')})
    result, rows = gate(project, rules=())
    assert result.code == 4 and rows["put"]["verdict"] == "incomparable" and "coroutine 'put' was never awaited" in rows["put"]["note"], result.out


def test_a_function_that_became_a_coroutine_is_incomparable(project, clocked):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    commit(project, {"bench.toml": PYTEST, "shop.py": "def put():\n    return sum(range(9000))\n", "test_shop.py": TEST_PY})
    commit(project, {"shop.py": "async def put():\n    return sum(range(9000))\n"})
    result, rows = gate(project, "--filter", "test_put", rules=WIDE)
    (row,) = rows.values()
    assert result.code != 0 and row["verdict"] == "incomparable" and "coroutine 'put' was never awaited" in row["note"]
    assert "put (shop.py)" in findings(result)["W132"]
