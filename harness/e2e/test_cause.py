"""Tests that a slowdown is reported with the function, line and commit that caused it. Each change makes a benchmark many times slower."""
import json
import pathlib
import signal
import subprocess
import sys
import time
from typing import Any

import pytest
from conftest import ONE_PAIR, ROOT, TOOL, WORK_H, Result
from test_init_languages import needs
from test_unread import wrapper_without

QUICK = "--tolerance", "50%", "--cores", "1"
PLANTED = "  for (volatile int i = 0; i < 20000; i = i + 1) {}"
SPLIT_H = WORK_H.replace("first(int n) { ", "first(int n) {\n  ")
SLOW_H = SPLIT_H.replace("first(int n) {\n", f"first(int n) {{\n{PLANTED}\n")


def cause_of(result: Any) -> Any:
    assert result.code == 1, result.out + result.err
    cause = result.json["results"][0]["cause"]
    if cause["reason"] == "no permission":
        pytest.skip(cause["detail"])
    return cause


def refuse(project: Any, *system_calls: str) -> None:
    """Makes the system calls fail in all later commands of the project."""
    wrappers = " ".join(f"'{wrapper_without(call, project.folder.parent)}'" for call in system_calls)
    script = project.folder.parent / "refusing"
    script.write_text(f"#!/bin/sh\nexec {wrappers} '{project.tool}' \"$@\"\n")
    script.chmod(0o755)
    project.tool = script


@pytest.fixture(params=["perf", "ptrace"])
def sampled(project: Any, request: Any) -> Any:
    """A project for each of the two samplers of native code."""
    if request.param == "ptrace":
        refuse(project, "perf_event_open")
    return project


def commit_branch(project: Any, files: dict[str, str]) -> tuple[str, str]:
    """Commits the files between two commits that edit a note. Returns the base commit, and the commit that changed the files."""
    base = project.git("rev-parse", "HEAD")
    project.write(NOTES="one")
    project.commit("Add a note")
    project.write(**files)
    culprit = project.commit("Count <more>")
    project.write(NOTES="two")
    project.commit("Edit the note")
    return base, culprit


def test_an_inlined_line_is_named_everywhere(project: Any, tmp_path: pathlib.Path) -> None:
    project.write(work_dot_h=SPLIT_H)
    project.commit("Split a line")
    base, culprit = commit_branch(project, {"work.h": SLOW_H})
    files = {name: tmp_path / name for name in ("markdown", "annotations", "sarif")}
    arguments = "gate", "--base", base, "--filter", "first", *QUICK
    cause = cause_of(project.call(*arguments, "--json", *(f"--{name}={path}" for name, path in files.items())))
    assert (cause["function"], cause["file"], cause["line"], cause["text"]) == ("first", "work.h", 4, PLANTED.strip())
    assert cause["commit"] == {"id": culprit, "subject": "Count <more>", "position": 2, "commits": 3, "bisected": False}
    assert "of the extra time is in **<code>first</code>**" in files["markdown"].read_text().split("<details>")[0]
    assert "::error file=work.h,line=4," in files["annotations"].read_text()
    place = json.loads(files["sarif"].read_text())["runs"][0]["results"][0]["locations"][0]["physicalLocation"]
    assert (place["artifactLocation"]["uri"], place["region"]["startLine"]) == ("work.h", 4)
    assert project.call("report", "--out", str(tmp_path / "page.html")).code == 0
    shown = json.loads((tmp_path / "page.html").read_text().partition('id="facts"')[2].partition(">")[2].partition("</script>")[0])
    lines, calls = (shown["results"][0]["cause"][key] for key in ("lines", "calls"))
    assert [number for number, _, _ in lines] == [1, 2, 3, 4, 5, 6] and lines[3] == [4, PLANTED, True]
    assert '"name": "first"' in json.dumps(calls) and '"name": "work.h:4"' in json.dumps(calls)
    assert [title for title, _ in shown["steps"]] == ["If intended"]

    out = project.call(*arguments).out
    assert f' of the extra time is in first, work.h:4\n        {PLANTED.strip()}\n    the line came with {culprit[:10]} "Count <more>" (commit 2 of 3' in out
    assert "swarmperf bisect" not in out and "swarmperf profile" not in out
    without = project.call(*arguments, "--no-cause")
    assert without.code == 1 and "extra time" not in without.out and "swarmperf bisect" in without.out


