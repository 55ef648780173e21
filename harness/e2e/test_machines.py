"""Tests a store with results from several kinds of machines: they're never mixed, and are shown side by side for the same change."""
import json
import sqlite3

import pytest
import scripted
from history_store import history, swarmperf

FAST, SLOW = "Fast 9000, 2 cores", "Slow 100, 4 cores"


def move_to(path, machine):
    """Reassigns the store's sessions to another kind of machine."""
    with sqlite3.connect(path) as store:
        store.execute("UPDATE session SET uuid = ? || uuid", (f"{machine[:4].lower()}-",))
        store.execute("UPDATE machine SET class = ?, fingerprint = ? || fingerprint", (machine, machine))
        store.execute("UPDATE series SET machine_class = ?", (machine,))


@pytest.fixture
def merged(tmp_path):
    """Returns a function that merges histories, each given as (machine, benchmark, level of run i), with one run for each of 40 commits."""
    def merge(*histories, **more):
        together = tmp_path / "together.db"
        for number, (machine, benchmark, level) in enumerate(histories):
            one = tmp_path / f"{number}.db"
            history(one, machine, level, benchmark=benchmark, **more)
            move_to(one, machine)
            with sqlite3.connect(one) as store:
                store.execute("UPDATE session SET uuid = ? || uuid", (f"{number}-",))
            assert swarmperf("db", "merge", one, "--db", together).returncode == 0
        return together
    return merge


def test_trend_shows_whether_machines_agree(merged):
    db = merged((FAST, "core/both", lambda i: 1.2 if i >= 25 else 1), (SLOW, "core/both", lambda i: 3.9 if i >= 25 else 3),
                (FAST, "core/one", lambda i: 1.5 if i >= 10 else 1), (SLOW, "core/one", lambda i: 3),
                (FAST, "core/alone", lambda i: 1.3 if i >= 30 else 1))
    rows = {row["benchmark"]: row for row in json.loads(swarmperf("trend", "--db", db, "--json", "--dry-run").stdout)["machines"]}
    assert set(rows) == {"core/both", "core/one"}
    assert rows["core/both"]["agree"] is True and rows["core/one"]["agree"] is False
    results = {m["machine_class"]: m for m in rows["core/one"]["machines"]}
    assert results[FAST]["verdict"] == "slower" and 0.45 < results[FAST]["change"] < 0.55
    assert results[SLOW]["verdict"] == "same" and abs(results[SLOW]["change"]) < 0.02
    text = swarmperf("trend", "--db", db).stdout
    assert text.startswith("3 of 3 benchmarks became slower and still are\n3 changed at 3 commits."), text
    assert f"  A  {FAST}\n  B  {SLOW}\n" in text and "they agree" in text
    assert text.split("On each kind of machine")[0].count("core/both") == 1, "one benchmark, whatever the number of machines"


def test_steps_at_neighbouring_commits_count_as_one(merged, tmp_path):
    """A machine that measures every third commit can only locate the step between two of those."""
    db = merged((FAST, "core/x", lambda i: 1.2 if i >= 25 else 1), (SLOW, "core/x", lambda i: 3.6 if i >= 25 else 3))
    with sqlite3.connect(db) as store:
        store.execute("DELETE FROM sample WHERE series IN (SELECT id FROM series WHERE machine_class = ?) AND launch IN (SELECT launch.id FROM launch "
                      "JOIN session ON session.id = launch.session JOIN build ON build.id = session.head WHERE build.commit_time / 3600 % 3 <> 0)", (SLOW,))
    (row,) = json.loads(swarmperf("trend", "--db", db, "--json", "--dry-run").stdout)["machines"]
    assert row["agree"] is True


def test_results_of_different_machines_are_never_mixed(merged):
    """One machine takes three times as long as the other, and their runs alternate."""
    db = merged((FAST, "core/x", lambda i: 1), (SLOW, "core/x", lambda i: 3))
    with sqlite3.connect(db) as store:
        store.execute("UPDATE session SET started_ns = (SELECT commit_time FROM build WHERE build.id = session.head) * 1000000000 + id")
    found = json.loads(swarmperf("trend", "--db", db, "--json").stdout)
    assert found["results"] == [] and found["series"] == 2 and found["machines"] == []
    assert "No benchmark is slower" in swarmperf("trend", "--db", db).stdout
    newest = json.loads(swarmperf("compare", "--db", db, "--json").stdout)
    assert 0.9 < newest["results"][0]["ratio"] < 1.1 and newest["results"][0]["verdict"] != "incomparable"


def test_runs_of_two_commits_are_compared_on_each_machine(merged):
    commits = [f"{i + 1:02x}{i:038x}" for i in range(40)]
    db = merged((FAST, "core/x", lambda i: 1.5 if i >= 25 else 1), (SLOW, "core/x", lambda i: 3), commits=commits)
    results = json.loads(swarmperf("compare", commits[10][:12], commits[30][:12], "--db", db, "--json").stdout)
    (row,) = results["machines"]
    assert row["agree"] is False and [m["verdict"] for m in row["machines"]] == ["slower", "same"]
    assert "they agree" in swarmperf("compare", commits[10][:12], commits[30][:12], "--db", db).stdout


def test_gates_of_the_same_change_are_shown_side_by_side(project):
    times = {"a": 100, "b": 200}
    scripted.write(project.folder, times)
    project.commit("base")
    scripted.write(project.folder, times | {"b": 400})
    project.commit("head")
    for number, machine in enumerate((FAST, SLOW)):
        assert project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--db", f"{number}.db").code == 1
        move_to(project.folder / f"{number}.db", machine)
        assert project.call("db", "merge", f"{number}.db", "--db", "both.db").code == 0
    listed = project.call("log", "--db", "both.db").out
    assert "swarmperf compare " in listed and SLOW in listed
    results = project.call("compare", "HEAD~1", "HEAD", "--db", "both.db", "--json").json["machines"]
    assert [(row["benchmark"], row["agree"], [m["verdict"] for m in row["machines"]]) for row in results] == [
        ("a", True, ["same", "same"]), ("b", True, ["slower", "slower"])]
    text = project.call("compare", "HEAD~1", "HEAD", "--db", "both.db").out
    assert f"  A  {FAST}\n  B  {SLOW}\n" in text
