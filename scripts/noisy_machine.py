#!/usr/bin/env python3
"""Runs a command as on a machine that has other work to do, to find tests that depend on the load."""
import argparse
import itertools
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from eaters import eaters

REFRESH_S = 0.01  # The kernel's counters advance as often.


def with_steal(stat: str, fraction: float) -> str:
    """Returns the text of /proc/stat as if the host had taken this fraction of each core's time."""
    lines = []
    for name, *fields in (line.split() for line in stat.splitlines()):
        if name.startswith("cpu"):
            fields[7] = str(round(sum(map(int, fields[:7])) * fraction / (1 - fraction)))
        lines.append(" ".join([name, *fields]) + "\n")
    return "".join(lines)


def run_with_steal(command: list[str], fraction: float) -> int:
    """Only the command sees the changed counters, because it gets a mount namespace of its own."""
    with tempfile.NamedTemporaryFile() as fake:
        def refresh() -> None:
            os.pwrite(fake.fileno(), with_steal(Path("/proc/stat").read_text(), fraction).encode(), 0)

        os.chmod(fake.name, 0o644)
        refresh()
        unshare = ["unshare", "--mount", *([] if os.geteuid() == 0 else ["--map-root-user"])]
        with subprocess.Popen([*unshare, "sh", "-c", 'mount --bind "$0" /proc/stat && exec "$@"', fake.name, *command]) as process:
            while process.poll() is None:
                refresh()
                time.sleep(REFRESH_S)
        return process.returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--busy", type=int, default=0, metavar="LOOPS", help="run this many busy loops beside it, spread over the cores")
    parser.add_argument("--steal", type=int, default=0, choices=range(100), metavar="PERCENT",
                        help="show it this much steal time in /proc/stat; needs root or user namespaces")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    if not options.command:
        parser.error("name a command, such as scripts/test")
    with eaters(itertools.islice(itertools.cycle(sorted(os.sched_getaffinity(0))), options.busy)):
        return run_with_steal(options.command, options.steal / 100) if options.steal else subprocess.call(options.command)


if __name__ == "__main__":
    sys.exit(main())
