"""Tests that a file accepts the slowdown of its own change, and nothing else. Each suite prints a made-up number."""
import shlex

import pytest
import scripted
from test_fail_on import BUILT, RULES, gate_against, program
from test_trials import commit, gate


def type_advice(project, base):
    """Types the command of a gate that failed in CI, without that gate's database, and commits the file."""
    project.environment["CI"] = "true"
    failed = project.call("gate", "--base", base)
    del project.environment["CI"]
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


def test_a_reason_is_enough_and_each_benchmark_gets_its_own_limit(project):
    base = scripted.commit(project, {"a": 1000, "b": 1000, "near": 1000, "same": 1000}, RULES)
    project.git("switch", "-c", "change")
    assert "run swarmperf gate first" in project.call("accept", "--reason", "checks").err
    slower = {"a": 1400, "b": 3000, "near": 1047, "same": 1000}
    scripted.commit(project, slower, RULES)
    assert "If intended: swarmperf accept --reason 'WHY'\n" in project.call("gate", "--base", base).out
    project.git("switch", "-c", "another", base)
    assert "no finished gate of this change" in project.call("accept", "--reason", "checks").err
    project.git("switch", "change")
    accepted = project.call("accept", "--reason", "WHY", "--json")
    limits = {entry["benchmarks"]: entry["limit"] for entry in accepted.json["results"]}
    assert limits == pytest.approx({"a": 0.44, "b": 2.3, "near": 0.08}, abs=0.03) and "WHY isn't a reason" in accepted.err
    scripted.commit(project, slower | {"near": 1060}, RULES)
    passed = project.call("gate", "--base", base)
    assert passed.code == 0 and "is still WHY" in passed.out
    assert "no slowdown left" in project.call("accept", "--reason", "checks").err and "accepted" in project.call("regressions").out
    scripted.commit(project, slower | {"a": 1900}, RULES)
    assert project.call("gate", "--base", base).code == 1


def test_the_short_form_says_what_to_do_if_the_base_forbids_it(project):
    base = scripted.commit(project, {"a": 1000})
    scripted.commit(project, {"a": 1400})
    assert project.call("gate", "--base", base).code == 1
    refused = project.call("accept", "--reason", "checks")
    assert refused.code == 2 and "allow_accept = true" in refused.err and not (project.folder / "baselines/accepted").exists()


@pytest.mark.parametrize("name, limit, code, said", [
    ("shop", "0.9 µs", 0, "up to +900 ns is accepted"), ("sh*", "60%", 0, "is accepted"), ("shop", "300ns", 1, "more than the +300 ns"),
    ("shpo", "60%", 1, "check its benchmark"), ("shop", "4 KiB", 1, "check its limit's unit")])
def test_patterns_units_and_windows_line_ends(project, name, limit, code, said):
    base = scripted.commit(project, {"shop": 1000}, RULES)
    scripted.commit(project, {"shop": 1400}, RULES)
    assert project.call("accept", name, "--limit", limit, "--base", base, "--this-change", "--reason", "checks").code == 0
    for file in project.folder.rglob("*.toml"):
        file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
    project.commit("Accept")
    result = project.call("gate", "--base", base)
    assert result.code == code and said in result.out and ("is accepted" in result.out) != said.startswith("check"), result.out + result.err


@pytest.mark.parametrize("way", ["last gate", "name", "advice"])
def test_a_name_with_a_star_only_accepts_itself(project, way):
    base = scripted.commit(project, {"copy<char*>": 1000, "copy<char16_t>": 1000}, RULES)
    project.git("switch", "-c", "change")
    scripted.commit(project, {"copy<char*>": 2000, "copy<char16_t>": 1000}, RULES)
    if way == "advice":
        type_advice(project, base)
    else:
        assert project.call("gate", "--base", base).code == 1
        named = ["copy<char*>", "--this-change", "--limit", "120%", "--base", base] if way == "name" else []
        assert project.call("accept", "--reason", "checks", *named).code == 0
    scripted.commit(project, {"copy<char*>": 2000, "copy<char16_t>": 1800}, RULES)
    rows = project.call("gate", "--base", base, "--json").json["results"]
    assert {row["benchmark"]: bool(row["accepted"]) for row in rows} == {"copy<char*>": True, "copy<char16_t>": False}


@pytest.mark.parametrize("target", ["main", "develop"])
def test_a_file_that_was_merged_is_never_edited(slower, target):
    slower.git("branch", "-M", target)
    type_advice(slower, "v1")
    (file,) = slower.folder.glob("baselines/accepted/*")
    merged = file.read_text()
    slower.git("switch", "-c", "next")
    assert slower.call("accept", "cost", "--limit", "99%", "--base", "v1", "--this-change", "--reason", "more").code == 0
    assert file.read_text() == merged and len(list(file.parent.iterdir())) == 2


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
