"""Tests `init` on small projects in several languages and build systems. Without edits, the files that it writes must list the
benchmarks, and build and measure a clean checkout."""
import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest
from conftest import BENCH_CPP, ONE_PAIR, RELEASED, ROOT, WORK_H
from test_init import add, config_of, suites_in

pytestmark = pytest.mark.extended

GO_TEST = """package {package}

import ("os"; "testing")

func Benchmark{name}(b *testing.B) {{
    text, err := os.ReadFile("testdata/words.txt")
    if err != nil {{ b.Fatal(err) }}
    for i := 0; i < b.N; i++ {{ _ = len(string(text)) }}
}}
"""
PYTHON_TEST = """from slug import slug


def test_slug(benchmark):
    assert benchmark(slug, "A b") == "a-b"


def test_nothing_measured():
    pass
"""
OWN_CLOCK = """#include <cstdio>
#include <ctime>
volatile unsigned x;
int main() {
  long n = 0;
  for (std::clock_t end = std::clock() + CLOCKS_PER_SEC / 4; std::clock() < end; ++n) for (int i = 0; i < 9999; ++i) x += i;
  std::printf("%ld\\n", n);
}
"""
OWN_WORK = """volatile unsigned x;
int main() { for (int i = 0; i < 200000000; ++i) x += i; }
"""


def needs(*programs):
    missing = [program for program in programs if not shutil.which(program)]
    return pytest.mark.skipif(bool(missing), reason=f"not installed: {', '.join(missing)}")


@pytest.fixture
def with_python(theirs, tmp_path):
    """Gives the project the Python that runs these tests, because the first one on the PATH may lack their packages."""
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/python3").write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} "$@"\n')
    (tmp_path / "bin/python3").chmod(0o755)
    theirs.environment["PATH"] = f"{tmp_path / 'bin'}:{theirs.environment['PATH']}"
    theirs.environment["PIP_NO_INDEX"] = "1"


def check_init(project, *benchmarks, options=()):
    """Checks init, list, and a gate that has no time to measure. Returns the output of init."""
    project.shares_machine = True
    result = project.call("init", "--no-ci", *options)
    assert result.code == 0, result.err
    listed = project.call("list", "--json")
    assert {row["benchmark"] for row in listed.json["results"]} == set(benchmarks), listed.err + config_of(project.folder)
    project.commit("measure")
    assert project.git("status", "--porcelain") == "", "what a build leaves is ignored"
    gate = project.call("gate", "--base", "HEAD", "--head", "HEAD", "--all", *ONE_PAIR, "--json")
    assert {row["benchmark"] for row in gate.json.get("results", [])} == set(benchmarks), gate.out + gate.err
    return result.out


@needs("go")
def test_go(theirs):
    """Two packages have a benchmark of the same name, each benchmark reads data in its package's folder, and one package doesn't build."""
    files = {"go.mod": "module example.org/x\n\ngo 1.18\n",
             "broken/x_test.go": "package broken\n\nimport \"testing\"\n\nfunc BenchmarkX(b *testing.B) { nothing }\n"}
    for package, name in ("one", "Read"), ("two", "Read"), ("three", "Other"):
        files |= {f"{package}/{package}.go": f"package {package}\n", f"{package}/{package}_test.go": GO_TEST.format(package=package, name=name),
                  f"{package}/testdata/words.txt": "a b\n"}
    add(theirs, files)
    output = check_init(theirs, "BenchmarkOther", "BenchmarkRead", "two/BenchmarkRead")
    assert "sh -c" not in config_of(theirs.folder), "a program behind a script gets no layouts"
    assert "broken: left out: it does not build" in output and "nothing" in output


@needs("go")
def test_go_without_a_module(theirs):
    """Many libraries predate Go modules, and some still have no go.mod."""
    add(theirs, {"words/words.go": "package words\n", "words/words_test.go": GO_TEST.format(package="words", name="Read"),
                 "words/testdata/words.txt": "a b\n"})
    check_init(theirs, "BenchmarkRead")


@needs("go")
def test_go_with_a_module_that_the_workspace_does_not_list(theirs):
    add(theirs, {"go.mod": "module example.org/x\n\ngo 1.18\n", "go.work": "go 1.18\n\nuse .\n", "words.go": "package words\n",
                 "bench/go.mod": "module example.org/x/bench\n\ngo 1.18\n", "bench/bench.go": "package bench\n",
                 "bench/bench_test.go": GO_TEST.format(package="bench", name="Read"), "bench/testdata/words.txt": "a b\n"})
    check_init(theirs, "BenchmarkRead")


