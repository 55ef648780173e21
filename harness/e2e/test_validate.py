"""The verb: repeatable by its seed, JSON that holds what the tables show, refusals before any work."""

import json
import signal
import subprocess

import pytest
from conftest import HANG_S, TOOL
from json_page import holds


def validate(*arguments):
    return subprocess.run([TOOL, "validate", *map(str, arguments)], capture_output=True, text=True, timeout=HANG_S)


@pytest.fixture(scope="module")
def study(tmp_path_factory):
    """Returns the result and the page of the smallest study, with the default seed. The tests share it, because it takes many seconds."""
    page = tmp_path_factory.mktemp("study") / "validation.md"
    return validate("--statistics", "--sessions", 1, "--json", "--markdown", page), page


def test_the_keys_of_a_study_are_documented(study):
    assert holds("validate", study[0].stdout)["checks"]


@pytest.mark.weekly  # It runs the study of the other tests two more times.
def test_a_seed_makes_the_study_and_another_seed_another_one(study):
    def power(seed):
        result = validate("--statistics", "--sessions", 1, "--seed", seed, "--json", "--quiet")
        assert result.stderr == "" and result.returncode in (0, 1)
        out = json.loads(result.stdout)
        assert out["seed"] == seed
        return out["power"]

    first = json.loads(study[0].stdout)["power"]
    assert first == power(1)
    assert first != power(8)


def test_exit_and_summary_follow_the_checks(study):
    result, page = study
    results = [c["result"] for c in json.loads(result.stdout)["checks"]]
    assert result.returncode == (1 if "missed" in results else 0)
    assert f"{results.count('met')} met, {results.count('unsure')} unsure, {results.count('missed')} missed" in result.stderr
    text = page.read_text()
    assert "`swarmperf validate --statistics --sessions 1 --seed 1`" in text
    for name in ("benchstat", "compare.py", "criterion", "asv", "pyperf", "unsure", "median pairs"):
        assert name in text


def test_refusals_come_before_the_work(tmp_path):
    result = validate()
    assert result.returncode == 2 and "--statistics" in result.stderr
    result = validate("--statistics", "--markdown", tmp_path / "no folder" / "page.md")
    assert result.returncode == 2 and "cannot write" in result.stderr
    assert validate("--statistics", "--sessions", 0).returncode == 2


def test_a_signal_ends_the_simulation_too():
    process = subprocess.Popen([TOOL, "validate", "--statistics", "--sessions", "100000"], stderr=subprocess.PIPE, text=True)
    process.stderr.readline()
    process.terminate()
    assert process.wait(timeout=60) == -signal.SIGTERM
