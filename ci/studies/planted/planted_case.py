"""The description of a planted slowdown: the files of a small project, and the edits that make it slower."""
from __future__ import annotations

import zipfile
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Mapping

# A file is given as its text, as a function that writes or edits it, or as None, which removes it.
Edit = Callable[[Path], object]
Files = Mapping[str, str | Edit | None]

# Projects do FAST rounds of work before the change and SLOW rounds after it. A round takes about 1 ns, or 30 ns in Python.
FAST, SLOW = "10000", "100000"


@dataclass(frozen=True)
class Case:
    before: Files  # These are applied on top of Language.files.
    after: Files
    prepare: str = ""  # If set, this and by_hand override the Language's commands.
    by_hand: str = ""
    time_pattern: str = ""
    suite_options: str = ""  # The user adds these to the command that `init` wrote, as in by_hand.
    plain_runs: int = 1  # The truth is the mean of so many.
    has_default_settings: bool = False  # Otherwise, the gate gets a wide tolerance and a budget, to save time.


@dataclass(frozen=True)
class Language:
    programs: tuple[str, ...]
    files: Files
    by_hand: str  # This shell command builds and measures a fresh clone with the project's own command.
    time_pattern: str  # A regex for the output, with the group `number`, and `unit` if the unit varies. The last match counts.
    cases: Mapping[str, Case]
    prepare: str = ""  # A developer runs this shell command after an edit, for example to update a lock file.
    init_options: tuple[str, ...] = ()


def write(folder: Path, files: Files) -> None:
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if content is None:
            path.unlink()
        elif isinstance(content, str):
            path.write_text(content)
        else:
            content(path)


def replace(old: str, new: str) -> Edit:
    def edit(path: Path) -> None:
        text = path.read_text()
        if old not in text:
            raise ValueError(f"{path} doesn't contain {old!r}")
        path.write_text(text.replace(old, new))
    return edit


def append(text: str) -> Edit:
    return lambda path: path.write_text(path.read_text() + text + "\n")


def link(target: str) -> Edit:
    def edit(path: Path) -> None:
        path.unlink(missing_ok=True)
        path.symlink_to(target)
    return edit


def archive(members: Mapping[str, str]) -> Edit:
    def edit(path: Path) -> None:
        with zipfile.ZipFile(path, "w") as file:
            for name, text in members.items():
                file.writestr(zipfile.ZipInfo(name), text)
    return edit


def make_executable(path: Path) -> None:
    path.chmod(0o755)


TENFOLD = replace(FAST, SLOW)


def file_cases(program: Callable[[str], Files], *, read: str, exists: str, executable: str, count: str, child: str) -> dict[str, Case]:
    """Returns the cases that all languages share. Each one only changes a file that the benchmark accesses at run time.

    `program` makes the sources from an expression for the number of rounds. The other arguments are such expressions, in which PATH stands for a path.
    `exists` and `executable` give SLOW if that's true of the file, and `count` gives FAST for each entry of the folder.
    """
    def case(expression: str, path: str, before: Files, after: Files) -> Case:
        return Case({**program(expression.replace("PATH", path)), **before}, after)

    two_files = {"etc/quick.txt": FAST, "etc/thorough.txt": SLOW}
    return {
        "hidden_file": case(read, ".shoprc", {".shoprc": FAST}, {".shoprc": TENFOLD}),
        "read_documentation": case(read, "README.md", {"README.md": FAST}, {"README.md": TENFOLD}),
        "failed_open": case(read, "etc/local.txt", {}, {"etc/local.txt": SLOW}),
        "stat_of_added_file": case(exists, "etc/paranoid", {"etc/other": ""}, {"etc/paranoid": ""}),
        "file_mode": case(executable, "hooks/verify", {"hooks/verify": "#!/bin/sh\n"}, {"hooks/verify": make_executable}),
        "listed_folder": case(count, "rules", {"rules/0": ""}, {f"rules/{number}": "" for number in range(1, 10)}),
        "link_retargeted": case(read, "rounds.txt", {**two_files, "rounds.txt": link("etc/quick.txt")}, {"rounds.txt": link("etc/thorough.txt")}),
        "folder_link_retargeted": case(read, "current/rounds.txt", {"v1/rounds.txt": FAST, "v2/rounds.txt": SLOW, "current": link("v1")},
                                       {"current": link("v2")}),
        "read_by_grandchild": case(child, "tools/rounds.sh", {"tools/rounds.sh": "cat etc/rounds.txt | cat\n", "etc/rounds.txt": FAST},
                                   {"etc/rounds.txt": TENFOLD}),
    }