@pytest.mark.usefixtures("with_python")
@pytest.mark.parametrize("place", ["", "src/"])
def test_python(theirs, place):
    add(theirs, {"pyproject.toml": "[project]\nname = 'slug'\nversion = '1'\n[tool.pytest.ini_options]\naddopts = '--cov=slug'\nfilterwarnings = ['error']\n",
                 f"{place}slug/__init__.py": "import warnings\nwarnings.warn('an old Python')\ndef slug(text):\n    return text.lower().replace(' ', '-')\n",
                 "tests/test_slug.py": PYTHON_TEST})
    check_init(theirs, "tests/test_slug.py::test_slug")


@pytest.mark.weekly  # The test of a conftest.py covers missing imports.
@pytest.mark.usefixtures("with_python")
def test_python_with_a_missing_import_in_one_file(theirs):
    add(theirs, {"pyproject.toml": "[project]\nname = 'slug'\nversion = '1'\n",
                 "slug/__init__.py": "def slug(text):\n    return text.lower().replace(' ', '-')\n", "benchmarks/test_slug.py": PYTHON_TEST,
                 "benchmarks/test_others.py": "import absent_package\n\n\ndef test_absent(benchmark):\n    benchmark(absent_package.run)\n"})
    output = check_init(theirs, "benchmarks/test_slug.py::test_slug")
    assert "benchmarks/test_others.py: left out" in output and "No module named 'absent_package'" in output
    assert not (theirs.folder / "build-python").exists(), "installing the package didn't help"


@pytest.mark.usefixtures("with_python")
@pytest.mark.parametrize("folder", ["benchmarks/gpu", "gpu"])
def test_python_with_a_missing_import_in_a_conftest(theirs, folder):
    add(theirs, {"slug.py": "def slug(text):\n    return text.lower().replace(' ', '-')\n", "benchmarks/test_slug.py": PYTHON_TEST,
                 f"{folder}/conftest.py": "import absent_package\n", f"{folder}/test_gpu.py": "def test_gpu(benchmark):\n    benchmark(int)\n"})
    output = check_init(theirs, "benchmarks/test_slug.py::test_slug")
    assert f"{folder}/test_gpu.py: left out" in output and "No module named 'absent_package'" in output


@pytest.mark.weekly
@pytest.mark.usefixtures("with_python")
def test_python_with_a_test_that_outlasts_the_limit(theirs):
    add(theirs, {"slug.py": "def slug(text):\n    return text.lower().replace(' ', '-')\n", "benchmarks/test_slug.py": PYTHON_TEST,
                 "benchmarks/test_waits.py": "import time\n\n\ndef test_waits(benchmark):\n    benchmark(time.sleep, 1000)\n"})
    output = " ".join(check_init(theirs, "benchmarks/test_slug.py::test_slug").split())
    assert "benchmarks/test_waits.py::test_waits: left out: it did not end within" in output


@pytest.mark.usefixtures("with_python")
def test_python_application_that_is_not_a_package(theirs):
    """The package in the subfolder would be imported from wherever it's installed, so init skips its benchmark."""
    add(theirs, {"requirements.txt": "", "slug.py": "def slug(text):\n    return text.lower().replace(' ', '-')\n", "test_slug.py": PYTHON_TEST,
                 "client/pyproject.toml": "", "client/tests/test_client.py": "def test_client(benchmark):\n    benchmark(int)\n"})
    check_init(theirs, "test_slug.py::test_slug")


@pytest.mark.usefixtures("with_python")
@pytest.mark.parametrize("folder, files", [(".venv-bench", {"requirements.txt": "absent-package\n"}), ("build-python", {"slug/speedups.pyx": ""})])
def test_python_folders_of_the_user_are_not_replaced(theirs, folder, files):
    add(theirs, {"pyproject.toml": "[project]\nname = 'slug'\nversion = '1'\n", "slug/__init__.py": "", "benchmarks/test_slug.py": PYTHON_TEST} | files)
    (theirs.folder / folder).mkdir()
    (theirs.folder / folder / "mine").touch()
    for options in [], ["--suite", "python3 slug/__init__.py"]:
        refused = theirs.call("init", "--no-ci", *options)
        assert refused.code != 0 and f"{folder} wasn't made by init" in refused.out + refused.err
        assert os.listdir(theirs.folder / folder) == ["mine"]


