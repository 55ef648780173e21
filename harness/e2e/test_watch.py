"""watch: what is seen of a session while it goes on, when it is over, and when it was killed."""

import re
import signal

import scripted
from json_page import holds


def start(project):
    """Returns a run that is under way, and the stepper that holds it."""
    scripted.write(project.folder, {"a": 100, "b": 200})
    stepper = scripted.Stepper(project)
    run = project.start("run", "--processes", "6")
    stepper.advance(run, 1)
    return run, stepper


def test_a_session_is_seen_while_it_runs_and_to_its_end(project):
    run, stepper = start(project)
    seen = project.call("watch", "--once", "--json").json
    assert seen["session"]["state"] == "running" and seen["session"]["elapsed_s"] > 0
    assert sum(row["n"] for row in seen["results"] if row["primary"]) == seen["session"]["launches"] < 12
    assert project.call("watch", "--once").out.startswith("session #1 run: running, ")
    watching = project.start("watch", "--every", "0.1")
    stepper.release()
    out, err = watching.communicate(timeout=60)
    assert watching.returncode == 0, err
    run.communicate(timeout=60)
    assert out.startswith("session #1 run: done, 12 processes") and out.count("session #1") == 1, out
    assert {row["benchmark"]: row["n"] for row in project.call("watch", "--json").json["results"]} == {"a": 6, "b": 6}


def test_a_session_that_was_killed_is_called_interrupted(project):
    run, _ = start(project)
    run.send_signal(signal.SIGKILL)
    run.communicate(timeout=60)
    result = project.call("watch")
    assert result.code == 0 and result.out.startswith("session #1 run: interrupted, "), result.out


def test_of_a_comparison_both_sides_and_the_change_are_seen(project):
    base = scripted.commit(project, {"a": 100, "b": 200})
    scripted.commit(project, {"a": 130, "b": 200})
    assert project.call("gate", "--base", base).code == 1
    told = project.call("watch", "--once")
    assert told.out.startswith("session #1 gate: done, ") and "control/" not in told.out
    row = next(line for line in told.out.splitlines() if " a " in line)
    assert "slower" in row and row.count(" ns") == 2 and re.search(r"\+(29|30)(\.\d)? %", row), told.out
    assert "measured again, to confirm it" in told.out
    seen = {row["benchmark"]: row for row in holds("watch", project.call("watch", "--json").out, "ab")["compared"]}
    assert set(seen) == {"a", "b"} and seen["a"]["ratio"] > 1.25


def test_where_there_is_nothing_to_see_it_says_so(project):
    result = project.call("watch")
    assert result.code == 7 and "measure first" in result.err
    entry = '{"context": {}, "benchmarks": [{"name": "x", "run_type": "iteration", "iterations": 1, "real_time": 1, "cpu_time": 1, "time_unit": "ns"}]}'
    (project.folder / "other.json").write_text(entry)
    assert project.call("import", "other.json").code == 0
    result = project.call("watch")
    assert result.code == 2 and "nothing to watch" in result.err
    assert project.call("watch", "--every", "0").code == 2
