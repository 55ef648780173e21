"""gate and ab on a project with a history: what changed is named, nothing else is, and nothing is green by accident."""

import json
import re
import shutil
import sqlite3

import pytest
import scripted
from conftest import BENCH_CPP, BENCH_TOML, COMMANDS, ONE_PAIR, TOOL, WORK_H

SLOWER = WORK_H.replace("i < n; ++i) h = mix(h + i)", "i < n * 2; ++i) h = mix(h + i)")
FASTER = WORK_H.replace("i < n; ++i) h = mix(h ^ i)", "i < n / 2; ++i) h = mix(h ^ i)")


def test_one_slowed_one_sped_up_each_named(project):
    project.tool = TOOL  # with its own controls
    base = project.git("rev-parse", "HEAD")
    project.write(work_dot_h=SLOWER)
    project.commit("slower")
    project.write(work_dot_h=SLOWER.replace(WORK_H.splitlines()[3], FASTER.splitlines()[3]))
    project.commit("faster")
    result = project.call("gate", "--base", base, "--head", "HEAD", "--json")
    assert result.code == 1, result.err
    rows = {r["benchmark"]: r for r in result.json["results"]}
    assert rows["first"]["verdict"] == "slower" and rows["first"]["confirmed"] and rows["first"]["severity"] == "critical"
    assert 1.7 < rows["first"]["ratio"] < 2.3
    assert rows["second"]["verdict"] == "faster"
    assert result.json["exits"] == [1]
    told = project.call("ab", "--base", base, "--head", "HEAD", "--filter", "first", "--no-cause")
    assert told.code == 0, "for ab a regression is an answer"
    head = project.git("rev-parse", "HEAD")
    assert f"swarmperf profile first --base {base[:10]} --head {head[:10]}\n" in told.out, "HEAD is another commit later"
    assert f"swarmperf bisect first {base[:10]} {head[:10]}\n" in told.out
    # Twice the work is measured as a little less or a little more than twice the time, and the wording changes right there.
    assert re.search(r"first (is \d+ % slower|takes \S+ times as long): 2 commits\n", project.call("log").out), "none of them is to be blamed unseen"


def test_a_confirmed_change_is_that_of_the_medians_beside_it(project):
    """Head takes 10 % more in the first session, whose launches of it are eight, and 21 % in the one that confirms it."""
    later = ",".join(["0"] * 9 + ["10"] * 51)
    base = scripted.commit(project, {"work": 1000})
    scripted.commit(project, {"work": f"1100 {later}"})
    row, = project.call("gate", "--base", base, "--json").json["results"]
    assert row["verdict"] == "slower" and row["ratio"] == pytest.approx(1.21, abs=0.01)
    assert row["head"] / row["base"] == pytest.approx(row["ratio"], abs=0.005)


def test_a_branch_is_compared_with_where_it_left_main(project):
    left = scripted.commit(project, {"work": 1000})
    project.git("checkout", "-q", "-b", "branch")
    scripted.commit(project, {"work": 1001})
    assert project.call("gate", "--json").json["base"]["label"] == left[:10]


def layout_of(project):
    with sqlite3.connect(project.db) as store:
        return json.loads(store.execute("SELECT details FROM session ORDER BY id DESC").fetchone()[0])["layout"]


@pytest.mark.parametrize("ninja", [False, True])
def test_what_layout_was_in_force_is_kept_and_told_each_time(project, ninja):
    if ninja:
        project.write(CMakeLists_dot_txt="project(p CXX)\nadd_executable(b bench.cpp)\ntarget_link_libraries(b benchmark pthread)\n"
                                         "cmake_minimum_required(VERSION 3.16)\n",
                      bench_dot_toml=BENCH_TOML.replace(COMMANDS, '"cmake -G Ninja -B build . && cmake --build build"').replace("the suite", "build/b"))
        project.commit("Ninja")
    for layout, expected in (((), "shuffled" if ninja else "aligned"), ((), "shuffled" if ninja else "aligned"), (("--layout", "as-built"), "as-built")):
        result = project.call("gate", "--base", "HEAD", "--head", "HEAD", *ONE_PAIR, "--json", "-q", *layout)
        said = [f["text"] for f in result.json["findings"] if f["code"] == "W113"]
        assert layout_of(project) == expected and len(said) == (expected == "aligned"), result.err
        assert all("a program that Ninja, make or cargo links" in text for text in said)


