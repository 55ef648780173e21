"""`new` means that the old version has no such benchmark. If it has one that doesn't run, the gate never says PASS."""

from pathlib import Path

import pytest
import scripted
from conftest import Project
from test_trials import NO_VERDICT, commit, gate, toml

OTHER_SUITE = "[[suite]]\nname = 'tool'\ncommand = 'sh tool.sh'\nprefix = 'tool/'\n"


@pytest.mark.parametrize("before", ["exit 1", "echo nonsense", "cat cost.txt"])
def test_a_repair_exits_with_0_but_is_not_compared(theirs: Project, tmp_path: Path, before: str) -> None:
    commit(theirs, {"cost.sh": before, "bench.toml": toml("sh cost.sh")})
    commit(theirs, {"cost.sh": "cat cost.txt", "cost.txt": "METRIC cost=100\n"})
    result = gate(theirs, "--markdown", str(tmp_path / "comment.md"))
    row = result.json["results"][0]
    assert (result.code, row["verdict"], row["unmeasured"]) == (0, "new", "failed"), result.out + result.err
    assert result.json["verdict"] == "NOT COMPARED" and row["note"].startswith("not compared: ")
    assert "### Not compared: cost only runs in the new version" in (tmp_path / "comment.md").read_text()
    screen = theirs.call("gate", "--base", "HEAD~1", "-q").out
    assert "PASS" not in screen and "NOT COMPARED  cost only runs in the new version" in screen, screen


def test_a_suite_that_the_old_version_cannot_list_is_not_compared(project: Project) -> None:
    project.write(tool_dot_sh="exit 2\n")
    scripted.commit(project, {"work": 1000}, OTHER_SUITE)
    project.write(tool_dot_sh=scripted.SUITE)
    scripted.commit(project, {"work": 1001}, OTHER_SUITE)
    result = project.call("gate", "--base", "HEAD~1", "--json")
    assert result.code == 0 and result.verdicts() == {"work": "same", "tool/work": "new"}, result.out + result.err
    assert result.json["headline"].startswith("Not compared: tool/work only runs in the new version; of the rest, ")


def test_an_old_version_that_lacks_a_built_file_gives_no_verdict(theirs: Project, tmp_path: Path) -> None:
    """Like some package managers, this build does nothing if it believes that it has run before."""
    build = f'test -e "{tmp_path}/built" || (mkdir dist && cp cost.txt dist/ && touch "{tmp_path}/built")'
    commit(theirs, {"cost.txt": "METRIC cost=100\n", "bench.toml": toml("cat dist/cost.txt", build=build)})
    commit(theirs, {"cost.txt": "METRIC cost=300\n"})
    result = gate(theirs)
    assert result.code == NO_VERDICT and "it lacks dist" in result.json["results"][0]["note"], result.out + result.err
    assert result.json["headline"] == "No verdict: cost only runs in the new version"


def test_an_old_version_that_fails_only_once_is_still_compared(theirs: Project, tmp_path: Path) -> None:
    once = f"grep -q '^TracerPid:.0$' /proc/$$/status && mkdir '{tmp_path}/failed' && exit 1\n"
    commit(theirs, {"cost.sh": once + "echo METRIC cost=100", "bench.toml": toml("sh cost.sh")})
    commit(theirs, {"cost.sh": "echo METRIC cost=300"})
    result = gate(theirs)
    assert result.code == 1 and "the old version failed once" in result.json["results"][0]["note"], result.out + result.err


def test_a_refused_benchmark_is_named_and_not_compared(theirs: Project) -> None:
    """nanobench lets a program hide the column of the time."""
    timed, untimed = "| ns/op | err% | benchmark\n| 5.00 | 0.1% | `{}`\n", "| err% | benchmark\n| 0.1% | `{}`\n"
    config = "schema = 1\n[[suite]]\nname = 'table'\nkind = 'nanobench'\ncommand = 'cat table.txt'\n"
    commit(theirs, {"bench.toml": config, "table.txt": timed.format("sum") + timed.format("sort")})
    commit(theirs, {"table.txt": timed.format("sum") + untimed.format("sort")})
    assert "sort: swarmperf can't measure it: " in theirs.call("list").out
    assert gate(theirs).verdicts() == {"sum": "same", "sort": "incomparable"}
    commit(theirs, {"table.txt": timed.format("sum") + untimed.format("sort") + "done\n"})
    result = gate(theirs)
    assert (result.code, result.json["verdict"]) == (0, "NOT COMPARED"), result.out + result.err
    assert result.json["headline"].startswith("Not compared: sort can't be measured; of the rest, ")
