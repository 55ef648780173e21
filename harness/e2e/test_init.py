"""Tests `init` on unmodified projects: it queries CMake, builds once, and writes files that work without edits, including in CI."""

import hashlib
import os
import re
import shutil
import subprocess
import tarfile
import tomllib

import pytest
import scripted
from conftest import BENCH_CPP, RELEASED, ROOT, WORK_H

PROJECT = """cmake_minimum_required(VERSION 3.16)
project(theirs CXX)
"""
BENCHMARKS = """find_package(benchmark REQUIRED)
add_executable(quick work.cpp)
target_link_libraries(quick PRIVATE benchmark::benchmark)
"""
NEEDS_ARGUMENT = """#include <benchmark/benchmark.h>
#include <cstdio>
int main(int n, char** v) { if (n < 2 || v[1][0] == '-') { std::fputs("usage: picky FILE\\n", stderr); return 1; } }
"""


def add(project, files, subject="theirs"):
    for name, text in files.items():
        path = project.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    return project.commit(subject)


def config_of(folder):
    return (folder / "bench.toml").read_text()


def suites_in(text):
    return re.findall(r'^\[\[suite\]\]\nname = "(.*?)"', text, re.M)


def test_the_options_that_enable_benchmarks_are_found(theirs):
    """languages/cpp/init/cmake_options.test.cpp tests which options are tried."""
    options = 'option(THEIRS_NO_BENCHMARKS "" ON)\noption(THEIRS_SHARED "" OFF)\nif(NOT THEIRS_NO_BENCHMARKS)\n'
    add(theirs, {"CMakeLists.txt": PROJECT + options + BENCHMARKS + "endif()\n", "work.cpp": BENCH_CPP, "work.h": WORK_H})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    commands = " ".join(tomllib.loads(config_of(theirs.folder))["build"]["commands"])
    assert "-DTHEIRS_NO_BENCHMARKS=OFF" in commands and "SHARED" not in commands
    assert {row["benchmark"] for row in theirs.call("list", "--json").json["results"]} == {"first", "second"}


@pytest.mark.extended
def test_the_job_gets_libraries_that_cmake_found_in_another_prefix(theirs, tmp_path):
    configs = {"benchmark": "add_library(benchmark::benchmark INTERFACE IMPORTED)\ntarget_link_libraries(benchmark::benchmark INTERFACE -lbenchmark)\n",
               "Rare": ""}
    for name, text in configs.items():
        (tmp_path / f"prefix/lib/cmake/{name}").mkdir(parents=True)
        (tmp_path / f"prefix/lib/cmake/{name}/{name}Config.cmake").write_text(text)
    theirs.environment["CMAKE_PREFIX_PATH"] = str(tmp_path / "prefix")
    add(theirs, {"CMakeLists.txt": PROJECT + "find_package(Rare REQUIRED)\n" + BENCHMARKS, "work.cpp": BENCH_CPP, "work.h": WORK_H})
    result = theirs.call("init", *RELEASED)
    assert result.code == 0 and "no Debian package is known for Rare;" in result.out, result.out + result.err
    assert " libbenchmark-dev" in (theirs.folder / ".github/workflows/performance.yml").read_text()


@pytest.mark.extended
def test_a_project_that_is_too_old_for_cmake_4_is_still_configured(theirs):
    """The project imitates CMake 4's error, because older versions of CMake still accept such projects."""
    refusal = ('if(NOT CMAKE_POLICY_VERSION_MINIMUM)\n  message(FATAL_ERROR "Compatibility with CMake < 3.5 has been removed from CMake.\\n'
               'Or, add -DCMAKE_POLICY_VERSION_MINIMUM=3.5 to try configuring anyway.")\nendif()\n')
    tests = "enable_testing()\nadd_test(NAME nothing COMMAND true)\n"
    add(theirs, {"CMakeLists.txt": PROJECT + refusal + BENCHMARKS + tests, "work.cpp": BENCH_CPP, "work.h": WORK_H})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    config = tomllib.loads(config_of(theirs.folder))
    for commands in config["build"]["commands"], config["try"]["checks"]:
        assert commands[0].endswith(" -DCMAKE_POLICY_VERSION_MINIMUM=3.5"), commands


