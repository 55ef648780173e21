"""Checks that swarmperf measures every form of benchmark that a tool documents. The plain tool is the oracle.

To add a tool:

1. Write a small project in a folder next to this file, with a bench.toml and one benchmark for each form. Its header comment lists the forms
   that it leaves out. Don't name a file test_*.py, or our own test runner collects it.
2. Let the benchmarks read the file work.txt when they start, and multiply their timed work by that number. The checker writes the file, so one
   build serves as both versions. Make untimed work, such as a setup, at least three times as long as the timed work, and don't multiply it: a
   number that wrongly includes it is then too far from the tool's.
3. In harness/e2e/test_forms_LANGUAGE.py, derive a class TestTOOL from Forms, and set its attributes and its two methods. If Debian lacks the
   tool, pin it in harness/e2e/tools, and add it to scripts/install_tools.py, because tests are offline.
4. Mend what doesn't hold. If a form can't be measured, let the adapter refuse it (harness/process/protocol/refusal.h), and add it to `refused`.

The first two tests don't depend on times, and are in the extended tier. The others are marked `weekly`. With FORMS_NEWEST=1, which scripts/weekly sets,
the project uses the tool's newest release. With -s, the weekly tests print each form's times. The plain tool's times are too long on a busy machine.
"""
import json
import os
import shutil
import subprocess
import tomllib
from collections.abc import Collection, Mapping
from functools import cached_property
from pathlib import Path
from typing import Any

import pytest
from conftest import TOOL, Project  # type: ignore[attr-defined]  # mypy finds the top folder's conftest.py first.

FORMS = Path(__file__).resolve().parent
USES_NEWEST = os.environ.get("FORMS_NEWEST") == "1"
TIME_FACTOR_MAX = 2
HANGS_AFTER_S = 2400  # The gate of JMH's forms takes about 25 minutes of one core.
REFUSAL_MARKER = "swarmperf can't measure it: "


class Built:
    """A built copy of a tool's project. Each gate runs once, however many tests read it."""

    def __init__(self, project: Project) -> None:
        self.project = project
        self.folder: Path = project.folder
        self.environment: dict[str, str] = project.environment

    def shell(self, command: str) -> str:
        """Runs a command in the project, without swarmperf, and returns its standard output."""
        done = subprocess.run(command, shell=True, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=HANGS_AFTER_S)
        assert done.returncode == 0, f"{command} exited with {done.returncode}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def suites(self) -> list[tuple[str, str]]:
        """Returns the prefix and the command of each suite. Suites after the first are for the tool's options."""
        suites = tomllib.loads((self.folder / "bench.toml").read_text())["suite"]
        return [(suite.get("prefix", ""), suite.get("command") or f"target/swarmperf/{suite['name']}") for suite in suites]

    def swarmperf(self, *arguments: str) -> dict[str, Any]:
        result = self.project.call(*arguments, "--json", "--quiet", timeout=HANGS_AFTER_S)
        assert result.out.startswith("{") and "error" not in result.json, result.out + result.err
        return json.loads(result.out)

    def gate(self, work: int, *options: str) -> dict[str, Any]:
        """Compares the project with a copy that does `work` times as much."""
        head = self.folder.with_name("head")
        if not head.exists():
            subprocess.run(["cp", "-a", self.folder, head], check=True)
        (head / "work.txt").write_text(f"{work}\n")
        # The wide tolerance ends a gate after few pairs, and is still far from twice the work.
        return self.swarmperf("gate", "--base-build", str(self.folder), "--head-build", str(head), "--all", "--no-cause", "--tolerance", "25%",
                              "--budget", "30m", *options)

    @cached_property
    def equal_gate(self) -> dict[str, Any]:
        return self.gate(1)


