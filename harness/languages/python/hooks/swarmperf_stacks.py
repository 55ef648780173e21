"""Samples the call stacks of a benchmark, if swarmperf looks for the cause of a slowdown. It works with Python 3.6 and newer.

Python handles a signal only between instructions, so each sample is weighted by the time since the last one. A whole program loads
this module at its start, so it imports little: the program's own import of the same module would look free.
"""
import contextlib
import opcode
import os
import signal
import sys
from time import perf_counter
from types import CodeType, FrameType
from typing import Dict, Iterator, List, Optional, Tuple

PERIOD_S = 0.001
IS_SERVER = bool(os.environ.get("SWARMPERF_SERVER"))
WRITE_PERIOD_S = 0.05 if IS_SERVER else 0.5  # swarmperf ends a server or a long profile by killing the process.
RESUME = opcode.opmap.get("RESUME")
# asv, pytest-benchmark and pytest-codspeed call a benchmark's setup from these functions, between the timed calls.
SETUP_CALLERS = {"redo_setup", "make_arguments", "setup_and_get_args_kwargs"}
WAITING_FILES = ("/threading.py", "/queue.py", "/selectors.py", "/futures/thread.py")
# A server's thread that is in one of these functions waits for the next request.
IDLE_FUNCTIONS = {"accept", "run_until_complete", "run_forever", "wait"}
Stack = Tuple[Tuple[CodeType, int], ...]

path = os.environ.get("SWARMPERF_STACKS", "")
IS_SAMPLING = bool(path)
set_handler = signal.signal  # swarmperf_program.py replaces the original.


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


def is_waiting(stack: Stack) -> bool:
    return not stack or stack[0][0].co_filename.endswith(WAITING_FILES) or (IS_SERVER and is_idle(stack))


def is_idle(stack: Stack) -> bool:
    """A handler also reads from sockets, such as a database's, but not from the function that reads a request."""
    names = [code.co_name for code, _ in stack[:2]]
    return names[0] in IDLE_FUNCTIONS or names == ["readinto", "handle_one_request"]


def with_working_thread(stack: Stack) -> Stack:
    """If the main thread waits for another, that one's frames count as its callees."""
    if not stack or not is_waiting(stack):
        return stack
    for frame in sys._current_frames().values():
        other = stack_of(frame)
        if not is_waiting(other):
            return other + stack
    return stack


def is_in_setup(stack: Stack) -> bool:
    if IS_SERVER:
        return is_waiting(stack) or any(code.co_filename.startswith("<frozen importlib") for code, _ in stack)
    return any(code.co_name in SETUP_CALLERS and ("asv" in code.co_filename or "pytest_" in code.co_filename) for code, _ in stack)


def json_string(text: str) -> str:
    return '"' + "".join("\\u%04x" % ord(c) if c < " " or c in '"\\' else c for c in text) + '"'


class StackSampler:
    """Samples from its creation until stop(). Only the main thread can create one."""

    def __init__(self, overhead_s: float = 0) -> None:
        self.is_running = True
        self.overhead_s = overhead_s  # swarmperf's own time, which hasn't been reported yet
        self.times: Dict[Stack, List[float]] = {}
        self.texts: Dict[Tuple[str, str], str] = {}
        self.folder = os.getcwd()
        self.last_sample = self.last_write = perf_counter()
        # The handler is never removed, because a pending signal would otherwise end the process.
        set_handler(signal.SIGALRM, self.take_sample)
        signal.siginterrupt(signal.SIGALRM, False)
        signal.setitimer(signal.ITIMER_REAL, PERIOD_S)

    def take_sample(self, _: int, frame: Optional[FrameType]) -> None:
        if not self.is_running:
            return
        now = perf_counter()
        self.times.setdefault(with_working_thread(stack_of(frame)), []).append(now - self.last_sample)
        self.overhead_s += perf_counter() - now
        if now - self.last_write > WRITE_PERIOD_S:
            self.write()
        self.last_sample = perf_counter()
        signal.setitimer(signal.ITIMER_REAL, PERIOD_S)

    def stop(self) -> None:
        if self.is_running:
            self.is_running = False
            signal.setitimer(signal.ITIMER_REAL, 0)
            self.write()

    def frame_text(self, code: CodeType, line: int) -> str:
        name, file = key = getattr(code, "co_qualname", code.co_name), code.co_filename
        if key not in self.texts:
            self.texts[key] = json_string(name) + "," + json_string(os.path.normpath(os.path.join(self.folder, file)))
        return "[%s,%d]" % (self.texts[key], line)

    def write(self) -> None:
        started, lines = perf_counter(), []
        times, self.times = self.times, {}
        for stack, seconds in times.items():
            if not is_in_setup(stack):
                frames = ",".join(self.frame_text(code, line) for code, line in stack if not code.co_filename.startswith("<"))
                lines.append('{"seconds":%.9f,"count":%d,"frames":[%s]}\n' % (sum(seconds), len(seconds), frames))
        self.last_write = perf_counter()
        lines.append('{"overhead":%.9f}\n' % (self.overhead_s + self.last_write - started))
        self.overhead_s = 0
        with open(path, "ab", buffering=0) as file:  # One write keeps the lines of several processes apart.
            file.write("".join(lines).encode(errors="replace"))


@contextlib.contextmanager
def sampling_stacks() -> Iterator[None]:
    import threading
    if not path or threading.current_thread() is not threading.main_thread():
        yield
        return
    sampler = StackSampler()
    try:
        yield
    finally:
        sampler.stop()
