"""Tests output to pipes, devices and standard output instead of files."""
import os
import subprocess
import threading


def import_results(project):
    project.write(times_dot_csv="benchmark,value\n" + "x,1\n" * 8)
    assert project.call("import", "times.csv").code == 0


def test_a_report_is_appended_to_redirected_standard_output(project, tmp_path):
    import_results(project)
    summary = tmp_path / "summary.md"
    summary.write_text("from an earlier step\n")
    proc = subprocess.run(f"'{project.tool}' report --markdown /dev/stdout >> '{summary}'", shell=True, cwd=project.folder, env=project.environment)
    before, page = summary.read_text().split("\n", 1)
    assert (proc.returncode, before) == (0, "from an earlier step") and page.startswith("# ") and "/dev/stdout" not in page


def test_a_pipe_gets_one_comment(project, tmp_path):
    """The reader exits after reading one comment, so a second write would block forever."""
    pipe, read = tmp_path / "pipe", []
    os.mkfifo(pipe)
    reader = threading.Thread(target=lambda: read.append(pipe.read_text()), daemon=True)
    reader.start()
    assert project.call("gate", "--base", "no such ref", "--markdown", pipe, timeout=60).code == 2
    reader.join(10)
    assert pipe.is_fifo() and "no such ref" in read[0] and read[0].count("### ") == 1
