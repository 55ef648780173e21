"""bisect on scripted histories: the commit that brought a change is named, and nothing is named that was not shown."""

import signal
import sqlite3

import pytest

import scripted
from scripted import row, state


def test_the_commit_that_brought_it_is_named_and_shown_against_its_parent(project):
    commits = row(project, [1000] * 6 + [1100] * 3)
    result = project.call("bisect", "work", commits[0], "--json")
    assert result.code == 0, result.err
    found = result.json
    assert found["found"]["commit"] == commits[6] and found["found"]["subject"] == "number 6"
    assert found["against_parent"]["parent"] == commits[5]
    assert found["against_parent"]["verdict"]["verdict"] == "slower" and found["against_parent"]["verdict"]["confirmed"]
    assert found["against_parent"]["verdict"]["ratio"] == pytest.approx(1.1, abs=0.01)
    answers = {r["commit"]: r["answer"] for r in found["results"]}
    assert answers[commits[6]] == "after" and answers[commits[5]] == "before" and len(answers) <= 3


def test_each_code_is_measured_once(project):
    commits = row(project, [1000] * 4 + [1040] * 8 + [1100] * 4)
    result = project.call("bisect", "work", commits[0], "--json")
    assert result.code == 0 and result.json["found"]["commit"] == commits[12], result.err
    with sqlite3.connect(project.db) as store:
        compared = store.execute("SELECT count(DISTINCT session.id) FROM session JOIN launch ON session = session.id WHERE kind = 'ab'")
        assert compared.fetchone()[0] == 3, "the ends, the code between them, and what was found beside its parent"


def test_a_gain_is_found_too_and_the_child_of_the_good_one_needs_no_step(project):
    commits = row(project, [1000, 800])
    result = project.call("bisect", "work", commits[0], commits[1], "--json")
    assert result.code == 0 and result.json["found"]["commit"] == commits[1], result.err
    assert result.json["ends"]["verdict"]["verdict"] == "faster"
    assert result.json["results"] == [] and result.json["against_parent"] is None


def test_commits_that_do_not_build_are_walked_around(project):
    commits = row(project, [1000] * 5 + [1100] * 3, broken={3})
    result = project.call("bisect", "work", commits[0])
    assert result.code == 0 and f'FOUND  {commits[5][:10]} "number 5"' in result.out, result.err
    assert "(it does not build)" in result.out


def test_odd_commits_are_walked_around_too(project):
    """One that nobody could list, or whose bench.toml is refused, ended it all."""
    commits = row(project, [1000] * 2)
    for file, good, odd in (("suite.sh", 'if [ "$list" ]; then', 'if [ "$list" ]; then kill -SEGV $$'), ("bench.toml", "schema = 1", "schema = 7")):
        text = (project.folder / file).read_text()
        (project.folder / file).write_text(text.replace(good, odd))
        commits.append(project.commit(f"odd {file}"))
        (project.folder / file).write_text(text)
    commits += row(project, [1000, 1100, 1100, 1100])
    result = project.call("bisect", "work", commits[0])
    assert result.code == 0 and f'FOUND  {commits[5][:10]} "number 1"' in result.out, result.err
    assert "SIGSEGV" in result.out or "schema = 1" in result.out


def test_what_cannot_be_told_apart_is_said(project):
    commits = row(project, [1000, 1000, 1100, 1100, 1100], broken={2, 3})
    result = project.call("bisect", "work", commits[0], "--json")
    assert result.code == 3, "two that do not build lie before the first that is slower"
    assert [c["commit"] for c in result.json["range"]] == commits[2:5]
    assert result.json["found"] is None and result.json["against_parent"]["verdict"]["verdict"] == "slower"


def test_ends_that_do_not_differ_and_a_benchmark_that_comes_later(project):
    commits = row(project, [1000, 1000, 1000])
    result = project.call("bisect", "work", "HEAD~2")
    assert result.code == 3 and "NOTHING TO FIND  HEAD compared with HEAD~2: same" in result.out
    assert "to search earlier commits: swarmperf bisect" in result.out
    state(project, "another name", 1000, name="other")
    result = project.call("bisect", "other", commits[0])
    assert result.code == 4 and "is new: only in head" in result.err


def test_a_merge_is_named_with_the_way_into_it(project):
    good = state(project, "start", 1000)
    project.git("checkout", "-q", "-b", "branch")
    state(project, "slow", 1200)
    tip = state(project, "more", 1200)
    project.git("checkout", "-q", "main")
    (project.folder / "beside").write_text("x")
    parent = project.commit("beside")
    project.git("merge", "-q", "--no-ff", "-m", "merge it", "branch")
    result = project.call("bisect", "work", good)
    assert result.code == 0 and "merge it" in result.out
    assert f"swarmperf bisect work $(git merge-base {parent[:10]} {tip[:10]}) {tip[:10]}" in result.out
    result = project.call("bisect", "work", tip)
    assert result.code == 2 and f"use {good[:10]} instead" in result.err
    assert project.call("bisect", "work", "HEAD", good).code == 2


