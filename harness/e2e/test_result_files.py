"""Tests people's result files in `import` and `compare`, and input that's beyond the limits."""

import json
import os
import signal
import subprocess

import pytest

SUITE = 'schema = 1\n[[suite]]\nname = "a"\ncommand = "true"\n'
DEEP = "[" * 200_000 + "]" * 200_000


def shell(project, line):
    return subprocess.run(["bash", "-c", line, project.tool], cwd=project.folder, env=project.environment, capture_output=True, text=True)


def rows_of(project, old, new):
    project.write(old=old, new=new)
    result = project.call("compare", "old", "new")
    assert result.code == 0, result.err
    return [" ".join(line.split()) for line in result.out.split("\n\n")[1].splitlines()]


def named_values(time):
    return json.dumps([{"name": "parse", "unit": "ms", "value": time}, {"name": "score", "unit": "points", "value": 3}])


def vitest(time):
    benchmarks = [{"name": "total", "samples": [], "mean": 9, "median": time}, {"name": "skipped"}]
    return json.dumps({"files": [{"groups": [{"fullName": "cart.bench.ts > cart", "benchmarks": benchmarks}]}]})


@pytest.mark.parametrize("text, name", [(named_values, "parse"), (vitest, "cart.bench.ts > cart > total"),
                                        ("header\nparse large: {} ms\n".format, "parse large"),
                                        ("parse: {} ms\rprint: 1.0 ms\r".format, "parse")])
def test_results_of_scripts_and_vitest_are_read(theirs, text, name):
    row = rows_of(theirs, text(0.5), text(1.0))[1]
    assert row.startswith(name) and "1.000 ms +100.0 %" in row
    assert theirs.call("import", "new").code == 0 and f"{name},own," in theirs.call("export", "--format", "csv").out


def test_a_damaged_list_loses_nothing_without_a_warning(theirs):
    theirs.write(cut=named_values(1)[:-20], edited=named_values(1).replace('"value": 3', '"valeu": 3'))
    assert theirs.call("import", "cut").code == 2
    assert 'record 2: "value" is missing' in theirs.call("import", "edited").out


def test_results_come_through_pipes(theirs):
    theirs.write(old=named_values(1), new=named_values(2))
    assert "1 session" in shell(theirs, 'cat old | "$0" import /dev/stdin').stdout
    assert "1 session" in shell(theirs, 'gzip < new | "$0" import -').stdout
    assert "+100.0 %" in shell(theirs, 'cat new | "$0" compare <(cat old) -').stdout
    assert shell(theirs, '"$0" compare <(cat old) new <(cat new)').stdout.count("+100.0 %") == 2
    endless = theirs.call("import", "/dev/zero")
    assert endless.code == 2 and "256 MiB" in endless.err


def test_compare_shows_the_median_of_each_file(theirs):
    def jmh(values):
        return json.dumps([{"benchmark": "total", "mode": "ss", "primaryMetric": {"scoreUnit": "ms/op", "rawData": [values]}}])
    titles, row = rows_of(theirs, jmh([10, 50]), jmh([6.0, 6.2]))
    assert "30.00 ms 6.100 ms -79.7 %" in row and "processes" not in titles


def test_compare_lists_the_slower_rows_of_benchmem_first(theirs):
    def go(*benchmarks):
        return "".join(f"Benchmark{name}-4 1000 {time}.{run} ns/op {size} B/op {size // 200} allocs/op\n"
                       for run in range(10) for name, time, size in benchmarks)
    rows = rows_of(theirs, go(("Fast", 900, 0), ("Parse", 100, 0)), go(("Fast", 100, 0), ("Parse", 180, 208), ("New", 5, 0)))
    assert [row.split()[-1] for row in rows[1:7]] == ["slower"] * 3 + ["faster", "same", "same"]
    assert "BenchmarkParse [B/op] 0 B 208 B +208 B [+208 B, +208 B] slower" in rows
    assert rows[7:] == ["only in head BenchmarkNew native"]


def test_edited_names_and_rows_are_kept_or_reported(theirs):
    rows = [{"name": name, "run_type": kind, "iterations": 1, "real_time": 1, "cpu_time": 1}
            for name, kind in [("BM_A", "Iteration"), ("BM_B", "iteraton")]]
    theirs.write(a_dot_csv="benchmark,value\nparse small,1\nparse\u00a0small,1\n", b_dot_json=json.dumps({"context": {}, "benchmarks": rows}))
    assert "invisible character" in theirs.call("import", "a.csv").out
    assert "('BM_B'): run_type is 'iteraton'" in theirs.call("import", "b.json").out
    assert "BM_A" in theirs.call("export", "--format", "csv").out


