"""Every form of benchmark in pytest-codspeed's documentation. The option --codspeed is in pytest.ini, and pytest-benchmark isn't installed.

Left out: the modes other than walltime, which need CodSpeed's runner, and its options for sharding.
"""
import asyncio

import pytest
from work import prepare, work


def test_fixture(benchmark):
    prepare()
    assert benchmark(work, size=2) == work(2)


def test_fixture_by_its_long_name(codspeed_benchmark):
    codspeed_benchmark(work)


@pytest.fixture
def prepared():
    prepare()


@pytest.mark.benchmark
def test_whole_test(prepared):
    work(3)


@pytest.mark.codspeed_benchmark(group="marked", min_time=0.001, max_time=0.1, max_rounds=50)
def test_options():
    work(3)


@pytest.mark.benchmark
class TestMarkedClass:
    @pytest.mark.parametrize("size", [3, 15])
    def test_parameters(self, size):
        work(size)


def test_coroutine(benchmark):
    async def call():
        work(20)
    benchmark(lambda: asyncio.run(call()))


def test_single_call(benchmark):
    benchmark.pedantic(work, args=(10,))


def test_fixed_counts(benchmark):
    benchmark.pedantic(work, kwargs={"size": 1}, rounds=10, iterations=5, warmup_rounds=2)


def test_setup_and_teardown(benchmark):
    def setup():
        prepare()
        return ([1],), {}
    benchmark.pedantic(lambda sizes: work(sizes.pop()), setup=setup, teardown=prepare, rounds=20)


@pytest.mark.benchmark
@pytest.mark.skip(reason="needs a GPU")
def test_skipped():
    work()


def test_ordinary():
    pytest.fail("it isn't a benchmark")
