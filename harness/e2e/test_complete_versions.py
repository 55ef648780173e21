"""Tests that each version is what a fresh clone would give, and that no gate passes if it isn't."""
import pathlib
import re
import shutil
import subprocess
import sys
from typing import Any

import pytest

pytestmark = pytest.mark.extended

POINTER = "version https://git-lfs.github.com/spec/v1\noid sha256:" + "0" * 64 + "\nsize 9000\n"


def metric_project(number: str, *build: str) -> dict[str, str]:
    """Returns the files of a project whose one metric is the output of the shell command `number`."""
    commands = ", ".join(f"'''{command}'''" for command in build)
    return {"measure.sh": f'echo "METRIC steps=$({number})"\n', ".gitignore": "out\nnode_modules\n.venv*\n",
            "bench.toml": f'schema = 1\n[build]\ncommands = [{commands}]\n[[suite]]\nname = "steps"\nkind = "metric"\nbetter = "less"\n'
                          'exact = true\ncommand = "sh measure.sh"\n'}


def commit(project: Any, files: dict[str, str]) -> str:
    project.shares_machine = True
    for name, text in files.items():
        (project.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (project.folder / name).write_bytes(text.encode())
    return project.commit("a state")


def install(project: Any, name: str, script: str) -> None:
    """Puts a stand-in for a tool into PATH."""
    program = project.folder.parent / "bin" / name
    program.parent.mkdir(exist_ok=True)
    program.write_text(f"#!/bin/sh\n{script}\n")
    program.chmod(0o755)
    project.environment["PATH"] = f"{program.parent}:{project.environment['PATH']}"


def gate(project: Any, code: int, folder: pathlib.Path | None = None) -> Any:
    result = project.call("gate", "--base", "HEAD~1", "--head", "HEAD", folder=folder)
    assert result.code == code, result.out + result.err
    return result


def test_other_attributes_convert_unchanged_files(theirs: Any) -> None:
    commit(theirs, metric_project("wc -c < data/text") | {"data/text": "a\n" * 100})
    commit(theirs, {"data/.gitattributes": "text eol=crlf\n"})
    gate(theirs, 1)


def test_a_filter_runs_the_script_of_each_version(theirs: Any) -> None:
    theirs.git("config", "filter.grow.smudge", "sh zz.sh")
    commit(theirs, metric_project("cat number") | {"number": "100\n", ".gitattributes": "number filter=grow\n", "zz.sh": "cat\n"})
    commit(theirs, {"zz.sh": "tr 1 3\n"})
    gate(theirs, 1)


def test_a_file_that_only_looks_changed_does_not_hide_the_last_commit(theirs: Any) -> None:
    commit(theirs, metric_project("cat number") | {"number": "100", "start.bat": "echo\r\n"})
    theirs.write(_dot_gitattributes="*.bat text eol=crlf\n", number="300")
    theirs.git("add", ".gitattributes", "number")
    theirs.git("commit", "-qm", "slower")
    (theirs.folder / "start.bat").touch()
    assert theirs.git("status", "--porcelain") == "M start.bat"
    assert theirs.call("gate").code == 1
    (theirs.folder / "start.bat").chmod(0o755)
    result = theirs.call("gate")
    assert result.code == 0 and "uncommitted changes, not the last commit: start.bat" in result.err


@pytest.mark.parametrize("number, build, code", [
    ("wc -l < orders.csv", [], 3), ("wc -l < out", ["cat README orders.csv > out"], 3), ("wc -l < pointer.txt", [], 0)],
    ids=["read", "built in", "ordinary data"])
def test_a_pointer_of_git_lfs_is_no_input(theirs: Any, number: str, build: list[str], code: int) -> None:
    theirs.environment |= {"GIT_CONFIG_NOSYSTEM": "1", "GIT_CONFIG_GLOBAL": "/dev/null"}
    commit(theirs, metric_project(number, *build) | {".gitattributes": "*.csv filter=lfs -text\n", "orders.csv": POINTER, "pointer.txt": POINTER})
    commit(theirs, {"notes": "more"})
    assert ("reads orders.csv, which is only a pointer of Git LFS" in gate(theirs, code).err) == (code == 3)


def test_an_input_that_is_rewritten_in_place_gets_a_first_run(theirs: Any) -> None:
    commit(theirs, metric_project("cat text; echo 0 1<> text") | {"text": "1\n"})
    commit(theirs, {"notes": "more"})
    for _ in "with new trials", "with kept ones":
        result = theirs.call("gate", "--all", "--json")
        assert any(name.endswith("(first run)") for name in result.verdicts()), result.out


@pytest.mark.parametrize("is_removed", [False, True], ids=["shallow", "removed"])
def test_a_submodule_that_the_old_version_lacks_is_fetched_as_advised(theirs: Any, tmp_path: pathlib.Path, is_removed: bool) -> None:
    library, clone = tmp_path / "library", tmp_path / "clone"
    allowed = "-c", "protocol.file.allow=always"
    theirs.git("init", "-q", "-b", "main", library)
    for number in "100", "300":
        (library / "number").write_text(number)
        theirs.git("-C", library, "add", ".")
        theirs.git("-C", library, "commit", "-qm", number)
        if number == "100":
            theirs.git(*allowed, "submodule", "add", f"file://{library}", "lib")
            theirs.git("config", "-f", ".gitmodules", "submodule.lib.shallow", "true")
            commit(theirs, metric_project("cat lib/number"))
    theirs.git(*(["rm", "lib"] if is_removed else ["-C", "lib", "pull"]))
    commit(theirs, {"lib/number": "300"})
    theirs.git("clone", "-q", f"file://{theirs.folder}", clone)
    theirs.git("-C", clone, *allowed, "submodule", "update", "--init")
    (advice,) = set(re.findall("fetch it: (.*)", gate(theirs, 3, clone).err))
    subprocess.run(advice, shell=True, cwd=clone, check=True, env=theirs.environment | {"GIT_ALLOW_PROTOCOL": "file"})
    gate(theirs, 1, clone)


def test_settings_above_a_cache_in_the_project_reach_only_their_version(theirs: Any, tmp_path: pathlib.Path) -> None:
    theirs.environment |= {"SWARMPERF_CACHE": str(theirs.folder / ".cache"), "XDG_CACHE_HOME": str(tmp_path / "outside")}
    search = 'while [ "$PWD" != / ] && [ ! -e .tool/steps ]; do cd ..; done; cat .tool/steps || echo 100'
    commit(theirs, metric_project("cat out", f"echo $({search}) > out"))
    commit(theirs, {".tool/steps": "300"})
    assert "the cache is inside your checkout" in gate(theirs, 1).err
    theirs.environment |= {"XDG_CACHE_HOME": "", "HOME": str(theirs.folder)}
    assert "set SWARMPERF_CACHE to a folder outside" in gate(theirs, 3).err


@pytest.mark.parametrize("file, before, after, code", [
    (".python-version", "3.11", "3.10", 3), (".tool-versions", "python 3.11.7", "python 3.12.0", 3), (".nvmrc", "v20", "22", 3),
    (".python-version", "3.11", "3.11.7", 0), (".tool-versions", "python 3.9\nruby 3.1", "python 3.9\nruby 3.2", 0)])
def test_a_pin_that_no_tool_follows_gets_no_verdict(theirs: Any, file: str, before: str, after: str, code: int) -> None:
    install(theirs, "node", "echo v20.1.0")
    install(theirs, "python3", "echo Python 3.11.7")
    environment = 'node -v; mkdir -p .venv/bin; touch .venv/pyvenv.cfg; ln -sf "$(command -v python3)" .venv/bin'
    commit(theirs, metric_project("echo 1", environment) | {file: before + "\n"})
    commit(theirs, {file: after + "\n"})
    assert ("but both versions got" in gate(theirs, code).err) == (code == 3)


def test_install_scripts_run_for_each_version(theirs: Any) -> None:
    install(theirs, "pnpm", "[ -d node_modules ] || { mkdir node_modules; touch node_modules/.modules.yaml; cp index.js out; }")
    commit(theirs, metric_project("cat out", "pnpm install") | {"package.json": '{"scripts": {"prepare": "cp index.js out"}}', "index.js": "100"})
    commit(theirs, {"index.js": "300"})
    gate(theirs, 1)


BACKEND = """import zipfile
def build_wheel(folder, config_settings=None, metadata_directory=None):
    with zipfile.ZipFile(folder + "/shop_core-1-py3-none-any.whl", "w") as wheel:
        wheel.write("number")
        wheel.writestr("shop_core-1.dist-info/METADATA", "Metadata-Version: 2.1\\nName: shop-core\\nVersion: 1\\n")
        wheel.writestr("shop_core-1.dist-info/WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n")
        wheel.writestr("shop_core-1.dist-info/RECORD", "")
    return "shop_core-1-py3-none-any.whl"
"""


def test_pip_builds_a_local_package_for_each_version(theirs: Any, tmp_path: pathlib.Path) -> None:
    # Importing pip here would break setuptools for the later tests of this process.
    if subprocess.run([sys.executable, "-m", "pip", "--version"], capture_output=True).returncode != 0:
        pytest.skip("not installed: pip")
    theirs.environment.pop("PIP_NO_CACHE_DIR", None)
    theirs.environment |= {"PIP_CACHE_DIR": str(tmp_path / "pip"), "PIP_DISABLE_PIP_VERSION_CHECK": "1"}
    pip = f'{sys.executable} -m pip install --no-index --no-build-isolation --target out "shop-core @ file://$PWD/shop-core"'
    commit(theirs, metric_project("cat out/number", pip) | {
        "shop-core/pyproject.toml": '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n',
        "shop-core/backend.py": BACKEND, "shop-core/number": "100"})
    commit(theirs, {"shop-core/number": "300"})
    gate(theirs, 1)


@pytest.mark.skipif(not shutil.which("make"), reason="not installed: make")
def test_another_processor_gets_its_own_build_and_objects(theirs: Any) -> None:
    files = {"Makefile": "out: steps.o\n\tcp steps.o out\nsteps.o:\n\ttouch steps.d; cc -march=native > $@\n", "other.c": ""}
    commit(theirs, metric_project("cat out", "make") | files | {".gitignore": "out\nsteps.*\n"})
    commit(theirs, {"other.c": "// A comment.\n"})
    for processor in 100, 300:
        install(theirs, "cc", f'case "$*" in *native*) echo {processor} ;; esac')
        result = theirs.call("gate", "--all", "--json")
        assert [(row["base"], row["head"]) for row in result.json["results"]] == [(processor, processor)], result.err
