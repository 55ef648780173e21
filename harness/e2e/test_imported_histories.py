"""Tests that trend finds in an imported history what a reader sees in its chart."""
import hashlib
import json
import random

import pytest


def write_history(project, times, runs, name="data.js", suite="Benchmark", first=0, seed=1):
    """`times` maps the number of a daily run to its benchmarks' times."""
    noise = random.Random(seed)
    entries = [{"commit": {"id": commit(i)}, "date": 1_767_225_600_000 + i * 86_400_000, "tool": "googlecpp",
                "benches": [{"name": name, "value": time * noise.gauss(1, 0.004), "unit": "ns/iter"} for name, time in times(i).items()]}
               for i in range(first, first + runs)]
    (project.folder / name).write_text("window.BENCHMARK_DATA = " + json.dumps({"entries": {suite: entries}}))
    return name


def commit(number):
    return hashlib.sha1(b"%d" % number).hexdigest()


def import_history(project, *arguments, **more):
    result = project.call("import", write_history(project, *arguments, **more), "--json")
    assert result.code == 0, result.err
    return [finding["code"] for finding in result.json["findings"]]


def open_regressions(project):
    return [(row["benchmark"], row["commit_after"]) for row in project.call("regressions", "--json").json["results"]]


def test_a_slowdown_that_returns_is_found_at_its_commit(project):
    def times(i):
        return {"lookup": 100 if i < 15 or 25 <= i < 40 else 200}
    import_history(project, times, 42)
    assert open_regressions(project) == [] and "may have just become slower" in project.call("trend").out
    import_history(project, times, 44)
    assert open_regressions(project) == [("lookup", commit(40))]


@pytest.mark.parametrize("is_listed_before", [False, True])
def test_a_deleted_benchmark_is_no_longer_slower(project, is_listed_before):
    def times(i):
        return {"kept": 500} | ({"deleted": 100 if i < 15 else 150} if i < 30 else {})
    if is_listed_before:
        import_history(project, times, 30)
        assert open_regressions(project) == [("deleted", commit(15))]
    import_history(project, times, 70)
    assert "still is" not in project.call("trend").out and open_regressions(project) == []


def test_a_benchmark_that_runs_weekly_or_in_another_project_is_not_deleted(project):
    import_history(project, lambda i: {"daily": 500} | ({"weekly": 100 if i < 50 else 150} if i % 7 == 0 else {}), 104)
    import_history(project, lambda i: {"other": 500}, 30, name="other.js", first=200)
    assert open_regressions(project) == [("weekly", commit(56))]


@pytest.mark.parametrize("suite, first", [("Windows", 100), ("Benchmark", 5)])
def test_a_second_source_with_the_same_names_gets_its_own_line(project, suite, first):
    assert import_history(project, lambda i: {"parse": 100}, 20) == []
    assert import_history(project, lambda i: {"parse": 300}, 20, name="second.js", suite=suite, first=first, seed=2) == ["H608"]
    assert import_history(project, lambda i: {"parse": 300}, 30, name="second.js", suite=suite, first=first, seed=2) == []
    trend = project.call("trend", "--json").json
    assert (trend["series"], trend["results"], trend["too_noisy"]) == (2, [], [])


def test_a_history_that_may_continue_another_is_joined_with_a_note(project):
    import_history(project, lambda i: {"parse": 100}, 20)
    assert import_history(project, lambda i: {"parse": 100}, 20, first=20) == ["H609"]
    assert project.call("trend", "--json").json["series"] == 1


def test_an_empty_database_file_takes_an_import(project):
    project.db.touch()
    assert import_history(project, lambda i: {"parse": 100}, 3) == []
