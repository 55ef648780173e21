"""Tests `ab` and `run` on plain commands, and what a quick gate prints on its way."""
import os
import re
import subprocess

import pytest
import scripted
from conftest import ROOT
from test_trials import GO, GO_BENCHMARK, commit, gate, needs_go, toml


@pytest.fixture
def desk(project, tmp_path):
    """A folder outside any project, without a named database."""
    project.folder = tmp_path / "desk"
    project.folder.mkdir()
    project.shares_machine = True
    del project.environment["SWARMPERF_DB"]
    return project


def test_ab_of_two_commands_answers_in_one_sentence_and_leaves_no_files(desk, tmp_path):
    result = desk.call("ab", "sleep 0.001", "sleep 0.1")
    assert re.search(r"^`sleep 0.1` takes [\d.]+ times as long as `sleep 0.001`$", result.out, flags=re.MULTILINE), result.out + result.err
    assert "W110" not in result.out and "N072" not in result.out
    assert list(desk.folder.iterdir()) == []
    assert desk.call("report").code == 0
    page = (desk.folder / "report.html").read_text()
    assert "times as long as &quot;sleep 0.001&quot;" in page and "cause is named" not in page
    assert "times as long as `sleep 0.001`" in desk.call("log").out
    (tmp_path / "elsewhere").mkdir()
    assert desk.call("report", folder=tmp_path / "elsewhere").code != 0, "each folder has its own results"


def test_a_folder_that_has_a_database_keeps_using_it(desk):
    once = "--processes", "1", "--json"
    desk.call("run", "--suite", "sleep 0.001", "--kind", "command", *once)
    assert (desk.folder / "swarmperf.db").exists()
    assert desk.call("run", "sleep 0.001", *once).json["session"]["id"] == 2


def test_run_takes_a_command(desk):
    result = desk.call("run", "sleep 0.001", "--processes", "1", "--json")
    assert [row["benchmark"] for row in result.json["results"] if row["metric"] == "time"] == ["sleep 0.001"], result.out + result.err
    assert list(desk.folder.iterdir()) == []
    assert "leave out one" in desk.call("run", "sleep 1", "--suite", "other").err
    mistaken = desk.call("run", "BM_Parse")
    assert mistaken.code == 2 and "--filter BM_Parse" in mistaken.err


def test_run_draws_no_conclusion_from_an_outdated_program(theirs):
    theirs.shares_machine = True
    build = "cc -g -o shop shop.c"
    commit(theirs, {"shop.c": "int main(void) { return 0; }\n", ".gitignore": "shop\n", "bench.toml": toml("./shop", "command", build)})
    subprocess.run(build, shell=True, cwd=theirs.folder, check=True)
    runs = [theirs.call("run", "--processes", "4").out for _ in range(2)]
    assert "than in run" in runs[1]
    os.utime(theirs.folder / "shop", (1, 1))
    theirs.write(shop_dot_c="int main(void) { return 1 - 1; }\n")
    outdated = theirs.call("run", "--processes", "4").out
    assert "W112" in outdated and "than in run" not in outdated and "swarmperf ab" in outdated


def test_a_gate_logs_its_builds_and_its_plan_and_nothing_else(project):
    base = scripted.commit(project, {"work": 1000})
    scripted.commit(project, {"work": 1300})
    lines = [line for line in project.call("gate", "--base", base).err.splitlines() if " so far " not in line and " left " not in line]
    assert [line.split()[0] for line in lines] == ["Building", "Building", "Measuring"], lines


@pytest.mark.measures
def test_the_sample_of_scripts_try_fits_on_fifteen_lines(project):
    shown = subprocess.run([ROOT / "packaging/samples/show_gate.sh", project.tool], env=project.environment, stdout=subprocess.PIPE,
                           stderr=subprocess.STDOUT, text=True).stdout
    # A busy machine adds lines of progress and warnings.
    lines = [line for line in shown.splitlines()[1:] if not re.search(r" so far | left |^(W\d+|waiting|another|This takes)", line)]
    assert len(lines) <= 16 and lines[-1].startswith("If intended"), shown


@needs_go
def test_removing_a_benchmark_edits_no_other(theirs):
    theirs.makes_up_times = True
    commit(theirs, GO | {"shop.go": "package shop\n\nfunc Cost() int { return 25 }\n", "shop_test.go": GO_BENCHMARK,
                         "bench.toml": GO["bench.toml"] + '[gate]\nfail_on = ["slower"]\n'})
    commit(theirs, {"shop_test.go": GO_BENCHMARK.partition("func BenchmarkOther")[0]})
    result = gate(theirs)
    assert result.json["headline"] == "Gate passed: 1 unchanged, 1 removed" and "W134" not in result.steady_findings(), result.out
