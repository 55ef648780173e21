"""A second opinion on each stored verdict: the numbers are recomputed with scipy from the stored launches.

    python3 -m reports.crosscheck swarmperf.db [SESSION]

The judge is C++; this is another program, another author's signed-rank distribution, the same definition. Where the two
differ by more than rounding, this prints finding W901 and exits with 1: then one of them is wrong, and neither should be
believed.
"""
from __future__ import annotations

import math
import sys
from dataclasses import replace

import numpy as np

from reports.load import Finding, Report, Sample, SessionData, Verdict, load
from reports.pairing import RULES, Estimate, complete_pairs, differences, estimate

CODE = "W901"
RELATIVE = 1e-6   # rounding of sums and medians in another order
ABSOLUTE = 1e-9   # of a log ratio: a thousandth of a millionth
CONFIRMATION_ERROR = 0.01
AGREEING_PAIRS = 4
LOOKS = (8, 12, 16, 24, 32, 40)
JUDGED = ("slower", "faster", "same", "unsure")


def crosscheck(report: Report) -> tuple[int, list[Finding]]:
    """Returns how many verdicts were recomputed, and a finding for each that disagrees."""
    checked, findings = 0, []
    for verdict in report.data.verdicts if report.data else ():
        again = [source for source in report.confirmations if source.kind == "confirm" and verdict.series.id in source.samples]
        if not _can_be_recomputed(verdict, report.data, bool(again)):
            continue
        checked += 1
        error = verdict.error if verdict.confirmed else CONFIRMATION_ERROR
        own = _recompute(verdict, report.data, verdict.error, AGREEING_PAIRS if verdict.verdict == "same" else LOOKS[0])
        fresh = [answer for source in again for answer in _recompute(verdict, source, error, 1)]
        answers = [*_by_mean(verdict, [report.data, *again]), *own, *_after_confirmation(verdict, own, fresh)]
        if not own or own[0].pairs != verdict.pairs or not any(_agrees(verdict, answer) for answer in answers):
            findings.append(Finding(CODE, verdict.series.benchmark, _story(verdict, answers)))
    return checked, findings


def _can_be_recomputed(verdict: Verdict, data: SessionData, was_measured_again: bool) -> bool:
    """Whether the verdict was made from pairs, and the store still has them."""
    if verdict.verdict not in JUDGED or verdict.change is None or not verdict.pairs:  # without pairs, it runs unchanged code
        return False
    if not data.samples:  # a gate in parts has them in other sessions, and `db prune` leaves medians
        return False
    if verdict.confirmed and verdict.error and not was_measured_again:
        return False
    if (verdict.series.lane, verdict.series.metric) == ("process", "memory"):  # peaks of processes, which aren't compared in pairs
        return False
    pairs = complete_pairs(data.samples.get(verdict.series.id, []))
    return not verdict.series.is_ratio or all(min(pair) > 0 or pair[0] == pair[1] for pair in pairs.values())  # else a ratio is infinite


def _after_confirmation(verdict: Verdict, own: list[Estimate], fresh: list[Estimate]) -> list[Estimate]:
    """Returns what the verdict says after new pairs: a confirmed change is theirs. Of a speed-up that they don't confirm,
    only the upper end is, if it's the larger one."""
    if verdict.confirmed or verdict.change > 0:
        return fresh if verdict.confirmed else []
    return [replace(one, hi=max(one.hi, new.change if new.hi is None else new.hi)) for one in own if one.hi is not None for new in fresh]


def _by_mean(verdict: Verdict, sources: list[SessionData]) -> list[Estimate]:
    """Returns the ratio of the means of all pairs, which decides if only the new version has far slower runs."""
    pairs = [pair for source in sources for pair in complete_pairs(source.samples.get(verdict.series.id, [])).values()]
    if verdict.verdict != "slower" or not verdict.series.is_ratio or len(pairs) < 2 or np.min(pairs) <= 0:
        return []
    from scipy.stats import t
    base, head = np.array(pairs).T ** (1 if verdict.series.better == "less" else -1)
    ratio = head.mean() / base.mean()
    width = t.isf(CONFIRMATION_ERROR, len(pairs) - 1) * np.std(head - ratio * base, ddof=1) / math.sqrt(len(pairs)) / head.mean()
    return [Estimate(len(pairs), math.log(ratio), math.log(ratio) - width, math.log(ratio) + width)]


