"""Tests costs that short runs or Google Benchmark's CPU time miss. The suite derives synthetic times from its arguments."""
import re

import pytest

SUITE = r"""#!/bin/sh
cost=$1
for argument; do
  case $argument in
    --benchmark_list_tests*) list=yes ;;
    --benchmark_filter=*) filter=${argument#*=} ;;
    --benchmark_out=*) out=${argument#*=} ;;
    --benchmark_min_time=*) seconds=${argument#*=} ;;
  esac
done
if [ "$list" ]; then
  [ "$filter" ] || printf 'BM_a\nBM_b\n'
  exit
fi
echo "$filter $seconds" >> "${0%/*}/asked"
[ -z "$BENCHMARK_MIN_WARMUP_TIME" ] || echo "$seconds" >> "${0%/*}/warmed_up"
comma=
{
  echo '{"benchmarks": ['
  for name in BM_a BM_b; do
    case $filter in *$name*) ;; *) continue ;; esac
    cpu=1000 real=1000
    case $name/$cost/$seconds in
      BM_a/rare/0.0*) ;;
      BM_a/rare/*) cpu=2700 real=2700 ;;
      BM_a/late_sleep/0.0*) ;;
      BM_a/late_sleep/* | BM_a/sleep/*) real=2700 ;;
      BM_a/worker/*) cpu=100 real=2700 ;;
      BM_a/page_faults/*) [ "$MALLOC_TRIM_THRESHOLD_" ] || cpu=2700 real=2700 ;;
    esac
    noise=$((${#SWARMPERF_PADDING} % 10))
    echo "$comma{\"name\": \"$name\", \"iterations\": 1000000, \"real_time\": $real.$noise, \"cpu_time\": $cpu.$noise, \"time_unit\": \"ns\"}"
    comma=,
  done
  echo ']}'
} > "$out"
"""


def compare(project, cost):
    project.write(**{"suite.sh": SUITE})
    suite = "sh ./suite.sh"
    result = project.call("ab", "--base-suite", f"{suite} none", "--head-suite", f"{suite} {cost}", "--json")
    return result.code, {row["benchmark"]: row for row in result.json["results"]}


@pytest.mark.parametrize("cost, note", [("rare", "means of long runs"), ("page_faults", ""), ("sleep", "by real time"),
                                        ("worker", "by real time"), ("late_sleep", "by real time")])
def test_a_cost_that_short_runs_or_cpu_time_hide_is_found(project, cost, note):
    code, rows = compare(project, cost)
    assert (code, rows["BM_a"]["verdict"], rows["BM_b"]["verdict"]) == (0, "slower", "same")
    assert rows["BM_a"]["head"] / rows["BM_a"]["base"] == pytest.approx(2.7, rel=0.01)
    assert note in (rows["BM_a"]["note"] or "")


def test_each_benchmark_gets_four_short_pairs_in_its_own_processes_and_a_plain_one(project):
    assert compare(project, "none")[0] == 0
    calls = [line.split() for line in (project.folder / "asked").read_text().splitlines()]
    short = [names for names, seconds in calls if 0.02 < float(seconds) < 0.03]
    long = [names for names, seconds in calls if float(seconds) > 0.3]
    assert set(short) == {"^(BM_a)$", "^(BM_b)$"} and long == ["^(BM_a|BM_b)$"] * 2
    for name in set(short):  # A pair that the host disturbed is repeated.
        assert short.count(name) >= 8


def test_the_seconds_and_processes_of_each_step_are_reported(project):
    project.write(**{"suite.sh": SUITE})
    arguments = "ab", "--base-suite", "sh ./suite.sh none", "--head-suite", "sh ./suite.sh other"
    steps = {step["name"]: step for step in project.call(*arguments, "--json").json["steps"]}
    measuring = len((project.folder / "asked").read_text().splitlines())
    assert steps["first pairs"]["processes"] >= 2 * 2 * 4 and steps["first pairs"]["seconds"] > 0
    assert steps["trials"]["processes"] == 0 and sum(step["processes"] for step in steps.values()) > measuring
    assert re.search(r"^first pairs +[\d.]+ +\d+$", project.call(*arguments, "--explain").out, re.MULTILINE)


def test_only_short_pairs_warm_up(project):
    assert compare(project, "none")[0] == 0
    lengths_s = [float(seconds) for seconds in (project.folder / "warmed_up").read_text().split()]
    assert len(lengths_s) >= 2 * 2 * 3
    assert max(lengths_s) < 0.1


def test_a_long_run_has_to_fit_into_the_limit(project):
    project.write(**{"bench.toml": 'schema = 1\n[[suite]]\nname = "s"\ncommand = "true"\nlong_run = "20s"\n'})
    result = project.call("list")
    assert result.code == 2
    assert 'add limit = "120s"' in " ".join(result.err.split())
