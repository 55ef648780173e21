"""Tests that a crash costs only its benchmark, and that the headline names it, with the version and the line."""
import sys

import pytest
from conftest import ROOT, WORK_H
from test_init_languages import needs

BRIEF = "--budget", "2s", "--layout", "as-built", "--tolerance", "50%"


def start(project, kind, command, files, build="true"):
    project.git("rm", "-q", "bench.cpp", "work.h")
    project.write(**files, _dot_gitignore="__pycache__\nnode_modules\n", bench_dot_toml=(
        f'schema = 1\n[build]\ncommands = ["{build}"]\n[[suite]]\nname = "all"\nkind = "{kind}"\ncommand = "{command}"\nlong_run = "0.05s"\n'))
    project.commit("Start again")


def edit(project, file, old, new):
    text = (project.folder / file).read_text()
    assert old in text
    project.write(**{file: text.replace(old, new)})


def check_crash(project, name, line, others):
    result = project.call("gate", "--base", "HEAD", *BRIEF, "--json")
    assert result.code == 5, result.out + result.err
    assert result.json["headline"].startswith(f"Gate failed: {name} did not run ({line and line + ' in '}head: "), result.json["headline"]
    verdicts = result.verdicts()
    assert verdicts.pop(name) == "failed" and set(verdicts) == set(others), verdicts
    assert set(verdicts.values()) <= {"same", "unsure"}, verdicts


GO = {"go.mod": "module example.org/shop\n\ngo 1.21\n",
      "shop.go": 'package shop\n\nimport "os"\n\nvar _ = os.Args\n\nfunc Last() int {\n\treturn 1\n}\n',
      "shop_test.go": 'package shop\n\nimport "testing"\n\nvar sink int\n\nfunc spin(b *testing.B) {\n\tfor i := 0; i < b.N; i++ {\n\t\tsink += i\n\t}\n}\n\n'
                      'func BenchmarkA(b *testing.B) {\n\tb.Run("last", func(b *testing.B) { Last(); spin(b) })\n\tb.Run("next", spin)\n}\n\n'
                      "func BenchmarkB(b *testing.B) { spin(b) }\n"}


@needs("go")
@pytest.mark.parametrize("crash", ['panic("no data")', pytest.param("os.Exit(3)", marks=pytest.mark.extended)])
def test_go(project, crash):
    start(project, "go", "./quick", GO, "go test -c -o quick")
    edit(project, "shop.go", "\treturn 1", f"\t{crash}\n\treturn 1")
    check_crash(project, "BenchmarkA/last", "shop.go:8", ["BenchmarkA/next", "BenchmarkB"])


@needs("go")
@pytest.mark.extended
def test_a_new_benchmark_that_crashes_is_not_merely_new(project):
    start(project, "go", "go test .", GO)
    edit(project, "shop_test.go", "func BenchmarkB", 'func BenchmarkNew(b *testing.B) { panic("no data") }\n\nfunc BenchmarkB')
    check_crash(project, "BenchmarkNew", "shop_test.go:18", ["BenchmarkA/last", "BenchmarkA/next", "BenchmarkB"])


PYTHON = {"shop.py": "import os\n\n\ndef last():\n    return 1\n", "test_a.py": "import shop\n\n\ndef test_last(benchmark):\n    benchmark(shop.last)\n",
          "test_b.py": "def test_next(benchmark):\n    benchmark(sum, range(99))\n"}


@pytest.mark.parametrize("old, new, line", [
    ("return 1", "raise KeyError(1)", "shop.py:5"),
    pytest.param("return 1", "os.abort()", "shop.py:5", marks=pytest.mark.extended),
    pytest.param("return 1", "os._exit(0)", "", marks=pytest.mark.extended),
    pytest.param("import os", "import absent", "shop.py:1", marks=pytest.mark.extended)], ids=["exception", "signal", "exit", "import"])
def test_python(project, old, new, line):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    start(project, "pytest", f"{sys.executable} -m pytest", PYTHON)
    edit(project, "shop.py", old, new)
    check_crash(project, "test_a.py::test_last", line, ["test_b.py::test_next"])


@pytest.mark.extended
def test_a_file_that_only_the_new_version_can_import_is_not_compared(project):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    start(project, "pytest", f"{sys.executable} -m pytest", PYTHON | {"shop.py": PYTHON["shop.py"].replace("import os", "import absent")})
    edit(project, "shop.py", "import absent", "import os")
    result = project.call("gate", "--base", "HEAD", *BRIEF, "--json")
    assert set(result.verdicts()) == {"test_a.py::test_last", "test_b.py::test_next"}, result.out
    assert "test_a.py::test_last only runs in the new version" in result.json["headline"]


TINYBENCH = {"shop.mjs": "export function last() {\n  return 1;\n}\n",
             "bench.mjs": f"import {{Bench}} from '{ROOT}/node_modules/tinybench/dist/index.js';\nimport {{last}} from './shop.mjs';\n"
                          "await new Bench().add('first', () => 1).add('last', () => { globalThis.sink = last(); }).add('next', () => 2).run();\n"}


@needs("node")
@pytest.mark.parametrize("crash, line", [
    ("process.exit(0)", "shop.mjs:2"), pytest.param("throw new Error('no data')", "shop.mjs:2", marks=pytest.mark.extended),
    pytest.param("process.kill(process.pid, 'SIGSEGV')", "", marks=pytest.mark.extended)], ids=["exit", "exception", "signal"])
def test_javascript(project, crash, line):
    start(project, "tinybench", "node bench.mjs", TINYBENCH)
    edit(project, "shop.mjs", "return 1", crash)
    check_crash(project, "last", line, ["first", "next"])


@pytest.mark.parametrize("crash", ["*(volatile int*)nullptr = n;", pytest.param("if (n > 0) throw n;", marks=pytest.mark.extended),
                                   pytest.param("if (n > 0) __builtin_exit(3);", marks=pytest.mark.extended)], ids=["signal", "exception", "exit"])
def test_machine_code_gets_its_line_from_the_tracer(project, crash):
    project.write(work_dot_h=WORK_H.replace("first(int n) { ", f"first(int n) {{\n  {crash}\n"))
    check_crash(project, "first", "work.h:4", ["second"])


def test_a_suite_that_crashes_at_its_start_still_gets_a_headline_and_a_comment(project, tmp_path):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    start(project, "pytest", f"{sys.executable} -m pytest", PYTHON | {"conftest.py": "import shop\n"})
    edit(project, "shop.py", "import os", "import absent")
    result = project.call("gate", "--base", "HEAD", "--markdown", tmp_path / "comment.md")
    assert result.code == 5 and result.out.startswith("FAIL  the benchmarks did not run (head: shop.py:1: "), result.out + result.err
    assert "No module named" in result.err and "shop.py" in (tmp_path / "comment.md").read_text()


@needs("node")
@pytest.mark.extended
@pytest.mark.parametrize("later", ["Promise.resolve().then(work)", "setTimeout(work)"])
def test_work_that_nobody_awaits_is_no_gain(project, later):
    work = "function work() {\n  for (let i = 0; i < 1e5; ++i) globalThis.sink ^= i;\n}\nexport function last() {\n  work();\n}\n"
    start(project, "tinybench", "node bench.mjs", TINYBENCH | {"shop.mjs": work})
    edit(project, "shop.mjs", "  work();", f"  {later};")
    (row,) = project.call("gate", "--base", "HEAD", "--filter", "last", "--tolerance", "50%", "--json").json["results"]
    assert row["verdict"] == "incomparable" and "nobody awaits" in row["note"], row
