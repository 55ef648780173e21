"""Tests a project's own benchmark script as a suite. The scripts print made-up figures, unless a clock is the subject."""

import json
import sys
import tomllib

import pytest

LINES = "echo 'parse large: 12.400 ms'\necho 'insert: 9000 ops/s'\n"
LIST = json.dumps([{"name": "parse large", "unit": "ms", "value": 12.4}, {"name": "insert", "unit": "ops/s", "value": 9000}])
BENCHER = json.dumps({"parse large": {"latency": {"value": 12.4e6}}, "insert": {"throughput": {"value": 9000}}})
SUITE = 'schema = 1\n[[suite]]\nname = "bench"\nkind = "metric"\ncommand = "sh bench.sh"\n'


def set_up(project, script, command="sh bench.sh", *options):
    project.write(bench_dot_sh=script)
    project.commit("a script")
    result = project.call("init", "--no-ci", "--suite", command, *options)
    assert result.code == 0, result.out + result.err
    project.commit("init")
    return result


def suite_of(project):
    return tomllib.loads((project.folder / "bench.toml").read_text())["suite"][0]


def gate(project, script):
    project.write(bench_dot_sh=script)
    return project.call("gate", "--base", "HEAD", "--json", "-q")


@pytest.mark.parametrize("script, command, file", [
    (LINES, "sh bench.sh", None),
    (f"echo 'setup: 3 ms'; echo '{LIST}' >&2", "sh bench.sh", None),
    (f"echo '{LIST}' > out.json; echo 'done in 2 s'", "sh bench.sh", "out.json"),
    (f"echo '{LIST}' > \"$1\"", "sh bench.sh out.json", "out.json"),
], ids=["lines", "list", "fixed file", "named file"])
def test_init_finds_the_figures_and_the_gate_names_the_slower_one(theirs, script, command, file):
    found = set_up(theirs, script, command)
    assert "parse large" in found.out and "12.4 ms" in found.out
    assert suite_of(theirs)["figures"] == {"parse large": "ms", "insert": "ops/s"} and suite_of(theirs).get("file") == file
    slower = gate(theirs, script.replace("9000", "7000") + "\necho 'cache warmed: 5 ms'\n")
    assert slower.code == 1 and slower.verdicts() == {"bench/parse large": "same", "bench/insert": "slower"}, slower.out


def test_a_suite_without_a_list_has_all_figures(theirs):
    theirs.write(bench_dot_toml=SUITE, bench_dot_sh=f"echo '{BENCHER}'")
    theirs.commit("Bencher's format")
    slower = gate(theirs, f"echo '{BENCHER}'".replace("124", "164"))
    assert slower.verdicts() == {"bench/parse large": "slower", "bench/insert/throughput": "same"}, slower.out


def test_a_pattern_captures_names_and_values(theirs):
    theirs.write(bench_dot_toml=SUITE + "pattern = '(\\w+)/(\\S+)'\nbetter = 'more'\n", bench_dot_sh="echo a/100; echo b/200")
    theirs.commit("a format of its own")
    assert gate(theirs, "echo a/50; echo b/400").verdicts() == {"bench/a": "slower", "bench/b": "faster"}


def test_one_process_gives_all_figures(theirs):
    log = theirs.folder.parent / "runs"
    script = f"echo >> '{log}'; for n in $(seq 60); do echo \"case $n: 1.000 ms\"; done\n"
    set_up(theirs, script)
    log.write_text("")
    result = gate(theirs, script + "true\n")
    assert result.code == 0 and len(result.verdicts()) == 60, result.out
    assert len(log.read_text()) <= 2 * (max(row["pairs"] for row in result.json["results"]) + 4)


def test_units_may_change_and_scenarios_may_go(theirs):
    set_up(theirs, LINES)
    assert gate(theirs, LINES.replace("12.400 ms", "1.240 s")).verdicts()["bench/parse large"] == "slower"
    removed = gate(theirs, "echo 'parse large: 12400 µs'")
    assert removed.verdicts() == {"bench/parse large": "same", "bench/insert": "missing"}, removed.out
    for broken in "echo 'parse large: -1.000 ms'", "echo nothing", LINES + "exit 3":
        assert gate(theirs, broken).code not in (0, 3), broken


