"""Tests `try` and `tries` from the command line, with an exact metric instead of times. The tests in harness/optimise cover the rule, and
the handling of files."""

import json
import re
import signal
import time

import pytest
from json_page import holds

BENCH_TOML = """schema = 1
[build]
commands = ["true"]
artefacts = ["train.sh"]
[[suite]]
name = "train"
kind = "metric"
command = "sh train.sh"
better = "less"
exact = true
"""


@pytest.fixture
def loop(theirs):
    """Creates an optimisation loop that starts from a loss of 2.5, with the database that all work trees share."""
    theirs.shares_machine = True
    del theirs.environment["SWARMPERF_DB"]
    theirs.write(bench_dot_toml=BENCH_TOML, train_dot_sh="echo METRIC loss=2.5\n")
    theirs.commit("a loss of 2.5")
    return theirs


def test_tries_lists_kept_ideas_and_total_shows_the_overall_gain(loop):
    assert loop.call("tries").out.startswith("no idea was tried yet")
    none = loop.call("try", "--total", "-q")
    assert none.code == 2 and "nothing was kept yet" in none.err
    start = loop.git("rev-parse", "HEAD")
    loop.write(train_dot_sh="echo METRIC loss=2\n")
    assert loop.call("try", "--idea", "a better start", "-q").code == 0
    loop.write(train_dot_sh="echo METRIC loss=2.25\n")
    assert holds("try", loop.call("try", "--json", "-q").out)["answer"] == "dropped"

    kept, every = loop.call("tries").out, loop.call("tries", "--all").out
    assert re.search(r"^ *1 +20\.0 % +\[20\.0, 20\.0\] +20\.0 % +[0-9a-f]{10} +a better start", kept, re.M), kept
    assert re.search(r"^total    train's loss is 20 % lower than at the start \[20\.0, 20\.0\], measured on 20..-..-.. at ..:.. UTC$", kept, re.M), kept
    assert "dropped" in every and "-12.5 %" in every and "-12.5 %" not in kept
    assert kept.endswith(f"2 ideas since {start[:10]}: 1 kept, 1 dropped\n") and every.endswith(kept.splitlines()[-1] + "\n")
    assert [json.loads(line)["answer"] for line in loop.call("tries", "--lines").out.splitlines()] == ["kept", "dropped"]
    assert [idea["idea"] for idea in holds("tries", loop.call("tries", "--json").out)["ideas"]] == ["a better start", ""]

    assert loop.call("try", "--total", "-q").out == "total    train's loss is 20 % lower than at the start [20.0, 20.0]\n"
    total = holds("try", loop.call("try", "--total", "--json", "-q").out, "ab")
    assert total["start"] == start and total["results"][0]["verdict"] == "faster"


def test_the_help_explains_how_to_begin_and_how_to_run_tests(loop):
    for text in loop.call("try", "--help").out, loop.call("man", "try").out:
        assert "swarmperf init" in text and 'checks = ["make test"]' in text
    for loss, is_first in (2, True), (1, False):
        loop.write(train_dot_sh=f"echo METRIC loss={loss}\n")
        assert ("note: no tests ran" in loop.call("try").err) == is_first


def test_an_idea_that_crashes_is_broken(loop):
    loop.write(train_dot_sh="kill -SEGV $$\n")
    answer = loop.call("try", "--apply", "-q")
    assert (answer.code, answer.out) == (5, "broken   train: it was ended by signal 11 (SIGSEGV)\n"), answer.err
    assert (loop.folder / "train.sh").read_text() == "echo METRIC loss=2.5\n"
    assert loop.call("tries").out.endswith(": 1 broken\n")


def test_an_idea_is_not_blamed_for_a_crash_of_the_best_version(loop):
    loop.write(train_dot_sh="kill -SEGV $$\n")
    loop.commit("crashes")
    for text in "echo METRIC loss=2\n", "echo no better; kill -SEGV $$\n":
        loop.write(train_dot_sh=text)
        answer = loop.call("try", "-q")
        assert answer.code == 3, answer.out + answer.err
        assert answer.out.startswith("undecided train failed in the best version so far, so your idea couldn't be compared: "), answer.out


