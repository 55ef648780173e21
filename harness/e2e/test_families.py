"""A benchmark with many sizes gets one row, and one accepted limit. The times are made up."""
import tomllib

import scripted
from test_fail_on import RULES
from test_history_answers import page_facts

SIZES = {f"scan/{16 * number}": 1000 * number for number in range(1, 33)}
SLOWER = {name: round(time * (1.2 + time / 160_000)) for name, time in SIZES.items()}


def accepted_limits(project):
    accepted = project.call("accept", "--reason", "checks")
    assert accepted.code == 0, accepted.err
    (file,) = project.folder.glob("baselines/accepted/*")
    return {entry["benchmark"]: entry["limit"] for entry in tomllib.loads(file.read_text())["slowdown"]}


def test_a_family_has_one_row_and_one_limit(project, tmp_path):
    base = scripted.commit(project, SIZES | {"pack": 1000}, RULES)
    scripted.commit(project, SLOWER | {"pack": 1000}, RULES)
    failed = project.call("gate", "--base", base, "--markdown", tmp_path / "comment.md")
    assert failed.code == 1 and failed.out.count("slower  scan/") == 1, failed.out + failed.err
    assert "and 31 more" in failed.out and "scan/* ranges from +2" in failed.out and "Geometric mean of 33 times: +2" in failed.out
    top, folded = (tmp_path / "comment.md").read_text().split("<details>", 1)
    assert len(top.splitlines()) <= 25 and top.count("slower | <code>scan/") == 1 and folded.count("slower | <code>scan/") == 32
    assert "swarmperf accept 'scan/*' --limit" in folded
    facts = page_facts(project)
    assert [row["group"]["others"] for row in facts["results"] if row["word"] == "slower" and "is_folded" not in row] == [" and 31 more"]
    assert "Geometric mean of 33 times" in facts["grounds"][1]
    assert list(accepted_limits(project)) == ["scan/*"]
    project.commit("Accept")
    assert project.call("gate", "--base", base).code == 0
    filtered = project.call("gate", "--base", base, "--filter", "pack")
    assert filtered.code == 0 and "scan" not in filtered.out
    scripted.commit(project, SLOWER | {"pack": 1000, "scan/16": 2000}, RULES)
    assert project.call("gate", "--base", base).code == 1


def test_a_pattern_never_accepts_a_benchmark_outside_of_its_family(project):
    base = scripted.commit(project, {"scan/1": 1000, "scan/2": 1000, "scan/3": 1000, "scan/sorted": 1000}, RULES)
    scripted.commit(project, {"scan/1": 1400, "scan/2": 1400, "scan/3": 1400, "scan/sorted": 1000}, RULES)
    assert project.call("gate", "--base", base).code == 1
    assert sorted(accepted_limits(project)) == ["scan/1", "scan/2", "scan/3"]


def test_a_member_keeps_its_larger_limit(project):
    base = scripted.commit(project, {f"scan/{size}": 1000 for size in range(4)}, RULES)
    for others in (1000, 1400):
        scripted.commit(project, {f"scan/{size}": others for size in range(4)} | {"scan/0": 3000}, RULES)
        assert project.call("gate", "--base", base).code == 1
        accepted_limits(project)
    project.commit("Accept")
    assert project.call("gate", "--base", base).code == 0