def test_a_renamed_benchmark_is_missing_and_new(project):
    base = scripted.commit(project, {"first": 1000, "second": 500})
    scripted.commit(project, {"first": 1001, "other": 500})
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 4
    assert result.verdicts()["second"] == "missing" and result.verdicts()["other"] == "new"
    assert project.call("gate", "--base", base).out.count("missing") >= 1


def test_another_clock_is_no_change_of_speed(project):
    """What sleeps takes no CPU time: head would be several times as fast."""
    project.shares_machine = True
    toml = 'schema = 1\n[build]\ncommands = ["true"]\nartefacts = ["bench.toml"]\n[[suite]]\nname = "nap"\nkind = "command"\ncommand = "sleep 0.01"\n'
    project.write(bench_dot_toml=toml)
    base = project.commit("by the wall clock")
    project.write(bench_dot_toml=toml + 'clock = "cpu"\n')
    project.commit("by CPU time")
    result = project.call("gate", "--base", base, "--json")
    row, = result.json["results"]
    assert result.code == 4 and (row["verdict"], row["note"]) == ("incomparable", "wall time in the old build, cpu time in the new one"), result.out


def test_a_ref_that_does_not_build(project):
    project.shares_machine = True
    base = project.git("rev-parse", "HEAD")
    project.write(work_dot_h="this is no C++\n")
    project.commit("broken")
    result = project.call("gate", "--base", base)
    assert result.code == 6
    assert "building work tree failed" in result.err and "work.h" in result.err


def test_a_wrong_filter_is_noticed_before_base_is_built(project):
    """Base is built for it only where the change may have taken the benchmark away."""
    base = project.git("rev-parse", "HEAD")
    project.write(work_dot_h=WORK_H + "\n")
    result = project.call("gate", "--base", base, "--filter", "frst")
    assert result.code == 2 and "none of 2 benchmarks matches" in result.err
    assert "Building work tree" in result.err and f"Building {base}" not in result.err
    project.write(bench_dot_cpp=BENCH_CPP.replace('BENCHMARK(b_second)->Name("second");\n', ""))
    result = project.call("gate", "--base", base, "--filter", "second", "--json")
    assert result.code == 4 and result.verdicts() == {"second": "missing"}, result.err
    said = [result.err.index(part) for part in ("Building work tree", "no benchmark of the new version matches the filter", f"Building {base}")]
    assert said == sorted(said), result.err


def test_a_benchmark_that_crashes_or_is_wrong_is_named(project):
    project.shares_machine = True
    base = project.git("rev-parse", "HEAD")
    crash = BENCH_CPP.replace("{ for (auto _ : s) benchmark::DoNotOptimize(first(1000)); }", "{ __builtin_trap(); for (auto _ : s) {} }")
    wrong = crash.replace("{ for (auto _ : s) benchmark::DoNotOptimize(second(1000)); }", '{ s.SkipWithError("wrong result: 3"); for (auto _ : s) {} }')
    project.write(bench_dot_cpp=wrong)
    project.commit("broken benchmarks")
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 5
    rows = {r["benchmark"]: r for r in result.json["results"]}
    assert rows["first"]["verdict"] == rows["second"]["verdict"] == "failed"
    assert "head: it was ended by signal" in rows["first"]["note"] and "wrong result: 3" in rows["second"]["note"]


def test_what_only_base_cannot_run_was_repaired(project):
    base = scripted.commit(project, {"work": "wrong"})
    scripted.commit(project, {"work": 1000})
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 0 and result.verdicts() == {"work": "new"}, result.out
    assert "only the new version runs; the old one: " in result.json["results"][0]["note"]


