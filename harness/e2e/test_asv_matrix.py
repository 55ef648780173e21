"""asv's `matrix`, with the real asv. The benchmarks report made-up values, and the requirements are local wheels."""
import json
import os
import zipfile

import pytest
from conftest import installed_tool

pytestmark = pytest.mark.extended

BENCHMARKS = """import os

import helper
import shop


def track_cost():
    return shop.cost(os.environ["MODE"], helper.VERSION)
"""


def settings(versions, **matrix):
    matrix = {"req": {"helper": versions}, "env_nobuild": {"MODE": ["plain", "fancy"]}, **matrix}
    exclude = [{"req": {"helper": "1.0"}, "env_nobuild": {"MODE": "fancy"}}]
    return "// a comment\n" + json.dumps({"version": 1, "repo": ".", "environment_type": "virtualenv", "matrix": matrix, "exclude": exclude})


@pytest.fixture
def shop(theirs, clocked, tmp_path):
    for version in "1.0", "2.0":
        with zipfile.ZipFile(tmp_path / f"helper-{version}-py3-none-any.whl", "w") as wheel:
            wheel.writestr("helper.py", f"VERSION = '{version}'\n")
            wheel.writestr(f"helper-{version}.dist-info/METADATA", f"Metadata-Version: 2.1\nName: helper\nVersion: {version}\n")
            wheel.writestr(f"helper-{version}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
            wheel.writestr(f"helper-{version}.dist-info/RECORD", "")
    theirs.environment |= {"PATH": f"{installed_tool('asv')}/venv/bin:{os.environ['PATH']}", "PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(tmp_path)}
    theirs.makes_up_times = True
    (theirs.folder / "benchmarks").mkdir()
    theirs.write(**{"benchmarks/__init__.py": BENCHMARKS, "pyproject.toml": "[project]\nname = 'shop'\nversion = '1'\n", ".gitignore": "__pycache__\n",
                    "shop.py": "def cost(mode, version):\n    return 100\n"})
    return theirs


def test_each_combination_is_installed_and_judged(shop):
    shop.write(**{"asv.conf.json": settings(["1.0", "2.0"])})
    shop.commit("benchmarks")
    result = shop.call("init", "--no-ci")
    assert result.code == 0, result.err
    shop.commit("measure")
    shop.write(shop_dot_py="def cost(mode, version):\n    return 300 if (mode, version) == ('fancy', '2.0') else 100\n")
    result = shop.call("gate", "--base", "HEAD", "--json")
    assert result.code == 1 and result.verdicts() == {
        "track_cost [MODE=plain, helper=1.0]": "same", "track_cost [MODE=plain, helper=2.0]": "same", "track_cost [MODE=fancy, helper=2.0]": "slower"}

    shop.write(**{"asv.conf.json": settings(["2.0", "3.0"])})
    listed = shop.call("list")
    assert "helper==3.0, which the build didn't install" in listed.out + listed.err and "track_cost [MODE=plain, helper=3.0]" not in listed.out


# The test above covers the variables, and a combination that is refused.
@pytest.mark.weekly
def test_a_build_only_serves_its_own_variables(shop):
    shop.write(**{"asv.conf.json": settings(["2.0"], env={"CFLAGS": ["-O1", "-O2"]}, env_nobuild={"MODE": ["plain"]})})
    shop.commit("benchmarks")
    result = shop.call("init", "--no-ci")
    assert result.code == 0, result.err
    shop.commit("measure")
    shop.write(shop_dot_py="def cost(mode, version):\n    return 50 + 50\n")
    result = shop.call("gate", "--base", "HEAD", "--json")
    assert result.verdicts() == {"track_cost [CFLAGS=-O1]": "same", "matrix [CFLAGS=-O2]": "skipped"}
    assert not result.json["headline"].startswith("Gate passed") and "builds the project with CFLAGS=-O2" in result.out
