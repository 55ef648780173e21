"""ci/studies/replay.py gates a project's own commits, and sums up what it would have been told."""
import json
import shutil
import signal
import subprocess
import sys

import pytest
import scripted
from conftest import ROOT
from test_init import add

pytestmark = pytest.mark.extended


def start(project, *arguments):
    command = [sys.executable, ROOT / "ci/studies/replay.py", project.folder, "--program", project.tool, "--gate=--seed 1", *arguments]
    return subprocess.Popen(command, env=project.environment | project.lock("run"), text=True,
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def replay(project, *arguments):
    process = start(project, *arguments)
    out, err = process.communicate(timeout=300)
    return process.returncode, out, err


def rows(out):
    return [line.strip("| ").split(" | ") for line in out.splitlines() if line.startswith("| ")][1:]


@pytest.fixture
def commits(project):
    made = [scripted.state(project, "Begin", 1000), scripted.state(project, "Tidy | up", 1000), scripted.state(project, "Slow down", 2000)]
    project.write(README_dot_md="words")
    project.commit("Document it")
    return [*made, scripted.state(project, "Speed up", 1000)]


def test_the_last_commits_that_change_code_are_gated_once_and_the_clone_stays_as_it_is(project, commits):
    code, out, err = replay(project, "--last", "3")
    assert code == 0, err
    assert [(row[0], row[2]) for row in rows(out)] == [(commits[1][:8], "PASS"), (commits[2][:8], "FAIL"), (commits[3][:8], "PASS")]
    assert rows(out)[0][1] == r"Tidy \| up"
    assert "Red: 1 of 3, 1 slower." in out
    assert project.git("status", "--porcelain") == "" and project.git("rev-parse", "HEAD") == commits[3]
    assert not project.db.exists()
    again = replay(project, "--last", "3")
    assert again[1] == out and "commit 1 of" not in again[2]


def test_a_reversed_gain_fails(project, commits):
    code, out, err = replay(project, "--commits", commits[3], "--reverse", commits[3])
    assert [(row[0], row[2]) for row in rows(out)] == [(commits[3][:8], "PASS"), (f"{commits[3][:8]} reversed", "FAIL")], err


def test_an_interrupted_replay_continues(project, commits):
    out_file = project.folder.parent / "replay.jsonl"
    project.db = out_file.with_suffix(".db")
    arguments = "--commits", commits[2], "--out", out_file
    stepper = scripted.Stepper(project)
    process = start(project, *arguments)
    stepper.advance(process, 1)
    process.send_signal(signal.SIGINT)
    _, err = process.communicate(timeout=300)
    stepper.release()
    assert process.returncode == 130 and "Run the same command again" in err
    code, out, err = replay(project, *arguments)
    assert code == 0 and "Red: 1 of 1, 1 slower." in out, err
    assert [json.loads(line)["exit"] for line in out_file.read_text().splitlines()] == [130, 1]


def test_a_project_without_settings_gets_init_and_its_advice(theirs):
    code, _, err = replay(theirs)
    assert code == 2 and "set up no benchmarks" in err and (theirs.folder / "bench.toml").exists()


@pytest.mark.parametrize("arguments, advice", [(("--commits", "nowhere"), "no commit 'nowhere'"), (("--gate=--nonsense",), "gate --help")])
def test_wrong_arguments_are_refused(project, commits, arguments, advice):
    code, _, err = replay(project, *arguments)
    assert code == 2 and advice in err and "Traceback" not in err


@pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")
def test_a_commit_from_before_a_package_gets_its_own_settings(theirs):
    source = 'package x\n\nimport "testing"\n\nfunc Benchmark{}(b *testing.B) {{\n\tfor i := 0; i < b.N; i++ {{\n\t}}\n}}\n'
    add(theirs, {"go.mod": "module x\n\ngo 1.18\n", "x_test.go": source.format("Old")})
    add(theirs, {"unused.txt": ""})
    add(theirs, {"later/x_test.go": source.format("Later")})
    code, out, err = replay(theirs, "--commits", "HEAD~1")
    assert code == 0 and [row[2] for row in rows(out)] == ["PASS"], out + err
    assert "later" in (theirs.folder / "bench.toml").read_text()
