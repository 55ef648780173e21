"""Tests that `trend` and `regressions` only suggest commands that can work in the current folder."""
import json

import pytest

from history_store import swarmperf


@pytest.fixture
def imported(tmp_path):
    """Returns a function that imports a history from another tool's files, in a folder without a project."""
    for day in range(16):
        value = (100 if day < 8 else 150) * (1 + 0.002 * (day % 3))
        context = {"date": f"2024-03-{day + 1:02}T10:00:00+00:00", "host_name": "build01", "num_cpus": 8, "mhz_per_cpu": 2400 + day % 4}
        rows = [{"name": "BM_Parse", "run_type": "iteration", "iterations": 9, "real_time": value, "cpu_time": value, "time_unit": "ns"}]
        (tmp_path / f"{day:02}.json").write_text(json.dumps({"context": context, "benchmarks": rows}))

    def fill(days):
        for day in days:
            proc = swarmperf("import", tmp_path / f"{day:02}.json", "--db", tmp_path / "x.db", "--commit", f"{day:040x}",
                             "--commit-time", f"2024-03-{day + 1:02}T09:00:00Z")
            assert proc.returncode == 0, proc.stderr
        return tmp_path / "x.db"
    return fill


def test_backfill_and_bisect_are_not_suggested_for_imported_results(imported):
    db = imported(range(3))
    assert "too little history" in (text := swarmperf("trend", "--db", db).stdout) and "backfill" not in text
    imported(range(3, 16))
    text = swarmperf("trend", "--db", db).stdout
    assert text.startswith("The benchmark became slower") and "+50" in text and "bisect" not in text
    listed = swarmperf("regressions", "--db", db).stdout
    assert "BM_Parse" in listed and "bisect" not in listed
    refused = swarmperf("trend", "--db", db, "--filter", "nothing")
    assert refused.returncode == 2 and "BM_Parse" in refused.stderr
