"""Every form of benchmark of pytest-benchmark, pytest-codspeed and asv, against the plain tools (forms/checker.py)."""
import itertools
import json
import math
import shutil
import sys

import pytest
from conftest import installed_tool
from forms.checker import FORMS, USES_NEWEST, Forms

# A listing has this seed, which decides the names of parameters from a set.
PYTHON = "PYTHONHASHSEED=1 .venv/bin/python"


def install(built, newest, pinned=""):
    """Makes an environment with the `newest` packages, or else with a `pinned` tool, or else with those of the Python that runs the tests."""
    shutil.copy(FORMS / "work/work.py", built.folder)
    if USES_NEWEST:
        built.shell(f"{sys.executable} -m venv .venv && .venv/bin/python -m pip install --quiet {newest}")
    else:
        built.shell(f"{sys.executable} -m venv --without-pip .venv")
        site = next(built.folder.glob(".venv/lib/*/site-packages"))
        folders = installed_tool(pinned).glob("venv/lib/*/site-packages") if pinned else [path for path in sys.path if path.endswith("-packages")]
        (site / "tools.pth").write_text("".join(f"{folder}\n" for folder in folders))


class TestPytestBenchmark(Forms):
    folder = "pytest-benchmark"
    skipped = {"forms.py::test_skipped", "forms.py::test_parameters[empty]"}

    def build(self, built):
        if not USES_NEWEST:
            pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
        install(built, "pytest 'pytest-benchmark[aspect]'")
        built.environment["PYTEST_ADDOPTS"] += " --benchmark-calibration-precision=5"

    def plain_times(self, built, seconds=0.2):
        built.shell(f"{PYTHON} -m pytest -k 'not deselected' --benchmark-only --benchmark-enable --benchmark-max-time={seconds} --benchmark-json=plain.json")
        return {each["fullname"]: each["stats"]["median"] for each in json.loads((built.folder / "plain.json").read_text())["benchmarks"]}

    def plain_names(self, built):
        return self.plain_times(built, 0.001)


class TestPytestCodspeed(Forms):
    folder = "pytest-codspeed"
    skipped = {"forms.py::test_skipped"}

    def build(self, built):
        install(built, "pytest pytest-codspeed", "pytest-codspeed")

    def plain_times(self, built, seconds=0.2):
        built.shell(f"rm -rf .codspeed && {PYTHON} -m pytest --codspeed-max-time={seconds}")
        results = json.loads(next(built.folder.glob(".codspeed/results_*.json")).read_text())
        return {each["uri"].removeprefix(f"{built.folder}/"): each["stats"]["median_ns"] * 1e-9 for each in results["benchmarks"]}

    def plain_names(self, built):
        return self.plain_times(built, 0.001)


class TestAsv(Forms):
    folder = "asv"
    skipped = {"forms.time_partly_skipped(2)", "forms.time_skips_itself", "forms.Unavailable.time_skipped"}

    def build(self, built):
        install(built, "asv", "asv")
        built.environment["HOME"] = str(built.folder.parent)  # asv keeps a description of the machine there.

    def asv_run(self, built, options):
        """Returns the names of each benchmark's cases. asv files its results under a commit."""
        built.shell(f"git init -q && git -c user.name=t -c user.email=t@example.org commit -q --allow-empty -m forms && {PYTHON} -m asv machine --yes")
        # asv only sets this variable in environments that it has built.
        built.shell(f"rm -rf results && ASV_CONF_DIR=$PWD {PYTHON} -m asv run --python=same --set-commit-hash $(git rev-parse HEAD) {options}")
        shutil.rmtree(built.folder / ".git")
        listed = json.loads((built.folder / "results/benchmarks.json").read_text())
        return {name: [f"{name}({', '.join(values)})" if values else name for values in itertools.product(*benchmark["params"])]
                for name, benchmark in listed.items() if name != "version"}

    def plain_names(self, built):
        return [name for names in self.asv_run(built, "--bench just-discover").values() for name in names]

    def plain_times(self, built):
        names = self.asv_run(built, "-a rounds=1")
        results = json.loads(next(built.folder.glob("results/*/*-existing*.json")).read_text())["results"]
        return {name: value for benchmark, row in results.items() for name, value in zip(names[benchmark], row[0] or ())
                if value is not None and not math.isnan(value)}
