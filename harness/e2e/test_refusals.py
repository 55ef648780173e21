"""What goes wrong outside: each gets one or two lines, the right exit code, and loses nothing already measured."""

import contextlib
import os
import signal
import sqlite3
import subprocess
import time
from pathlib import Path

import pytest
import scripted
from conftest import BENCH_TOML, TOOL


@pytest.mark.parametrize(
    "arguments, code, part",
    [
        (["rnu"], 2, "did you mean 'run'"),
        (["run", "--fliter", "x"], 2, "did you mean '--filter'"),
        (["--db", "x", "run"], 2, "has to follow the command: swarmperf run --db"),
        (["gate", "--base", "no-such-ref"], 2, "is not a commit, branch or tag"),
        (["gate", "--tolerance", "5"], 2, "such as 5%"),
        (["run", "--budget", "90"], 2, "such as 90s"),
        (["run", "--timeout", "soon"], 2, "--timeout"),
        (["ab", "--base-suite", "a", "--head-suite", "b", "--timeout", "3"], 2, "--timeout"),
        (["gate", "--base", "HEAD", "--base-suite", "x"], 2, "have to be of one kind"),
        (["ab", "--base-suite", "x"], 2, "are both needed"),
        (["ab", "./bench.cpp"], 2, "only ./bench.cpp was given, and ab compares two"),
        (["compare", "@last", "@prev"], 7, "measure first"),
        (["report"], 7, "measure first"),
        (["explain", "W2O1"], 2, "did you mean W201"),
        (["db"], 2, "no action was given; db has: merge, prune, check"),
        (["db", "chekc"], 2, "'chekc' is not an action of db; did you mean 'check'?"),
        (["baseline", "zzzzzz", "--json"], 2, "'zzzzzz' is not an action of baseline; it has: bless, last-good, list"),
        (["ab", "--filter", "re:("], 2, "not a valid regular expression"),
        (["ab", "--base-suite", "./absent", "--head-suite", "./absent"], 5, "cannot start ./absent"),
        (["ab", "--base-suite", "echo 'a", "--head-suite", "x"], 2, "quote is not closed"),
    ],
)
def test_mistakes_on_the_command_line(project, arguments, code, part):
    result = project.call(*arguments)
    assert result.code == code, result.err
    assert part in result.err
    assert len(result.err.strip().splitlines()) <= 2
    assert result.out == "" or (arguments[0] == "gate" and result.out.startswith("NO VERDICT") and result.out.count("\n") == 1)


@pytest.mark.parametrize("arguments, code", [
    (["gate", "--base", "no-such-ref"], 2), (["compare", "@last", "@prev"], 7), (["trend", "--input", "/absent"], 2),
    (["trend", "--input", "/absent", "--filter", "x"], 2), (["db", "merge", "/absent.db"], 7), (["baseline", "last-good", "--db", "/"], 7),
    (["db", "prune", "--older-than", "5x"], 2), (["swebench", "compare", "/absent", "/absent"], 2)])
def test_who_wants_json_gets_an_object_of_errors_too(project, arguments, code):
    result = project.call(*arguments, "--json")
    assert result.code == code == result.json["exit"] and result.json["schema"] == 1
    assert f"swarmperf: {result.json['error']}\n" == result.err


def test_a_reader_who_has_enough_is_no_error_and_a_full_disk_is(project, stranger):
    assert project.call("run", "--suite", f"'{stranger}'", "--filter", "mix/1024", "--processes", "1").code == 0
    tool = f"'{TOOL}'"
    reader, writer = os.pipe()
    os.close(reader)
    gone = f"{tool} %s >&{writer}; exit $?"
    for command, code, part in ((gone % "export --all", 141, ""), (gone % "explain W110", 141, ""),
                                (f"{tool} export --all > /dev/full", 7, "No space left"),
                                (f"{tool} explain W110 > /dev/full", 7, "No space left"),
                                (f"{tool} explain no-such-code 2> /dev/full", 2, "")):
        done = subprocess.run(["bash", "-c", command], cwd=project.folder, env=project.environment, capture_output=True, text=True, pass_fds=[writer])
        assert done.returncode == code and part in done.stderr and "internal" not in done.stderr, (command, done.stderr)
    os.close(writer)


