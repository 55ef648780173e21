"""Checks that the compiler's first error about a tool states the rule, and names the member or the type."""
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = """
#include <chrono>
#include <map>
#include <set>
#include "workloads/runtime/llm/tool.h"
using namespace workloads::agents;
struct City { std::string name; };
struct Job { int id; std::set<int> tags; };
struct Timer { std::chrono::milliseconds limit; };
struct Schedule { std::vector<Timer> timers; };
struct Index { std::map<int, int> pages; };
int height(const City& city) noexcept;
const Tool valid[] = {tool("a", "", height), tool("b", "", [](City) noexcept { return std::vector<int>(); })};
const Tool set_member = tool("a", "", [](Job) {});
const Tool nested_member = tool("a", "", [](Schedule) {});
const Tool result_member = tool("a", "", [] { return Index(); });
const Tool text_parameter = tool("a", "", [](std::string) {});
const Tool two_parameters = tool("a", "", [](City, double) {});
const Tool set_result = tool("a", "", [] { return std::set<long>(); });
const Tool generic = tool("a", "", [](auto) {});
"""
EXPECTED = [("tags", "no JSON form"), ("limit", "no JSON form"), ("pages", "no JSON form"), ("string", "at most one struct"),
            ("double", "at most one struct"), ("set<long", "a tool returns"), ("lambda", "one signature")]


@pytest.mark.skipif(shutil.which("g++") is None, reason="g++ is missing")
def test_each_mistake_causes_one_error_that_names_it() -> None:
    command = ["g++", "-std=c++20", "-fsyntax-only", "-fno-diagnostics-show-caret", f"-I{ROOT}", "-x", "c++", "-"]
    output = subprocess.run(command, input=PROGRAM, capture_output=True, text=True, errors="replace").stderr
    reports = [report for report in output.split("In instantiation of")[1:] if "static assertion failed" in report]
    assert output.count("static assertion failed") == output.count("error:") == len(EXPECTED), output
    for name, rule in EXPECTED:
        assert any(name in report.splitlines()[0] and rule in report for report in reports), output
