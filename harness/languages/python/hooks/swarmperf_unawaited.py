"""Finds the work that a call leaves for later, in tasks, futures and threads that nobody waits for. It works with Python 3.6 and newer.

The clock has stopped by then, so moving work there looks like a gain. swarmperf asks for this in a separate process, by naming a file in
SWARMPERF_UNAWAITED (unawaited_work.h).
"""
import contextlib
import json
import os
import threading
import time
from typing import Any, Callable, Dict, Iterator, List, Tuple

WATCHED_CALLS = 4
STEP_S, MAX_WAIT_S = 0.002, 0.3
MIN_WORK_S = 1e-4  # A worker takes less than this to become idle after it has handed over its result.

path = os.environ.pop("SWARMPERF_UNAWAITED", "")


@contextlib.contextmanager
def observing(owner: Any, name: str, observe: Callable[[Any, Any], None]) -> Iterator[None]:
    """Passes the first argument and the result of each call of a method to `observe`."""
    original = getattr(owner, name)

    def observed(*args: Any, **kwargs: Any) -> Any:
        result = original(*args, **kwargs)
        observe(args[0], result)
        return result

    setattr(owner, name, observed)
    try:
        yield
    finally:
        setattr(owner, name, original)


def is_pending(task: Any) -> bool:
    """A task that the program has cancelled isn't meant to finish."""
    waiter = getattr(task, "_fut_waiter", None)
    return not (task.done() or getattr(task, "_must_cancel", False) or (waiter is not None and waiter.cancelled()))


def cpu_clock_of(thread_id: Any) -> int:
    """Linux's MAKE_THREAD_CPUCLOCK. pthread_getcpuclockid() may crash if the thread has ended, and reading /proc would let the others run."""
    return (~thread_id << 3) | 6


def cpu_of_process_without_caller() -> float:
    return time.process_time() - time.clock_gettime(time.CLOCK_THREAD_CPUTIME_ID)


def cpu_of_other_threads() -> Dict[Any, float]:
    """Only Python's own threads count, because those of OpenBLAS and OpenMP spin after their work is done."""
    seconds = {}
    for thread in threading.enumerate():
        if thread is not threading.current_thread():
            with contextlib.suppress(OSError, AttributeError, TypeError):  # It isn't running, or this Python is older than 3.8.
                seconds[thread] = time.clock_gettime(cpu_clock_of(thread.native_id))
    return seconds


class ScheduledWork:
    """Follows what one call schedules."""

    def __init__(self) -> None:
        self.tasks: List[Any] = []
        self.abandoned = 0  # asyncio.run() has cancelled these tasks, because its coroutine returned before them.
        self.checks: List[Callable[[], bool]] = []  # whether a thread or a future is still working

    def call(self, function: Callable[[], Any]) -> Any:
        import asyncio
        import concurrent.futures
        with contextlib.ExitStack() as stack:
            stack.enter_context(observing(asyncio.BaseEventLoop, "create_task", lambda _, task: self.tasks.append(task)))
            stack.enter_context(observing(threading.Thread, "start", lambda thread, _: self.checks.append(thread.is_alive)))
            stack.enter_context(observing(concurrent.futures.Future, "__init__", lambda future, _: self.checks.append(lambda: not future.done())))
            runners = getattr(asyncio, "runners", None)
            if runners and hasattr(runners, "_cancel_all_tasks"):
                cancel = runners._cancel_all_tasks

                def count_and_cancel(loop: Any) -> None:
                    self.abandoned += sum(is_pending(task) for task in self.tasks if task.get_loop() is loop)
                    cancel(loop)

                runners._cancel_all_tasks = count_and_cancel
                stack.callback(setattr, runners, "_cancel_all_tasks", cancel)
            return function()

    def count_tasks(self) -> int:
        return self.abandoned + sum(map(is_pending, self.tasks))

    def wait(self) -> float:
        """Returns the seconds of the work that's still to be done. A worker behind a queue only shows by its CPU time."""
        start, process_s, threads_s = time.perf_counter(), cpu_of_process_without_caller(), cpu_of_other_threads()
        late_s = 0.0
        while time.perf_counter() - start < MAX_WAIT_S:
            is_working, waited_s = any(check() for check in self.checks), time.perf_counter() - start
            time.sleep(STEP_S)
            cpu_s = sum(now - threads_s.get(thread, 0) for thread, now in cpu_of_other_threads().items())
            if is_working:  # A thread that has ended meanwhile only shows in the process's time.
                late_s = max(late_s, waited_s if waited_s > STEP_S else 0, cpu_of_process_without_caller() - process_s)
            elif cpu_s < late_s + MIN_WORK_S:
                break
            late_s = max(late_s, cpu_s)
        return late_s if late_s > MIN_WORK_S else 0


def watched(function: Callable[..., Any]) -> Callable[..., Any]:
    """Reports the least that any of the first calls leaves, because the very first may start a pool."""
    if not path:
        return function
    left: List[Tuple[float, int]] = []

    def call(*args: Any, **kwargs: Any) -> Any:
        if len(left) == WATCHED_CALLS:
            return function(*args, **kwargs)
        work = ScheduledWork()
        result = work.call(lambda: function(*args, **kwargs))
        tasks = work.count_tasks()
        left.append((work.wait(), tasks))
        with open(path, "w") as file:
            json.dump({"seconds": min(seconds for seconds, _ in left), "callbacks": min(count for _, count in left)}, file)
        return result

    return call
