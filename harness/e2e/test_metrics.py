"""Tests metrics beside the time, with a suite whose numbers are all made up."""
import json
import sqlite3
import sys

import pytest

# `shop.json` has each metric's declaration, value and noise. A metric without a unit is a counter that the suite doesn't declare.
SUITE = """import json, os, sys
metrics = json.load(open("shop.json"))
flags = dict(flag.lstrip("-").partition("=")[::2] for flag in sys.argv[1:])
noise = len(os.environ.get("SWARMPERF_PADDING", "")) % 101 / 50 - 1
entry = {"name": "shop", "run_type": "iteration", "iterations": 100, "cpu_time": 1000 + noise, "real_time": 1000 + noise, "time_unit": "ns"}
entry.update({name: one["value"] + noise * one.get("noise", 0) for name, one in metrics.items()})
declared = [{"name": name, **one} for name, one in metrics.items() if "unit" in one]
context = {"swarmperf": json.dumps({"protocol": 1, "threads": "single", "benchmarks": [{"name": "shop", "tags": ["gate"], "metrics": declared}]})}
json.dump({"context": context, "benchmarks": [] if "benchmark_list_tests" in flags else [entry]}, open(flags["benchmark_out"], "w"))
"""
METRICS = {
    "memory_bytes": {"unit": "B", "kind": "bytes", "value": 1e7, "noise": 1e4},
    "tokens": {"unit": "1", "exact": True, "value": 9000},
    "saved": {"unit": "1", "kind": "share", "better": "more", "exact": True, "value": 0.5},
    "growth": {"unit": "B", "kind": "bytes", "least_change": 1e5, "value": 0, "noise": 1e4},
    "misses": {"value": 100, "noise": 0.1},
}
JUDGED = '[gate]\nmetrics = ["time", "declared"]\nfail_on = ["slower", "failed"]\n'


def edit(project, **changes):
    """Each change is a value, a part of a declaration, or None to drop the metric."""
    metrics = METRICS | {name: METRICS.get(name, {}) | (change if isinstance(change, dict) else {"value": change}) for name, change in changes.items()}
    project.write(shop_dot_json=json.dumps({name: one for name, one in metrics.items() if one["value"] is not None}))


def start(project, settings=JUDGED, **changes):
    project.write(**{"suite.py": SUITE, "suite.sh": f"exec '{sys.executable}' -IS suite.py \"$@\"\n",
                     "bench.toml": f'schema = 1\n[[suite]]\nname = "all"\ncommand = "sh suite.sh"\n{settings}'})
    edit(project, **changes)
    return project.commit("a shop")


def gate(project, *options, **changes):
    edit(project, **changes)
    result = project.call("gate", "--base", "HEAD", "--json", "--no-cause", *options)
    assert "results" in result.json, result.out
    return result, {row["metric"]: row for row in result.json["results"]}


def test_a_clear_change_is_only_a_remark_by_default(theirs):
    start(theirs, "")
    result, rows = gate(theirs, memory_bytes=3e7, misses=200, growth=5e4)
    remarks = sorted(finding["text"].split(" (")[0] for finding in result.json["findings"] if finding["code"] == "N082")
    assert (result.code, list(rows)) == (0, ["time"])
    assert [remark.split()[0] for remark in remarks] == ["memory_bytes", "misses"]


@pytest.mark.parametrize("metric, value, words", [("memory_bytes", 3e7, "needs 3.0 times the memory"), ("tokens", 9900, "is 10 % higher"),
                                                  ("saved", 0.4, "goes from 50 % to 40 %"), ("growth", 1e6, "goes from")])
def test_a_worse_metric_fails_in_its_own_words(theirs, tmp_path, metric, value, words):
    start(theirs)
    result, rows = gate(theirs, "--markdown", str(tmp_path / "comment.md"), **{metric: value})
    assert result.code == 1 and f"shop [{metric}] {words}" in result.json["headline"]
    assert {name: row["verdict"] for name, row in rows.items() if row["verdict"] != "same"} == {metric: "slower"}
    assert rows["time"]["pairs"] == 4 and " worse | " in (tmp_path / "comment.md").read_text()


def test_an_override_can_name_a_metric(theirs):
    start(theirs, JUDGED + '[[override]]\nbenchmarks = "*"\nmetric = "tok*"\ntolerance = "30%"\n')
    _, rows = gate(theirs, tokens=10800, memory_bytes=1.2e7)
    assert (rows["tokens"]["verdict"], rows["memory_bytes"]["verdict"]) == ("same", "slower")


