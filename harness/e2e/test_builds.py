"""How refs are built: what is measured of a commit is what that commit builds, whatever was built before, meanwhile or
elsewhere. The suites report times that the builds chose."""

import fcntl
import json
import os
import pathlib
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import scripted
from conftest import ONE_PAIR

COMMANDS, ARTEFACTS = 'commands = ["true"]', '"suite.sh", "times.txt", '


def commit(project, times, command="true", artefacts=ARTEFACTS, suite="sh suite.sh", **files):
    """Commits a state that is built by `command`; times.txt is left to it where `times` is None."""
    written = scripted.files({"work": times or 0})
    written["bench.toml"] = (written["bench.toml"].replace(COMMANDS, f"commands = ['''{command}''']")
                             .replace(ARTEFACTS, artefacts).replace("sh suite.sh", suite))
    if times is None:
        del written["times.txt"]
    for name, text in {**written, **files}.items():
        (project.folder / name).parent.mkdir(exist_ok=True, parents=True)
        (project.folder / name).write_text(text)
    return project.commit("a state")


def backfill(project, *more, since="HEAD~2"):
    return project.call("backfill", f"{since}..HEAD", "--processes", "1", "--json", *more)


def told(result):
    """What was measured of each commit in nanoseconds, or why nothing was."""
    assert result.code == 0, result.err
    return [round(r["measured"][0]["median"] * 1e9, -1) if r["measured"] else r["why"] for r in result.json["results"]]


@pytest.mark.parametrize("run_path", ["$PWD/out", "$ORIGIN"])
def test_each_ref_loads_the_library_that_it_built(project, run_path):
    build = (f"mkdir -p out && cc -shared -fPIC -Wl,-soname,libtime.so.1 time.c -o out/libtime.so.1 && ln -sf libtime.so.1 out/libtime.so"
             f" && cc main.c -o out/times -Lout -ltime -Wl,-rpath,{run_path.replace('$O', chr(92) + '$O')}")
    declared = scripted.files({"work": 0})
    for nanoseconds in 1000, 1500:
        commit(project, None, build, '"suite.sh", "out/times", ', **{
            "suite.sh": declared["suite.sh"].replace('if [ "$list" ]', 'out/times > times.txt\nif [ "$list" ]'),
            "time.c": f"int nanoseconds(void) {{ return {nanoseconds}; }}\n",
            "main.c": '#include <stdio.h>\nint nanoseconds(void);\nint main(void) { printf("work %d\\n", nanoseconds()); }\n',
            ".gitignore": "out/\ntimes.txt\n"})
    assert told(backfill(project)) == [1000, 1500]


def test_a_generated_file_that_is_committed_is_not_older_than_its_source(project):
    """git writes one file after the other, and the large one between these two takes a while."""
    (project.folder / "large").write_bytes(os.urandom(20_000_000))
    commit(project, 1000, "make generated", Makefile="generated: source\n\tfalse\n", generated="", source="")
    assert told(backfill(project, since="HEAD~1")) == [1000]


def start_without_ending(project, *arguments):
    """Starts a command whose output goes into a full pipe, so that it can't end before the test reads. Returns it, and the pipe."""
    reader, writer = os.pipe()
    os.write(writer, b" " * fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ))
    process = project.start(*arguments, stdout=writer)
    os.close(writer)
    return process, open(reader)


def read_until(stream, text):
    """Returns the lines up to the first one that has the text."""
    lines = ""
    for line in stream:
        lines += line
        if text in line:
            return lines
    raise AssertionError(f"no line has '{text}':\n{lines}")


def test_a_second_one_waits_and_builds_versions_of_its_own(project):
    """Both check out into one folder: without a lock one would compile what the other has checked out. A command skips what another
    has stored, and takes the builds of one that has ended, so each has its own database, and neither ends before both have built."""
    marker, go = project.folder.parent / "building", project.folder.parent / "go"
    build = f"touch '{marker}'; until [ -e '{go}' ]; do sleep 0.05; done; cp nanoseconds times.txt"
    commits = [commit(project, None, build, nanoseconds=f"work {nanoseconds}\n")[:10] for nanoseconds in (1000, 1100)]
    command = "backfill", "HEAD~2..HEAD", "--processes", "1", "--json", "--filter", "work"
    first, first_out = start_without_ending(project, *command)
    while not marker.exists() and first.poll() is None:
        time.sleep(0.01)
    second, second_out = start_without_ending(project, *command, "--db", project.db.with_name("second.db"))
    read_until(second.stderr, "another swarmperf is building commits of this project; waiting for it")
    go.touch()
    logs = [read_until(process.stderr, f"compare  {commits[1]}") for process in (first, second)]
    with ThreadPoolExecutor() as pool:
        outputs = list(pool.map(lambda pipe: pipe.read(), (first_out, second_out)))
    for process, log, out in zip((first, second), logs, outputs):
        err = process.communicate(timeout=120)[1]
        assert [round(r["measured"][0]["median"] * 1e9, -1) for r in json.loads(out)["results"]] == [1000, 1100], log + err
        assert all(f"Building {commit}" in log for commit in commits), "their benchmarks mustn't see each other's files"


