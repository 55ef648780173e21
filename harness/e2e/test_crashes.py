"""Tests that a crash costs only its benchmark, and that the headline names it, with the version and the line."""
import dataclasses
import sys
from typing import Any, Callable

import pytest
from conftest import BENCH_CPP, ROOT, installed_tool
from test_init_languages import needs

pytestmark = pytest.mark.usefixtures("clocked")
BRIEF = "--budget", "60s", "--layout", "as-built", "--tolerance", "50%"
EXTENDED, WEEKLY = pytest.mark.extended, pytest.mark.weekly


@dataclasses.dataclass
class Suite:
    """The first of its files has the marks LOADING, at the top level, and RUNNING, in the code of the benchmark `crashing`."""
    kind: str
    start: str
    files: dict[str, str]
    crashing: str
    others: list[str]
    build: tuple[str, ...] = ("true",)

    def write(self, project: Any, **marks: str) -> None:
        for name, text in self.files.items():
            for mark in "LOADING", "RUNNING":
                text = text.replace(mark, marks.get(mark.lower(), ""))
            (project.folder / name).parent.mkdir(exist_ok=True)
            (project.folder / name).write_text(text)

    def commit(self, project: Any, **marks: str) -> None:
        self.write(project, **marks)
        project.write(_dot_gitignore="__pycache__\nnode_modules\ntarget\n", bench_dot_toml=(
            f'schema = 1\n[build]\ncommands = {list(self.build)}\n[[suite]]\nname = "all"\nkind = "{self.kind}"\n{self.start}\nlong_run = "0.05s"\n'))
        project.commit("Add benchmarks")

    def line_of(self, mark: str) -> str:
        name, text = next(iter(self.files.items()))
        return f"{name}:{text[:text.index(mark)].count(chr(10)) + 1}"


SHOP_H = "#include <cstdlib>\nstatic int loaded = [] {\n  LOADING\n  return 1;\n}();\ninline int first(int n) {\n  RUNNING\n  return n;\n}\n"


def google_benchmark() -> Suite:
    # An empty loop would take twice as long on some processors, if the crash's code moves it.
    second = "inline unsigned second(unsigned n) { for (int i = 0; i < 500; ++i) { n = n * n + 1; asm volatile(\"\" : \"+r\"(n)); } return n; }\n"
    files = {"work.h": SHOP_H + second, "bench.cpp": BENCH_CPP}
    return Suite("benchmark", 'command = "./bench"', files, "first", ["second"], ("c++ -O1 -g1 bench.cpp -lbenchmark -lpthread -o bench",))


def catch2() -> Suite:
    header = "#define CATCH_CONFIG_ENABLE_BENCHMARKING\n#include <catch2/catch.hpp>\n"
    cases = '#include "work.h"\nTEST_CASE("a") { BENCHMARK("last") { return first(1); }; }\nTEST_CASE("b") { BENCHMARK("next") { return loaded; }; }\n'
    files = {"work.h": SHOP_H, "main.cpp": "#define CATCH_CONFIG_MAIN\n" + header, "bench.cpp": header + cases}
    return Suite("catch2", 'command = "./bench"', files, "a/last", ["b/next"], ("ccache c++ -c main.cpp", "c++ -g1 bench.cpp main.o -o bench"))


def go() -> Suite:
    files = {"shop.go": 'package shop\n\nimport "os"\n\nvar _ = os.Args\n\nfunc init() {\n\tLOADING\n}\n\nfunc Last() {\n\tRUNNING\n}\n',
             "go.mod": "module example.org/shop\n\ngo 1.21\n",
             "shop_test.go": 'package shop\n\nimport "testing"\n\nvar sink int\n\n'
                             'func spin(b *testing.B) {\n\tfor i := 0; i < b.N; i++ {\n\t\tsink += i\n\t}\n}\n\n'
                             'func BenchmarkA(b *testing.B) {\n\tb.Run("last", func(b *testing.B) { Last(); spin(b) })\n\tb.Run("next", spin)\n}\n\n'
                             "func BenchmarkB(b *testing.B) { spin(b) }\n"}
    return Suite("go", 'command = "./quick"', files, "BenchmarkA/last", ["BenchmarkA/next", "BenchmarkB"], ("go test -c -o quick",))


