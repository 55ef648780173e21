"""A gate is only red for something that the author did. Each suite prints a made-up number."""

import sys

import pytest
import scripted
from conftest import ONE_PAIR
from test_trials import commit, gate, toml

RULES = '[gate]\nfail_on = ["slower", "failed"]\nallow_accept = true\n'
INCOMPARABLE = 4
# The build fails if the program has a mistake.
BUILT = toml("sh cost.sh", build="sh -n cost.sh")


def program(cost, end=""):
    return f"echo METRIC cost={cost}\n\n\n\n# the end\n{end}"


def gate_against(project, base, *more):
    project.shares_machine = True
    return project.call("gate", "--base", base, "--layout", "as-built", "--json", *more)


@pytest.mark.parametrize("between, repaired, code", [(100, 100, 0), (300, 300, 0), (100, 300, 1)], ids=["harmless", "earlier", "own"])
def test_a_broken_base_is_replaced_and_only_the_change_is_blamed(theirs, between, repaired, code):
    commit(theirs, {"cost.sh": program(100), "bench.toml": BUILT})
    commit(theirs, {"cost.sh": program(between, "if\n")})
    commit(theirs, {"cost.sh": program(repaired)})
    result = gate(theirs)
    assert result.code == code and "P428" in result.steady_findings(), result.out + result.err


def test_without_an_ancestor_that_builds_nothing_is_compared(theirs):
    theirs.git("checkout", "-q", "--orphan", "broken")
    commit(theirs, {"cost.sh": "if", "bench.toml": BUILT})
    commit(theirs, {"cost.sh": program(100)})
    result = gate(theirs)
    assert result.code == INCOMPARABLE and 'fail_on = ["slower", "failed"]' in result.err, result.out + result.err
    result = gate(theirs, "--fail-on", "slower,failed")
    assert (result.code, result.json["verdict"]) == (0, "NOT COMPARED"), result.out + result.err


def test_a_shallow_clone_with_a_broken_base_is_told_to_fetch_more(theirs, tmp_path):
    for text in program(100), "if", program(100):
        commit(theirs, {"cost.sh": text, "bench.toml": BUILT})
    clone = tmp_path / "shallow"
    theirs.git("clone", "-q", "--depth=2", theirs.folder.as_uri(), str(clone))
    theirs.shares_machine = True
    command = "gate", "--base", "HEAD~1", "--layout", "as-built"
    result = theirs.call(*command, folder=clone)
    assert result.code == INCOMPARABLE and "git fetch --deepen=5" in result.err, result.out + result.err
    theirs.git("-C", str(clone), "fetch", "-q", "--deepen=5")
    result = theirs.call(*command, folder=clone)
    assert result.code == 0 and "newest ancestor" in result.out + result.err, result.out + result.err


def test_a_new_version_that_does_not_build_blocks_unless_the_list_is_empty(theirs):
    commit(theirs, {"cost.sh": program(100), "bench.toml": BUILT + RULES})
    commit(theirs, {"cost.sh": "if"})
    assert gate(theirs).code == 6
    result = gate(theirs, "--fail-on", "")
    assert result.code == 0 and result.json["headline"] == "Not blocking: a version did not build", result.out + result.err
    assert gate(theirs, "--fail-on", "slow").code == 2


def test_a_commit_message_accepts_nothing_and_the_comment_says_so(theirs, tmp_path):
    commit(theirs, {"cost.sh": program(100), "bench.toml": BUILT + RULES})
    theirs.write(cost_dot_sh=program(150))
    theirs.commit("Slower\n\nAccept-Slowdown: cost up to +55%: bounds checks")
    assert gate(theirs, "--markdown", str(tmp_path / "comment.md")).code == 1
    assert "use swarmperf accept instead" in (tmp_path / "comment.md").read_text()


def test_the_history_marks_an_accepted_step(project):
    for number in range(4):
        scripted.write(project.folder, {"work": 1000 if number < 2 else 1500}, RULES)
        project.write(number=str(number))
        if number == 2:
            assert project.call("accept", "work", "--limit", "60%", "--this-change", "--base", "HEAD", "--reason", "bounds checks").code == 0
        project.commit("A change")
    assert project.call("backfill", "HEAD~3..HEAD").code == 0
    project.call("trend")
    listed = project.call("regressions", "--json")
    assert [row["state"] for row in listed.json["results"]] == ["acknowledged"], listed.out


def test_a_removal_that_blocks_can_be_accepted(project):
    scripted.commit(project, {"kept": 1000, "gone": 1000})
    scripted.commit(project, {"kept": 1000})
    blocked = project.call("gate", "--base", "HEAD~1")
    assert blocked.code == INCOMPARABLE and "swarmperf accept gone --removed" in blocked.out and "fail_on = " in blocked.out, blocked.out
    project.git("reset", "-q", "--hard", "HEAD~1")
    assert project.call("accept", "gone", "--removed", "--reason", "unused", "--owner", "ann").code == 0
    project.commit("Accept the removal")
    scripted.commit(project, {"kept": 1000})
    assert project.call("gate", "--base", "HEAD~1").code == 0


@pytest.mark.parametrize("every, code", [(4, 0), (1000, 5)], ids=["both", "only the new one"])
def test_a_benchmark_that_is_flaky_in_both_versions_is_judged(theirs, tmp_path, every, code):
    def flaky(name, period):
        return f"echo >>'{tmp_path}/{name}'; n=$(wc -l <'{tmp_path}/{name}'); [ $((n % {period})) != 0 ] && echo METRIC cost=$((10000 + n))"

    commit(theirs, {"cost.sh": flaky("old", every), "bench.toml": toml("sh cost.sh").replace("exact = true", "") + RULES})
    commit(theirs, {"cost.sh": flaky("new", 5)})
    result = gate(theirs, "--cores", "1")
    assert result.code == code and result.verdicts() == {"cost": "failed" if code else "same"}, result.out + result.err


@pytest.mark.extended
def test_a_moved_file_a_path_and_a_new_name_hide_no_slowdown(theirs, clocked):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    test = ("import pytest, shop\n\n@pytest.mark.parametrize('path', [__file__.rsplit('/', 2)[0] + '/shop.py'])\n"
            "def test_total(benchmark, path):\n    benchmark(shop.total)\n")
    shop = "def total():\n    return sum(range(1000))\n"
    commit(theirs, {"shop.py": shop, "benchmarks/test_a.py": test, "bench.toml": toml(f"{sys.executable} -m pytest benchmarks", "pytest") + RULES})
    theirs.git("mv", "benchmarks/test_a.py", "benchmarks/test_b.py")
    theirs.commit("Move it")
    result = gate(theirs, *ONE_PAIR)
    assert len(result.json["results"]) == 1 and "[shop.py]" in result.json["results"][0]["benchmark"], result.out + result.err
    commit(theirs, {"shop.py": shop.replace("1000", "9000"), "benchmarks/test_b.py": test.replace("test_total", "test_sum")})
    result = gate(theirs, "--no-cause")
    assert result.code == 1 and sorted(result.verdicts().values()) == ["missing", "slower"], result.out + result.err
