"""Tests the peak of a call, leaks that aren't bytes, and memory that only the tool keeps. A benchmark's name says which row has to be worse."""
import os
import sys

import pytest
import test_leaks
from test_leaks import commit_versions, extended, weekly

shop = test_leaks.shop
WORSE = {"peak": "peak bytes", "file": "open files", "socket": "open sockets", "thread": "running threads", "goroutine": "running goroutines",
         "cgo": "retained C bytes"}


def google():
    return *test_leaks.google()[:3], {"shop.h": """#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <chrono>
#include <thread>
void work() { for (volatile int i = 0; i < 300000; i = i + 1) {} }
void* block() { void* volatile one = malloc(100000 + 900000 * NEW); return one; }  // here
void peak() { free(block()); std::chrono::steady_clock::now(); work(); }
void file() { int one = open("/dev/null", O_RDONLY); if (!NEW) close(one); }
void connection() { int one = socket(AF_UNIX, SOCK_STREAM, 0); work(); if (!NEW) close(one); }
void thread() { std::thread([] { if (NEW) pause(); }).detach(); work(); }
""", "bench.cpp": """#include <benchmark/benchmark.h>
#include "shop.h"
void BM_peak(benchmark::State& s) { for (auto _ : s) peak(); }
void BM_setup(benchmark::State& s) { peak(); for (auto _ : s) work(); }
void BM_file(benchmark::State& s) { for (auto _ : s) file(); }
void BM_socket(benchmark::State& s) { for (auto _ : s) connection(); }
void BM_thread(benchmark::State& s) { for (auto _ : s) thread(); }
BENCHMARK(BM_peak); BENCHMARK(BM_setup); BENCHMARK(BM_file); BENCHMARK(BM_socket); BENCHMARK(BM_thread); BENCHMARK_MAIN();
"""}


def divan():
    *suite, files = test_leaks.rust("divan", "0.1", """
#[divan::bench] fn peak() -> usize { shop::block(100_000).len() }
#[divan::bench] fn result() -> Vec<u8> { shop::block(1000) }
fn main() { divan::main() }
""")
    return *suite, files | {"src/lib.rs": "pub fn block(size: usize) -> Vec<u8> { vec![1; size * (1 + 9 * NEW)] } // here\n"}


def python():
    """FREE_THREADED_PYTHON may name such an interpreter that has pytest-benchmark."""
    kind, _, build, _ = test_leaks.python()
    tests = "".join(f"def test_{name}(benchmark): benchmark(shop.{name})\n" for name in ("peak", "file", "thread", "talk"))
    command = f"command = \"'{os.environ.get('FREE_THREADED_PYTHON', sys.executable)}' -m pytest --capture=sys\""
    return kind, command, build, {"test_shop.py": "import shop\n" + tests, "shop.py": """import logging, os, threading, warnings
def peak():
    rows = [bytes(10000) for _ in range(10 + 90 * NEW)]  # here
    return len(rows)
def file():
    handle = os.open(os.devnull, os.O_RDONLY)
    return sum(range(4000)), NEW or os.close(handle)
def thread():
    threading.Thread(target=threading.Event().wait, args=[1000 * NEW], daemon=True).start()
    return sum(range(30000))
def talk():
    for _ in range(200 * NEW):
        logging.getLogger("shop").warning("no currency"), warnings.warn("old", DeprecationWarning), print("x" * 500)
    return sum(range(200000))
"""}


def go():
    *suite, files = test_leaks.go()
    names = "Goroutine", "File", "Cgo", "Talk", "Brief", "Burst"
    tests = "".join(f"func Benchmark{name}(b *testing.B) {{ for i := 0; i < b.N; i++ {{ {name}(b.Log) }} }}\n" for name in names)
    return *suite, {"go.mod": files["go.mod"], "shop_test.go": 'package shop\nimport "testing"\n' + tests, "shop.go": """package shop
// #include <stdlib.h>
import "C"
import ("math"; "os"; "time")
var mixed, calls int
func work(n int) { for i := 0; i < n; i++ { mixed = mixed*31 + i } }
func Goroutine(any) { done := make(chan int); go func() { <-done }(); work(5000); if NEW == 0 { close(done) } } // here
func File(any) { file, _ := os.Open(os.DevNull); work(50000); if NEW == 0 { file.Close() } }
func Cgo(any) { block := C.malloc(65536); work(50000); if NEW == 0 { C.free(block) } }
func Talk(log func(...any)) { work(100000); if NEW == 1 { log("no currency was given") } }
func Brief(any) { work(100000); if NEW == 1 { go time.Sleep(20 * time.Millisecond) } }
// Longer runs see more goroutines at once, as they do on a busy machine.
func Burst(any) {
    work(100000)
    if calls++; NEW == 0 || calls%100 != 0 { return }
    turn, count := make(chan int), 10*int(math.Sqrt(float64(calls)))
    for i := 0; i < count; i++ { go func() { <-turn }() }
    for i := 0; i < count; i++ { turn <- i }
}
"""}


