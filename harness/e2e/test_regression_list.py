"""Tests the list of regressions and the pages in cases that the team's model doesn't generate."""
import sqlite3
from contextlib import closing

import pytest
import scripted
from scripted import state
from team import Clone
from team_model import page_facts


def listed(project, *more):
    return [(row["regression"], row["state"], row["commit_after"]) for row in project.call("regressions", "--json", *more).json["results"]]


def backfill(project, commits, *more):
    result = project.call("backfill", commits, "--processes", "1", *more)
    assert result.code == 0, result.err
    return result


def test_git_alone_ends_a_gates_finding_with_a_revert_and_brings_it_back(project):
    base, slow = scripted.row(project, [1000, 1300])
    assert project.call("gate", "--base", base).code == 1 and listed(project) == [(1, "open", slow)]
    project.git("revert", "--no-edit", "HEAD")
    assert listed(project) == []
    project.git("revert", "--no-edit", "HEAD")
    assert listed(project) == [(1, "open", slow)]


def test_a_slowdown_that_was_mended_before_the_merge_is_not_listed(project):
    base = state(project, "start", 1000)
    project.git("switch", "-qc", "change")
    state(project, "slow", 1300)
    assert project.call("gate", "--base", base).code == 1
    slow = project.git("rev-parse", "HEAD")
    state(project, "mended", 1001)
    project.git("switch", "-q", "main")
    project.git("merge", "-q", "--no-ff", "--no-edit", "change")
    assert listed(project) == [], "the diff that landed isn't the one that was judged"
    assert listed(project, "--branch", "change") == [(1, "open", slow)]
    backfill(project, "HEAD~1..HEAD")
    assert listed(project) == []
    backfill(project, f"{base}..change")
    assert listed(project, "--branch", "change") == []


def slow_branch(project):
    """Gates a slowdown on the branch `change`, and stays there."""
    scripted.commit(project, {"work": 1000})
    project.git("switch", "-qc", "change")
    scripted.commit(project, {"work": 1300})
    assert project.call("gate", "--no-cause", "--base", "main").code == 1


def merge(project, *options):
    project.git("switch", "-q", "main")
    project.git("merge", "-q", "--no-edit", *options, "change")
    return project.git("rev-parse", "HEAD")


@pytest.mark.parametrize("landing", ["--no-ff", "--ff-only"])
def test_a_repair_after_an_update_leaves_no_entry(project, landing):
    slow_branch(project)
    project.git("switch", "-q", "main")
    project.write(notes="news")
    project.commit("Add notes")
    project.git("switch", "-q", "change")
    project.git("merge", "-q", "--no-edit", "main")
    scripted.commit(project, {"work": 1001})
    assert project.call("gate", "--no-cause", "--base", "main").code == 0
    merge(project, landing)
    assert listed(project) == [] and "other branches" not in project.call("regressions").out


@pytest.mark.parametrize("newer, expected", [("passing", []), ("failing", ["reopened"])])
def test_the_newest_gate_decides_in_whichever_order_they_are_stored(project, tmp_path, newer, expected):
    slow_branch(project)
    other = str(tmp_path / "other.db")
    assert project.call("gate", "--no-cause", "--base", "main", "--tolerance", "50%", "--db", other).code == 0
    if newer == "failing":
        assert project.call("gate", "--no-cause", "--base", "main").code == 1
    merge(project, "--no-ff")
    older, into = (other, str(project.db)) if newer == "failing" else (str(project.db), other)
    assert project.call("db", "merge", older, "--db", into).code == 0
    assert [state for _, state, _ in listed(project, "--db", into)] == expected


def test_a_line_that_moved_after_the_gate_makes_another_diff(project):
    project.write(steps="a\nb\nc\nd\n")
    base = scripted.commit(project, {"work": 1000})
    project.git("switch", "-qc", "change")
    project.write(steps="a\nslow\nb\nc\nd\n")
    scripted.commit(project, {"work": 1300})
    assert project.call("gate", "--no-cause", "--base", base).code == 1
    project.write(steps="a\nb\nc\nslow\nd\n")
    project.commit("Move the step out of the loop")
    merge(project, "--no-ff")
    assert listed(project) == []


