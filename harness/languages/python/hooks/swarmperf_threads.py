"""Reports to swarmperf whether a benchmark gives work to other threads or processes, in which case it can't share a core.

The fair clock does the same for the whole process, but imports and fixtures shouldn't count. It also misses children that
are still running, such as those of a pool.
"""
import contextlib
import os
import resource
import time
from typing import Iterator, List, Tuple

summary = os.environ.get("SWARMPERF_CLOCK_SUMMARY", "")
wait_budget_s = 0.3  # the remaining time for which we wait for threads to become idle


def text_of(path: str) -> str:
    try:
        with open(path, errors="replace") as file:
            return file.read()
    except OSError:  # the thread has ended
        return ""


def threads_of(process: str) -> List[str]:
    try:
        return ["/proc/%s/task/%s" % (process, thread) for thread in os.listdir("/proc/%s/task" % process)]
    except OSError:
        return []


def descendants_of(threads: List[str]) -> List[str]:
    """Returns the threads of all running processes that these threads have started, directly or not."""
    started = [each for thread in threads for child in text_of(thread + "/children").split() for each in threads_of(child)]
    return started and started + descendants_of(started)


def time_of_children() -> float:
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    living_ns = sum(int(text_of(thread + "/schedstat").partition(" ")[0] or 0) for thread in descendants_of(threads_of("self")))
    return ended.ru_utime + ended.ru_stime + 1e-9 * living_ns


def let_threads_rest() -> None:
    """Waits for other threads to become idle. OpenBLAS's threads spin after an import or a fixture, even if the benchmark doesn't use them."""
    global wait_budget_s
    step_s = 0.005
    while wait_budget_s > 0 and sum(text_of(thread + "/stat").rpartition(") ")[2].startswith("R") for thread in threads_of("self")) > 1:
        time.sleep(step_s)
        wait_budget_s -= step_s


def times_now() -> Tuple[float, float, float]:
    return time.clock_gettime(time.CLOCK_THREAD_CPUTIME_ID), time.process_time(), time.perf_counter()


@contextlib.contextmanager
def watching_threads() -> Iterator[None]:
    if not summary:
        yield
        return
    children, before = time_of_children(), times_now()
    yield
    own, process, elapsed = (end - start for end, start in zip(times_now(), before))
    others = max(0.0, process - own) + max(0.0, time_of_children() - children)
    if others < 1e-4:  # the clocks aren't read at quite the same moment
        others = 0
    blocked = min(max(0.0, elapsed - own), others)
    with open(summary + ".measured", "a") as file:
        file.write("%d %d %d\n" % (1e9 * own, 1e9 * blocked, 1e9 * others))