@pytest.mark.skipif(not shutil.which("valgrind"), reason="not installed: valgrind")
@pytest.mark.extended
def test_programs_in_a_benchmark_folder_are_timed(theirs):
    """The programs use no framework, and their names don't suggest benchmarks. Their folder is a CMake project that has the same name as Google
    Benchmark's."""
    work = "volatile unsigned x;\nint main() { for (int i = 0; i < 200000000; ++i) x += i; }\n"
    add(theirs, {"CMakeLists.txt": PROJECT + 'option(THEIRS_BENCHMARKS "" OFF)\noption(THEIRS_TESTS "" OFF)\nadd_executable(tool tool.cpp)\n'
                 "if(THEIRS_BENCHMARKS AND NOT THEIRS_TESTS)\n  add_subdirectory(benchmark)\nendif()\n",
                 "benchmark/CMakeLists.txt": "project(benchmark CXX)\nadd_executable(simple small/simple.cpp)\n",
                 "tool.cpp": "int main() {}\n", "benchmark/small/simple.cpp": work})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and suites_in(config_of(theirs.folder)) == ["simple"], result.out + result.err


@pytest.mark.extended
def test_catch2_is_detected_by_its_header_without_tags(theirs):
    program = ("#include <cstdio>\n#include <cstring>\n#include <catch2/benchmark/catch_benchmark.hpp>\n"
               "int main(int n, char** words) {\n"
               '  if (!std::strcmp(words[n - 1], "--list-tags")) return std::puts("0 tags") < 0;\n'
               '  for (int i = 1; i < n; ++i) if (words[i][0] == \'[\') return 2;  // no test case has such a tag\n'
               '  std::puts(R"(<Catch2TestRun name="m"><TestCase name="invert"><BenchmarkResults name="cycles" samples="1" iterations="1">'
               '<mean value="1000" lowerBound="1000" upperBound="1000" ci="0.95"/></BenchmarkResults></TestCase></Catch2TestRun>)");\n}\n')
    add(theirs, {"CMakeLists.txt": PROJECT + "add_executable(matrices matrices.cpp)\ntarget_include_directories(matrices PRIVATE .)\n",
                 "matrices.cpp": program, "catch2/benchmark/catch_benchmark.hpp": ""})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and 'kind = "catch2"' in config_of(theirs.folder), result.err
    assert [row["benchmark"] for row in theirs.call("list", "--json").json["results"]] == ["invert/cycles"]


@pytest.mark.extended
def test_nanobench_is_detected_by_its_header(theirs):
    table = "| ns/op | op/s | err% | total | benchmark\\n|--:|--:|--:|--:|:--\\n| 12.50 | 80,000,000.00 | 0.1% | 0.01 | `sum`"
    add(theirs, {"CMakeLists.txt": PROJECT + "add_executable(sums sums.cpp)\ntarget_include_directories(sums PRIVATE ${NANOBENCH})\n",
                 "sums.cpp": f'#include <cstdio>\n#include <nanobench.h>\nint main() {{ std::puts("{table}"); }}\n', "single/nanobench.h": ""})
    result = theirs.call("init", "--no-ci", "--cmake=-DNANOBENCH=single")
    assert result.code == 0 and 'kind = "nanobench"' in config_of(theirs.folder), result.err
    assert [row["benchmark"] for row in theirs.call("list", "--json").json["results"]] == ["sum"]


