"""Tests that the first gate reuses the build of `init`, and that dependencies are built once for both versions. The builds log each compilation."""
import json
import pathlib
import shutil
import subprocess
from typing import Any

import pytest
from conftest import ONE_PAIR
from test_init import add
from test_init_languages import needs

pytestmark = pytest.mark.extended

BENCHMARK = """#include <benchmark/benchmark.h>
extern "C" int work(), dependency();
static void b(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(work() + dependency()); }
BENCHMARK(b);
BENCHMARK_MAIN();
"""
SOURCES = {"bench.cpp": BENCHMARK, "work.c": "int work(void) { return 1; }\n", "dependency.c": "int dependency(void) { return 2; }\n"}
CMAKE = {"CMakeLists.txt": "cmake_minimum_required(VERSION 3.16)\nproject(x C CXX)\nfind_package(benchmark REQUIRED)\n"
         "add_library(dependency SHARED dependency.c)\nadd_executable(quick bench.cpp work.c)\n"
         "target_link_libraries(quick dependency benchmark::benchmark)\n"}
MESON = {"meson.build": "project('x', 'c', 'cpp')\nbenchmark('quick', executable('quick', 'bench.cpp', 'work.c', "
         "dependencies: dependency('benchmark'), link_with: shared_library('dependency', 'dependency.c')))\n"}


def log_compilations(project: Any) -> pathlib.Path:
    log, compiler = project.folder.parent / "log", project.folder.parent / "cc"
    compiler.write_text(f'#!/bin/sh\necho "$*" >> {log}\nexec cc "$@"\n')
    compiler.chmod(0o755)
    project.environment["CC"] = str(compiler)
    return log


def first_gate(project: Any, change: dict[str, str]) -> Any:
    project.shares_machine = True
    project.commit("measure")
    add(project, change)
    gate = project.call("gate", "--base", "HEAD~1", *ONE_PAIR, "--json")
    assert gate.json.get("results"), gate.out + gate.err
    return gate


@pytest.mark.parametrize("files", [pytest.param(CMAKE, marks=needs("ninja"), id="cmake"),
                                   pytest.param(MESON, marks=[pytest.mark.weekly, needs("meson", "ninja", "pkg-config")], id="meson")])
def test_the_first_gate_compiles_only_what_changed_since_init(theirs: Any, files: dict[str, str]) -> None:
    log = log_compilations(theirs)
    add(theirs, SOURCES | files)
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    first_gate(theirs, {"work.c": "int work(void) { return 3; }\n"})
    compiled = [line.rsplit("/")[-1] for line in log.read_text().splitlines() if " -c " in line]
    assert (compiled.count("dependency.c"), compiled.count("work.c")) == (1, 3)
    shutil.rmtree(theirs.environment["SWARMPERF_CACHE"])
    run = theirs.call("run", "--processes", "1", "--json")
    assert [row["benchmark"] for row in run.json["results"]] == ["b"], "the copy of the program finds the copy of its library"
    assert "work.c" in json.dumps(run.json["findings"]), "the program is older than this source"
    subprocess.run(["ninja", "-C", "build", "libdependency.so"], cwd=theirs.folder, check=True, capture_output=True)


@needs("ninja")
def test_a_cache_that_was_restored_from_an_archive_compiles_only_what_changed(theirs: Any) -> None:
    log, cache = log_compilations(theirs), pathlib.Path(theirs.environment["SWARMPERF_CACHE"])
    add(theirs, SOURCES | CMAKE)
    assert theirs.call("init", "--no-ci").code == 0
    archive = cache.parent / "cache.tar"
    subprocess.run(["tar", "--posix", "--create", "--file", archive, cache.name], cwd=cache.parent, check=True)
    shutil.rmtree(cache)
    subprocess.run(["tar", "--extract", "--file", archive], cwd=cache.parent, check=True)
    first_gate(theirs, {"work.c": "int work(void) { return 3; }\n"})
    assert sum(" -c " in line and line.endswith("/dependency.c") for line in log.read_text().splitlines()) == 1


@needs("ninja")
def test_a_build_that_needs_an_ignored_file_runs_in_the_project_folder(theirs: Any) -> None:
    add(theirs, SOURCES | CMAKE | {".gitignore": "dependency.c\n"})
    result = theirs.call("init", "--no-ci")
    assert "building there" in result.err and (theirs.folder / "build/quick").exists(), result.err
    assert result.code == 6 and "not in a clean checkout" in result.err and "dependency.c" in result.err