BY_COSTS = "while read -r line; do echo \"$line\"; done < costs.txt\n"


@pytest.mark.parametrize("figures", ['figures = { parse = "ms", "[ok] render" = "ms" }\n', ""], ids=["listed", "unlisted"])
def test_a_figure_that_an_unedited_script_stops_printing_has_failed(theirs, figures):
    theirs.write(bench_dot_toml=SUITE + figures, bench_dot_sh=BY_COSTS, costs_dot_txt="parse: 12.400 ms\n[ok] render: 8.000 ms\n")
    theirs.commit("a script")
    theirs.write(costs_dot_txt="parse: 12.400 ms\n[ok] render: FAILED after 1.000 ms\n")
    for script in BY_COSTS, BY_COSTS + "echo done\n":
        result = gate(theirs, script)
        assert result.code == 5 and result.verdicts()["bench/[ok] render"] == "failed", result.out


def test_rounding_widens_the_interval_and_a_gain_may_round_to_zero(theirs):
    theirs.write(costs_dot_txt="coarse: 0.03 s\nnext: 0.03 s\ngain: 0.41 s\nfine: 0.75 s\n")
    set_up(theirs, BY_COSTS)
    theirs.write(costs_dot_txt="coarse: 0.03 s\nnext: 0.04 s\ngain: 0.00 s\nfine: 0.75 s\n")
    result = gate(theirs, BY_COSTS)
    expected = {"bench/coarse": "unsure", "bench/next": "unsure", "bench/gain": "faster", "bench/fine": "same"}
    assert result.code == 0 and result.verdicts() == expected, result.out
    assert {row["metric"] for row in result.json["results"]} == {"time"}


def test_a_slower_time_is_accepted_as_a_time(theirs):
    set_up(theirs, LINES)
    slower = LINES.replace("12.4", "18.6")
    assert gate(theirs, slower).code == 1
    assert theirs.call("accept", "--reason", "checks").code == 0
    (file,) = (theirs.folder / "baselines/accepted").iterdir()
    for metric in "time", "s":  # Earlier versions wrote "s".
        assert 'metric = "time"' in file.read_text()
        file.write_text(file.read_text().replace('"time"', f'"{metric}"'))
        assert gate(theirs, slower).code == 0


SLEEPS = """import time
def timed():
    start = time.perf_counter()
    time.sleep(0.3)
    return time.perf_counter() - start
print("timeout 30.5 s")
print(f"parse: 12.40 ms -> {1e3 * timed():.2f} ms")
"""


@pytest.mark.usefixtures("theirs")
def test_a_faster_clock_shows_which_number_is_measured(clocked):
    """The clock's factor is 10, and a factor of 2 is enough, so a late wake-up of over a second would still do."""
    clocked.write(bench_dot_py=SLEEPS)
    found = set_up(clocked, "", f"{sys.executable} bench.py")
    assert suite_of(clocked)["figures"] == {"parse": {"unit": "ms", "line": "parse: # {}"}}, found.out
    assert "doesn't follow the clock: timeout (30.5 s)" in found.out and "a gate will take" in found.out


def test_init_builds_first_and_refuses_a_script_that_only_prints_errors(theirs):
    theirs.write(bench_dot_sh="test -f built && echo 'parse: 12.400 ms' || echo 'No module named stopwatch'")
    theirs.commit("a script")
    refused = theirs.call("init", "--no-ci", "--suite", "sh bench.sh")
    assert refused.code == 2 and "stopwatch" in refused.err and not (theirs.folder / "bench.toml").exists(), refused.out
    built = theirs.call("init", "--no-ci", "--suite", "sh bench.sh", "--build", "touch built")
    assert built.code == 0 and suite_of(theirs)["figures"] == {"parse": "ms"}, built.out + built.err


