"""Tests which samples of a Python benchmark reach swarmperf."""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys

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
    names = {frame[0] for line in (tmp_path / "stacks").read_text().splitlines() for frame in json.loads(line).get("frames", [])}
    assert "take_sample" in names and ("redo_setup" in names) == is_kept


SAMPLE = "import os, signal\ndef sample():\n    signal.raise_signal(signal.SIGALRM)\n"


def run_program(tmp_path, text, **files):
    """Returns the program's output, and the file and line of each sampled frame."""
    hooks = tmp_path / "hooks"
    hooks.mkdir()
    shutil.copy(swarmperf_stacks.__file__, hooks)
    shutil.copy(pathlib.Path(__file__).with_name("swarmperf_program.py"), hooks / "sitecustomize.py")
    for name, content in {"main": text, "probe": SAMPLE, **files}.items():
        (tmp_path / f"{name}.py").write_text(content)
    environment = os.environ | {"PYTHONPATH": f"{hooks}:{tmp_path}", "SWARMPERF_STACKS": str(tmp_path / "stacks")}
    done = subprocess.run([sys.executable, "main.py"], cwd=tmp_path, env=environment, capture_output=True, text=True, check=True)
    assert done.stderr == ""
    lines = map(json.loads, (tmp_path / "stacks").read_text().splitlines())
    return done.stdout, {(os.path.basename(file), number) for line in lines for _, file, number in line.get("frames", [])}


def test_a_whole_program_is_sampled_during_its_imports(tmp_path):
    _, frames = run_program(tmp_path, "pass\nimport heavy\n", heavy="import probe\nprobe.sample()\n")
    assert {("main.py", 2), ("heavy.py", 2)} <= frames


@pytest.mark.parametrize("ending", ["os._exit(0)", "os.execvp('sleep', ['sleep', '0.05'])", "raise SystemExit"])
def test_the_samples_survive_any_ending(tmp_path, ending):
    assert ("main.py", 2) in run_program(tmp_path, f"import os, probe\nprobe.sample()\n{ending}\n")[1]


def test_a_forked_worker_is_sampled(tmp_path):
    text = "import os, probe\nif os.fork() == 0:\n    probe.sample()\n    os._exit(0)\nos.wait()\n"
    assert ("main.py", 3) in run_program(tmp_path, text)[1]


def test_the_program_keeps_its_alarm_handler_and_its_sitecustomize(tmp_path):
    text = "import signal, time\nsignal.signal(signal.SIGALRM, lambda *_: print('timeout'))\ntime.sleep(0.05)\n"
    assert run_program(tmp_path, text, sitecustomize="print('customised')\n")[0] == "customised\n"
