"""Tests the commands around the gate as people type them: without building first, and with the syntax of a shell."""
import os
import re
import shutil
import subprocess

import scripted
from conftest import TOOL
from test_trials import commit, gate, toml

PROGRAM = """#define LOOP unsigned long h = 1; for (long i = 0; i < 20000000; i++) h = (h ^ (h >> 7)) * 31 + i; return h == 42;
__attribute__((noipa)) int by_list(void) { LOOP }
__attribute__((noipa)) int by_tree(void) { LOOP }
int main(void) { return by_list(); }
"""
BUILD = "cc -O2 -g -o shop shop.c"


def test_run_warns_about_an_old_build_and_profile_builds(theirs, tmp_path):
    theirs.shares_machine = True
    commit(theirs, {"shop.c": PROGRAM, ".gitignore": "shop\n", "bench.toml": toml("./shop < shop.c", "command", BUILD)})
    subprocess.run(BUILD, shell=True, cwd=theirs.folder, check=True)
    os.utime(theirs.folder / "shop", (1, 1))
    theirs.write(shop_dot_c=PROGRAM.replace("return by_list", "return by_tree"))
    ran = theirs.call("run", "--processes", "1", "--json")
    assert "W112" in ran.steady_findings()
    result = theirs.call("profile", ran.json["results"][0]["benchmark"], "--processes", "1", "--json", "--folded", str(tmp_path / "stacks"))
    assert (result.json["results"][0]["function"], result.json["results"][0]["line"]) == ("by_tree", "shop.c:3"), result.out
    assert re.search(r"by_tree \d+\n", (tmp_path / "stacks").read_text())
    theirs.call("report", "--session", "2", "--out", str(tmp_path / "page.html"))
    assert re.search("<h1>Profile of .*by_tree", (tmp_path / "page.html").read_text(), flags=re.DOTALL)


def test_a_suite_reads_the_file_that_it_redirects(theirs):
    commit(theirs, {"input": "METRIC cost=100\n", "bench.toml": toml("LC_ALL=C tr a a < input")})
    commit(theirs, {"input": "METRIC cost=900\n"})
    assert gate(theirs).code == 1


def test_ab_takes_two_commands_without_a_kind(project):
    project.shares_machine = True
    project.call("ab", "echo 1 | cat > old", "X=2 printenv X > new", "--budget", "1s", "--no-cause")
    assert [(project.folder / name).read_text() for name in ("old", "new")] == ["1\n", "2\n"]


def test_ab_takes_a_range_writes_markdown_and_admits_a_missed_precision(project, tmp_path):
    scripted.row(project, [1000, 1500, 1000])
    result = project.call("ab", "HEAD~2..HEAD~1", "--json", "--markdown", str(tmp_path / "ab.md"), "--precision", "0.001%")
    assert result.verdicts() == {"work": "slower"} and "W174" in result.steady_findings()
    assert "work" in (tmp_path / "ab.md").read_text()


def test_a_pair_of_tests_needs_neither_their_file_nor_their_parameters(project):
    scripted.commit(project, {f"a.py::{name}[{size}]": time for name, time in {"old": 1500, "new": 1000}.items() for size in (1, 2)})
    assert project.call("ab", "--pair", "old,new", "--json").verdicts() == {"old -> new[1]": "faster", "old -> new[2]": "faster"}


def test_bisect_takes_a_new_benchmark_and_counts_a_timeout_as_bad(theirs):
    commits = []
    for number, work in enumerate(["true", "true", "sleep 100", "sleep 100"]):
        commit(theirs, {"work.sh": f"{work} # {number}", "bench.toml": toml("sh cost.sh", "command")})
        commits.append(theirs.git("rev-parse", "HEAD"))
    theirs.shares_machine = True
    theirs.write(cost_dot_sh=". ./work.sh")
    name = theirs.call("list", "--json").json["results"][0]["benchmark"]
    result = theirs.call("bisect", name, commits[0], "--head-files", "cost.sh", "--timeout", "2s", "--json")
    assert result.code == 0 and result.json["found"]["commit"] == commits[2], result.out + result.err


def test_an_incomplete_installation_is_named_first(project):
    scripted.commit(project, {"work": 1000})
    del project.environment["SWARMPERF_PARTIAL_INSTALL"]
    assert re.match(r"warning: this installation is incomplete.*swarmperf-clock\.so", project.call("run").err)


def test_swarmperf_may_be_installed_inside_the_checkout(project):
    project.write(_dot_gitignore="the suite\ntool/\n")
    project.commit("Ignore the tool")
    project.tool = shutil.copytree(project.tool.parent, project.folder / "tool", symlinks=True) / "swarmperf"
    shutil.copy(TOOL.parent / "swarmperf-clock.so", project.tool.parent)
    project.shares_machine = True
    result = project.call("backfill", "HEAD", "--processes", "1")
    assert result.code == 0, result.err


def test_commands_that_exit_with_one_can_be_compared(project):
    refused = project.call("ab", "grep -c x /dev/null", "grep -c y /dev/null")
    assert refused.code == 5 and "|| true" in refused.out, refused.out + refused.err
    compared = project.call("ab", "grep -c x /dev/null || true", "grep -c y /dev/null || true", "--json", "--budget", "1s")
    assert compared.json["results"][0]["verdict"] != "failed"