def test_after_ctrl_c_the_same_idea_can_be_tried_again(loop):
    started = loop.folder.parent / "started"
    check = "test -e ../started || { touch ../started; sleep 100; }"
    loop.write(bench_dot_toml=BENCH_TOML + f'[try]\nchecks = ["{check}"]\n')
    loop.commit("a long check")
    loop.write(train_dot_sh="echo METRIC loss=2\n")
    running_try = loop.start("try", "--apply", "-q")
    while running_try.poll() is None and not started.exists():
        time.sleep(0.01)
    running_try.send_signal(signal.SIGINT)
    out, err = running_try.communicate(timeout=60)
    assert (running_try.returncode, out) == (130, "") and "your files are kept as" in err, err
    assert loop.call("try", "--apply", "-q").code == 0
    assert loop.call("tries").out.endswith("2 ideas since " + loop.git("rev-parse", "HEAD~1")[:10] + ": 1 kept, 1 stopped\n")


def test_an_untracked_file_that_the_build_needs_is_not_removed(loop):
    loop.write(bench_dot_toml=BENCH_TOML.replace('"true"', '"test -e table.txt"'))
    loop.commit("needs a table")
    loop.write(table_dot_txt="1\n", train_dot_sh="echo METRIC loss=2\n")
    refused = loop.call("try", "--apply", "-q")
    assert refused.code == 2 and "building the best version failed at: test -e table.txt" in refused.err, refused.err
    assert (loop.folder / "table.txt").exists()
    loop.git("add", "table.txt", "train.sh")
    loop.git("commit", "-qm", "has it")
    loop.write(train_dot_sh="echo METRIC loss=1\n")
    assert loop.call("try", "--apply", "--new", "-q").code == 0


def test_a_new_bench_toml_is_not_removed(theirs):
    theirs.write(bench_dot_toml=BENCH_TOML)
    refused = theirs.call("try", "--apply", "-q")
    assert refused.code == 2 and "git add bench.toml" in refused.err


def test_dropping_an_idea_keeps_the_database_of_a_linked_work_tree(loop, tmp_path):
    other = tmp_path / "other"
    loop.git("worktree", "add", "-q", "-b", "other", str(other))
    assert loop.call("run", "-q", folder=other).code == 0
    (other / "train.sh").write_text("echo METRIC loss=3\n")
    loop.git("-C", str(other), "add", "--all")  # this stages the database, too
    assert loop.call("try", "--apply", "-q", folder=other).code == 1
    assert (other / "swarmperf.db").exists() and (loop.folder / "swarmperf.db").exists()


def test_each_report_lists_the_ideas_from_all_work_trees(loop, tmp_path):
    other = tmp_path / "other"
    loop.git("worktree", "add", "-q", "-b", "other", str(other))
    (other / "train.sh").write_text("echo METRIC loss=2\n")
    assert loop.call("try", "--idea", "a better start", folder=other).code == 0
    assert loop.call("tries", folder=other).out == loop.call("tries").out

    def has_ideas(folder):
        result = loop.call("report", folder=folder)
        assert result.code == 0, result.err
        return "What the optimisation loop kept" in (folder / "report.html").read_text()

    assert has_ideas(loop.folder) and has_ideas(other)
    server = loop.start("serve", "--port", "0", folder=other)
    assert "shows the newest results" in server.stdout.readline()
    server.send_signal(signal.SIGINT)
    server.communicate(timeout=60)
    assert loop.call("run", "-q", folder=other).code == 0 and (other / "swarmperf.db").exists()
    assert has_ideas(other), "also beside results of its own"


def test_only_one_of_two_concurrent_faster_ideas_is_kept(loop, tmp_path):
    """The check waits for all three, so that each has read the same best version before any is kept."""
    losses, begun = {"one": 2, "two": 1.5, "three": 3}, tmp_path / "begun"
    loop.write(bench_dot_toml=BENCH_TOML + f"[try]\nchecks = ['echo >> {begun}; until [ $(wc -l < {begun}) -ge 3 ]; do sleep 0.01; done']\n")
    loop.commit("a check")
    for name, loss in losses.items():
        loop.git("worktree", "add", "-q", "-b", name, str(tmp_path / name))
        (tmp_path / name / "train.sh").write_text(f"echo METRIC loss={loss}\n")
    running = [loop.start("try", "--idea", name, "-q", folder=tmp_path / name) for name in losses]
    outputs = [process.communicate(timeout=300) for process in running]
    assert sorted(process.returncode for process in running) == [0, 1, 3], outputs
    assert sum("moved    the best version is now" in out for out, _ in outputs) >= 1, outputs
    assert loop.call("tries").out.endswith(": 1 kept, 1 dropped, 1 undecided\n")


