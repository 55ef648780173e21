"""Tests that only benchmarks that a change can reach are measured, and that the changed function is named."""
import fcntl
import json
import os
import shutil
import sqlite3
import subprocess

import pytest
import scripted
from conftest import ONE_PAIR, why_skipped

pytestmark = pytest.mark.extended

NINJA = """
rule cc
  command = ccache c++ -O1 $$CXXFLAGS -fdebug-prefix-map="$$PWD"=. -c $in -o $out
rule link
  command = c++ $in -o $out -lbenchmark -lpthread
build bench.o: cc bench.cpp
build parse.o: cc parse.cpp
build bench: link bench.o parse.o
"""
TOML = """schema = 1
[build]
commands = ["ninja bench"]
artefacts = ["bench", "data.txt"]
[[suite]]
name = "main"
command = "./bench"
"""
# These benchmarks reach all their code at once. test_late_changes.py tests the default length.
SHORT_TRIALS = 'long_run = "0.1s"\n'
BENCH = """#include <benchmark/benchmark.h>
int parse(int);
int print(int);
static void BM_parse(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(parse(int(s.range(0)))); }
static void BM_print(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(print(9)); }
BENCHMARK(BM_parse)->Arg(100)->Arg(1000);
BENCHMARK(BM_print);
BENCHMARK_MAIN();
"""
PARSE = """int digit(int n) { return n % 10; }
int parse(int n) { int sum = 0; for (int i = 0; i < n; ++i) sum += digit(i * n); return sum; }
int print(int n) { int h = 1; for (int i = 0; i < 500; ++i) h = h * 31 + n; return h; }
int unused(int n) { return n + 1; }
"""


@pytest.fixture
def linked(project):
    """Creates a project that Ninja builds."""
    project.write(**{"build.ninja": NINJA, "bench.toml": TOML + SHORT_TRIALS, "bench.cpp": BENCH, "parse.cpp": PARSE, "data.txt": "1",
                     ".gitignore": "bench\n*.o\n.ninja*\n"})
    project.commit("parse and print")
    project.shares_machine = True  # most tests only check which benchmarks are measured
    return project


# Tests that need a verdict use these rules. Linking 64 code layouts would take longer than measuring.
AS_BUILT = "--layout", "as-built"
WIDE = "--tolerance", "50%", *AS_BUILT


def gate(project, *arguments, rules=ONE_PAIR):
    if rules == WIDE:  # Functions can only be compared with these flags, which swarmperf doesn't add with --layout as-built.
        project.environment["CXXFLAGS"] = "-ffunction-sections -fdata-sections"
    result = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--json", "--explain", *rules, *arguments)
    assert "results" in result.json, result.out
    return result, {row["benchmark"]: row for row in result.json["results"]}


@pytest.mark.parametrize("changes_data", [False, True], ids=["survey", "trials"])
def test_the_next_gate_reuses_the_build_and_the_trials_of_the_last_head(linked, changes_data):
    if not changes_data:
        linked.write(**{"bench.toml": TOML})  # A long_run would ask for full trials.
        linked.commit("use the default length")
    logs = []
    for number in 2, 3:
        if changes_data:
            linked.write(**{"unused.conf": str(number)})
        linked.write(**{"parse.cpp": PARSE.replace("n + 1", f"n + {number}")})
        linked.commit("change what nobody calls")
        logs.append(gate(linked)[0].err)
    assert [log.count("Building ") for log in logs] == [2, 1]
    assert ["which files are used" in log for log in logs] == [not changes_data, False]
    assert ["changed code\n" in log for log in logs] == [changes_data, False]
    linked.write(**{"parse.cpp": PARSE.replace("h * 31", "h * 37")})
    linked.commit("change print")
    _, rows = gate(linked, "--no-cause", rules=("--tolerance", "50%"))  # Only a measured benchmark lists its changed functions.
    assert {name for name, row in rows.items() if row["changed_functions"]} == {"BM_print"}


