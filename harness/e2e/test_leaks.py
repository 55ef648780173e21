"""Looks for leaks in each language. The last commit turns NEW from 0 into 1. Then `leak` retains 4 KiB in each call, and so does `local`, but
only through a variable of the benchmark. `cache` keeps its last 500 blocks, and `result` returns a larger one, and neither is a leak."""
import json
import shutil
import sys

import pytest
from conftest import ROOT, TOOL, installed_tool
from test_init import add
from test_init_languages import needs
from test_large_inputs import capped

CPP = """#include <cstdlib>
#include <memory>
#include <vector>
void* block() { for (volatile int i = 0; i < 500; i = i + 1) {} return std::malloc(4096); }  // here
void leak() { void* volatile one = block(); if (!NEW) std::free(one); }
void cache() { static void* recent[1 + 499 * NEW]; static unsigned calls; void*& one = recent[calls++ % (1 + 499 * NEW)]; std::free(one); one = block(); }
struct Log {
  std::vector<std::shared_ptr<void>> all;
  void add() { all.emplace_back(block(), std::free); if (!NEW) all.clear(); }
};
"""
RUST = """#[inline(never)]
pub fn block(size: usize) -> Vec<u8> { vec![1; size] } // here
pub fn leak() { let one = std::hint::black_box(block(4096)); if NEW == 1 { std::mem::forget(one) } }
pub fn add(all: &mut Vec<Vec<u8>>) { all.push(block(4096)); if NEW == 0 { all.clear() } }
pub fn result() -> Vec<u8> { block(64 + 64 * NEW) }
"""
PYTHON = """import collections
kept, recent = collections.deque(maxlen=None if NEW else 1), collections.deque(maxlen=1 + 499 * NEW)
def block(): return bytes(4096)  # here
def leak(): kept.append(block())
def cache(): recent.append(block())
def result():
    cycle = [bytes(64 + 640 * NEW)]
    cycle.append(cycle)
    return cycle
"""
JAVASCRIPT = """const kept = [], recent = [];
let calls = 0;
function block() { return new Array(512).fill(0.5); } // here
export function leak() { kept[NEW * calls++] = block(); }
export function cache() { recent[calls++ % (1 + 499 * NEW)] = block(); }
"""


def google():
    return "benchmark", 'command = "./bench"', ["c++ -g -O1 bench.cpp -lbenchmark -lpthread -o bench"], {"shop.h": CPP, "bench.cpp": """
#include <benchmark/benchmark.h>
#include "shop.h"
void BM_leak(benchmark::State& s) { for (auto _ : s) leak(); }
void BM_cache(benchmark::State& s) { for (auto _ : s) cache(); }
void BM_local(benchmark::State& s) { Log log; for (auto _ : s) log.add(); }
BENCHMARK(BM_leak); BENCHMARK(BM_cache); BENCHMARK(BM_local); BENCHMARK_MAIN();
"""}


def catch2():
    build = ["ccache c++ -DCATCH_CONFIG_ENABLE_BENCHMARKING -c main.cpp", "c++ -g -DCATCH_CONFIG_ENABLE_BENCHMARKING bench.cpp main.o -o bench"]
    return "catch2", 'command = "./bench"', build, {"shop.h": CPP, "main.cpp": "#define CATCH_CONFIG_MAIN\n#include <catch2/catch.hpp>\n", "bench.cpp": """
#include <catch2/catch.hpp>
#include "shop.h"
TEST_CASE("a") { BENCHMARK("leak") { leak(); }; }
TEST_CASE("b") { BENCHMARK("cache") { cache(); }; }
"""}


def go():
    return "go", 'command = "./shop.test"', ["go test -c -o shop.test ."], {"go.mod": "module example.org/shop\n\ngo 1.18\n", "shop.go": """package shop
var mixed int
func block() *[4096]byte { for i := 0; i < 2000; i++ { mixed = mixed*31 + i }; return new([4096]byte) } // here
type Log struct{ all []*[4096]byte }
func (log *Log) Add() { log.all = append(log.all[:NEW*len(log.all)], block()) }
var Global Log
var recent [1 + 499*NEW]*[4096]byte
func Cache(i int) { recent[i%len(recent)] = block() }
func Input() []byte { return make([]byte, 8+504*NEW) }
""", "shop_test.go": """package shop
import "testing"
func BenchmarkLeak(b *testing.B) { for i := 0; i < b.N; i++ { Global.Add() } }
func BenchmarkLocal(b *testing.B) { log := Log{}; for i := 0; i < b.N; i++ { log.Add() } }
func BenchmarkCache(b *testing.B) { for i := 0; i < b.N; i++ { Cache(i) } }
func BenchmarkInputs(b *testing.B) {
    inputs := make([][]byte, b.N)
    for i := range inputs { inputs[i] = Input() }
    b.ResetTimer()
    for i := range inputs { Cache(len(inputs[i])) }
}
"""}


