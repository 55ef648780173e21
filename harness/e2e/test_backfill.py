"""backfill on scripted histories: every commit of a range gets its run, all of them measured at the same time."""

import signal
import sqlite3
from itertools import groupby

import pytest
import scripted
from conftest import WORK_H

from scripted import Stepper, row, state


def rows_of(project, query):
    with sqlite3.connect(project.db) as store:
        return store.execute(query).fetchall()


def measured(project):
    """The commits that have a run, in the order of their sessions."""
    return [commit for commit, in rows_of(project, "SELECT commit_id FROM session JOIN build ON build.id = head WHERE kind = 'run' ORDER BY session.id")]


def test_a_step_in_the_middle_of_a_history_is_found_after_one_command(project):
    commits = row(project, [1000] * 11 + [1100] * 10)
    result = project.call("backfill", f"{commits[0]}..HEAD")
    assert result.code == 0 and "21 commits measured" in result.out and "swarmperf trend\n" in result.out, result.err
    assert measured(project) == commits and f"that includes {commits[0][:10]}" in result.out
    (found,) = project.call("trend", "--json").json["results"]
    assert found["class"] == "step" and found["change"] == pytest.approx(0.1, abs=0.01)
    assert [found["commit_before"], found["commit_after"]] == commits[10:12]


def test_a_page_with_a_slowdown_does_not_also_say_that_nothing_changed(project, tmp_path):
    commits = row(project, [1000, 1300, 1300])
    assert "2 to build and measure, plus the one before them" in project.call("backfill", f"{commits[0]}..HEAD").err
    for command in ("trend",), ("run", "--processes", "4"):
        assert project.call(*command).code == 0 and project.call("report", "--out", str(tmp_path / "page.html")).code == 0
        page = (tmp_path / "page.html").read_text()
        assert "became slower and still is" in page and "No benchmark looks" not in page, command


def test_each_commit_gets_its_run_and_its_ratio_before_the_next(project):
    commits = row(project, [1000] * 4)
    assert project.call("backfill", f"{commits[0]}..", "--all", "--processes", "4", "--seed", "1").code == 0
    launches = rows_of(project, "SELECT commit_id FROM launch JOIN session ON session.id = session JOIN build ON build.id = head WHERE side = 'solo' "
                                "ORDER BY launch.id")
    assert [commit for (commit,), _ in groupby(launches)] == commits
    assert [kind for (kind,), _ in groupby(rows_of(project, "SELECT kind FROM session ORDER BY id"))] == ["run", "ab"] * 3


def test_commits_that_run_one_code_share_its_launches(project):
    commits = row(project, [1000] * 9 + [1100] * 4)
    result = project.call("backfill", f"{commits[0]}..HEAD")
    assert result.code == 0, result.err
    assert rows_of(project, "SELECT count(*) FROM launch WHERE side = 'solo' GROUP BY session") == [(6,)] * 13
    assert rows_of(project, "SELECT count(DISTINCT started_ns) FROM launch WHERE side = 'solo'") == [(12,)]
    surveys = {file.read_bytes() for file in project.folder.parent.glob("cache/*/copies/*.traces/*/*")}  # Each has its own elapsed time.
    assert len(surveys) == 2, "each code is surveyed once"
    codes = rows_of(project, "SELECT DISTINCT commit_id, hash FROM code_identity JOIN build ON build.id = build")
    assert len(codes) == 13 and len({code for _, code in codes}) == 2
    assert project.call("backfill", f"{commits[0]}..HEAD").out.startswith("0 commits measured, 12 skipped (measured before)")


def test_more_points_fill_in_between_and_nothing_is_measured_twice(project):
    commits = row(project, [1000] * 10)
    asked = ("backfill", f"{commits[0]}..HEAD", "--processes", "1", "--points")
    assert project.call(*asked, "3").code == 0
    assert measured(project) == [commits[0], commits[1], commits[5], commits[9]]
    result = project.call(*asked, "5")
    assert "9 commits, 3 already measured, 2 to build and measure" in result.err
    assert measured(project)[4:] == [commits[3], commits[7], commits[9]], "the newest once more: it stays the last run"
    result = project.call(*asked, "5")
    assert result.code == 0 and "0 commits measured, 5 skipped (measured before)" in result.out and len(measured(project)) == 7
    assert project.call(*asked, "2", "--filter", "work").code == 0
    assert len(measured(project)) == 10, "another choice of benchmarks is another history"


def test_a_commit_that_brings_an_earlier_tree_back_is_a_point_of_its_own(project):
    good = state(project, "good", 1000)
    commits = [state(project, "bad", 1100)]
    project.git("revert", "--no-edit", "HEAD")
    commits.append(project.git("rev-parse", "HEAD"))
    assert project.call("backfill", f"{good}~1..HEAD", "--processes", "1").code == 0
    assert measured(project)[1:] == [good, *commits]


def test_what_cannot_be_measured_is_named_and_walked_past(project):
    commits = row(project, [1000, 1000, "wrong", 1000, 1000], broken={1})
    commits.append(state(project, "another name", 1000, name="other"))
    result = project.call("backfill", f"{commits[0]}..HEAD", "--filter", "work", "--json")
    assert result.code == 0, result.err
    assert [(r["commit"], r["session"] is not None, r["why"]) for r in result.json["results"]] == [
        (commits[1], False, "it does not build"), (commits[2], False, "work: wrong result"), (commits[3], True, ""),
        (commits[4], True, ""), (commits[5], False, "the commit has no such benchmark")]
    assert [m["n"] for m in result.json["results"][2]["measured"] if m["primary"]] == [6]


