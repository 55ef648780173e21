"""Tests when this repository's own workflows run."""
from pathlib import Path

import pytest

yaml = pytest.importorskip("yaml")
WORKFLOWS = Path(__file__).resolve().parents[1] / ".github/workflows"


def test_the_tests_run_once_for_each_push_and_a_newer_push_cancels_them():
    workflow = yaml.load((WORKFLOWS / "tests.yml").read_text(), yaml.BaseLoader)
    assert workflow["on"] == {"push": {"branches": ["main"]}, "pull_request": ""}, "a pull request's branch mustn't trigger both"
    assert workflow["concurrency"]["cancel-in-progress"] == "true"
    assert "github.ref" in workflow["concurrency"]["group"], "a push mustn't cancel the tests of other branches"
