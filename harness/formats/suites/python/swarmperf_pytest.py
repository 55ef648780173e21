"""The plugin that swarmperf loads into pytest. It works with Python 3.6 and newer."""
import json
import os
import statistics
import time
from typing import Any, Callable, Dict, Iterator, List, Tuple

import pytest
from _pytest.runner import runtestprotocol
from swarmperf_beside import wait_for_other
from swarmperf_functions import recorder

SHORTEST_ROUND_S = 1e-4  # reading the clock is then less than a per cent of it
WARM_UP_SHARE = 0.15  # of the time to measure for
MOST_RUNS, MOST_RUNS_S = 20, 1.0  # of a test with too few rounds, and the processor time for them

measured: List[Dict[str, Any]] = []


def keep_rounds_of_codspeed() -> None:
    """pytest-codspeed's own file has no single rounds, and its name isn't known before."""
    try:
        from pytest_codspeed.instruments.walltime import BenchmarkStats
    except ImportError:
        return
    summarize = BenchmarkStats.from_list.__func__

    def from_list(cls: type, times: List[float], **others: Any) -> Any:
        test, operations = os.environ["PYTEST_CURRENT_TEST"].rsplit(" (", 1)[0], others["iter_per_round"]
        data = [each / operations * 1e-9 for each in times]
        measured.append({"fullname": test, "name": test, "stats": {"iterations": operations, "data": data}})
        return summarize(cls, times, **others)

    BenchmarkStats.from_list = classmethod(from_list)


def calibrate_warm() -> None:
    """pytest-benchmark chooses the length and the number of its rounds by the first call, which may take ten times as long as
    later ones. One version could then measure single calls for 10 ms, and the other one loops for 60 ms."""
    try:
        from pytest_benchmark.fixture import BenchmarkFixture
        calibrate = BenchmarkFixture._calibrate_timer
    except (ImportError, AttributeError):
        return

    def calibrate_again(self: Any, runner: Callable[[range], float]) -> Tuple[float, int, range]:
        self._min_time = max(self._min_time, SHORTEST_ROUND_S)
        duration, count, loop = calibrate(self, runner)
        if duration < self._max_time / 3:  # otherwise there's only time for the fewest rounds anyway
            duration, count, loop = calibrate(self, runner)
            rounds = [duration]
            while sum(rounds) < WARM_UP_SHARE * self._max_time:
                rounds.append(max(runner(loop), SHORTEST_ROUND_S / 10))
            duration = statistics.median(rounds)
        return duration, count, loop

    BenchmarkFixture._calibrate_timer = calibrate_again


keep_rounds_of_codspeed()


def pytest_sessionstart() -> None:
    recorder.forget_children()  # pytest-benchmark has asked git
    if os.environ.get("SWARMPERF_IN_PAIR"):  # the times of single runs stay comparable with earlier ones
        calibrate_warm()


@pytest.hookimpl(hookwrapper=True)
def pytest_ignore_collect() -> Iterator[None]:
    """Tells swarmperf's tracer (harness/suite/opened_files.cpp) that pytest looks at a file only to find tests."""
    os.access("/swarmperf/ignore-probes", os.F_OK)
    yield
    os.access("/swarmperf/heed-probes", os.F_OK)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: Any) -> Iterator[None]:
    wait_for_other()
    with recorder.benchmark(item.nodeid):
        yield


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item: Any, nextitem: Any) -> Iterator[None]:
    """benchmark.pedantic() has a fixed number of rounds, which may be over in less than a millisecond. A test may rely on that
    number, so the whole test runs again, with new fixtures. A single round stays single: it may be meant to measure a first call."""
    results = getattr(getattr(item.config, "_benchmarksession", None), "benchmarks", [])
    before, started_s = len(results), time.process_time()
    yield
    if not os.environ.get("SWARMPERF_IN_PAIR") or len(results) != before + 1:
        return
    first = results[-1]
    rounds = first.stats.data
    if len(rounds) < 2 or "pedantic" not in str(getattr(getattr(first, "fixture", None), "_mode", "")):
        return
    has_passed = not first.has_error
    for _ in range(MOST_RUNS - 1):
        is_short = sum(rounds) * first.iterations < first.options["max_time"] / 2
        if not wait_for_other(has_passed and is_short and time.process_time() - started_s < MOST_RUNS_S):
            break
        has_passed = all(report.passed for report in runtestprotocol(item, log=False, nextitem=nextitem))
        if has_passed:
            rounds.extend(each for again in results[before + 1:] for each in again.stats.data)
        del results[before + 1:]


def pytest_sessionfinish(session: Any) -> None:
    recorder.report()
    if session.config.getoption("codspeed", False):
        with open(os.environ["SWARMPERF_ANSWER"], "w") as file:
            json.dump({"machine_info": {}, "benchmarks": measured}, file)


# For its file, pytest-benchmark asks other programs about the machine and the commit. That takes longer than most
# measurements, and nobody reads it.
@pytest.hookimpl(tryfirst=True, optionalhook=True)
def pytest_benchmark_generate_machine_info(config: Any) -> Dict[str, str]:
    return {}


@pytest.hookimpl(tryfirst=True, optionalhook=True)
def pytest_benchmark_generate_commit_info(config: Any) -> Dict[str, str]:
    return {}


# A project's settings are meant for its tests: coverage costs time and wants all tests, pytest-benchmark measures nothing
# with several processes (pytest-xdist), and earlier results are missing here.
@pytest.hookimpl(hookwrapper=True)
def pytest_load_initial_conftests(early_config: Any) -> Iterator[None]:
    early_config.known_args_namespace.no_cov = True
    yield


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: Any) -> None:
    if hasattr(config.option, "numprocesses"):
        config.option.numprocesses, config.option.dist, config.option.tx = 0, "no", []
    for kept in "autosave", "compare", "compare_fail", "cprofile", "histogram", "save":
        setattr(config.option, "benchmark_" + kept, None)