THREADS_CPP = """#include <thread>
void count() {
  for (volatile int i = 0; i < 10000000; i = i + 1) {}
}
int main() { std::thread(count).join(); }
"""


@pytest.mark.extended
def test_without_perf_event_open_a_thread_of_a_static_child_is_sampled(project: Any) -> None:
    refuse(project, "perf_event_open")
    files = {"count.cpp": THREADS_CPP, "bench.toml": 'schema = 1\n[build]\ncommands = ["c++ -g1 -static -pthread count.cpp -o count"]\n'
                                                     '[[suite]]\nname = "count"\nkind = "command"\ncommand = "sh -c \'./count; true\'"\n'}
    slow = "  for (volatile int j = 0; j < 80000000; j = j + 1) {}\n"
    cause = gate_project(project, files, "count.cpp", "count() {\n", "count() {\n" + slow)
    assert (cause["function"], cause["file"], cause["line"]) == ("count", "count.cpp", 3), cause


def test_doctor_only_complains_if_both_samplers_are_refused(project: Any) -> None:
    def check() -> Any:
        return next(row for row in project.call("doctor", "--json").json["results"] if row["subject"] == "profiles")

    tool = project.tool
    refuse(project, "perf_event_open")
    assert check()["fine"]
    project.tool = tool
    refuse(project, "perf_event_open", "ptrace")
    assert check()["code"] == "N034" and "ptrace isn't allowed, and perf_event_open: " in check()["text"]


def test_executables_without_debug_information_get_the_function_from_their_symbols(project: Any) -> None:
    for name, rounds, flags in ("old", "10000000", "-g1"), ("new", "90000000", "-g0"):
        subprocess.run(["c++", "-x", "c++", "-", flags, "-pthread", "-o", project.folder / name], input=THREADS_CPP.replace("10000000", rounds), text=True,
                       check=True)
    result = project.call("ab", "--kind", "command", "./old", "./new", *QUICK, "--json")
    cause = result.json["results"][0]["cause"]
    assert (cause["function"], cause["file"], cause["line"]) == ("count", "new", None), cause


@pytest.mark.measures
def test_the_sample_of_scripts_try_shows_function_line_and_commit() -> None:
    shown = subprocess.run([ROOT / "packaging/samples/show_gate.sh", TOOL], capture_output=True, text=True)
    assert shown.returncode == 0, shown.stdout + shown.stderr
    for part in "is in hash_word, words.cpp:8", "std::tolower(letter)", '"Ignore case"':
        assert part in shown.stdout, shown.stdout


def commit_more_rounds(project: Any, before_build: str = "true") -> tuple[str, str]:
    """Commits a branch that only changes a constant, so that it takes a bisection to find the commit."""
    rounds = "constexpr int rounds = 1;\n" + WORK_H.replace("i < n;", "i < n * rounds;").replace("inline std::uint64_t first", "\ninline std::uint64_t first")
    settings = (project.folder / "bench.toml").read_text().replace("commands = [", f"commands = [{json.dumps(before_build)}, ")
    project.write(work_dot_h=rounds, bench_dot_toml=settings)
    project.commit("Add rounds")
    return commit_branch(project, {"work.h": rounds.replace("rounds = 1", "rounds = 9")})


@pytest.mark.extended
def test_the_only_commit_that_edits_code_needs_no_bisection(project: Any) -> None:
    base, culprit = commit_more_rounds(project)
    project.git("reset", "--hard", base)
    project.write(README="one")
    project.commit("Add a README")
    project.git("checkout", culprit, "work.h")
    culprit = project.commit("Add more rounds")
    cause = cause_of(project.call("gate", "--base", base, "--filter", "first", *QUICK, "--json"))
    assert cause["commit"] == {"id": culprit, "subject": "Add more rounds", "position": 2, "commits": 2, "bisected": False}