SHOP_PY = {"shop.py": "import os\nLOADING\n\n\ndef last():\n    RUNNING\n    return 1\n"}


def pytest_benchmark() -> Suite:
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    files = SHOP_PY | {"test_a.py": "import shop\n\n\ndef test_last(benchmark):\n    benchmark(shop.last)\n",
                       "test_b.py": "def test_next(benchmark):\n    benchmark(sum, range(99))\n"}
    return Suite("pytest", f'command = "{sys.executable} -m pytest"', files, "test_a.py::test_last", ["test_b.py::test_next"])


def asv() -> Suite:
    files = SHOP_PY | {"benchmarks/__init__.py": "", "benchmarks/a.py": "import shop\n\n\ndef time_last():\n    shop.last()\n",
                       "benchmarks/b.py": "def time_next():\n    sum(range(99))\n"}
    return Suite("asv", f"""command = "env PYTHONPATH=. '{installed_tool('asv')}/venv/bin/python' benchmarks\"""", files, "a.time_last", ["b.time_next"])


SHOP_JS = {"shop.mjs": "LOADING\nexport function last() {\n  RUNNING\n  return 1;\n}\n"}


def node_script(kind: str, package: str, script: str) -> Suite:
    files = SHOP_JS | {"bench.mjs": "import {last} from './shop.mjs';\n" + script}
    return Suite(kind, 'command = "node bench.mjs"', files, "last", ["first", "next"], (f"mkdir -p node_modules && cp -r {package} node_modules",))


# An empty `next` would be several times as slow after the others as alone, so the gate would run them before it, and it would crash, too.
ADD_THREE = ".add('first', () => 1).add('last', () => { globalThis.sink = last(); }).add('next', () => JSON.stringify(Array(99))).run();\n"


def tinybench() -> Suite:
    return node_script("tinybench", f"'{ROOT}/node_modules/tinybench'", "import {Bench} from 'tinybench';\nawait new Bench()" + ADD_THREE)


def benchmarkjs() -> Suite:
    packages = " ".join(f"'{ROOT}/node_modules/{name}'" for name in ("benchmark", "lodash", "platform"))
    return node_script("benchmarkjs", packages, "import Benchmark from 'benchmark';\nnew Benchmark.Suite()" + ADD_THREE)


def mitata() -> Suite:
    script = "import {bench, run} from 'mitata';\nbench('first', () => 1);\nbench('last', () => last());\nbench('next', () => 2);\nawait run();\n"
    return node_script("mitata", f"'{ROOT}/node_modules/mitata'", script)


def vitest() -> Suite:
    files = SHOP_JS | {"a.bench.mjs": "import {bench} from 'vitest';\nimport {last} from './shop.mjs';\nbench('last', () => { last(); });\n",
                       "b.bench.mjs": "import {bench} from 'vitest';\nbench('next', () => {});\n"}
    build = f"cp -r '{installed_tool('vitest')}/node_modules' .",
    return Suite("vitest", 'command = "node_modules/.bin/vitest bench"', files, "a.bench.mjs > last", ["b.bench.mjs > next"], build)


def cargo(kind: str, version: str, benchmarks: str, prefix: str) -> Suite:
    installed_tool("crates")
    files = {"src/lib.rs": "#![allow(unreachable_code)]\npub fn last() -> u32 {\n    RUNNING\n    1\n}\n", "benches/speed.rs": benchmarks,
             "Cargo.toml": '[package]\nname = "shop"\nversion = "1.0.0"\nedition = "2021"\n[[bench]]\nname = "speed"\nharness = false\n[dev-dependencies]\n'
                           f'{kind} = {{ version = "{version}", default-features = false }}\n[profile.bench]\nopt-level = 0\ndebug = 1\n'}
    return Suite(kind, 'built_by = "cargo bench --bench speed"', files, prefix + "last", [prefix + "next"])


