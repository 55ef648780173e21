"""Tests that a file accepts the slowdown of its own change, and nothing else. Each suite prints a made-up number."""
import shlex

import pytest
import scripted
from test_fail_on import BUILT, RULES, gate_against, program
from test_trials import commit, gate


def type_advice(project, base):
    """Types the command of a failing gate without that gate's database, and commits the file."""
    failed = project.call("gate", "--base", base)
    assert failed.code == 1, failed.out + failed.err
    accepted = project.call(*shlex.split(failed.out.split("If intended: swarmperf ")[1].splitlines()[0]), "--db", str(project.db) + ".new")
    assert accepted.code == 0, accepted.err
    return project.commit("Accept")


@pytest.fixture
def slower(theirs):
    commit(theirs, {"cost.sh": program(100), "bench.toml": BUILT + RULES})
    theirs.git("tag", "v1")
    commit(theirs, {"cost.sh": program(150)})
    return theirs


def test_a_file_counts_once_and_several_multiply(slower):
    merged = type_advice(slower, "v1")
    assert gate_against(slower, "v1").json["result"] == "accepted"
    (file,) = slower.folder.glob("baselines/accepted/*")
    commit(slower, {"cost.sh": program(200), "baselines/accepted/copy.toml": file.read_text()})
    assert gate_against(slower, "v1").code == 1
    type_advice(slower, merged)
    assert gate_against(slower, "v1").code == gate_against(slower, merged, "--release", "v1").code == 0


def test_accepting_again_replaces_the_entry(slower):
    type_advice(slower, "v1")
    commit(slower, {"cost.sh": program(200)})
    type_advice(slower, "v1")
    (file,) = slower.folder.glob("baselines/accepted/*")
    assert file.read_text().count("[[slowdown]]") == 1 and gate_against(slower, "v1").code == 0


def test_the_comment_has_the_file_and_a_malformed_one_accepts_nothing(slower, tmp_path):
    gate(slower, "--markdown", str(tmp_path / "comment.md"))
    text = next(block for block in (tmp_path / "comment.md").read_text().split("```") if "[[slowdown]]" in block).partition("\n")[2]
    commit(slower, {"baselines/accepted/a.toml": text})
    assert gate_against(slower, "v1").code == 0
    commit(slower, {"baselines/accepted/a.toml": "\n= 1\n" + text})
    result = gate_against(slower, "v1")
    assert result.code == 1 and "a.toml:2" in result.out


def test_the_advice_names_each_of_many_benchmarks(project):
    names = [f"b{number}" for number in range(7)]
    base = scripted.commit(project, dict.fromkeys([*names, "b7"], 1000), RULES)
    scripted.commit(project, dict.fromkeys(names, 1500) | {"b7": 1000}, RULES)
    type_advice(project, base)
    scripted.commit(project, dict.fromkeys([*names, "b7"], 1500), RULES)
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 1 and [row["benchmark"] for row in result.json["results"] if not row["accepted"]] == ["b7"]


def test_a_corrected_trailer_replaces_the_first_against_a_release(slower):
    slower.git("branch", "base")
    slower.git("commit", "--allow-empty", "-m", "Accept", "-m", "Accept-Slowdown: cost up to +25%: checks")
    slower.git("commit", "--allow-empty", "-m", "Correct", "-m", "Accept-Slowdown: cost up to +30%: checks")
    assert gate_against(slower, "base", "--release", "v1").code == 1


def test_a_slowdown_that_nobody_can_attribute_is_shown_but_not_accepted(theirs):
    commit(theirs, {"cost.sh": program(100), "bench.toml": BUILT + RULES})
    commit(theirs, {"cost.sh": program(100, "if\n"), "extra.sh": "extra=300\n"})
    commit(theirs, {"cost.sh": ". ./extra.sh\n" + program("$extra")})
    result = gate(theirs)
    assert (result.code, result.json["verdict"]) == (0, "NOT COMPARED") and not result.json["results"][0]["accepted"], result.out
    assert gate(theirs, "--fail-on", "slower,unsure").code == 3


def test_the_release_is_compared_even_if_no_ancestor_builds(slower):
    for number in range(7):
        commit(slower, {"cost.sh": f"if {number}"})
    commit(slower, {"cost.sh": program(150)})
    assert gate(slower, "--release", "v1").code == 1


def test_the_history_and_the_release_respect_a_file_from_the_list_of_regressions(project):
    commits = [scripted.commit(project, {"work": time}, RULES) for time in (1000, 1001, 1500)]
    project.call("backfill", "HEAD~2..HEAD")
    accepted = project.call("regressions", "accept", "1", "--owner", "ann", "--note", "checks", "--write-file")
    assert accepted.code == 0, accepted.err
    project.commit("Accept")
    assert project.call("gate", "--base", commits[0]).code == 0
    project.environment["SWARMPERF_DB"] += ".colleague"
    project.call("backfill", "HEAD~3..HEAD")
    assert [row["state"] for row in project.call("regressions", "--json").json["results"]] == ["acknowledged"]
    scripted.commit(project, {"work": 2000}, RULES)
    assert project.call("gate", "--base", commits[2]).code == 1