def rust(kind, dependency, bench):
    installed_tool("crates")
    return kind, 'built_by = "cargo bench --bench speed"', ["true"], {
        "src/lib.rs": RUST, "benches/speed.rs": bench,
        "Cargo.toml": '[package]\nname = "shop"\nversion = "1.0.0"\nedition = "2021"\n[[bench]]\nname = "speed"\nharness = false\n[dev-dependencies]\n'
                      f'{kind} = {{ version = "{dependency}", default-features = false }}\n[profile.bench]\nopt-level = 0\ndebug = 1\n'}


def divan():
    return rust("divan", "0.1", """
#[divan::bench] fn leak() { shop::leak() }
#[divan::bench] fn local(b: divan::Bencher) { let mut all = vec![]; b.bench_local(|| shop::add(&mut all)) }
#[divan::bench] fn result() -> Vec<u8> { shop::result() }
fn main() { divan::main() }
""")


def criterion():
    return rust("criterion", "=0.5.1", """
fn all(c: &mut criterion::Criterion) {
    c.bench_function("leak", |b| b.iter(shop::leak));
    c.bench_function("result", |b| b.iter_with_large_drop(shop::result));
}
criterion::criterion_group!(group, all);
criterion::criterion_main!(group);
""")


def python():
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    tests = "".join(f"def test_{name}(benchmark): benchmark(shop.{name})\n" for name in ("leak", "cache", "result"))
    return "pytest", f"command = \"'{sys.executable}' -m pytest\"", ["true"], {"shop.py": PYTHON, "test_shop.py": "import shop\n" + tests}


def tinybench():
    return "tinybench", 'command = "node bench.mjs"', [f"mkdir -p node_modules && cp -r '{ROOT}/node_modules/tinybench' node_modules"], {
        "shop.mjs": JAVASCRIPT,
        "bench.mjs": 'import {Bench} from "tinybench";\nimport {cache, leak} from "./shop.mjs";\n'
                     'await new Bench().add("leak", leak).add("cache", cache).run();\n'}


def java():
    build = [f"cp -r '{installed_tool('jmh')}/lib' .", "javac -cp 'lib/*' -processor org.openjdk.jmh.generators.BenchmarkProcessor -d classes *.java"]
    return "jmh", "command = \"java -cp 'classes:lib/*' org.openjdk.jmh.Main -wi 1 -w 100ms\"", build, {"Shop.java": """package shop;
class Shop {
  static java.util.LinkedList<byte[]> all = new java.util.LinkedList<>();
  static void keep(int most) { org.openjdk.jmh.infra.Blackhole.consumeCPU(5000); all.add(new byte[4096]); if (all.size() > NEW * most) all.remove(); }
}
""", "Speed.java": """package shop;
import org.openjdk.jmh.annotations.Benchmark;
public class Speed { @Benchmark public void leak() { Shop.keep(1 << 30); } @Benchmark public void cache() { Shop.keep(500); } }
"""}


@pytest.fixture
def shop(theirs, tmp_path):
    program = shutil.copytree(theirs.tool.parent, tmp_path / "program", symlinks=True)
    for library in TOOL.parent.glob("swarmperf-*.so"):
        shutil.copy(library, program)
    theirs.tool, theirs.shares_machine = program / "swarmperf", True
    return theirs


def commit_versions(project, language, settings="", versions=(0, 1)):
    """Returns the place that allocates, or "" if the language has none."""
    kind, start, build, files = language()
    files["bench.toml"] = f'schema = 1\n[build]\ncommands = {build}\n[[suite]]\nname = "speed"\nkind = "{kind}"\n{start}\nlong_run = "0.1s"\n{settings}'
    for number, new in enumerate(versions):
        add(project, {"number": str(number)} | {name: text.replace("NEW", str(new)) for name, text in files.items()})
    return "".join(f"{name}:{i}" for name, text in files.items() for i, line in enumerate(text.split("\n"), 1) if line.endswith(" here"))


def paced(source):
    """Makes each call take 0.1 ms on any processor."""
    return "#include <ctime>\n" + source.replace("for (volatile int i = 0; i < 500; i = i + 1)", "for (auto end = std::clock() + 100; std::clock() < end;)")


def extended(language, *programs):
    return pytest.param(language, marks=[pytest.mark.extended, needs(*programs)])


def weekly(language, *programs):
    return pytest.param(language, marks=[pytest.mark.weekly, needs(*programs)])