def test_a_regression_that_the_gate_opened_is_explained(project):
    commits = row(project, [1000, 1100])
    assert project.call("gate", "--base", commits[0]).code == 1
    result = project.call("bisect", "--regression", "1", "--json")
    assert result.code == 0 and result.json["found"]["commit"] == commits[1], result.err
    regression = project.call("regressions", "--json").json["results"][0]
    assert regression["note"] == f'caused by {commits[1][:10]} "number 1"' and regression["state"] == "open"
    assert regression["events"][-1]["who"] == "bisect" and regression["events"][-1]["session"] > 0
    assert regression["commit_before"] == commits[0], "the gate knows it by this"


def test_the_regression_is_told_the_commit_however_it_was_looked_for(project):
    commits = row(project, [1000, 1000, 1300, 1300])
    assert project.call("gate", "--base", commits[0], "--head", commits[3]).code == 1
    found = project.call("bisect", "work", commits[1], commits[3], "--json")
    assert found.code == 0 and found.json["found"]["commit"] == commits[2]
    regression = project.call("regressions", "--json").json["results"][0]
    assert regression["note"] == f'caused by {commits[2][:10]} "number 2"' and regression["events"][-1]["note"] == commits[2]


def sessions(project):
    with sqlite3.connect(project.db) as store:
        return store.execute("SELECT kind, state FROM session ORDER BY id").fetchall()


def launches(project):
    with sqlite3.connect(project.db) as store:
        return store.execute("SELECT count(*) FROM launch").fetchone()[0]


def test_the_report_and_the_log_show_the_whole_search(project):
    commits = row(project, [1000, 1080, 1400, 1401, 1402])
    for more in [], ["--resume"]:
        found = project.call("bisect", "work", commits[0], *more)
        assert found.code == 0 and "under half" in found.out and "same" not in found.out + found.err
        assert project.call("report", "--markdown", "report.md").code == 0
        page = (project.folder / "report.md").read_text()
        assert all(words in page.splitlines()[0] for words in ("30 % slower", commits[2][:10], "number 2")), page
        assert all(commits[tried][:10] in page for tried in (1, 2, 4)) and commits[3][:10] not in page
    entries = [line for line in project.call("log").out.splitlines() if "#" in line]
    assert len(entries) == 2 and all("bisect" in line and "number 2" in line for line in entries)


def test_an_interrupted_one_goes_on_with_what_is_in_the_store(project):
    commits = row(project, [1000, 1001, 1002, 1003, 1004, 1005, 1100, 1101, 1102])
    stepper = scripted.Stepper(project)
    process = project.start("bisect", "work", commits[0])
    stepper.advance(process, 1, among="SELECT id FROM session WHERE kind = 'ab' ORDER BY id LIMIT 1 OFFSET 1")
    process.send_signal(signal.SIGKILL)
    process.wait()
    stepper.release()
    kept = sessions(project)
    assert ("ab", "done") in kept and kept[-1][1] == "running"
    result = project.call("bisect", "work", commits[0], "--resume", "--json")
    assert result.code == 0 and result.json["found"]["commit"] == commits[6], result.err
    assert f"HEAD against {commits[0]} was already measured in session #1" in result.err
    measured = launches(project)

    again = project.call("bisect", "work", commits[0], "--resume", "--json")
    assert again.code == 0 and launches(project) == measured, "nothing is measured a second time"
    for part in ("ends", "results", "against_parent", "found"):
        assert again.json[part] == result.json[part]

    other = project.call("bisect", "work", commits[0], "--resume", "--tolerance", "20%")
    assert other.code == 3 and launches(project) > measured, "another tolerance is another question"


@pytest.mark.parametrize("lane, said", [
    ("native/second", "'work' runs on several platforms: native, native/second; choose one with --platforms"),
    ("native", "suites scripted and second both have a benchmark 'work' on native; rename one, or add a line to [[suite]] second"),
])
def test_a_benchmark_of_two_suites_is_refused_before_anything_is_measured(project, lane, said):
    for time in (1000, 1100):
        files = scripted.files({"work": time}, '[[suite]]\nname = "second"\ncommand = "sh second.sh"\n')
        files["second.sh"] = files["suite.sh"].replace("declaration.json", "second.json")
        files["second.json"] = files["declaration.json"].replace('native', lane)
        files["bench.toml"] = files["bench.toml"].replace('"suite.sh"', '"suite.sh", "second.sh", "second.json"')
        for name, text in files.items():
            (project.folder / name).write_text(text)
        project.commit("a state")
    result = project.call("bisect", "work", "HEAD~1")
    assert result.code == 2 and said in result.err
    assert sessions(project) == []


@pytest.mark.parametrize("arguments, said", [
    ([], "no benchmark was given"),
    (["work"], "no good commit was given; name one from before the change: swarmperf bisect work GOOD"),
    (["work", "nowhere"], "is not a commit, branch or tag"),
    (["work", "HEAD"], "there is no commit after"),
    (["wrk", "HEAD~1"], "did you mean 'work'?"),
    (["a", "HEAD~1"], "did you mean 'a/long/name'?"),
    (["--regression", "9"], "regression #9 does not exist"),
    (["work", "HEAD~1", "--regression", "1"], "leave out the other arguments"),
    (["work", "HEAD~1", "--tolerance", "much"], "--tolerance"),
])
def test_mistakes_are_refused_before_anything_is_measured(project, arguments, said):
    for i in range(2):
        scripted.commit(project, {"work": 1000 + i, "a/long/name": 1000})
    result = project.call("bisect", *arguments)
    assert result.code == 2 and said in result.err
