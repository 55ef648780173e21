#!/usr/bin/env python3
"""Shows what the gate would have said about a project's own commits: how often it's red, for what, and how long it takes.

It runs `swarmperf init` in the clone unless there's a bench.toml, and then gates each commit against its first parent. It doesn't change
any branch or check anything out. Start it again with the same arguments to continue after an interruption.
"""
from __future__ import annotations

import argparse
import contextlib
import json
import os
import shlex
import shutil
import signal
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import study

Record = dict[str, Any]
# Any other file may affect a benchmark, as a lock file or CMakeLists.txt does.
NOT_CODE = ["*.md", "*.rst", "*.adoc", "docs/", "doc/", ".github/", ".gitlab-ci.yml", ".gitignore", ".pre-commit-config.yaml", "LICENSE*", "CHANGE*"]
WRONG_SETTINGS, BUILD_FAILED, INTERRUPTED = 2, 6, 130


class ReplayError(Exception):
    """The replay can't begin. The message says what to do about it."""


@dataclass(frozen=True)
class Change:
    name: str  # The full id of the commit, followed by " reversed" if the change undoes it.
    subject: str
    base: str
    head: str


def git(clone: Path, *arguments: str, **environment: str) -> str:
    done = subprocess.run(["git", "-C", clone, *arguments], capture_output=True, text=True, errors="replace", env=os.environ | environment)
    if done.returncode != 0:
        raise ReplayError(f"`git {shlex.join(arguments)}` failed in {clone}: {done.stderr.strip()}")
    return done.stdout.strip()


def last_commits(clone: Path, count: int) -> list[str]:
    """Returns the oldest first, so that each gate can reuse the build of the one before."""
    return git(clone, "rev-list", "--first-parent", "--min-parents=1", "--reverse", f"--max-count={count}", "HEAD", "--", ".",
               *(f":(exclude){pattern}" for pattern in NOT_CODE)).split()


def change_of(clone: Path, revision: str, is_reversed: bool) -> Change:
    try:
        commit, parent = (git(clone, "rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}{suffix}") for suffix in ("", "^"))
    except ReplayError:
        raise ReplayError(f"{clone} has no commit '{revision}' with a parent. If the clone is shallow, run `git fetch --unshallow` there.") from None
    subject = git(clone, "log", "-1", "--format=%s", commit)
    if not is_reversed:
        return Change(commit, subject, parent, commit)
    # A revert is a descendant, as the head of a pull request is. A fixed author and date give it the same id in every call.
    signature = {"NAME": "replay", "EMAIL": "replay@example.org", "DATE": git(clone, "log", "-1", "--format=%cI", commit)}
    revert = git(clone, "commit-tree", "--no-gpg-sign", "-p", commit, "-m", f'Revert "{subject}"', f"{parent}^{{tree}}",
                 **{f"GIT_{role}_{key}": value for role in ("AUTHOR", "COMMITTER") for key, value in signature.items()})
    return Change(f"{commit} reversed", subject, commit, revert)


def run(command: list[str], clone: Path) -> tuple[int, str]:
    """Returns the exit code and the standard output. After a signal, it waits until swarmperf has stored what it measured."""
    with subprocess.Popen(command, cwd=clone, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, errors="replace",
                          start_new_session=True) as process:
        received: list[int] = []

        def forward(number: int, _frame: object) -> None:
            received.append(number)
            process.send_signal(signal.SIGINT)

        handlers = {number: signal.signal(number, forward) for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)}
        output, _ = process.communicate()
        for number, handler in handlers.items():
            signal.signal(number, handler)
    return (INTERRUPTED if received else process.returncode), output


