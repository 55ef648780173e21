"""Policy is read from base: what a project tolerates, acknowledges and renames; and what a change cannot grant itself."""

import re

import pytest
from scripted import commit, write

BASE = {"agents/spawn": 1000, "core/dot": 500}
SLOWER = {"agents/spawn": 1100, "core/dot": 500}  # +10 %


def acknowledged(limit="+12%", until="2099-12-31"):
    return ('[[acknowledged]]\nbenchmarks = "agents/*"\nlane = "*"\nreason = "bounds checks"\nowner = "ann"\n'
            f'limit = "{limit}"\nuntil = {until}\n')


def codes(result):
    return {f["code"]: f["text"] for f in result.json["findings"]}


def row(result, name):
    return next(r for r in result.json["results"] if r["benchmark"] == name)


def test_an_acknowledged_slowdown_is_shown_with_reason_and_owner(project):
    base = commit(project, BASE, acknowledged=acknowledged())
    commit(project, SLOWER)
    result = project.call("gate", "--base", base)
    assert result.code in (0, 3), result.err
    line = next(line for line in result.out.splitlines() if "agents/spawn" in line)
    assert "accepted" in line and "ann" in line and "bounds checks" in line


@pytest.mark.parametrize("key", ["platform", "lane"])  # The second is the older name.
def test_a_rule_for_another_platform_does_not_apply(project, key):
    override = f'[[override]]\nbenchmarks = "*"\n{key} = "node/*"\ntolerance = "900%"\n'
    accepted = acknowledged().replace('lane = "*"', f'{key} = "node/*"')
    base = commit(project, BASE, override, accepted)
    commit(project, SLOWER, override, accepted)
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 1, result.err


def test_what_withholds_a_verdict_is_named_with_the_tolerance_that_settles_it(project):
    # The interval reaches from below 0 to +15 % as long as the fast launches are between an eighth and a half, whichever pairs a busy machine repeats.
    noisy = BASE | {"agents/spawn": "1000 15,-15,15"}
    base = commit(project, BASE)
    commit(project, noisy)
    result = project.call("gate", "--base", base, "--json")
    said = codes(result)["W160"]
    assert result.code == 3 and "it may be" in said and "its results vary by" in said, result.out
    override = f'[[override]]\nbenchmarks = "agents/spawn"\n{re.search("tolerance = [^ ]*", said)[0]}\n'
    base = commit(project, BASE, override)
    commit(project, noisy, override)
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 0 and "W160" not in codes(result), result.out


def test_a_change_cannot_loosen_its_own_gate(project):
    base = commit(project, BASE)
    commit(project, SLOWER, '[gate]\ntolerance = "900%"\n[[override]]\nbenchmarks = "*"\nminimum = "1s"\n', acknowledged())
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 1, result.err
    slow = row(result, "agents/spawn")
    assert (slow["verdict"], slow["accepted"], slow["tolerance"]) == ("slower", None, 0.05)
    found = codes(result)
    assert "tolerance 5 % becomes 900 %" in found["P402"] and "adds override *" in found["P402"]
    assert "adds agents/*" in found["P403"] and "ann" in found["P403"]


def test_overrides_of_base_hold_per_pattern(project):
    more = '[[override]]\nbenchmarks = "agents/*"\nminimum = "200ns"\n[[override]]\nbenchmarks = "core/*"\ntolerance = "30%"\n'
    base = commit(project, BASE, more)
    commit(project, {"agents/spawn": 1100, "core/dot": 600}, more)
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 0, result.err
    assert set(result.verdicts().values()) == {"same"}
    assert row(result, "agents/spawn")["tolerance"] == pytest.approx(0.2, rel=0.02)
    assert row(result, "core/dot")["tolerance"] == 0.3
    tight = project.call("gate", "--base", base, "--tolerance", "5%", "--json")
    assert tight.verdicts() == {"agents/spawn": "same", "core/dot": "slower"}, "the command line replaces tolerances, not minimums"


def test_a_renamed_benchmark_is_compared_and_said(project):
    base = commit(project, BASE)
    commit(project, {"swarm/spawn": 1100, "core/dot": 500}, '[[rename]]\nfrom = "agents/*"\nto = "swarm/*"\n')
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 1, result.err
    assert result.verdicts() == {"agents/spawn": "slower", "core/dot": "same"}
    assert "agents/spawn" in codes(result)["P405"]
    assert row(result, "agents/spawn")["source"] == "src/swarm/spawn.cpp:1"
    by_new_name = project.call("gate", "--base", base, "--filter", "swarm/*", "--json")
    assert by_new_name.verdicts() == {"agents/spawn": "slower"}


def test_a_rename_cannot_put_another_benchmark_in_the_place_of_one_that_is_there(project):
    base = commit(project, BASE)
    commit(project, {"agents/spawn": 1100, "core/dot": 500, "fast": 1000}, '[[rename]]\nfrom = "agents/spawn"\nto = "fast"\n')
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 1, result.err
    assert result.verdicts() == {"agents/spawn": "slower", "core/dot": "same", "fast": "new"}