def test_suites_may_share_an_executable_and_patterns_may_overlap(project):
    """The second copy of a file ended in an internal error."""
    commit(project, 1000, "chmod +x suite.sh", '"*.sh", "suite.sh", "times.txt", ', "./suite.sh")
    with open(project.folder / "bench.toml", "a") as toml:
        toml.write('[[suite]]\nname = "second"\ncommand = "./suite.sh --v=1"\n')
    result = project.call("gate")
    assert result.code == 2 and "suites scripted and second both have a benchmark 'work'" in result.err, "they were built and listed"
    assert 'prefix = "second/"' in result.err
    with open(project.folder / "bench.toml", "a") as toml:
        toml.write('prefix = "second/"\n')
    project.commit("a prefix")
    result = project.call("gate", "--base", "HEAD", "--head", "HEAD", "--all", "--json")
    assert {row["benchmark"] for row in result.json["results"] if row["pairs"]} == {"work", "second/work"}, result.err


def test_what_an_earlier_ref_left_is_not_measured(project):
    commit(project, 1000, "mkdir -p out && cp suite.sh times.txt declaration.json out/", '"out/*", ', "sh out/suite.sh", **{".gitignore": "out/\n"})
    commit(project, 1100, "true", '"out/*", ', "sh out/suite.sh")
    result = project.call("ab", "--base", "HEAD", "--head", "HEAD~1")
    assert result.code == 6 and "the build commands succeeded, but out/* is missing" in result.err


def test_a_link_into_the_checkout_leads_to_what_was_built(project):
    """The checkout is one for all refs: through the link both sides read the data of the last one."""
    for nanoseconds in 1000, 1500:
        commit(project, nanoseconds, "mkdir -p out && cp suite.sh declaration.json out/ && ln -sfn $(pwd)/times.txt out/times.txt",
               '"out", ', "sh out/suite.sh", **{".gitignore": "out/\n"})
    result = project.call("gate", "--json")
    assert result.code == 1 and result.verdicts() == {"work": "slower"}, result.err


def test_the_environment_of_a_build_is_part_of_it(project):
    """The cache had a base of -O2 when head was built with -O3."""
    commit(project, None, "echo work $CXXFLAGS > times.txt")
    commit(project, None, "echo work $CXXFLAGS > times.txt", note="another tree")
    for flags, base in (("1000", "HEAD"), ("1200", "HEAD~1")):
        project.environment["CXXFLAGS"] = flags
        result = project.call("gate", "--base", base, "--head", "HEAD", "--layout", "as-built", "--all", "--json")
        (row,) = result.json["results"]
        assert [row["base"], row["head"]] == pytest.approx([float(flags) * 1e-9] * 2, rel=0.01), result.err


def test_only_packages_that_a_build_can_read_belong_to_it(project, tmp_path):
    packages, asked = tmp_path / "packages", tmp_path / "programs"
    asked.mkdir()
    (asked / "dpkg-query").write_text(f"#!/bin/sh\ncat '{packages}'\n")
    (asked / "dpkg-query").chmod(0o755)
    project.environment["PATH"] = f"{asked}:{project.environment['PATH']}"
    commit(project, 1000)
    commit(project, 1001)
    known = "libdevel libz-dev amd64 1\n"
    for text, is_built in ((known, True), (known + "utils tree amd64 2\n", False), (known + "universe/devel cmake all 3\n", True)):
        packages.write_text(text)
        result = project.call("gate", *ONE_PAIR)
        assert ("Building" in result.err) == is_built, (text, result.err)


def test_a_base_that_does_not_build_says_why(project):
    """It has no bench.toml of its own, so that head's may ask too much of it."""
    project.git("rm", "-q", "bench.toml")
    project.git("commit", "-qm", "before")
    base = project.git("rev-parse", "HEAD")
    commit(project, 1000, "cc -c later.c", **{"later.c": "int x;\n"})
    result = project.call("gate", "--base", base)
    assert result.code == 4 and "has no bench.toml" in result.err
    assert "later.c: No such file" in result.err and "failed at: cc -c later.c" in result.err


