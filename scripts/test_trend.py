"""Tests scripts/trend with a tool that only records its arguments, and the job that calls it."""
import json
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]


@pytest.fixture
def trend(tmp_path):
    """Has twelve commits that change a kernel, tagged k0 to k11, each followed by one that changes a test."""
    for name, text in {"scripts/build": "", "build/release/swarmperf": 'echo "$@"', "baselines/headline.txt": "core/dot", "kernels/a.cpp": ""}.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    for name in "trend", "environment.sh":
        shutil.copy(ROOT / "scripts" / name, tmp_path / "scripts")
    subprocess.run("""git init -q && commit() { echo $n >> $1 && git add . && git -c user.name=t -c user.email=t@example.org commit -qm $1; }
                      for n in $(seq 0 11); do commit kernels/a.cpp && git tag k$n && commit kernels/a.test.cpp; done""",
                   shell=True, cwd=tmp_path, check=True)
    # A job in the background inherits an ignored SIGINT, which bash can't trap.
    return lambda *arguments: subprocess.run([tmp_path / "scripts/trend", *arguments], capture_output=True, text=True,
                                             preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))


@pytest.mark.parametrize("arguments, changes, end", [([], range(11, 3, -1), "HEAD"), (["k6~..k9"], [9, 8, 7, 6], "k9"), (["k9"], [9], "k9")])
def test_the_range_grows_backwards_and_each_commit_gets_a_page(trend, tmp_path, arguments, changes, end):
    commits = [subprocess.check_output(["git", "rev-parse", "--short", f"k{n}"], cwd=tmp_path, text=True).strip() for n in changes]
    done = trend(*arguments)
    *backfills, _, report = done.stdout.splitlines()
    assert [line.split()[:2] for line in backfills] == [["backfill", f"{commit}~..{end}"] for commit in commits]
    assert "--filter is:core/dot" in backfills[0] and report.endswith("trend.html")
    assert done.stderr.count("trend.html has") == done.stderr.count("the rest will take about") == len(commits) - 1


def test_an_interrupt_leaves_a_page(trend, tmp_path):
    (tmp_path / "build/release/swarmperf").write_text('#!/bin/sh\n[ $1 = report ] || { kill -INT $PPID; exit 130; }\ntouch trend.html\n')
    assert trend().returncode == 130 and (tmp_path / "trend.html").exists()


def test_an_unknown_commit_is_refused_before_the_build(trend):
    done = trend("v9..HEAD")
    assert (done.returncode, done.stdout) == (2, "") and "'v9' isn't a commit" in done.stderr


def test_each_headline_benchmark_exists():
    listed = json.loads(subprocess.check_output([ROOT / "build/release/swarmperf", "list", "--json"], cwd=ROOT))["results"]
    headline = {line for line in (ROOT / "baselines/headline.txt").read_text().splitlines() if line[:1].isalpha()}
    assert len({name.split("/")[0] for name in headline}) == 5 and not headline - {row["benchmark"] for row in listed}


def test_our_job_saves_and_publishes_as_the_template_does():
    ours, template = (pytest.importorskip("yaml").safe_load((ROOT / folder / "history.yml").read_text())["jobs"] for folder in (".github/workflows", "ci"))
    assert ours["save"] == template["save"] and ours["publish"] == template["publish"]
    assert ours["history"]["steps"][-3:] == template["history"]["steps"][-3:]