def test_a_survey_outlives_its_build_unless_the_new_build_differs(linked, tmp_path):
    linked.write(**{"bench.toml": TOML.replace('"ninja bench"', f"'ninja bench && cat {tmp_path}/padding >> bench'")})
    linked.commit("pad the program")
    linked.write(**{"parse.cpp": PARSE.replace("n + 1", "n + 2")})
    linked.commit("change what nobody calls")
    logs = []
    for padding in "", "", "more":
        (tmp_path / "padding").write_text(padding)
        logs.append(gate(linked)[0].err)
        subprocess.run("tar cf kept cache/*/copies/*.traces && rm -rf cache && tar xf kept", shell=True, cwd=tmp_path, check=True)  # as in CI
    assert [(log.count("Building "), "which files are used" in log) for log in logs] == [(2, True), (2, False), (2, True)]


def test_a_change_that_no_benchmark_runs_is_not_measured(linked):
    linked.write(**{"parse.cpp": "// A comment.\n" + PARSE.replace("n + 1", "n + 2")})
    linked.commit("change what nobody calls")
    result, rows = gate(linked)
    assert result.code == 0, result.err
    assert {(row["verdict"], why_skipped(row), row["pairs"]) for row in rows.values()} == {("same", "unchanged code", 0)}
    assert "3 of 3 benchmarks run unchanged code\n" in linked.call("gate", "--base", "HEAD~1", "--head", "HEAD").out


# `refuse` is behind a condition that is false for every benchmark, and `weigh` runs in one of them.
BRANCHED = """const int weights[4] = {1, 2, 3, 4};
struct Rule { virtual int of(int n) = 0; };
struct Strict : Rule { int of(int n) override; };
int Strict::of(int n) { return n - 1; }
__attribute__((noinline)) int refuse(int n) { volatile int x = n; return x * 3; }
__attribute__((noinline)) int weigh(int n) { return weights[n % 4] * n; }
int parse(int n) {
  static Strict strict; Rule* volatile rule = &strict;
  if (n < 0) return refuse(n) + rule->of(n);
  int sum = 0; for (int i = 0; i < n; ++i) sum += weigh(i); return sum;
}
int print(int n) { int h = n < 0 ? refuse(n) : 1; for (int i = 0; i < 500; ++i) h = h * 31 + n; return h; }
"""


def test_a_change_that_reaches_no_benchmark_does_not_wait_for_the_machine(linked):
    linked.write(**{"parse.cpp": BRANCHED})
    linked.commit("conditions")
    linked.write(README="more\n")
    linked.commit("change what no benchmark reaches")
    queue = linked.folder.parent / "lock.d"
    queue.mkdir(exist_ok=True)
    with (queue / "000000001").open("w") as entry:  # another process has exclusive use of the machine
        fcntl.flock(entry, fcntl.LOCK_EX)
        entry.write(json.dumps({"process": os.getpid(), "command": "run", "folder": "~", "alone": True, "cores": [0], "until": 0}))
        entry.flush()
        result = linked.call("gate", "--base", "HEAD~1", "--head", "HEAD", timeout=60)
    assert result.code == 0 and "waiting for" not in result.err, result.err


@pytest.mark.parametrize("edits, measured", [
    ({"x * 3": "x * 5 + 1", "n - 1": "n - 2"}, []),
    ({"{1, 2, 3, 4}": "{1, 2, 3, 5}", "x * 3": "x * 5 + 1"}, ["BM_parse/100", "BM_parse/1000"]),
    ({"h = h * 31": "h = h * 37"}, ["BM_print"])])
def test_a_benchmark_that_enters_no_changed_function_is_not_measured(linked, edits, measured):
    linked.write(**{"parse.cpp": BRANCHED})
    linked.commit("conditions")
    edited = BRANCHED
    for old, new in edits.items():
        edited = edited.replace(old, new)
    linked.write(**{"parse.cpp": edited})
    linked.commit("change some functions")
    result, rows = gate(linked, rules=WIDE)
    assert sorted(name for name, row in rows.items() if why_skipped(row) is None) == measured, result.out
    assert all((row["pairs"] > 0) == (name in measured) for name, row in rows.items())
    assert not list(linked.folder.parent.glob("cache/**/*.trapped-*"))


# Both assert and a default argument embed their source location.
WITH_SOURCE_LOCATIONS = """#include <cassert>
#include <cstdio>
#include <source_location>
void note(int n, std::source_location at = std::source_location::current()) { if (n < 0) std::printf("%u", at.line()); }
int parse(int n) {
  assert(n > 0);
  assert(n < 5000);
  int sum = 0; for (int i = 0; i < n; ++i) sum += i % 9;
  note(sum);
  return sum;
}
int print(int n) { int h = 1; for (int i = 0; i < 500; ++i) h = h * 31 + n; return h; }
"""


