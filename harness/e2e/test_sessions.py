"""Long-lived sessions: interrupted and resumed, planned by what was seen before, narrowed, judged against a release."""

import re
import signal
import sqlite3

import pytest
import scripted
from conftest import TOOL, WORK_H


def rows_of(db, query, *parameters):
    with sqlite3.connect(db) as store:
        return store.execute(query, parameters).fetchall()


def twins(stranger):
    return ["ab", "--base-suite", f"'{stranger}'", "--head-suite", f"'{stranger}'", "--filter", "mix/1024", "--json"]


def test_an_interrupted_comparison_goes_on_where_it_stopped(project):
    compared = ["ab", *scripted.twins(project, {"work": 1000}), "--json"]
    stepper = scripted.Stepper(project)
    process = project.start(*compared)
    stepper.advance(process, 16)
    process.send_signal(signal.SIGKILL)
    process.wait()
    stepper.release()
    kept = rows_of(project.db, "SELECT count(*) FROM launch")[0][0]
    result = project.call(*compared, "--resume")
    assert result.code == 0, result.err
    assert "pairs were already measured" in result.err
    assert result.json["session"]["id"] == 1
    assert rows_of(project.db, "SELECT state FROM session") == [("done",)]
    rounds = rows_of(project.db, "SELECT benchmarks, round, side, count(*) FROM launch WHERE failure = '' AND mode = 'time' GROUP BY 1, 2, 3")
    assert max(n for *_, n in rounds) == 1, "no pair is measured twice"
    assert all(row["pairs"] >= 4 for row in result.json["results"])
    assert kept < rows_of(project.db, "SELECT count(*) FROM launch")[0][0]


def test_nothing_to_resume_is_said(project):
    sides = scripted.twins(project, {"work": 1000})
    result = project.call("ab", *sides, "--json", "--resume")
    assert result.code == 2 == result.json["exit"] and "there is no interrupted ab" in result.err and "results" not in result.json
    result = project.call("ab", *sides, "--resume")
    assert result.code == 2 and "there is no interrupted ab" in result.err and result.out == ""
    assert project.call("ab", *sides).code == 0
    result = project.call("ab", *sides, "--resume")
    assert result.code == 2, "one that came to its end is not resumed"


def test_what_a_competitor_says_of_itself_is_told_and_kept(project):
    scripted.write(project.folder, {"work": 1000})
    declaration = project.folder / "declaration.json"
    declaration.write_text(declaration.read_text().replace(r'\"lane\"', r'\"about\": \"odd 1.2, 1 thread\", \"lane\"'))
    said = {"code": "N040", "subject": "", "text": "odd 1.2, 1 thread", "urgency": "", "facts": {"about": "odd 1.2, 1 thread"}}
    assert said in project.call("run", "--json").json["findings"]
    suites = "--base-suite", "sh suite.sh", "--head-suite", "sh suite.sh --planted=0"
    assert project.call("ab", *suites, "--json").json["findings"].count(said) == 1
    assert rows_of(project.db, "SELECT session, text FROM finding WHERE code = 'N040'") == [(1, said["text"]), (2, said["text"])]


def test_controls_take_a_third_of_a_benchmarks_launch_and_those_without_time_are_named(project, stranger):
    project.tool = TOOL
    result = project.call(*twins(stranger), "--tolerance", "0.2%", "--budget", "0.5s")
    named = [f["facts"]["check"] for f in result.json["findings"] if f["code"] == "C505"]
    assert len(named) == 2 and "control/planted" in named, "a small tolerance has its control, too"
    result = project.call(*twins(stranger))
    assert result.code in (0, 3) and not [f for f in result.json["findings"] if f["code"] == "C505"], result.err
    sizes = rows_of(project.db, "SELECT DISTINCT length(data) / 8 FROM launch_sample WHERE is_primary AND benchmark LIKE 'control/%' AND session = ?",
                    result.json["session"]["id"])
    assert sizes and max(batches for batches, in sizes) <= 4