@pytest.mark.parametrize("file, text, command", [
    ("series.json", '{"name": "a", "values": ' + DEEP + "}", ["trend", "--input", "series.json"]),
    ("data.js", 'window.BENCHMARK_DATA = {"entries": ' + DEEP + "}", ["import", "data.js"]),
    ("bench.toml", SUITE + ".".join("a" * 1000) + " = 1", ["list"]),
    ("bench.toml", SUITE + "[" + ".".join("a" * 1000) + "]", ["list"]),
    ("bench.toml", SUITE + "x = " + ("{" + "a." * 200 + "a = ") * 200 + "1" + "}" * 200, ["list"]),
    ("bench.toml", SUITE + 'kind = "metric"\npattern = "' + "(" * 300 + "a" + ")" * 300 + '"', ["list"]),
    ("bench.toml", SUITE + 'kind = "metric"\npattern = "(' + "a" * 200_000 + ')"', ["list"]),
    ("bench.toml", SUITE, ["list", "--filter", "re:" + "(" * 50_000 + ")" * 50_000]),
], ids=["series", "data.js", "dotted key", "table", "inline tables", "nested pattern", "long pattern", "filter"])
def test_deep_input_is_refused_with_its_limit(theirs, file, text, command):
    theirs.write(**{file: text})
    result = theirs.call(*command)
    assert result.code == 2 and "256 levels" in result.err and len(result.err) < 1000, result.err[:1000]


def test_printed_units_can_be_typed(theirs):
    overrides = "".join(f'[[override]]\nbenchmarks = "a"\nmetric = "*"\nminimum = "{text}"\n'
                        for text in ["20 µs", "20\u00a0μs", "1.5 GiB", "12 k/s", "3 M", "2 allocs/op"])
    theirs.write(bench_dot_toml=SUITE + 'kind = "command"\nlimit = "1 m 30 s"\n[gate]\nbudget = "5 min"\n' + overrides)
    result = theirs.call("list")
    assert result.code == 0, result.err


def test_commands_for_ci_are_escaped_in_logs_but_not_in_files(theirs):
    theirs.write(a_dot_csv="benchmark,value\n::shop::parse ##[error],1\n")
    theirs.commit("Explain what it means if a program prints ::notice::hello and then goes on")
    assert theirs.call("import", "a.csv", "--commit", "HEAD").code == 0
    assert theirs.call("report", "-o", "page.html").code == 0
    assert "\\::shop" not in (theirs.folder / "page.html").read_text()
    exported = theirs.call("export", "--format", "bmf")
    assert list(exported.json) == ["::shop::parse ##[error]"] and "##[" not in exported.out
    for width in range(70, 130, 6):
        theirs.environment["COLUMNS"] = str(width)
        assert not any(line.lstrip().startswith("::") for line in theirs.call("log").out.splitlines())


def test_a_full_standard_output_is_a_full_disk(theirs):
    theirs.write(a_dot_csv="benchmark,value\na,1\n")
    assert shell(theirs, '"$0" import a.csv && "$0" export --format csv > /dev/full').returncode == 7


def test_a_killed_export_leaves_no_file(theirs):
    """SARIF's export lists the suites after it has opened its file, so a suite can kill it at the right moment."""
    theirs.write(bench_dot_toml='schema = 1\n[[suite]]\nname = "a"\nkind = "metric"\ncommand = "echo METRIC n=1"\nbetter = "less"\nexact = true\n')
    theirs.commit("a suite")
    assert theirs.call("ab", "HEAD", "-q").code == 0
    theirs.write(bench_dot_toml=SUITE.replace('"true"', '"sh stop.sh"'), stop_dot_sh='kill -KILL "$(head -n 1 pid)"')
    before = set(os.listdir(theirs.folder))
    assert shell(theirs, 'echo $$ > pid; exec "$0" export --format sarif -o all.json').returncode == -signal.SIGKILL
    assert set(os.listdir(theirs.folder)) == before | {"pid"}


def google_benchmark(**times):
    rows = [{"name": name.replace("__", "/"), "run_type": "iteration", "iterations": 10, "real_time": real * (1 + i / 1000), "cpu_time": cpu * (1 + i / 1000),
             "time_unit": "ms"} for name, (real, cpu) in times.items() for i in range(10)]
    return json.dumps({"context": {}, "benchmarks": rows})


def test_compare_chooses_between_real_and_cpu_time_as_the_gate_does(theirs):
    theirs.write(old=google_benchmark(workers=(1100, 2), sleeps=(100, 100), only_sleeps=(100, 100), computes=(101, 100), all__process_time=(300, 100)),
                 new=google_benchmark(workers=(2200, 2), sleeps=(110, 100), only_sleeps=(300, 0), computes=(102, 100), all__process_time=(600, 100)))
    result = theirs.call("compare", "old", "new", "--json").json
    ratios = {row["benchmark"]: round(row["ratio"], 2) for row in result["results"]}
    assert ratios == {"workers": 2, "sleeps": 1.1, "only_sleeps": 3, "computes": 1, "all/process_time": 1}
    assert any("real time is compared for only_sleeps and 2 more" in finding["text"] for finding in result["findings"])
    unchanged, _ = theirs.call("compare", "old", "old", "new", "--json").json["versions"]
    assert [round(row["base"], 1) for row in unchanged["results"] if row["benchmark"] == "workers"] == [1.1]
