#!/usr/bin/env python3
"""Writes what a release has besides its packages: install.sh, and RELEASE.md, the text of its page, from CHANGELOG.md.

    packaging/release.py FOLDER [PROJECT]      FOLDER has the packages; PROJECT is the address of the project that releases them
    packaging/release.py --version [TAG]       prints the version; ends with 1 if the tag or a file names another one
"""
from __future__ import annotations

import hashlib
import json
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PAGE = """    curl -fsSL {address}/install.sh | sh         # Linux on x86-64, without root
    swarmperf ab ./old_bench ./new_bench         # two Google Benchmark executables

Without installing it, by pipx or npx:

    pipx run --spec {address}/{wheel} swarmperf ab ./old_bench ./new_bench
    npx --package {address}/{program} --package {address}/{runtime} swarmperf ab ./old_bench ./new_bench

| file | for |
|---|---|
| `{archive}` | any Linux on x86-64, without root |
| `{deb}` | Debian and Ubuntu |
| `{wheel}` | pip |
| `{runtime}` | npm: the agent runtime for Node and browsers, and the command `npx swarmperf` |
| `{program}` | npm: the program that this command starts |
| `{dev}` | headers, libraries and a CMake package, for g++ 12 or newer and glibc 2.36 |
| `SHA256SUMS` | the checksums of all of them |

## What's new

{changes}
"""
FILES = {"archive": "swarmperf-*.tar.xz", "deb": "swarmperf_*.deb", "wheel": "*.whl", "runtime": "swarmperf-[0-9]*.tgz",
         "program": "swarmperf-linux-*.tgz", "dev": "libswarmperf-dev_*.deb"}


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


def write(folder: Path, project: str) -> None:
    number = version()
    names = {key: next(folder.glob(pattern)).name for key, pattern in FILES.items()}
    address = f"{project}/releases/download/v{number}" if project else folder.resolve().as_uri()
    text = changes(number)
    if project:  # relative links don't work on a release page
        text = re.sub(r"\]\((?![a-z]+:|#)", f"]({project}/blob/v{number}/", text)
    (folder / "RELEASE.md").write_text(PAGE.format(changes=text, address=address, **names))
    script = (ROOT / "packaging/install.sh").read_text()
    for name, value in {"VERSION": number, "FROM": address, "ARCHIVE": names["archive"],
                        "SUM": hashlib.sha256((folder / names["archive"]).read_bytes()).hexdigest()}.items():
        script = script.replace(f"@{name}@", value)
    (folder / "install.sh").write_text(script)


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
