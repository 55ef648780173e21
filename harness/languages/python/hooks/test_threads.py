"""Tests which work of other threads and processes appears in a benchmark's summary, and which clocks are replaced."""
import os
import pathlib
import subprocess
import sys

import pytest

SCRIPT = """import concurrent.futures as futures, multiprocessing, os, time
from swarmperf_threads import watching_threads

multiprocessing.set_start_method("fork")


def work():
    until = time.thread_time() + 0.02
    while time.thread_time() < until:
        pass


{before}
with watching_threads():
    {benchmark}
"""


def run(script, **variables):
    subprocess.run([sys.executable, "-B", "-c", script], cwd=pathlib.Path(__file__).parent, env=os.environ | variables, check=True)


@pytest.mark.parametrize(("before", "benchmark_line", "has_others"), [
    ("futures.ThreadPoolExecutor().submit(work).result()", "work(); time.sleep(0.01)", False),
    ("pool = futures.ThreadPoolExecutor()", "pool.submit(work).result()", True),
    ("pool = futures.ProcessPoolExecutor(1); pool.submit(int).result()", "pool.submit(work).result()", True),
    ("", "os.wait() if os.fork() else (work(), os._exit(0))", True),
], ids=["only before", "thread", "living child", "ended child"])
def test_only_work_during_the_benchmark_counts(tmp_path, before, benchmark_line, has_others):
    run(SCRIPT.format(before=before, benchmark=benchmark_line), SWARMPERF_CLOCK_SUMMARY=str(tmp_path / "summary"))
    _, _, others_ns = map(int, (tmp_path / "summary.measured").read_text().split())
    assert (others_ns > 10e6) == has_others


def test_only_cpu_clocks_and_the_time_of_day_are_replaced():
    run("""import time
from swarmperf_timing import with_waiting
for timer in time.process_time, time.thread_time, lambda: time.process_time(), time.time, lambda: time.time():
    assert with_waiting(timer) is time.perf_counter
for timer in time.monotonic, lambda: 0:
    assert with_waiting(timer) is timer
""")