def test_an_entry_keeps_its_number_and_decision_if_a_commit_follows_its_gate(project):
    slow_branch(project)
    assert project.call("regressions", "accept", "1", "--owner", "ann", "--note", "intended").code == 0
    project.write(notes="news")
    project.commit("Add notes")
    merged = merge(project, "--no-ff")
    assert listed(project) == []
    backfill(project, "HEAD~1..HEAD")
    for _ in range(2):
        assert listed(project) == [(1, "acknowledged", merged)]


def test_a_decision_stays_although_its_gate_no_longer_counts(project):
    """Earlier versions listed such an entry, and stored the branch's commits with a decision."""
    slow_branch(project)
    assert project.call("regressions", "accept", "1", "--note", "intended").code == 0
    project.write(notes="news")
    project.commit("Add notes")
    merged = merge(project, "--no-ff")
    with closing(sqlite3.connect(project.db)) as store, store:
        store.execute("UPDATE regression SET commit_after = ?", (merged,))
    assert listed(project) == [(1, "acknowledged", merged)]


def test_a_variable_that_the_project_does_not_use_splits_no_history(project):
    commits = scripted.row(project, [1000, 1001, 1300, 1301])
    project.environment["GOFLAGS"] = "-trimpath"
    project.write(tool_dot_go="package main\n")
    project.git("add", "tool.go")
    backfill(project, f"{commits[0]}..{commits[2]}")
    del project.environment["GOFLAGS"]
    backfill(project, f"{commits[1]}..HEAD")
    assert project.call("trend", "--json").json["series"] == 2 and len(listed(project)) == 2
    project.git("rm", "-qf", "tool.go")
    project.environment["GOFLAGS"] = "-race"
    assert backfill(project, f"{commits[0]}..HEAD", "--json").json["known"] == 3
    assert project.call("trend", "--json").json["series"] == 1 and "GOFLAGS" not in project.call("trend").out
    assert listed(project) == [(1, "open", commits[2])]


def test_a_colleagues_newer_gate_does_not_replace_your_report(project, tmp_path):
    scripted.row(project, [1000, 1001])
    ann, bob = Clone(project.folder, project.tool), Clone(tmp_path / "bob" / "clone", project.tool)
    project.git("clone", "-q", ".", str(bob.folder))
    bob.environment["SWARMPERF_DB"] = str(ann.db)
    ann.must("gate", "--no-cause", "--base", "HEAD~1")
    state(bob, "slow", 2000)
    bob.must("gate", "--no-cause", "--base", "HEAD~1", codes=(1,))
    assert "passed" in page_facts(ann)["title"] and "failed" in page_facts(bob)["title"]
    assert "failed" in page_facts(ann, "--session", "@last")["title"] and "--session 2" in ann.must("report").err
    assert "swarmperf " not in ann.must("log").out and "swarmperf " in bob.must("log").out, "only Bob is told what to do next"


def test_more_points_narrow_an_entry_and_keep_its_number(project):
    commits = scripted.row(project, [1000, 1001, 1300, 1301, 1302])
    backfill(project, commits[0])
    backfill(project, commits[4])
    assert listed(project) == [(1, "open", commits[4])]
    backfill(project, f"{commits[0]}..HEAD")
    assert listed(project) == [(1, "open", commits[2])]


def test_an_acceptance_on_another_branch_does_not_count(project):
    base, slow = (scripted.commit(project, {"work": time}, "[gate]\naccept_trailers = true\n") for time in (1000, 1300))
    backfill(project, f"{base}..HEAD")
    project.call("gate", "--base", base)
    project.git("switch", "-qc", "accepting")
    assert project.call("accept", "--reason", "intended").code == 0
    project.commit("Accept")
    for _ in range(2):
        assert listed(project) == [(1, "acknowledged", slow)] and listed(project, "--branch", "main") == [(1, "open", slow)]
    assert project.call("regressions", "accept", "1", "--note", "agreed", "--branch", "main").code == 0
    assert listed(project, "--branch", "main") == [(1, "acknowledged", slow)]