def session_start_s(database: Path, answer: Record, gate_start_s: float) -> float | None:
    """Returns when the builds were over, which is when the gate opened its first session. The answer only names the last one."""
    if not answer.get("session"):
        return None
    with contextlib.closing(sqlite3.connect(database)) as store:
        (started_ns,) = store.execute("SELECT min(started_ns) FROM session WHERE id = ? OR started_ns >= ?",
                                      (answer["session"]["id"], int(gate_start_s * 1e9))).fetchone()
    return started_ns and started_ns * 1e-9


def set_up(program: str, clone: Path) -> int:
    """Runs `init`, and returns 0 if it found benchmarks."""
    code, output = run([program, "init", "--no-ci"], clone)
    print(output, file=sys.stderr)
    return code or (0 if "\n[[suite]]" in (clone / "bench.toml").read_text() else WRONG_SETTINGS)


def gate(options: argparse.Namespace, clone: Path, change: Change, earlier: Record | None) -> Record:
    """`earlier` is the record of an interrupted gate of this change, whose pairs and seconds still count."""
    database = options.out.with_suffix(".db")
    command = [options.program, "gate", "--base", change.base, "--head", change.head, "--db", str(database), "--json", *shlex.split(options.gate)]
    started_s = time.time()
    can_resume = earlier is not None and earlier["gate_s"] > 0
    code, output = run([*command, "--resume"] if can_resume else command, clone)
    if can_resume and code == WRONG_SETTINGS:  # There's nothing to resume, for example because the builds differ now.
        code, output = run(command, clone)
    ended_s = time.time()
    answer = json.loads(output) if output.startswith("{") else {}
    if code == WRONG_SETTINGS and not answer:
        raise ReplayError("swarmperf refused the options in --gate; `swarmperf gate --help` lists them.")
    built_s = max(started_s, session_start_s(database, answer, started_s) or ended_s)
    results = answer.get("results", [])
    before = earlier or {"build_s": 0, "gate_s": 0}
    return {"change": change.name, "subject": change.subject, "exit": code, "verdict": answer.get("verdict") or "ERROR",
            "result": answer.get("result", "error"), "headline": answer.get("headline") or answer.get("error") or "",
            "results": len(results), "measured": sum(bool(row.get("pairs")) for row in results),
            "slower": [{key: row.get(key) for key in ("benchmark", "change", "cause")} for row in results if row["verdict"] == "slower"],
            "build_s": round(before["build_s"] + built_s - started_s, 1), "gate_s": round(before["gate_s"] + ended_s - built_s, 1)}


def gate_with_settings_of_its_time(options: argparse.Namespace, change: Change, failed: Record) -> Record:
    """Today's bench.toml may build something that an old commit doesn't have yet. Returns `failed` unless `init` can set up the old version."""
    inside = git(options.clone, "rev-parse", "--show-prefix")
    if git(options.clone, "ls-tree", change.base, "bench.toml"):
        return failed
    print("today's bench.toml doesn't build this commit; running init in a copy of its parent", file=sys.stderr, flush=True)
    with tempfile.TemporaryDirectory() as copy:
        git(options.clone, "clone", "--quiet", "--shared", "--no-checkout", git(options.clone, "rev-parse", "--show-toplevel"), copy)
        git(Path(copy), "checkout", "--quiet", "--detach", change.base)
        folder = Path(copy, inside)
        code = set_up(options.program, folder) if folder.is_dir() else WRONG_SETTINGS
        if code == 0:
            return gate(options, folder, change, None)
        return failed | {"exit": INTERRUPTED} if code == INTERRUPTED else failed


def table_cell(text: str) -> str:
    return "".join(f"\\{letter}" if letter in "\\|<[*`" else letter for letter in " ".join(text.split()) if letter.isprintable())


