"""Samples the call stacks of a benchmark, if swarmperf looks for the cause of a slowdown. It works with Python 3.6 and newer.

Python handles a signal only between instructions, so each sample is weighted by the time since the last one.
"""
import contextlib
import json
import opcode
import os
import signal
import threading
from time import perf_counter
from types import CodeType, FrameType
from typing import Dict, Iterator, List, Optional, Tuple

PERIOD_S = 0.001
RESUME = opcode.opmap.get("RESUME")
# asv, pytest-benchmark and pytest-codspeed call a benchmark's setup from these functions, between the timed calls.
SETUP_CALLERS = {"redo_setup", "make_arguments", "setup_and_get_args_kwargs"}
Stack = Tuple[Tuple[CodeType, int], ...]

path = os.environ.get("SWARMPERF_STACKS", "")
IS_SAMPLING = bool(path)


def stack_of(frame: Optional[FrameType]) -> Stack:
    """Returns the frames up to our own hook, innermost first."""
    # Python looks for signals when it enters a function, so the time before that belongs to the caller.
    if frame is not None and (frame.f_lasti < 0 or frame.f_code.co_code[frame.f_lasti] == RESUME):
        frame = frame.f_back
    frames = []
    while frame is not None and not str(frame.f_globals.get("__name__")).startswith("swarmperf_"):
        frames.append((frame.f_code, frame.f_lineno or 0))
        frame = frame.f_back
    return tuple(frames)


def is_in_setup(stack: Stack) -> bool:
    return any(code.co_name in SETUP_CALLERS and ("asv" in code.co_filename or "pytest_" in code.co_filename) for code, _ in stack)


@contextlib.contextmanager
def sampling_stacks() -> Iterator[None]:
    if not path or threading.current_thread() is not threading.main_thread():
        yield
        return
    times: Dict[Stack, List[float]] = {}
    last = perf_counter()
    is_sampling = True

    def take_sample(_: int, frame: Optional[FrameType]) -> None:
        nonlocal last
        elapsed = perf_counter() - last
        times.setdefault(stack_of(frame), []).append(elapsed)
        last = perf_counter()
        if is_sampling:
            signal.setitimer(signal.ITIMER_REAL, PERIOD_S)

    # The handler is never removed, because a pending signal would otherwise end the process.
    signal.signal(signal.SIGALRM, take_sample)
    signal.siginterrupt(signal.SIGALRM, False)
    signal.setitimer(signal.ITIMER_REAL, PERIOD_S)
    try:
        yield
    finally:
        is_sampling = False
        signal.setitimer(signal.ITIMER_REAL, 0)
        with open(path, "a") as file:
            for stack, seconds in list(times.items()):
                if is_in_setup(stack):
                    continue
                frames = [[getattr(code, "co_qualname", code.co_name), os.path.abspath(code.co_filename), line]
                          for code, line in stack if not code.co_filename.startswith("<")]
                file.write(json.dumps({"seconds": sum(seconds), "count": len(seconds), "frames": frames}) + "\n")