def tinybench(run="await bench.run()"):
    return *test_leaks.tinybench()[:3], {"shop.mjs": """import {closeSync, openSync} from "node:fs";
function work() { let sum = 1; for (let i = 0; i < 200000; ++i) sum = Math.imul(sum, 31) + i | 0; return sum; }
export function file() { const one = openSync("/dev/null"); if (!NEW) closeSync(one); return work(); }
export const weak = () => [NEW && new WeakRef(new Array(100).fill(0)), work()], timer = () => [NEW && AbortSignal.timeout(50), work()];
""", "bench.mjs": """import {Bench} from "tinybench";
import {file, timer, weak} from "./shop.mjs";
const bench = new Bench().add("file", file).add("weak", weak).add("timer", timer);
""" + run}


def synchronous_tinybench():
    return tinybench("bench.runSync()")


def java():
    return *test_leaks.java()[:3], {"Speed.java": """package shop;
import org.openjdk.jmh.annotations.Benchmark;
public class Speed { @Benchmark public void file() throws Exception { Shop.read(); } }
""", "Shop.java": """package shop;
class Shop {
  static void read() throws Exception {
    org.openjdk.jmh.infra.Blackhole.consumeCPU(200000);
    java.io.InputStream in = new java.io.FileInputStream("/dev/null");
    if (NEW == 0) in.close();
  }
}
"""}


# Each language's benchmarks, by the last word of their names.
BENCHMARKS = {google: "peak setup file socket thread", python: "peak file thread talk", go: "goroutine file cgo talk brief burst", tinybench: "file weak timer",
              synchronous_tinybench: "file weak timer", divan: "peak result", java: "file"}


@pytest.mark.parametrize("language", [
    google, extended(tinybench, "node"),
    weekly(python), weekly(go, "go"), weekly(synchronous_tinybench, "node"), weekly(divan, "cargo"), weekly(java, "javac", "mvn")])
@pytest.mark.measures
def test_each_kind_is_found_and_named(shop, language):
    place = commit_versions(shop, language, "[gate]\nfail_on = []\n")
    gate = shop.call("gate", "--base", "HEAD~1", "--metrics", "memory,peak", "--all", "--json")
    rows = gate.json.get("results")
    assert rows, gate.out + gate.err
    for name in BENCHMARKS[language].split():
        own = {row["metric"]: row for row in rows if row["benchmark"].lower().endswith(name)}
        assert own, f"{name} has no row: {gate.out}"
        metric = WORSE.get(name)
        assert own[metric]["verdict"] == "slower" if metric in own else not metric and {row["verdict"] for row in own.values()} == {"same"}, own
        if metric:
            assert own[metric]["head"] == pytest.approx({"peak bytes": 1e6, "retained C bytes": 65536}.get(metric, 1), rel=0.25), own
        if metric in ("peak bytes", "running goroutines"):
            assert own[metric]["note"].endswith(place), own
    assert ("N085" in gate.steady_findings()) == all(row["metric"] != "peak bytes" for row in rows)


@pytest.mark.extended
def test_a_peak_is_shown_with_memory_and_only_fails_with_peak(shop):
    place = commit_versions(shop, google, "[gate]\nallow_accept = true\n")
    options = "gate", "--base", shop.git("rev-parse", "HEAD~1"), "-f", "BM_peak", "--all", "--metrics"
    shown, judged = (shop.call(*options, metric) for metric in ("memory", "peak"))
    assert (shown.code, judged.code) == (0, 1) and "W177" in shown.out and place in shown.out, shown.out + judged.out
    assert shop.call("accept", "--reason", "it sorts now").code == 0 and shop.call(*options, "peak").code == 0


@pytest.mark.extended
def test_the_headline_names_memory_that_could_not_be_measured(shop):
    def pedantic():
        return *test_leaks.python()[:3], {"test_shop.py": "def test_sum(benchmark): benchmark.pedantic(sum, args=[range(100 + NEW)], rounds=5)\n"}
    commit_versions(shop, pedantic)
    gate = shop.call("gate", "--base", "HEAD~1", "--metrics", "memory,peak", "--all", "--json")
    assert (gate.code, gate.json["verdict"]) == (0, "NOT COMPARED"), gate.out + gate.err
    assert "the memory of test_shop.py::test_sum wasn't compared (pedantic() fixes" in gate.json["headline"]
