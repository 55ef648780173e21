"""A build for debugging or coverage is noticed (W137), and an ordinary one isn't. The suites print numbers, so nothing depends on times."""
import json
import os
import shutil
import sys

import pytest
from test_init_languages import needs

pytestmark = pytest.mark.extended

C = """#include <stdio.h>
int sum(int count) { int all = 0; for (int i = 0; i < count; ++i) all += i; return all; }
int twice(int count) { return 2 * sum(count); }
int main(int count, char** words) { return printf("METRIC size=%d\\n", twice(count + 5)) < 0; }
"""
RUST = 'fn main() { let mut all = 0; for i in 0..std::env::args().count() + 5 { all += i; } println!("METRIC size={all}"); }\n'
GO = 'package main\nimport "fmt"\nfunc main() { fmt.Println("METRIC size=5") }\n'
SCRIPTS = {"work.py": "import ctypes, os\nif os.path.exists('work.so'): ctypes.CDLL('./work.so')\nprint('METRIC size=5')\n",
           "work.js": "try { require('./work.node') } catch {}\nconsole.log('METRIC size=5')\n"}


def config(build, commands):
    suites = "".join(f'[[suite]]\nname = "{name}"\nkind = "metric"\nbetter = "less"\nexact = true\ncommand = {json.dumps(command)}\n'
                     for name, command in commands.items())
    return f"schema = 1\n[build]\ncommands = {json.dumps(build)}\n{suites}"


def warnings_of_gate(project, build, commands, base_build=None):
    """Returns the text of W137 for each suite that has it."""
    project.shares_machine = True
    project.write(**SCRIPTS, work_dot_c=C, work_dot_rs=RUST, work_dot_go=GO, bench_dot_toml=config(base_build or build, commands))
    project.commit("suites")
    project.write(README="changed", bench_dot_toml=config(build, commands))
    result = project.call("gate", "--base", "HEAD", "--all", "--json")
    assert result.code == 0, result.out + result.err
    return {finding["subject"]: finding["text"] for finding in result.json["findings"] if finding["code"] == "W137"}


def check_programs(project, compile_line, options):
    """`options` has the compiler's options for each suite, and the words of its warning, or None."""
    build = [compile_line.format(name=name, options=given) for name, (given, _) in options.items()]
    found = warnings_of_gate(project, build, {name: f"./{name}" for name in options})
    assert set(found) == {name for name, (_, words) in options.items() if words}
    for name, text in found.items():
        assert options[name][1] in text


@pytest.mark.parametrize("compiler", ["gcc", "clang-14"])
def test_c(theirs, compiler):
    if not shutil.which(compiler):
        pytest.skip(f"not installed: {compiler}")
    options = {"release": ("-O2 -g -fno-omit-frame-pointer", None), "plain": ("-g", "without optimisation")}
    if os.uname().machine == "x86_64":
        options["stripped"] = "-O0 -s", "without optimisation"
    if compiler == "gcc":
        options |= {"overridden": ("-O0 -g -O1", None), "debug": ("-O2 -Og -g", "-Og"), "gcov": ("-O2 --coverage -s", "for coverage"),
                    "undefined": ("-O2 -fsanitize=undefined", "UndefinedBehaviorSanitizer")}
    check_programs(theirs, compiler + " {options} work.c -o {name}", options)


@needs("rustc")
def test_rust(theirs):
    check_programs(theirs, "rustc {options} work.rs -o {name}", {"release": ("-O -g", None), "debug": ("", "without optimisation")})


# test_c() covers the same path. Go compiles its whole library for each of these options.
@pytest.mark.weekly
@needs("go")
def test_go(theirs):
    check_programs(theirs, "go build {options} -o {name} work.go",
                   {"release": ("", None), "debug": ("-gcflags='-N -l'", "(-N)"), "race": ("-race", "race"), "cover": ("-cover", "coverage")})


@needs("gcc", "node")
def test_libraries_that_scripts_load(theirs):
    build = ["gcc -O2 --coverage -shared -fPIC work.c -o work.so", "gcc -g -shared -fPIC work.c -o work.node"]
    found = warnings_of_gate(theirs, build, {"python": f"{sys.executable} work.py", "node": "node work.js"})
    assert "work.so was built for coverage" in found["python"] and "work.node was built without optimisation" in found["node"]


@needs("gcc")
def test_only_the_old_version_is_a_debug_build(theirs):
    found = warnings_of_gate(theirs, ["gcc -O2 work.c -o work"], {"work": "./work"}, base_build=["gcc -g work.c -o work"])
    assert found["work"].startswith("in the old version, work was built without")


@needs("node")
def test_coverage_at_run_time(theirs, tmp_path):
    theirs.environment["NODE_V8_COVERAGE"] = str(tmp_path / "coverage")
    number = "echo METRIC size=5"
    found = warnings_of_gate(theirs, [], {"node": "node work.js", "shell": number, "jacoco": f"sh -c 'touch jacoco.exec; {number}'",
                                          "python": f"sh -c 'touch .coverage.host.1; {number}'"})
    assert set(found) == {"node", "jacoco", "python"} and "$NODE_V8_COVERAGE" in found["node"]


@needs("gcc")
def test_init_warns(theirs):
    theirs.write(work_dot_c=C, _dot_gitignore="/work\n")
    theirs.commit("a program")
    result = theirs.call("init", "--suite", "./work", "--build", "gcc -g work.c -o work")
    assert result.code == 0 and "W137" in result.out and "without optimisation" in result.out, result.out + result.err