def test_the_spreads_are_stored_for_the_next_estimate(project):
    sides = scripted.twins(project, {"first": 1000, "second": 500})
    first = project.call("ab", *sides)
    assert re.fullmatch(r"Measuring 2 benchmarks, about \d+ s", next(line for line in first.err.splitlines() if "Measuring" in line))
    assert "seed" not in first.out + first.err and "self-check" not in first.out + first.err
    explained = project.call("ab", *sides, "--explain", "--seed", "77").out
    assert re.match(r"seed +77\npairs +\d+ in all; both versions shared a core\nself-check +passed\n", explained), explained
    spreads = rows_of(project.db, "SELECT spread, pairing FROM verdict")
    assert len(spreads) == 4 and all(s is not None and p == "twin" for s, p in spreads)


def test_precision_goes_on_with_what_is_settled(project):
    one = ["ab", *scripted.twins(project, {"work": 1000}), "--json", "--seed", "7"]
    plain = project.call(*one)
    narrow = project.call(*one, "--precision", "0.001%")
    assert min(r["pairs"] for r in plain.json["results"]) < 40
    assert {r["pairs"] for r in narrow.json["results"]} == {40}


def test_pairing_can_be_chosen_and_is_recorded(project):
    compared = "ab", *scripted.twins(project, {"work": 1000}), "--pairing"
    assert project.call(*compared, "alternate").code == 0
    assert set(rows_of(project.db, "SELECT DISTINCT pairing FROM launch")) == {("alternate",), ("twin",)}, "controls stay twins"
    session = project.call(*compared, "shared", "--json").json["session"]["id"]
    assert set(rows_of(project.db, f"SELECT DISTINCT pairing FROM verdict WHERE session = {session}")) == {("twin",)}
    assert "twin" not in project.call("ab", "--help").out
    result = project.call(*compared, "lockstep")
    assert result.code == 2 and "does not support this pairing" in result.err