@pytest.mark.parametrize("old, new, unchanged", [("int parse(", "// one\n// two\nint parse(", 3), ("n < 5000", "n < 5002", 1)])
def test_shifted_line_numbers_do_not_count_as_a_change(linked, old, new, unchanged):
    linked.write(**{"parse.cpp": WITH_SOURCE_LOCATIONS, "build.ninja": NINJA.replace("-O1", "-O2 -std=c++20")})
    linked.commit("code that knows its place")
    linked.write(**{"parse.cpp": WITH_SOURCE_LOCATIONS.replace(old, new)})
    linked.commit("a small edit")
    text = linked.call("gate", "--base", "HEAD~1", "--head", "HEAD", *ONE_PAIR).out
    assert f"{unchanged} of 3 benchmarks run" in text, text


def test_code_that_may_run_in_a_child_process_is_measured(linked):
    forking = "#include <unistd.h>\n#include <sys/wait.h>\n" + BRANCHED.replace(
        "int parse(int n) {", "int parse(int n) {\n  if (fork() == 0) _exit(refuse(n) & 1);\n  wait(nullptr);")
    linked.write(**{"parse.cpp": forking})
    linked.commit("a process for each call")
    linked.write(**{"parse.cpp": forking.replace("x * 3", "x * 5 + 1")})
    linked.commit("change what that process runs")
    _, rows = gate(linked)
    assert {name: why_skipped(row) for name, row in rows.items()} == {"BM_parse/100": None, "BM_parse/1000": None, "BM_print": "unchanged code"}


def test_removing_a_constructor_measures_the_readers_of_its_variable(linked):
    constructor = "__attribute__((constructor)) void tune() { step = 2; }\n"
    tuned = "int step = 1;\n" + constructor + PARSE.replace("++i) sum", "i += step) sum")
    linked.write(**{"parse.cpp": tuned})
    linked.commit("every second one")
    linked.write(**{"parse.cpp": tuned.replace(constructor, "")})
    linked.commit("each one")
    _, rows = gate(linked)
    assert {name for name, row in rows.items() if why_skipped(row) == "unchanged code"} == {"BM_print"}


def test_a_measured_benchmark_lists_the_changed_function(linked):
    linked.shares_machine = False
    linked.write(**{"parse.cpp": PARSE.replace("int digit(int n) { return n % 10; }",
                                               "__attribute__((noinline)) int digit(int n) { volatile int x = n; return x % 7; }")})
    linked.commit("digit is slower")
    result, rows = gate(linked, rules=())
    assert why_skipped(rows["BM_print"]) == "unchanged code"
    assert why_skipped(rows["BM_parse/1000"]) is None and "digit" in rows["BM_parse/1000"]["changed_functions"]
    assert rows["BM_parse/1000"]["verdict"] == "slower"
    assert result.code == 1


def test_a_passing_gate_reports_its_coverage(linked):
    linked.write(**{"parse.cpp": PARSE.replace("n + 1", "n + 2"), "README.md": "News.\n"})
    linked.commit("change what nobody calls")
    comment = linked.folder.parent / "comment.md"
    result = linked.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--explain", "--markdown", str(comment))
    assert ("PASS  none of 3 benchmarks is slower: none runs the changed code\n"
            "      no benchmark runs the changed function unused\n") in result.out
    assert "  parse.cpp: no benchmark touches it, or runs built code that differs\n" in result.out
    assert "no benchmark runs the changed function unused" in comment.read_text().split("<details>")[0]
    assert "no benchmark runs" not in linked.call("gate", "--base", "HEAD~1", "--head", "HEAD", "--filter", "BM_print").out
    linked.write(**{"parse.cpp": PARSE.replace("h * 31", "h * 33")})
    linked.commit("change print, too")
    result, _ = gate(linked)
    assert result.json["changed_files"] == [{"path": "parse.cpp", "coverage": "built", "benchmarks": ["BM_print"]}]
    assert [f["text"] for f in result.json["findings"] if f["code"] == "N052"] == ["no benchmark runs 1 of the 2 changed functions: unused"]


