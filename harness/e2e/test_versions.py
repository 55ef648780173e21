"""Tests several versions at once: `ab` and `compare` compare each with the first, in one table."""

import json

import scripted


def test_ab_compares_each_version_with_the_first(project):
    commits = [scripted.commit(project, {"first": time, "second": 500}) for time in (1000, 1505, 1000, 700)]
    result = project.call("ab", *commits, "--json")
    assert result.code == 0, result.err
    found = [{r["benchmark"]: r["verdict"] for r in v["results"]} for v in result.json["versions"]]
    assert [v["first"] for v in found] == ["slower", "same", "faster"]
    assert [v["name"] for v in result.json["versions"]] == commits[1:]
    text = project.call("ab", *commits[:3]).out
    (row,) = [line for line in text.splitlines() if line.startswith("first")]
    assert "slower +50" in row and "same" in row
    assert commits[1] in text and "each compared with the first" in text


def test_compare_takes_several_files(project, tmp_path):
    files = []
    for name, seconds in (("a", 0.5), ("b", 0.75), ("c", 0.5)):
        files.append(tmp_path / f"{name}.json")
        result = {"command": "convert", "times": [seconds + i / 1000 for i in range(10)], "exit_codes": [0] * 10}
        files[-1].write_text(json.dumps({"results": [result]}))
    result = project.call("compare", *map(str, files), "--json")
    assert [v["results"][0]["verdict"] for v in result.json["versions"]] == ["slower", "same"], result.out
    (row,) = [line for line in project.call("compare", *map(str, files)).out.splitlines() if line.startswith("convert")]
    assert "+49" in row or "+50" in row


def test_a_missing_version_is_reported_before_anything_is_measured(project):
    result = project.call("ab", "./one", "./two", "./three")
    assert result.code == 2 and "./one: not found" in result.err
