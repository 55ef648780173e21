#!/usr/bin/env python3
"""Stress-tests the store: kills writing processes at random points, and makes the disk run out of space at each point of a write.

Every session that `import` acknowledged (by printing it and exiting with 0) must be stored completely afterwards. Prints a line of
counts, and exits with 1 if anything was lost or the database is damaged. The full-disk test needs root, to mount a tmpfs.
"""
import argparse
import json
import os
import random
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TOOL = Path(__file__).resolve().parent.parent / "build/release/swarmperf"
VALUES_PER_SESSION = 2000  # enough to fill more than one database page
PAGE_BYTES = 4096


def write_result(folder: Path, number: int) -> Path:
    file = folder / f"result{number}.csv"
    file.write_text("benchmark,value\n" + "".join(f"fire/{i % 20},{number + i / VALUES_PER_SESSION + 1}\n" for i in range(VALUES_PER_SESSION)))
    return file


def start_import(file: Path, db: Path) -> "subprocess.Popen[str]":
    return subprocess.Popen([TOOL, "import", str(file), "--db", str(db), "--json"], cwd=file.parent, text=True, stdin=subprocess.DEVNULL,
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def acknowledged(process: "subprocess.Popen[str]") -> list[str]:
    """Returns the sessions that the process reported as stored."""
    out, _ = process.communicate()
    return [row["uuid"] for row in json.loads(out)["results"]] if process.returncode == 0 else []


def find_problems(db: Path, uuids: list[str]) -> list[str]:
    """Returns one line for each problem in the store."""
    with sqlite3.connect(db) as store:
        damage = [row[0] for row in store.execute("PRAGMA integrity_check") if row[0] != "ok"]
        stored_values = dict(store.execute("SELECT s.uuid, sum(length(m.data)) / 8 FROM session s JOIN launch l ON l.session = s.id "
                                           "JOIN sample m ON m.launch = l.id GROUP BY s.id"))
    return damage + [f"session {uuid} has {stored_values.get(uuid, 0)} of {VALUES_PER_SESSION} values"
                     for uuid in uuids if stored_values.get(uuid) != VALUES_PER_SESSION]


def kill_imports(folder: Path, kills: int, seconds: float, rng: random.Random) -> tuple[int, int, list[str]]:
    """Kills imports at random times. Returns the number of kills, the number of acknowledged sessions, and the problems."""
    db, uuids, killed, number = folder / "killed.db", [], 0, 0
    started = time.monotonic()
    uuids += acknowledged(start_import(write_result(folder, number), db))
    typical_import_s = time.monotonic() - started
    while killed < kills and time.monotonic() - started < seconds:
        number += 1
        file = write_result(folder, number)
        process = start_import(file, db)
        try:
            process.wait(rng.uniform(0, 1.2 * typical_import_s))
        except subprocess.TimeoutExpired:
            process.send_signal(signal.SIGKILL)
        uuids += acknowledged(process)
        killed += process.returncode == -signal.SIGKILL
        file.unlink()
    return killed, len(uuids), find_problems(db, uuids)


def fill_disk(folder: Path) -> tuple[int, int, list[str]]:
    """Frees one more page at a time, until an import fits. Returns the numbers of failed and acknowledged imports, and the problems."""
    disk = folder / "disk"
    disk.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", str(disk)], check=True)
    try:
        db, filler = disk / "full.db", disk / "filler"
        uuids = acknowledged(start_import(write_result(folder, 0), db))
        failed = 0
        for number in range(1, 1000):
            filler.write_bytes(b"")
            free = os.statvfs(disk).f_bavail * os.statvfs(disk).f_frsize
            filler.write_bytes(bytes(max(0, free - number * PAGE_BYTES)))
            new_uuids = acknowledged(start_import(write_result(folder, number), db))
            uuids += new_uuids
            failed += not new_uuids
            if new_uuids:
                break
        filler.unlink()
        return failed, len(uuids), find_problems(db, uuids)
    finally:
        subprocess.run(["umount", "--lazy", str(disk)], check=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--kills", type=int, default=1000)
    parser.add_argument("--seconds", type=float, default=3600, help="end after that many, with fewer kills")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        killed, stored, problems = kill_imports(Path(scratch), options.kills, options.seconds, random.Random(options.seed))
        print(f"{killed} kills: {stored} sessions acknowledged, {len(problems)} lost or damaged; seed {options.seed}", flush=True)
        if os.geteuid() == 0:
            failed, stored, more = fill_disk(Path(scratch))
            print(f"{failed} full disks: {stored} sessions acknowledged, {len(more)} lost or damaged")
            problems += more
        else:
            print("full disks: not tried, as only root may mount one")
    print("".join(line + "\n" for line in problems), end="")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
