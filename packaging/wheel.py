#!/usr/bin/env python3
"""Builds a Python wheel from the archive that scripts/package creates. `pip install` then installs the same program, which needs no
other package. Only figures for papers need matplotlib, which `pip install 'swarmperf[report]'` adds.

    packaging/wheel.py ARCHIVE FOLDER        writes FOLDER/swarmperf-VERSION-py3-none-PLATFORM.whl, and prints its name
"""
from __future__ import annotations

import base64
import hashlib
import re
import stat
import sys
import tarfile
import zipfile
from pathlib import Path

# The program is linked statically, so it runs with any C library.
PLATFORM = "manylinux2014_{processor}.musllinux_1_1_{processor}"
ZIP_EPOCH = (1980, 1, 1, 0, 0, 0)  # the earliest date in a zip file; a fixed date makes the wheel reproducible

LAUNCHER = '''"""Starts swarmperf, which lies beside this file."""
import os
import sys


def main():
    program = os.path.join(os.path.dirname(os.path.abspath(__file__)), "bin", "swarmperf")
    os.environ.setdefault("SWARMPERF_PYTHON", sys.executable)  # where matplotlib is, for figures
    try:
        os.execv(program, [program, *sys.argv[1:]])
    except OSError as problem:
        sys.exit(f"swarmperf: cannot start {program}: {problem.strerror}; install the package again: pip install --force-reinstall swarmperf")
'''
METADATA = """Metadata-Version: 2.1
Name: swarmperf
Version: {version}
Summary: Did this change make the program slower?
License: Apache-2.0
Requires-Python: >=3.7
Provides-Extra: report
Requires-Dist: matplotlib ; extra == 'report'
Description-Content-Type: text/markdown

# swarmperf

swarmperf tells you whether a change made your program slower, by how much, and which commit and function did it.

    swarmperf ab ./old_bench ./new_bench
    swarmperf init                               # in your project: writes bench.toml and a CI job
    swarmperf gate                               # is your branch slower than main?

It measures suites of pytest-benchmark, Google Benchmark, criterion, Go, JMH, Catch2 and nanobench, and any program as a whole.
`pip install 'swarmperf[report]'` adds what figures for papers need. It runs on Linux on x86-64 and arm64.
"""


def files_in(archive: Path) -> dict[str, tuple[bytes, bool]]:
    """Maps each file's path below the archive's top folder to its content and whether it's executable."""
    contents = {}
    with tarfile.open(archive) as tar:
        for member in tar:
            content = tar.extractfile(member) if member.isfile() else None
            if content:
                contents[member.name.partition("/")[2]] = content.read(), bool(member.mode & stat.S_IXUSR)
    return contents


def build_wheel(archive: Path, folder: Path) -> Path:
    match = re.fullmatch(r"swarmperf-(.+)-linux-(x86_64|aarch64)\.tar\.xz", archive.name)
    if not match:
        sys.exit(f"wheel.py: {archive.name} isn't an archive for Linux on x86-64 or arm64")
    version, platform = match[1], PLATFORM.format(processor=match[2])
    dist_info = f"swarmperf-{version}.dist-info"
    tags = "".join(f"Tag: py3-none-{one}\n" for one in platform.split("."))
    files = {f"swarmperf/{name}": file for name, file in files_in(archive).items()}
    files |= {name: (text.encode(), False) for name, text in {
        "swarmperf/__init__.py": LAUNCHER,
        "swarmperf/__main__.py": "from swarmperf import main\n\nmain()\n",
        f"{dist_info}/METADATA": METADATA.format(version=version),
        f"{dist_info}/WHEEL": f"Wheel-Version: 1.0\nGenerator: swarmperf\nRoot-Is-Purelib: false\n{tags}",
        f"{dist_info}/entry_points.txt": "[console_scripts]\nswarmperf = swarmperf:main\n",
    }.items()}
    record = f"{dist_info}/RECORD"
    lines = []
    for name, (content, _) in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
        lines.append(f"{name},sha256={digest},{len(content)}\n")
    files[record] = ("".join(lines) + f"{record},,\n").encode(), False
    wheel = folder / f"swarmperf-{version}-py3-none-{platform}.whl"
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED, compresslevel=9) as zip_file:
        for name, (content, is_program) in files.items():
            entry = zipfile.ZipInfo(name, ZIP_EPOCH)
            entry.compress_type = zipfile.ZIP_DEFLATED
            entry.external_attr = (stat.S_IFREG | (0o755 if is_program else 0o644)) << 16
            zip_file.writestr(entry, content)
    return wheel


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    print(build_wheel(Path(sys.argv[1]), Path(sys.argv[2])).name)
