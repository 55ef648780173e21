"""A history of ratios: backfill measures each commit against an anchor, and `run` can compare with a kept build."""
import json
import re
import sqlite3
import struct

import pytest
import scripted
from conftest import BENCH_CPP
from scripted import row, state


def add(project):
    result = project.call("backfill", "HEAD", "--processes", "1", "--json")
    assert result.code == 0, result.err
    return result.json


def days(project, times):
    """Keeps a history one commit at a time, and returns the commits."""
    commits = []
    for time in times:
        commits.append(state(project, f"day {len(commits)} takes {time}", time))
        add(project)
    return commits


def comparisons(project):
    with sqlite3.connect(project.db) as store:
        return store.execute("SELECT json_extract(ab.details, '$.history'), json_extract(ab.details, '$.against'), commit_id FROM session AS ab "
                             "JOIN session AS run ON run.id = ab.parent JOIN build ON build.id = run.head "
                             "WHERE ab.kind = 'ab' ORDER BY ab.id").fetchall()


def changes(project):
    return [(c["class"], c["commit_after"], round(c["change"], 2)) for c in project.call("trend", "--json").json["results"]]


def chart(project, name="work"):
    page = project.folder.parent / "report.html"
    assert project.call("report", "--out", str(page)).code == 0
    facts = json.loads(re.search(r'id="facts"[^>]*>(.*?)</script>', page.read_text(), re.DOTALL)[1])
    (benchmark,) = (each for each in facts["benchmarks"] if each["name"] == name)
    return benchmark


def commit_two_platforms(project, native, node):
    for folder, lane, time in ("native", "native", native), ("node", "node/simd", node):
        (project.folder / folder).mkdir(exist_ok=True)
        files = scripted.files({"work": time})
        for name in "suite.sh", "times.txt", "declaration.json":
            (project.folder / folder / name).write_text(files[name].replace("native", lane))
    suites = "".join(f'[[suite]]\nname = "{name}"\ncommand = "sh {name}/suite.sh"\n' for name in ("native", "node"))
    (project.folder / "bench.toml").write_text("schema = 1\n" + suites)
    return project.commit(f"{native} and {node}")


def test_two_steps_of_one_benchmark_name_their_platforms(project):
    first, slower = commit_two_platforms(project, 1000, 2000), commit_two_platforms(project, 1300, 3000)
    out = project.call("backfill", f"{first}..HEAD", "--processes", "1").out
    assert sorted(re.findall(rf'work on (\S+) is \d+ % slower since {slower[:10]} "1300 and 3000"', out)) == ["native", "node/simd"], out


def test_a_commit_is_only_compared_on_the_platforms_that_it_reaches(project):
    first, *commits = (commit_two_platforms(project, *times) for times in ((1000, 2000), (1000, 2020), (1010, 2020), (1300, 2030)))
    result = project.call("backfill", f"{first}..HEAD", "--processes", "1", "--json")
    assert [(step["lane"], step["commit_after"]) for step in result.json["steps"]] == [("native", commits[2])], result.err
    with sqlite3.connect(project.db) as store:
        paired = store.execute("SELECT commit_id, json_extract(ab.details, '$.history'), lane FROM verdict JOIN series ON series.id = verdict.series "
                               "JOIN session AS ab ON ab.id = verdict.session JOIN session AS run ON run.id = ab.parent "
                               "JOIN build ON build.id = run.head WHERE pairs > 0")
        assert {(commits.index(commit), role, lane) for commit, role, lane in paired} == {
            (0, "point", "node/simd"), (1, "point", "native"), (2, "point", "native"), (2, "point", "node/simd"), (2, "step", "native")}


def test_a_step_opens_a_regression_on_the_day_of_its_commit(project):
    commits = days(project, [1000, 1001, 1002])
    assert project.call("regressions", "--json").json["results"] == []
    culprit = state(project, "slower", 1102)
    (step,) = add(project)["steps"]
    assert (step["commit_before"], step["commit_after"]) == (commits[-1], culprit)
    assert [r["state"] for r in project.call("regressions", "--json").json["results"]] == ["open"]
    assert changes(project) == [("step", culprit, 0.1)]
    assert comparisons(project) == [*(("point", commits[0], head) for head in [*commits[1:], culprit]), ("step", commits[-1], culprit)]
    assert add(project)["steps"] == [] and len(comparisons(project)) == 4, "nothing is measured twice"


def test_a_commit_with_the_same_code_takes_the_value_of_the_previous_point(project):
    commits = row(project, [1000, 1000, 1020, 1020, 1020])
    assert project.call("backfill", f"{commits[0]}..HEAD", "--processes", "1").code == 0
    assert comparisons(project) == [("point", commits[1], commits[2])]
    assert chart(project)["lines"][0]["values"][-2:] == [0, 0]


def test_commits_before_the_first_change_have_the_level_of_the_anchor(project):
    commits = row(project, [1000, 1000, 1000, 1000, 1020])
    assert project.call("backfill", f"{commits[0]}..HEAD", "--processes", "3").code == 0
    with sqlite3.connect(project.db) as store:  # The machine was busy during the first run.
        store.execute("UPDATE sample SET data = ? WHERE launch IN (SELECT id FROM launch WHERE session = 1)", (struct.pack("<d", 1.5e-6),))
    assert chart(project)["lines"][0]["values"][1:-1] == [0, 0, 0]