def commit_with_endless_builds(project: Any, marker: pathlib.Path) -> str:
    """Returns the base of a branch whose inner commits create the marker, and then build for an hour."""
    return commit_more_rounds(project, f"if grep -qs one NOTES; then touch '{marker}'; sleep 3600; fi")[0]


def test_an_interrupt_during_the_search_keeps_the_verdict(project: Any, tmp_path: pathlib.Path) -> None:
    marker, comment = tmp_path / "building", tmp_path / "comment.md"
    base = commit_with_endless_builds(project, marker)
    process = project.start("gate", "--base", base, "--filter", "first", *QUICK, "--budget", "30m", "--json", "--markdown", comment,
                            *(f"--{name}={tmp_path / name}" for name in ("annotations", "junit", "sarif")))
    while not marker.exists() and process.poll() is None:
        time.sleep(0.02)
    process.send_signal(signal.SIGINT)
    result = Result(None, *process.communicate(timeout=300))
    assert (process.returncode, result.json["exits"], result.json["result"]) == (130, [130, 1], "slower"), result.out + result.err
    assert result.verdicts() == {"first": "slower"} and "the search for the cause was interrupted" in result.err
    assert result.json["headline"] in comment.read_text()


@pytest.mark.weekly  # It waits for the limit. process/starting/interrupt_scopes.test.cpp covers how the build is ended.
def test_a_bisection_ends_at_the_time_limit(project: Any, tmp_path: pathlib.Path) -> None:
    base = commit_with_endless_builds(project, tmp_path / "building")
    result = project.call("gate", "--base", base, "--filter", "first", *QUICK, "--budget", "90s")
    assert result.code == 1 and "swarmperf bisect" in result.out and (tmp_path / "building").exists(), result.out + result.err


@pytest.mark.extended
def test_a_commit_without_a_slow_line_is_bisected_within_the_time_limit(project: Any) -> None:
    base, culprit = commit_more_rounds(project)
    cause = cause_of(project.call("gate", "--base", base, "--filter", "first", *QUICK, "--budget", "5m", "--json"))
    assert cause["line"] is None and cause["function"] in ("first", "mix")
    assert (cause["commit"]["id"], cause["commit"]["bisected"]) == (culprit, True)
    assert [session["kind"] for session in project.call("log", "--json").json["results"]] == ["gate"]


@pytest.mark.parametrize("flags, reason", [("-Wl,--strip-debug", "no debug information"), ("-s", "stripped")])
def test_a_note_explains_why_no_cause_is_named(project: Any, flags: str, reason: str) -> None:
    project.write(bench_dot_toml=(project.folder / "bench.toml").read_text().replace("c++ bench.o", f"c++ {flags} bench.o"), work_dot_h=SPLIT_H)
    project.commit("Strip it")
    project.write(work_dot_h=SLOW_H)
    result = project.call("gate", "--base", "HEAD", "--filter", "first", *QUICK)
    (line,) = [line for line in result.out.splitlines() if line.startswith("N07")]
    assert result.code == 1 and line.startswith("N072  first: no cause is named, because the suite ") and reason in line


@pytest.mark.extended
def test_debug_information_does_not_make_a_moved_line_a_change(project: Any) -> None:
    project.write(work_dot_h="// A comment moves all lines.\n" + WORK_H)
    result = project.call("gate", "--base", "HEAD", "--json")
    assert [row["unmeasured"] for row in result.json["results"]] == ["unchanged code"] * 2, result.err