def test_python_packages_in_an_inactive_environment(theirs, tmp_path):
    add(theirs, {"pyproject.toml": "[project]\nname = 'slug'\nversion = '1'\n", "slug/__init__.py": "", "benchmarks/test_slug.py": PYTHON_TEST})
    for program in tmp_path / "python", tmp_path / "python3", tmp_path / "pytest", theirs.folder / ".venv/bin/python":
        program.parent.mkdir(parents=True, exist_ok=True)
        program.write_text(f"#!/bin/sh\nexit {int('.venv' not in str(program))}\n")
        program.chmod(0o755)
    theirs.environment["PATH"] = f"{tmp_path}:{theirs.environment['PATH']}"
    theirs.environment.pop("VIRTUAL_ENV", None)
    refused = theirs.call("init", "--no-ci")
    assert refused.code == 6 and "pytest-benchmark is in .venv, which isn't active: . .venv/bin/activate" in refused.err


@needs("meson", "ninja", "pkg-config")
def test_meson(theirs):
    add(theirs, {"meson.build": "project('x', 'cpp')\nif get_option('benchmarks')\n  needed = [dependency('benchmark'), dependency('threads')]\n"
                 "  place = environment()\n  place.set('PLACE', meson.source_root())\n"
                 "  benchmark('quick', executable('quick', 'bench.cpp', dependencies: needed), env: place)\nendif\n",
                 "meson_options.txt": "option('benchmarks', type: 'boolean', value: false)\n", "bench.cpp": BENCH_CPP, "work.h": WORK_H})
    check_init(theirs, "first", "second")
    assert "-Dbenchmarks=true" in config_of(theirs.folder) and "env PLACE=. build/quick" in config_of(theirs.folder)


@pytest.mark.weekly  # test_meson covers the rest of this build.
@needs("meson", "ninja")
def test_meson_disables_a_missing_optional_dependency(theirs):
    """The project's own error message names the option."""
    add(theirs, {"meson.build": "project('x', 'cpp')\nif get_option('enable-odd')\n  if not dependency('no-such-library', required: false).found()\n"
                 "    error('''Needs no-such-library.\nYou can disable it with -Denable-odd=false.''')\n  endif\nendif\n"
                 "executable('my_bench', 'bench.cpp', dependencies: [dependency('benchmark'), dependency('threads')])\n",
                 "meson_options.txt": "option('enable-odd', type: 'boolean', value: true)\n", "bench.cpp": BENCH_CPP, "work.h": WORK_H})
    check_init(theirs, "first", "second")
    assert "-Denable-odd=false" in config_of(theirs.folder)


@needs("meson", "ninja", "valgrind")
def test_a_program_behind_a_wrapper_is_detected(theirs):
    """Meson's environment variables need `env`, and libtool adds a wrapper script. Such a wrapper isn't the program that does the work."""
    add(theirs, {"meson.build": "project('x', 'cpp')\nplace = environment()\nplace.set('PLACE', meson.source_root())\n"
                 "benchmark('work', executable('work', 'work.cpp'), env: place)\n", "work.cpp": OWN_WORK})
    check_init(theirs, "work")