def test_a_revert_returns_to_the_level_of_its_anchor(project):
    _, culprit = days(project, [1000, 1100])
    project.git("revert", "--no-edit", "HEAD")
    (step,) = add(project)["steps"]
    assert (step["commit_before"], step["commit_after"]) == (culprit, project.git("rev-parse", "HEAD"))
    assert [round(change, 1) for _, _, change in changes(project)] == [0.1, -0.1]
    assert [r["state"] for r in project.call("regressions", "--all", "--json").json["results"]] == ["fixed"]


def test_small_slowdowns_add_up_to_a_drift(project):
    commits = row(project, [1000, *(round(1000 * 1.01 ** i) for i in range(10))])
    assert project.call("backfill", f"{commits[0]}..HEAD", "--processes", "1").code == 0
    assert changes(project) == [("drift", commits[-1], pytest.approx(0.09, abs=0.011))]


def test_a_slower_kind_of_machine_is_part_of_the_same_line(project):
    days(project, [1000, 1001, 1002, 1003])
    with sqlite3.connect(project.db) as store:
        store.execute("UPDATE machine SET class = 'old', fingerprint = 'old'")
        store.execute("UPDATE series SET machine_class = 'old'")
        for launch, series, data in store.execute("SELECT launch, series, data FROM sample").fetchall():
            slower = b"".join(struct.pack("<d", 1.5 * value) for value, in struct.iter_unpack("<d", data))
            store.execute("UPDATE sample SET data = ? WHERE launch = ? AND series = ?", (slower, launch, series))
    assert add(project)["known"] == 1, "a commit with a ratio isn't measured again on each kind of machine"
    days(project, [1004, 1005, 1006])
    assert changes(project) == [] and project.call("trend", "--json").json["series"] == 1
    benchmark = chart(project)
    (line,) = benchmark["lines"]
    assert len(line["values"]) == 7 and all(abs(step) < 0.01 * line["values"][0] for step in line["values"][1:])
    assert benchmark["scaled_to"] == "old" and len(benchmark["absolute"]) == 2


def test_the_anchor_moves_after_a_large_change(project):
    commits = days(project, [1000, 2000, 2001])
    assert [c for c in comparisons(project) if c[0] != "step"] == [("point", commits[0], commits[1]), ("point", commits[1], commits[2])]
    assert changes(project) == [("step", commits[1], pytest.approx(1, abs=0.02))]


def test_a_new_benchmark_gets_an_anchor_that_has_it(project):
    commits = days(project, [1000])
    for time in 500, 600:
        commits.append(scripted.commit(project, {"work": 1000, "new": time}))
        add(project)
    assert ("link", commits[0], commits[1]) in comparisons(project)
    assert changes(project) == [("step", commits[2], pytest.approx(0.2, abs=0.011))]


def test_an_edited_benchmark_is_marked_and_its_larger_input_is_no_step(project):
    add(project)
    project.write(bench_dot_cpp=BENCH_CPP.replace("first(1000)", "first(5000)"))
    project.commit("Enlarge the input")
    assert add(project)["steps"] == []
    assert [role for role, _, _ in comparisons(project)] == ["point", "link"]
    (line,) = (benchmark := chart(project, "first"))["lines"]
    assert benchmark["marks"] == [[1, "the benchmark was edited"]] and line["values"][1] == 0


def test_a_line_that_cannot_be_joined_is_marked(project):
    tool = project.folder.parent / "old compiler"
    tool.touch()
    scripted.write(project.folder, {"work": 1000})
    settings = project.folder / "bench.toml"
    settings.write_text(settings.read_text().replace('["true"]', json.dumps([f"test -e '{tool}'"])))
    project.commit("first day")
    add(project)
    (project.folder / "times.txt").write_text("work 1001\n")
    project.commit("second day")
    add(project)
    tool.unlink()
    project.environment["SWARMPERF_CACHE"] += "-lost"
    commits = days(project, [1500, 1501])
    assert comparisons(project)[-1] == ("point", *commits)
    assert [f["code"] for f in project.call("trend", "--json").json["findings"]] == ["H606"]
    assert chart(project)["marks"] == [[2, "not comparable with the point before"]]


def test_a_run_is_compared_with_the_kept_build(project):
    run = "run", "--processes", "1", "--keep-build", str(project.folder.parent / "kept")
    old = scripted.commit(project, {"a": 1000, "b": 1000})
    assert "paired" not in project.call(*run, "--json").json
    scripted.commit(project, {"a": 1100, "b": 1000})
    paired = project.call(*run, "--json").json["paired"]
    assert paired["summary"] == f"1 benchmark is slower than at {old[:10]}"
    assert [(c["benchmark"], round(c["change"], 1)) for c in paired["changes"]] == [("a", 0.1)]
    assert ": 0 were measured, 2 run unchanged code\n" in project.call(*run).out


def test_a_folder_with_other_files_is_not_replaced(project):
    scripted.commit(project, {"a": 1000})
    result = project.call("run", "--keep-build", ".")
    assert result.code == 2 and "name a new folder" in result.err