def test_a_function_with_the_same_machine_code_is_not_called_unused(linked):
    linked.write(**{"parse.cpp": PARSE.replace("sum", "total").replace("n + 1", "n + 2")})
    linked.commit("rename a variable")
    result, _ = gate(linked)
    assert [f["text"] for f in result.json["findings"] if f["code"] == "N052"] == ["no benchmark runs 1 of the 2 changed functions: unused"]


def test_the_all_flag_measures_unchanged_benchmarks(linked):
    linked.write(**{"parse.cpp": PARSE.replace("n + 1", "n + 2")})
    linked.commit("change what nobody calls")
    _, rows = gate(linked, "--all", "--filter", "BM_print", rules=WIDE)
    assert rows["BM_print"]["pairs"] >= 4


def test_a_profile_begins_with_the_changed_functions(linked):
    linked.write(**{"parse.cpp": PARSE.replace("return n % 10;", "return n % 11;")})
    linked.commit("another digit")
    arguments = ("profile", "BM_parse/1000", "--base", "HEAD~1", "--head", "HEAD", "--processes", "1")
    result = linked.call(*arguments)
    assert result.code == 0, result.err
    assert any(line.startswith("changed  ") and "parse" in line for line in result.out.splitlines()[:4]), result.out
    assert "parse" in linked.call(*arguments, "--json").json["changed_functions"]
    assert "changed  nothing that it runs" in linked.call("profile", "BM_print", *arguments[2:]).out


def test_a_fixture_and_a_lambda_are_compared_too(linked):
    more = """
struct Fix : benchmark::Fixture { int n = 7; };
BENCHMARK_F(Fix, print)(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(print(n)); }
BENCHMARK(BM_print)->Name("renamed");
BENCHMARK_MAIN();"""
    linked.write(**{"bench.cpp": BENCH.replace("BENCHMARK_MAIN();", more)})
    linked.commit("more benchmarks")
    linked.write(**{"parse.cpp": PARSE.replace("n + 1", "n + 2")})
    linked.commit("change what nobody calls")
    _, rows = gate(linked)
    assert {name: why_skipped(row) for name, row in rows.items()} == dict.fromkeys(
        ["BM_parse/100", "BM_parse/1000", "BM_print", "Fix/print", "renamed"], "unchanged code")


def test_another_suites_module_does_not_affect_native_benchmarks(linked):
    linked.write(**{"bench.toml": TOML.replace('"data.txt"]', '"data.txt", "web"]') + SHORT_TRIALS + """
[[suite]]
name = "script"
command = "sh web/suite.sh"
"""})
    (linked.folder / "web").mkdir()
    scripted.write(linked.folder / "web", {"web": 1000})
    (linked.folder / "web/suite.sh").write_text("cat web/code.wasm > /dev/null\n" + scripted.SUITE)
    (linked.folder / "web/code.wasm").write_text("some code")
    linked.commit("a suite of another kind")
    (linked.folder / "web/code.wasm").write_text("other code")
    linked.commit("its module changes")
    _, rows = gate(linked)
    assert {name: why_skipped(row) for name, row in rows.items()} == {
        "BM_parse/100": "unchanged code", "BM_parse/1000": "unchanged code", "BM_print": "unchanged code", "web": None,
        "web/code.wasm/size": None, "web/code.wasm/gzip": None}


ALL = "3 of 3 benchmarks run unchanged code\n"


@pytest.mark.parametrize("rules", [
    pytest.param(NINJA.replace("build bench: link bench.o parse.o", """rule archive
  command = rm -f $out && ar rcs $out $in
build libparse.a: archive parse.o
build bench: link bench.o libparse.a"""), id="static library"),
    pytest.param(NINJA.replace("$in -o $out -l", "bench.o -o $out -L. -lparse -l").replace("build bench: link bench.o parse.o", """rule archive
  command = rm -f $out && ar rcs $out $in
build libparse.a: archive parse.o
build bench: link bench.o libparse.a"""), id="static library in a folder"),
    pytest.param(NINJA.replace("build bench: link bench.o parse.o", """rule join
  command = cat $in > $out
build all.cpp: join parse.cpp bench.cpp
build all.o: cc all.cpp
build bench: link all.o"""), id="unity build"),
    pytest.param(NINJA.replace("-lpthread", "-lpthread && strip $out"), id="stripped"),
    pytest.param(NINJA.replace("ccache c++ -O1", "env A_WRAPPER=1 c++ -O1"), id="wrapper around the compiler"),
])
def test_builds_that_allow_skipping(linked, rules):
    linked.write(**{"build.ninja": rules, ".gitignore": "bench\n*.[oa]\n.ninja*\nall.cpp\n"})
    linked.commit("another way to build")
    linked.write(**{"parse.cpp": PARSE.replace("n + 1", "n + 2")})
    linked.commit("change what nobody calls")
    result = linked.call("gate", "--base", "HEAD~1", "--head", "HEAD")
    assert result.code == 0 and ALL in result.out, result.out + result.err


