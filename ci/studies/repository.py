"""A git repository in which a study edits files, runs the project's own tools, and calls swarmperf."""
from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import site
import subprocess
import sysconfig
import tempfile
import venv
from pathlib import Path
from typing import Any, Iterator

import study

NANOSECONDS = {"ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9}
GIT = "git -c user.name=study -c user.email=study@example.org -c commit.gpgsign=false"


class BrokenCase(Exception):
    """The study couldn't set up or run a case, so the case proves nothing about swarmperf."""


class Repository:
    """The repository is a folder in `work`, next to its own cache and database."""

    def __init__(self, work: Path, name: str = "shop", needs_python: bool = False) -> None:
        self.work = work
        self.folder = work / name
        self.folder.mkdir(parents=True, exist_ok=True)
        self.environment = {"SWARMPERF_CACHE": str(work / "cache"), "SWARMPERF_DB": str(work / "results.db"), "COLUMNS": "130", "NO_COLOR": "1"}
        if needs_python:
            self.environment["PATH"] = f"{python_environment(work / 'venv')}:{os.environ['PATH']}"

    def shell(self, command: str, folder: Path | None = None) -> str:
        process = subprocess.run(command, shell=True, cwd=folder or self.folder, env=os.environ | self.environment, text=True, errors="replace",
                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if process.returncode != 0:
            raise BrokenCase(f"`{command}` ended with {process.returncode}:\n{process.stdout[-3000:]}")
        return process.stdout

    def commit(self, subject: str) -> None:
        self.shell(f"git add --all && {GIT} commit --quiet -m '{subject}'")

    def fresh_clone(self, revision: str, name: str) -> Path:
        """Checks out a version for a plain run, in the folder `name` next to the repository."""
        commit = self.shell(f"git rev-parse '{revision}'").strip()
        self.shell(f"rm -rf ../{name} && git clone --quiet --no-checkout . ../{name} && git -C ../{name} checkout --quiet {commit}")
        return self.work / name

    def init(self, options: argparse.Namespace, *arguments: str) -> None:
        code, out, err, _ = study.called(options, self.folder, "init", "--no-ci", "--quiet", *arguments, **self.environment)
        if code != 0:
            raise BrokenCase(f"init ended with {code}:\n{out}{err}")

    def gate(self, options: argparse.Namespace, base: str, head: str, *arguments: str) -> dict[str, Any]:
        """Returns the gate's JSON, plus its exit `code`, its duration in `seconds`, and its standard error as `said`."""
        code, out, err, seconds = study.called(options, self.folder, "gate", "--base", base, "--head", head, "--json", *arguments, **self.environment)
        return {"results": [], **(json.loads(out) if out.startswith("{") else {}), "code": code, "seconds": seconds, "said": err}


def python_environment(folder: Path) -> Path:
    """Makes a virtual environment that sees this Python's packages, so that a case can install more. Returns its bin folder."""
    venv.create(folder, symlinks=True)
    packages = Path(sysconfig.get_path("purelib", "venv", {"base": str(folder)}))
    (packages / "study.pth").write_text("\n".join([*site.getsitepackages(), site.getusersitepackages()]))
    return folder / "bin"


def times_in(output: str, pattern: str) -> list[tuple[str, float]]:
    """Returns the names and nanoseconds that a plain run printed. The pattern has the group `number`, and may have `name` and `unit` (default: ns)."""
    found = [match.groupdict() for match in re.finditer(pattern, output)]
    if not found:
        raise BrokenCase(f"the plain run printed no time:\n{output[-3000:]}")
    return [(each.get("name", ""), float(each["number"].replace(",", "")) * NANOSECONDS[each.get("unit", "ns")]) for each in found]


@contextlib.contextmanager
def work_folder(options: argparse.Namespace, name: str) -> Iterator[Path]:
    """Yields the folder `name` in --work, or a temporary one without that option. Studies empty that folder, so --work must be theirs."""
    if options.work:
        marker = options.work / ".swarmperf-study"
        if not marker.exists() and any(options.work.glob("*")):
            raise SystemExit(f"--work {options.work} has other files, which the study might delete; name a new folder")
        options.work.mkdir(parents=True, exist_ok=True)
        marker.touch()
    with tempfile.TemporaryDirectory() as temporary:
        yield (options.work or Path(temporary)).resolve() / name
