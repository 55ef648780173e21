"""Tests that all outputs agree on the result of a gate: exit code, terminal, comment, report, JSON, JUnit and log.

The times are synthetic, so no result depends on this machine."""

import json
import re
import shutil
import signal
import sqlite3
import time
import xml.etree.ElementTree
from html import unescape

import pytest
import scripted
from conftest import Result
from scripted import commit

SAME = {"agents/spawn": 1000, "core/dot": 500}
SLOWER = SAME | {"agents/spawn": 1200}
ACCEPTED = """[[acknowledged]]
benchmarks = "agents/*"
reason = "bounds checks"
owner = "ann"
limit = "+50%"
until = 2099-12-31
"""


def two_commits(base, head, **more):
    """Returns a setup function, which creates two commits and returns the gate's arguments."""
    def prepare(project):
        old = commit(project, base, **more)
        commit(project, head, "# newer\n")
        return ["--base", old]
    return prepare


def since_release(project):
    commit(project, SAME)
    project.git("tag", "v1.0")
    return [*two_commits(SLOWER, SLOWER | {"core/dot": 501})(project), "--release", "v1.0"]


def broken_self_check(project):
    """Makes the self-check miss the slowdown that it injects."""
    folder = project.folder.parent / "blind"
    shutil.copytree(project.tool.parent, folder)
    (folder / "swarmperf-control").unlink()
    (folder / "swarmperf-control").write_text(scripted.SUITE.replace("planted=${argument#*=}", "planted=0"))
    (folder / "swarmperf-control").chmod(0o755)
    project.tool = folder / "swarmperf"
    return two_commits(SAME, SLOWER)(project)


def broken_build(project):
    arguments = two_commits(SAME, SLOWER)(project)
    toml = project.folder / "bench.toml"
    toml.write_text(toml.read_text().replace('"true"', '"false"'))
    project.commit("does not build")
    return arguments


def added(project):
    return [*two_commits(SAME, SAME | {"core/fresh": 100})(project), "--filter", "core/fresh"]


# name: (setup function, exit code, result, headline, the word in the terminal, whether JUnit has a failure)
CASES = {
    "passed": (two_commits(SAME, SAME | {"core/dot": 501}), 0, "passed", "Gate passed: none of 2 benchmarks is slower", "PASS", 0),
    "failed": (two_commits(SAME, SLOWER), 1, "slower", "Gate failed: agents/spawn is 20 % slower", "FAIL", 1),
    "faster": (two_commits(SLOWER, SAME), 0, "passed", "Gate passed: agents/spawn is 17 % faster, 1 same", "PASS", 0),
    "accepted": (two_commits(SAME, SLOWER, acknowledged=ACCEPTED), 0, "accepted", "Gate passed: agents/spawn is 20 % slower, as accepted", "PASS", 0),
    "since release": (since_release, 1, "slower than release", "Gate failed: since the last release, agents/spawn is 20 % slower", "FAIL", 1),
    "no verdict": (two_commits({"a": 1000}, {"a": "1000 15,-15,15"}), 3, "unsure", "No verdict: the benchmark is unsure", "NO VERDICT", 1),
    "self-check": (broken_self_check, 3, "self-check failed", "No verdict: the self-check of this session failed", "NO VERDICT", 1),
    "crashed": (two_commits(SAME, SAME | {"core/dot": "wrong"}), 5, "not run",
                "Gate failed: core/dot did not run (head: wrong result)", "FAIL", 1),
    "crashed before": (two_commits(SAME | {"rival": "wrong"}, SAME | {"core/dot": 501, "rival": "wrong"}), 0, "passed",
                       "Gate passed: none of 2 benchmarks is slower; 1 more was not measured (rival: fails in both versions: wrong result)", "PASS", 0),
    "all crashed before": (two_commits({"a": "wrong"}, {"a": "wrong 0"}), 5, "not run",
                           "Gate failed: a did not run (fails in both versions: wrong result)", "FAIL", 1),
    "lost": (two_commits(SAME, {"core/dot": 500}), 4, "incomparable", "Gate failed: 1 of 2 benchmarks cannot be compared", "FAIL", 1),
    "not built": (broken_build, 6, "not built", "No verdict: a version did not build", "false", 1),
    "nothing to measure": (two_commits({"a": "skipped"}, {"a": "skipped 0"}), 3, "nothing measured", "No verdict: nothing was measured",
                           "NO VERDICT", 1),
    "only new": (added, 0, "only new", "Gate passed: the benchmark is new, so there is nothing to compare with", "PASS", 0),
}


def failures(junit):
    return sum(case.find("failure") is not None or case.find("error") is not None for case in xml.etree.ElementTree.parse(junit).iter("testcase"))


def report(project, *arguments):
    out = project.folder / "page.html"
    assert project.call("report", "--out", out, *arguments).code == 0
    return out.read_text()


def report_headline(project, session):
    """Returns the headline of the HTML report."""
    return unescape(re.sub("<[^>]*>", "", re.search(r"<h1>(.*?)</h1>", report(project, "--session", str(session)), re.S)[1]))