@pytest.mark.weekly
def test_what_strangers_do_with_google_benchmark_costs_no_verdict(project, stranger):
    """They skip, report aggregates alone, register a name twice; and somebody set flags in the environment."""
    project.environment |= {"BENCHMARK_FORMAT": "json", "BENCHMARK_REPORT_AGGREGATES_ONLY": "true"}
    habits = str(stranger.with_name("habits"))
    result = project.call("ab", habits, habits, "--json", "-q")
    assert result.code == 0, result.out
    rows = {r["benchmark"]: r for r in result.json["results"]}
    assert set(rows) == {"plain", "one/threads:1", "repeated/repeats:5", "twice/8", "twice/64", "special"}
    assert (rows["special"]["verdict"], rows["special"]["note"]) == ("skipped", "this CPU has no AMX")
    assert all(r["pairs"] >= 4 for name, r in rows.items() if name != "special")
    assert [f["subject"] for f in result.json["findings"] if f["code"] == "W122"] == ["twice/8"]
    alone = project.call("run", "--suite", habits, "--processes", "1", "--json")
    assert alone.code == 0, alone.out
    assert [(f["benchmark"], f["why"], f["skipped"]) for f in alone.json["failures"]] == [("special", "this CPU has no AMX", True)]
    only = project.call("run", "--suite", habits, "--filter", "special", "--json")
    assert only.code == 5 and only.json["exit"] == 5, "nothing was measured"


def test_benchmarks_that_are_skipped_for_one_reason_have_one_row(project):
    skipped = {f"gpu/{number}": "skipped" for number in range(5)}
    base = scripted.commit(project, skipped | {"work": 1000})
    scripted.commit(project, skipped | {"work": 1001})
    said = project.call("gate", "--base", base, "-q").out
    assert "gpu/0 and 4 more" in said and "gpu/1" not in said, said


def test_benchmarks_that_fail_in_both_versions_have_one_row(project):
    broken = {f"rival/{number}": "wrong" for number in range(5)}
    base = scripted.commit(project, broken | {"work": 1000})
    scripted.commit(project, broken | {"work": 1001})
    result = project.call("gate", "--base", base, "--json")
    row = result.json["results"][-1]
    assert result.code == 0 and (row["verdict"], row["unmeasured"]) == ("skipped", "failed in both"), result.out
    assert row["note"] == "fails in both versions: wrong result"
    assert "rival/0 and 4 more" in project.call("gate", "--base", base, "-q").out


def test_a_new_benchmark_that_no_suite_runs_is_named(project):
    """As when a package of Go gets its first one."""
    base = scripted.commit(project, {"work": 1000})
    (project.folder / "sub").mkdir()
    (project.folder / "sub/sub_test.go").write_text("package sub\n\nfunc BenchmarkTwice(b *testing.B) {}\n")
    project.commit("a benchmark")
    result = project.call("gate", "--base", base, "--json")
    assert [f["subject"] for f in result.json["findings"] if f["code"] == "W123"] == ["sub/sub_test.go"], result.out


def test_a_suite_that_needs_an_argument_costs_the_others_nothing(project):
    more = '[[suite]]\nname = "tool"\ncommand = "sh -c \'echo wants a file >&2; exit 2\'"\n'
    base = scripted.commit(project, {"work": 1000}, more)
    scripted.commit(project, {"work": 1001}, more)
    result = project.call("gate", "--base", base, "--json")
    assert result.code == 5 and result.verdicts() == {"work": "same", "suite tool": "failed"}, result.out
    assert "wants a file" in result.json["results"][0]["note"]
    assert project.call("gate", "--base", base, "--filter", "work").code == 0, "what was asked for is there"
    alone = project.call("run", "--processes", "1", "--json")
    assert alone.code == 5 and [f["benchmark"] for f in alone.json["failures"]] == ["tool"]
    assert {r["benchmark"] for r in alone.json["results"]} == {"work"}
    listed = project.call("list")
    assert listed.code == 5 and "work" in listed.out and "wants a file" in listed.out