def divan() -> Suite:
    benchmarks = "#[divan::bench]\nfn last() -> u32 { shop::last() }\n#[divan::bench]\nfn next() -> u32 { 2 }\nfn main() { divan::main() }\n"
    return cargo("divan", "0.1", benchmarks, "speed::")


def criterion() -> Suite:
    benchmarks = ('fn all(c: &mut criterion::Criterion) {\n    c.bench_function("last", |b| b.iter(shop::last)).bench_function("next", |b| b.iter(|| 2));\n}\n'
                  "criterion::criterion_group!(benches, all);\ncriterion::criterion_main!(benches);\n")
    return cargo("criterion", "0.5", benchmarks, "")


def jmh() -> Suite:
    files = {"shop/Shop.java": "package shop;\nclass Shop {\n  static int last() {\n    RUNNING\n    return 1;\n  }\n}\n",
             "shop/Speed.java": "package shop;\nimport org.openjdk.jmh.annotations.Benchmark;\npublic class Speed {\n"
                                "  @Benchmark public int last() { return Shop.last(); }\n  @Benchmark public int next() { return 2; }\n}\n"}
    build = f"cp -r '{installed_tool('jmh')}/lib' .", "javac -cp 'lib/*' -processor org.openjdk.jmh.generators.BenchmarkProcessor -d classes shop/*.java"
    return Suite("jmh", "command = \"java -cp 'classes:lib/*' org.openjdk.jmh.Main -wi 1 -w 50ms\"", files, "shop.Speed.last", ["shop.Speed.next"], build)


def whole_program() -> Suite:
    start = f'command = "{sys.executable} -c \'import shop; shop.last()\'"\n[[suite]]\nname = "other"\nkind = "command"\ncommand = "true"'
    return Suite("command", start, SHOP_PY, "all", ["other"])


def case(suite: Callable[[], Suite], name: str, code: str, *marks: Any, has_line: bool = True) -> Any:
    return pytest.param(suite, code, has_line, marks=marks, id=f"{suite.__name__}-{name}")


def check_crash(project: Any, name: str, line: str, others: list[str]) -> None:
    result = project.call("gate", "--base", "HEAD", *BRIEF, "--json")
    assert result.code == 5, result.out + result.err
    assert result.json["headline"].startswith(f"Gate failed: {name} did not run ({line and line + ' in '}head: "), result.out
    verdicts = result.verdicts()
    assert verdicts.pop(name) == "failed" and set(verdicts) == set(others), verdicts
    assert set(verdicts.values()) <= {"same", "unsure"}, verdicts


SEGFAULT, THROW_JS, KILL_JS = "*(volatile int*)nullptr = 1;", "throw new Error('no data');", "process.kill(process.pid, 'SIGSEGV');"


# The weekly cases take the same way through swarmperf as a quicker one, or only differ in their slow tools.
@pytest.mark.parametrize("make, crash, has_line", [
    case(google_benchmark, "signal", SEGFAULT),
    case(google_benchmark, "exception", "if (n > 0) throw n;", EXTENDED),
    case(google_benchmark, "exit", "if (n > 0) std::exit(3);", EXTENDED),
    case(catch2, "signal", SEGFAULT, WEEKLY),
    case(go, "panic", 'panic("no data")', needs("go")),
    case(go, "exit", "os.Exit(3)", needs("go"), EXTENDED),
    case(pytest_benchmark, "exception", "raise KeyError(1)"),
    case(pytest_benchmark, "signal", "os.abort()", EXTENDED),
    case(pytest_benchmark, "exit", "os._exit(0)", EXTENDED, has_line=False),
    case(asv, "exception", "raise KeyError(1)", EXTENDED),
    case(whole_program, "exception", "raise KeyError(1)", EXTENDED),
    case(tinybench, "exit", "process.exit(0);"),
    case(tinybench, "exception", THROW_JS, EXTENDED),
    case(tinybench, "signal", KILL_JS, EXTENDED, has_line=False),
    case(benchmarkjs, "exception", THROW_JS, WEEKLY),
    case(mitata, "exit", "process.exit(1);", WEEKLY),
    case(vitest, "exception", THROW_JS, WEEKLY),
    case(vitest, "signal", KILL_JS, WEEKLY, has_line=False),
    case(divan, "panic", 'panic!("no data");', needs("cargo"), WEEKLY),
    case(divan, "exit", "std::process::exit(3);", needs("cargo"), WEEKLY),
    case(criterion, "signal", "std::process::abort();", needs("cargo"), WEEKLY),
    case(jmh, "exception", 'if (true) throw new IllegalStateException("no data");', needs("javac"), WEEKLY)])