def rows_of(answer: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Returns the first result of each benchmark."""
    return {row["benchmark"]: row for row in reversed(answer["results"])}


def assert_none(problems: Collection[str]) -> None:
    assert not problems, "\n".join(["", *sorted(problems)])


@pytest.mark.extended
class Forms:
    """The tests of one tool. All names are written as swarmperf shows them."""

    folder: str  # The project is in this folder, next to this file.
    upgrade = ""  # This shell command switches the project to the tool's newest release. It runs before the build.
    refused: Mapping[str, str] = {}  # swarmperf refuses these forms, and each reason contains the given words.
    skipped: Collection[str] = ()  # These forms skip themselves.
    constant: Collection[str] = ()  # These forms don't depend on work.txt.
    with_setup: Collection[str] = ()  # These forms call untimed() or prepare() between the timed calls.
    run_options: Collection[str] = ()  # These options make the quick run cheaper, such as a --filter.

    def plain_names(self, built: Built) -> Collection[str]:
        """Returns the benchmarks that the plain tool lists, as cheaply as possible. It may leave out those that skip themselves."""
        raise NotImplementedError

    def plain_times(self, built: Built) -> Mapping[str, float]:
        """Runs the plain tool once, and returns each benchmark's seconds per operation, or the value that it reports instead."""
        raise NotImplementedError

    def build(self, built: Built) -> None:
        """Runs the build commands of bench.toml. Override it to skip the tests, or to change built.environment first."""
        for command in tomllib.loads((built.folder / "bench.toml").read_text()).get("build", {}).get("commands", []):
            built.shell(command)

    @pytest.fixture(scope="class")
    def built(self, tmp_path_factory: pytest.TempPathFactory, quick_tool: Path) -> Built:
        folder = tmp_path_factory.mktemp(self.folder) / "base"
        shutil.copytree(FORMS / self.folder, folder)
        (folder / "work.txt").write_text("1\n")
        program = shutil.copytree(quick_tool.parent, folder.with_name("program"), symlinks=True)
        for library in TOOL.parent.glob("swarmperf-*.so"):  # Without them, the versions can't share a core.
            shutil.copy(library, program)
        built = Built(Project(folder, program / "swarmperf"))
        if USES_NEWEST and self.upgrade:
            built.shell(self.upgrade)
        self.build(built)
        return built

    def measured(self, names: Collection[str]) -> set[str]:
        return set(names) - set(self.refused) - set(self.skipped)

    def test_lists_what_the_tool_lists(self, built: Built) -> None:
        listing = built.swarmperf("list")
        ours, theirs = set(rows_of(listing)), set(self.plain_names(built))
        reasons = {row["benchmark"]: row["why"] for row in listing["skipped"]}
        assert self.measured(theirs), "the plain tool lists nothing"
        assert_none([f"{name}: not listed; {reasons.get(name, 'no reason')}" for name in self.measured(theirs) - ours]
                    + [f"{name}: the plain tool doesn't list it" for name in (ours | set(self.refused)) - theirs - set(self.skipped)]
                    + [f"{name}: not refused with '{words}'" for name, words in self.refused.items()
                       if name in ours or words not in reasons.get(name, "").partition(REFUSAL_MARKER)[2]]
                    + [f"{finding['code']}: {finding['text']}" for finding in listing["findings"]])

    def test_every_form_ends_with_a_number_or_is_skipped(self, built: Built) -> None:
        run = built.swarmperf("run", "--processes", "1", "--budget", "10h", *self.run_options)
        rows = rows_of(run)
        expected = self.measured(rows_of(built.swarmperf("list", *self.run_options)))
        assert_none([f"{row['benchmark']}: {row['why']}" for row in run["failures"] if not row["skipped"]]
                    + [f"{name}: has no number" for name in expected - set(rows)]
                    + [f"{name}: has a number" for name in set(rows) - self.measured(rows)])

    def test_a_profile_leaves_out_untimed_code(self, built: Built) -> None:
        if not self.with_setup:
            pytest.skip("no form of this tool has a setup that a profile can tell apart")
        for name in self.with_setup:
            built.swarmperf("profile", name, "--processes", "1", "--folded", "stacks.txt")
            weights = {"timed": 0.0, "untimed": 0.0}
            for stack, _, weight in (line.rpartition(" ") for line in (built.folder / "stacks.txt").read_text().splitlines()):
                weights["untimed" if "untimed" in stack or "prepare" in stack else "timed"] += float(weight)
            assert weights["untimed"] < 0.05 * weights["timed"], (name, weights)

    @pytest.mark.weekly
    @pytest.mark.measures
    def test_times_are_the_tools(self, built: Built) -> None:
        theirs = self.plain_times(built)

        def mismatches(gate: Mapping[str, Any]) -> dict[str, str]:
            rows = rows_of(gate)
            found = {name: f"{name}: the plain tool has no time" for name in self.measured(rows) - set(theirs)}
            for name in sorted(self.measured(theirs)):
                ours = rows.get(name, {}).get("base")
                print(line := f"{name}: {ours}, and the plain tool has {theirs[name]:.4g}")
                if ours is None or not theirs[name] / TIME_FACTOR_MAX <= ours <= theirs[name] * TIME_FACTOR_MAX:
                    found[name] = line
            return found

        if suspects := mismatches(built.equal_gate):
            # A gate uses all cores. If they're hyperthreads, that alone can halve the speed. On one core, it has the plain tool's quiet machine.
            assert_none([line for name, line in mismatches(built.gate(1, "--cores", "1")).items() if name in suspects])

    @pytest.mark.weekly
    @pytest.mark.measures
    def test_equal_versions_pass(self, built: Built) -> None:
        self.check_verdicts(built.equal_gate, doubled=False)

    @pytest.mark.weekly
    @pytest.mark.measures
    def test_twice_the_work_fails(self, built: Built) -> None:
        self.check_verdicts(built.gate(2), doubled=True)

    def check_verdicts(self, gate: Mapping[str, Any], doubled: bool) -> None:
        rows = rows_of(gate)
        problems = [f"{name}: has no row" for name in set(self.refused) - set(rows)]
        for name, row in rows.items():
            wanted = "skipped" if not self.measured([name]) else "slower" if doubled and name not in self.constant else "same"
            print(f"{name}: {row['verdict']}, ratio {row['ratio']}, {row['pairs']} pairs")
            if row["verdict"] != wanted:
                problems.append(f"{name}: {row['verdict']} instead of {wanted}, ratio {row['ratio']}; {row['note']}")
        assert_none(problems)
        assert gate["exit"] == int(doubled), gate["headline"]
        assert doubled or gate["verdict"] == ("NOT COMPARED" if self.refused else "PASS"), gate["headline"]