@pytest.mark.extended
def test_debug_information_counts_if_a_benchmark_reads_the_file(project: Any) -> None:
    commands = {"runs": "sh -c ./tool", "loads": "env LD_PRELOAD=./tool.so true", "reads": "cksum tool", "both": "sh -c './tool; cksum tool'"}
    suites = "".join(f'[[suite]]\nname = "{name}"\nkind = "command"\ncommand = "{command}"\n' for name, command in commands.items())
    source = "int main(void) { return 0; }\n"
    project.write(tool_dot_c=source, bench_dot_toml='schema = 1\n[build]\ncommands = ["cc -g tool.c -o tool", "cc -g -shared tool.c -o tool.so"]\n' + suites)
    project.commit("Add a tool")
    project.write(tool_dot_c="// A comment moves all lines.\n" + source)
    result = project.call("gate", "--base", "HEAD", "--json", *ONE_PAIR, "--layout", "as-built")
    assert {row["benchmark"] for row in result.json["results"] if row["unmeasured"] == "unchanged code"} == {"runs", "loads"}, result.out + result.err
    assert len(result.json["results"]) == len(commands)


def gate_project(project: Any, files: dict[str, str], file: str, old: str, new: str) -> Any:
    project.git("rm", "-q", "bench.cpp", "work.h")
    project.write(**files)
    project.commit("Start again")
    project.write(**{file: files[file].replace(old, new)})
    return cause_of(project.call("gate", "--base", "HEAD", *QUICK, "--json"))


GO = {"go.mod": "module example.org/somebody/table\n\ngo 1.21\n",
      "bench.toml": 'schema = 1\n[build]\ncommands = ["go test -c -o quick"]\n[[suite]]\nname = "go"\nkind = "go"\ncommand = "./quick"\n',
      "t.go": "package table\n\nfunc Total() (s int) {\n\tfor r := 0; r < 1000; r++ {\n\t\ts += s>>3 ^ r\n\t}\n\treturn\n}\n",
      "t_test.go": 'package table\n\nimport "testing"\n\nvar sink int\n\n'
                   "func BenchmarkTotal(b *testing.B) {\n\tfor i := 0; i < b.N; i++ {\n\t\tsink += Total()\n\t}\n}\n"}


@pytest.mark.weekly
@needs("go")
def test_go_blames_the_loop_header_if_a_loop_gets_longer(sampled: Any) -> None:
    cause = gate_project(sampled, GO, "t.go", "1000", "9000")
    assert (cause["function"], cause["file"], cause["line"]) == ("table.Total", "t.go", 4)


@needs("go")
@pytest.mark.extended
@pytest.mark.parametrize("sampled", ["perf", pytest.param("ptrace", marks=pytest.mark.weekly)], indirect=True)
def test_go_test_gets_a_cause_although_it_deletes_its_program(sampled: Any) -> None:
    toml = 'schema = 1\n[[suite]]\nname = "go"\nkind = "go"\ncommand = "go test ."\nlong_run = "0.1s"\n'
    assert gate_project(sampled, GO | {"bench.toml": toml}, "t.go", "1000", "9000")["function"] == "table.Total"


@pytest.mark.weekly
@needs("go")
def test_a_longer_sleep_is_reported_as_waiting(sampled: Any) -> None:
    waiting = {"wait.go": 'package table\n\nimport "time"\n\nconst pause = 0\n\nfunc Wait() { time.Sleep(pause * time.Millisecond) }\n',
               "t.go": GO["t.go"].replace("1000", "500000"), "t_test.go": GO["t_test.go"].replace("sink += Total()", "sink += Total()\n\t\tWait()")}
    assert gate_project(sampled, GO | waiting, "wait.go", "pause = 0", "pause = 5")["reason"] == "waiting"


@pytest.mark.weekly
def test_python_names_the_line_that_calls_a_library(project: Any) -> None:
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    files = {"bench.toml": f'schema = 1\n[[suite]]\nname = "python"\nkind = "pytest"\ncommand = "{sys.executable} -m pytest"\n',
             "words.py": "import json\n\n\ndef count(text):\n    words = text.split()\n    return len(words)\n",
             "test_words.py": "from words import count\n\n\ndef test_count(benchmark):\n    benchmark(count, 'a b ' * 100)\n"}
    cause = gate_project(project, files, "words.py", "    return", "    json.dumps(words, indent=1)\n    return")
    assert (cause["function"], cause["file"], cause["line"]) == ("count", "words.py", 6)