@needs("meson", "ninja", "valgrind")
def test_init_explains_why_there_is_nothing_to_measure(theirs):
    add(theirs, {"meson.build": "project('x', 'cpp')\nbenchmark('usage', executable('usage', 'usage.cpp'))\n", "usage.cpp": "int main() {}\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code == 6 and "usage: it ends at once" in result.err, result.err
    assert not (theirs.folder / "bench.toml").exists()


@needs("make")
def test_make(theirs):
    """`make bench` would run the benchmarks. A copy of a program counts as the same suite."""
    add(theirs, {"Makefile": "all: tool\ntool: tool.cpp\n\tc++ -o $@ $<\nmy_bench: bench.cpp work.h\n"
                 "\tc++ -O1 $(CXXFLAGS) -o $@ $< -lbenchmark -lpthread\n\tcp $@ spare\nbench: my_bench\n\t./my_bench\n.PHONY: all bench\n",
                 "tool.cpp": "int main() {}\n", "bench.cpp": BENCH_CPP, "work.h": WORK_H})
    check_init(theirs, "first", "second")
    assert suites_in(config_of(theirs.folder)) == ["my_bench"]


@needs("make")
def test_make_with_a_shared_library_that_the_loader_does_not_find(theirs):
    """No target is marked as phony, and `run_benchmarks` would run the benchmarks."""
    add(theirs, {"Makefile": "all: lib/libwork.so\nlib/libwork.so: work.cpp\n\tmkdir -p lib\n\tc++ -shared -fPIC -o $@ $<\n"
                 "benchmark: bin/my_bench\nrun_benchmarks: benchmark\n\tfalse\n"
                 "bin/my_bench: bench.cpp work.h lib/libwork.so\n\tmkdir -p bin\n"
                 "\tc++ -O1 $(CXXFLAGS) -o $@ $< -Llib -Wl,--no-as-needed -lwork -lbenchmark -lpthread\n",
                 "work.cpp": "int work() { return 1; }\n", "bench.cpp": BENCH_CPP, "work.h": WORK_H})
    check_init(theirs, "first", "second")
    assert 'command = "env LD_LIBRARY_PATH=lib bin/my_bench"' in config_of(theirs.folder)


@needs("make")
def test_make_with_a_custom_configure_script(theirs):
    """There's no Makefile until the script has run."""
    (theirs.folder / "configure").touch(0o755)
    add(theirs, {"configure": "#!/bin/sh\nsed s/@flags@/-O1/ Makefile.in > Makefile\n",
                 "Makefile.in": "all:\nmy_bench: bench.cpp work.h\n\tc++ @flags@ -o $@ $< -lbenchmark -lpthread\n",
                 "bench.cpp": BENCH_CPP, "work.h": WORK_H})
    check_init(theirs, "first", "second")


@needs("make")
def test_no_suite_is_invented_for_a_project_without_benchmarks(theirs):
    add(theirs, {"Makefile": "words: words.cpp\n\tc++ -o $@ $<\ncheck: words\n\t./words\n", "words.cpp": "int main() {}\n", ".gitignore": "words\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and "found a project with a Makefile, but no benchmark" in result.out, result.err
    assert suites_in(config_of(theirs.folder)) == [] and "my_bench" not in config_of(theirs.folder)
    assert (theirs.folder / ".gitignore").read_text() == "words\n/swarmperf.db*\n/report.html\n"
    named = theirs.call("init", "--no-ci", "--force", "--suite", "./words")
    assert named.code == 0 and suites_in(config_of(theirs.folder)) == ["words"], named.err
    assert '\n[try]\nchecks = ["make check"]\n' in config_of(theirs.folder)


@pytest.mark.measures
@needs("make", "valgrind")
def test_a_program_without_a_framework_is_timed_if_its_work_is_fixed(theirs):
    rule = "\tc++ -O1 $(CXXFLAGS) -o $@ $<\n"
    rules = f"bench_work: work.cpp\n{rule}bench_clock: clock.cpp\n{rule}bench_usage: usage.cpp\n{rule}"
    add(theirs, {"Makefile": f"all: bench_work bench_clock bench_usage\n{rules}",
                 "work.cpp": OWN_WORK, "clock.cpp": OWN_CLOCK, "usage.cpp": "int main() {}\n"})
    output = check_init(theirs, "bench_work")
    assert "bench_clock: left out: it works for a fixed time" in output
    assert "bench_usage: left out: it ends at once" in output


@pytest.mark.measures
@needs("make", "valgrind")
def test_a_program_that_works_for_a_fixed_time_is_suggested_as_a_script(theirs):
    add(theirs, {"Makefile": "bench: clock.cpp\n\tc++ -O1 -o $@ $<\n", "clock.cpp": OWN_CLOCK, ".gitignore": "bench\n"})
    result = theirs.call("init", "--no-ci")
    assert "it works for a fixed time" in result.err and "swarmperf init --no-ci --suite ./bench" in result.err, result.err


@pytest.mark.weekly  # The test of a custom configure script takes the same steps.
@needs("make", "autoreconf", "libtoolize")
def test_autotools(theirs):
    add(theirs, {"configure.ac": "AC_INIT([x], [1])\nAM_INIT_AUTOMAKE([foreign])\nAC_PROG_CXX\n"
                 "AC_ARG_ENABLE([benchmarks], AS_HELP_STRING([--enable-benchmarks], [build them]))\n"
                 "AM_CONDITIONAL([BENCHMARKS], [test x$enable_benchmarks = xyes])\nAC_CONFIG_FILES([Makefile])\nAC_OUTPUT\n",
                 "Makefile.am": "if BENCHMARKS\nEXTRA_PROGRAMS = my_bench\n"
                 "my_bench_SOURCES = bench.cpp work.h\nmy_bench_LDADD = -lbenchmark -lpthread\nendif\n",
                 "bench.cpp": BENCH_CPP, "work.h": WORK_H})
    check_init(theirs, "first", "second")
    assert "--enable-benchmarks" in config_of(theirs.folder)


@pytest.mark.weekly  # It compiles criterion. test_build_once.py runs init with cargo, too.
@needs("cargo")
def test_cargo(theirs):
    """criterion depends on a crate with the same name as this package."""
    theirs.environment |= {"CARGO_PROFILE_BENCH_OPT_LEVEL": "0", "CARGO_PROFILE_RELEASE_OPT_LEVEL": "0"}
    rust = ROOT / "ci/studies/fixture/rust"
    files = {str(path.relative_to(rust)): path.read_text() for path in rust.rglob("*") if path.is_file()}
    files["Cargo.toml"] = files["Cargo.toml"].replace('name = "languages"', 'name = "itoa"').replace('version = "0.3"', 'version = "0.5"')
    files["Cargo.toml"] += 'required-features = ["measure"]\n[[bench]]\nname = "old"\n[features]\nmeasure = []\n'
    add(theirs, files | {"benches/old.rs": "#![feature(test)]\n#[bench]\nfn b(_: &mut u8) {}\n", ".gitignore": "target\nCargo.lock\n"})
    names = re.findall(r'bench_function\("(.*?)"', (rust / "benches/work.rs").read_text())
    assert "old: left out: it measures with #[bench]" in check_init(theirs, *names)


TINYBENCH = ROOT / "node_modules/tinybench"
SORTS_JS = 'import {Bench} from "tinybench";\nawait new Bench().add("few", () => [3, 1, 2].sort()).run();\n'


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_npm(theirs):
    """tinybench is vendored in the project, so that npm needs no network."""
    shutil.copytree(TINYBENCH, theirs.folder / "tools/tinybench")
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "file:tools/tinybench"}}',
                 "bench/sorts.js": 'import {Bench} from "tinybench";\nconst bench = new Bench();\n'
                 'bench.add("few", () => [3, 1, 2].sort());\nawait bench.run();\n',
                 "bench/typed.ts": 'import {Bench} from "tinybench";\nawait new Bench().add("typed", (): number[] => [2, 1].sort()).run();\n'})
    subprocess.run(["npm", "install", "--offline", "--package-lock-only", "--ignore-scripts"], cwd=theirs.folder, check=True, capture_output=True)
    theirs.commit("lock")
    assert "left out" not in check_init(theirs, "few", "typed")


