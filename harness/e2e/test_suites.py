"""Tests suites other than Google Benchmark, comparing two benchmarks of one side, and that a failing suite doesn't affect others."""

import sys

import pytest
from conftest import ROOT

import scripted

BROKEN = '[[suite]]\nname = "broken"\ncommand = "sh -c \'echo it wants a file >&2; exit 2\'"\n'


def test_two_benchmarks_of_one_side_are_compared(project):
    scripted.commit(project, {"old": 1000, "new": 800, "other": 5})
    result = project.call("ab", "HEAD", "--pair", "old,new", "--json", "-q")
    assert result.code == 0 and result.verdicts() == {"old -> new": "faster"}, result.err
    assert result.json["results"][0]["ratio"] == pytest.approx(0.8, abs=0.01)
    assert "W111" not in {f["code"] for f in result.json["findings"]}
    assert project.call("ab", "--pair", "new,old", "--json", "-q").verdicts() == {"new -> old": "slower"}
    for wrong, message in ((("--pair", "old,newer"), "doesn't name two benchmarks"),
                           (("HEAD", "HEAD~1", "--pair", "old,new"), "leave out the other side")):
        result = project.call("ab", *wrong)
        assert result.code == 2 and message in result.err, result.err


def test_two_commands_are_compared_without_a_bench_toml(project):
    (project.folder / "bench.toml").unlink()
    result = project.call("ab", "--kind", "command", "sleep 0.01", "sleep 0.03", "--json", "-q")
    assert result.code == 0 and result.verdicts() == {"sleep 0.01 -> sleep 0.03": "slower"}, result.err
    result = project.call("run", "--suite", "sleep 0.01", "--kind", "command", "--processes", "2", "--json", "-q")
    assert [r["benchmark"] for r in result.json["results"]] == ["sleep 0.01"], result.err
    assert "give its kind" in project.call("run", "--suite", "sleep 0.01").err


@pytest.mark.parametrize("kind", ["go", "nanobench"])
def test_a_project_may_use_other_benchmark_tools(project, kind):
    tool = ROOT / "harness/formats/adapters/fixture/tool.py"
    project.write(bench_dot_toml=f'schema = 1\n[[suite]]\nname = "tool"\nkind = "{kind}"\ncommand = "{sys.executable} {tool} {kind}"\n')
    result = project.call("run", "--processes", "2", "--json", "-q")
    assert result.code == 0 and len({r["benchmark"] for r in result.json["results"]}) == 3, result.err
    assert sorted(r["median"] for r in result.json["results"] if r["metric"] == "time") == pytest.approx([400e-9, 900e-9, 40e-6])


def test_an_unknown_kind_is_refused_with_a_list_of_valid_ones(project):
    project.write(bench_dot_toml='schema = 1\n[[suite]]\nname = "x"\nkind = "rust"\ncommand = "x"\n')
    result = project.call("list")
    assert result.code == 2 and "kind has to be one of benchmark, command, benchmarkjs" in result.err


def test_a_failing_suite_does_not_stop_bisect_or_backfill(project):
    commits = [scripted.commit(project, {"work": time, f"of-{number}": 1}, BROKEN)
               for number, time in enumerate([1000, 1000, 1100, 1100])]
    result = project.call("bisect", "work", commits[0], "--json")
    assert result.code == 0 and result.json["found"]["commit"] == commits[2], result.err
    assert result.err.count("left out  suite broken") >= 1 and "it wants a file" in result.err
    result = project.call("bisect", "absent", commits[0])
    assert result.code == 5 and "no suite that can be listed has absent" in result.err, result.err
    result = project.call("backfill", f"{commits[0]}..HEAD", "--processes", "2")
    assert result.code == 0 and "4 commits measured" in result.out and "it wants a file" in result.out, result.err