@pytest.mark.extended
def test_a_broken_suite_does_not_affect_the_others(theirs):
    others = "".join(f"add_executable({name} {name}.cpp)\ntarget_link_libraries({name} PRIVATE benchmark::benchmark)\n"
                     for name in ("picky", "broken", "twice"))
    slow = WORK_H.replace("h = 1; for (int i = 0; i < n;", "h = 1; for (int i = 0; i < 2 * n;")
    add(theirs, {"CMakeLists.txt": PROJECT + BENCHMARKS + others, "work.cpp": BENCH_CPP, "work.h": WORK_H, "picky.cpp": NEEDS_ARGUMENT,
                 "broken.cpp": "int main() { return nothing; }\n", "twice.cpp": BENCH_CPP})
    add(theirs, {"work.h": slow}, "half as fast")
    result = theirs.call("init", *RELEASED)
    assert result.code == 0, result.err
    text = config_of(theirs.folder)
    assert suites_in(text) == ["quick", "twice"]
    assert "usage: picky FILE" in text and "nothing" in text and 'prefix = "twice/"' in text
    assert "picky: left out" in result.out and "--target quick twice\"" in text
    assert "once what was left out works, add it: swarmperf init --force\n" in result.out
    for _ in "before its files are committed", "after":
        gate = theirs.call("gate", "--filter", "is:first", "--budget", "5m", "--no-cause", "--json")  # the gate stops as soon as it has a verdict
        assert gate.code == 1 and gate.verdicts() == {"first": "slower"}, gate.err
        theirs.commit("measure") if theirs.git("status", "--porcelain") else None


@pytest.mark.extended
def test_a_program_that_is_compiled_into_another_one_is_measured_once(theirs):
    """A program that's compiled with other flags remains a separate suite."""
    source = ("#include <benchmark/benchmark.h>\nstatic void NAME(benchmark::State& s) { int x = 0; for (auto _ : s) benchmark::DoNotOptimize(x); }\n"
              "BENCHMARK(NAME);\n")
    programs = "".join(f"add_executable({name} {sources})\ntarget_link_libraries({name} PRIVATE benchmark::benchmark_main)\n"
                       for name, sources in (("few", "few.cpp"), ("scalar", "few.cpp"), ("whole", "few.cpp many.cpp")))
    add(theirs, {"CMakeLists.txt": f"{PROJECT}find_package(benchmark REQUIRED)\n{programs}target_compile_definitions(scalar PRIVATE SCALAR)\n",
                 "few.cpp": source.replace("NAME", "few"), "many.cpp": source.replace("NAME", "many")})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    assert sorted(suites_in(config_of(theirs.folder))) == ["scalar", "whole"]
    assert "few" not in config_of(theirs.folder), "it isn't built either"


def test_nothing_is_written_if_no_benchmark_builds(theirs):
    add(theirs, {"CMakeLists.txt": PROJECT + BENCHMARKS, "work.cpp": "int main() { return nothing; }\n"})
    result = theirs.call("init", *RELEASED)
    assert result.code == 6 and "quick: it does not build: " in result.err and "run swarmperf init again" in result.err, result.out
    assert not (theirs.folder / "bench.toml").exists() and not (theirs.folder / ".github").exists()
    only_ci = theirs.call("init", "--only-ci", *RELEASED)
    assert only_ci.code == 0 and (theirs.folder / ".github").exists(), "bench.toml may build it in another way"


@pytest.mark.extended
def test_the_checks_for_try_run_the_projects_own_tests(theirs):
    """The test uses assertions, which a release build would leave out."""
    tests = "enable_testing()\nadd_executable(sums sums.cpp)\nadd_test(NAME sums COMMAND sums)\n"
    right = "#include <cassert>\nint main() { assert(1 + 1 == 2); }\n"
    add(theirs, {"CMakeLists.txt": PROJECT + BENCHMARKS + tests, "work.cpp": BENCH_CPP, "work.h": WORK_H, "sums.cpp": right})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    checks = tomllib.loads(config_of(theirs.folder))["try"]["checks"]
    for text, passes in (right, True), (right.replace("== 2", "== 3"), False):
        (theirs.folder / "sums.cpp").write_text(text)
        proc = subprocess.run(["sh", "-e", "-c", "\n".join(f"({check})" for check in checks)], cwd=theirs.folder, capture_output=True, text=True)
        assert (proc.returncode == 0) == passes, proc.stdout + proc.stderr
    theirs.commit("measure")
    assert theirs.git("ls-files", "build*") == "", "the build of the tests is ignored"


def test_the_user_chooses_between_several_test_runners(theirs):
    add(theirs, {"speed.sh": "echo METRIC words_per_second=9\n", "package.json": '{"scripts": {"test": "node --test"}}', "pyproject.toml": "",
                 "test_words.py": "def test_words(): pass\n"})
    result = theirs.call("init", "--no-ci", "--suite", "sh speed.sh")
    assert result.code == 0 and "# Left out: there are tests of several kinds" in config_of(theirs.folder), result.err
    text = config_of(theirs.folder)
    section = text[text.index("# [try]"):].split("\n\n")[0]
    assert tomllib.loads(section.replace("# ", ""))["try"]["checks"] == ["npm test", "python3 -m pytest"]