@pytest.mark.parametrize("tags_of_base, tags_of_head", [("slow", "gate"), ("gate", "slow"), ("on-demand", "gate")])
def test_a_tag_that_comes_or_goes_makes_no_benchmark_new_or_missing(project, tags_of_base, tags_of_head):
    write(project.folder, BASE, tags={"agents/spawn": tags_of_base})
    base = project.commit("base")
    write(project.folder, SLOWER, tags={"agents/spawn": tags_of_head})
    project.commit("head")
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 1 and result.verdicts() == {"agents/spawn": "slower", "core/dot": "same"}, result.out


@pytest.mark.parametrize("where", ["command line", "policy"])
def test_strict_makes_no_verdict_of_one_unsure(project, where):
    # Eleven of twelve are the same. The twelfth is 7 % slower in two launches of three, and much faster in the third. Its interval includes both 0
    # and the tolerance as long as the fast launches are between an eighth and a half, so it doesn't matter which pairs a busy machine repeats.
    base_times = {f"calm{i}": 1000 for i in range(11)} | {"edge": 1000}
    head_times = base_times | {"edge": "1000 7,-40,7"}
    more = "[gate]\nstrict = true\n" if where == "policy" else ""
    base = commit(project, base_times, more)
    commit(project, head_times, more)
    strict = ["--strict"] if where == "command line" else []
    result = project.call("gate", "--base", base, *strict, "--json")
    assert result.verdicts()["edge"] == "unsure", result.json
    assert result.code == 3
    if where == "command line":
        assert project.call("gate", "--base", base, "--json").code == 0


@pytest.mark.parametrize("side", ["base", "head"])
def test_acknowledgements_that_cannot_be_read_name_line_and_column(project, side):
    right, wrong = acknowledged(), acknowledged().replace("owner", "onwer")
    base = commit(project, BASE, acknowledged=wrong if side == "base" else right)
    commit(project, BASE, acknowledged=right if side == "base" else wrong)
    result = project.call("gate", "--base", base)
    assert result.code == 2
    assert "baselines/acknowledged.toml:5:1: unknown key 'onwer'" in result.err and "did you mean 'owner'" in result.err


def test_every_policy_code_is_explained(project):
    for code in ("P401", "P402", "P403", "P404", "P405"):
        assert project.call("explain", code).code == 0


def test_a_regression_lives_from_gate_to_gate(project):
    """Opened by one gate, known to the next, fixed by the gate that finds the old level, and reopened."""
    base = commit(project, BASE)

    def gate(times, code):
        commit(project, times)
        result = project.call("gate", "--base", base, "--json")
        assert result.code == code, result.err
        known = project.call("regressions", "--all", "--json").json["results"]
        assert all(r["opened_by"] == "gate" and r["benchmark"] == "agents/spawn" for r in known)
        return [(r["state"], [e["state"] for e in r["events"]]) for r in known]

    assert gate(SLOWER, 1) == [("open", ["open"])]
    assert gate({**SLOWER, "core/dot": 499}, 1) == [("open", ["open"])], "known already"
    assert gate({**BASE, "core/dot": 498}, 0) == [("fixed", ["open", "fixed"])]
    assert gate(SLOWER, 1) == [("reopened", ["open", "fixed", "reopened"])]


def test_an_acknowledgement_that_has_expired_leaves_the_regression_open(project):
    for until, code, state in [("2099-12-31", 0, "acknowledged"), ("2020-01-01", 1, "open")]:
        base = commit(project, BASE, acknowledged=acknowledged(until=until))
        commit(project, SLOWER)
        result = project.call("gate", "--base", base, "--json")
        accepted = row(result, "agents/spawn")["accepted"]
        assert result.code == code and (accepted is None if code else (accepted["owner"], accepted["reason"]) == ("ann", "bounds checks"))
        known = project.call("regressions", "--all", "--json").json["results"]
        assert [r["state"] for r in known if r["commit_before"] == base] == [state]
        assert state == "open" or "ann" in known[-1]["events"][-1]["note"]


def test_a_tag_can_leave_benchmarks_out_and_the_pass_says_so(project):
    rules, tags = '[gate]\ntags = ["!two-cores"]\n', {"threads": "two-cores", "work": "other"}
    for time in 1000, 2000:
        write(project.folder, {"work": 1000, "threads": time}, rules, tags)
        project.commit("a state")
    result = project.call("gate", "--base", "HEAD~1")
    assert result.code == 0 and "1 benchmark isn't gated (gate.tags)" in result.out, result.out
    assert "times.txt differs" in project.call("gate", "--base", "HEAD~1", "--explain").out, "the screen names the file that caused the measurement"