def summary(records: list[Record]) -> str:
    lines = ["| commit | subject | verdict | why | measured | builds | gate |", "|---|---|---|---|--:|--:|--:|"]
    for record in records:
        commit, _, suffix = record["change"].partition(" ")
        why = record["headline"] if record["verdict"] != "PASS" else ""
        lines.append(f"| {commit[:8]} {suffix}".rstrip() + f" | {table_cell(record['subject'][:60])} | {record['verdict']} | {table_cell(why)} "
                     f"| {record['measured']} of {record['results']} | {record['build_s']:.0f} s | {record['gate_s']:.0f} s |")
    reasons = Counter(record["result"] for record in records if record["exit"] != 0)
    lines += ["", f"Red: {sum(reasons.values())} of {len(records)}" + "".join(f", {count} {reason}" for reason, count in reasons.most_common()) + "."]
    if times := [record["gate_s"] for record in records if record["results"]]:
        lines.append(f"After its builds, a gate took {statistics.median(times):.0f} s in the median, and at most {max(times):.0f} s.")
    return "\n".join(lines)


def replay(options: argparse.Namespace) -> int:
    git_folder = Path(git(options.clone, "rev-parse", "--absolute-git-dir"))
    options.out = (options.out or git_folder / "swarmperf-replay.jsonl").absolute()
    named = options.commits or ([] if options.reverse else last_commits(options.clone, options.last))
    changes = [*(change_of(options.clone, each, False) for each in named), *(change_of(options.clone, each, True) for each in options.reverse)]
    if not changes:
        raise ReplayError(f"No commit of {options.clone} changes code. If the clone is shallow, run `git fetch --unshallow` there.")
    if not (options.clone / "bench.toml").exists():
        code = set_up(options.program, options.clone)
        if code == INTERRUPTED:
            return code
        if code != 0:
            raise ReplayError("`swarmperf init` set up no benchmarks. Follow its advice, and start again.")
    records = {record["change"]: record for record in study.read(options)}
    for number, change in enumerate(changes, 1):
        earlier = records.get(change.name)
        if earlier is not None and earlier["exit"] not in (WRONG_SETTINGS, INTERRUPTED):  # The settings may be mended by now.
            continue
        print(f"\ncommit {number} of {len(changes)}: {change.name}", file=sys.stderr, flush=True)
        records[change.name] = gate(options, options.clone, change, earlier if earlier and earlier["exit"] == INTERRUPTED else None)
        if records[change.name]["exit"] == BUILD_FAILED:
            records[change.name] = gate_with_settings_of_its_time(options, change, records[change.name])
        with options.out.open("a") as file:
            file.write(json.dumps(records[change.name]) + "\n")
        if records[change.name]["exit"] == INTERRUPTED:
            print(summary([records[each.name] for each in changes[:number - 1]]))
            print("Interrupted. Run the same command again to continue.", file=sys.stderr)
            return INTERRUPTED
    print(summary([records[change.name] for change in changes]))
    print(f"The results are in {options.out}. Delete that file to measure again.", file=sys.stderr)
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clone", type=Path, help="the project's folder, with its git history")
    parser.add_argument("--last", type=int, default=10, metavar="N", help="gate the last N commits that change code (default: %(default)s)")
    parser.add_argument("--commits", nargs="+", default=[], metavar="COMMIT", help="gate these commits instead")
    parser.add_argument("--reverse", nargs="+", default=[], metavar="COMMIT", help="gate a revert of each of these; a speed-up should then fail")
    parser.add_argument("--gate", default="", metavar="OPTIONS", help="options for each gate, as in --gate='--budget 10m'")
    parser.add_argument("--out", type=Path, help="the file of results, next to which the database goes (default: in the clone's .git)")
    parser.add_argument("--program", default=str(study.TOOL) if study.TOOL.exists() else "swarmperf", help="default: %(default)s")
    options = parser.parse_args()
    if options.last < 1:
        parser.error("--last must be at least 1")
    program = shutil.which(options.program)
    if program is None:
        parser.error(f"{options.program} wasn't found. Put swarmperf on your PATH, or name it with --program.")
    options.program = os.path.abspath(program)
    try:
        return replay(options)
    except (ReplayError, OSError) as error:
        print(f"replay: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