READS = """#include <benchmark/benchmark.h>
#include <fstream>
static void reads(benchmark::State& s, const char* name) {
  std::ifstream file(name);
  if (!file) s.SkipWithError("no words");
  for (auto _ : s) benchmark::DoNotOptimize(file);
}
BENCHMARK_CAPTURE(reads, few, "words/few.txt");
BENCHMARK_MAIN();
"""


@pytest.mark.extended
def test_a_suite_can_read_data_files_of_the_repository(theirs):
    theirs.shares_machine = True
    add(theirs, {"CMakeLists.txt": PROJECT + BENCHMARKS, "work.cpp": READS, "words/few.txt": "a b\n", "docs/notes.txt": ""})
    assert theirs.call("init", "--no-ci").code == 0
    assert "artefacts" not in config_of(theirs.folder)
    assert "words" not in (theirs.folder / ".gitignore").read_text()
    gate = theirs.call("gate", "--base", "HEAD", "--head", "HEAD", "--all", "--budget", "20s", "--json")
    assert gate.json["results"][0]["pairs"] > 0, gate.err


def test_a_branch_may_remove_a_file_that_no_benchmark_uses(theirs):
    theirs.shares_machine = True
    add(theirs, {"speed.sh": "echo METRIC used_bytes=9\n", "release.sh": ""})
    assert theirs.call("init", "--no-ci", "--suite", "sh speed.sh").code == 0
    assert "build" not in tomllib.loads(config_of(theirs.folder)), "there's nothing to build"
    theirs.commit("measure")
    (theirs.folder / "release.sh").unlink()
    theirs.commit("the CI makes releases")
    gate = theirs.call("gate", "--base", "HEAD~1")
    assert gate.code == 0, gate.out + gate.err
    assert theirs.call("init", "--no-ci", "--force", "--suite", "sh speed.sh", "--artefact", "speed.sh").code == 0
    assert tomllib.loads(config_of(theirs.folder))["build"]["artefacts"] == ["speed.sh"]


@pytest.mark.extended
def test_a_project_in_a_sub_folder(theirs):
    """GitHub only reads the workflows in the repository's root."""
    yaml = pytest.importorskip("yaml")
    for name in "one", "two":
        bench = BENCH_CPP.replace('"first"', f'"{name}/first"').replace('"second"', f'"{name}/second"')
        add(theirs, {f"libs/{name}/CMakeLists.txt": PROJECT + BENCHMARKS, f"libs/{name}/work.cpp": bench, f"libs/{name}/work.h": WORK_H})
    workflows = theirs.folder / ".github/workflows"
    for name, file in ("one", "performance.yml"), ("two", "performance-libs-two.yml"):
        inside = theirs.folder / "libs" / name
        result = theirs.call("init", *RELEASED, folder=inside)
        assert result.code == 0, result.err
        job = yaml.safe_load((workflows / file).read_text())["jobs"]["gate"]
        assert job["defaults"]["run"]["working-directory"] == f"libs/{name}"
        assert job["steps"][-1]["with"]["path"] == f"libs/{name}/performance/"
        assert not (inside / ".github").exists()
        (inside / "bench.toml").unlink()
    assert 'workflows: [performance, "performance of libs/two"]' in (workflows / "performance_comment.yml").read_text()
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    listed = theirs.call("list", "--json")
    assert {row["benchmark"] for row in listed.json["results"]} == {f"{name}/{case}" for name in ("one", "two") for case in ("first", "second")}, listed.err


def test_the_skill_begins_with_front_matter_that_agents_can_parse():
    before, front_matter, _ = (ROOT / "ci/agents/SKILL.md").read_text().split("---\n", 2)
    fields = pytest.importorskip("yaml").safe_load(front_matter)
    assert before == "" and set(fields) == {"name", "description"}
    assert fields["name"] == "swarmperf", "it has to be the name of the skill's folder"
    assert 0 < len(fields["description"]) <= 1024


