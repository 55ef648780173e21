"""Lets both versions of a pair begin each benchmark at the same moment.

They share a core so that whatever slows one down slows the other, too. But Python takes much longer to start than a
benchmark is measured, so without waiting, one version would often be done before the other has begun.
"""
import contextlib
import os
import select
from time import time as time_of_day  # A test may replace time.time.
from typing import Iterator, List

PATIENCE_S = 2  # the other version may have failed, or have no such benchmark
OWN_FOLDER = os.path.dirname(os.path.abspath(__file__))
timed_since = 0.0


def open_pipe(folder: str) -> int:
    path = os.path.join(folder, "ready")
    try:
        os.mkfifo(path)
    except FileExistsError:  # the other version was first
        pass
    return os.open(path, os.O_RDWR | os.O_NONBLOCK)


def open_pipes() -> List[int]:
    """Returns this version's pipe and the other's, or an empty list if this version runs alone."""
    other = os.environ.pop("SWARMPERF_BESIDE", "")  # removed, so that the benchmark's child processes don't inherit it
    try:
        return [open_pipe(OWN_FOLDER), open_pipe(other)] if other else []
    except OSError:  # not every file system has pipes
        return []


pipes = open_pipes()
is_in_pair = bool(pipes)


def wait_for_other(agrees: bool = False, warm_up_s: float = 0) -> bool:
    """Signals that this version is ready for its next benchmark, and waits until the other one is.

    Returns True only if both versions passed `agrees=True`. A version that runs alone gets its own value back. The other version may
    warm up for `warm_up_s` longer than this one.
    """
    if not pipes:
        return agrees
    own, other = pipes
    os.write(own, b"y" if agrees else b"x")
    waiting = select.poll()
    waiting.register(other, select.POLLIN)
    if waiting.poll(1000 * (PATIENCE_S + warm_up_s)):
        return os.read(other, 1) == b"y" and agrees
    for pipe in pipes:  # from now on, neither version waits, not even in another process
        os.write(pipe, b"x" * 4096)
    pipes.clear()
    return False


def begin_together(warm_up_s: float = 0) -> None:
    global timed_since
    wait_for_other(warm_up_s=warm_up_s)
    timed_since = time_of_day()


@contextlib.contextmanager
def timed_part(name: str) -> Iterator[None]:
    """Tells swarmperf when the benchmark was timed (process/clocks/timed_parts.h). That's from the last begin_together() on."""
    begin_together()
    yield
    if is_in_pair:
        with open(os.path.join(OWN_FOLDER, "timed"), "a", encoding="utf-8", errors="replace") as file:
            file.write(f"{1e9 * timed_since:.0f} {1e9 * time_of_day():.0f} {name}\n")