def test_work_trees_of_a_bare_clone_share_the_best_version(loop, tmp_path):
    loop.git("clone", "-q", "--bare", ".", str(tmp_path / "bare.git"))
    one, other = tmp_path / "one", tmp_path / "other"
    for tree in one, other:
        loop.git("-C", str(tmp_path / "bare.git"), "worktree", "add", "-q", "-b", tree.name, str(tree))
    (one / "train.sh").write_text("echo METRIC loss=2\n")
    assert loop.call("try", "--idea", "a better start", "-q", folder=one).code == 0
    (other / "train.sh").write_text("echo METRIC loss=3\n")
    answer = loop.call("try", "-q", folder=other)
    assert answer.code == 1 and "(a better start); to go on from there: " in answer.out, answer.out + answer.err
    assert loop.call("tries", folder=one).out == loop.call("tries", folder=other).out
    assert not list(one.glob("*.db"))


def test_the_json_has_the_commands_that_merge_a_better_version(loop, tmp_path):
    other = tmp_path / "other"
    loop.git("worktree", "add", "-q", "-b", "other", str(other))
    (other / "train.sh").write_text("echo METRIC loss=2\n")
    best = holds("try", loop.call("try", "--json", "-q", folder=other).out)
    assert best["answer"] == "kept" and best["moved"] is None and best["merge"] == best["pick"] == ""
    loop.write(train_dot_sh="echo METRIC loss=1\n")
    answered = holds("try", loop.call("try", "--apply", "--json", "-q").out)
    assert answered["answer"] == "undecided" and answered["moved"] == best["commit"]
    assert answered["merge"] == f"git merge --no-edit {best['commit'][:10]}"
    assert answered["pick"] == f"git cherry-pick -n {answered['commit'][:10]}"
    loop.write(train_dot_sh="echo METRIC loss=1.5\n")
    assert " after 1 pair: it's faster than what it's based on" in loop.call("try", "-q").out


def test_an_answer_has_at_most_three_lines_despite_a_long_description(loop, tmp_path):
    other = tmp_path / "other"
    loop.git("worktree", "add", "-q", "-b", "other", str(other))
    (other / "train.sh").write_text("echo METRIC loss=2\n")
    assert loop.call("try", "--idea", "a better start\n\nThe weights began at 0.\nNow they don't.", "-q", folder=other).code == 0
    loop.write(train_dot_sh="echo METRIC loss=1\n")
    answer = loop.call("try", "-q").out.splitlines()
    assert len(answer) == 3 and " (a better start); to go on from there: " in answer[1], answer


def test_quiet_still_prints_notes_that_affect_the_answer(loop):
    loop.write(written="by a benchmark\n")
    assert "note: the result is stored as one of" in loop.call("run", "-q").err
    loop.write(train_dot_sh="echo METRIC loss=2\n")
    assert "note" not in loop.call("try", "-q").err
    loop.git("checkout", "-q", "--orphan", "fresh")
    loop.git("commit", "-qm", "another history")
    loop.write(train_dot_sh="echo METRIC loss=1\n")
    result = loop.call("try", "-q")
    assert result.code == 0 and "note: this branch no longer has commit" in result.err, result.err


def test_apply_adds_one_ordinary_commit_after_an_idea_that_was_committed_by_hand(loop):
    start = loop.git("rev-parse", "HEAD")
    loop.write(train_dot_sh="echo METRIC loss=2.0\n")
    assert loop.call("try", "-q", "--idea", "first").code == 0
    loop.commit("By hand")
    for loss, code in (1.5, 0), (1.8, 1), (1.2, 0):
        loop.write(train_dot_sh=f"echo METRIC loss={loss}\n")
        assert loop.call("try", "-q", "--apply", "--idea", f"loss {loss}").code == code
    assert loop.git("log", "--format=%s", f"{start}..HEAD").splitlines() == ["loss 1.2", "loss 1.5", "By hand"]
    assert loop.git("diff", "HEAD") == "" and "3 kept" in loop.call("tries").out