def _recompute(verdict: Verdict, source: SessionData, error: float | None, least: int) -> list[Estimate]:
    """Returns the estimate over all pairs, and that over those of the last look, where more were taken than it needs:
    first as sessions of earlier versions were judged, then as they are now. From so many pairs on, a coarse clock widens
    the interval: with fewer than a first look has, nothing is decided, and the rough one is as it is."""
    samples, found = source.samples.get(verdict.series.id, []), []
    for rule in RULES:
        values = differences(verdict.series, samples, rule)[1]
        widen = slack(samples) if verdict.series.is_ratio and error and len(values) >= least else 0.0
        counts = [len(values), max((look for look in LOOKS if look < len(values)), default=0)]
        found += [_widened(one, widen) for count in counts if count and (one := estimate(values[:count], error))]
    return found


def _widened(one: Estimate, by: float) -> Estimate:
    return replace(one, lo=None if one.lo is None else one.lo - by, hi=None if one.hi is None else one.hi + by)


def slack(samples: list[Sample]) -> float:
    """Returns by how much a coarse clock widens an interval at either end: a quarter of the larger step of the two sides,
    as a share; where neither side moves, they may be neighbouring ticks."""
    both = np.array(list(complete_pairs(samples).values()))
    base, head = (float(np.median(side)) for side in both.T)
    steps = [grain(side) / middle for side, middle in zip(both.T, (base, head)) if middle > 0]
    if not any(steps) and base + head > 0:
        steps = [grain(both.ravel()) / (0.5 * (base + head))]
    return 0.25 * max(steps, default=0.0)


def grain(values: np.ndarray) -> float:
    """Returns the smallest gap between different values where a quarter of them repeat another one; else 0."""
    gaps = np.diff(np.sort(values))
    steps = gaps[gaps > 0]
    return float(steps.min()) if len(steps) and 4 * int((gaps == 0).sum()) >= len(values) else 0.0


def _agrees(verdict: Verdict, answer: Estimate) -> bool:
    if not _close(verdict.change, answer.change):
        return False
    if not verdict.error:
        return True  # a noise-free metric: judged without an interval
    has_lost_bound = verdict.verdict == "unsure" and verdict.hi is None  # Time ran out before a rare cost was ruled out.
    return _close(verdict.lo, answer.lo) and (has_lost_bound or _close(verdict.hi, answer.hi))


def _close(stored: float | None, computed: float | None) -> bool:
    """Compares bounds; an absent and an infinite one are the same: too few pairs."""
    stored = None if stored is None or math.isinf(stored) else stored
    if stored is None or computed is None:
        return stored is None and computed is None
    return math.isclose(stored, computed, rel_tol=RELATIVE, abs_tol=ABSOLUTE)


def _story(verdict: Verdict, answers: list[Estimate]) -> str:
    stored = f"stored {_numbers(verdict.pairs, verdict.change, verdict.lo, verdict.hi)}"
    if not answers:
        return f"{verdict.series.lane}: {stored}, but no complete pair is stored"
    computed = _numbers(answers[-1].pairs, answers[-1].change, answers[-1].lo, answers[-1].hi)
    return f"{verdict.series.lane}: {stored}; recomputed from the launches {computed}"


def _numbers(pairs: int, change: float, lo: float | None, hi: float | None) -> str:
    shown = ["–" if value is None else f"{value:+.6g}" for value in (change, lo, hi)]
    return f"{shown[0]} [{shown[1]}, {shown[2]}] over {pairs} pair{'s' if pairs != 1 else ''}"


def main(path: str, session: str = "") -> int:
    """Prints what disagrees or is damaged, and returns the exit code."""
    report = load(path, session)
    checked, findings = crosscheck(report)
    for finding in [*findings, *(report.data.damaged if report.data else ())]:
        print(f"{finding.code}  {finding.subject}: {finding.text}")
    print(f"{checked} verdict{'' if checked == 1 else 's'} recomputed, {len(findings)} differ")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