def test_the_skill_for_agents_is_only_replaced_on_demand(theirs):
    skill = (ROOT / "ci/agents/SKILL.md").read_text()
    files = [theirs.folder / name / "skills/swarmperf/SKILL.md" for name in (".claude", ".agents")]
    inside = theirs.folder / "src"
    inside.mkdir()
    first = theirs.call("init", "--agents", folder=inside)
    assert first.code == 0 and "swarmperf init " in first.out, first.err
    assert [file.read_text() for file in files] == [skill, skill]
    assert theirs.git("status", "--porcelain", "-uall").count("\n") == 1, "nothing else is written"
    files[0].unlink()
    files[1].write_text("edited")
    for _ in range(2):
        again = theirs.call("init", "--agents")
        assert again.code == 2 and ".agents/skills/swarmperf/SKILL.md is there already, and nothing was written" in again.err
    assert files[1].read_text() == "edited" and not files[0].exists()
    assert theirs.call("init", "--agents", "--force").code == 0
    assert [file.read_text() for file in files] == [skill, skill]


def make_release_archive(theirs, folder):
    """Creates a release archive of the tool's version, with a program that only prints "called"."""
    name = f"swarmperf-{theirs.call('--version').out.split()[1]}-linux-x86_64"
    program = folder / "swarmperf"
    program.write_text("#!/bin/sh\necho called\n")
    program.chmod(0o755)
    archive = folder / f"{name}.tar.xz"
    with tarfile.open(archive, "w:xz") as tar:
        tar.add(program, f"{name}/bin/swarmperf")
    return archive


def test_the_job_installs_the_release_that_it_pins(theirs, tmp_path):
    yaml = pytest.importorskip("yaml")
    archive = make_release_archive(theirs, tmp_path)
    result = theirs.call("init", "--releases", f"file://{tmp_path}")
    assert result.code == 0, result.err
    steps = yaml.safe_load((theirs.folder / ".github/workflows/performance.yml").read_text())["jobs"]["gate"]["steps"]
    install = next(step for step in steps if step.get("name") == "install swarmperf")
    assert install["env"] == {"ARCHIVE": f"file://{archive}", "SHA256": hashlib.sha256(archive.read_bytes()).hexdigest()}

    def run():
        environment = dict(os.environ, **install["env"], RUNNER_TEMP=str(tmp_path / "temp"), GITHUB_PATH=str(tmp_path / "path"))
        (tmp_path / "temp").mkdir(exist_ok=True)
        return subprocess.run(["bash", "-e", "-o", "pipefail", "-c", install["run"]], env=environment, capture_output=True, text=True)

    proc = run()
    assert proc.returncode == 0, proc.stderr
    folder = (tmp_path / "path").read_text().strip()
    assert subprocess.run([f"{folder}/swarmperf"], capture_output=True, text=True).stdout == "called\n"
    archive.write_bytes(archive.read_bytes() + b"\0")
    assert run().returncode != 0, "another archive is not installed"


def test_without_an_address_there_is_no_job_until_one_is_given(theirs, tmp_path):
    """packaging/test_release.py tests how the program finds the address of its own clone."""
    nowhere = "--releases", f"file://{tmp_path}/nowhere"
    result = theirs.call("init", *nowhere)
    assert result.code == 0 and f"\nno CI job was written: can't download file://{tmp_path}/nowhere/" in result.out, result.err
    assert not (theirs.folder / ".github").exists()
    refused = theirs.call("init", "--only-ci", *nowhere)
    assert refused.code == 2 and "no CI job was written" in refused.err
    before, job = config_of(theirs.folder), theirs.folder / ".github/workflows/performance.yml"
    archive = make_release_archive(theirs, tmp_path)
    assert "--only-ci keeps it and adds the job" in theirs.call("init", "--releases", f"file://{tmp_path}").err
    job_only = theirs.call("init", "--only-ci", "--releases", f"file://{tmp_path}")
    assert job_only.code == 0 and "no benchmark" not in job_only.out, job_only.err
    assert config_of(theirs.folder) == before and f"file://{archive}" in job.read_text()
    assert job.with_name("performance_comment.yml").read_text() == (ROOT / "ci/comment.yml").read_text()
    assert f"file://{archive}" in job.with_name("performance_history.yml").read_text()
    built = theirs.call("init", "--only-ci", "--force", "--sources", "https://example.org/swarmperf.git#0123456789abcdef")
    assert built.code == 0 and "the CI builds swarmperf from https://example.org/swarmperf.git once" in built.out, built.err
    assert "swarmperf.git" in job.read_text() and "ARCHIVE" not in job.read_text()
    refused = theirs.call("init", "--force", "--releases", "$(id)")
    assert refused.code == 2 and "give the address" in refused.err


