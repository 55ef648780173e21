"""One comparison of a database with its launches, for the second opinion on its verdicts (crosscheck.py). Only reads.

The names are those of harness/store/schema/; docs/team.md says what they mean.
"""
from __future__ import annotations

import sqlite3
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

import numpy as np

APPLICATION_ID = 0x53574D50  # "SWMP": marks an SQLite file as a database of swarmperf
BUSY_S = 900.0
DAMAGED = "W902"  # a stored sample that holds no usable numbers


@dataclass(frozen=True)
class Series:
    id: int
    benchmark: str
    metric: str
    better: str
    kind: str
    lane: str
    clock: str

    @property
    def is_ratio(self) -> bool:
        """Whether changes are log ratios (times, bytes) and not differences (counts, shares)."""
        return self.kind in ("time", "bytes")


@dataclass(frozen=True)
class Launch:
    id: int
    round: int
    side: str
    pairing: str
    failure: str


@dataclass(frozen=True)
class Sample:
    """The values of one series in one launch; `values` holds finite numbers only and at least one."""

    launch: Launch
    values: np.ndarray

    @cached_property
    def value(self) -> float:
        """The launch's value: the median of its batches."""
        return float(np.median(self.values))


@dataclass(frozen=True)
class Verdict:
    series: Series
    verdict: str
    pairs: int
    change: float | None
    lo: float | None
    hi: float | None
    error: float | None
    confirmed: bool | None


@dataclass(frozen=True)
class Finding:
    code: str
    subject: str
    text: str


@dataclass(frozen=True)
class SessionData:
    """One session with everything measured in it. `samples` are in the order measured."""

    kind: str
    series: dict[int, Series] = field(default_factory=dict)
    samples: dict[int, list[Sample]] = field(default_factory=dict)
    verdicts: tuple[Verdict, ...] = ()
    damaged: tuple[Finding, ...] = ()


@dataclass(frozen=True)
class Report:
    """A session and those that confirm it. `data` is None if the database holds none."""

    data: SessionData | None
    confirmations: tuple[SessionData, ...] = ()


def load(path: str, session: str = "") -> Report:
    """Returns the session of this number, or the newest finished run or comparison."""
    connection = sqlite3.connect(Path(path).resolve().as_uri() + "?mode=ro", uri=True, timeout=BUSY_S)
    connection.text_factory = lambda raw: raw.decode("utf-8", "replace")
    connection.row_factory = sqlite3.Row
    try:
        if connection.execute("PRAGMA application_id").fetchone()[0] != APPLICATION_ID:
            raise SystemExit(f"{path} is no database of swarmperf")
        row = connection.execute("SELECT id FROM session WHERE id = ?", (session,)).fetchone() if session else connection.execute(
            "SELECT id FROM session WHERE kind IN ('run', 'ab', 'gate', 'import') ORDER BY state = 'done' DESC, started_ns DESC, id DESC").fetchone()
        if row is None:
            return Report(None)
        children = connection.execute("SELECT id FROM session WHERE parent = ? ORDER BY id", (row["id"],)).fetchall()
        return Report(_session(connection, row["id"]), tuple(_session(connection, child["id"]) for child in children))
    finally:
        connection.close()


def _from_row(kind, row: sqlite3.Row, **given):
    """Returns a dataclass filled from the columns of the same name, except for what is given."""
    return kind(**{name: given[name] if name in given else row[name] for name in kind.__dataclass_fields__})


def _session(connection: sqlite3.Connection, session: int) -> SessionData:
    kind = connection.execute("SELECT kind FROM session WHERE id = ?", (session,)).fetchone()["kind"]
    series = {row["id"]: _from_row(Series, row) for row in connection.execute("SELECT * FROM series")}
    launches = {row["id"]: _from_row(Launch, row) for row in connection.execute("SELECT * FROM launch WHERE session = ?", (session,))}
    samples: dict[int, list[Sample]] = {}
    damaged = []
    for row in connection.execute("SELECT launch, series, data FROM launch_sample WHERE session = ? ORDER BY started_ns, launch", (session,)):
        if launches[row["launch"]].failure:
            continue  # kept in the database, counted nowhere: a pair that was repeated, or a wrong result
        values = np.frombuffer(row["data"][:len(row["data"]) // 8 * 8], dtype="<f8")
        finite = values[np.isfinite(values)]
        if len(row["data"]) % 8 or len(finite) < max(1, len(values)):
            damaged.append(Finding(DAMAGED, series[row["series"]].benchmark,
                                   f"launch {row['launch']}: {len(row['data'])} bytes stored hold {len(finite)} usable values"))
        if len(finite):
            samples.setdefault(row["series"], []).append(Sample(launches[row["launch"]], finite))
    verdicts = tuple(_from_row(Verdict, row, series=series[row["series"]], confirmed=None if row["confirmed"] is None else bool(row["confirmed"]))
                     for row in connection.execute("SELECT * FROM verdict WHERE session = ? ORDER BY id", (session,)))
    return SessionData(kind, series, samples, verdicts, tuple(damaged))
