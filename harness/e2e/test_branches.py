"""Tests that a history follows git: branches, reverts, benchmarks that come and go, configurations, and the job that keeps it."""
import json
import re
import sqlite3
import subprocess

import pytest
import scripted
from conftest import ROOT, TOOL
from scripted import state
from test_anchors import add, comparisons, days

pytestmark = pytest.mark.extended


def regressions(project, *more):
    return [(r["state"], r["commit_after"]) for r in project.call("regressions", "--json", *more).json["results"]]


def test_a_fix_on_one_branch_leaves_the_other_slow(project):
    _, culprit = days(project, [1000, 1200])
    project.git("switch", "-qc", "release")
    days(project, [1000])
    assert regressions(project) == []
    project.git("switch", "-q", "main")
    assert "still is" in project.call("trend").out
    assert regressions(project) == [("open", culprit)] and regressions(project, "--branch", "release") == []
    assert project.call("trend", "--branch", "nowhere").code == 2
    page = project.folder.parent / "report.html"
    assert project.call("report", "--out", str(page)).code == 0
    facts = json.loads(re.search(r'id="facts"[^>]*>(.*?)</script>', page.read_text(), re.DOTALL)[1])
    assert facts["slower"] and [(other["name"], other["page"].get("slower") or []) for other in facts["branches"]] == [("release", [])]


def test_a_later_slowdown_is_another_regression(project):
    *_, culprit = days(project, [1000, 1200, 1000, 1300])
    assert regressions(project) == [("open", culprit)]


def test_a_regression_ends_with_its_benchmark_and_returns_with_it(project):
    def day(times):
        commit = scripted.commit(project, times)
        add(project)
        assert project.call("trend").code == 0
        return commit
    day({"work": 1000, "other": 1000})
    culprit = day({"work": 1000, "other": 1200})
    day({"work": 1000})
    assert regressions(project) == []
    back = day({"work": 1000, "other": 2400})
    assert regressions(project) == [("reopened", culprit), ("open", back)]


def test_a_point_that_ran_out_of_time_is_completed(project):
    days(project, [1000, 1020])
    with sqlite3.connect(project.db) as store:
        store.execute("UPDATE verdict SET verdict = 'unsure', change = NULL, unmeasured = 'no time'")
    add(project)
    add(project)
    with sqlite3.connect(project.db) as store:
        ((change,),) = store.execute("SELECT change FROM verdict WHERE change IS NOT NULL").fetchall()
    assert len(comparisons(project)) == 2 and change == pytest.approx(0.02, abs=0.005)


def test_each_configuration_has_its_own_line(project):
    first = state(project, "fast", 1000)
    state(project, "as fast", 1001)
    state(project, "slow", 1200)
    project.environment["CFLAGS"] = "-DPORTABLE"
    for more in [], ["--configuration", "native"]:
        assert project.call("backfill", f"{first}..HEAD", "--processes", "1", "--json", *more).json["known"] == 0
    assert {r["configuration"] for r in project.call("regressions", "--json").json["results"]} == {"CFLAGS=-DPORTABLE", "native"}


@pytest.mark.parametrize("pushes", [6, pytest.param(30, marks=pytest.mark.weekly)])
def test_the_job_keeps_every_point_in_git(project, tmp_path, pushes):
    """Each run has a fresh clone, and neither a cache nor a database."""
    jobs = pytest.importorskip("yaml").safe_load((ROOT / "ci/history.yml").read_text())["jobs"]
    scripts = {step["name"].split()[0]: step["run"] for job in ("history", "save") for step in jobs[job]["steps"] if "name" in step}
    origin, runs = tmp_path / "origin.git", []
    project.git("init", "-q", "--bare", "-b", "main", str(origin))

    def begin():
        folder = tmp_path / f"run {len(runs)}"
        runs.append(folder)
        project.git("clone", "-q", f"file://{origin}", str(folder / "clone"))
        return folder

    def run(folder, *steps):
        variables = {"PATH": f"{project.tool.parent}:{TOOL.parent}:{project.environment['PATH']}", "SWARMPERF_DB": str(folder / "swarmperf.db"),
                     "SWARMPERF_CACHE": str(folder / "cache"), "SWARMPERF_LOCK": str(folder / "lock"), "RUNNER_TEMP": str(folder),
                     "GITHUB_STEP_SUMMARY": str(folder / "summary"), "GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "a/b",
                     "ADDRESS": f"file://{origin}", "COMMIT": "a commit", "TOKEN": "none", "CARRIED_OVER": ""}
        for step in steps:
            proc = subprocess.run(["bash", "-eo", "pipefail", "-c", scripts[step]], cwd=folder / "clone", env=project.environment | variables,
                                  capture_output=True, text=True)
            assert proc.returncode == 0, proc.stdout + proc.stderr

    commits = []
    for push in range(pushes):
        commits.append(state(project, f"push {push}", 1000 + push % 2 + (200 if push >= 4 else 0)))
        project.git("push", "-q", str(origin), "main")
        at_once = [begin() for _ in range(2 if push == 3 else 1)]
        for folder in at_once:
            run(folder, "measure", "write")
        for folder in at_once if push != 1 else []:  # That job is killed before it saves.
            run(folder, "add")
        if push == 2:  # "Re-run" of the job that saves, and of all jobs
            run(at_once[0], "add")
            run(begin(), "measure", "write", "add")
    assert not project.git("-C", str(origin), "log", "--format=", "--name-only", "--diff-filter=MD", "swarmperf-history")
    project.git("fetch", "-q", str(origin), "swarmperf-history:refs/remotes/origin/swarmperf-history")
    (step,) = project.call("trend", "--json").json["results"]
    assert (step["commit_after"], step["points"]) == (commits[4], pushes)
    assert project.call("db", "check").code == 0