def test_a_crash_in_a_benchmark(theirs: Any, make: Callable[[], Suite], crash: str, has_line: bool) -> None:
    suite = make()
    suite.commit(theirs)
    suite.write(theirs, running=crash)
    check_crash(theirs, suite.crashing, suite.line_of("RUNNING") if has_line else "", suite.others)


@EXTENDED
@pytest.mark.parametrize("make, crash, has_line", [
    case(pytest_benchmark, "exception", "import absent", WEEKLY), case(pytest_benchmark, "signal", "os.abort()", WEEKLY),
    case(asv, "exception", "import absent"), case(vitest, "exception", THROW_JS, WEEKLY)])
def test_a_crash_in_an_import_costs_only_the_files_that_need_it(theirs: Any, make: Callable[[], Suite], crash: str, has_line: bool) -> None:
    suite = make()
    suite.commit(theirs)
    suite.write(theirs, loading=crash)
    check_crash(theirs, suite.crashing, suite.line_of("LOADING"), suite.others)


@pytest.mark.parametrize("make, crash, has_line", [
    case(tinybench, "exception", THROW_JS), case(google_benchmark, "signal", SEGFAULT, EXTENDED), case(go, "panic", 'panic("no data")', needs("go"), EXTENDED)])
def test_a_suite_that_crashes_at_its_start_still_gets_a_headline_and_a_comment(theirs: Any, make: Callable[[], Suite], crash: str, has_line: bool) -> None:
    suite, comment = make(), theirs.folder.parent / "comment.md"
    suite.commit(theirs)
    suite.write(theirs, loading=crash)
    result = theirs.call("gate", "--base", "HEAD", *BRIEF, "--markdown", comment)
    place = f"{suite.line_of('LOADING')} in head: "
    assert result.code == 5 and result.out.startswith(f"FAIL  the benchmarks did not run ({place}"), result.out + result.err
    assert place in comment.read_text().replace("&#58;", ":")


def test_a_suite_that_crashes_beside_another_has_its_line(theirs: Any) -> None:
    suite = tinybench()
    suite.start += '\n[[suite]]\nname = "other"\nkind = "command"\ncommand = "true"'
    suite.commit(theirs)
    suite.write(theirs, loading=THROW_JS)
    check_crash(theirs, "suite all", "shop.mjs:1", ["other"])


@needs("go")
@EXTENDED
def test_a_new_benchmark_that_crashes_is_not_merely_new(theirs: Any) -> None:
    suite = go()
    suite.start, suite.build = 'command = "go test ."', ("true",)
    suite.commit(theirs)
    suite.files["shop_test.go"] += '\nfunc BenchmarkNew(b *testing.B) { panic("no data") }\n'
    suite.write(theirs)
    check_crash(theirs, "BenchmarkNew", "shop_test.go:20", [suite.crashing, *suite.others])


@EXTENDED
def test_a_file_that_only_the_new_version_can_import_is_not_compared(theirs: Any) -> None:
    suite = pytest_benchmark()
    suite.commit(theirs, loading="import absent")
    suite.write(theirs)
    result = theirs.call("gate", "--base", "HEAD", *BRIEF, "--json")
    assert set(result.verdicts()) == {suite.crashing, *suite.others}, result.out
    assert "test_a.py::test_last only runs in the new version" in result.json["headline"]