def test_entries_that_an_earlier_version_opened_twice_are_listed_once(project):
    base, slow = scripted.row(project, [1000, 1300])
    backfill(project, f"{base}..HEAD")
    with closing(sqlite3.connect(project.db)) as store, store:
        store.execute("CREATE TEMP TABLE twin AS SELECT * FROM regression")
        store.execute("UPDATE twin SET id = 2, owner = 'ann'")
        store.execute("INSERT INTO regression SELECT * FROM twin")
    assert [(row["regression"], row["owner"]) for row in project.call("regressions", "--json").json["results"]] == [(1, "ann")]


def test_a_new_database_has_the_gates_smaller_tolerance(project, tmp_path):
    base, slow = (scripted.commit(project, {"work": time}, '[gate]\ntolerance = "1%"\n') for time in (1000, 1035))
    backfill(project, f"{base}..HEAD")
    assert listed(project) == [(1, "open", slow)]
    with closing(sqlite3.connect(project.db)) as store, store:
        store.executescript("DELETE FROM regression_event; DELETE FROM regression")
    assert listed(project) == [(1, "open", slow)]


def test_plain_runs_before_the_ratios_keep_a_line_whose_slowdown_the_ratios_fix(project):
    commits = []
    for day in range(8):
        scripted.write(project.folder, {"work": day + (1000 if day < 4 else 1500)}, shell=True)  # A run of a program outside has no commit.
        commits.append(project.commit(f"day {day}"))
        assert project.call("run").code == 0
    start = state(project, "measured in pairs from here on", 1500)
    state(project, "as slow", 1501)
    backfill(project, f"{start}..HEAD")
    assert project.call("trend", "--json").json["series"] == 2 and listed(project) == [(1, "open", commits[4])]
    state(project, "fast again", 1000)
    backfill(project, "HEAD")
    assert listed(project) == []


def test_plain_runs_stay_out_of_a_line_whose_code_never_changed(project):
    start = state(project, "start", 1000)
    for _ in range(2):
        assert project.call("run").code == 0
    for day in range(3):
        state(project, f"day {day}", 1000)
    backfill(project, f"{start}..HEAD")
    trend = project.call("trend").out
    assert "H607" in trend and "all 1 series have fewer than 6 points" in trend


def test_plain_runs_after_a_backfill_are_no_earlier_runs(project):
    start = state(project, "start", 1000)
    for day in range(3):
        state(project, f"day {day}", 1000)
    backfill(project, f"{start}..HEAD")
    for day in range(3, 9):
        state(project, f"day {day}", 1000)
        assert project.call("run", "--processes", "1").code == 0
    trend = project.call("trend", "--json").json
    assert trend["series"] == 1 and [finding["facts"] for finding in trend["findings"] if finding["code"] == "H607"] == [{"runs": 6}]


def test_runs_of_uncommitted_files_open_nothing(project):
    scripted.write(project.folder, {"work": 1000}, shell=True)
    project.commit("start")
    for time in [1000] * 4 + [2000] * 4:
        scripted.write(project.folder, {"work": time}, shell=True)
        assert project.call("run").code == 0
    project.git("checkout", "-q", ".")
    assert listed(project) == [] and "4 runs of uncommitted files are left out" in project.call("trend").out


def test_each_page_shows_its_own_session(project):
    clone = Clone(project.folder, project.tool)
    base, _ = scripted.row(project, [1000, 1300])
    backfill(project, f"{base}..HEAD")
    state(project, "crashes", "wrong")
    assert project.call("gate", "--base", "HEAD~1").code == 5
    gate = page_facts(clone)
    assert gate["kind"] == "comparison" and not {"slower", "benchmarks", "profiles"} & set(gate)
    assert not {"values", "slowdowns"} & {table["id"] for table in gate.get("tables", [])}
    assert page_facts(clone, "--branch", "main")["slower"]
