"""Tests that benchmarks in a changed WebAssembly module under Node are only measured if they can reach the changed code."""
import shutil
from pathlib import Path

import pytest
from conftest import why_skipped

HOST = Path(__file__).resolve().parents[2] / "build/release/swarmperf-control-node"
CLANG, LINKER = (next(filter(None, map(shutil.which, names)), None) for names in (["clang++-14", "clang++"], ["wasm-ld-14", "wasm-ld"]))
NINJA = f"""
rule cc
  command = {CLANG} --target=wasm32 -O2 -nostdlib -fno-exceptions -c $in -o $out
rule link
  command = {LINKER} --no-entry $in -o $out
build host.o: cc host.cpp
build first.o: cc first.cpp
build second.o: cc second.cpp
build suite.wasm: link host.o first.o second.o
"""
TOML = """schema = 1
[build]
commands = ["ninja suite.wasm"]
artefacts = ["suite.wasm", "suite.mjs", "node"]
[[suite]]
name = "node"
command = "node --single-threaded --no-liftoff suite.mjs"
"""
HEADER = """#pragma once
struct Benchmark {
  Benchmark(const char* declaration, double (*run)(double), const char* file = __builtin_FILE());
  const char* declaration; double (*run)(double); const char* file; Benchmark* next;
};
#define DECLARED(name, file) \\
  "{\\"name\\":\\"" name "\\",\\"version\\":1,\\"tags\\":[\\"gate\\"],\\"clock\\":\\"cpu\\",\\"source\\":\\"" file ":9\\",\\"metrics\\":[]}"
"""
HOST_SOURCE = """#include "benchmark.h"
#define EXPORT(name) extern "C" __attribute__((export_name(#name)))
namespace bench { namespace { Benchmark*& specs() { static Benchmark* all; return all; } } }  // as harness/bench calls its list
using bench::specs;
static Benchmark* prepared;
Benchmark::Benchmark(const char* d, double (*r)(double), const char* f) : declaration(d), run(r), file(f), next(specs()) { specs() = this; }
static Benchmark* at(int i) { Benchmark* b = specs(); while (i-- > 0) b = b->next; return b; }
extern "C" void __wasm_call_ctors();
EXPORT(_initialize) void initialize() { __wasm_call_ctors(); }
EXPORT(suite_count) int count() { int n = 0; for (Benchmark* b = specs(); b; b = b->next) ++n; return n; }
EXPORT(suite_declaration) const char* declaration(int i) { return at(i)->declaration; }
EXPORT(suite_select) int select(int) { return 1; }
EXPORT(suite_prepare) void prepare(int i) { prepared = at(i); }
EXPORT(suite_run) double run(double n) { prepared->run(n); return n; }
EXPORT(suite_check) const char* check() { return ""; }
EXPORT(suite_bytes_per_op) double bytes() { return 0; }
EXPORT(suite_items_per_op) double items() { return 0; }
EXPORT(suite_metric_count) int metrics() { return 0; }
"""
SOURCE = """#include "benchmark.h"
static volatile unsigned sink;
__attribute__((noinline)) static unsigned NAME_step(unsigned x) { for (int i = 0; i < 300; ++i) x = x * 31 + 7; sink = x; return x; }
static double run(double n) { unsigned x = 1; for (double i = 0; i < n; ++i) x = NAME_step(x); return x; }
static Benchmark it(DECLARED("NAME", "NAME.cpp"), run);
"""
pytestmark = [pytest.mark.extended, pytest.mark.skipif(not (CLANG and LINKER and HOST.exists()), reason="needs clang++, wasm-ld and the release build")]


def commit_edit(project, old, new):
    shutil.copytree(HOST / "node", project.folder / "node")
    shutil.copy(HOST / "suite.mjs", project.folder)
    sources = {f"{name}.cpp": SOURCE.replace("NAME", name) for name in ("first", "second")}
    project.write(**{"build.ninja": NINJA, "bench.toml": TOML, "benchmark.h": HEADER, "host.cpp": HOST_SOURCE, ".gitignore": "*.o\n*.wasm\n.ninja*\n"},
                  **sources)
    project.commit("two benchmarks")
    project.write(**{"first.cpp": sources["first.cpp"].replace(old, new)})
    project.commit("one of them changes")


def test_a_slowdown_in_a_module_gets_its_function(project):
    commit_edit(project, "i < 300", "i < 3000")
    result = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--filter", "first", "--json")
    (row,) = result.json["results"]
    assert row["verdict"] == "slower" and (row["cause"]["function"] == "first_step" or row["cause"]["reason"] == "no time"), row


def test_only_benchmarks_that_reach_the_change_in_a_module_are_measured(project):
    commit_edit(project, "* 31", "* 31 * x")
    result = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--budget", "5s", "--json")
    rows = {row["benchmark"]: row for row in result.json["results"]}
    assert why_skipped(rows["second"]) == "unchanged code", result.json
    assert why_skipped(rows["first"]) is None, rows["first"]
