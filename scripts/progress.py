"""Prints how far the running builds and test runners are, from their logs."""
import re
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

INTERVAL_S = 30
running: dict[str, Path] = {}  # This maps the name of each running job to its log.


def progress_in(log: str) -> str:
    """Reads the progress of Ninja, ctest, pytest or Node's test runner."""
    if steps := re.findall(r"^\[(\d+)/(\d+)\] ", log, re.MULTILINE) or re.findall(r"^ *(\d+)/(\d+) Test ", log, re.MULTILINE):
        return " of ".join(steps[-1])
    if not log:
        return "starting"
    marks = "".join(re.findall(r"^([.sxXFE]+) *(?:\[ *\d+%\])?$", log, re.MULTILINE))
    done = len(marks) or len(re.findall(r"^ *(?:not )?ok \d+ ", log, re.MULTILINE))
    return f"{done} done" + "".join(f" ({share} %)" for share in re.findall(r"\[ *(\d+)%\]$", log, re.MULTILINE)[-1:])


@contextmanager
def shown_progress() -> Iterator[None]:
    started_s, has_ended = time.monotonic(), threading.Event()

    def show() -> None:
        while not has_ended.wait(INTERVAL_S):
            minutes, seconds = divmod(int(time.monotonic() - started_s), 60)
            with suppress(FileNotFoundError):  # A job has just ended.
                jobs = [f"{name}: {progress_in(log.read_text(errors='replace'))}" for name, log in list(running.items())]
                print(f"   {minutes:2}:{seconds:02}  {'; '.join(jobs)}", flush=True)

    threading.Thread(target=show, daemon=True).start()
    try:
        yield
    finally:
        has_ended.set()
