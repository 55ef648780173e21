"""Tests scripts/trend with a tool that only records its arguments, and the job that calls it."""
import json
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]


def git(folder, *arguments, **options):
    return subprocess.run(["git", *arguments], cwd=folder, check=True, stdout=subprocess.PIPE, text=True, **options).stdout.strip()


def short_hashes(folder, numbers):
    return [git(folder, "rev-parse", "--short", f"k{number}") for number in numbers]


def measured(done):
    return [line.split()[1] for line in done.stdout.splitlines() if line.startswith("backfill")]


def replace_tool(folder, text):
    (folder / "build/release/swarmperf").write_text(f'#!/bin/sh\n{text}\necho "$@"\n')


@pytest.fixture
def trend(tmp_path):
    """Has 140 commits that change a kernel, tagged k1 to k140, each followed by one that changes a test."""
    for name, text in {"scripts/build": "", "build/release/swarmperf": 'echo "$@"', "baselines/headline.txt": "core/dot"}.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    for name in "trend", "environment.sh":
        shutil.copy(ROOT / "scripts" / name, tmp_path / "scripts")
    commit = "commit refs/heads/main\nmark :{0}\ncommitter t <t@example.org> 0 +0000\ndata 0\nM 644 inline kernels/{1}\ndata <<.\n{0}\n.\n"
    git(tmp_path, "init", "--quiet", "--initial-branch=main")
    git(tmp_path, "fast-import", "--quiet", input="".join(
        commit.format(n, "a.cpp") + f"reset refs/tags/k{n}\nfrom :{n}\n" + commit.format(1000 + n, "a.test.cpp") for n in range(1, 141)))
    # A job in the background inherits an ignored SIGINT, which bash can't trap.
    return lambda *arguments: subprocess.run([tmp_path / "scripts/trend", *arguments], capture_output=True, text=True,
                                             preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))


@pytest.mark.parametrize("newest, earlier", [
    (140, range(42, 127, 14)), (133, range(42, 127, 14)), (132, range(28, 113, 14)), (131, range(28, 113, 14)), (40, [14, 28]), (1, [])])
def test_the_points_span_about_a_hundred_changes_and_stay_where_they_are(trend, tmp_path, newest, earlier):
    git(tmp_path, "update-ref", "HEAD", f"k{newest}")
    assert measured(trend()) == short_hashes(tmp_path, [*earlier, newest])


def test_a_change_of_a_test_is_no_point(trend, tmp_path):
    assert measured(trend())[-1] == short_hashes(tmp_path, [140])[0] != git(tmp_path, "rev-parse", "--short", "HEAD")


@pytest.mark.parametrize("commits, changes", [("k6~..k9", [5, 6, 7, 8, 9]), ("k9", [8, 9]), ("k138..", [138, 139, 140])])
def test_a_range_gets_each_change_and_the_one_before(trend, tmp_path, commits, changes):
    assert measured(trend(commits)) == short_hashes(tmp_path, changes)


def test_each_point_gets_the_options_and_a_page(trend, tmp_path):
    replace_tool(tmp_path, "echo $1 >> calls")
    *backfills, _, report = trend("--processes", "5").stdout.splitlines()
    assert all(line.endswith("--filter is:core/dot --processes 5") for line in backfills) and report.endswith("trend.html")
    assert (tmp_path / "calls").read_text().split() == 8 * ["backfill", "report"] + ["trend"]


def test_the_file_that_old_commits_borrow_exists(trend):
    words = trend("k9").stdout.split()
    assert (ROOT / words[words.index("--head-files") + 1]).exists()


def test_a_commit_that_does_not_build_is_skipped_and_named(trend, tmp_path):
    broken, *others = short_hashes(tmp_path, [7, 8, 9])
    replace_tool(tmp_path, f"[ $2 != {broken} ] || exit 6")
    done = trend("k7..k9")
    assert (done.returncode, measured(done)) == (0, others) and f"the page lacks {broken}," in done.stderr


@pytest.mark.parametrize("code, calls", [(6, 8), (7, 1)])
def test_it_fails_if_no_commit_builds_or_the_error_is_not_a_commits(trend, tmp_path, code, calls):
    replace_tool(tmp_path, f'echo "$@"; exit {code}')
    done = trend()
    assert (done.returncode, len(measured(done))) == (code, calls)


def test_an_interrupt_leaves_a_page(trend, tmp_path):
    replace_tool(tmp_path, "[ $1 = report ] || { kill -INT $PPID; exit 130; }\ntouch trend.html")
    assert trend().returncode == 130 and (tmp_path / "trend.html").exists()


@pytest.mark.parametrize("commits, words", [("v9..HEAD", "'v9' isn't a commit"), ("k140..HEAD", "give a longer range")])
def test_a_wrong_range_is_refused_before_the_build(trend, commits, words):
    done = trend(commits)
    assert (done.returncode, done.stdout) == (2, "") and words in done.stderr


def test_a_shallow_clone_is_told_how_to_get_the_earlier_commits(trend, tmp_path):
    (tmp_path / ".git/shallow").write_text(git(tmp_path, "rev-parse", "k100") + "\n")
    done = trend()
    assert (done.returncode, done.stdout) == (2, "") and "git fetch --unshallow" in done.stderr
    assert measured(trend("k140")) == short_hashes(tmp_path, [139, 140])


def test_each_headline_benchmark_exists():
    listed = json.loads(subprocess.check_output([ROOT / "build/release/swarmperf", "list", "--json"], cwd=ROOT))["results"]
    headline = {line for line in (ROOT / "baselines/headline.txt").read_text().splitlines() if line[:1].isalpha()}
    assert len({name.split("/")[0] for name in headline}) == 5 and not headline - {row["benchmark"] for row in listed}


def test_our_job_saves_and_publishes_as_the_template_does():
    ours, template = (pytest.importorskip("yaml").safe_load((ROOT / folder / "history.yml").read_text())["jobs"] for folder in (".github/workflows", "ci"))
    assert ours["save"] == template["save"] and ours["publish"] == template["publish"]
    assert ours["history"]["steps"][-3:] == template["history"]["steps"][-3:]