def test_a_comment_is_not_measured(theirs):
    set_up(theirs, LINES)
    result = gate(theirs, "# Two scenarios.\n" + LINES)
    assert result.code == 0 and [row["unmeasured"] for row in result.json["results"]] == ["unchanged code"] * 2, result.out


def test_a_point_between_thousands_is_not_taken_for_a_gain(theirs):
    set_up(theirs, "echo 'parse: 1.804 ops/s'")
    assert gate(theirs, "echo 'parse: 600 ops/s'").verdicts() == {"bench/parse": "slower"}


def test_the_console_tables_of_tools_are_refused_and_the_report_of_vitest_5_is_read(theirs):
    task = {"name": "parse", "latency": {"mean": 0.052, "p50": 0.05}}
    report = {"testResults": [{"assertionResults": [{"fullName": "plain test"}, {"fullName": "orders", "benchmarks": [{"tasks": [task]}]}]}]}
    theirs.write(jmh_dot_txt="Benchmark  Mode  Cnt  Score  Error  Units\nShop.scan  avgt  20  1.5 ± 0.1  ms/op\n",
                 vitest_dot_txt="shop.bench.js 12ms\n  name  hz  min  max  mean\n", report_dot_json=json.dumps(report))
    assert "-rf json" in theirs.call("import", "jmh.txt").err and "--outputJson" in theirs.call("import", "vitest.txt").err
    assert theirs.call("import", "report.json").code == 0
    (row,) = (line for line in theirs.call("export", "--all", "--format", "csv").out.splitlines() if "orders > parse" in line)
    assert "5e-05" in row


def test_an_old_result_file_is_never_read(theirs):
    theirs.write(bench_dot_toml=SUITE + 'file = "out.json"\n', bench_dot_sh="true", out_dot_json=LIST)
    theirs.commit("a committed result")
    result = theirs.call("run", "-q")
    assert result.code != 0 and "it didn't write out.json" in result.out + result.err


def test_versions_that_write_the_same_file_get_their_own_results(theirs):
    script = f"echo '{LIST}' > '{theirs.folder.parent}/out.json'"
    theirs.write(bench_dot_toml=SUITE + f'file = "{theirs.folder.parent}/out.json"\n', bench_dot_sh=script)
    theirs.commit("an absolute path")
    assert gate(theirs, script.replace("12.4", "16.4")).verdicts() == {"bench/parse large": "slower", "bench/insert": "same"}


@pytest.mark.parametrize("start, append", [
    ("", "echo 'parse: 12.400 ms' >> out.txt"),
    ("name,time_ms\nparse,12.4\n", "echo parse,12.400 >> out.txt"),
    ('[{"name": "parse", "unit": "ms", "value": 1}]', """sed -i 's/]$/, {"name": "parse", "unit": "ms", "value": 12.400}]/' out.txt"""),
], ids=["lines", "table", "list"])
def test_only_the_new_results_count_if_the_script_appends_them(theirs, start, append):
    theirs.write(out_dot_txt=start)
    set_up(theirs, append)
    figures = suite_of(theirs)["figures"]
    assert {name: figure if isinstance(figure, str) else figure["unit"] for name, figure in figures.items()} == {"parse": "ms"}
    assert gate(theirs, append.replace("12.4", "16.4")).verdicts() == {"bench/parse": "slower"}


def test_a_release_that_changes_the_version_in_a_name_keeps_the_benchmark(theirs):
    script = "echo 'shop (3.1.0) - parse: 12.400 ms'"
    set_up(theirs, script)
    released = gate(theirs, script.replace("3.1.0", "3.2.0rc1").replace("12.4", "16.4"))
    assert released.verdicts() == {"bench/shop (3.1.0) - parse": "slower"}, released.out


