"""Tests `gate --shard` and `gate --join`: one gate is split across several machines, and their results are merged."""
import json
import re
import shutil
import sqlite3

import pytest
import scripted

TIMES = {name: 100 * (i + 1) for i, name in enumerate("abcdef")}


@pytest.fixture
def changed(project):
    """Creates two commits. `b` is slower in the second."""
    scripted.write(project.folder, TIMES)
    project.commit("base")
    scripted.write(project.folder, TIMES | {"b": 300})
    project.commit("head")
    return project


def measure(project, part, *more):
    result = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--shard", part, "--db", f"{part[0]}.db", *more)
    assert result.code == 0, result.err
    return result


def join(project, *parts):
    for part in parts:
        assert project.call("db", "merge", f"{part}.db", "--db", "joined.db").code == 0
    return project.call("gate", "--join", "--head", "HEAD", "--json", "--db", "joined.db")


def test_all_parts_join_into_one_gate(changed):
    for part in ("1/3", "2/3", "3/3"):
        assert f"part {part[0]} of 3: 2 of 6 benchmarks measured" in measure(changed, part).out
    joined = join(changed, 1, 2, 3)
    assert joined.verdicts() == {name: "slower" if name == "b" else "same" for name in TIMES}
    assert joined.code == 1
    assert re.search(r"slower +b is \d+ % slower", changed.call("log", "--db", "joined.db").out)


def test_benchmarks_of_an_absent_part_are_missing(changed):
    measure(changed, "1/3")
    measure(changed, "3/3")
    joined = join(changed, 1, 3)
    assert sorted(joined.verdicts().values()).count("missing") == 2
    assert joined.code in (1, 4)


def test_joining_five_parts_gives_the_same_results_as_one_session(changed):
    """Judges the same stored runs twice: as one session, and spread over five."""
    whole = changed.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--json", "--db", "whole.db")
    assert whole.code == 1
    for part in range(1, 6):
        shutil.copy(changed.folder / "whole.db", changed.folder / f"{part}.db")
        with sqlite3.connect(changed.folder / f"{part}.db") as store:
            store.execute("UPDATE session SET uuid = ? || uuid", (f"{part}-",))
            store.execute("UPDATE session SET details = json_set(details, '$.shard', ?) WHERE kind = 'gate'", (f"{part}/5",))
            others = [name for i, name in enumerate(TIMES) if i % 5 + 1 != part]
            marks = ",".join("?" * len(others))
            store.execute(f"UPDATE verdict SET verdict = 'missing' WHERE series IN (SELECT id FROM series WHERE benchmark IN ({marks}))", others)
            store.execute(f"DELETE FROM sample WHERE launch IN (SELECT id FROM launch WHERE benchmarks IN ({marks}))", others)
            store.execute(f"DELETE FROM launch WHERE benchmarks IN ({marks})", others)
    joined = join(changed, 1, 2, 3, 4, 5)

    def judged(result):
        return sorted((json.dumps({key: row[key] for key in row if key not in ("source", "note")}, sort_keys=True) for row in result.json["results"]))
    assert judged(joined) == judged(whole) and joined.json["exits"] == whole.json["exits"]


def test_five_machines_reach_the_same_verdicts_as_one(changed):
    whole = changed.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--json", "--db", "whole.db")
    for part in range(1, 6):
        measure(changed, f"{part}/5")
    joined = join(changed, 1, 2, 3, 4, 5)
    assert joined.verdicts() == whole.verdicts() and joined.code == whole.code


def test_a_slowdown_since_the_release_fails_the_joined_gate(project):
    """`b` got slower between the release and base, and each part compares its benchmarks with both."""
    scripted.write(project.folder, TIMES)
    project.commit("release")
    project.git("tag", "v1.0")
    scripted.write(project.folder, TIMES | {"b": 300})
    project.commit("base")
    scripted.write(project.folder, TIMES | {"b": 300, "a": 101})
    project.commit("head")
    for part in ("1/2", "2/2"):
        measure(project, part, "--release", "v*")
    joined = join(project, 1, 2)
    assert set(joined.verdicts().values()) == {"same"} and joined.code == 1, joined.out
    assert {row["benchmark"]: row["verdict"] for row in joined.json["release"]["results"]} == {n: "slower" if n == "b" else "same" for n in TIMES}
    assert [f["subject"] for f in joined.json["findings"] if f["code"] == "P406"] == ["b"]
    assert "since the last release, b is 50 % slower" in project.call("log", "--json", "--db", "joined.db").out + joined.out + \
        project.call("gate", "--join", "--head", "HEAD", "--db", "joined.db").out


def test_the_joined_gate_does_not_pass_if_a_part_lacks_the_release(project):
    for state in (TIMES, TIMES | {"a": 101}, TIMES | {"a": 102}):
        scripted.write(project.folder, state)
        project.commit("a state")
    project.git("tag", "v1.0", "HEAD~2")
    measure(project, "1/2", "--release", "v*")
    project.git("tag", "--delete", "v1.0")
    measure(project, "2/2", "--release", "v*")
    joined = join(project, 1, 2)
    assert joined.code == 4 and "P408" in {f["code"] for f in joined.json["findings"]}


def test_parts_split_alike_whatever_history_they_have(changed):
    """In this part's history, one benchmark takes as long as all the others combined."""
    assert changed.call("gate", "--base", "HEAD~1", "--head", "HEAD~1", "--all", "--db", "1.db").code in (0, 3)
    with sqlite3.connect(changed.folder / "1.db") as store:
        store.execute("UPDATE session SET started_ns = 1")
        store.execute("UPDATE launch SET elapsed_ns = CASE WHEN benchmarks = 'f' THEN 5000000000 ELSE 1000000000 END")
    assert "3 of 6 benchmarks" in measure(changed, "1/2").out


@pytest.mark.parametrize("arguments, says", [(("--shard", "0/2"), "2/5"), (("--shard", "3/2"), "2/5"), (("--shard", "x"), "2/5"),
                                             (("--shard", "1/2", "--join"), "leave out --shard"), (("--join", "--release", "v1"), "to gate --shard")])
def test_invalid_shard_options_are_refused(changed, arguments, says):
    refused = changed.call("gate", *arguments)
    assert refused.code == 2 and says in refused.err


def test_join_fails_without_parts(changed):
    assert changed.call("gate", "--join").code == 4