@needs("npm")
@pytest.mark.parametrize("command, suite", [("node speed.js", "speed"), ("npm run speed", "run-words")])
def test_the_dependencies_of_a_named_script_are_installed(theirs, command, suite):
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "main": "built.js", "dependencies": {"words": "file:tools/words"}, '
                 '"scripts": {"build": "cp source.js built.js", "speed": "run-words speed.js"}}',
                 ".npmrc": "offline=true\naudit=false\n", ".gitignore": "node_modules\nbuilt.js\n",
                 "tools/words/package.json": '{"name": "words", "version": "1.0.0", "bin": {"run-words": "run.js"}}',
                 "tools/words/run.js": "#!/usr/bin/env node\nrequire(process.cwd() + '/' + process.argv[2]);\n",
                 "tools/words/index.js": "module.exports = 9;\n",
                 "source.js": 'module.exports = require("words");\n',
                 "speed.js": 'console.log(`METRIC words_per_second=${require("./built.js")}`);\n'})
    check_init(theirs, suite, options=("--suite", command))


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_scripts_with_duplicate_benchmark_names_are_all_measured(theirs):
    shutil.copytree(TINYBENCH, theirs.folder / "tools/tinybench")
    script = 'import {Bench} from "tinybench";\nawait new Bench().add("clone", () => [3, 1, 2].slice()).run();\n'
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "file:tools/tinybench"}}',
                 ".npmrc": "offline=true\naudit=false\n", "bench-thread.js": script, "bench.js": script})
    assert "left out" not in check_init(theirs, "clone", "bench/clone")


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_a_script_that_another_one_imports_is_measured_once(theirs):
    """A script that does nothing when it's imported remains a separate suite."""
    shutil.copytree(TINYBENCH, theirs.folder / "tools/tinybench")
    load, run = 'import {Bench} from "tinybench";\n', 'await new Bench().add("%s", () => [3, 1, 2].sort()).run();\n'
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "file:tools/tinybench"}}',
                 ".npmrc": "offline=true\naudit=false\n", "bench/few.js": load + run % "few",
                 "bench/own.js": load + 'if (process.argv[1].endsWith("own.js")) ' + run % "many",
                 "bench/whole.js": load + 'import "./few.js";\nimport "./own.js";\n' + run % "many"})
    check_init(theirs, "many", "whole/few", "whole/many")
    assert suites_in(config_of(theirs.folder)) == ["own", "whole"]


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_npm_with_a_package_for_the_benchmarks(theirs):
    """The project has no lock file, one script only works if another script starts it, and the root package's own installation fails."""
    shutil.copytree(TINYBENCH, theirs.folder / "tools/tinybench")
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "scripts": {"postinstall": "exit 1"}}', ".npmrc": "offline=true\naudit=false\n",
                 "bench/package.json": '{"private": true, "type": "module", "dependencies": {"tinybench": "file:../tools/tinybench"}}',
                 "bench/all.js": 'import {Worker} from "node:worker_threads";\n'
                 'for (const name of ["few", "many"]) new Worker(new URL("./one.js", import.meta.url), {workerData: {name}});\n',
                 "bench/one.js": 'import {Bench} from "tinybench";\nimport {workerData} from "node:worker_threads";\n'
                 'await new Bench().add(workerData.name, () => [3, 1, 2].sort()).run();\n'})
    output = check_init(theirs, "few", "many")
    assert "left out" not in output and suites_in(config_of(theirs.folder)) == ["all"]
    assert "npm install --no-package-lock --ignore-scripts" in config_of(theirs.folder)


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_npm_in_a_folder_of_another_project(theirs):
    """Vendored code isn't measured."""
    shutil.copytree(TINYBENCH, theirs.folder / "js/tools/tinybench")
    package = '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "file:tools/tinybench"}}'
    add(theirs, {"words.c": "", "js/package.json": package, "js/.npmrc": "offline=true\naudit=false\n", "js/bench/sorts.js": SORTS_JS,
                 "third_party/y/package.json": package, "third_party/y/bench.js": SORTS_JS})
    assert "left out" not in check_init(theirs, "few")


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_a_package_that_cannot_be_installed_does_not_affect_the_others(theirs):
    shutil.copytree(TINYBENCH, theirs.folder / "tools/tinybench")
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "file:tools/tinybench"}}',
                 ".npmrc": "offline=true\naudit=false\n", "sorts.js": SORTS_JS, "peers/others.js": 'import "no-such-package";\n' + SORTS_JS,
                 "peers/package.json": '{"private": true, "type": "module", "dependencies": {"no-such-package": "0.0.99999"}}'})
    assert "others: left out: cd peers && npm install --no-package-lock fails: " in check_init(theirs, "few")


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_a_workspace_is_installed_as_a_whole(theirs):
    """On its own, npm can't resolve the packages that pnpm and yarn link to each other ("workspace:*")."""
    shutil.copytree(TINYBENCH, theirs.folder / "tools/tinybench")
    add(theirs, {"package.json": '{"name": "x", "private": true, "workspaces": ["./packages/*"]}', ".npmrc": "offline=true\naudit=false\n",
                 "packages/speed/package.json": '{"name": "speed", "version": "1.0.0", "type": "module", '
                 '"devDependencies": {"tinybench": "file:../../tools/tinybench"}}',
                 "packages/speed/sorts.js": SORTS_JS})
    check_init(theirs, "few")
    assert "cd packages" not in config_of(theirs.folder)


