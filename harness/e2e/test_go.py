"""Go's benchmarks, in the forms that people write. Each reports a made-up time, so the tests don't depend on the machine, and notes how it was called."""

import os
import shutil
import sqlite3
import subprocess

import pytest
from conftest import ONE_PAIR

pytestmark = [pytest.mark.extended, pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")]

HEAD = """package shop

import ("fmt"; "os"; "testing"; "time")

var sink int
var _ = time.Now

func note(b *testing.B) {
    b.ReportMetric(float64(1000*Cost()), "ns/op")
    file, _ := os.OpenFile(os.Getenv("NOTES"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
    fmt.Fprintln(file, os.Getpid(), b.Name(), b.N, "debug:"+os.Getenv("GODEBUG"))
    file.Close()
}

func work() { for i := 0; i < 2000*Cost(); i++ { sink = sink*31 + i } }
"""
PLAIN = "func BenchmarkPlain(b *testing.B) { for i := 0; i < b.N; i++ { work() }; note(b) }\n"
LOOP = """func BenchmarkLoop(b *testing.B) {
    calls := 0
    for b.Loop() { work(); calls++ }
    if calls != b.N { b.Fatal(calls, "calls, but b.N is", b.N) }
    note(b)
}
"""


def has_loop():
    return subprocess.run(["go", "doc", "testing.B.Loop"], capture_output=True).returncode == 0


def library(cost):
    return f"package shop\n\n//go:noinline\nfunc Cost() int {{ return {cost} }}\n"


def commit(project, files):
    for name, text in files.items():
        (project.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (project.folder / name).write_text(text)
    project.commit("a state")


def triple_the_cost(project, benchmarks, command="./shop.test", build="go test -c -o shop.test ."):
    toml = f"schema = 1\n[build]\ncommands = ['{build}']\n[[suite]]\nname = 'go'\nkind = 'go'\ncommand = '{command}'\nlong_run = '0.1s'\n"
    commit(project, {"go.mod": "module example.org/shop\n\ngo 1.21\n", ".gitignore": "/shop.test\n", "bench.toml": toml,
                     "shop.go": library(1), "shop_test.go": HEAD + benchmarks})
    commit(project, {"shop.go": library(3)})
    project.shares_machine = True
    project.environment["NOTES"] = str(project.folder.parent / "notes")


@pytest.fixture
def with_clock(theirs, clocked):
    return theirs


def gate(project, *more):
    return project.call("gate", "--base", "HEAD~1", "--layout", "as-built", "--json", *more)


def notes(project):
    return [line.split() for line in (project.folder.parent / "notes").read_text().splitlines()]


def iterations_of_pairs(project):
    with sqlite3.connect(project.db) as store:
        return store.execute("SELECT min(iterations), max(iterations) FROM launch JOIN sample ON launch = launch.id JOIN series ON series = series.id "
                             "WHERE side != 'solo' AND failure = '' AND metric = 'time' AND benchmark LIKE 'Benchmark%' "
                             "GROUP BY session, series, round HAVING count(*) = 2").fetchall()


def test_both_versions_run_the_same_iterations_and_a_loop_is_entered_once(with_clock):
    triple_the_cost(with_clock, PLAIN + (LOOP if has_loop() else ""))
    result = gate(with_clock, "--all", "--pairing", "shared")
    assert result.code == 1 and set(result.verdicts().values()) == {"slower"}, result.out + result.err
    pairs = iterations_of_pairs(with_clock)
    assert pairs and all(fewest == most for fewest, most in pairs), pairs
    processes = [process for process, name, *_ in notes(with_clock) if name == "BenchmarkLoop"]
    assert max(map(processes.count, processes), default=1) <= 4, "only counting its allocations calls it again"


def test_only_short_pairs_get_the_quiet_collector_and_the_users_settings_win(with_clock):
    triple_the_cost(with_clock, PLAIN)
    with_clock.environment["GODEBUG"] = "madvdontneed=1"
    assert gate(with_clock, "--all", "--pairing", "shared").code == 1
    assert {setting for *_, setting in notes(with_clock)} == {"debug:madvdontneed=1", "debug:gcstoptheworld=1,madvdontneed=0,madvdontneed=1"}


def test_the_time_of_a_stopped_timer_limits_the_iterations(theirs):
    triple_the_cost(theirs, "func BenchmarkStopped(b *testing.B) {\n"
                            "    for i := 0; i < b.N; i++ { b.StopTimer(); time.Sleep(time.Millisecond); b.StartTimer(); sink++ }\n    note(b)\n}\n",
                    "go test .")
    assert theirs.call("run").code == 0
    assert 2 <= max(int(iterations) for _, _, iterations, _ in notes(theirs)) < 1000


@pytest.mark.parametrize("command", ["go test . -benchtime=200x", "./shop.test -test.benchtime 200x"])
def test_the_users_number_of_iterations_wins(theirs, command):
    triple_the_cost(theirs, PLAIN, command)
    subprocess.run(["go", "test", "-c", "-o", "shop.test", "."], cwd=theirs.folder, check=True)
    assert theirs.call("run").code == 0
    assert {iterations for _, _, iterations, _ in notes(theirs)} == {"1", "200"}


def test_a_benchmark_runs_after_the_one_that_fills_its_data(theirs):
    triple_the_cost(theirs, """func BenchmarkStore(b *testing.B) {
    items := 0
    b.Run("load", func(b *testing.B) { items = 1000; b.ReportMetric(5000, "ns/op") })
    b.Run("digest", func(b *testing.B) {
        total := 2
        for i := 0; i < items; i++ { total += Cost() }
        b.ReportMetric(float64(total), "ns/op")
    })
}
""")
    for more in ("--all",), ():
        result = gate(theirs, *more)
        assert result.verdicts() == {"BenchmarkStore/load": "same", "BenchmarkStore/digest": "slower"}, result.out + result.err


def test_a_program_without_our_clock_takes_turns_and_says_why(theirs):
    triple_the_cost(theirs, PLAIN, build="GOFLAGS= go test -c -o shop.test .")
    result = gate(theirs, "--all")
    reasons = [finding["text"] for finding in result.json["findings"] if finding["code"] == "N060"]
    assert result.code == 1 and len(reasons) == 1 and 'the package "testing"' in reasons[0], result.out + result.err


# Without a workspace, the module app uses a release of the module shop.
TWO_MODULES = {
    "app/go.mod": "module example.org/app\n\ngo 1.21\n\nrequire example.org/shop v1.0.0\n\nreplace example.org/shop v1.0.0 => ../release\n",
    "app/app_test.go": 'package app\n\nimport ("testing"; "example.org/shop")\n\n'
                       'func BenchmarkOrder(b *testing.B) { b.ReportMetric(float64(shop.Cost()), "ns/op") }\n',
    ".gitignore": "go.work\n*.test\n", **{f"{folder}/{name}": text for folder in ("shop", "release")
                                          for name, text in (("go.mod", "module example.org/shop\n\ngo 1.21\n"), ("shop.go", library(100)))}}


@pytest.mark.parametrize("workspace", ["use ./app\nuse ./shop", "use ./app\nreplace example.org/shop v1.0.0 => ./shop"], ids=["use", "replace"])
def test_init_creates_an_ignored_workspace_again(theirs, workspace):
    commit(theirs, TWO_MODULES | {"go.work": f"go 1.21\n\n{workspace}\n"})
    theirs.shares_machine = True
    assert theirs.call("init", "--no-ci").code == 0
    theirs.commit("measure")
    commit(theirs, {"shop/shop.go": library(300)})
    result = gate(theirs)
    assert result.code == 1, result.out + result.err


@pytest.mark.parametrize("start", ["[[suite]]\ncommand = 'go test -C app .'",
                                   "[build]\ncommands = ['(cd app && GOWORK=off go test -c -o ../bench.test)']\n[[suite]]\ncommand = './bench.test'"],
                         ids=["command", "build"])
def test_a_change_that_only_an_ignored_workspace_reaches_gets_no_verdict(theirs, start):
    commit(theirs, TWO_MODULES | {"bench.toml": f"schema = 1\n{start}\nname = 'go'\nkind = 'go'\n", "go.work": "go 1.21\n\nuse (\n./app\n./shop\n./tool\n)\n",
                                  "tool/go.mod": "module example.org/tool\n\ngo 1.21\n", "tool/tool.go": "package tool\n"})
    theirs.shares_machine = True
    commit(theirs, {"tool/tool.go": "package tool\n\nvar Unused = 1\n", "shop/README.md": "Shop\n"})
    assert gate(theirs).code == 0
    commit(theirs, {"shop/shop.go": library(300)})
    result = gate(theirs)
    assert result.code == 3 and "shop/shop.go through go.work" in result.err and "go work init ./app ./shop ./tool" in result.err, result.out + result.err


@pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="needs two cores")
def test_garbage_and_a_parallel_setup_do_not_make_a_benchmark_take_turns(with_clock):
    triple_the_cost(with_clock, """
var kept [4096]*[64]int
func spread(calls int) {
    done := make(chan bool)
    for g := 0; g < 2; g++ { go func() { for i := 0; i < calls; i++ { work() }; done <- true }() }
    <-done; <-done
}
func BenchmarkGarbage(b *testing.B) {
    spread(500)
    b.ResetTimer()
    for i := 0; i < b.N; i++ { kept[i%len(kept)] = new([64]int) }
    note(b)
}
func BenchmarkParallel(b *testing.B) { spread(b.N); note(b) }
""")
    assert gate(with_clock, "--all", "--no-cause").code == 1
    with sqlite3.connect(with_clock.db) as store:
        pairings = set(store.execute("SELECT benchmark, pairing FROM launch JOIN sample ON launch = launch.id JOIN series ON series = series.id "
                                     "WHERE side != 'solo' AND benchmark LIKE 'Benchmark%' AND launch.mode = 'time'"))
    assert pairings == {("BenchmarkGarbage", "twin"), ("BenchmarkParallel", "alternate")}


def test_a_suite_behind_a_script_says_that_its_layout_is_fixed(theirs):
    triple_the_cost(theirs, PLAIN, command='sh -c "./shop.test \\"$@\\"" sh')
    result = theirs.call("gate", "--base", "HEAD~1", "--no-cause")
    assert result.code == 1 and "a suite has to start the program itself" in " ".join(result.out.split()), result.out + result.err


def test_a_listing_reports_the_time_of_its_benchmarks_without_their_shared_setup(theirs):
    """The rest counts as the start, which decides whether benchmarks share processes."""
    commit(theirs, {"run.sh": './shop.test "$@" && cat "$SWARMPERF_ANSWER.benchmarks_s" >> "$NOTES"\n'})
    triple_the_cost(theirs, """
func BenchmarkMany(b *testing.B) {
    time.Sleep(2 * time.Second)
    for i := 0; i < 3; i++ { b.Run(fmt.Sprint(i), func(b *testing.B) { time.Sleep(10 * time.Millisecond); for i := 0; i < b.N; i++ { work() } }) }
}
""", command="sh run.sh")
    assert gate(theirs, "-f", "no such benchmark").code == 2  # It lists both versions first.
    first, *others = (float(seconds) for (seconds,) in notes(theirs)[:3])
    assert first < 2 and len(others) == 2 and min(others) >= 0.01


@pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="needs two cores")
def test_a_parallel_benchmark_gets_single_runs_with_the_usual_collector(with_clock):
    triple_the_cost(with_clock, "func BenchmarkParallel(b *testing.B) { b.RunParallel(func(pb *testing.PB) { for pb.Next() { work() } }); note(b) }\n")
    assert gate(with_clock, "--all", "--no-cause").code == 1
    with sqlite3.connect(with_clock.db) as store:
        launches = set(store.execute("SELECT pairing, length(data) / 8 FROM launch JOIN sample ON launch = launch.id JOIN series ON series = series.id "
                                     "WHERE side != 'solo' AND benchmark = 'BenchmarkParallel' AND metric = 'time'"))
    assert launches == {("alternate", 1)}
    assert not any("gcstoptheworld" in setting for *_, setting in notes(with_clock))


def test_an_edited_test_file_only_counts_for_the_benchmarks_of_its_package(theirs):
    triple_the_cost(theirs, PLAIN)
    for folder, package in (("other/", "other"), ("", "shop")):
        for size in (1, 2):
            commit(theirs, {f"{folder}size_test.go": f'package {package}\n\nimport "testing"\n\nvar size = {size}\n\n'
                                                     "func BenchmarkSize(b *testing.B) {\n\tb.Skip(size)\n}\n"})
        result = gate(theirs, *ONE_PAIR)
        assert ("W134" in result.steady_findings()) == (package == "shop"), result.out + result.err
