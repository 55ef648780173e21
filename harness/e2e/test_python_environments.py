"""Tests that each version runs with its own Python packages, or else gets no verdict on a change to them. The packages are synthetic wheels
in a folder, and the suite prints a number that its package defines."""
import json
import os
import re
import subprocess
import sys
import zipfile

import pytest
from test_init import add, config_of
from test_init_languages import needs
from test_starting_suites import gate, metric_suite

pytestmark = pytest.mark.extended

WORK = """import importlib.util
import madeup
print("METRIC used_bytes=%d" % (madeup.COST / (10 if importlib.util.find_spec("speedups") else 1)))
"""
PYPROJECT = '[project]\nname = "shop"\nversion = "{}"\nrequires-python = ">=3.8"\ndependencies = ["madeup=={}"]\n'
SETUP_PY = 'from setuptools import setup\nNEEDED = ["madeup=={}"]\nsetup(name="shop", install_requires=NEEDED)\n'


def unpacked(name, version):
    info = f"{name}-{version}.dist-info"
    files = {f"{name}.py": f"COST = {version}00\n", f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n",
             f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"}
    return files | {f"{info}/RECORD": "".join(f"{file},,\n" for file in [*files, f"{info}/RECORD"])}


@pytest.fixture
def shop(theirs):
    """Creates a user's environment with madeup 3, and this test's own pytest and pip."""
    wheels, users = theirs.folder.parent / "wheels", theirs.folder.parent / "env"
    wheels.mkdir()
    for name, version in ("madeup", 1), ("madeup", 3), ("speedups", 1):
        with zipfile.ZipFile(wheels / f"{name}-{version}-py3-none-any.whl", "w") as wheel:
            for file, text in unpacked(name, version).items():
                wheel.writestr(file, text)
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", users], check=True)
    theirs.site = next(users.glob("lib/*/site-packages"))
    (theirs.site / "tools.pth").write_text("".join(f"{folder}\n" for folder in sys.path if folder.endswith("-packages")))
    install(theirs, "madeup", 3)
    theirs.environment.update(PATH=f"{users}/bin:{os.environ['PATH']}", PIP_NO_INDEX="1", PIP_FIND_LINKS=str(wheels), UV_OFFLINE="1", UV_NO_INDEX="1",
                              UV_FIND_LINKS=str(wheels), PYTHONDONTWRITEBYTECODE="1")
    theirs.write(work_dot_py=WORK, bench_dot_toml=metric_suite("python3 work.py", '"*"'))
    return theirs


def install(project, name, version):
    for file, text in unpacked(name, version).items():
        (project.site / file).parent.mkdir(exist_ok=True)
        (project.site / file).write_text(text)


def change(project, file, before, now):
    (project.folder / file).parent.mkdir(exist_ok=True)
    for text in before, now:
        (project.folder / file).write_text(text)
        project.commit("a version")
    return gate(project)


def init(project, command="python3 work.py"):
    result = project.call("init", "--no-ci", "--force", "--suite", command)
    assert result.code == 0, result.out + result.err
    project.commit("measure")
    return result


def test_init_lets_each_version_install_its_packages(shop):
    add(shop, {"requirements.txt": "-r pins.txt\n", "pins.txt": "madeup==3\nspeedups\n"})
    installed = sorted(shop.site.rglob("*"))
    init(shop)
    add(shop, {"pins.txt": "madeup==3\n"})
    result = gate(shop)
    assert result.code == 1 and "old: speedups-1; new: none" in result.err, result.out + result.err
    assert sorted(shop.site.rglob("*")) == installed


def test_init_keeps_the_users_environment_for_an_undeclared_package(shop):
    add(shop, {"requirements.txt": "speedups\n"})
    assert "No module named 'madeup'" in init(shop).out
    assert "[build]" not in config_of(shop.folder) and not (shop.folder / ".venv-bench").exists()


def test_an_editable_package_and_its_script_belong_to_their_version(shop):
    """The build writes the absolute paths that installers write."""
    shop.write(bench_dot_toml='schema = 1\n[build]\ncommands = ["sh install.sh"]\n[[suite]]\nname = "work"\nkind = "metric"\nbetter = "less"\n'
               'command = "env/bin/work"\n', install_dot_sh="""python3 -m venv --without-pip env
echo "$PWD/src" > "$(echo env/lib/*/site-packages)/shop.pth"
printf '#!%s/env/bin/python\\nimport madeup\\nprint("METRIC cost=%%d" %% madeup.COST)\\n' "$PWD" > env/bin/work
chmod +x env/bin/work
""")
    result = change(shop, "src/madeup.py", "COST = 100\n", "COST = 300\n")
    assert result.code == 1 and "folder of its own" not in result.err, result.out + result.err


@needs("uv")
def test_uv_builds_a_path_dependency_for_each_version(shop):
    add(shop, {"pyproject.toml": PYPROJECT.format(1, 1) + '[tool.uv.sources]\nmadeup = {path = "libs/madeup"}\n',
               "libs/madeup/pyproject.toml": '[project]\nname = "madeup"\nversion = "1"\n[build-system]\nrequires = ["uv_build"]\nbuild-backend = "uv_build"\n',
               "libs/madeup/src/madeup/__init__.py": "COST = 100\n"})
    init(shop)
    add(shop, {"libs/madeup/src/madeup/__init__.py": "COST = 300\n"})
    result = gate(shop)
    assert result.code == 1 and "uv sync" in config_of(shop.folder), result.out + result.err


@pytest.mark.parametrize("file, before, now", [
    ("pins.txt", "madeup==1", "madeup==3"),
    ("pyproject.toml", PYPROJECT.format(1, 1), PYPROJECT.format(1, 3)),
    ("member/pyproject.toml", PYPROJECT.format(1, 1), PYPROJECT.format(1, 3)),
    ("setup.py", SETUP_PY.format(1), SETUP_PY.format(3)),
    *((lock, "one", "two") for lock in ["uv.lock", "Pipfile.lock", "pylock.toml", "pixi.lock", "environment.yml"])], ids=lambda text: text[:14])
def test_the_users_environment_gives_no_verdict_on_a_change_of_dependencies(shop, file, before, now):
    shop.write(requirements_dot_txt="-r pins.txt  # a comment\n")
    result = change(shop, file, before, now)
    assert result.code == 3 and f"{file} changed" in result.err and "[build]" in result.err, result.out + result.err


def test_the_suggested_lines_give_a_verdict(shop):
    refused = change(shop, "requirements.txt", "madeup==3", "madeup==1")
    commands = re.search(r"commands = \[.*?\n *\]", refused.err, re.DOTALL)[0]
    add(shop, {"bench.toml": f'schema = 1\n[build]\n{commands}\n[[suite]]\nname = "work"\nkind = "metric"\nbetter = "less"\n'
               'command = ".venv-bench/bin/python work.py"\n'})
    add(shop, {"requirements.txt": "madeup==3"})
    result = gate(shop)
    assert result.code == 1, result.out + result.err


def test_the_users_copy_of_a_path_dependency_gives_no_verdict(shop):
    (shop.site / "madeup-3.dist-info/direct_url.json").write_text(json.dumps({"url": (shop.folder / "libs").as_uri(), "dir_info": {}}))
    result = change(shop, "libs/madeup.py", "COST = 300\n", "COST = 900\n")
    assert result.code == 3 and "libs/madeup.py" in result.err and "[build]" in result.err, result.out + result.err


@pytest.mark.parametrize("file, before, now", [
    ("pyproject.toml", PYPROJECT.format(1, 3), PYPROJECT.format(2, 3)),
    ("requirements.txt", "madeup==3\n", "# why\nmadeup==3\n"),
    ("requirements-docs.txt", "not-installed==1", "not-installed==2"),
    ("examples/requirements.txt", "madeup==1", "madeup==3")], ids=["release", "comment", "docs", "example"])
def test_the_users_environment_does_for_a_change_that_the_benchmarks_do_not_see(shop, file, before, now):
    result = change(shop, file, before, now)
    assert result.code == 0, result.out + result.err