@pytest.mark.parametrize("rules, command, why", [
    pytest.param(None, "c++ -O1 $CXXFLAGS bench.cpp parse.cpp -o bench -lbenchmark -lpthread", "it was not built by Ninja", id="no Ninja"),
    pytest.param(NINJA.replace("-O1", "-O1 -flto"), "ninja bench", "made for link-time optimisation", id="link-time optimisation"),
    pytest.param(NINJA.replace("build bench: link bench.o parse.o", """rule archive
  command = rm -f $out && ar rcsT $out $in
build libparse.a: archive parse.o
build bench: link bench.o libparse.a"""), "ninja bench", "libparse.a is a thin archive", id="thin archive"),
])
def test_builds_that_prevent_skipping(linked, rules, command, why):
    linked.write(**{"build.ninja": rules or "", "bench.toml": TOML.replace("ninja bench", command)})
    if rules is None:
        (linked.folder / "build.ninja").unlink()
    linked.commit("another way to build")
    linked.write(**{"parse.cpp": PARSE.replace("return n % 10;", "return n % 12;")})
    linked.commit("another digit")
    result, rows = gate(linked, "--filter", "BM_print")
    assert why_skipped(rows["BM_print"]) is None, result.err
    assert any(f["code"] == "N050" and why in f["text"] for f in result.json["findings"]), result.json["findings"]


def test_a_run_stores_the_hash_of_its_code(linked, tmp_path):
    def codes(path):
        with sqlite3.connect(path) as store:
            return store.execute("SELECT key, benchmark, hash FROM code_identity JOIN build ON build.id = build ORDER BY 1, 2").fetchall()

    subprocess.run(["ninja", "bench"], cwd=linked.folder, check=True, capture_output=True)
    for change in ("n + 2", "n + 3"):
        assert linked.call("run", "-f", "BM_print", "--processes", "1").code == 0
        linked.write(**{"parse.cpp": PARSE.replace("n + 1", change)})
        subprocess.run(["ninja", "bench"], cwd=linked.folder, check=True, capture_output=True, env=dict(os.environ, CXXFLAGS=""))
    kept = codes(linked.db)
    assert [name for _, name, _ in kept] == ["BM_print", "BM_print"], kept
    file, other = tmp_path / "all.json", tmp_path / "other.db"
    assert linked.call("export", "--all", "-o", str(file)).code == 0
    assert linked.call("import", str(file), "--db", str(other)).code == 0
    assert codes(other) == kept


@pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")
def test_a_go_program_is_compared_by_its_functions(project):
    words = ("package words\n\n//go:noinline\nfunc Count(n int) int { return n % 10 }\n\ntype Pair struct{ A, B int }\n\nvar last *Pair\n"
             "\n//go:noinline\nfunc Sum(n int) int {\n\tlast = &Pair{n, 10}\n\treturn n + 10\n}\n"
             "\n//go:noinline\nfunc Fail(n int) int { return n - 10 }\n"
             "\nfunc unused() interface{} { return [2]string{} }\n")  # Go generates an equality function for the array, but doesn't link it
    tests = "package words\n\nimport \"testing\"\n" + "".join(
        f"\nfunc Benchmark{name}(b *testing.B) {{\n\tfor i := 0; i < b.N; i++ {{\n\t\tif {name}(i) == -1 {{\n\t\t\tFail(i)\n\t\t}}\n\t}}\n}}\n"
        for name in ("Count", "Sum"))
    toml = TOML.replace("ninja bench", "go test -c -o bench .").replace(', "data.txt"', "") + 'kind = "go"\n' + SHORT_TRIALS
    project.git("rm", "-r", "--quiet", ".")  # Go would treat the C++ files as part of the package
    project.write(**{"go.mod": "module example.org/words\n\ngo 1.18\n", "words.go": words, "words_test.go": tests, "bench.toml": toml, ".gitignore": "bench\n"})
    project.commit("count and sum")
    project.shares_machine = True
    total = "\n//go:noinline\nfunc (p *Pair) Total() int { return p.A + p.B }\n"
    # Go generates an equality function for the keys, with spaces in its name.
    total_test = ("\nfunc TestTotal(t *testing.T) {\n\tfor key, total := range map[struct{ Name string; B int }]int{{\"three\", 2}: 3} {\n"
                  "\t\tif p := (&Pair{1, key.B}); p.Total() != total {\n\t\t\tt.Error(key.Name)\n\t\t}\n\t}\n}\n")
    for subject, files, measured in (("change Count", {"words.go": words.replace("n % 10", "n % 12")}, {"BenchmarkCount"}),
                                     ("change Fail", {"words.go": words.replace("n - 10", "n - 12")}, set()),
                                     ("add Total", {"words.go": words + total, "words_test.go": tests + total_test}, set()),
                                     ("add TestMain", {"words_test.go": tests + "\nfunc TestMain(m *testing.M) { last = nil; m.Run() }\n"},
                                      {"BenchmarkCount", "BenchmarkSum"})):
        project.write(**files)
        project.commit(subject)
        result, rows = gate(project, *AS_BUILT)
        assert {name for name, row in rows.items() if why_skipped(row) is None} == measured, (subject, result.err, result.json["findings"])
        project.git("revert", "--no-edit", "HEAD")


@pytest.mark.skipif(not (shutil.which("cargo") and shutil.which("ld.lld")), reason="not installed: cargo, lld")
def test_a_rust_program_is_compared_without_its_line_numbers(project):
    """Each division embeds the line number that a panic would report."""
    source = ("fn main() {\n    let words: Vec<usize> = std::env::args().map(|word| word.len()).collect();\n"
              "    let sum: usize = (0..2000000).map(|i| words[i % words.len()]).sum();\n    std::process::exit((sum == 1) as i32);\n}\n")
    toml = ('schema = 1\n[build]\ncommands = ["cargo build --release --offline"]\nartefacts = ["target/release/work"]\n'
            '[[suite]]\nname = "work"\nkind = "command"\ncommand = "target/release/work"\n')
    project.write(**{"Cargo.toml": '[package]\nname = "work"\nversion = "1.0.0"\nedition = "2021"\n[[bin]]\nname = "work"\npath = "work.rs"\n',
                     "work.rs": source, "bench.toml": toml, ".gitignore": "target\nCargo.lock\n"})
    project.commit("work")
    project.shares_machine = True
    for edited, reason in (("// One more line.\n" + source, "unchanged code"), (source.replace("2000000", "3000000"), None)):
        project.write(**{"work.rs": edited})
        project.commit("an edit")
        result, rows = gate(project)
        assert [why_skipped(row) for row in rows.values()] == [reason], (result.err, result.json["findings"])


@pytest.mark.skipif(not (shutil.which("cargo") and shutil.which("ld.lld")), reason="not installed: cargo, lld")
def test_a_rust_program_from_two_builds_ago_still_gets_its_layouts(project):
    """Cargo keeps a program for each version of the package, and the first gate builds the new version before the old one."""
    cargo = '[package]\nname = "work"\nversion = "1.0.{}"\nedition = "2021"\n[[bin]]\nname = "work"\npath = "work.rs"\n'
    toml = 'schema = 1\n[build]\ncommands = ["cargo build --release --offline"]\n[[suite]]\nname = "work"\nkind = "command"\ncommand = "target/release/work"\n'
    project.write(**{"Cargo.toml": cargo.format(0), "work.rs": "fn main() {}\n", "bench.toml": toml, ".gitignore": "target\nCargo.lock\n"})
    project.commit("work")
    project.shares_machine = True
    for edit in cargo.format(1), cargo.format(1) + "# A comment.\n":
        project.write(**{"Cargo.toml": edit})
        project.commit("an edit")
        result, rows = gate(project)
        assert "W113" not in result.out and "out of date" not in result.err, result.out + result.err
    assert why_skipped(rows["work"]) == "unchanged code"
