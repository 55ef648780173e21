"""Tests that each version runs with its own Python packages if a commit changes the declared ones. The packages are synthetic wheels in
a folder, and the suite prints a number that its package defines."""
import os
import subprocess
import sys
import zipfile

import pytest
from test_init_languages import needs
from test_starting_suites import gate, metric_suite

WORK = """import importlib.util
import madeup, undeclared
print("METRIC cost=%d" % (madeup.COST / (10 if importlib.util.find_spec("speedups") else 1)))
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
    """Creates a user's environment with madeup 3, a package that nothing declares, and this test's own pytest and pip."""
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
    install(theirs, "undeclared", 1)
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


def environments(project):
    return sorted((project.folder.parent / "cache").glob("*/python/*/pyvenv.cfg"))


@pytest.mark.parametrize("file, before, now", [
    ("pins.txt", "madeup==1", "madeup==3"),
    ("pyproject.toml", PYPROJECT.format(1, 1), PYPROJECT.format(1, 3)),
    ("setup.py", SETUP_PY.format(1), SETUP_PY.format(3)),
    ("setup.cfg", "[options.extras_require]\nfast = madeup==1\n", "[options.extras_require]\nfast = madeup==3\n")],
    ids=["included", "pyproject", "setup", "extra"])
def test_a_new_release_of_a_dependency_is_measured(shop, file, before, now):
    if file == "pins.txt":
        shop.write(requirements_dot_txt="-r pins.txt  # a comment\n-e .\n")
    installed = sorted(shop.site.rglob("*"))
    result = change(shop, file, before, now)
    assert result.code == 1 and f"{file} changed" in result.err, result.out + result.err
    assert sorted(shop.site.rglob("*")) == installed and "300" in (shop.site / "madeup.py").read_text()


def test_a_removed_dependency_is_absent_and_environments_are_cached(shop):
    install(shop, "speedups", 1)
    result = change(shop, "requirements.txt", "madeup==3\nspeedups\n", "madeup==3\n")
    assert result.code == 1, result.out + result.err
    shop.environment["PIP_FIND_LINKS"] = ""
    assert gate(shop).code == 1 and len(environments(shop)) == 2


def test_pytest_keeps_its_plugins(shop):
    pytest.importorskip("pytest_benchmark")
    shop.write(bench_dot_toml='schema = 1\n[build]\nartefacts = ["*"]\n[[suite]]\nname = "work"\nkind = "pytest"\ncommand = "pytest test_work.py"\n',
               test_work_dot_py="import madeup\ndef test_it(benchmark):\n    benchmark(int)\nglobals()[f'test_{madeup.COST}'] = globals().pop('test_it')\n")
    result = change(shop, "requirements.txt", "madeup==1", "madeup==3")
    assert result.verdicts() == {"test_work.py::test_100": "missing", "test_work.py::test_300": "new"}, result.out + result.err


@needs("uv")
def test_uv_installs_its_lock_file(shop):
    for version in 1, 3:
        shop.write(pyproject_dot_toml=PYPROJECT.format(1, version))
        subprocess.run(["uv", "lock"], cwd=shop.folder, env=shop.environment, check=True)
        shop.commit("a version")
    result = gate(shop)
    assert result.code == 1 and "uv.lock" in result.err and not (shop.folder / ".venv").exists(), result.out + result.err


@pytest.mark.parametrize("file, before, now, why", [
    ("requirements.txt", "madeup==1", "madeup==2", "madeup==2"),
    ("setup.py", "setup(install_requires=needed(1))", "setup(install_requires=needed(3))", "computes its dependencies")], ids=["no release", "computed"])
def test_there_is_no_verdict_if_the_environment_cannot_be_built(shop, file, before, now, why):
    result = change(shop, file, before, now)
    assert result.code == 3 and f"{file} changed" in result.err and why in result.err, result.out + result.err


@pytest.mark.parametrize("file, before, now", [
    ("pyproject.toml", PYPROJECT.format(1, 3), PYPROJECT.format(2, 3)),
    ("requirements.txt", "madeup==3\n", "# why\nmadeup==3\n"),
    ("requirements-docs.txt", "not-installed==1", "not-installed==2"),
    ("examples/requirements.txt", "madeup==1", "madeup==3")], ids=["release", "comment", "docs", "example"])
def test_nothing_is_installed_for_a_change_that_the_benchmarks_do_not_see(shop, file, before, now):
    result = change(shop, file, before, now)
    assert result.code == 0 and not environments(shop), result.out + result.err
