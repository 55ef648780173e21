"""Checks on made-up histories that the terminal, the JSON and the page all show one estimate for each point."""
import itertools
import random

import pytest
import scripted
from test_anchors import chart


def backfill(project, times, is_backwards):
    commits = [scripted.state(project, f"day {day}", time) for day, time in enumerate(times)]
    calls = [project.call("backfill", f"{start}..HEAD", "--processes", "1", "--json") for start in (commits[-2::-1] if is_backwards else commits[:1])]
    assert all(call.code == 0 for call in calls), [call.err for call in calls]
    return commits, calls[-1].json["steps"]


@pytest.mark.parametrize("seed", range(4))
def test_steps_are_ratios_of_the_drawn_levels(project, seed):
    choose = random.Random(seed)
    times = choose.choices([1000, 1290, choose.randint(1600, 2500)], k=5) + [800]
    commits, printed = backfill(project, times, is_backwards=seed % 2)
    page = chart(project)
    (line,) = page["lines"]
    levels = list(itertools.accumulate(line["values"]))
    assert levels == [levels[times.index(time)] for time in times] == pytest.approx([levels[0] * time / times[0] for time in times], rel=0.02)
    assert line["carried"] == [i for i, time in enumerate(times) if time in times[:i]]
    steps = {commits[i]: levels[i] / levels[i - 1] - 1 for i in range(1, len(times)) if times[i] != times[i - 1]}
    found = {change["commit_after"]: change["change"] for change in project.call("trend", "--all", "--json").json["results"]}
    assert found == pytest.approx(steps, abs=0.003)
    assert all(step["change"] == pytest.approx(found[step["commit_after"]]) for step in printed)
    terminal = project.call("trend", "--all").out
    for change in page["changes"]:
        assert [change["before"], change["after"]] == pytest.approx(levels[change["at"] - 1:change["at"] + 1], abs=1)
        text = change["text"].replace("\u00a0", " ").replace("\u2212", "-")
        assert text == f"{100 * found[commits[change['at']]]:+.1f} %" and text in terminal
        assert change["suspects"]["commit"] == commits[change["at"]][:10]
    assert page["changes"][-1]["labels"][1] == page["value"]


@pytest.mark.parametrize(("first", "marks"), [(1005, []), (1290, [1])])
def test_a_measured_point_among_copies_is_not_marked_as_a_spike(project, first, marks):
    backfill(project, [first] + [1000] * 8, is_backwards=False)
    assert [change["at"] for change in chart(project).get("changes") or []] == marks


def test_a_recovery_is_no_gain(project):
    backfill(project, [1000, 1290, 1000], is_backwards=False)
    assert "became faster" not in project.call("trend").out


@pytest.mark.parametrize("is_backwards", [False, True])
def test_a_drift_is_found_around_a_step_and_its_revert(project, is_backwards):
    times = [round(1000 * 1.02 ** i) for i in range(9)]
    times[4:4] = round(1.29 * times[3]), times[3]
    backfill(project, times, is_backwards)
    drift, step, revert = project.call("trend", "--all", "--json").json["results"]
    assert (drift["class"], drift["change"]) == ("drift", pytest.approx(0.17, abs=0.02))
    assert (1 + step["change"]) * (1 + revert["change"]) == pytest.approx(1)
    page = chart(project)
    assert page["changes"][0]["labels"][1] == page["value"]
    assert "bisect" not in project.call("trend").out + project.call("regressions").out


def test_an_untimed_benchmark_fails_no_gate_and_has_no_step(project):
    commits = []
    for time, tags in (1000, "gate"), (2000, "untimed"), (4000, "untimed"):
        scripted.write(project.folder, {"soak": time, "work": 1000}, "[gate]\ntags = ['!on-demand']\n", {"soak": tags})
        commits.append(project.commit(f"takes {time}"))
    assert project.call("gate", "--base", commits[0]).code == 1, "a change can't exempt itself"
    assert project.call("gate", "--base", commits[1]).code == 0
    assert project.call("backfill", f"{commits[1]}..HEAD", "--json").json["steps"] == []
    assert project.call("trend", "--json").json["series"] == 1