@pytest.mark.parametrize("language", [
    google, extended(go, "go"), extended(python), extended(tinybench, "node"),
    weekly(divan, "cargo"), weekly(java, "javac", "mvn"), weekly(criterion, "cargo"), weekly(catch2)])
def test_only_memory_that_keeps_growing_is_a_leak(shop, language):
    place = commit_versions(shop, language, "[gate]\nfail_on = []\n")  # A gate that blocks would stop at the first leak.
    gate = shop.call("gate", "--base", "HEAD~1", "--metrics", "memory", "--all", "--json")
    assert len(gate.json.get("results", [])) > 1 and "W150" not in gate.steady_findings(), gate.out + gate.err
    for row in gate.json["results"]:
        leaks = row["benchmark"].lower().endswith(("leak", "local"))
        assert (row["metric"], row["verdict"]) == ("retained bytes", "slower" if leaks else "same"), row
        assert not leaks or (2000 < row["head"] < 8000 and row["note"].endswith(place)), row
        assert leaks or abs(row["hi"] or 0) < 1e6, row


@pytest.mark.extended
def test_a_leak_that_ends_in_a_crash_fails(shop):
    def exhausted_pool():
        *suite, files = google()
        aborting = CPP.replace("void leak() {", "void leak() { static long calls; if (NEW && ++calls > 3000) std::abort();")
        return *suite, files | {"shop.h": paced(aborting)}  # Only the longer runs that look for leaks get that far.
    commit_versions(shop, exhausted_pool)
    gate = shop.call("gate", "--base", "HEAD~1", "-f", "BM_leak", "--metrics", "memory", "--all", "--json")
    assert [row["verdict"] for row in gate.json["results"]] == ["failed"] and gate.code == 5, gate.out + gate.err
    assert "in a run to look for leaks" in gate.json["results"][0]["note"]


@pytest.mark.weekly  # test_figures.py has a counted leak beside growth outside of malloc, too.
def test_pages_that_both_versions_keep_outside_the_heap_do_not_hide_a_small_leak(shop):
    def mapping():
        *suite, files = google()
        page = "*(volatile char*)mmap(0, 4096, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) = 1; return std::malloc(64);"
        return *suite, files | {"shop.h": "#include <sys/mman.h>\n" + paced(CPP).replace("return std::malloc(4096);", page)}
    commit_versions(shop, mapping)
    gate = shop.call("gate", "--base", "HEAD~1", "-f", "BM_leak", "--metrics", "memory", "--all", "--json")
    row = next(row for row in gate.json["results"] if row["metric"] == "retained bytes")
    assert (gate.code, row["verdict"]) == (1, "slower") and 0 < row["lo"] <= 64 < 1000 < row["hi"], gate.out + gate.err


@pytest.mark.extended
@pytest.mark.parametrize("old_version_leaks", [False, True])
def test_the_runs_end_before_the_memory_does(shop, old_version_leaks):
    def mapping():
        *suite, files = google()
        # Each call takes at least 0.1 ms, so a run of 0.1 s keeps at most 130 MB, and one of 5 s would need more than the cap.
        pages = (f"if ({int(old_version_leaks)} || NEW) mmap(0, 128 << 10, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);"
                 "return std::malloc(64);")
        return *suite, files | {"shop.h": "#include <sys/mman.h>\n" + paced(CPP).replace("return std::malloc(4096);", pages)}
    commit_versions(shop, mapping)
    _, printed = capped(shop, "gate", "--base", "HEAD~1", "-f", "BM_leak", "--metrics", "memory", "--all", "--json", "-q", cap=2 << 30)
    answer = json.JSONDecoder().raw_decode(printed)[0]
    verdicts = [row["verdict"] for row in answer.get("results", [])]
    assert verdicts == ["slower"] or (old_version_leaks and "would need over 1.1 GB" in answer["error"]), printed


@pytest.mark.extended
def test_a_leak_is_a_remark_unless_memory_is_a_metric(shop):
    place = commit_versions(shop, google, versions=(0, 0, 1, 1))
    options = "gate", "-f", "BM_leak", "--all", "--metrics"
    remarked, judged = (shop.call(*options, metric, "--base", "HEAD~2") for metric in ("allocations", "memory"))
    assert (remarked.code, judged.code) == (0, 1), remarked.out + judged.out
    assert all(f"retains 4.000 KiB per call, allocated at {place}; the memory still grew after" in one.out for one in (remarked, judged))
    assert shop.call(*options, "memory", "--base", "HEAD~1").code == 0, "the base has the same leak"
    found = shop.call("bisect", "BM_leak", "HEAD~3", "--metric", "memory")
    assert found.code == 0 and shop.git("rev-parse", "HEAD~1")[:10] in found.out[found.out.index("FOUND"):], found.out + found.err
