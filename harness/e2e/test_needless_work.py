"""Tests that nothing is built or run whose result is known. The builds and benchmarks write a line whenever they run."""
import json
import sys

import pytest
from conftest import ONE_PAIR, RELEASED, installed_tool, why_skipped
from test_init import BENCHMARKS, PROJECT, add

pytestmark = pytest.mark.extended

SHOP = 'def digest(n):\n    """Adds."""\n    return sum(range(n))\n'
SPEED = """import pytest, shop
@pytest.mark.parametrize("n", [100, 200])
def test_digest(benchmark, n):
    benchmark(shop.digest, n)
"""


def gate_of_last_commit(project):
    """Returns whether all benchmarks count as unchanged, and the steps that started a process."""
    project.shares_machine = True
    result = project.call("gate", "--base", "HEAD~1", "--json", *ONE_PAIR)
    assert result.json.get("results"), result.out + result.err
    is_unchanged = all(why_skipped(row) == "unchanged code" for row in result.json["results"])
    return is_unchanged, {step["name"] for step in result.json["steps"] if step["processes"] > 0}


@pytest.mark.parametrize("speed, edited, is_unchanged", [
    (SPEED, SHOP + "# The end.\n", True),
    (SPEED, SHOP.replace("Adds", "Sums"), True),
    (SPEED.replace("shop.digest, n", "lambda: open(shop.__file__).read()"), SHOP + "# The end.\n", False),
    (SPEED.replace("shop.digest, n", "lambda: shop.digest(len(shop.digest.__doc__))"), SHOP.replace("Adds", "Adds them"), False),
    (SPEED, SHOP.replace("(n):", "(n: int) -> int:"), True),
    (SPEED.replace("shop.digest, n", "lambda: shop.digest(len(shop.digest.__annotations__))"), SHOP.replace("(n):", "(n: int):"), False),
], ids=["comment", "docstring", "read as text", "docstring is used", "annotation", "annotation is used"])
def test_equal_python_code_only_runs_briefly(theirs, speed, edited, is_unchanged):
    pytest.importorskip("pytest_benchmark")
    command = json.dumps(f"{sys.executable} -m pytest -p no:xdist test_speed.py")
    add(theirs, {"shop.py": SHOP, "test_speed.py": speed, "bench.toml": f'schema = 1\n[[suite]]\nname = "py"\nkind = "pytest"\ncommand = {command}\n'})
    add(theirs, {"shop.py": edited})
    found, steps = gate_of_last_commit(theirs)
    assert found == is_unchanged and "survey" in steps
    assert not is_unchanged or "trials" not in steps


def test_a_docstring_that_may_be_used_late_gets_a_full_trial(theirs):
    pytest.importorskip("pytest_benchmark")
    command = json.dumps(f"{sys.executable} -m pytest -p no:xdist test_speed.py")
    add(theirs, {"shop.py": SHOP, "rule.py": '"""1"""\n', "late.py": "import rule\nsize = len(rule.__doc__)\n", "test_speed.py": SPEED,
                 "bench.toml": f'schema = 1\n[[suite]]\nname = "py"\nkind = "pytest"\ncommand = {command}\n'})
    add(theirs, {"rule.py": '"""1234"""\n'})
    is_unchanged, steps = gate_of_last_commit(theirs)
    assert "trials" in steps or not is_unchanged


DIGEST = """export function digest(n: number): string {
  return `${n}`;
}
export function flush(n: number) {
  return n + 1;
}
"""


@pytest.mark.parametrize("file, edited, is_equal", [
    ("shop.ts", DIGEST + "// The end.\n", True),
    ("shop.ts", "type Count = number | bigint;\n" + DIGEST.replace("digest(n: number): string", "digest<T extends Count>(n: T)"), True),
    ("shop.ts", DIGEST.replace("n + 1", "n + 2"), False),
    ("shop.ts", DIGEST.replace("(n: number): string", "(n: any)").replace("`${n}`", "` ${n}`"), False),
    ("shop.ts", DIGEST.replace("return n + 1", "return\ntype Count = number;\nn + 1"), False),
    ("late.ts", DIGEST.replace("n + 1", "n + 2"), False),
], ids=["comment", "types", "function that may run late", "types and a space in a string", "type that ends a statement",
        "module that may be loaded late"])
