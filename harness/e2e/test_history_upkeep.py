"""Tests that a history survives renames, plain runs, other clones and bad files."""
import json
import shutil
import sqlite3

import pytest
import scripted
from conftest import Project


def backfill(project, *more):
    result = project.call("backfill", "start..HEAD", "--processes", "1", "--json", *more)
    assert result.code == 0, result.err
    return result.json


def open_regressions(project):
    return [row["benchmark"] for row in project.call("regressions", "--json").json["results"]]


@pytest.fixture
def slower(project):
    project.git("tag", "start")
    scripted.row(project, [1000, 1001, 1500])
    return project


def test_a_gate_and_a_backfill_open_one_regression_that_a_plain_run_leaves_alone(slower):
    slower.call("gate", "--base", "HEAD~2")
    backfill(slower)
    scripted.state(slower, "only measured by run", 1000)
    slower.call("run")
    assert "H607" in slower.call("trend").out and open_regressions(slower) == ["work"]
    assert slower.call("report").code == 0 and '"code":"H607"' in (slower.folder / "report.html").read_text()


def test_a_line_follows_a_rename(slower):
    backfill(slower)
    scripted.commit(slower, {"labour": 1500}, '[[rename]]\nfrom = "work"\nto = "labour"\n')
    backfill(slower)
    assert "still is" in slower.call("trend").out and len(open_regressions(slower)) == 1


def test_a_fix_in_a_new_configuration_closes_the_regression(slower):
    slower.environment["CFLAGS"] = "-O2"
    backfill(slower)
    slower.environment["CFLAGS"] = "-O2 -Wall"
    scripted.row(slower, [1000, 1001])
    backfill(slower)
    assert "still is" not in slower.call("trend").out and not open_regressions(slower)


def test_paths_select_commits(slower):
    slower.write(NOTES="no code")
    slower.commit("notes")
    assert len(backfill(slower, "--paths", "times.txt")["results"]) == 3


def test_other_clones_read_the_branch_despite_a_bad_file(slower, tmp_path):
    backfill(slower)
    results = Project(tmp_path / "results")
    results.folder.mkdir()
    slower.call("export", "--format", "history", "--out", str(results.folder))
    good = next(results.folder.rglob("*.db"))
    with sqlite3.connect(shutil.copy(good, good.with_name("1-bad.db"))) as bad:
        bad.executescript("ALTER TABLE machine RENAME TO old; CREATE VIEW machine AS SELECT * FROM old")
    results.git("init", "-q")
    results.commit("results")
    results.git("push", "-q", str(slower.folder), "HEAD:refs/heads/swarmperf-history")
    slower.git("config", "uploadpack.allowFilter", "true")
    clones = {}
    for name, option in {"blobless": "--filter=blob:none", "shallow": "--depth=9"}.items():
        clones[name] = Project(tmp_path / name / "clone", slower.tool)
        slower.git("clone", "-q", option, slower.folder.as_uri(), str(clones[name].folder))
    listed = clones["blobless"].call("regressions")
    assert "work" in listed.out and "1-bad.db" in listed.err
    advice = clones["shallow"].call("trend")
    assert "swarmperf-history:refs/remotes" in advice.out + advice.err


def test_a_refused_record_is_named_as_it_is_spelled(project):
    project.write(a_dot_json=json.dumps({"größe": {"latency": {"value": "fast"}}}))
    assert "'größe'" in project.call("import", "a.json").err


def test_a_run_of_fifty_benchmarks_takes_little_room_on_the_branch(project, tmp_path):
    project.write(a_dot_json=json.dumps({f"parse/{size}": {"latency": {"value": size}} for size in range(1, 51)}))
    project.call("import", "a.json")
    project.call("export", "--format", "history", "--out", str(tmp_path / "results"))
    (file,) = (tmp_path / "results").rglob("*.db")
    assert file.stat().st_size < 16 * 1024


def test_bencher_entries_with_equal_parameters_are_merged(project):
    project.write(a_dot_json=json.dumps({"parse": [{"measures": {name: {"value": 7}}} for name in ("latency", "file-size")]}))
    project.call("import", "a.json")
    exported = project.call("export", "--format", "bmf1").out
    assert "latency" in exported and "file-size" in exported
