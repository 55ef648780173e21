"""Runs the tutorial from start to finish: its commands build the project, and the gate detects the change that the tutorial makes."""

import re
import subprocess

from conftest import ROOT, Project


def test_the_tutorial_does_what_it_shows(tmp_path, quick_tool):
    """Checks everything except the size of the slowdown, which a busy machine may leave undecided."""
    page = (ROOT / "docs/tutorial.md").read_text()
    lines = re.findall(r"^    (?:\$ )?((?:cp|git|cmake|echo|swarmperf init)\b.*)", page, flags=re.MULTILINE)
    assert len(lines) == 8
    project = Project(tmp_path / "words", quick_tool)
    environment = project.environment | {"HOME": str(tmp_path), "PATH": f"{quick_tool.parent}:{project.environment['PATH']}"}
    for name in "AUTHOR", "COMMITTER":
        environment |= {f"GIT_{name}_NAME": "t", f"GIT_{name}_EMAIL": "t@example.org"}
    proc = subprocess.run(["bash", "-e", "-c", "\n".join(lines)], cwd=ROOT, env=environment, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    assert proc.returncode == 0, proc.stderr
    project.shares_machine = True
    judged = project.call("gate", "--budget", "1s", "--json")
    rows = {row["benchmark"]: row for row in judged.json["results"]}
    assert rows["BM_LongestLine"]["verdict"] == "same" and rows["BM_LongestLine"]["unmeasured"] == "unchanged code", judged.err
    assert rows["BM_CountWords"]["verdict"] in ("slower", "unsure")  # unsure if time ran out
    for command in re.findall(r"^    \$ swarmperf ((?:profile|bisect) .*)", page, flags=re.MULTILINE):
        result = project.call(*command.split(), "--budget", "1s")
        assert result.code in (0, 3) and "BM_CountWords" in result.out + result.err, result.err


def runtime_commands():
    page = (ROOT / "docs/runtime-tutorial.md").read_text()
    return re.findall(r"^    (?:\$ )?((?:git|sed|swarmperf) .*)", page, flags=re.MULTILINE)


def test_the_edit_of_the_runtime_tutorial_adds_one_line():
    edit = next(command for command in runtime_commands() if command.startswith("sed -i "))
    edited = subprocess.run(["bash", "-c", edit.replace("sed -i ", "sed ")], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    assert edited.count("\n") == (ROOT / edit.split()[-1]).read_text().count("\n") + 1
