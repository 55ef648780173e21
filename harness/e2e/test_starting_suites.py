"""Tests how a suite's processes are started: with their version's own libraries and folders, after `prepare`, with cargo's variables,
and one at a time if they collide. The suites print synthetic numbers, so nothing depends on the machine's speed."""
import os
import pty
import shutil
import subprocess

import pytest
from test_init_languages import needs

pytestmark = pytest.mark.extended

METRIC = """schema = 1
[build]
commands = [{build}]
artefacts = [{artefacts}]
[[suite]]
name = "work"
kind = "metric"
better = "less"
command = "{command}"
"""
# Prints the cost of its work, unless its cache has the result.
CACHING = """memo=$XDG_CACHE_HOME/lint
if [ -e "$memo" ]; then echo METRIC cost=1; else touch "$memo"; echo METRIC cost={}; fi
"""


def metric_suite(command="sh work.sh", artefacts='"work.sh"', build=""):
    return METRIC.format(command=command, artefacts=artefacts, build=build)


def gate(project, *arguments):
    project.shares_machine = True
    return project.call("gate", "--base", "HEAD~", "--head", "HEAD", "--json", *arguments)


def codes(result):
    return [finding["code"] for finding in result.json["findings"]]


def commit_both(project, name, before, now):
    for text in before, now:
        project.write(**{name: text})
        project.commit("a version")


@needs("make", "ld.lld", "g++")
def test_layouts_have_the_optimised_code_and_the_library_of_their_version(theirs):
    theirs.write(bench_dot_toml=metric_suite("./bench", '"bench"', '"make"'),
                 main_dot_c='#include <stdio.h>\nint cost(void);\nint main() { printf("METRIC cost=%d\\n", cost()); }\n',
                 Makefile="bench: main.c libcost.so\n\tgcc -O1 -flto main.c -o bench -L. -lcost -Wl,-rpath,$(CURDIR)\n"
                          "libcost.so: cost.c\n\tgcc -shared -fPIC cost.c -o libcost.so\n")
    commit_both(theirs, "cost_dot_c", "int cost(void) { return 100; }\n", "int cost(void) { return 300; }\n")
    result = gate(theirs)
    assert result.code == 1 and "W113" not in codes(result), result.out + result.err


@needs("make", "ld.lld", "gcc")
def test_a_program_is_measured_as_built_if_its_copies_do_not_work(theirs):
    """lld records a wrong path for a library that has no soname."""
    theirs.write(bench_dot_toml=metric_suite("./bench", '"bench"', '"make"'),
                 main_dot_c='#include <stdio.h>\nint cost(void);\nint main() { printf("METRIC cost=%d\\n", cost()); }\n',
                 Makefile="bench: main.c cost.so\n\tgcc main.c -o bench $(CURDIR)/cost.so\ncost.so: cost.c\n\tgcc -shared -fPIC cost.c -o cost.so\n")
    commit_both(theirs, "cost_dot_c", "int cost(void) { return 100; }\n", "int cost(void) { return 300; }\n")
    result = gate(theirs)
    assert result.code == 1 and "W113" in codes(result), result.out + result.err


def test_a_build_cannot_prompt_on_the_terminal(theirs):
    theirs.write(bench_dot_toml=metric_suite(build='"read answer < /dev/tty"'))
    commit_both(theirs, "work_dot_sh", "", "true")
    controller, terminal = pty.openpty()
    proc = subprocess.run(["setsid", "--ctty", "--wait", theirs.tool, "gate", "--base", "HEAD~"], cwd=theirs.folder, env=theirs.environment,
                          stdin=terminal, capture_output=True, text=True, timeout=60)
    for end in controller, terminal:
        os.close(end)
    assert proc.returncode == 6 and "/dev/tty" in proc.stderr, proc.stderr


@pytest.mark.parametrize("error, code", [("bind: Address already in use", 1), ("no", 5)])
def test_versions_that_collide_run_one_after_the_other(theirs, error, code):
    """A folder simulates the port. Calibration launches each version alone, so only later does the second process fail."""
    port = theirs.folder.parent / "port"
    script = f"""mkdir '{port}' 2> /dev/null || {{ echo '{error}' >&2; echo FAIL >&2; exit 1; }}
sleep 0.1; rmdir '{port}'
for a; do case $a in --benchmark_list*) echo serve; exit ;; --benchmark_out=*) out=${{a#*=}} ;; esac; done
echo '{{"benchmarks": [{{"name": "serve", "iterations": 100000000, "cpu_time": TIME, "real_time": TIME}}]}}' > "$out"
"""
    theirs.write(bench_dot_toml='schema = 1\n[build]\nartefacts = ["work.sh"]\n[[suite]]\nname = "work"\ncommand = "sh work.sh"\n')
    commit_both(theirs, "work_dot_sh", script.replace("TIME", "1"), script.replace("TIME", "3"))
    result = gate(theirs, "--all")
    assert result.code == code, result.out + result.err
    assert "N060" in codes(result) if code == 1 else "explain N060" in result.out or "head: " in result.out


@needs("go")
def test_the_error_of_a_go_benchmark_is_quoted(theirs):
    theirs.write(go_dot_mod="module example.org/a\n",
                 a_test_dot_go='package a\nimport "testing"\nfunc BenchmarkA(b *testing.B) { b.Log("hello"); b.Fatal("no such table") }\n')
    result = theirs.call("list", "--kind", "go", "--suite", "go test .", "--timeout", "20m")  # Go's cache may be empty.
    assert result.code == 5 and "a_test.go:3: no such table" in result.err, result.err


