"""Tests that `trend`, `regressions`, `targets` and the page give one answer about a history. All times are made up."""
import json
import re

import scripted

RULES = '[gate]\nfail_on = ["slower", "failed"]\nallow_accept = true\n'


def page_facts(project, *arguments):
    page = project.folder.parent / "page.html"
    assert project.call("report", "-o", str(page), *arguments).code == 0
    return json.loads(re.search(r'id="facts"[^>]*>(.*?)</script>', page.read_text(), re.DOTALL)[1])


def import_runs(project, times):
    """Imports one value of each benchmark for each run, as github-action-benchmark stores them."""
    runs = [{"commit": {"id": f"{run + 1:08x}" + "0" * 32}, "date": 1767261600000 + run * 86400000, "tool": "googlecpp",
             "benches": [{"name": name, "value": value * (1 + run * 7 % 11 / 2000), "unit": "ns/iter"} for name, value in zip(times, values)]}
            for run, values in enumerate(zip(*times.values()))]
    file = project.folder.parent / "data.js"
    file.write_text("window.BENCHMARK_DATA = " + json.dumps({"entries": {"all": runs}}))
    assert project.call("import", str(file)).code == 0


def test_accepted_slowdowns_are_shown_with_their_reason_after_a_filtered_gate(project):
    base = scripted.commit(project, {"pack": 1000, "sort": 2000, "scan": 3000}, RULES)
    project.git("branch", "-M", "main")
    project.git("switch", "-c", "change")
    scripted.commit(project, {"pack": 1300, "sort": 2600, "scan": 3900}, RULES)
    assert project.call("gate", "--base", base, "--no-cause").code == 1
    assert project.call("accept", "--reason", "bounds checks").code == 0
    project.commit("Accept the cost")
    assert project.call("gate", "--base", base, "--no-cause", "--filter", "pack").code == 0
    project.git("switch", "main")
    project.git("merge", "--no-ff", "change", "-m", "Merge the checks")
    assert project.call("backfill", f"{base}..HEAD", "--filter", "pack", "--filter", "sort").out.count("2 commits measured") == 1

    listed = project.call("regressions").out
    assert listed.count("bounds checks") == 3 and "other branches" not in listed, listed
    screen = project.call("trend").out
    assert screen.startswith("2 of 2 benchmarks became slower, as accepted") and "accepted: bounds checks" in screen and "Merge the checks" in screen
    assert project.call("trend", "--json").json["accepted"] == ["pack", "sort"]
    page = page_facts(project, "--branch", "main")
    assert "as accepted" in page["title"] and [block["acceptance"] for block in page["accepted"]] == ["accepted: bounds checks"]


def test_every_view_counts_the_same_benchmarks_as_faster(project):
    steps = {f"faster{i}": (10 + 3 * i, 0.5) for i in range(45)} | {"slower": (50, 1.5), "hardly": (50, 0.98), "same": (50, 1)}
    import_runs(project, {name: [1000 if run < at else 1000 * factor for run in range(160)] for name, (at, factor) in steps.items()})
    faster = sorted(name for name in steps if name.startswith("faster"))
    found = project.call("trend", "--json").json
    assert (found["slower"], found["faster"]) == (["slower"], faster)
    assert "45 benchmarks became faster" in project.call("trend").out
    page = page_facts(project)
    assert sorted(one["name"] for one in page["benchmarks"] if one["tone"] == "better") == faster
    assert "45 benchmarks became faster." in page["grounds"]


def test_runs_of_one_value_each_decide_a_target(project):
    (project.folder / "baselines").mkdir()
    (project.folder / "baselines/targets.toml").write_text("".join(
        f'[[target]]\nid = "{name}"\ntitle = "{name}"\ntarget = "< 2000 ns"\nbenchmark = "{name}"\n' for name in ("half", "noisy", "doubled")))
    import_runs(project, {"half": [1000] * 30, "noisy": [2200, 1800] * 15, "doubled": [1500] * 29 + [3000]})
    statuses = {row["budget"]: row["status"] for row in project.call("targets", "--json").json["results"]}
    assert statuses == {"half": "met", "noisy": "unsure", "doubled": "missed"}
