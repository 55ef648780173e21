"""Every form of benchmark of Vitest, tinybench, mitata and benchmark.js, against the plain tools (forms/checker.py)."""
import collections
import json
import re
import shutil

import pytest
from conftest import ROOT, installed_tool
from forms.checker import FORMS, USES_NEWEST, Forms
from test_init_languages import needs

pytestmark = needs("node", "npm")
PACKAGE_JSON = '{"private": true, "type": "module"}'


def printed_times(output):
    return {name: float(seconds) for name, seconds in re.findall(r"^form\t(.*)\t(.*)$", output, re.M)}


def install(built, packages):
    (built.folder / "package.json").write_text(PACKAGE_JSON)
    built.shell(f"npm install --no-audit --no-fund --prefer-offline {packages}")


class ScriptForms(Forms):
    """The project is a script that prints the tool's own results. The tool is one of our own development packages."""
    packages: list[str]
    command: str

    def build(self, built):
        shutil.copy(FORMS / "work/work.cjs", built.folder)
        if USES_NEWEST:
            return install(built, f"--prefer-online {self.packages[0]}@latest")
        for package in self.packages:
            if not (ROOT / "node_modules" / package).is_dir():
                pytest.skip(f"{package} is not installed: npm ci")
            shutil.copytree(ROOT / "node_modules" / package, built.folder / "node_modules" / package)

    def plain_names(self, built):
        return printed_times(built.shell(f"FORMS_BRIEF=1 {self.command}"))

    def plain_times(self, built):
        return printed_times(built.shell(self.command))


class TestTinybench(ScriptForms):
    with_setup = ["hooks/each"]
    folder, packages, command = "tinybench", ["tinybench"], "node --expose-gc forms.mjs"
    skipped = {"calls/aborted"}


class TestMitata(ScriptForms):
    with_setup = ["computed"]
    folder, packages, command = "mitata", ["mitata"], "node --expose-gc forms.mjs"


class TestBenchmarkJs(ScriptForms):
    folder, packages, command = "benchmarkjs", ["benchmark", "lodash", "platform"], "node forms.cjs"


VITEST = "node_modules/.bin/vitest bench --run -t '^(?!.*deselected)'"


class TestVitest(Forms):
    folder = "vitest"
    skipped = {"forms.bench.ts > aborted"}
    run_options = ["--filter", "#2"]  # Each benchmark costs a start of Vitest. These two are the hardest to select.

    def build(self, built):
        shutil.copy(FORMS / "work/work.cjs", built.folder)
        if USES_NEWEST:
            return install(built, "--prefer-online vitest@4")
        (built.folder / "package.json").write_text(PACKAGE_JSON)
        shutil.copytree(installed_tool("vitest") / "node_modules", built.folder / "node_modules", symlinks=True)

    def plain_times(self, built):
        """A name that occurs again gets a number, in the order of the files' ids."""
        built.shell(f"{VITEST} --outputJson plain.json")
        groups = [group for file in json.loads((built.folder / "plain.json").read_text())["files"] for group in file["groups"]]
        found = [(each["id"].split("_")[0], f"{group['fullName']} > {each['name']}", each.get("median")) for group in groups for each in group["benchmarks"]]
        counts, times = collections.Counter(), {}
        for _, name, median in sorted(found, key=lambda each: each[0]):
            counts[name] += 1
            if median:
                times[name if counts[name] == 1 else f"{name} #{counts[name]}"] = median / 1000
        return times

    plain_names = plain_times


@pytest.mark.weekly  # hooks/tools.test.mjs imitates this version on each push.
class TestVitest5(Forms):
    folder = "vitest5"

    def build(self, built):
        shutil.copy(FORMS / "work/work.cjs", built.folder)
        install(built, "--prefer-online vitest@latest" if USES_NEWEST else "vitest@5.1.2")

    def plain_times(self, built):
        return printed_times(built.shell(f"{VITEST} --no-file-parallelism --reporter ./reporter.mjs"))

    plain_names = plain_times
