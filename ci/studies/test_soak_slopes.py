"""The soak's report finds a planted growth, and ignores the warm-up."""
import numpy
import pytest
from soak import growth, report

SECONDS = numpy.arange(0.0, 1200, 5)


def test_the_interval_holds_the_planted_slope():
    random = numpy.random.default_rng(1)
    intervals = [growth(SECONDS, 3e6 * SECONDS / 3600 + random.normal(0, 2e5, 40).repeat(6))[1:] for _ in range(200)]
    assert sum(low < 3 < high for low, high in intervals) >= 180


@pytest.mark.parametrize("megabytes_per_hour, word", [(0, "met"), (3, "missed")])
def test_only_growth_after_the_warm_up_counts(capsys, megabytes_per_hour, word):
    levels = 1e5 * numpy.minimum(SECONDS, 200) + 1e6 * megabytes_per_hour * SECONDS / 3600
    assert report("native", numpy.stack([SECONDS, 5000 * SECONDS, 20 * SECONDS, levels, levels], axis=1)) == (word == "met")
    out = capsys.readouterr().out
    assert out.count(word) == 2 and "100 messages a second" in out
