"""Tests scripts/trend with a tool that only records its arguments, and the job that calls it."""
import json
import shutil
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
    return lambda *arguments: subprocess.run([tmp_path / "scripts/trend", *arguments], capture_output=True, text=True)


@pytest.mark.parametrize("arguments, first, end", [([], "k3", "HEAD"), (["k6~..k9"], "k5", "k9"), (["k9"], "k8", "k9")])
def test_the_range_begins_with_the_code_before_its_first_change(trend, tmp_path, arguments, first, end):
    before = subprocess.check_output(["git", "rev-parse", "--short", f"{first}~"], cwd=tmp_path, text=True).strip()
    backfill, _, report = trend(*arguments).stdout.splitlines()
    assert backfill.startswith(f"backfill {before}..{end} ") and "--filter is:core/dot" in backfill and report.endswith("trend.html")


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