RUST_BENCHMARK = """// It only imitates criterion::Criterion, which takes long to compile.
fn main() {
    assert!(std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/data")).unwrap() == b"VERSION");
    println!("b: benchmark");
    dependency::value!();
}
"""


def add_crate_with_dependency(project: Any) -> pathlib.Path:
    """Adds a crate whose dependency comes from a folder that replaces the registry. The dependency is a procedural macro, which cargo builds as a
    shared library."""
    home, log = project.folder.parent / "cargo", project.folder.parent / "log"
    crate = home / "crates/dependency"
    (crate / "src").mkdir(parents=True)
    (home / "config.toml").write_text(f'[source.crates-io]\nreplace-with = "own"\n[source.own]\ndirectory = "{crate.parent}"\n')
    (crate / ".cargo-checksum.json").write_text('{"files": {}}')
    (crate / "Cargo.toml").write_text('[package]\nname = "dependency"\nversion = "1.0.0"\n[lib]\nproc-macro = true\n')
    (crate / "src/lib.rs").write_text('include!(concat!(env!("OUT_DIR"), "/value.rs"));\n')
    macro = "extern crate proc_macro; use proc_macro::TokenStream; #[proc_macro] pub fn value(all: TokenStream) -> TokenStream { all }"
    (crate / "build.rs").write_text(f'fn main() {{ std::fs::write(std::env::var("OUT_DIR").unwrap() + "/value.rs", "{macro}").unwrap(); }}\n')
    wrapper = home / "wrapper"
    wrapper.write_text(f'#!/bin/sh\necho "$*" >> {log}\nexec "$@"\n')
    wrapper.chmod(0o755)
    project.environment |= {"CARGO_HOME": str(home), "RUSTC_WRAPPER": str(wrapper)}
    add(project, {"Cargo.toml": '[package]\nname = "x"\nversion = "1.0.0"\nedition = "2021"\n[dev-dependencies]\ndependency = "1"\n'
                  '[[bench]]\nname = "quick"\nharness = false\n', "src/lib.rs": "", "benches/quick.rs": RUST_BENCHMARK, "data": "VERSION"})
    return log


@needs("cargo")
def test_crates_are_compiled_once_even_if_each_version_needs_its_own_folder(theirs: Any) -> None:
    log = add_crate_with_dependency(theirs)
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    gate = first_gate(theirs, {"benches/quick.rs": RUST_BENCHMARK.replace("VERSION", "NEW"), "data": "NEW"})
    assert "separate_folders = true" in (theirs.folder / "bench.toml").read_text() and "folder of its own" not in gate.err
    assert log.read_text().count("--crate-name dependency ") == 1
    programs = list(pathlib.Path(theirs.environment["SWARMPERF_CACHE"]).glob("*/source/*/target/swarmperf/quick"))
    assert len(programs) == 4, "those of init, both versions, and the old version with the edited benchmark"
    for program in programs:
        assert str(program.parents[2]).encode() in program.read_bytes()
    exit_codes = sorted(subprocess.run([program], capture_output=True).returncode for program in programs)
    assert exit_codes == [0, 0, 0, 101], "only the edited benchmark doesn't fit the old version's data"


@needs("npm")
def test_npm_packages_are_installed_once(theirs: Any, tmp_path: pathlib.Path) -> None:
    log, npm = tmp_path / "log", tmp_path / "bin/npm"
    npm.parent.mkdir()
    npm.write_text(f'#!/bin/sh\necho "$*" >> {log}\nmkdir -p node_modules/words && echo "module.exports = 9" > node_modules/words/index.js\n'
                   "touch node_modules/.package-lock.json\n")
    npm.chmod(0o755)
    theirs.environment["PATH"] = f"{npm.parent}:{theirs.environment['PATH']}"
    script = 'console.log("METRIC used_bytes=" + require("words"));\n'
    add(theirs, {"package.json": '{"dependencies": {"words": "1"}}', "package-lock.json": "{}", "speed.js": script, ".gitignore": "node_modules\n"})
    result = theirs.call("init", "--no-ci", "--suite", "node speed.js")
    assert result.code == 0, result.err
    first_gate(theirs, {"speed.js": script + "\n"})
    assert log.read_text() == "ci\n"
