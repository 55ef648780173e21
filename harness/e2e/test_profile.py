"""profile: where the time goes and what a change did to it, on real executables whose slow function is known."""

import sqlite3
import subprocess
import sys

import pytest
import scripted

from conftest import ONE_PAIR, ROOT, Project, made_in
from json_page import holds

# What is profiled must be a function of its own.
WORK_H = """#include <cstdint>
inline std::uint64_t mix(std::uint64_t x) {{ x ^= x >> 33; x *= 0xff51afd7ed558ccdULL; return x ^ (x >> 29); }}
namespace work {{
[[gnu::noipa]] std::uint64_t steady(int n) {{ std::uint64_t h = 1; for (int i = 0; i < n; ++i) h = mix(h + i); return h; }}
[[gnu::noipa]] std::uint64_t changing(int n) {{ std::uint64_t h = 2; for (int i = 0; i < {factor} * n; ++i) h = mix(h ^ i); return h; }}
}}
inline std::uint64_t first(int n) {{ return work::steady(n) ^ work::changing(n); }}
inline std::uint64_t second(int n) {{ return work::steady(n); }}
"""


@pytest.fixture(scope="module")
def both(tmp_path_factory):
    """A project whose head does twice as much in work::changing as its base."""
    project = made_in(tmp_path_factory.mktemp("profiled"))
    project.write(work_dot_h=WORK_H.format(factor=1))
    project.commit("base")
    project.write(work_dot_h=WORK_H.format(factor=2))
    project.commit("head")
    return project


@pytest.fixture(scope="module")
def built(both):
    """The suite of head, as the tool builds it."""
    result = both.call("profile", "second", "--base", "HEAD~1", "-q", "--processes", "1")
    assert result.code == 0, result.err
    return next((both.folder.parent / "cache").rglob("the suite"))


def rows(result):
    return {row["function"]: row for row in result.json["results"]}


def test_the_function_that_a_change_made_slower_comes_first(both):
    result = both.call("profile", "first", "--base", "HEAD~1", "--json", "-q", "--processes", "6")
    assert result.code == 0, result.err
    found = rows(result)
    holds("profile", result.out, "gate")
    assert result.json["results"][0]["function"] == "work::changing"
    slower, steady = found["work::changing"], found["work::steady"]
    assert slower["lo"] > 0.5 * slower["base"] and slower["change"] < 1.5 * slower["base"]
    assert abs(steady["change"]) < 0.25 * steady["base"]
    assert result.json["all"]["change"] == pytest.approx(sum(row["change"] for row in found.values()), rel=0.1)
    assert [f["code"] for f in result.json["findings"] if f["code"] != "N020"] == ["W140"], "a stranger does not say when it measured"
    with sqlite3.connect(both.db) as db:
        chains = {metric for metric, in db.execute("SELECT DISTINCT metric FROM launch_sample WHERE session = ? AND metric LIKE 'calls %'",
                                                   [result.json["session"]["id"]])}
    assert any(chain.endswith(";work::changing") for chain in chains), chains


def test_one_build_is_told_by_shares_and_kept_by_itself(both, built):
    result = both.call("profile", "second", "--suite", f"'{built}'", "--json", "-q", "--processes", "2")
    assert result.code == 0, result.err
    holds("profile", result.out, "gate")
    assert rows(result)["work::steady"]["share"] > 0.7
    assert "work::changing" not in rows(result)
    session = result.json["session"]["id"]
    with sqlite3.connect(both.db) as db:
        assert db.execute("SELECT kind, state FROM session WHERE id = ?", [session]).fetchone() == ("profile", "done")
        stored = db.execute("SELECT count(*) FROM own_time WHERE session = ? AND function = 'work::steady'", [session])
        assert stored.fetchone() == (2,)
        modes = db.execute("SELECT DISTINCT mode FROM launch_sample WHERE session = ?", [session]).fetchall()
        assert modes == [("profile",)], "no launch that was watched is in a series of times"


def test_few_launches_have_no_interval(both, built):
    result = both.call("profile", "second", "--suite", f"'{built}'", "-q", "--budget", "1ms")
    assert result.code == 0 and "too few processes" in result.out and ": 1 process, " in result.out


