"""Checks with real programs that a figure's verdict doesn't depend on speed, and that memory is seen wherever it comes from."""
import ctypes.util

import pytest
import test_leaks
from test_leaks import commit_versions, extended, weekly

shop = test_leaks.shop
REPORTS = "[gate]\nfail_on = []\n"


def google(code, names, libraries=""):
    """Each name is a benchmark's function. work() is ten times as quick in the new version."""
    source = """#include <benchmark/benchmark.h>
#include <sys/mman.h>
#include <cstring>
#include <vector>
#include "shop.h"
using benchmark::State;
void work() { for (volatile int i = 0; i < (changed ? 4000 : 40000); i = i + 1) {} }
""" + code + "".join(f"BENCHMARK({name});\n" for name in names) + "BENCHMARK_MAIN();\n"
    files = {"bench.cpp": source, "shop.h": "constexpr int changed = NEW;\n"}
    return lambda: ("benchmark", 'command = "./bench"', [f"c++ -g -O1 bench.cpp {libraries} -lbenchmark -lpthread -o bench"], files)


def rows_of(project, metrics):
    gate = project.call("gate", "--base", "HEAD~1", "--metrics", metrics, "--all", "--json")
    assert gate.json.get("results"), gate.out + gate.err
    return {(row["benchmark"].split("::")[-1].lower().removeprefix("test_").removeprefix("benchmark"), row["metric"]): row
            for row in gate.json["results"]}


def google_counters():
    return google("""void shop(State& s) {
  long calls = 0;
  for (auto _ : s) work(), ++calls;
  s.counters = {{"sum", 3 * calls}, {"mixed", 500 + calls}, {"doubled", (1 + changed) * calls}, {"cache", std::min(calls, 20L + 20 * changed)}};
}
""", ["shop"])()


def python_counters():
    return *test_leaks.python()[:3], {"shop.py": "changed = NEW\n", "test_shop.py": """from shop import changed
def test_shop(benchmark):
    log = []
    benchmark(lambda: log.append(sum(range(300 if changed else 3000))))
    benchmark.extra_info.update(sum=3 * len(log), mixed=500 + len(log), doubled=(1 + changed) * len(log), cache=min(len(log), 20 + 20 * changed))
"""}


@pytest.mark.measures
@pytest.mark.parametrize("language", [google_counters, weekly(python_counters)])
def test_a_speed_up_changes_no_counter(shop, language):
    commit_versions(shop, language, 'metrics = { sum = "less", mixed = "less", doubled = "less", cache = "less" }\n' + REPORTS)
    rows = rows_of(shop, "declared")
    assert {metric for (_, metric), row in rows.items() if row["verdict"] in ("slower", "faster")} == {"doubled", "cache"}, rows
    assert rows["shop", "doubled"]["verdict"] == rows["shop", "cache"]["verdict"] == "slower"


def google_peaks():
    return google("""void mapped(State& s) {
  const std::size_t size = changed ? 24 << 20 : 1 << 20;
  for (auto _ : s) munmap(std::memset(mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1, size), size);
}
void replaced(State& s) { static void* volatile last = malloc(1000000 << 3 * changed);
  for (auto _ : s) work(), free(last), last = malloc(1000000 << 3 * changed); }
void appended(State& s) { std::vector<std::array<char, 256>> log; for (auto _ : s) work(), log.emplace_back(); }
""", ["mapped", "replaced", "appended"], "-include array")()


def python_peaks():
    return *test_leaks.python()[:3], {"shop.py": "changed = NEW\n", "test_shop.py": """import mmap
from shop import changed
pool, last = mmap.mmap(-1, 24 << 20), []
def use_pool():
    pool[:(24 if changed else 1) << 20:4096] = bytes((24 if changed else 1) << 8)
def replace():
    last.clear()
    last.append(bytes(1000000 << 3 * changed))
def test_mapped(benchmark): benchmark(use_pool)
def test_replaced(benchmark): benchmark(replace)
"""}


@pytest.mark.measures
@pytest.mark.parametrize("language", [google_peaks, weekly(python_peaks)])
def test_a_peak_is_found_outside_of_malloc_and_below_the_start(shop, language):
    commit_versions(shop, language, REPORTS)
    rows = rows_of(shop, "peak bytes")
    assert {name for (name, _), row in rows.items() if row["verdict"] in ("slower", "faster")} == {"mapped", "replaced"}, rows
    assert "outside of malloc" in rows["mapped", "peak bytes"]["note"] and rows["mapped", "peak bytes"]["head"] == pytest.approx(24 << 20, rel=0.2)
    assert rows["replaced", "peak bytes"]["head"] == pytest.approx(8e6, rel=0.1)


