"""Tests the warm-up for a Python with a JIT compiler, with scripted times."""
import timeit

import pytest
import swarmperf_timing


def warm_up(time_at, limit_s=1.5):
    """`time_at` returns a call's time, given the seconds so far. Returns whether the time has settled, and the seconds of the warm-up."""
    total = 0.0

    def time_calls(calls):
        nonlocal total
        elapsed = calls * time_at(total)
        total += elapsed
        return elapsed

    return swarmperf_timing.warm_up_jit(time_calls, 0, limit_s), total


@pytest.fixture(autouse=True)
def stopped_clock(monkeypatch):
    monkeypatch.setattr(swarmperf_timing, "time", type("Clock", (), {"perf_counter": float}))


def test_a_steady_benchmark_gets_the_shortest_warm_up():
    assert warm_up(lambda done: 1e-5) == (True, pytest.approx(0.15, abs=0.01))


def test_the_warm_up_goes_on_while_the_time_falls():
    has_settled, seconds = warm_up(lambda done: max(1e-4 * 0.01 ** done, 1e-5))
    assert has_settled and 0.5 < seconds < 1.5


def test_a_time_that_still_falls_at_the_limit_has_not_settled():
    def time_at(done):
        return 1e-4 / (0.1 + min(done, 2))
    assert warm_up(time_at) == (False, pytest.approx(1.5, abs=0.01))
    assert warm_up(time_at, limit_s=10)[0]


def test_a_long_call_is_made_only_once():
    assert warm_up(lambda done: 1) == (True, 1)


@pytest.mark.parametrize("setup_s", [0, 0.02])
def test_a_slow_setup_does_not_shrink_the_batches(monkeypatch, setup_s):
    now = [0.0]

    def spend(seconds):
        now[0] += seconds

    monkeypatch.setattr(swarmperf_timing.time, "perf_counter", staticmethod(lambda: now[0]))
    timer = timeit.Timer(lambda: spend(1e-6), lambda: spend(setup_s), timer=float)
    assert swarmperf_timing.calls_per_batch(timer) == 10000
    assert timer.timer is float