VITEST = """#!/usr/bin/env node
const {readFileSync, writeFileSync} = require("fs");
const name = readFileSync("dist/name.txt", "utf8").trim();  // is only there in the folder of the package, and once that is built
const benchmarks = [{name, swarmperf: {values: [1e-6, 1e-6], operations: 9, steady: true}}];
writeFileSync(process.argv.find((one) => one.startsWith("--outputJson=")).slice(13),
              JSON.stringify({files: [{groups: [{fullName: "src/sorts.bench.js > sorts", benchmarks}]}]}));
"""


@needs("npm")
def test_a_workspace_package_may_have_its_own_vitest(theirs):
    """Uses a fake Vitest, so that npm needs no network."""
    add(theirs, {"package.json": '{"name": "x", "private": true, "workspaces": ["packages/*"]}', ".npmrc": "offline=true\naudit=false\n",
                 ".gitignore": "node_modules\ndist\n", "tools/vitest/cli.js": VITEST,
                 "tools/vitest/package.json": '{"name": "vitest", "version": "3.0.0", "bin": {"vitest": "cli.js"}}',
                 "packages/speed/package.json": '{"name": "speed", "version": "1.0.0", "devDependencies": {"vitest": "file:../../tools/vitest"}, '
                 '"scripts": {"build": "mkdir -p dist && cp name.txt dist"}}',
                 "packages/speed/name.txt": "few\n", "packages/speed/src/sorts.bench.js": ""})
    assert "left out" not in check_init(theirs, "src/sorts.bench.js > sorts > few")
    config = config_of(theirs.folder)
    assert '"env -C packages/speed ../../node_modules/.bin/vitest bench"' in config
    assert '"npm install --no-package-lock"' in config and '"cd packages/speed && npm run build"' in config