@pytest.mark.parametrize("minimum, verdict", [("10", "same"), ('"10"', "same"), ('"10B"', "slower")])
def test_a_counter_can_have_a_minimum(theirs, minimum, verdict):
    start(theirs, f'metrics = {{ misses = "less" }}\n{JUDGED}[[override]]\nbenchmarks = "*"\nmetric = "misses"\nminimum = {minimum}\n',
          misses={"value": 0, "noise": 0})
    result, rows = gate(theirs, misses={"value": 1, "noise": 0})
    assert rows["misses"]["verdict"] == verdict and ("has another unit" in result.out) == (verdict == "slower")


def test_a_counter_can_reach_zero_and_infinity(theirs):
    start(theirs, 'metrics = { misses = "less" }\n' + JUDGED + "allow_accept = true\n")
    result, rows = gate(theirs, misses=float("inf"))
    assert result.code == 1 and rows["misses"]["verdict"] == "slower"
    theirs.call("accept", "--reason", "nothing is cached any more")
    assert theirs.call("gate", "--base", "HEAD", "--no-cause").code == 0
    edit(theirs, misses={"value": 0, "noise": 0})
    shown = theirs.call("gate", "--base", "HEAD", "--no-cause").out
    assert "better" in shown and "x less" not in shown, shown


def test_a_history_draws_a_count_where_its_runs_were(theirs):
    first = start(theirs, 'metrics = { misses = "less" }\n' + JUDGED, misses={"value": 1e6, "noise": 3e4})
    for value in 100, 200:
        edit(theirs, misses={"value": value, "noise": 0.03 * value})
        theirs.commit(f"{value} misses")
    assert theirs.call("backfill", f"{first}..HEAD").code == 0
    (regression,) = theirs.call("regressions", "--json").json["results"]
    steps = [row for row in theirs.call("trend", "--json").json["results"] if row["metric"] == "misses"]
    assert regression["metric"] == "misses" and sorted(row["after"] for row in steps) == pytest.approx([100, 200], rel=0.15), steps


def test_the_declaration_of_the_base_decides(theirs):
    start(theirs)
    for edited in {"better": "more"}, {"least_change": 1e9}:
        assert gate(theirs, tokens={"value": 20000, **edited})[0].code == 1
    result, _ = gate(theirs, tokens=None, saved={"better": "less"})
    assert result.code == 0 and "drops shop [tokens], and redefines shop [saved]" in result.json["headline"]


def test_one_line_declares_a_counter(theirs):
    start(theirs, 'metrics = { misses = "less" }\n' + JUDGED)
    assert [gate(theirs, misses=value)[1]["misses"]["verdict"] for value in (50, 101, 200)] == ["faster", "same", "slower"]
    assert "drops shop [misses]" in gate(theirs, misses=None)[0].json["headline"]
    start(theirs, 'metrics = { misses = "fewer" }\n')
    refused = theirs.call("list")
    assert refused.code == 2 and '"less", "more" or "tail"' in refused.err


def test_a_declared_metric_that_the_base_does_not_report_is_named(theirs):
    start(theirs, 'metrics = { mises = "less", errors = "less" }\n' + JUDGED)
    result, _ = gate(theirs, errors=500)
    warnings = " ".join(finding["text"] for finding in result.json["findings"] if finding["code"] == "W171")
    assert result.code == 0 and "mises: no benchmark reports it" in warnings and "errors: only the new version reports it" in warnings


@pytest.mark.extended
def test_numbers_in_extra_info_are_metrics(theirs, clocked):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    suite = f'[[suite]]\nname = "all"\nkind = "pytest"\ncommand = "{sys.executable} -m pytest test_shop.py"\nmetrics = {{ queries = "less" }}\n'
    suite += 'long_run = "0.1s"\n'
    test = "import shop\ndef test_rows(benchmark):\n    benchmark.extra_info.update(queries=benchmark(shop.rows), unit='rows')\n"
    theirs.write(bench_dot_toml="schema = 1\n" + suite + JUDGED, test_shop_dot_py=test, shop_dot_py="def rows(): return 2\n")
    theirs.commit("a shop")
    theirs.write(shop_dot_py="def rows(): return 51\n")
    result = theirs.call("gate", "--base", "HEAD", "--metrics", "declared", "--json")
    assert [(row["metric"], row["verdict"], row["base"], row["head"]) for row in result.json["results"]] == [("queries", "slower", 2, 51)]