def test_a_commit_that_is_tried_again_in_vain_has_nothing_measured_beside_it(project):
    commits = row(project, [1000, 1000, "wrong", 1000, 1000], broken={1})
    for _ in range(2):
        result = project.call("backfill", f"{commits[0]}..HEAD", "--processes", "1")
        assert result.code == 0 and "2 failed" in result.out, result.err
        assert measured(project) == [commits[0], *commits[2:]], "the newest was measured once more each time"


@pytest.mark.parametrize("times, broken, filter, code, said", [
    ([1000, 1000, 1000], {1, 2}, "work", 6, "Building"),
    ([1000, "wrong", "wrong"], {}, "work", 5, "wrong result"),
    ([1000, 1000, 1000], {}, "wrk", 2, "none of 1 benchmarks matches"),
])
def test_nothing_measured_is_not_green(project, times, broken, filter, code, said):
    commits = row(project, times, broken)
    result = project.call("backfill", f"{commits[0]}..HEAD", "--filter", filter)
    assert result.code == code and "nothing was measured: " in result.err and said in result.err


def test_an_interrupted_one_goes_on_where_it_was(project):
    commits = row(project, [1000] * 4)
    asked = ("backfill", f"{commits[0]}..HEAD", "--all", "--processes", "20")
    stepper = Stepper(project)
    process = project.start(*asked)
    stepper.advance(process, 7)
    process.send_signal(signal.SIGINT)
    _, err = process.communicate(timeout=120)
    stepper.release()
    assert process.returncode == 130 and "finished measurements are kept; run the same command again to continue" in err
    kept = rows_of(project, "SELECT id FROM launch ORDER BY id")
    assert rows_of(project, "SELECT state FROM session").count(("partial",)) == 1 and 7 <= len(kept) < 60
    assert project.call(*asked).code == 0
    assert rows_of(project, "SELECT state FROM session WHERE kind = 'run'") == [("done",)] * 4
    assert rows_of(project, "SELECT count(*) FROM launch WHERE side = 'solo' GROUP BY session") == [(20,)] * 4
    assert rows_of(project, "SELECT id FROM launch ORDER BY id")[:len(kept)] == kept


def test_counts_make_a_history_without_noise(project):
    project.write(work_dot_h=WORK_H.replace("i < n", "i < n + 30"))
    project.commit("more work")
    project.write(work_dot_h=WORK_H)
    project.commit("as before")
    result = project.call("backfill", "HEAD~2..HEAD", "--filter", "first", "--metrics", "instructions", "--json")
    assert result.code == 0, result.err
    more, before = (r["measured"][0]["median"] for r in result.json["results"])
    assert more == pytest.approx(1.03 * before, rel=0.005)


def test_the_advice_to_measure_the_first_commit_works(project):
    row(project, [1000, 1000])
    assert project.call("backfill", "HEAD", "--processes", "2").code == 0
    first = project.git("rev-list", "--max-parents=0", "HEAD").strip()
    refused = project.call("compare", first, "HEAD")
    assert refused.code == 2 and (advice := refused.err.partition("measure it: swarmperf ")[2].split()), refused.err
    measured = project.call(*advice, "--processes", "2", "--json")
    assert [c["commit"] for c in measured.json["results"]] == [first], measured.err


@pytest.mark.parametrize("arguments, said", [
    (["HEAD~1...HEAD"], "'HEAD~1...HEAD' is not a range of commits; write it as v1.2..HEAD"),
    (["nowhere"], "is not a commit, branch or tag"),
    (["nowhere..HEAD"], "is not a commit, branch or tag"),
    (["HEAD~1..nowhere"], "is not a commit, branch or tag"),
    (["HEAD..HEAD~1"], "there is no commit after"),
    (["HEAD~1..HEAD", "--metrics", "tme"], "--metrics"),
    (["HEAD~1..HEAD", "--budget", "90"], "such as 90s"),
])
def test_mistakes_are_refused_before_anything_is_built(project, arguments, said):
    row(project, [1000, 1000])
    result = project.call("backfill", *arguments)
    assert result.code == 2 and said in result.err and "Building" not in result.err


def commits_before_their_benchmark(project):
    """Returns the commits; the third one is slower, and only the last one has the script that measures."""
    for name in "bench.toml", "bench.cpp", "work.h":
        (project.folder / name).unlink()
    files, commits = scripted.files({"work": 1}), []
    for time in 1000, 1001, 1500, 1501:
        project.write(times_dot_txt=f"work {time}\n", declaration_dot_json=files["declaration.json"])
        commits.append(project.commit(f"takes {time}"))
    project.write(suite_dot_sh=files["suite.sh"], bench_dot_toml=files["bench.toml"])
    return [*commits, project.commit("Add a benchmark")]


@pytest.mark.parametrize("more", [[], ["--head-files", "suite.sh"]])
def test_commits_before_the_first_benchmark_take_todays_files(project, more):
    commits = commits_before_their_benchmark(project)
    for last in commits[1], "HEAD":
        filled = project.call("backfill", f"{commits[0]}..{last}", "--processes", "1", "--json", *more)
        assert filled.code == 0 and all(row["session"] for row in filled.json["results"]), filled.err
    (step,) = project.call("trend", "--json").json["results"]
    assert (step["commit_before"], step["commit_after"], step["points"]) == (commits[1], commits[2], 5)


def test_a_mistyped_file_to_take_is_refused_before_any_build(project):
    row(project, [1000, 1001])
    refused = project.call("backfill", "HEAD~1..HEAD", "--head-files", "bench/nowhere.cpp")
    assert refused.code == 2 and "--head-files: neither version has 'bench/nowhere.cpp'" in refused.err and "Building" not in refused.err
