"""Availability is only called met after a day, and a soak's wrong answer fails the study."""
import pytest
from availability import MINUTES_PER_DAY, report, verdict


@pytest.mark.parametrize("share, minutes, words", [
    (1, 20, "above 99.9 %; a day wasn't run"), (0.9, MINUTES_PER_DAY - 1, "below 99.9 %; a day wasn't run"),
    (0.999, MINUTES_PER_DAY, "met"), (0.9989, MINUTES_PER_DAY, "missed")])
def test_only_a_day_meets_or_misses_the_target(share, minutes, words):
    assert verdict(share, minutes) == words


@pytest.mark.parametrize("result, has_passed", [
    ({"available": 0.5, "answered_in_time": 1, "problem": ""}, True), ({"available": 1, "answered_in_time": 0.99, "problem": ""}, False),
    ({"available": 1, "answered_in_time": 1, "problem": "3 answers were wrong"}, False), ({"problem": "the soak ended without a result"}, False)])
def test_late_or_wrong_answers_fail_the_study(result, has_passed, capsys):
    assert report({"Node": result}, 20) == has_passed
    assert result["problem"] in capsys.readouterr().out