def test_a_program_that_fills_a_cache_gets_a_first_run_unless_prepare_empties_it(theirs):
    theirs.environment["XDG_CACHE_HOME"] = str(theirs.folder.parent)
    theirs.write(bench_dot_toml=metric_suite())
    commit_both(theirs, "work_dot_sh", CACHING.format(10), CACHING.format(100))
    result = gate(theirs)
    assert result.code == 1 and "(first run)" in result.out and not (theirs.folder.parent / "lint").exists()
    theirs.write(bench_dot_toml=metric_suite() + """prepare = 'rm -rf "$XDG_CACHE_HOME/lint"'\n""")
    commit_both(theirs, "work_dot_sh", CACHING.format(10), CACHING.format(100))
    result = gate(theirs)
    assert result.code == 1 and "(first run)" not in result.out, result.out + result.err


def test_prepare_runs_right_before_each_process_of_command_line_suites(theirs):
    theirs.shares_machine = True
    commands = [f"sh -c 'echo run >> log; echo METRIC cost={cost}'" for cost in (1, 2)]
    compare = lambda prepare: theirs.call("ab", "--base-suite", commands[0], "--head-suite", commands[1], "--kind", "metric", "--better", "less",
                                          "--prepare", prepare)
    assert compare("echo prepare >> log").code == 0
    log = (theirs.folder / "log").read_text().split()
    assert len(log) > 4 and log == ["prepare", "run"] * (len(log) // 2)
    failed = compare("echo no room >&2; false")
    assert failed.code == 5 and "its prepare command failed: it ended with exit code 1: no room" in failed.out + failed.err
    refused = theirs.call("gate", "--prepare", "true")
    assert refused.code == 2 and "write prepare =" in refused.err


def test_private_folders_are_short_enough_for_sockets_and_keep_tool_caches(theirs):
    parent = theirs.folder.parent
    long, cache = parent / ("t" * 60), parent / "users cache"
    for folder in long, cache / "go-build":
        folder.mkdir(parents=True)
    theirs.environment.update(TMPDIR=str(long), XDG_CACHE_HOME=str(cache))
    theirs.environment.pop("GOCACHE", None)
    theirs.write(work_dot_sh='printf "%s\\n" "$TMPDIR" "$XDG_CACHE_HOME" "$GOCACHE" "$(realpath "$TMPDIR")" > seen')
    assert theirs.call("run", "--kind", "command", "--suite", "sh work.sh", "--processes", "1").code == 0
    temporary, own_cache, go_cache, real = (theirs.folder / "seen").read_text().splitlines()
    assert len(temporary) < 25 and real.startswith(str(long)) and own_cache != str(cache) and go_cache == str(cache / "go-build")
    assert not os.path.lexists(temporary) and not list(long.iterdir())


def test_a_program_that_is_compared_with_itself_has_two_temporary_folders(theirs):
    theirs.shares_machine = True
    theirs.write(work_dot_sh='echo "$TMPDIR" >> seen; for a; do case $a in --benchmark_list*) echo a; exit ;; esac; done\n'
                             """for a; do case $a in --benchmark_out=*) echo '{"benchmarks": [{"name": "a", "iterations": 100000000, "cpu_time": 1,
                             "real_time": 1}]}' > "${a#*=}" ;; esac; done""")
    assert theirs.call("ab", "--base-suite", "sh work.sh", "--head-suite", "sh work.sh").code == 0
    assert len(set((theirs.folder / "seen").read_text().split())) == 2


def test_a_cargo_executable_gets_its_variables_and_its_panic_is_quoted(theirs):
    (theirs.folder / ".cargo").mkdir()
    theirs.write(**{".cargo/config.toml": 'env.SIZE = "large"\n'},
                 bench="""printf "thread 'main' panicked at a.rs:1:1:\\n$SIZE $CARGO_MANIFEST_DIR\\nnote: a backtrace\\n" >&2; exit 101\n""")
    result = theirs.call("list", "--kind", "criterion", "--suite", f"{shutil.which('sh')} bench")
    assert f"panicked at a.rs:1:1: large {theirs.folder}" in result.err, result.err


def test_a_change_of_cargos_variables_is_measured(theirs):
    """The fake bench can only list its benchmark, so measuring it fails."""
    (theirs.folder / ".cargo").mkdir()
    theirs.write(bench="echo 'a: benchmark'", bench_dot_toml='schema = 1\n[[suite]]\nname = "a"\nkind = "criterion"\ncommand = "sh bench"\n')
    commit_both(theirs, ".cargo/config.toml", 'env.SIZE = "1"\n', 'env.SIZE = "2"\n')
    assert "criterion wrote no results" in gate(theirs).out
    commit_both(theirs, ".cargo/config.toml", 'env.SIZE = "3"\n', "[target.'cfg(unix)']\nrunner = \"nice\"\n")
    refused = gate(theirs)
    assert refused.code == 3 and "alters the runner in .cargo/config.toml" in refused.out + refused.err
    (theirs.folder / "crate/.cargo").mkdir(parents=True)
    commit_both(theirs, "crate/.cargo/config.toml", *(f"[target.'cfg(unix)']\nrunner = [\n  '{name}',\n]\n" for name in ("env", "nice")))
    refused = gate(theirs)
    assert refused.code == 3 and "alters the runner in crate/.cargo/config.toml" in refused.out + refused.err
