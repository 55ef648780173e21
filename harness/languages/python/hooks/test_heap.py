"""Tests how long the runs are that look for leaks."""
import pytest
import swarmperf_heap


def calls_in_run(monkeypatch, seconds):
    """A call takes 1 µs in a timed run, and ten times as long while the heap is watched."""
    monkeypatch.setattr(swarmperf_heap, "RUN_S", seconds)
    watcher = object.__new__(swarmperf_heap.HeapWatcher)

    def run(calls):
        watcher.timed_s = calls * 1e-5
    return watcher.run_in_time(run, round(seconds / 1e-6))


@pytest.mark.parametrize("seconds", [0.02, 0.05, 0.1, 5])
def test_a_run_that_is_cut_short_still_grows_with_its_length(monkeypatch, seconds):
    shorter, longer = calls_in_run(monkeypatch, seconds), calls_in_run(monkeypatch, 2 * seconds)
    assert shorter < seconds / 1e-6 and longer == pytest.approx(2 * shorter, rel=0.01)
