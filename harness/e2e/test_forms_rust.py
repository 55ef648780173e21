"""Every form of benchmark of criterion and divan, compared with the plain tool (forms/checker.py)."""
import json
import re
from collections import Counter

import pytest
from conftest import installed_tool
from forms.checker import Forms
from test_init_languages import needs

SECONDS = {"ps": 1e-12, "ns": 1e-9, "µs": 1e-6, "ms": 1e-3, "s": 1}
pytestmark = needs("cargo")


class WithCargo(Forms):
    upgrade = """sed -i 's/version = "=[0-9.]*"/version = "*"/' Cargo.toml"""

    def build(self, built):
        installed_tool("crates")
        built.swarmperf("list", "--suite", "forms")  # This builds the program.


class TestCriterion(WithCargo):
    folder = "criterion"
    with_setup = ["batched", "each call"]

    def plain_names(self, built):
        return [prefix + name for prefix, command in built.suites() for name in re.findall(r"(.*): benchmark", built.shell(f"{command} --list"))]

    def plain_times(self, built):
        built.shell("CRITERION_HOME=plain target/swarmperf/forms --bench --sample-size 10 --warm-up-time 0.05 --measurement-time 0.15 --nresamples 100")
        times = {}
        for folder in (built.folder / "plain").rglob("new"):
            title = json.loads((folder / "benchmark.json").read_text())["title"]
            mean = json.loads((folder / "estimates.json").read_text())["mean"]["point_estimate"]
            times[title] = mean if title == "steps" else mean * 1e-9
        return {name: times[re.sub(r"^\w+:", "", name)] for name in self.plain_names(built)}


@pytest.mark.weekly  # TestCriterion covers all but the fork's command line.
class TestCriterion2(TestCriterion):
    folder = "criterion2"


@pytest.mark.weekly  # test_each_language.py runs a gate with divan.
class TestDivan(WithCargo):
    folder = "divan"
    with_setup = ["input_references"]
    refused = {"forms::prints": "eprintln"}
    skipped = {"forms::returns_early"}

    def plain_times(self, built, options=""):
        times, seen = {}, Counter()
        for prefix, command in built.suites():
            path = ["forms"]
            output = re.sub(r"\x1b\[\d*m|preparing\n", "", built.shell(f"{command} --bench {options}"))
            for indent, name, rest in re.findall(r"^([│ ]*)[├╰]─ (.*?)  (.*)", output, re.M):
                path[1 + len(indent) // 3:] = [name]
                if median := re.match(r"[^│]*│[^│]*│ ([\d.]+) (\S+)", rest):
                    name = prefix + "::".join(path)
                    seen[name] += 1
                    times[name + f" #{seen[name]}" * (seen[name] > 1)] = float(median[1]) * SECONDS[median[2]]
        return times

    def plain_names(self, built):
        return self.plain_times(built, "--min-time 0 --max-time 0.01")