@needs("npm")
@pytest.mark.parametrize("read, is_built", [("name.txt", False), ("dist/name.txt", True)])
def test_a_package_is_only_built_if_vitest_reads_the_result(theirs, read, is_built):
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "devDependencies": {"vitest": "file:tools/src"}, '
                 '"scripts": {"build": "mkdir -p dist && cp name.txt dist"}}', ".npmrc": "offline=true\naudit=false\n",
                 ".gitignore": "node_modules\ndist\n", "tools/src/cli.js": VITEST.replace("dist/name.txt", read),
                 "tools/src/package.json": '{"name": "vitest", "version": "3.0.0", "bin": {"vitest": "cli.js"}}',
                 "name.txt": "few\n", "src/sorts.bench.js": ""})
    check_init(theirs, "src/sorts.bench.js > sorts > few")
    assert ('"npm run build"' in config_of(theirs.folder)) == is_built


@needs("npm")
def test_a_shared_vitest_runs_in_each_packages_folder(theirs):
    """The fake Vitest needs a file that only exists in the package's own folder."""
    add(theirs, {"package.json": '{"name": "x", "private": true, "workspaces": ["packages/*"], "devDependencies": {"vitest": "file:tools/vitest"}}',
                 ".npmrc": "offline=true\naudit=false\n", ".gitignore": "node_modules\n", "tools/vitest/cli.js": VITEST.replace("dist/", ""),
                 "tools/vitest/package.json": '{"name": "vitest", "version": "3.0.0", "bin": {"vitest": "cli.js"}}',
                 "packages/speed/package.json": '{"name": "speed", "version": "1.0.0"}', "packages/speed/name.txt": "few\n",
                 "packages/speed/src/sorts.bench.js": ""})
    assert "left out" not in check_init(theirs, "src/sorts.bench.js > sorts > few")
    assert '"env -C packages/speed ../../node_modules/.bin/vitest bench"' in config_of(theirs.folder)


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_the_job_installs_the_yarn_that_init_ran_with(theirs, tmp_path):
    yaml = pytest.importorskip("yaml")
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "*"}}', "yarn.lock": "",
                 "bench/sorts.js": SORTS_JS})
    programs = tmp_path / "programs"
    programs.mkdir()
    for name in "node", "npm", "git":
        (programs / name).symlink_to(shutil.which(name))
    theirs.environment["PATH"] = f"{programs}:/usr/bin:/bin"
    enabling = "npm install --global corepack && corepack enable"
    if not shutil.which("yarn", path=theirs.environment["PATH"]):
        refused = theirs.call("init", "--no-ci")
        assert refused.code == 6 and f"yarn is not installed: {enabling}" in refused.err
    (programs / "yarn").write_text(f"#!/bin/sh\n[ $1 != --version ] || exec echo 1.22.22\nmkdir -p node_modules && cp -r '{TINYBENCH}' node_modules\n")
    (programs / "yarn").chmod(0o755)
    result = theirs.call("init", "--ci", "gitlab", *RELEASED)
    assert result.code == 0, result.err
    job = yaml.safe_load((theirs.folder / ".gitlab-ci.yml").read_text())["performance"]
    assert re.fullmatch(r"node:\d+", job["image"]) and any(" yarn@1.22.22" in line for line in job["before_script"])


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_a_lock_file_that_is_too_old_for_pnpm_is_left_out(theirs, tmp_path):
    """Uses a fake pnpm. From version 9 on, pnpm can't read the lock files of version 7."""
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "*"}}',
                 "pnpm-lock.yaml": "lockfileVersion: 5.4\n", ".gitignore": "node_modules\n",
                 "sorts.js": SORTS_JS})
    (tmp_path / "pnpm").write_text('#!/bin/sh\ncase "$*" in --version) exit;; *frozen*) echo "Lockfile not compatible with current pnpm"; exit 1;; esac\n'
                                   f"mkdir -p node_modules && cp -r '{TINYBENCH}' node_modules\n")
    (tmp_path / "pnpm").chmod(0o755)
    theirs.environment["PATH"] = f"{tmp_path}:{theirs.environment['PATH']}"
    assert "pnpm can't install the versions of the lock file" in check_init(theirs, "few")
    assert 'commands = ["pnpm install --no-lockfile"]' in config_of(theirs.folder)