def test_gitlab_gets_its_own_job_and_keeps_existing_ones(theirs):
    yaml = pytest.importorskip("yaml")
    theirs.git("remote", "add", "origin", "https://gitlab.example.org/a/b.git")
    assert theirs.call("init", *RELEASED).code == 0
    main = theirs.folder / ".gitlab-ci.yml"
    assert "performance" in yaml.safe_load(main.read_text())
    main.write_text(main.read_text() + "tests:\n  script: make test\n")
    again = theirs.call("init", "--force", *RELEASED)
    assert again.code == 0 and "To run all jobs in one pipeline, add to .gitlab-ci.yml:\n\nworkflow:\n" in again.out
    whole = yaml.safe_load(main.read_text())
    assert whole == {"tests": {"script": "make test"}, "include": [{"local": ".gitlab/performance.yml"}]}
    assert "performance" in yaml.safe_load((theirs.folder / ".gitlab/performance.yml").read_text())


def gitlab_step():
    yaml = pytest.importorskip("yaml")
    return yaml.safe_load((ROOT / "ci/gitlab.yml").read_text())["performance"]["script"][0]


@pytest.mark.parametrize("step", [lambda: f"exec '{ROOT}/ci/gate.sh'", gitlab_step], ids=["gate.sh", "gitlab.yml"])
def test_a_clone_of_one_merge_request_is_enough(project, tmp_path, step):
    """Imitates the clone that GitLab's runner makes in a fork: one commit, no branch, and an outdated main. The change branched off
    later, when the target branch was already slower."""
    old = scripted.commit(project, {"work": 500})
    branch_point = scripted.commit(project, {"work": 1000})
    project.git("checkout", "-q", "-b", "feature")
    scripted.commit(project, {"work": 1001})
    change = scripted.commit(project, {"work": 1002})
    project.git("update-ref", "refs/merge-requests/1/head", change)
    project.git("update-ref", "refs/heads/main", old)
    clone = tmp_path / "clone"
    for line in (f"init -q '{clone}'", f"-C '{clone}' remote add origin 'file://{project.folder}'",
                 f"-C '{clone}' fetch -q --depth 1 origin refs/merge-requests/1/head", f"-C '{clone}' checkout -q --detach FETCH_HEAD"):
        subprocess.run(f"git {line}", shell=True, check=True)
    environment = project.environment | project.lock() | {
        "PATH": f"{project.tool.parent}:{os.environ['PATH']}", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME": "main",
        "CI_MERGE_REQUEST_DIFF_BASE_SHA": branch_point, "PROJECT": ".", "HOME": str(tmp_path)}
    proc = subprocess.run(["bash", "-e", "-c", step()], cwd=clone, env=environment, capture_output=True, text=True)
    assert proc.returncode == 0, proc.stdout + proc.stderr
    assert "1 same" in proc.stdout


@pytest.mark.extended
def test_a_macro_that_only_resembles_catch2s_makes_no_catch2_suite(theirs):
    program = '#include <stdio.h>\n#define MY_BENCHMARK(name) for (volatile int i = 0; i < 300000000; ++i); puts(name)\n'
    program += 'int main() { MY_BENCHMARK("layout"); }\n'
    add(theirs, {"CMakeLists.txt": "cmake_minimum_required(VERSION 3.20)\nproject(demo C)\nadd_executable(benchmark bench.c)\n", "bench.c": program})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and 'kind = "catch2"' not in config_of(theirs.folder), result.out + result.err
