"""Tests what `run --keep-build` keeps, and when it replaces the old build."""
import re
from typing import Any

import pytest
import scripted


def commit(project: Any, time: int, artefacts: str) -> None:
    scripted.write(project.folder, {"work": time})
    settings = project.folder / "bench.toml"
    settings.write_text(re.sub("artefacts = .*", artefacts, settings.read_text()))
    project.commit("a state")


def run(project: Any) -> Any:
    result = project.call("run", "--processes", "1", "--keep-build", "build/last", "--json")
    assert result.code in (0, 5), result.err
    return result


def changes(result: Any) -> list[str]:
    return [change["verdict"] for change in result.json["paired"]["changes"]]


@pytest.mark.parametrize("artefacts", ["", 'artefacts = ["build", "times.txt", "declaration.json"]', 'artefacts = ["."]'],
                         ids=["none", "around the kept build", "everything"])
def test_any_artefacts_can_be_kept(project: Any, artefacts: str) -> None:
    commit(project, 1000, artefacts)
    run(project)
    commit(project, 1500, artefacts)
    assert changes(run(project)) == ["slower"]
    assert len(list(project.folder.glob("build/**/kept_build.json"))) == 1 and project.git("status", "--porcelain") == ""


def test_a_folder_with_other_files_is_refused(project: Any) -> None:
    commit(project, 1000, "")
    (project.folder / "releases/old").mkdir(parents=True)
    result = project.call("run", "--keep-build", "releases")
    assert result.code == 2 and "has other files" in result.err and [path.name for path in project.folder.glob("releases/*")] == ["old"]


def test_the_old_build_stays_until_it_has_been_compared(project: Any) -> None:
    artefacts = 'artefacts = ["times.txt", "declaration.json"]'
    commit(project, 1000, artefacts)
    run(project)
    commit(project, 1500, 'artefacts = ["bench.toml"]')
    assert "the old build stays for the next run" in run(project).err
    commit(project, 1500, artefacts)
    assert changes(run(project)) == ["slower"]
    assert changes(run(project)) == []


def test_an_old_build_that_would_run_the_new_code_is_not_compared(project: Any) -> None:
    scripted.write(project.folder, {"work": 1000}, shell=True)
    project.write(helper_dot_sh="", suite_dot_sh=scripted.SUITE.replace("\nfor ", f"\n. '{project.folder}/helper.sh'\nfor ", 1),
                  bench_dot_toml=re.sub("artefacts = .*", "", scripted.TOML))
    project.commit("a state")
    run(project)
    result = run(project)
    assert "helper.sh from your folder" in result.err and "paired" not in result.json