def test_what_came_with_the_change_is_new_to_a_base_without_bench_toml(project):
    """The base can't build the second suite, and has no data for it."""
    commit(project, 1000)
    project.git("rm", "-q", "bench.toml")
    project.git("commit", "-qm", "before")
    base = project.git("rev-parse", "HEAD")
    commit(project, 1000, artefacts=ARTEFACTS + '"words.txt", "more/", ',
           **{"words.txt": "a b\n", "more/words.txt": "c\n", "later.sh": "cat words.txt more/words.txt\n"})
    with (project.folder / "bench.toml").open("a") as file:
        file.write('[[suite]]\nname = "later"\nkind = "command"\n'
                   'command = "sh later"\nbuild = ["cat later.sh > later && echo >> later"]\nartefacts = ["later"]\n')
    project.commit("a suite")
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 0 and result.verdicts() == {"work": "same", "later": "new"}, result.err
    assert "base: suite later doesn't build there" in result.err


@pytest.mark.parametrize("command", ["make first later", "make"])
def test_a_target_that_came_with_the_change_is_new_to_a_base_without_bench_toml(project, command):
    """One command builds what all suites need, as `init` writes it for CMake."""
    commit(project, 1000, Makefile="all: first\nfirst:\n\techo > $@\n")
    project.git("rm", "-q", "bench.toml")
    project.git("commit", "-qm", "before")
    base = project.git("rev-parse", "HEAD")
    commit(project, 1000, command, ARTEFACTS + '"first", "later", ', Makefile="all: first later\nfirst later:\n\techo > $@\n")
    with (project.folder / "bench.toml").open("a") as file:
        file.write('[[suite]]\nname = "later"\nkind = "command"\ncommand = "sh later"\n')
    project.commit("a suite")
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 0 and result.verdicts() == {"work": "same", "later": "new"}, result.err
    assert "base: suite later doesn't build there" in result.err


def test_a_suite_that_would_not_run_what_was_built_is_refused(project):
    commit(project, 1000)
    commit(project, 1500, suite=f"sh '{project.folder}/suite.sh'")
    result = project.call("gate")
    assert result.code == 2 and "so both versions would run the same file" in result.err


def test_a_program_of_the_system_is_run_and_left_alone(project):
    shell = project.folder.parent / "sh"
    shell.write_bytes(pathlib.Path("/bin/sh").read_bytes())
    shell.chmod(0o755)
    for nanoseconds in 1000, 1500:
        commit(project, nanoseconds, suite=f"{shell} suite.sh")
    result = project.call("gate", "--json")
    assert result.code == 1 and result.steady_findings() == ["W114", "N050"], "it judges the last commit only"
    assert not list(shell.parent.glob("sh.*"))


def submodule(project):
    """A sub-module that holds the times, in a project of two commits."""
    module = project.folder.parent / "module"
    module.mkdir()
    def git(folder, *arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", "-c", "protocol.file.allow=always", *arguments],
                       cwd=folder, check=True, capture_output=True)
    git(module, "init", "-q", "-b", "main")
    for nanoseconds in 1000, 1500:
        (module / "times.txt").write_text(f"work {nanoseconds}\n")
        git(module, "add", "-A")
        git(module, "commit", "-qm", str(nanoseconds))
        if nanoseconds == 1000:
            git(project.folder, "submodule", "add", str(module), "third/times")
        git(project.folder / "third/times", "pull", "-q")
        commit(project, None, "cp third/times/times.txt .")


def test_submodules_come_from_the_clones_that_are_here(project):
    submodule(project)
    assert told(backfill(project)) == [1000, 1500]
    subprocess.run(["git", "submodule", "deinit", "-f", "--all"], cwd=project.folder, check=True, capture_output=True)
    project.environment["SWARMPERF_CACHE"] += "-other"
    assert told(backfill(project, "--filter", "work")) == [1000, 1500], "git keeps the clone"


def test_a_submodule_that_is_not_here_is_named(project, tmp_path):
    submodule(project)
    clone = tmp_path / "clone"
    subprocess.run(["git", "clone", "-q", str(project.folder), str(clone)], check=True)
    result = project.call("gate", folder=clone)
    assert result.code == 6 and "submodule third/times is empty in the build" in result.err
    assert "git submodule update --init --recursive" in result.err


def test_a_full_disk_is_told_with_what_to_do(project, tmp_path):
    small = tmp_path / "small"
    small.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", str(small)], capture_output=True).returncode != 0:
        pytest.skip("needs the right to mount a small file system")
    try:
        project.environment["SWARMPERF_CACHE"] = str(small)
        commit(project, 1000, "head -c 1200000 /dev/zero > large", '"suite.sh", "large", ')
        result = project.call("gate")
        assert result.code == 7 and "free some space, or set SWARMPERF_CACHE" in result.err
    finally:
        subprocess.run(["umount", "--lazy", str(small)], check=True)