def google_moves():
    return google("""constexpr std::size_t size = 24 << 20;
char* volatile block;
void fill(void* memory, std::size_t bytes = size) { std::memset(block = (char*)memory, 1, bytes); }
void use_mapping() { fill(mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)); munmap(block, size); }
void use_malloc(std::size_t bytes = size) { fill(malloc(bytes), bytes); free(block); }
void touched(State& s) { static char* kept = changed ? new char[size] : new char[size](); for (auto _ : s) fill(kept); }
void moved(State& s) { for (auto _ : s) changed ? use_malloc() : use_mapping(); }
void unshared(State& s) { static char* kept = changed ? nullptr : new char[size](); for (auto _ : s) changed ? use_malloc() : fill(kept); }
void grown(State& s) { for (auto _ : s) changed ? use_malloc(size + size / 4) : use_mapping(); }
void added(State& s) { static char* kept = changed ? new char[size]() : new char[size]; for (auto _ : s) { fill(kept); if (changed) use_malloc(); } }
""", ["touched", "moved", "unshared", "grown", "added"])()


def python_moves():
    return *test_leaks.python()[:3], {"shop.py": "changed = NEW\n", "test_shop.py": """import mmap
from shop import changed
SIZE = 24 << 20
def fill(block): block[::4096] = b"x" * (len(block) >> 12)
def buffer(is_touched):
    block = mmap.mmap(-1, SIZE)
    if is_touched: fill(block)
    return block
def test_touched(benchmark): benchmark(fill, buffer(not changed))
def test_moved(benchmark): benchmark(lambda: fill(bytearray(SIZE) if changed else buffer(False)))
def test_unshared(benchmark): benchmark(lambda kept: fill(kept or bytearray(SIZE)), None if changed else bytearray(SIZE))
def test_grown(benchmark): benchmark(lambda: fill(bytearray(SIZE + SIZE // 4) if changed else buffer(False)))
def test_added(benchmark): benchmark(lambda kept: fill(kept) or fill(bytearray(SIZE * changed)), buffer(changed))
"""}


# The tests of CallPeakRule cover the same moves with made-up figures.
@pytest.mark.measures
@pytest.mark.parametrize("language", [extended(google_moves), weekly(python_moves)])
def test_memory_that_has_only_moved_is_no_higher_peak(shop, language):
    commit_versions(shop, language, REPORTS)
    verdicts = {name: row["verdict"] for (name, _), row in rows_of(shop, "peak").items()}
    assert verdicts == {"touched": "same", "moved": "same", "unshared": "same", "grown": "slower", "added": "slower"}


def google_pauses():
    return google("""#include <unistd.h>
void* volatile block;
void leak(State& s) {
  for (auto _ : s) {
    s.PauseTiming(); usleep(5000); s.ResumeTiming();
    for (volatile int i = 0; i < 3000; i = i + 1) {}
    block = malloc(4096);
    if (!changed) free(block);
  }
}
""", ["leak"])()


def go_pauses():
    *suite, files = test_leaks.go()
    return *suite, {"go.mod": files["go.mod"], "shop.go": "package shop\nconst changed = NEW\n", "shop_test.go": """package shop
import ("testing"; "time")
var kept [][]byte
func BenchmarkLeak(b *testing.B) {
    for i := 0; i < b.N; i++ {
        b.StopTimer(); time.Sleep(10 * time.Millisecond); b.StartTimer()
        kept = append(kept[:changed*len(kept)], make([]byte, 4096))
    }
}
"""}


def divan_pauses():
    return test_leaks.rust("divan", "0.1", """
#[divan::bench] fn leak(b: divan::Bencher) {
    b.with_inputs(|| std::thread::sleep(std::time::Duration::from_millis(5))).bench_values(|_| shop::leak())
}
fn main() { divan::main() }
""")


# DeclaredMetrics.UntimedSetupNeverChangesAVerdict covers the same estimate with made-up times.
@pytest.mark.weekly
@pytest.mark.measures
@pytest.mark.parametrize("language", [google_pauses, pytest.param(go_pauses, marks=test_leaks.needs("go")),
                                      pytest.param(divan_pauses, marks=test_leaks.needs("cargo"))])
def test_a_leak_is_found_if_most_of_a_call_is_untimed(shop, language):
    commit_versions(shop, language)
    (row,) = (row for (_, metric), row in rows_of(shop, "memory").items() if metric == "retained bytes")
    assert row["verdict"] == "slower" and row["head"] == pytest.approx(4096, rel=0.2), row


def google_mapping():
    return google("""void leak(State& s) {
  for (auto _ : s) {
    void* block = std::memset(mmap(nullptr, 65536, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1, 65536);
    if (!changed) munmap(block, 65536);
  }
}
""", ["leak"])()


def go_mapping():
    *suite, files = test_leaks.go()
    return *suite, {"go.mod": files["go.mod"], "shop.go": "package shop\nconst changed = NEW\n", "shop_test.go": """package shop
import ("syscall"; "testing")
func BenchmarkLeak(b *testing.B) {
    for i := 0; i < b.N; i++ {
        block, _ := syscall.Mmap(-1, 0, 65536, 3, syscall.MAP_PRIVATE|syscall.MAP_ANONYMOUS|syscall.MAP_POPULATE)
        if changed == 0 { syscall.Munmap(block) }
    }
}
"""}