@pytest.fixture
def full_disk(tmp_path):
    disk = tmp_path / "disk"
    disk.mkdir()
    if os.geteuid() != 0 or subprocess.run(["mount", "-t", "tmpfs", "-o", "size=256k", "tmpfs", str(disk)], capture_output=True).returncode != 0:
        pytest.skip("only root may mount a small disk")
    with open(disk / "all", "wb", buffering=0) as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(4096))
    yield disk
    subprocess.run(["umount", "--lazy", str(disk)], check=True)


@pytest.mark.parametrize("variable, command", [("TMPDIR", ["run", "--filter", "mix/1024", "--suite"]), ("SWARMPERF_CACHE", ["gate", "--base", "HEAD"])])
def test_a_full_disk_is_named_as_the_cause(project, stranger, full_disk, variable, command):
    project.environment[variable] = str(full_disk)
    project.write(README="a change")
    refused = project.call(*command, *([f"'{stranger}'"] if variable == "TMPDIR" else []))
    assert refused.code == 7 and f"is full: free some space, or set {variable}" in refused.err and str(full_disk) in refused.err, refused.err


@pytest.mark.parametrize(
    "text, part",
    [
        (BENCH_TOML + "[gate]\ntolerence = '5%'\n", "unknown key 'tolerence' in [gate]; did you mean 'tolerance'?"),
        (BENCH_TOML + "[gate]\ntolerance = 5\n", "must be a string with its unit"),
        (BENCH_TOML.replace("schema = 1", "schema = 2"), "schema = 1"),
        (BENCH_TOML + "[gate\n", "bench.toml:9:"),
        ("schema = 1\n", "no [[suite]]"),
        (BENCH_TOML.replace("name = \"main\"", "nmae = \"main\""), "did you mean 'name'"),
    ],
)
def test_mistakes_in_bench_toml_name_line_and_column(project, text, part):
    project.write(bench_dot_toml=text)
    result = project.call("run")
    assert result.code == 2
    assert part in result.err and "bench.toml" in result.err


def test_a_node_suite_that_ends_says_its_error_and_not_its_version(project):
    result = project.call("run", "--suite", """node --eval 'throw new RangeError("the module is not built")' --""")
    assert result.code == 5 and "RangeError: the module is not built" in result.err and "Node.js v" not in result.err


def test_what_is_not_built_yet_is_told_with_how_to_build_it(project):
    for verb in ("list", "run"):
        result = project.call(verb)
        assert result.code == 2 and "suite main: ./the suite is not built yet; build it: ccache c++ -O1" in result.err, result.err


def test_a_filter_that_matches_nothing(project, stranger):
    result = project.call("run", "--suite", f"'{stranger}'", "--filter", "nothing*")
    assert result.code == 2 and "none of 24 benchmarks matches" in result.err and "several" not in result.err
    result = project.call("run", "--suite", f"'{stranger}'", "--filter", "one,two")
    assert result.code == 2 and "to give several patterns, repeat --filter" in result.err


@pytest.mark.parametrize("arguments, said", [
    (["gate", "--base", "HEAD~1", "--filter", "frist"], "none of 1 benchmarks matches"),
    (["ab", "--base", "HEAD~1", "--platforms", "native/avx9"], "no suite runs on this platform; available are native"),
    (["bisect", "frist", "HEAD~1"], "did you mean 'first'?"),
    (["backfill", "HEAD~1..HEAD", "--filter", "frist"], "none of 1 benchmarks matches"),
])
def test_what_the_build_here_has_not_is_said_before_refs_are_built(project, arguments, said):
    for time in (1000, 1100):
        scripted.commit(project, {"first": time})
    result = project.call(*arguments)
    (note,) = [line for line in result.err.split("Building")[0].splitlines() if line.startswith("note")]
    assert result.code == 2 and said in note


def test_a_suite_without_a_repository_or_bench_toml(project, tmp_path):
    bare = tmp_path / "bare"
    bare.mkdir()
    assert "bench.toml" in project.call("run", folder=bare).err
    result = project.call("gate", folder=bare)
    assert result.code == 2 and "swarmperf ab OLD NEW" in result.err
    result = project.call(folder=bare)
    assert result.code == 0 and "swarmperf ab" in result.out and "swarmperf init" in result.out


@pytest.mark.parametrize(
    "script, part",
    [("echo; echo", "it has none"), ("exit 3", "exit code 3"), ("head -c 30000000 /dev/zero", "more than 16 MiB"), ("yes | head -c 2000000000", "more than 16 MiB")],
)
def test_a_suite_that_prints_garbage_or_nothing(project, script, part):
    result = project.call("run", "--suite", f"/bin/sh -c \"{script}\"")
    assert result.code == 5, result.err
    assert part in result.err