@needs("npm")
@pytest.mark.skipif(not TINYBENCH.exists(), reason="not installed: tinybench (scripts/setup)")
def test_yarn_2_and_later_get_different_options(theirs, tmp_path):
    """Uses a fake Yarn. Like the real one, it writes archives unless a setting selects node_modules."""
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "type": "module", "devDependencies": {"tinybench": "*"}}',
                 "yarn.lock": "__metadata:\n  version: 8\n", ".gitignore": "node_modules\n.pnp.cjs\n",
                 "sorts.js": SORTS_JS})
    (tmp_path / "yarn").write_text('#!/bin/sh\ncase "$*" in *frozen*|*ignore*|*no-lock*) echo "Unsupported option"; exit 1;; esac\n'
                                   '[ -e .yarnrc.yml ] || [ "$YARN_NODE_LINKER" ] || exec touch .pnp.cjs\n'
                                   f"rm -f .pnp.cjs && mkdir -p node_modules && cp -r '{TINYBENCH}' node_modules\n")
    (tmp_path / "yarn").chmod(0o755)
    theirs.environment["PATH"] = f"{tmp_path}:{theirs.environment['PATH']}"
    (theirs.folder / ".pnp.cjs").touch()
    check_init(theirs, "few")
    assert 'commands = ["YARN_NODE_LINKER=node-modules yarn install --immutable"]' in config_of(theirs.folder)
    assert (theirs.folder / ".pnp.cjs").exists(), "the user's installation stays"
    add(theirs, {".yarnrc.yml": "nodeLinker: node-modules\n"})
    assert theirs.call("init", "--no-ci", "--force").code == 0
    assert 'commands = ["yarn install --immutable"]' in config_of(theirs.folder)


@needs("npm")
def test_a_failed_npm_install_is_reported(theirs):
    add(theirs, {"package.json": '{"name": "x", "version": "1.0.0", "devDependencies": {"vitest": "0.0.99999"}}', "x.bench.js": "",
                 ".npmrc": "offline=true\naudit=false\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code == 6 and "npm install --no-package-lock fails: " in result.err and not (theirs.folder / "bench.toml").exists()


def test_a_failed_configuration_suggests_an_option(theirs):
    add(theirs, {"CMakeLists.txt": "cmake_minimum_required(VERSION 3.16)\nproject(x CXX)\noption(X_WITH_NOTHING \"\" ON)\n"
                 "if(X_WITH_NOTHING)\n  find_package(Nothing REQUIRED)\nendif()\n"})
    result = theirs.call("init")
    assert result.code == 6 and "swarmperf init --cmake=-DX_WITH_NOTHING=OFF" in result.err
    assert not (theirs.folder / "bench.toml").exists() and not (theirs.folder / ".github").exists()
    assert theirs.call("init", "--cmake=-DX_WITH_NOTHING=OFF").code == 0