def test_a_dirty_work_tree_is_judged_and_left_alone(project):
    scripted.commit(project, {"first": 1000, "second": 500})
    (project.folder / "sub").mkdir()
    scripted.write(project.folder, {"first": 2000, "second": 500})
    (project.folder / "untracked.txt").write_text("mine")
    project.git("add", "times.txt")  # something staged
    before = project.git("status", "--porcelain"), project.git("rev-parse", "HEAD"), (project.folder / ".git/index").read_bytes()
    objects = project.git("count-objects", "-v")
    result = project.call("gate", "--json", folder=project.folder / "sub")
    assert result.code == 1, result.err
    assert result.json["head"]["dirty"] and result.verdicts()["first"] == "slower"
    assert before == (project.git("status", "--porcelain"), project.git("rev-parse", "HEAD"), (project.folder / ".git/index").read_bytes())
    assert objects == project.git("count-objects", "-v")


def test_detached_head_and_shallow_clone(project, tmp_path):
    base = scripted.commit(project, {"first": 1000})
    scripted.commit(project, {"first": 1001})
    project.git("checkout", "-q", "--detach")
    assert project.call("gate", "--base", base).code == 0
    shallow = tmp_path / "shallow"
    project.git("clone", "-q", "--depth", "1", f"file://{project.folder}", str(shallow))
    result = project.call("gate", "--base", base, folder=shallow)
    assert result.code == 2 and "shallow" in result.err
    result = project.call("gate", folder=shallow)
    assert result.code == 2 and "no earlier commit" in result.err


def test_base_without_a_suite_names_the_first_commit_that_has_one(project):
    project.shares_machine = True
    project.git("checkout", "-q", "--orphan", "old")
    project.git("rm", "-qrf", ".")
    project.write(readme_dot_txt="nothing to build yet\n")
    old = project.commit("before")
    project.git("checkout", "-q", "main")
    result = project.call("gate", "--base", old)
    assert result.code == 4
    assert project.git("rev-parse", "--short", "HEAD")[:7] in result.err


def test_two_finished_executables_without_configuration(tmp_path, project, stranger):
    empty = tmp_path / "empty"
    empty.mkdir()
    project.shares_machine = True
    other = shutil.copy(stranger, tmp_path / "other")
    result = project.call("ab", "--base-suite", f"'{stranger}'", "--head-suite", f"'{other}' --v=0", "--filter", "mix/1024", "--budget", "1s", "--json",
                          folder=empty)
    assert result.code == 0, result.err
    assert result.verdicts()["mix/1024"] in ("same", "unsure")
    assert result.json["findings"][0]["code"] == "W110"


def test_one_executable_compared_with_itself_gets_one_warning(tmp_path, project, stranger):
    project.shares_machine = True
    result = project.call("ab", "--base-suite", f"'{stranger}'", "--head-suite", f"'{stranger}'", "--filter", "mix/1024", "--budget", "1s", "--json",
                          folder=tmp_path)
    assert {f["code"] for f in result.json["findings"]} & {"W110", "W111"} == {"W111"}


def test_the_old_version_can_have_the_new_benchmarks(project):
    """As where one commit brings a benchmark and what it shows."""
    project.shares_machine = True
    project.write(work_dot_h=WORK_H.replace(WORK_H.splitlines()[3], FASTER.splitlines()[3]),
                  bench_dot_cpp=BENCH_CPP.replace('"second"', '"brought"'))
    project.commit("faster, and a benchmark of it")
    refs = "--base", "HEAD~1", "--head", "HEAD", "--filter", "brought", "--json"
    assert project.call("gate", *refs).verdicts() == {"brought": "new"}
    assert "--head-files FOLDER" in project.call("gate", *refs[:-1]).out
    result = project.call("gate", *refs, "--head-files", "bench.cpp")
    assert result.verdicts() == {"brought": "faster"}, result.out
    assert result.json["base"]["dirty"] and "both versions get the new bench.cpp" in result.err
    wrong = project.call("gate", *refs, "--head-files", "bnch.cpp")
    assert wrong.code == 2 and "--head-files: neither version has 'bnch.cpp'" in wrong.err
    project.write(work_dot_h=WORK_H.replace("second(", "renamed("), bench_dot_cpp=BENCH_CPP.replace("second(1000)", "renamed(1000)"))
    project.commit("another name, which the old version does not know")
    broken = project.call("gate", "--base", "HEAD~1", "--head-files", "bench.cpp")
    assert broken.code == 6 and "does not build with these files of the new one: bench.cpp" in broken.err, broken.err
