"""Times plain runs, and chooses their clock, for pytest and asv. It works with Python 3.6 and newer."""
import functools
import math
import statistics
import sys
import time
import timeit
from typing import Callable, List, NamedTuple, Tuple

from swarmperf_beside import begin_together
from swarmperf_functions import recorder

Timer = Callable[[], float]

BATCH_S = 0.005
ASV_SAMPLE_S = 0.01  # asv's default `sample_time`
MAX_DURATION_FACTOR = 2  # limits the run to this multiple of the measuring time, if preparing the calls is slow
HAS_JIT = sys.implementation.name != "cpython"
JIT_WARM_UP_S = 0.15  # A warm-up only lasts longer while the time falls. Any cost that comes later is part of the result.
JIT_WARM_UP_LIMIT_S = 1.5  # A suite may ask for more.
FALLING_RATIO = 0.9
SHORTEST_JIT_RUN_S = 0.06
LISTING_S, SLOW_CALL_S = 0.003, 0.1


class OwnLength(NamedTuple):
    """How long a tool would run a benchmark, by the benchmark's settings or its own defaults."""
    seconds: float = 0
    calls: int = 0


def run_for(seconds: float, time_calls: Callable[[int], float], fixed_calls: int = 0, own: OwnLength = OwnLength(),
            own_limit_s: float = 0) -> Tuple[float, int]:
    """Returns the time and the number of all calls of one unbroken run. `time_calls` times one batch.

    The run lasts `seconds`. If its own length is longer, it goes on, for up to `own_limit_s` in all.
    """
    seconds = max(seconds, min(own.seconds, own_limit_s))
    total, calls, batch = 0.0, 0, fixed_calls or 1
    started = ended = time.perf_counter()
    while (calls == 0 or (total < seconds and ended - started < MAX_DURATION_FACTOR * seconds)
           or (calls < own.calls and ended - started < own_limit_s)):
        elapsed = time_calls(batch)
        total += elapsed
        calls += batch
        began, ended = ended, time.perf_counter()
        batch_s = min(BATCH_S, seconds - total)  # both versions end together, because neither overshoots
        batch = fixed_calls or min(max(math.ceil(batch * batch_s / max(elapsed, ended - began, 1e-9)), 1), 10 * batch)
    return total, calls


def calls_per_batch(timer: timeit.Timer) -> int:
    """Returns how many calls fill one of asv's samples, however long the timer's setup takes. The first call after a setup may be much slower."""
    clock, timer.timer = timer.timer, time.perf_counter  # type: ignore[attr-defined]  # The suite's own clock may count something else.
    calls, elapsed = 1, timer.timeit(1)
    while elapsed < 0.75 * ASV_SAMPLE_S:
        calls = min(math.ceil(calls * ASV_SAMPLE_S / max(elapsed, 1e-9)), 100 * calls)
        elapsed = timer.timeit(calls)
    timer.timer = clock  # type: ignore[attr-defined]
    return max(1, round(calls * ASV_SAMPLE_S / elapsed))


def is_falling(times: List[float]) -> bool:
    """Compares the last quarter of the batches with the second quarter. Medians ignore rare costs."""
    count = len(times)
    if count < 2:
        return False
    return statistics.median(times[3 * count // 4:]) < FALLING_RATIO * statistics.median(times[(count + 1) // 4:(count + 1) // 2])


def warm_up_jit(time_calls: Callable[[int], float], fixed_calls: int, limit_s: float) -> bool:
    """Calls a benchmark until its time no longer falls. Returns False if it was still falling at the limit."""
    times: List[float] = []
    total, batch = 0.0, fixed_calls or 1
    started = ended = time.perf_counter()
    while True:
        elapsed = time_calls(batch)
        began, ended = ended, time.perf_counter()
        times.append(elapsed / batch)
        total += elapsed
        spent = max(total, ended - started)
        if spent + (spent if len(times) == 1 else 0) >= limit_s:
            return len(times) < 3 or not is_falling(times)  # A slower first call is normal.
        if spent >= JIT_WARM_UP_S and len(times) > 1 and not is_falling(times):
            return True
        batch = fixed_calls or min(max(math.ceil(batch * BATCH_S / max(elapsed, ended - began, 1e-9)), 1), 10 * batch)


def warm_up(time_calls: Callable[[int], float], fixed_calls: int = 0, asked_s: float = 0) -> bool:
    """Prepares a timed run, and returns whether the time has settled. `asked_s` is the suite's own warm-up.

    As in the tools themselves, the first call doesn't count: it may import, compile or fill a cache.
    """
    limit_s, has_settled = max(JIT_WARM_UP_LIMIT_S, asked_s) if HAS_JIT else 0, True
    if HAS_JIT:
        has_settled = warm_up_jit(time_calls, fixed_calls, limit_s)
    else:
        time_calls(fixed_calls or 1)
    recorder.end_warm_up()
    begin_together(limit_s)  # The warm-up may take much longer in one version.
    return has_settled


def listing_run(time_calls: Callable[[int], float]) -> Tuple[float, int]:
    """Runs a benchmark just long enough to show how long it takes, and whether it uses threads."""
    first = time_calls(1)
    return (first, 1) if first > SLOW_CALL_S else run_for(LISTING_S, time_calls)


@functools.lru_cache(maxsize=None)
def is_misleading(timer: Timer) -> bool:
    """A CPU clock misses sleeps and child processes, and the time of day goes on while the other version has the core."""
    if timer is time.perf_counter:
        return False
    if timer is time.process_time or abs(timer() - time.clock_gettime(time.CLOCK_REALTIME)) < 1:
        return True
    trial_s = 0.002
    start, until = timer(), time.clock_gettime(time.CLOCK_THREAD_CPUTIME_ID) + trial_s
    while time.clock_gettime(time.CLOCK_THREAD_CPUTIME_ID) < until:
        pass
    computed = timer()
    time.sleep(trial_s)
    return computed - start > trial_s / 2 > timer() - computed


def with_waiting(timer: Timer) -> Timer:
    """Replaces a misleading clock by the steady one. Other clocks are kept."""
    return time.perf_counter if is_misleading(timer) else timer
