"""Checks that the compiler explains common mistakes with the runtime's API."""
import re
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
MISTAKES = """
#include <set>
#include "workloads/runtime/agents/first_of.h"
using namespace workloads::agents;
using namespace std::chrono_literals;

struct Job { int id; std::set<int> tags; };
struct Limit { std::vector<std::chrono::milliseconds> times; };
struct Plan { Limit limit; };
Task<int> work(Context& self);

Agent agent(Context& self, Address other) {
  self.send(other, Job{});
  self.send(other, Plan{});
  self.ask(other, "pay", 1s);
  self.sleep(1s);
  self.receive();
  self.ended(other);
  co_await first_of(work(self), self.receive());
}
"""


@pytest.mark.skipif(not shutil.which("g++"), reason="g++ is missing")
def test_each_mistake_gets_one_message_that_names_it():
    command = ["g++", "-std=c++20", "-fsyntax-only", f"-I{ROOT}", "-x", "c++", "-"]
    output = subprocess.run(command, input=MISTAKES, capture_output=True, text=True).stderr
    errors = re.findall(r" error: (.*)", output)
    assert len(errors) == 2 and all("has a member of an unsupported type" in error for error in errors), output
    assert re.search(r"UnsupportedMember<.*Job::tags.*std::set<int>", output), output
    assert re.search(r"UnsupportedMember<.*Limit::times.*duration", output), output
    assert set(re.findall(r"(\w+)\(\) \w+ nothing without co_await", output)) == {"ask", "sleep", "receive", "ended"}, output
