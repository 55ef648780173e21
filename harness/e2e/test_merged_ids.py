"""Tests that ids grow with the number of rows, and that what earlier versions wrote is read whole.

The program of 1264f0a9 made both fixtures, with 70 pushes and a job for each: the repository with the history's branch, and the last job's database.
Its ids doubled with each job, so it left out the runs of the last eight. "Change 69" is 30 % slower.
"""
import lzma
import shutil
import sqlite3
from contextlib import closing

import pytest
from conftest import ROOT, Project

FIXTURES = ROOT / "harness/e2e/fixtures"
TABLES = "session", "launch", "regression", "scorecard"


def rows(database, sql):
    with closing(sqlite3.connect(database)) as store, store:
        return store.execute(sql).fetchall()


def have_small_ids(database):
    return all(rows(database, f"SELECT count(*) = coalesce(max(id), 0) FROM {table}") == [(1,)] for table in TABLES)


@pytest.fixture
def shop(project, tmp_path):
    clone = Project(tmp_path / "shop" / "clone", project.tool)
    project.git("clone", "-q", "-b", "main", str(FIXTURES / "doubled_ids.bundle"), str(clone.folder))
    return clone


def unpack_database(path):
    path.write_bytes(lzma.decompress((FIXTURES / "doubled_ids.db.xz").read_bytes()))


@pytest.mark.parametrize("database", ["new", "old", "old, at the limit"])
def test_a_branch_with_huge_ids_is_read_whole(shop, database):
    if database != "new":
        unpack_database(shop.db)
    if database.endswith("limit"):
        ((last,),) = rows(shop.db, "SELECT max(id) FROM session")
        for table, column in ("session", "id"), ("launch", "session"), ("verdict", "session"), ("finding", "session"):
            rows(shop.db, f"UPDATE {table} SET {column} = {2**63 - 1} WHERE {column} = {last}")
    stored = set(rows(shop.db, "SELECT uuid FROM session")) if database != "new" else set()
    listed = shop.call("regressions", "--json")
    assert listed.code == 0 and "left out" not in listed.err, listed.err
    assert [row["commits"][0]["subject"] for row in listed.json["results"]] == ["Change 69"]
    assert rows(shop.db, "SELECT count(DISTINCT commit_id) FROM history") == [(71,)] and stored <= set(rows(shop.db, "SELECT uuid FROM session"))
    assert have_small_ids(shop.db) and shop.call("db", "check").code == 0


def test_a_database_with_huge_ids_is_merged_whole(shop, tmp_path):
    old = tmp_path / "old.db"
    unpack_database(old)
    assert shop.call("db", "merge", str(old)).code == 0 and have_small_ids(shop.db)
    values = "SELECT uuid, round, side, benchmark, data FROM launch_sample ORDER BY 1, 2, 3, 4, 5"
    parents = "SELECT child.uuid, run.uuid FROM session AS child JOIN session AS run ON run.id = child.parent ORDER BY 1"
    assert all(rows(shop.db, sql) == rows(old, sql) for sql in (values, parents))


def test_merging_back_and_forth_leaves_no_gaps_in_any_table(project, tmp_path):
    databases = [tmp_path / "one.db", tmp_path / "two.db"]
    for number in range(6):
        own, other = databases[number % 2], databases[1 - number % 2]
        for day in range(12):
            project.write(run_dot_txt=f"BenchmarkCase{number} 1 {150 if day > 5 else 100}.{day:02} ns/op\n")
            assert project.call("import", "run.txt", "--db", str(own)).code == 0
        assert project.call("trend", "--db", str(own)).code == 0
        rows(own, f"INSERT INTO scorecard(at_ns, machine_class, policy) VALUES ({number}, 'a machine', 'a policy')")
        assert project.call("db", "merge", str(own), "--db", str(other)).code == 0
    assert all(map(have_small_ids, databases)) and rows(databases[0], "SELECT count(*), max(cohort) <= 12 FROM change_point") == [(6, 1)]


def test_a_copy_keeps_the_numbers_of_regressions(shop, tmp_path):
    shop.call("regressions")
    rows(shop.db, "UPDATE regression SET id = 7")
    rows(shop.db, "UPDATE regression_event SET regression = 7")
    assert shop.call("db", "copy", str(shop.db), str(tmp_path / "copy.db")).code == 0
    shutil.copy(tmp_path / "copy.db", shop.db)
    assert [row["regression"] for row in shop.call("regressions", "--json").json["results"]] == [7]