def test_an_outlier_in_each_run_hides_no_step_of_a_history(theirs):
    # A counter outside the checkouts makes every third process of a version report four times as much.
    counter = theirs.folder.parent / "count"
    outliers = f"""with open({str(counter)!r} + str(entry["misses"] > 150), "a") as file:
    file.write("x")
    entry["misses"] *= 4 if file.tell() % 3 == 0 else 1
"""
    first = start(theirs, 'metrics = { misses = "less" }\n' + JUDGED)
    theirs.write(suite_dot_py=SUITE.replace("declared = [", outliers + "declared = ["))
    theirs.commit("outliers")
    edit(theirs, misses=200)
    step = theirs.commit("more misses")
    assert theirs.call("backfill", f"{first}..HEAD").code == 0
    trend = theirs.call("trend").out
    assert "shop [misses]" in trend and step[:7] in trend, trend


def test_a_step_of_a_history_only_judges_the_figures_that_look_changed(theirs):
    first = start(theirs)
    edit(theirs, memory_bytes=3e7)
    theirs.commit("more memory")
    result = theirs.call("backfill", f"{first}..HEAD", "--json")
    assert [(step["metric"], round(step["change"], 1)) for step in result.json["steps"]] == [("memory_bytes", 2.0)], result.err
    query = ("SELECT metric FROM verdict JOIN series ON series.id = verdict.series JOIN session ON session.id = verdict.session "
             "WHERE json_extract(details, '$.history') = 'step'")
    assert sqlite3.connect(theirs.db).execute(query).fetchall() == [("memory_bytes",)]


@pytest.mark.parametrize("is_marked, pairings", [(True, {"alternate"}), (False, {"twin", "alternate"})])
def test_a_percentile_is_measured_in_turns(theirs, is_marked, pairings):
    p99 = {"unit": "ns", "kind": "time", "value": 500, "tail": is_marked}
    start(theirs, p99_ns=p99)
    assert gate(theirs, p99_ns=p99, tokens=9001)[1]["p99_ns"]["verdict"] == "same"
    query = "SELECT pairing FROM launch JOIN sample ON sample.launch = launch.id JOIN series ON series.id = sample.series WHERE metric = 'p99_ns'"
    assert {row[0] for row in sqlite3.connect(theirs.db).execute(query)} == pairings


def test_a_warning_names_benchmarks_whose_memory_is_unknown(theirs):
    start(theirs)
    result, _ = gate(theirs, "--metrics", "time,memory", tokens=9001)
    assert result.code == 0 and any(one["code"] == "W150" and "memory of shop" in one["text"] for one in result.json["findings"])


def test_bisect_trend_and_baseline_follow_a_metric(theirs):
    commits = [start(theirs)]
    for number in range(1, 8):
        edit(theirs, tokens=9000 if number < 4 else 12000, misses=100 + number / 100)
        commits.append(theirs.commit(f"step {number}"))
    found = theirs.call("bisect", "shop", commits[0], "--metric", "tokens")
    assert found.code == 0 and commits[4][:10] in found.out[found.out.index("FOUND"):], found.out + found.err
    assert "declares no metric 'coins'" in theirs.call("bisect", "shop", commits[0], "--metric", "coins").err
    assert theirs.call("backfill", f"{commits[0]}..HEAD").code == 0
    trend = theirs.call("trend").out
    assert "shop [tokens]" in trend and commits[4][:7] in trend, trend
    assert theirs.call("run").code == theirs.call("baseline", "bless").code == 0
    edit(theirs, tokens=24000)
    theirs.call("run")
    assert "shop [tokens]" in theirs.call("compare", "@blessed", "@last").out


def test_try_improves_one_metric_and_guards_the_others(theirs):
    start(theirs, JUDGED + '[try]\nmetric = "tokens"\neditable = ["shop.json"]\n')
    edit(theirs, tokens=8000, memory_bytes=2e7)
    dropped = theirs.call("try")
    assert dropped.code == 1 and "makes shop [memory_bytes] worse" in dropped.out, dropped.out + dropped.err
    edit(theirs, tokens=8000)
    kept = theirs.call("try")
    assert kept.code == 0 and "tokens" in kept.out, kept.out + kept.err