@pytest.mark.parametrize("settings", ['unit = "ms"\nfigures = { parse = "" }\n', 'figures = { parse = "ms" }\n', 'better = "less"\n'])
def test_the_settings_can_describe_a_bare_number(theirs, settings):
    theirs.write(bench_dot_toml=SUITE + settings, bench_dot_sh="METRICS=1; echo 'parse: 12.4'")
    theirs.commit("no unit")
    assert gate(theirs, "echo 'parse: 16.4'").verdicts() == {"bench/parse": "slower"}


def test_one_crash_is_not_retried_for_each_figure(theirs):
    log = theirs.folder.parent / "runs"
    script = f"echo >> '{log}'; for n in $(seq 60); do echo \"case $n: 1.000 ms\"; done\n"
    set_up(theirs, script)
    log.write_text("")
    result = gate(theirs, script + f"[ -z \"$PYTHONHASHSEED\" ] || ! mkdir '{log}.crashed'")
    assert result.code == 0 and log.with_suffix(".crashed").exists() and len(log.read_text()) < 60, result.out


def test_two_figures_of_one_script_can_be_compared(theirs):
    set_up(theirs, "echo 'old: 12.400 ms'; echo 'new: 24.800 ms'")
    result = theirs.call("ab", "--pair", "bench/old,bench/new", "--json", "-q")
    assert list(result.verdicts().values()) == ["slower"], result.out + result.err


def test_init_asks_for_a_direction_that_the_unit_lacks(theirs):
    script = LINES + "echo 'score: 80.5 points'\n"
    assert "set `better` for score" in set_up(theirs, script).out
    assert gate(theirs, script + "true").verdicts()["bench/score"] == "skipped"
    theirs.write(bench_dot_toml=(theirs.folder / "bench.toml").read_text().replace('# better = "less"', 'better = "more"'))
    theirs.commit("more points are better")
    worse = gate(theirs, script.replace("80.5", "60.5").replace("12.4", "10.4"))
    assert worse.verdicts() == {"bench/score": "slower", "bench/parse large": "faster", "bench/insert": "same"}


def test_init_leaves_out_what_it_cannot_compare(theirs):
    found = set_up(theirs, LINES + "echo \"worker $$: 1.25 ms\"; echo 'index: 8.5 MB'; echo 'tiny: 0.000 ms'; echo 'coarse: 3 ms'")
    assert set(suite_of(theirs)["figures"]) == {"parse large", "insert", "coarse", "worker"}
    assert "it's a size: index (8.5 MB)" in found.out and "not a number: tiny" in found.out and "couldn't check" in found.out
    assert '\n# "index" = "MB"' in (theirs.folder / "bench.toml").read_text()
    assert "5 % in coarse;" in found.out


@pytest.mark.parametrize("script, options", [(LINES, ["--kind", "command"]), ("echo 'Done in 1.25 s'; echo 'sum: 12'", [])])
def test_init_still_times_whole_programs(theirs, script, options):
    set_up(theirs, script, "sh bench.sh", *options)
    assert suite_of(theirs)["kind"] == "command"


def test_init_says_how_to_find_a_package_in_src(theirs):
    (theirs.folder / "src").mkdir()
    theirs.write(**{"src/shop.py": "", "bench.py": "import shop\nprint('parse: 12.400 ms')"})
    theirs.commit("a package")
    failed = theirs.call("init", "--no-ci", "--suite", "python3 bench.py")
    assert "--suite 'PYTHONPATH=src python3 bench.py'" in failed.err, failed.err
    set_up(theirs, "", "PYTHONPATH=src python3 bench.py")
    assert suite_of(theirs)["figures"] == {"parse": "ms"}


def test_init_names_likely_scripts(theirs):
    (theirs.folder / "benchmarks").mkdir()
    theirs.write(**{"benchmarks/speed.py": "import time\ntime.perf_counter()\n", "benchmarks/__init__.py": "", "shop.py": "",
                    "package.json": '{"scripts": {"bench": "node perf.js", "test": "true"}}'})
    theirs.commit("scripts")
    result = theirs.call("init", "--no-ci")
    suggested = [line.split("--suite ")[1] for line in (result.out + result.err).splitlines() if line.startswith("  swarmperf init")]
    assert suggested == ["'npm run bench'", "'python3 benchmarks/speed.py'"], result.out + result.err


