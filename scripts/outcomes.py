"""Counts the results that ctest, pytest and Node's test runner write."""
import re
import xml.etree.ElementTree as ElementTree
from collections import defaultdict
from dataclasses import dataclass, field

MEASURES = "[ MEASURES ]"  # harness/support/measuring.test.h prints this
PROCESSOR_TIME = re.compile(r"^\[   CPU    \] ([\d.]+) s$", re.MULTILINE)  # cmake/print_processor_time.cpp prints this


@dataclass
class Outcome:
    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    second_try: list[str] = field(default_factory=list)  # failed first and passed then; they count as passed
    measuring: list[str] = field(default_factory=list)  # These failed, and are marked as depending on real times.
    seconds: dict[str, float] = field(default_factory=lambda: defaultdict(float))  # wall time, by Python file, GoogleTest suite, or test of Node
    cpu_s: dict[str, float | None] = field(default_factory=dict)  # by test ID; None unless the test passed
    is_complete: bool = True  # False if a build or a runner itself failed, so that tests are missing

    @property
    def total(self) -> int:
        return self.passed + len(self.failed) + len(self.skipped)

    def add(self, other: "Outcome") -> None:
        self.passed += other.passed
        self.failed += other.failed
        self.skipped += other.skipped
        self.seconds |= other.seconds
        self.cpu_s |= other.cpu_s
        self.is_complete &= other.is_complete


def ctest_id(folder: str, name: str) -> str:
    """Returns a test's ID. It omits the bytes of a parameter, which can hold addresses."""
    return f"{folder}::" + re.sub(r"  # GetParam.*|/\d+-byte object.*", "", name, flags=re.DOTALL).strip()


def read_junit(text: str, ctest_folder: str = "") -> Outcome:
    """Counts the test cases of ctest's and pytest's JUnit files."""
    outcome = Outcome()
    for case in ElementTree.fromstring(text).iter("testcase"):
        name = case.get("name", "?")
        # pytest's class name is the file's path with dots, and ctest's is the whole name of the test.
        group = case.get("classname", "")
        outcome.seconds[name.split(".")[0] if group in ("", name) else group.replace(".", "/") + ".py"] += float(case.get("time", 0))
        properties = {entry.get("name"): entry.get("value", "") for entry in case.iter("property")}
        test = ctest_id(ctest_folder, name) if ctest_folder else properties.get("id", "")
        if test:
            outcome.cpu_s.setdefault(test, None)
        skipped = case.find("skipped")
        if case.find("failure") is not None or case.find("error") is not None:
            outcome.failed.append(name)
            if "measures" in properties or MEASURES in (case.findtext("system-out") or ""):
                outcome.measuring.append(name)
        elif skipped is not None or case.get("status") in ("disabled", "notrun"):
            # ctest only knows that a test skipped itself; GoogleTest prints the reason.
            why = re.search(r": Skipped\n(.+)", case.findtext("system-out") or "")
            message = why[1] if why else "" if skipped is None else skipped.get("message", "")
            message = message or ("it's disabled, and only runs on request" if case.get("status") == "disabled" else "")
            outcome.skipped.append(f"{name.split('  # GetParam')[0]}: {message}".rstrip(": "))
        else:
            outcome.passed += 1
            if test:
                printed = PROCESSOR_TIME.findall(case.findtext("system-out") or "")
                outcome.cpu_s[test] = max(outcome.cpu_s[test] or 0, float(printed[-1] if printed else properties.get("cpu_s", 0)))
    return outcome


def read_tap(text: str) -> Outcome:
    """Counts the innermost results of Node's test runner; a file that crashes is a result of its own."""
    outcome = Outcome()
    group = r"(?!\n *---\n(?:(?! *\.\.\.).*\n)*? *type: 'suite')"  # A group only repeats the results of its tests.
    for match in re.finditer(rf"^ *(not )?ok \d+ - (.*?)(?: # (SKIP)\b *(.*))?${group}", text, re.MULTILINE):
        bad, name, mark, why = match.groups()
        if mark:
            outcome.skipped.append(f"{name}: {why}".rstrip(": "))
        elif bad:
            outcome.failed.append(name)
        else:
            outcome.passed += 1
    for name, milliseconds in re.findall(r"^(?:not )?ok \d+ - (.*)\n +---\n +duration_ms: ([\d.]+)$", text, re.MULTILINE):
        outcome.seconds[f"node: {name}"] += float(milliseconds) / 1000
    return outcome


def without_passed_tests(output: str) -> str:
    """Drops the TAP entries of tests that passed, which would push the failures out of a CI log."""
    return re.sub(r"^ *(?:# Subtest: .*|ok \d+ - .*(?:\n +---\n(?:(?! *\.\.\.$).*\n)* *\.\.\.)?)\n", "", output, flags=re.MULTILINE)
