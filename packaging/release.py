#!/usr/bin/env python3
"""Writes the extra files of a release: install.sh, SHA256SUMS, and RELEASE.md (the text of the release page, from CHANGELOG.md).

    packaging/release.py FOLDER [PROJECT]      FOLDER has the packages for one or both processors; PROJECT is the project's URL
    packaging/release.py --version [TAG]       prints the version; exits with 1 if the tag or a file has a different version
"""
from __future__ import annotations

import hashlib
import json
import re
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
PAGE = """    curl -fsSL {address}/install.sh | sh         # Linux on {processors}, without root
    swarmperf ab ./old_bench ./new_bench         # two Google Benchmark executables

Without installing it, by pipx or npx, on {processor}:

    pipx run --spec {address}/{wheel} swarmperf ab ./old_bench ./new_bench
    npx --package {address}/{program} --package {address}/{runtime} swarmperf ab ./old_bench ./new_bench

{table}

On every processor, npm also needs `{runtime}`, which has the agent runtime for Node and browsers, and the command `npx swarmperf`.
`SHA256SUMS` has the checksums of all files.

## What's new

{changes}
"""


class Processor(NamedTuple):
    name: str
    uname: str
    debian: str
    node: str


PROCESSORS = [Processor("x86-64", "x86_64", "amd64", "x64"), Processor("arm64", "aarch64", "arm64", "arm64")]
# Each kind of file has a pattern for its name, and a description.
FILES = {
    "archive": ("swarmperf-*-linux-{uname}.tar.xz", "any Linux, without root"),
    "deb": ("swarmperf_*_{debian}.deb", "Debian and Ubuntu"),
    "wheel": ("*_{uname}.whl", "pip"),
    "program": ("swarmperf-linux-{node}-*.tgz", "npm"),
    "dev": ("libswarmperf-dev_*_{debian}.deb", "headers, libraries and a CMake package, for g++ 16 or newer and glibc 2.36"),
}


def version() -> str:
    """Returns the version in CMakeLists.txt, after checking that package.json and the changelog agree with it."""
    match = re.search(r"project\(swarmperf VERSION ([\d.]+)", (ROOT / "CMakeLists.txt").read_text())
    assert match
    other = json.loads((ROOT / "package.json").read_text())["version"]
    if other != match[1]:
        sys.exit(f"release.py: CMakeLists.txt has version {match[1]}, and package.json {other}")
    changes(match[1])
    return match[1]


def changes(number: str) -> str:
    """Returns a version's section of CHANGELOG.md, without its heading."""
    match = re.search(rf"^## {re.escape(number)}\n+(.*?)\s*(?=^## |\Z)", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE | re.DOTALL)
    if not match or not match[1]:
        sys.exit(f"release.py: CHANGELOG.md says nothing under the heading '## {number}'")
    return match[1]


def packages_in(folder: Path) -> dict[Processor, dict[str, str]]:
    """Returns the names of the packages, for each processor that has any. Exits if a processor lacks some of its packages."""
    found = {}
    for processor in PROCESSORS:
        patterns = {kind: pattern.format(**processor._asdict()) for kind, (pattern, _) in FILES.items()}
        names = {kind: file.name for kind, pattern in patterns.items() for file in folder.glob(pattern)}
        if missing := [pattern for kind, pattern in patterns.items() if names and kind not in names]:
            sys.exit(f"release.py: {folder} has packages for {processor.name}, but no {missing[0]}; scripts/package makes all of them")
        if names:
            found[processor] = names
    if not found:
        sys.exit(f"release.py: {folder} has no packages; scripts/package makes them")
    return found


def checksum(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def write(folder: Path, project: str) -> None:
    number = version()
    files = packages_in(folder)
    runtime = next(folder.glob("swarmperf-[0-9]*.tgz")).name
    address = f"{project}/releases/download/v{number}" if project else folder.resolve().as_uri()
    text = changes(number)
    if project:  # relative links don't work on a release page
        text = re.sub(r"\]\((?![a-z]+:|#)", f"]({project}/blob/v{number}/", text)
    processors = [processor.name for processor in files]
    rows = [["for", *processors], ["---"] * (1 + len(files))]
    rows += [[purpose, *(f"`{names[kind]}`" for names in files.values())] for kind, (_, purpose) in FILES.items()]
    table = "\n".join(f"| {' | '.join(row)} |" for row in rows)
    (folder / "RELEASE.md").write_text(PAGE.format(changes=text, address=address, table=table, runtime=runtime, processor=processors[0],
                                                   processors=" or ".join(processors), **next(iter(files.values()))))
    sums = {f"SUM_{one.uname}": checksum(folder / files[one]["archive"]) if one in files else "none" for one in PROCESSORS}
    script = (ROOT / "packaging/install.sh").read_text()
    for name, value in {"VERSION": number, "FROM": address, **sums}.items():
        script = script.replace(f"@{name}@", value)
    (folder / "install.sh").write_text(script)
    released = [name for names in files.values() for name in names.values()] + [runtime, "install.sh"]
    (folder / "SHA256SUMS").write_text("".join(f"{checksum(folder / name)}  {name}\n" for name in sorted(released)))


def main() -> None:
    match sys.argv[1:]:
        case ["--version", *tag]:
            number = version()
            if tag and tag[0] != f"v{number}":
                sys.exit(f"release.py: the tag is {tag[0]}, and the version {number}; the tag v{number} releases it")
            print(number)
        case [folder, *project] if len(project) < 2 and not folder.startswith("-"):
            write(Path(folder), *(project or [""]))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
