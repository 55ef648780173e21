"""Tests `accept`: the command that a failed gate suggests adds an entry for an intended slowdown."""

import datetime
import shlex

import pytest
from scripted import commit

BASE = {"agents/spawn": 1000, "core/dot": 500}
SLOWER = BASE | {"agents/spawn": 1200}
FILE = "baselines/acknowledged.toml"


def run_failing_gate(project):
    """Runs a gate that fails, and returns its output."""
    base = commit(project, BASE)
    commit(project, SLOWER)
    result = project.call("gate", "--base", base, "-q")
    assert result.code == 1, result.out + result.err
    return result.out


def test_the_suggested_command_makes_the_next_gate_pass(project):
    project.git("config", "user.name", "Ann")
    line = next(line for line in run_failing_gate(project).splitlines() if line.startswith("If intended: "))
    words = shlex.split(line.partition(": ")[2].replace("WHY", "bounds checks, issue 118"))
    assert words[:3] == ["swarmperf", "accept", "agents/spawn"]
    result = project.call(*words[1:])
    assert result.code == 0 and "merge it first" in result.out, result.err
    entry = (project.folder / FILE).read_text()
    until = datetime.datetime.now(datetime.timezone.utc).date() + datetime.timedelta(days=90)
    for part in ('benchmarks = "agents/spawn"', 'reason = "bounds checks, issue 118"', 'owner = "Ann"'):
        assert part in entry
    assert abs((until - datetime.date.fromisoformat(entry.rpartition("until = ")[2].strip())).days) <= 1
    base = commit(project, BASE, acknowledged=entry)
    commit(project, SLOWER)
    again = project.call("gate", "--base", base, "--json", "-q")
    assert (again.code, again.json["result"]) == (0, "accepted"), again.err


def test_the_default_limit_is_slightly_above_the_last_slowdown(project):
    run_failing_gate(project)
    result = project.call("accept", "agents/*", "--reason", "x", "--owner", "Bo", "--until", "2099-12-31", "--json")
    entry, = result.json["results"]
    assert 0.2 < entry["limit"] < 0.25 and (entry["owner"], entry["until"]) == ("Bo", "2099-12-31")
    before = (project.folder / FILE).read_text()
    known = project.call("accept", "core/dot", "--reason", "y", "--owner", "Bo", "--limit", "5%")
    assert known.code == 0 and "warning" not in known.err
    assert (project.folder / FILE).read_text().startswith(before), "earlier entries stay as they are"
    typo = project.call("accept", "core/dto", "--reason", "y", "--owner", "Bo", "--limit", "5%")
    assert typo.code == 0 and "no stored benchmark is called core/dto; did you mean core/dot?" in typo.err, "the name may be new"


def test_a_file_that_blocks_the_baselines_folder_is_reported(project):
    (project.folder / "baselines").write_text("")
    result = project.call("accept", "core/dot", "--reason", "x", "--owner", "Ann", "--limit", "5%")
    assert result.code == 2 and f"cannot write {project.folder / FILE}" in result.err, result.err


@pytest.mark.parametrize("arguments, said", [
    (["core/dot", "--reason", "x"], "core/dot is not slower in the newest comparison"),
    (["agents/spawn", "--reason", ""], "no reason was given"),
    (["agents/spawn", "--reason", "x", "--until", "tomorrow"], "'tomorrow' is not a date"),
    (["agents/spawn", "--reason", "x", "--until", "2020-01-01"], "in the past"),
    (["agents/spawn", "--reason", "x", "--until", "2099-02-30"], "is not a date"),
    (["agents/spawn", "--reason", "x", "--limit", "12"], "expected a percentage"),
    (["agents/spawn"], "--reason"),
])
def test_invalid_arguments_get_a_helpful_error(project, arguments, said):
    run_failing_gate(project)
    result = project.call("accept", "--owner", "Ann", *arguments)
    assert result.code == 2 and said in result.err, result.err
    assert not (project.folder / FILE).exists()
