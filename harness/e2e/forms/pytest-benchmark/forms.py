"""Every form of benchmark in pytest-benchmark's documentation.

Left out: the options that only format, save, plot or compare results, Elasticsearch, the hooks that change the JSON, and pytest-xdist,
which swarmperf turns off. A timer that reads processor time or the time of day is replaced on purpose (hooks/test_threads.py).
`teardown` needs version 5.2, and `weave` needs aspectlib.
"""
import asyncio
import concurrent.futures
import importlib.util
import inspect
import os
import subprocess
import sys
import time
import unittest

import pytest
from pytest_benchmark.fixture import BenchmarkFixture
from work import FACTOR, prepare, spin, work


def test_call(benchmark):
    prepare()
    assert benchmark(work) == work()


def test_arguments(benchmark):
    benchmark(lambda first, size: work(first * size), 1, size=2)


@pytest.mark.parametrize("convert", [None, int])
def test_none_and_a_class_as_parameters(benchmark, convert):
    benchmark(work)


def test_decorator(benchmark):
    @benchmark
    def result():
        return work()
    assert result == work()


def test_reads_its_statistics(benchmark):
    benchmark.group, benchmark.extra_info["unit"] = "reading", "rows"
    benchmark(work)
    assert 0 < benchmark.stats["min"] <= benchmark.stats.stats.mean


@pytest.mark.benchmark(group="marked", min_time=0.001, max_time=0.05, min_rounds=3, timer=time.time, disable_gc=True, warmup=True,
                       warmup_iterations=20, calibration_precision=10)
def test_marked(benchmark):
    benchmark(work)


@pytest.mark.benchmark(cprofile=True)
def test_profiled(benchmark):
    benchmark(work)


def test_sleeping(benchmark):
    benchmark(time.sleep, 0.004 * FACTOR)


def test_coroutine(benchmark):
    async def call():
        await asyncio.sleep(0)
        work(3)
    loop = asyncio.new_event_loop()
    benchmark(lambda: loop.run_until_complete(call()))
    loop.close()


def test_thread(benchmark):
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        benchmark(lambda: pool.submit(work, 10).result())


def test_child_process(benchmark):
    benchmark(subprocess.run, [sys.executable, "-S", "-c", f"import time; time.sleep({0.03 * FACTOR})"], check=True)


def test_single_call(benchmark):
    benchmark.pedantic(work, args=(10,))


def test_fixed_counts(benchmark):
    calls = []
    benchmark.pedantic(lambda size: calls.append(work(size)), kwargs={"size": 1}, rounds=10, iterations=3, warmup_rounds=2)
    assert len(calls) == 37


def test_setup_for_each_round(benchmark):
    def setup():
        prepare()
        return ([1],), {}
    benchmark.pedantic(lambda sizes: work(sizes.pop()), setup=setup, rounds=20)


if "teardown" in inspect.signature(BenchmarkFixture.pedantic).parameters:
    def test_teardown_for_each_round(benchmark):
        benchmark.pedantic(work, teardown=prepare, rounds=20)


@pytest.fixture(scope="session")
def database():
    assert "HAS_DATABASE" not in os.environ, "it was set up twice"
    os.environ["HAS_DATABASE"] = "1"
    time.sleep(0.1)


def test_session_fixture(benchmark, database):
    benchmark.pedantic(work, args=(10,))


@pytest.fixture(scope="module", params=[1, 5])
def size(request):
    prepare()
    return request.param


def test_fixture_with_parameters(benchmark, size):
    benchmark(work, size)


@pytest.mark.parametrize("text", ["a b", "x::y or [z]", pytest.param("", marks=pytest.mark.skip(reason="too small"), id="empty")])
def test_parameters(benchmark, text):
    benchmark(work, len(text))


@pytest.mark.parametrize("case", list({("small", 1), ("medium", 5), ("large", 25)}))
def test_parameters_from_a_set(benchmark, case):
    benchmark(work, case[1])


@pytest.mark.parametrize("letters", [frozenset("abcdef")], ids="".join)
def test_name_from_a_set(benchmark, letters):
    benchmark(work)


class TestClass:
    def test_method(self, benchmark):
        benchmark(work)


class TestUnittest(unittest.TestCase):
    @pytest.fixture(autouse=True)
    def keep_fixture(self, benchmark):
        self.benchmark = benchmark

    def test_method(self):
        self.benchmark(work)


if importlib.util.find_spec("aspectlib"):
    class Parser:
        def parse(self):
            prepare()
            return self.scan()

        def scan(self):
            return work()

    def test_weave(benchmark):
        benchmark.weave(Parser.scan, lazy=True)
        Parser().parse()


def test_skipped(benchmark):
    pytest.skip("needs a GPU")


def test_deselected(benchmark):
    benchmark(spin, 1)


def test_ordinary():
    pytest.fail("it isn't a benchmark")