@pytest.mark.weekly  # VersionsShareACore in pairing/calibration.test.cpp, and pairing/overlap.test.cpp
def test_twins_overlap_and_share_core_group_and_priority(project, stranger):
    assert project.call(*twins(stranger)).code in (0, 3)
    launches = rows_of(project.db, "SELECT session || benchmarks || round, side, core, overlap FROM launch WHERE benchmarks LIKE 'mix/%' AND aside = ''")
    cores = {}
    for number, _, core, _ in launches:
        cores.setdefault(number, set()).add(core)
    assert all(len(shared) == 1 for shared in cores.values()), "pairs may be on several cores, but the two of a pair share one"
    overlaps = sorted(overlap for *_, overlap in launches)
    assert overlaps[len(overlaps) // 2] > 0.8


def test_small_steps_since_a_release_add_up(project):
    scripted.commit(project, {"first": 1000})
    project.git("tag", "v1.0")
    base = scripted.commit(project, {"first": 1500})
    scripted.commit(project, {"first": 1501})
    result = project.call("gate", "--base", base, "--head", "HEAD", "--filter", "first", "--release", "v*", "--json")
    assert result.json["results"][0]["verdict"] == "same", result.out
    assert result.json["release"]["results"][0]["verdict"] == "slower"
    creep = [f for f in result.json["findings"] if f["code"] == "P406"]
    assert creep and creep[0]["subject"] == "first" and "v1.0" in creep[0]["text"]
    assert result.code == 1 and 1 in result.json["exits"]


def test_a_release_that_is_not_there_is_said(project):
    base = project.git("rev-parse", "HEAD")
    project.write(work_dot_h=WORK_H + "\n")
    project.commit("second")
    result = project.call("gate", "--base", base, "--filter", "second", "--release", "v*", "--json")
    assert result.steady_findings() == ["W113", "P407"], "its c++ links one layout"
    result = project.call("gate", "--base", base, "--release", "no-such-tag")
    assert result.code == 2 and "is not a commit, branch or tag" in result.err


@pytest.mark.parametrize("broken, exits", [("listing", [5, 1]), ("build", [6, 1]), ("absent", [1, 4]), ("key", [2, 1])])
def test_a_release_that_cannot_be_compared_costs_no_verdict(project, broken, exits):
    suite = {"first": 1000}
    scripted.write(project.folder, suite, shell=True)
    toml = project.folder / "bench.toml"
    if broken == "listing":
        (project.folder / "suite.sh").write_text("#!/bin/sh\nexit 3\n")
    elif broken == "absent":
        for name in ("bench.toml", "suite.sh", "times.txt"):
            (project.folder / name).unlink()
    else:
        toml.write_text(toml.read_text().replace('"true"', '"false"') if broken == "build" else "schema = 1\nold_key = 2\n")
    project.commit("a release")
    project.git("tag", "v1.0")
    base = scripted.commit(project, suite, '[gate]\nrelease = "v*"\n')
    scripted.commit(project, {"first": 1300}, '[gate]\nrelease = "v*"\n')
    result = project.call("gate", "--base", base, "--json", "-q")
    assert result.verdicts() == {"first": "slower"} and result.json["exits"] == exits and result.code == exits[0]
    assert [f["subject"] for f in result.json["findings"] if f["code"] == "P408"] == ["v1.0"]

    twins = ("gate", "--base-suite", "sh suite.sh", "--head-suite", "sh suite.sh", "--filter", "first")
    result = project.call(*twins, "--json", "-q")
    assert result.verdicts() == {"first": "same"} and "P407" in {f["code"] for f in result.json["findings"]}
    result = project.call(*twins, "--release", "v1.0")
    assert result.code == 2 and "--release works only if commits are compared" in result.err and "Measuring" not in result.err


@pytest.mark.parametrize("of_release, exits, code, said", [
    ("1000 -7,60,-7", [3], "W160", "against v1.0: "),
    ("none", [4], "P408", "none of its benchmarks"),
])
def test_a_release_that_leaves_head_undecided_is_said(project, of_release, exits, code, said):
    """The release scatters, or gives no time at all; against base head is the same. Head is slower than two of three launches of the release,
    and much faster than the third, so it stays unsure whichever pairs a busy machine repeats."""
    scripted.commit(project, {"first": of_release})
    project.git("tag", "v1.0")
    base = scripted.commit(project, {"first": 1000})
    scripted.commit(project, {"first": 1001})
    result = project.call("gate", "--base", base, "--release", "v1.0", "--json", "-q")
    assert result.verdicts() == {"first": "same"} and result.json["exits"] == exits, result.out
    assert [f["text"] for f in result.json["findings"] if f["code"] == code and said in f["text"]], result.out


def test_the_release_and_what_is_critical_come_from_the_policy_of_base(project):
    scripted.commit(project, {"first": 1000})
    project.git("tag", "v1.0")
    policy = '[gate]\nrelease = "v*"\n[[override]]\nbenchmarks = "first"\ncritical = "500%"\n'
    base = scripted.commit(project, {"first": 1001}, policy)
    scripted.commit(project, {"first": 2000})
    result = project.call("gate", "--base", base, "--filter", "first", "--json")
    row = result.json["results"][0]
    assert (row["verdict"], row["severity"]) == ("slower", "warning"), "twice as slow is critical only from 500 % on here"
    assert result.json["release"]["results"][0]["verdict"] == "slower"


@pytest.mark.parametrize("arguments, part", [
    (["gate", "--precision", "1"], "such as"),
    (["gate", "--pairing", "both"], "pairing"),
    (["ab", "--release", "v1"], "--release"),
])
def test_mistakes(project, arguments, part):
    result = project.call(*arguments)
    assert result.code == 2 and part in result.err


def noise_floor(project):
    """The controls that doctor measured, each with its pairing."""
    result = project.call("doctor", "--measure", "--pairs", "4", "--json")
    assert result.code == 0, result.err
    for row in result.json["noise"]:
        assert len(row["differences"]) == 4 and row["tolerance"] >= row["spread"] >= 0
    return {(row["benchmark"], row["pairing"]) for row in result.json["noise"]}


def test_doctor_measures_the_noise_floor(project):
    project.shares_machine = True
    assert ("control/compute", "twin") in noise_floor(project)


@pytest.mark.weekly  # the one above, with made-up times
def test_doctor_measures_each_kind_of_work(project):
    project.tool = TOOL
    measured = noise_floor(project)
    assert {("control/compute", "twin"), ("control/threads", "lockstep")} <= measured
    # By the clock for a shared core, if that is right on this machine.
    assert measured & {("control/node_collections", "twin"), ("control/node_collections", "lockstep")}