def node_worker():
    """The kernel also counts the worker's young generation. At its usual size, that outweighs the leak of the few calls on a busy machine."""
    return *test_leaks.tinybench()[:3], {"worker.mjs": """import {parentPort} from "node:worker_threads";
const kept = [];
parentPort.on("message", () => parentPort.postMessage(kept.push(new Array(8192).fill(0.5)) && (NEW || kept.pop().length)));
""", "bench.mjs": """import {once} from "node:events";
import {Worker} from "node:worker_threads";
import {Bench} from "tinybench";
const worker = new Worker(new URL("worker.mjs", import.meta.url), {resourceLimits: {maxYoungGenerationSizeMb: 1}});
await new Bench().add("leak", async () => { worker.postMessage(0); await once(worker, "message"); }).run();
await worker.terminate();
"""}


def java_unsafe():
    return *test_leaks.java()[:3], {"Speed.java": """package shop;
import org.openjdk.jmh.annotations.*;
@State(Scope.Thread) public class Speed {
  static sun.misc.Unsafe unsafe;
  @Setup public void start() throws Exception {
    java.lang.reflect.Field field = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
    field.setAccessible(true);
    unsafe = (sun.misc.Unsafe) field.get(null);
  }
  @Benchmark public void leak() {
    org.openjdk.jmh.infra.Blackhole.consumeCPU(30000);
    long block = unsafe.allocateMemory(65536);
    unsafe.setMemory(block, 65536, (byte) 1);
    if (NEW == 0) unsafe.freeMemory(block);
  }
}
"""}


@pytest.mark.extended
@pytest.mark.measures
@pytest.mark.parametrize("language", [google_mapping, extended(go_mapping, "go"), weekly(node_worker, "node"), weekly(java_unsafe, "javac", "mvn")])
def test_a_leak_is_found_outside_of_malloc(shop, language):
    commit_versions(shop, language)
    row = rows_of(shop, "memory")["leak", "retained bytes"]
    assert row["verdict"] == "slower" and "outside of malloc" in row["note"] and row["head"] == pytest.approx(65536, rel=0.2), row
    assert row["lo"] < row["hi"], "the kernel's count isn't exact"


@pytest.mark.extended
def test_growth_outside_of_malloc_casts_no_doubt_on_a_counted_leak(shop):
    """Both versions map more than the new one leaks. The arithmetic limits how fast they grow: otherwise page faults would set the pace,
    and those are ten times as quick in memory that a virtual machine has used before, so one run could fill the machine."""
    code = """char* volatile row;
void leak(State& s) {
  for (auto _ : s) {
    memset(mmap(nullptr, 81920, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), 1, 81920);
    memset(row = new char[65536], 1, 65536);
    if (!changed) delete[] row;
    unsigned long value = (unsigned long)row;
    for (int i = 0; i < 300000; ++i) value = value * value + 1;
    benchmark::DoNotOptimize(value);
  }
}
"""
    commit_versions(shop, google(code, ["leak"]))
    row = rows_of(shop, "memory")["leak", "retained bytes"]
    assert row["verdict"] == "slower", row["note"]
    assert 0 < row["lo"] < row["hi"] and row["hi"] > 2 * row["head"], row  # The unseen memory exceeds the leak, and could have undone it.


@pytest.mark.extended
@pytest.mark.skipif(not ctypes.util.find_library("jemalloc"), reason="not installed: jemalloc")
def test_new_of_another_allocator_is_counted(shop):
    code = """char* volatile row;
void leak(State& s) { for (auto _ : s) { free(row = (char*)malloc(100)); row = new char[65536]; if (!changed) delete[] row; work(); } }
"""
    commit_versions(shop, google(code, ["leak"], "-Wl,--no-as-needed -l:libjemalloc.so.2"))
    row = rows_of(shop, "memory")["leak", "retained bytes"]
    assert (row["verdict"], row["head"]) == ("slower", pytest.approx(65536, rel=0.05)) and "allocated at bench.cpp" in row["note"], row


@pytest.mark.weekly  # test_metrics.py follows a metric through the same commands.
def test_the_history_and_bisect_follow_a_peak(shop):
    code = "void rows(State& s) { for (auto _ : s) { void* volatile all = malloc(1000000 << 3 * changed); free(all); work(); } }\n"
    commit_versions(shop, google(code, ["rows"]), '[gate]\nmetrics = ["time", "memory", "peak"]\n', versions=(0, 0, 1, 1))
    step = shop.git("rev-parse", "HEAD~1")
    assert shop.call("backfill", "HEAD~3..HEAD").code == 0
    regressions = shop.call("regressions", "--json").json["results"]
    assert [one["metric"] for one in regressions] == ["peak bytes"] and step[:7] in str(regressions), regressions
    found = shop.call("bisect", "rows", "HEAD~3", "--metric", "peak bytes")
    assert found.code == 0 and step[:10] in found.out[found.out.index("FOUND"):], found.out + found.err
