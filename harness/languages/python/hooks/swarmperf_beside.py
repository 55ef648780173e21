"""Lets both versions of a pair begin each benchmark at the same moment.

They share a core so that whatever slows one down slows the other, too. But Python takes much longer to start than a
benchmark is measured, so without waiting, one version would often be done before the other has begun.
"""
import os
import select
from typing import List

PATIENCE_S = 2  # the other version may have failed, or have no such benchmark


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
        return [open_pipe(os.path.dirname(os.path.abspath(__file__))), open_pipe(other)] if other else []
    except OSError:  # not every file system has pipes
        return []


pipes = open_pipes()


def wait_for_other(agrees: bool = False) -> bool:
    """Signals that this version is ready for its next benchmark, and waits until the other one is.

    Returns True only if both versions passed `agrees=True`. A version that runs alone gets its own value back.
    """
    if not pipes:
        return agrees
    own, other = pipes
    os.write(own, b"y" if agrees else b"x")
    waiting = select.poll()
    waiting.register(other, select.POLLIN)
    if waiting.poll(1000 * PATIENCE_S):
        return os.read(other, 1) == b"y" and agrees
    for pipe in pipes:  # from now on, neither version waits, not even in another process
        os.write(pipe, b"x" * 4096)
    pipes.clear()
    return False
