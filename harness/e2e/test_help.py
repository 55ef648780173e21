"""Tests what a newcomer reads first: the help of `gate` and `ab`, the names of options, and which warnings are printed."""

import re

import pytest
import scripted


@pytest.mark.parametrize("command", ["gate", "ab"])
def test_help_begins_with_exit_codes_and_eight_options(project, command):
    text = project.call(command, "--help").out
    common = text.split("\nCommon options\n")[1].split("\n\n")[0]
    assert len(re.findall(r"^  -", common, re.MULTILINE)) == 8
    assert "--base REF" in common and "--budget DURATION" in common and "VALUE" not in text
    assert text.index("exit code 0") < text.index("Common options")
    listed = re.findall(r"^  (?:-\w, )?(--[a-z-]+)", text, re.MULTILINE)
    assert len(listed) == len(set(listed))
    assert re.findall(r"--[a-z-]+", text.split("\nOther options\n")[1]) == ["--help"], "every option has a group"


def test_a_note_that_only_explains_the_time_needs_explain(project):
    """With a `prepare` command, no benchmark can be left out (N050). That costs time, but the pass is as good as any."""
    prepare = 'prepare = "true"\n'
    base = scripted.commit(project, {"work": 1000}, prepare)
    scripted.commit(project, {"work": 1001}, prepare + '[gate]\ntolerance = "6%"\n')
    gate = "gate", "--base", base
    assert "N050" in {finding["code"] for finding in project.call(*gate, "--json").json["findings"]}
    assert "N050" in project.call(*gate, "--explain").out
    plain = project.call(*gate).out
    assert "PASS" in plain and "N050" not in plain and "P402" in plain, "an edit of the rules is always printed"