def test_equal_typescript_only_runs_briefly(theirs, file, edited, is_equal):
    modules = installed_tool("vitest") / "node_modules"
    settings = f'schema = 1\n[build]\ncommands = ["cp -al {modules} . || cp -a {modules} ."]\n'
    add(theirs, {"shop.ts": DIGEST, "late.ts": DIGEST, "package.json": '{"type": "module"}', ".gitignore": "node_modules\n",
                 "shop.bench.ts": 'import {bench} from "vitest";\nimport {digest} from "./shop.js";\nbench("digest", () => void digest(2));\n',
                 "bench.toml": settings + '[[suite]]\nname = "ts"\nkind = "vitest"\ncommand = "node_modules/.bin/vitest bench"\n'})
    add(theirs, {file: edited})
    is_unchanged, steps = gate_of_last_commit(theirs)
    assert (is_unchanged and "trials" not in steps) == is_equal, steps


def test_the_job_is_written_without_a_build(theirs, tmp_path):
    log = tmp_path / "built"
    settings = 'schema = 1\n[build]\ncommands = ["cmake -S . -B build", "cmake --build build", "go test -c ."]\n'
    add(theirs, {"CMakeLists.txt": f"{PROJECT}{BENCHMARKS}add_custom_command(TARGET quick PRE_LINK COMMAND touch {log})\n",
                 "work.cpp": "int main() {}\n", "bench.toml": settings + '[[suite]]\nname = "quick"\ncommand = "build/quick"\n'})
    result = theirs.call("init", "--only-ci", *RELEASED)
    assert result.code == 0 and not log.exists() and not (theirs.folder / "build").exists(), result.out + result.err
    job = (theirs.folder / ".github/workflows/performance.yml").read_text()
    assert "libbenchmark-dev" in job and "actions/setup-go" in job and "setup-python" not in job


@pytest.mark.weekly  # It waits for a script of 11 seconds.
def test_init_gives_a_long_script_its_own_build_folders(theirs):
    add(theirs, {"speed.sh": 'sleep 11\necho "METRIC time_ms=1"\n', ".gitignore": "built\n"})
    result = theirs.call("init", "--no-ci", "--build", "pwd > built", "--suite", "sh speed.sh")
    assert result.code == 0 and "separate_folders = true" in (theirs.folder / "bench.toml").read_text(), result.out + result.err


@pytest.mark.weekly  # Each run of its script takes a second.
def test_a_red_gate_does_not_settle_a_scripts_noisy_figure(theirs, tmp_path):
    runs = tmp_path / "runs"
    script = (f"import random, time\nprint(file=open('{runs}', 'a'))\ntime.sleep(1)\n"
              "print(f'steady: {%d * random.uniform(1, 1.001):.3f} ms')\nprint(f'noisy: {%d * random.uniform(1, 1.4):.3f} ms')\n")
    settings = f'schema = 1\n[[suite]]\nname = "speed"\nkind = "metric"\ncommand = "{sys.executable} speed.py"\n'
    add(theirs, {"speed.py": script % (100, 100), "bench.toml": settings})
    add(theirs, {"speed.py": script % (200, 105)})
    result = theirs.call("gate", "--base", "HEAD~1", "--no-cause")
    assert result.code == 1 and "the session stopped at the first slowdown" in result.out, result.out + result.err
    assert len(runs.read_text()) <= 30


def test_no_job_is_written_from_broken_settings(theirs):
    add(theirs, {"bench.toml": "schema = 1\n[build\n"})
    result = theirs.call("init", "--only-ci", *RELEASED)
    assert result.code == 2 and "bench.toml" in result.err and not (theirs.folder / ".github").exists(), result.out + result.err
