"""Sorts the tests into groups by the programs that they need, and into tiers by their recorded cost.

A test's ID is pytest's node ID, the path of a file of Node tests, or FOLDER::NAME for a test that ctest runs. Each test belongs to the group
with the longest prefix of its ID.
"""
import re
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PYTHON, NODE, CPP = "python", "node", "c++"
Build = tuple[str, ...]  # These are arguments of scripts/build.


@dataclass(frozen=True)
class Group:
    name: str
    runner: str
    part: str  # affected.py maps changed files to parts.
    prefixes: tuple[str, ...]
    builds: tuple[Build, ...] = ()
    is_quick: bool = True  # The quick tier builds only the programs of such groups.


TOOL, NPM_PACKAGE = ("release", "e2e_programs"), ("wasm", "installed_package")
EVERYTHING = ("release",), ("wasm",)
END_TO_END = "end to end"
OUT_OF_TIME = "the time of --minutes was up"
STYLE_TESTS = "scripts/test_tidy.py::test_the_tree"
# These tests start the suites of this repository, or install the whole build.
NEED_EVERYTHING = (
    "kernels/memory/", "packaging/test_install.py", "packaging/test_registries.py", "scripts/test_trend.py::test_each_headline_benchmark_exists",
    "workloads/",
    "harness/e2e/test_budgets.py::test_every_", "harness/e2e/test_budgets.py::test_the_arms_of_a_budget",
    "harness/e2e/test_budgets.py::test_the_tuning_guide", "harness/e2e/test_counts.py::test_what_the_budget_left_uncounted",
    "harness/e2e/test_profile.py::test_versions_whose_threads", "harness/e2e/test_run_for_targets.py::test_this_repository_measures")
# The builds run in this order, so the groups that can start soonest come first.
GROUPS = [
    Group("style", PYTHON, "style", (STYLE_TESTS,)),
    Group("scripts", PYTHON, "scripts", ("",)),
    Group(END_TO_END, PYTHON, "harness", ("harness/e2e/", "scripts/test_bench.py::test_every_option_of_run"), (TOOL,)),
    Group("harness in Python", PYTHON, "harness", ("harness/",)),
    Group("harness in Node", NODE, "harness", ("harness/",)),
    Group("reports", PYTHON, "reports", ("reports/", "ci/studies/"), (TOOL,)),
    Group("harness in C++", CPP, "harness", ("harness::",), (("release", "harness_tests"),)),
    Group("kernels", CPP, "kernels", ("kernels::",), (("release", "kernels_tests"),)),
    Group("runtime in C++", CPP, "runtime", ("workloads::",), (("release", "workloads_tests"),)),
    Group("runtime in Node", NODE, "node", ("workloads/runtime/",), (NPM_PACKAGE,)),
    Group("network", CPP, "network", ("workloads/runtime::",), (("release", "network_tests"),), is_quick=False),
    Group("bank", NODE, "runtime", ("workloads/runtime/js/agent_bank.test.mjs",), (NPM_PACKAGE, ("release", "bank_driver")), is_quick=False),
    Group("runtime's programs", PYTHON, "network", ("workloads/runtime/",), (("release", "runtime_programs"),), is_quick=False),
    Group("suites and packages", PYTHON, "benchmarks", NEED_EVERYTHING, EVERYTHING, is_quick=False),
    Group("suite protocol", CPP, "benchmarks", ("harness::Suites/SuiteConformance.",), EVERYTHING, is_quick=False),
    Group("suites in Node", NODE, "benchmarks", ("",), (("wasm",),), is_quick=False),
]
# These are in the quick tier whatever they cost: the rules of style, and one gate that really builds and measures.
ALWAYS_QUICK = STYLE_TESTS, "harness/e2e/test_each_language.py::test_four_times_the_work_fails_the_gate[cpp]"


def runner_of(test: str) -> str:
    file = test.partition("::")[0]
    return PYTHON if file.endswith(".py") else NODE if file.endswith(".mjs") else CPP


def group_of(test: str) -> Group:
    runner = runner_of(test)
    matches = [(len(prefix), group) for group in GROUPS if group.runner == runner for prefix in group.prefixes if test.startswith(prefix)]
    return max(matches, key=lambda match: match[0])[1]


def has_tests_in(group: Group, file: str) -> bool:
    return runner_of(file) == group.runner and (group_of(file) == group or any(prefix.startswith(f"{file}::") for prefix in group.prefixes))


@dataclass
class Selection:
    """Decides which tests a run includes. run_tests.py passes it to pytest's processes as JSON."""
    tier: str  # quick, extended, changed, weekly or all
    slow: dict[str, float]  # These tests have a recorded cost. All others, including new ones, count as cheap.
    # Only the tier `changed` has the following. The patterns are regular expressions for the beginning of a test's ID.
    parts: list[str] = field(default_factory=list)
    other_groups: list[str] = field(default_factory=list)  # These groups of other parts have edited or nearby tests.
    edited: list[str] = field(default_factory=list)  # These patterns match the tests whose own file changed.
    nearby: list[str] = field(default_factory=list)  # These patterns match the tests of the folders that changed.
    added: list[str] = field(default_factory=list)  # These nearby tests run although they're slow.
    deadline: float | None = None  # No Python test starts after this time, in seconds since the epoch.

    def groups(self) -> list[Group]:
        wanted = {"quick": lambda group: group.is_quick, "weekly": lambda group: group.runner == PYTHON,
                  "changed": lambda group: group.part in self.parts or group.name in self.other_groups}
        return list(filter(wanted.get(self.tier), GROUPS))

    def is_slow(self, test: str) -> bool:
        return test in self.slow and not test.startswith(ALWAYS_QUICK)

    def includes(self, test: str, is_extended: bool = False, is_weekly: bool = False) -> bool:
        """The last two arguments are pytest's markers."""
        if is_weekly or self.tier == "weekly":
            return is_weekly and self.tier == "weekly"
        group, is_slow = group_of(test), self.is_slow(test)
        if self.tier != "changed":
            is_quick = group.is_quick and not is_extended and not is_slow
            return self.tier in ("all", "quick" if is_quick else "extended")
        if matches(self.edited, test) or test in self.added:
            return True
        return not is_slow and (matches(self.nearby, test) or (group.part in self.parts and not is_extended))


def matches(patterns: list[str], test: str) -> bool:
    return any(re.match(pattern, test) for pattern in patterns)
