"""Tests that a changed file only affects the benchmarks that read it, and that a changed Python file only affects those that run its changed
functions."""
import json
import subprocess
import sys

import pytest
from conftest import why_skipped
from test_unchanged import BENCH, NINJA, PARSE, SHORT_TRIALS, TOML, gate

pytestmark = pytest.mark.extended

READING = """#include <dirent.h>
#include <fstream>
static void BM_read(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(parse(400000) + std::ifstream("data.txt").get()); }
static void BM_list(benchmark::State& s) { for (auto _ : s) closedir(opendir("texts")), parse(400000); }
BENCHMARK(BM_read);
BENCHMARK(BM_list);
"""
WORDS = "def split(text):\n    return text.split()\n\n\ndef join(words):\n    return ' '.join(words)\n\n\ndef other():\n    return 1\n"
TESTS = """import words


def test_join(benchmark):
    benchmark(words.join, ["a", "b"])


def test_split(benchmark):
    benchmark(words.split, "a b")
"""


def measured_after(project, files):
    """Commits the files, and returns the benchmarks that the gate measures, with the reasons that it gives."""
    project.write(**files)
    project.commit("an edit")
    result, rows = gate(project)
    print(result.err, result.out)  # pytest shows this if the test fails.
    # If a benchmark's input is edited and the first comparison passes in time, a second one with equal inputs gives the result.
    reasons = [finding["text"] for finding in result.json["findings"] if finding["code"] in ("N050", "W134")]
    return {name.split("::")[-1] for name, row in rows.items() if why_skipped(row) != "unchanged code"}, reasons


def test_data_files_affect_the_benchmarks_that_open_or_list_them(project):
    (project.folder / "texts").mkdir()
    project.write(**{"build.ninja": NINJA, "bench.toml": TOML.replace('"data.txt"', '"*.txt", "texts"') + SHORT_TRIALS, "bench.cpp": BENCH + READING,
                     "parse.cpp": PARSE, "data.txt": "1", "notes.txt": "1", "texts/one": "1", ".gitignore": "bench\n*.o\n.ninja*\n"})
    project.commit("read and list")
    project.shares_machine = True
    assert measured_after(project, {"notes.txt": "2"}) == (set(), [])
    assert measured_after(project, {"texts/two": "2"})[0] == {"BM_list"}
    measured, reasons = measured_after(project, {"data.txt": "2", "notes.txt": "3", "parse.cpp": PARSE.replace("h * 31", "h * 33")})
    assert measured == {"BM_read", "BM_print"} and {"data.txt" in reason and "notes.txt" not in reason for reason in reasons} == {True}
    (project.folder / "data.txt").unlink()
    assert measured_after(project, {})[0] == {"BM_read"}


def test_python_benchmarks_are_measured_if_they_run_a_changed_function(project):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    project.write(**{"words.py": WORDS, "unused.py": "", "README.md": "", "test_words.py": TESTS, "bench.toml": f"""schema = 1
[[suite]]
name = "pytest"
kind = "pytest"
command = "{sys.executable} -m pytest test_words.py"
{SHORT_TRIALS}"""})
    project.commit("words")
    project.shares_machine = True
    words = WORDS.replace("return 1", "return 2")
    assert measured_after(project, {"words.py": words, "unused.py": "LIMIT = 1\n"}) == (set(), [])
    assert "no benchmark runs the changed function other (words.py)" in gate(project)[0].out
    words = '"""Words."""\n# A comment.\n' + words
    assert measured_after(project, {"words.py": words, "README.md": "More.\n"}) == (set(), [])
    words = words.replace("' '.join", "'-'.join")
    assert measured_after(project, {"words.py": words}) == ({"test_join"}, [])
    assert measured_after(project, {"words.py": "import re\n" + words})[0] == {"test_join", "test_split"}


PROBES = {"exists": "test -e new", "size": "test -s empty", "mode": "test -x tool", "link": "cat link", "listing": "ls folder",
          "failed_open": "cat absent/file", "child": "sh -c 'cat settings'", "nothing": ":"}


def test_a_benchmark_is_measured_for_any_way_of_touching_a_changed_file(project):
    toml = "schema = 1\n"
    for name, probe in PROBES.items():
        toml += f'[[suite]]\nname = "{name}"\nkind = "metric"\ncommand = "sh {name}.sh"\nbetter = "less"\nexact = true\n'
        project.write(**{f"{name}.sh": f"{probe}\necho METRIC one=1\n"})
    (project.folder / "folder").mkdir()
    (project.folder / "link").symlink_to("one")
    project.write(**{"bench.toml": toml, "empty": "", "tool": "", "one": "1", "two": "2", "folder/a": "", "settings": "1"})
    project.commit("probes")
    project.shares_machine = True
    (project.folder / "absent").mkdir()
    (project.folder / "tool").chmod(0o755)
    (project.folder / "link").unlink()
    (project.folder / "link").symlink_to("two")
    project.write(**{"new": "", "empty": "full", "folder/b": "", "absent/file": "", "settings": "2", "README.md": ""})
    project.commit("change each of them")
    result, rows = gate(project, rules=())
    assert {name for name, row in rows.items() if why_skipped(row) is None} == set(PROBES) - {"nothing"}
    users = {file["path"]: file["benchmarks"] for file in result.json["changed_files"]}
    assert users == {"new": ["exists"], "empty": ["size"], "tool": ["mode"], "link": ["link"], "folder/b": ["listing"],
                     "absent/file": ["failed_open"], "settings": ["child"], "README.md": []}
    assert "once, to see" not in gate(project, rules=())[0].err, "what the benchmarks touch is kept"


# This wrapper runs a command in a process that may not use ptrace, as in some containers.
REFUSING_CPP = """#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int, char** arguments) {
  sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, REFUSED, 0, 1),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  sock_fprog program = {4, rules};
  const auto filter = [&] { return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program); };
  // Root needn't give up new privileges, so sudo keeps working.
  if (filter() && (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || filter())) return 99;
  execv(arguments[1], arguments + 1);
}
"""


def wrapper_without(system_call, folder):
    """Builds a program that runs its arguments as a command whose system call fails, as in a container."""
    wrapper = folder / f"without_{system_call}"
    subprocess.run(["c++", "-x", "c++", "-", f"-DREFUSED=SYS_{system_call}", "-o", wrapper], input=REFUSING_CPP, text=True, check=True)
    return wrapper


def test_without_ptrace_everything_is_measured_and_python_gets_no_verdict(project, tmp_path):
    wrapper = wrapper_without("ptrace", tmp_path)

    def call(*arguments):
        return subprocess.run([wrapper, project.tool, *arguments], cwd=project.folder, env=project.environment | project.lock("run"),
                              capture_output=True, text=True)

    project.write(**{"bench.toml": 'schema = 1\n[[suite]]\nname = "one"\nkind = "metric"\ncommand = "python3 one.py"\nbetter = "less"\nexact = true\n',
                     "one.py": "print('METRIC one=1')\n"})
    project.commit("a number")
    project.write(README="")
    answer = json.loads(call("gate", "--base", "HEAD", "--json").stdout)
    assert answer["exit"] == 0 and why_skipped(answer["results"][0]) is None and "W115" in {finding["code"] for finding in answer["findings"]}
    project.write(**{"one.py": "print('METRIC one=1.0')\n"})
    refused = call("gate", "--base", "HEAD")
    assert refused.returncode == 3 and "ptrace" in refused.stderr and "one.py" in refused.stderr
    assert "W115" in call("doctor").stdout
