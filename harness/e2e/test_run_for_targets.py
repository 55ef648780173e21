"""Tests `run --targets`, which measures only what targets and charts use."""
import json
import tomllib
from fnmatch import fnmatchcase
from typing import Any

import pytest
import scripted
from history_store import BINARIES, ROOT, swarmperf


def write_project(project: Any) -> None:
    scripted.write(project.folder, {"dot": 100, "dot/impl=naive": 900, "drawn": 50, "other": 50, "lint": "skipped"})
    (project.folder / "baselines").mkdir()
    (project.folder / "baselines/targets.toml").write_text("".join(
        f'[[target]]\nid = "{name}"\ntitle = "{name}"\ntarget = "{target}"\n{how}\n' for name, target, how in [
            ("ratio", ">= 6x", 'benchmark = "dot"\nversus = "impl=naive"'), ("lint", "< 1 s", 'benchmark = "lint"'),
            ("checks", "> 5 %", 'source = "launches_ok"')]))
    (project.folder / "baselines/charts.toml").write_text('[[chart]]\ntitle = "Drawn"\nrows = [{ benchmark = "drawn" }]\n')


@pytest.mark.parametrize("options, more", [(["--targets"], set()), ([], {"other"})], ids=["for targets", "everything"])
def test_a_run_covers_the_targets_and_a_skip_is_not_a_failure(project: Any, options: list[str], more: set[str]) -> None:
    write_project(project)
    result = project.call("run", "--json", "--seed", "1", *options)
    assert result.code == 0 and {row["benchmark"] for row in result.json["results"]} == {"dot", "drawn"} | more
    rows = {row["budget"]: row for row in project.call("targets", "--json").json["results"]}
    assert rows["ratio"]["status"] == "met" and rows["ratio"]["value"] == pytest.approx(9, rel=0.02)
    assert rows["lint"]["note"].startswith("lint was skipped: ")
    assert rows["checks"]["value"] == 1


def test_targets_and_charts_name_their_platform(project: Any) -> None:
    write_project(project)
    (project.folder / "baselines/targets.toml").write_text("".join(
        f'[[target]]\nid = "{name}"\ntitle = "{name}"\ntarget = ">= 6x"\nbenchmark = "dot"\nplatform = "{ours}"\nversus = "impl=naive platform={theirs}"\n'
        for name, ours, theirs in [("here", "native", "native"), ("elsewhere", "node", "native"), ("against_elsewhere", "native", "node")]))
    (project.folder / "baselines/charts.toml").write_text('[[chart]]\ntitle = "Drawn"\nplatform = "node"\nrows = [{ benchmark = "drawn" }]\n')
    result = project.call("run", "--targets", "--json", "--seed", "1")
    assert result.code == 0 and {row["benchmark"] for row in result.json["results"]} == {"dot"}, result.err
    statuses = {row["budget"]: row["status"] for row in project.call("targets", "--json").json["results"]}
    assert statuses == {"here": "met", "elsewhere": "unmeasured", "against_elsewhere": "unmeasured"}


def test_all_suites_may_be_only_for_targets(project: Any) -> None:
    write_project(project)
    with (project.folder / "bench.toml").open("a") as config:
        config.write('tags = ["targets"]\n')
    result = project.call("run", "--targets", "--json", "--seed", "1")
    assert result.code == 0 and "dot" in {row["benchmark"] for row in result.json["results"]}


def test_options_that_contradict_it_are_refused(project: Any) -> None:
    write_project(project)
    for options, message in [(["--processes", "3"], "leave out --suite"), (["-f", "other"], "no target or chart uses these benchmarks")]:
        result = project.call("run", "--targets", *options)
        assert result.code == 2 and message in result.err


@pytest.mark.parametrize("peer", ["eigen", "openblas"])
def test_this_repository_measures_each_library_that_its_charts_name(peer: str) -> None:
    command = next(suite["command"] for suite in tomllib.loads((ROOT / "bench.toml").read_text())["suite"] if suite["name"] == peer)
    program = BINARIES / command.removeprefix("build/release/")
    if not program.exists():
        pytest.skip(f"{peer} isn't installed")
    offered = {row["benchmark"] for row in json.loads(swarmperf("list", "--suite", str(program), "--json").stdout)["results"]}
    charts = tomllib.loads((ROOT / "baselines/charts.toml").read_text())["chart"]
    named = {row["benchmark"] for chart in charts for row in chart["rows"] if row.get("versus", chart.get("versus")) == f"impl={peer}"}
    assert named and [pattern for pattern in named if not any(fnmatchcase(name, pattern) for name in offered)] == []


def test_false_alarms_can_be_counted_without_the_rest_of_the_study() -> None:
    done = swarmperf("validate", "--statistics", "--false-alarms", "--json", "--sessions", "1")
    alarms = json.loads(done.stdout)["with_slower"]
    assert done.returncode == 0 and alarms["of"] >= 12 and alarms["hits"] <= 1
    assert swarmperf("validate", "--real", "--false-alarms").returncode == 2
