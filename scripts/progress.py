"""Runs builds and test runners with their output in a log, prints how far they are, and ends them if they hang."""
import os
import re
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

INTERVAL_S = 30
# A job can be silent for long while others take the cores, so only the silence of all jobs together counts as a hang.
SILENCE_S_MAX = 1800


@dataclass
class Job:
    pid: int
    log: Path
    has_hung: bool = False


@dataclass
class Finished:
    code: int
    output: str
    cpu_s: float
    has_hung: bool

    @property
    def has_failed(self) -> bool:
        return self.code != 0 or self.has_hung

    @property
    def ending(self) -> str:
        return f"stopped after {SILENCE_S_MAX / 60:.0f} minutes without any progress" if self.has_hung else f"exit code {self.code}"


running: dict[str, Job] = {}
interrupted = threading.Event()


def run(name: str, command: list[str], folder: Path, environment: dict[str, str] | None = None) -> Finished:
    if interrupted.is_set():
        raise InterruptedError("the run was interrupted")
    with tempfile.NamedTemporaryFile() as log:
        process = subprocess.Popen(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        job = running[name] = Job(process.pid, Path(log.name))
        try:
            _, status, usage = os.wait4(process.pid, 0)
        finally:
            del running[name]
        process.returncode = os.waitstatus_to_exitcode(status)
        return Finished(process.returncode, job.log.read_text(errors="replace"), usage.ru_utime + usage.ru_stime, job.has_hung)


def progress_in(log: str) -> str:
    """Reads the progress of Ninja, ctest, pytest or Node's test runner."""
    if steps := re.findall(r"^\[(\d+)/(\d+)\] ", log, re.MULTILINE) or re.findall(r"^ *(\d+)/(\d+) Test ", log, re.MULTILINE):
        return " of ".join(steps[-1])
    if not log:
        return "starting"
    marks = "".join(re.findall(r"^([.sxXFE]+) *(?:\[ *\d+%\])?$", log, re.MULTILINE))
    done = len(marks) or len(re.findall(r"^ *(?:not )?ok \d+ ", log, re.MULTILINE))
    failed = len(re.findall("[FE]", marks)) or len(re.findall(r"^ *not ok \d+ ", log, re.MULTILINE))
    share = "".join(f" ({percent} %)" for percent in re.findall(r"\[ *(\d+)%\]$", log, re.MULTILINE)[-1:])
    return f"{done} done{share}" + (f", {failed} failed" if failed else "")


class HangDetector:
    """Ends the running jobs once none of them has started, ended or printed anything for SILENCE_S_MAX."""

    def __init__(self) -> None:
        self.sizes: dict[int, int] = {}
        self.progressed_at_s = 0.0

    def check(self, jobs: list[Job], now_s: float) -> None:
        sizes = {job.pid: job.log.stat().st_size for job in jobs}
        if sizes != self.sizes:
            self.sizes, self.progressed_at_s = sizes, now_s
        for job in jobs:
            if job.has_hung or now_s - self.progressed_at_s > SILENCE_S_MAX:
                # An interrupt lets a runner stop its tests and write its results.
                ending, job.has_hung = signal.SIGKILL if job.has_hung else signal.SIGINT, True
                os.kill(job.pid, ending)


@contextmanager
def shown_progress() -> Iterator[None]:
    started_s, has_ended, detector = time.monotonic(), threading.Event(), HangDetector()

    def show() -> None:
        while not has_ended.wait(INTERVAL_S):
            minutes, seconds = divmod(int(time.monotonic() - started_s), 60)
            jobs = dict(running)
            with suppress(FileNotFoundError, ProcessLookupError):  # A job has just ended.
                states = [f"{name}: {progress_in(job.log.read_text(errors='replace'))}" for name, job in jobs.items()]
                print(f"   {minutes:2}:{seconds:02}  {'; '.join(states)}\n", end="", flush=True)
                detector.check(list(jobs.values()), time.monotonic() - started_s)

    threading.Thread(target=show, daemon=True).start()
    try:
        yield
    finally:
        has_ended.set()
