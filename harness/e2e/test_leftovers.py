"""Tests that swarmperf only replaces its own files, and leaves neither temporary files nor a suite's processes behind."""
import os
import signal
import subprocess

import pytest
import scripted


def test_report_only_replaces_its_own_page(project):
    scripted.commit(project, {"work": 1000})
    assert project.call("run", "--processes", "1").code == 0
    assert [project.call("report").code for _ in range(2)] == [0, 0]
    page = project.folder / "report.html"
    page.write_text("<h1>Coverage</h1>")
    refused = project.call("report")
    assert refused.code == 2 and "swarmperf report -o" in refused.err
    assert page.read_text() == "<h1>Coverage</h1>"
    assert project.call("report", "-o", "report.html").code == 0 and "swarmperf" in page.read_text()


def test_the_next_command_removes_the_temporary_files_of_a_killed_gate(project, tmp_path):
    temporary = tmp_path / "temporary"
    (temporary / "swarmperf-backup").mkdir(parents=True)
    project.environment["TMPDIR"] = str(temporary)
    for time in 1000, 2000:
        scripted.write(project.folder, {"work": time}, shell=True)
        suite = project.folder / "suite.sh"
        suite.write_text('echo > "$XDG_CACHE_HOME/file"\n' + suite.read_text())
        project.commit("a state")
    stepper = scripted.Stepper(project)
    gate = project.start("gate", "--base", "HEAD~1")
    stepper.advance(gate, 1)
    filled = list(temporary.glob("*/file"))
    project.call("log")
    assert filled and all(file.exists() for file in filled), "The gate is still running."
    links = [link for folder in temporary.iterdir() if os.path.islink(link := f"/tmp/{folder.name}")]
    gate.kill()
    gate.communicate()
    stepper.release()
    project.call("log")
    assert [folder.name for folder in temporary.iterdir()] == ["swarmperf-backup"]
    assert links and not any(map(os.path.islink, links))


def test_a_suites_child_in_another_session_ends_with_the_gate(project, tmp_path):
    started = tmp_path / "started"
    for time in 1000, 2000:
        scripted.write(project.folder, {"work": time}, shell=True)
        suite = project.folder / "suite.sh"
        # The command substitution waits until the child has left the group.
        suite.write_text(f"echo $(setsid sh -c 'echo $$; exec sleep 600 >&- 2>&-' &) >> '{started}'\n" + suite.read_text())
        project.commit("a state")
    assert project.call("gate", "--base", "HEAD~1").code == 1
    processes = started.read_text().split()
    states = subprocess.run(["ps", "-o", "pid=,args=", "-p", ",".join(processes)], capture_output=True, text=True).stdout
    survivors = [int(line.split()[0]) for line in states.splitlines() if line.endswith("sleep 600")]
    for process in survivors:
        os.kill(process, signal.SIGKILL)
    assert processes and survivors == []


@pytest.mark.parametrize("folder", ["missing", "/proc"])
@pytest.mark.parametrize("command", [["gate", "--base", "HEAD~1"], ["run"]], ids=["gate", "run"])
def test_an_unusable_tmpdir_is_the_users_error(project, tmp_path, folder, command):
    scripted.row(project, [1000, 2000])
    project.environment["TMPDIR"] = str(tmp_path / folder)
    result = project.call(*command)
    assert result.code == 2 and f"in {tmp_path / folder}: " in result.err and "set TMPDIR" in result.err, result.err
