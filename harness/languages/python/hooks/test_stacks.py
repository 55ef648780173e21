"""Tests which samples of a Python benchmark reach swarmperf."""
import json
import signal

import pytest
import swarmperf_stacks


def take_sample():
    signal.raise_signal(signal.SIGALRM)


@pytest.mark.parametrize(("file", "is_kept"), [("asv_runner/_base.py", False), ("parser.py", True)])
def test_the_setup_that_a_tool_repeats_is_left_out(tmp_path, monkeypatch, file, is_kept):
    monkeypatch.setattr(swarmperf_stacks, "path", str(tmp_path / "stacks"))
    tool = {}
    exec(compile("def redo_setup(setup): setup()", file, "exec"), tool)
    with swarmperf_stacks.sampling_stacks():
        tool["redo_setup"](take_sample)
        take_sample()
    names = {frame[0] for line in (tmp_path / "stacks").read_text().splitlines() for frame in json.loads(line)["frames"]}
    assert "take_sample" in names and ("redo_setup" in names) == is_kept
