"""Tests that every command that only reads works on a read-only database of every schema, and leaves it unchanged."""

import ctypes
import datetime
import os
import pathlib
import sqlite3
import subprocess
from contextlib import closing

import pytest
from conftest import ROOT, TOOL

SCHEMAS = sorted((ROOT / "harness/store/schema").glob("*.sql"), key=lambda path: int(path.stem))
RUNS = 12
TARGETS = '[[target]]\nid = "a"\ntitle = "quick"\ntarget = "< 1 s"\nbenchmark = "parse"\n'
# Maps each command to a text that its output must contain.
READERS = {
    "log": "#12",
    "tries": "",
    "report -o /dev/stdout": "parse",
    "export --all": '"parse"',
    "trend": "parse",
    "trend --dry-run": "parse",
    "targets --file targets.toml": "quick",
    "compare 1 12": "+98.0 %",
    "regressions": "open   parse",
    "baseline last-good": "",
    "watch --once": "",
    "db check": "no problem",
    "db prune --older-than 1d --dry-run": "would be",
}


def obey_permissions() -> None:
    """Drops the capability that lets root write to any file."""
    drop_capability, override_permissions = 24, 1  # PR_CAPBSET_DROP and CAP_DAC_OVERRIDE
    if os.geteuid() == 0 and ctypes.CDLL(None).prctl(drop_capability, override_permissions, 0, 0, 0) != 0:
        raise PermissionError("root can't give up CAP_DAC_OVERRIDE")


def write_database(path: pathlib.Path, schema: int, journal: str) -> None:
    """Stores runs in the first schema, and then applies the migrations up to `schema`. Half of the runs take twice as long."""
    with closing(sqlite3.connect(path, isolation_level=None)) as db:
        db.executescript("PRAGMA synchronous = OFF;" + SCHEMAS[0].read_text() + """
            INSERT INTO machine VALUES (1, 'f', 'a machine', '{}');
            INSERT INTO series VALUES (1, 'parse', 1, 'time', 's', 'less', 'time', 0, 1, 1, 'own', 'native', 'cpu', 'time', 'a machine');""")
        for i in range(1, RUNS + 1):
            time_s = int(datetime.datetime(2026, 1, i).timestamp())
            value = bytes(ctypes.c_double(1e-3 * (1 + i % 3 / 100) * (1 if i <= RUNS / 2 else 2))).hex()
            db.executescript(f"""
                INSERT INTO build VALUES ({i}, 'k{i}', 'main', '{i:040x}', {time_s}, 0, '{{}}');
                INSERT INTO session VALUES ({i}, 'u{i}', 'run', 'done', NULL, 1, {time_s}000000000, {time_s}900000000, 1, 1, 1, NULL, {i}, '0.1', '{{}}');
                INSERT INTO arm VALUES ({i}, {i}, 'own', 'native');
                INSERT INTO launch VALUES ({i}, {i}, {i}, 0, 'solo', 0, 'time', 'solo', 1, NULL, 1, 2, 1, NULL, 0, 1, 1, 1, 0, 0, '', 'parse');
                INSERT INTO sample VALUES ({i}, 1, 10, x'{value}');""")
        db.execute("INSERT INTO verdict VALUES (1, 1, 1, 'same', '', 8, 1, 1, 0, -0.01, 0.01, 0.004, 0.5, 0.05, 0.02, NULL, '')")
        for later in SCHEMAS[1:schema]:
            db.executescript(later.read_text())
        db.executescript(f"PRAGMA application_id = {0x53574D50}; PRAGMA user_version = {schema}; PRAGMA journal_mode = {journal}")


@pytest.mark.parametrize("schema, journal, protected", [
    *((int(path.stem), "delete", "both") for path in SCHEMAS),
    (1, "wal", "both"), (len(SCHEMAS), "wal", "file"), (7, "delete", "file"), (7, "delete", "folder")])
def test_every_reader_opens_a_read_only_database(tmp_path: pathlib.Path, schema: int, journal: str, protected: str) -> None:
    db = tmp_path / "archive/old.db"
    db.parent.mkdir()
    write_database(db, schema, journal)
    before = db.read_bytes()
    (tmp_path / "targets.toml").write_text(TARGETS)
    db.chmod(0o644 if protected == "folder" else 0o444)
    db.parent.chmod(0o755 if protected == "file" else 0o555)

    def call(*arguments: object) -> subprocess.CompletedProcess[str]:
        return subprocess.run([TOOL, *map(str, arguments)], cwd=tmp_path, capture_output=True, text=True, preexec_fn=obey_permissions)

    try:
        for command, text in READERS.items():
            proc = call(*command.split(), "--db", db)
            assert proc.returncode == 0 and text in proc.stdout, f"{command}: {proc.stdout[-500:]}{proc.stderr}"
            assert ("was not stored" in proc.stdout + proc.stderr) == (command in ("trend", "targets --file targets.toml")), command
        for proc in call("db", "copy", db, "copy.db"), call("db", "merge", db, "--db", "merged.db"):
            assert proc.returncode == 0 and f"{RUNS} sessions" in proc.stdout, proc.stdout + proc.stderr
        refused = call("db", "prune", "--older-than", "1d", "--keep", "0", "--db", db)
        assert refused.returncode == 7 and "read-only" in refused.stderr, refused.stderr
        assert db.read_bytes() == before
        assert list(db.parent.iterdir()) == [db]
    finally:
        db.parent.chmod(0o755)