def test_versions_whose_threads_need_several_cores_run_one_after_the_other(both):
    suite = f"'{ROOT / 'build/release/suite'}'"
    result = both.call("profile", "scalability/letters", "--base-suite", suite, "--head-suite", suite, "--processes", "1", "--json", "-q")
    assert result.code == 0, result.err
    assert result.json["results"]


@pytest.mark.parametrize("arguments, code, words", [
    ([], 2, "no benchmark was given"),
    (["frist", "--base", "HEAD"], 2, "did you mean 'first'"),
    (["first", "--suite", "x", "--base", "HEAD"], 2, "--suite profiles one build"),
    (["first", "--suite", "./absent"], 5, "absent"),
    (["first", "--processes", "0"], 2, "--processes"),
    (["first", "--budget", "90"], 2, "--budget"),
])
def test_mistakes_are_named(both, arguments, code, words):
    result = both.call("profile", *arguments)
    assert result.code == code and words in result.err, result.err


def test_a_browser_is_refused_by_name(both):
    result = both.call("profile", "core/gemm/f32/n=64", "--platforms", "chromium/simd")
    assert result.code == 2 and "cannot look into a browser" in result.err


def test_a_benchmark_that_only_one_version_has_is_not_compared(project):
    for times in {"work": 1000}, {"work": 1000, "more": 1000}, {"more": 1000}:
        scripted.commit(project, times)
    result = project.call("profile", "more", "--base", "HEAD~2", "--head", "HEAD~1")
    assert result.code == 4 and "only the new version has more" in result.err and "--head-files" in result.err
    result = project.call("profile", "work", "--base", "HEAD~1", "--head", "HEAD")
    assert result.code == 4 and "only the old version has work" in result.err


LIBRARY_C = """#include <string.h>
static char from[1 << 20], to[1 << 20];
int main(int count, char** arguments) {
  int sum = 0;
  for (int i = 0; i < 2000 * count; ++i) { from[i] = 1; memcpy(to, from, sizeof to); sum += to[i / 2] + !arguments; }
  return sum < 0;
}
"""


@pytest.mark.extended
def test_a_stripped_library_is_told_by_what_was_called_of_it(tmp_path, quick_tool):
    project = Project(tmp_path, quick_tool)
    project.write(copy_dot_c=LIBRARY_C)
    subprocess.run(["cc", "-O1", "-fno-builtin", "copy.c", "-o", "copies"], cwd=tmp_path, check=True)
    result = project.call("profile", "cop", "--suite", "./copies", "--kind", "command", "--processes", "1", "--json", "-q")
    assert result.code == 0, result.err
    assert result.json["benchmark"] == "./copies", "a part of the name is enough"
    assert result.json["results"][0]["function"] == "memcpy"


@pytest.mark.extended
def test_a_python_program_gets_its_own_line_with_the_time_of_the_library(tmp_path, quick_tool):
    project = Project(tmp_path, quick_tool)
    project.shares_machine = True
    project.write(work_dot_py="import copy\n\n\ndef clone(rows):\n    return copy.deepcopy(rows)\n\n\nclone([[i] for i in range(100000)])\n")
    result = project.call("profile", "work", "--suite", f"{sys.executable} work.py", "--kind", "command", "--processes", "1", "--json", "-q")
    assert result.code == 0, result.err
    first = result.json["lines"][0]
    assert (first["function"], first["line"]) == ("clone", "work.py:5") and "clone, work.py:5" in result.json["answer"]
    assert "deepcopy (copy.py)" in rows(result)


@pytest.mark.extended
def test_a_profile_of_one_suite_uses_the_builds_of_a_gate(project):
    log = project.folder.parent / "builds"
    suites = "".join(f'[[suite]]\nname = "{name}"\nkind = "command"\ncommand = "cksum size"\nbuild = ["echo {name} >> \'{log}\'"]\n' for name in ("one", "two"))
    for size in "12":
        project.write(bench_dot_toml="schema = 1\n" + suites, size=size)
        project.commit(f"Size {size}")
    project.call("gate", "--base", "HEAD~1", *ONE_PAIR, "--no-cause")
    built = log.read_text()
    assert built.count("one") >= 2
    project.call("profile", "one", "--base", "HEAD~1", "--processes", "1")
    project.call("profile", "one", "--processes", "1")
    assert log.read_text() == built