def last_session(project):
    return project.call("log", "--json").json["results"][-1]


@pytest.mark.parametrize("name", CASES)
def test_every_screen_gives_the_same_answer(project, tmp_path, name):
    prepare, code, result, headline, word, failed = CASES[name]
    arguments, comment, junit = prepare(project), tmp_path / "comment.md", tmp_path / "junit.xml"
    files = ["--markdown", comment, "--junit", junit]
    as_json = project.call("gate", *arguments, *files, "--json", "-q")
    assert (as_json.code, as_json.json["exit"], as_json.json["result"]) == (code, code, result), as_json.out + as_json.err
    assert as_json.json.get("headline", headline) == headline, "an error has a text of its own"
    terminal = project.call("gate", *arguments, "-q")
    assert terminal.code == code and word in terminal.out + terminal.err
    assert headline.partition(": ")[2] in terminal.out
    assert comment.read_text().splitlines()[1].startswith(f"### {headline}")
    # A slowdown may be intended, so both outputs show how to accept it.
    for screen in (terminal.out, comment.read_text()):
        assert ("swarmperf accept agents/spawn --limit " in screen) == (result in ("slower", "slower than release"))
    assert min(failures(junit), 1) == failed, junit.read_text()
    row = last_session(project)
    assert (row["kind"], row["result"], row["exit"]) == ("gate", result, code)
    assert report_headline(project, row["session"]) == headline


def test_an_interrupted_gate_is_reported_in_every_output(project, tmp_path):
    base = commit(project, SAME)
    scripted.write(project.folder, SAME, shell=True)
    suite = project.folder / "suite.sh"
    # The measurement is still running when the signal arrives. Trials are traced, and don't hang, because they precede the session.
    suite.write_text(suite.read_text().replace("exec ", "grep -q '^TracerPid:.0$' /proc/$$/status && sleep 100; exec "))
    project.commit("hangs")
    comment, junit = tmp_path / "comment.md", tmp_path / "junit.xml"
    process = project.start("gate", "--base", base, "--markdown", comment, "--junit", junit, "--json", "-q")
    for _ in range(3000):
        time.sleep(0.02)
        if project.db.exists():
            with sqlite3.connect(f"file:{project.db}?mode=ro", uri=True) as store:
                if store.execute("SELECT count(*) FROM sqlite_master WHERE name = 'session'").fetchone()[0] and \
                        store.execute("SELECT count(*) FROM session").fetchone()[0]:
                    break
    process.send_signal(signal.SIGINT)
    answer = Result(None, *process.communicate(timeout=60))
    assert (process.returncode, answer.json["exit"], answer.json["result"]) == (130, 130, "stopped"), answer.err
    headline = "No verdict: this session was stopped"
    assert comment.read_text().splitlines()[1].startswith(f"### {headline}") and failures(junit) == 1
    row = last_session(project)
    assert (row["state"], row["result"], row["exit"]) == ("partial", "stopped", 130)
    assert report_headline(project, row["session"]) == headline


def test_githubs_merge_commit_is_not_blamed(project):
    """The gate measures the merge commit, but the author has never seen it, so the outputs name the commits of the branch."""
    commit(project, SAME)
    project.git("switch", "-qc", "feature")
    commit(project, SLOWER)
    (project.folder / "README.md").write_text("slower\n")
    tip = project.commit("Describe it")
    project.git("switch", "-q", "main")
    (project.folder / "other.txt").write_text("meanwhile\n")
    main = project.commit("Meanwhile")
    project.git("checkout", "-q", "--detach")
    project.git("merge", "-q", "--no-ff", "-m", f"Merge {tip} into {main}", tip)
    project.environment["GITHUB_HEAD_REF"] = "feature"
    gate = project.call("gate", "--base", "main", "--head", "HEAD", "-q")
    assert gate.code == 1 and ", 2 commits\n" in gate.out, gate.out + gate.err
    page = unescape(re.sub("<[^>]*>", "", report(project).split("<script")[0]))
    assert f"feature: 2 commits against main ({main[:7]})" in page and "Merge " not in page


@pytest.mark.parametrize("seed", range(1, 3))
def test_the_terminal_and_the_page_show_the_same_values(project, seed):
    base = commit(project, {f"b{i}": 1000 + 37 * i for i in range(4)})
    commit(project, {f"b{i}": (1000 + 37 * i) * factor for i, factor in enumerate((1.3, 1.12, 0.8, 1.01))})
    project.environment["LC_ALL"] = "C.UTF-8"
    terminal = project.call("gate", "--base", base, "--seed", str(seed), "-q").out
    facts = json.loads(report(project).partition('id="facts"')[2].partition(">")[2].partition("</script>")[0].replace("\u00a0", " ").replace("−", "-"))
    assert len(facts["results"]) == 4
    for row in facts["results"]:
        assert re.search(rf" {row['name']} .* {row['before']} +{row['after']} +{re.escape(row['change'])} ", terminal), (row, terminal)
