"""The manual's figures of the runtime are those of the stored run."""
import json
import sys
import tomllib
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))
import figure_texts  # noqa: E402
import publish_figures as publishing  # noqa: E402
import published_run  # noqa: E402

RUN = json.loads(publishing.STORED_RUN.read_text())


@pytest.mark.parametrize("page", publishing.PAGES, ids=lambda page: str(page.relative_to(publishing.ROOT)))
def test_a_page_agrees_with_the_stored_run(page):
    text = page.read_text()
    assert publishing.with_figures(text, publishing.passages()) == text, "run scripts/publish_figures.py"


def test_each_passage_stands_once():
    names = [name for page in publishing.PAGES for _, name, _ in publishing.PASSAGE.findall(page.read_text())]
    assert sorted(names) == sorted(publishing.passages())


def test_an_edited_figure_is_noticed():
    text = publishing.PAGES[0].read_text()
    edited = text.replace(f"It met {RUN['target_counts']['met']} of", "It met 1000 of")
    assert edited != text == publishing.with_figures(edited, publishing.passages())


def test_the_picture_is_of_the_stored_run():
    assert publishing.picture_hash() == RUN["picture_sha256"], "run scripts/publish_figures.py --store"


def test_the_stored_run_has_todays_must_haves():
    targets = tomllib.loads((publishing.ROOT / "baselines/targets.toml").read_text())["target"]
    titles = {target["title"].removesuffix(" under Node") for target in targets if target["tier"] == 1}
    assert {row["title"] for row in RUN["must_haves"]} == titles


@pytest.mark.parametrize("change, problem", [
    ({}, ""), ({"kind": "history"}, ""), ({"environment": [["Session", [["kind", "gate"]]]]}, "isn't a run"),
    ({"grounds": ["This session did not finish."]}, "interrupted"),
    ({"charts": [{"rows": [{"name": "ring", "bars": [{"old": True}]}]}]}, "earlier run")])
def test_only_one_whole_run_is_stored(change, problem):
    whole_run = {"kind": "run", "environment": [["Session", [["kind", "run"]]]], "targets": {"must_haves": {}}, "grounds": [], "charts": []}
    found = published_run.why_unfit(whole_run | change)
    assert problem in found and bool(found) == bool(problem)


def test_one_late_request_is_not_rounded_away():
    figures = {"available": 1, "answered_in_time": 1 - 1 / 6e6}
    text = figure_texts.availability({"minutes": 20, "machine": "AMD EPYC, 2 cores", "platforms": {"native": figures, "Node": figures}})
    assert "| 100 % | 100 % |" in text and "| 99.999 % | 99.999 % |" in text