def test_two_scripts_can_be_compared_without_a_project(theirs):
    theirs.write(old_dot_sh=LINES, new_dot_sh=LINES.replace("12.4", "24.8"))
    theirs.makes_up_times = True
    result = theirs.call("ab", "--kind", "metric", "--json", "-q", "sh old.sh", "sh new.sh")
    assert sorted(result.verdicts().values()) == ["same", "slower"], result.out + result.err


def test_the_history_follows_a_figure(theirs):
    set_up(theirs, LINES)
    first = theirs.git("rev-parse", "HEAD")
    for step, time in enumerate(["12.4", "12.4", "18.6", "18.6"]):
        theirs.write(bench_dot_sh=LINES.replace("12.4", time) + f"# {step}\n")
        theirs.commit(f"step {step}")
    filled = theirs.call("backfill", f"{first}..HEAD", "-q")
    assert filled.code == 0, filled.out + filled.err
    trend = theirs.call("trend")
    assert "bench/parse large" in trend.out and "step 2" in trend.out and "insert" not in trend.out, trend.out


BUSY_LOOP = "import time\nstart = time.{0}()\nwhile time.process_time() < 0.1: pass\nprint(f'spin: {{time.{0}() - start:.6f}} s')\n"


@pytest.mark.parametrize("clock", ["perf_counter", "time"])
def test_versions_share_a_core_with_either_clock(clocked, clock):
    clocked.shares_machine = True
    clocked.write(bench_dot_toml=SUITE.replace("sh bench.sh", f"{sys.executable} bench.py"), bench_dot_py=BUSY_LOOP.format(clock))
    clocked.commit("a script")
    clocked.write(bench_dot_py=BUSY_LOOP.format(clock) + "pass\n")
    result = clocked.call("ab", "HEAD", "--json", "-q", "--tolerance", "50%")
    (row,) = result.json["results"]
    assert "N060" not in result.steady_findings() and row["base"] < 0.15, result.out


def test_a_clock_that_counts_the_other_version_is_noticed(clocked):
    """The script pretends to have one: it reports twice the time in pairs, which it recognises by their hash seed."""
    clocked.shares_machine = True
    script = BUSY_LOOP.format("perf_counter").split("print")[0] + "import os\nprint('spin:', 2.001 if 'PYTHONHASHSEED' in os.environ else 1.001, 's')\n"
    clocked.environment.pop("PYTHONHASHSEED", None)
    clocked.write(bench_dot_toml=SUITE.replace("sh bench.sh", f"{sys.executable} bench.py"), bench_dot_py=script)
    clocked.commit("a script")
    clocked.write(bench_dot_py=script + "pass\n")
    result = clocked.call("ab", "HEAD", "--json", "-q")
    assert "N060" in result.steady_findings(), result.out


@pytest.mark.measures
def test_a_slower_rate_gets_its_line_although_the_script_takes_no_longer(theirs, clocked):
    shop = "def total(rows):\n    return sum(rows)\n"
    loop = "import time, shop\ncalls = 0\nwhile time.process_time() < 0.2:\n    shop.total(range(100))\n    calls += 1\n"
    theirs.write(bench_dot_toml=SUITE.replace("sh bench.sh", f"{sys.executable} bench.py"), shop_dot_py=shop,
                 bench_dot_py=loop + "print('total:', calls * 5, 'ops/s')\n")
    theirs.commit("a script that runs for a fixed time")
    theirs.write(shop_dot_py=shop.replace("    return", "    sorted(range(2000))\n    return"))
    result = theirs.call("gate", "--base", "HEAD", "--json", "-q", "--tolerance", "20%")
    cause = result.json["results"][0]["cause"]
    assert result.code == 1 and (cause["file"], cause["line"]) == ("shop.py", 2), result.out