SLEEPER = "/bin/sh -c \"exec sleep 600\""


@pytest.mark.parametrize("arguments", [["run", "--suite", SLEEPER], ["ab", "--base-suite", SLEEPER, "--head-suite", SLEEPER]])
def test_the_limit_of_a_launch_holds_for_bare_commands_too(project, arguments):
    result = project.call(*arguments, "--timeout", "1s")
    assert result.code == 5 and "did not end within 1 s (--timeout)" in result.err
    assert "--timeout" in result.err


def test_a_suite_of_bench_toml_keeps_its_limit_where_it_is_named(project):
    project.write(bench_dot_toml=f"schema = 1\n[[suite]]\nname = 'hangs'\ncommand = '''{SLEEPER}'''\nlimit = '1s'\n"
                                 "[[suite]]\nname = 'absent'\ncommand = './absent'\n")
    for suite in ("hangs", SLEEPER):
        result = project.call("run", "--suite", suite)
        assert result.code == 5 and "did not end within 1 s (limit in bench.toml)" in result.err, result.err


ROOM_BYTES = 40 * 1024  # what the disk has left: for a journal, and for some tens of launches


def test_a_full_disk_keeps_what_had_finished(project, stranger, tmp_path):
    small = tmp_path / "small"
    small.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", str(small)], capture_output=True).returncode != 0:
        pytest.skip("needs the right to mount a small file system")
    store = small / "x.db"
    measure = ["run", "--suite", f"'{stranger}'", "--filter", "mix/1024", "--db", str(store), "--processes"]
    try:
        assert project.call(*measure, "1").code == 0
        room = os.statvfs(small)
        (small / "ballast").write_bytes(b"x" * (room.f_bavail * room.f_frsize - ROOM_BYTES))
        result = project.call(*measure, "500")
        assert result.code == 7, result.err
        assert "free some space" in result.err
        kept = sqlite3.connect(f"file:{store}?mode=ro", uri=True)
        assert kept.execute("PRAGMA integrity_check").fetchone() == ("ok",)
        assert kept.execute("SELECT count(*) FROM launch").fetchone()[0] > 10
        kept.close()
    finally:
        subprocess.run(["umount", "--lazy", str(small)], check=True)  # a connection may still be open


def processes_of(project):
    """Returns the processes that have inherited the stepper's variable."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if project.environment["SCRIPTED_STEPS"].encode() in (process / "environ").read_bytes():
                found.append(process.name)
    return found


@pytest.mark.parametrize("sent, code", [(signal.SIGINT, 130), (signal.SIGTERM, 143)])
def test_an_interrupt_keeps_what_had_finished_and_leaves_no_child(project, sent, code):
    """The running launches never end by themselves, so the command neither waits for them nor leaves them alone."""
    stepper = scripted.Stepper(project)
    process = project.start("ab", *scripted.twins(project, {"work": 1000}), "--timeout", "1h")
    stepper.advance(process, 4, among="SELECT session FROM launch WHERE benchmarks = 'work' AND side = 'head'")
    assert set(processes_of(project)) - {str(process.pid)}
    process.send_signal(sent)
    out, err = process.communicate(timeout=120)
    assert process.returncode == code
    assert "work" in out, "the results so far"
    assert "finished measurements are kept; to continue, run the same command with --resume" in err
    deadline = time.monotonic() + 120
    while processes_of(project):
        assert time.monotonic() < deadline
        time.sleep(0.01)
    with sqlite3.connect(project.db) as store:
        assert store.execute("SELECT state FROM session").fetchall() == [("partial",)]
        assert store.execute("SELECT count(*) FROM launch").fetchone()[0] >= 4


def test_after_kill_the_store_is_sound_and_the_run_is_partial_at_the_next_start(project):
    scripted.write(project.folder, {"work": 1000})
    stepper = scripted.Stepper(project)
    measure = ["run", "--processes"]
    process = project.start(*measure, "500")
    stepper.advance(process, 3)
    process.send_signal(signal.SIGKILL)
    process.communicate()
    stepper.release()
    with sqlite3.connect(project.db) as store:
        assert store.execute("PRAGMA integrity_check").fetchone() == ("ok",)
        assert store.execute("SELECT state FROM session").fetchall() == [("running",)]
    assert project.call(*measure, "1").code == 0
    with sqlite3.connect(project.db) as store:
        assert store.execute("SELECT state FROM session ORDER BY id").fetchall() == [("partial",), ("done",)]
