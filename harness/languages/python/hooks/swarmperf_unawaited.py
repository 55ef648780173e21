"""Finds the work that a call leaves for later, in tasks, futures and threads that nobody waits for. It works with Python 3.6 and newer.

The clock has stopped by then, so moving work there looks like a gain. swarmperf asks for this in a separate process, by naming a file in
SWARMPERF_UNAWAITED (unawaited_work.h).
"""
import builtins
import contextlib
import json
import os
import threading
import time
from typing import Any, Callable, Dict, Iterator, List, Optional

WATCHED_CALLS = 4
CLOSING_TURNS = 3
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


def coroutine_of(task: Any) -> Any:
    return getattr(task, "_coro", None)


def closes_generator(task: Any) -> bool:
    """asyncio starts such a task when a loop has left an asynchronous generator early."""
    return type(coroutine_of(task)).__name__ == "async_generator_athrow"


def delay_of_timer(coroutine: Any) -> Optional[float]:
    """Returns the seconds if a coroutine is asleep, and can do nothing afterwards but return a constant or raise an exception."""
    import asyncio
    frame: Any = getattr(coroutine, "cr_frame", None)
    if frame is None:
        return None
    if frame.f_code is asyncio.sleep.__code__:
        return float(frame.f_locals["delay"])

    def is_harmless(name: str) -> bool:
        value = frame.f_globals.get(name, getattr(builtins, name, getattr(asyncio, name, None)))
        return value is asyncio or value is asyncio.sleep or (isinstance(value, type) and issubclass(value, BaseException))

    has_only_constants = all(isinstance(value, (int, float, str, type(None))) for value in frame.f_locals.values())
    return delay_of_timer(coroutine.cr_await) if has_only_constants and all(map(is_harmless, frame.f_code.co_names)) else None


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
        self.races: List[List[Any]] = []  # the tasks of each asyncio.wait()
        self.left_tasks = 0
        self.timer_s = 0.0  # the longest timer that has lost a race
        self.checks: List[Callable[[], bool]] = []  # whether a thread or a future is still working

    def call(self, function: Callable[[], Any]) -> Any:
        import asyncio
        import concurrent.futures
        with contextlib.ExitStack() as stack:
            stack.enter_context(observing(asyncio.BaseEventLoop, "create_task", lambda _, task: self.tasks.append(task)))
            stack.enter_context(observing(threading.Thread, "start", lambda thread, _: self.checks.append(thread.is_alive)))
            stack.enter_context(observing(concurrent.futures.Future, "__init__", lambda future, _: self.checks.append(lambda: not future.done())))
            if hasattr(asyncio.tasks, "_wait"):
                stack.enter_context(observing(asyncio.tasks, "_wait", lambda tasks, _: self.races.append(list(tasks))))
            runners = getattr(asyncio, "runners", None)
            if runners and hasattr(runners, "_cancel_all_tasks"):
                cancel = runners._cancel_all_tasks

                def count_and_cancel(loop: Any) -> None:
                    self.count_tasks(loop)  # asyncio.run() cancels them, because its coroutine has returned.
                    cancel(loop)

                runners._cancel_all_tasks = count_and_cancel
                stack.callback(setattr, runners, "_cancel_all_tasks", cancel)
            return function()

    def has_lost_race(self, task: Any) -> bool:
        return any(task in race and any(other.done() for other in race) for race in self.races)

    def count_tasks(self, loop: Any) -> None:
        """Counts what's left in this loop, and forgets its tasks."""
        import asyncio
        pending = [task for task in self.tasks if task._loop is loop and is_pending(task)]
        closers = [task for task in pending if closes_generator(task)]
        for task in pending:
            delay_s = delay_of_timer(coroutine_of(task)) if self.has_lost_race(task) else None
            if delay_s is not None:
                self.timer_s = max(self.timer_s, delay_s)
            elif task not in closers:
                self.left_tasks += 1
        # A generator that awaits something in its clean-up has left work. Any other is closed within a few turns.
        if closers and not loop.is_running() and not loop.is_closed():
            for _ in range(CLOSING_TURNS):
                loop.run_until_complete(asyncio.sleep(0))
            self.left_tasks += sum(closes_generator(task) and task._loop is loop and is_pending(task) for task in self.tasks)
        self.tasks[:] = [task for task in self.tasks if task._loop is not loop]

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
    left: List[Dict[str, float]] = []

    def call(*args: Any, **kwargs: Any) -> Any:
        if len(left) == WATCHED_CALLS:
            return function(*args, **kwargs)
        work = ScheduledWork()
        result = work.call(lambda: function(*args, **kwargs))
        while work.tasks:
            work.count_tasks(work.tasks[0]._loop)
        left.append({"seconds": work.wait(), "callbacks": work.left_tasks, "timer_seconds": work.timer_s})
        with open(path, "w") as file:
            json.dump({key: min(one[key] for one in left) for key in left[0]}, file)
        return result

    return call
