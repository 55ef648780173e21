"""Tests that a build from an earlier command never causes a verdict, although the tools of the machine have changed since."""
import shutil
from typing import Any

import pytest
import scripted
from test_complete_versions import commit, gate, install, metric_project

pytestmark = pytest.mark.extended

REBUILDING = "against a clean one"


@pytest.mark.parametrize("upgraded", [300, 30], ids=["slower", "faster"])
def test_an_upgraded_generator_is_not_blamed_on_the_change(theirs: Any, upgraded: int) -> None:
    install(theirs, "generate", "echo 100")
    commit(theirs, metric_project("cat out", "generate > out"))
    commit(theirs, {"notes": "1"})
    assert REBUILDING not in gate(theirs, 0).err
    install(theirs, "generate", f"echo {upgraded}")
    commit(theirs, {"notes": "2"})
    result = theirs.call("gate", "--json")
    assert result.code == 0 and set(result.verdicts().values()) == {"same"}, result.out + result.err
    assert "out of date: a clean build has another out" in result.err


@pytest.mark.parametrize("record", ["build.log", "node_modules/.package-lock.json", "dependency/.git/index"])
def test_a_real_slowdown_is_measured_once(theirs: Any, record: str) -> None:
    commit(theirs, metric_project("cat out", f"cp number out; mkdir -p node_modules dependency/.git; echo $$ > {record}") | {"number": "100"})
    commit(theirs, {"number": "300"})
    assert REBUILDING not in gate(theirs, 1).err, "this command has built both versions"
    result = gate(theirs, 1)
    assert result.err.count(REBUILDING) == 2 and "begins again" not in result.err


def test_a_build_that_is_never_the_same_still_gets_a_verdict(theirs: Any) -> None:
    commit(theirs, metric_project("cat out", "cp number out; echo $$ > stamp") | {"number": "100"})
    commit(theirs, {"number": "300"})
    gate(theirs, 1)
    assert gate(theirs, 1).err.count("begins again") == 1


def test_an_object_from_an_earlier_command_is_not_blamed_on_the_change(theirs: Any) -> None:
    build = "cmp -s a.c a.d || { cp a.c a.d; generate > a.o; }"
    install(theirs, "generate", "echo 300")
    commit(theirs, metric_project("cat a.o", build) | {"a.c": "", "b.c": "", ".gitignore": "a.[od]\n"})
    commit(theirs, {"a.c": "// A comment.\n"})
    assert theirs.call("gate", "--base", "HEAD").code == 0
    install(theirs, "generate", "echo 100")
    commit(theirs, {"a.c": "", "b.c": "// Main has moved on.\n"})
    commit(theirs, {"a.c": "// A comment.\n"})
    assert "out of date" in gate(theirs, 0).err


def test_a_history_does_not_blame_a_commit_for_an_upgraded_generator(project: Any) -> None:
    files = {name: scripted.quick(text) for name, text in scripted.files({"work": 0}).items() if name != "times.txt"}
    files["bench.toml"] = files["bench.toml"].replace('["true"]', '["generate > times.txt"]')
    first = commit(project, files | {".gitignore": "times.txt\n"})
    for number, time in enumerate([1000, 1000, 2500]):
        install(project, "generate", f"echo work {time}")
        commit(project, {"notes": str(number)})
        if number > 0:
            result = project.call("backfill", f"{first}..HEAD")
            assert result.code == 0, result.err
    assert "out of date" in result.err and "slower" not in result.out
    assert project.call("regressions", "--json").json["results"] == []


@pytest.mark.skipif(not shutil.which("cargo"), reason="not installed: cargo")
def test_what_cargo_keeps_of_other_versions_does_not_make_a_build_out_of_date(theirs: Any) -> None:
    toml = 'schema = 1\n[build]\ncommands = ["cargo build --offline"]\n[[suite]]\nname = "size"\nkind = "metric"\ncommand = "target/debug/size"\n'
    theirs.write(**{"bench.toml": toml + 'better = "less"\n', "build.rs": "fn main() {}\n", ".gitignore": "target\nCargo.lock\n"})
    for number in 1, 2, 3:
        theirs.write(**{"Cargo.toml": f'[package]\nname = "size"\nversion = "{number}.0.0"\n[[bin]]\nname = "size"\npath = "size.rs"\n',
                        "size.rs": f'fn main() {{ println!("METRIC used_bytes={number}00"); }}\n'})
        theirs.commit("grow")
    for head in "HEAD", "HEAD~1":
        result = theirs.call("gate", "--base", f"{head}~1", "--head", head)
        assert result.code == 1 and "out of date" not in result.err, result.out + result.err
    assert REBUILDING in result.err
