"""Types each command that the golden screens advise, in a project that has their benchmarks."""
import re
import shlex

import scripted
from conftest import ROOT


def advised_commands():
    text = "".join(file.read_text() for file in sorted((ROOT / "harness/screens/golden").iterdir()))
    commands = re.findall(r"(?:^|: +|\()swarmperf ([a-z].*?)(?: shows them\))?$", text, re.MULTILINE)
    assert len(commands) == len(re.findall(r"swarmperf [a-z]", text)), "a screen has advice in a new form"
    return set(commands) | {f"gate --base {'a' * 40} {options}" for options in re.findall(r": (--[^;\n]*)", text)}


def test_each_advised_command_is_accepted(project):
    project.git("config", "user.name", "Ann")
    rules = "[gate]\nallow_accept = true\n"
    base = scripted.commit(project, {"BM_Parse": 1000, "BM_Lex": 1000, "BM_Old": 1000}, rules)
    head = scripted.commit(project, {"BM_Parse": 1500, "BM_Lex": 1300, "BM_Old": 1000}, rules)
    assert project.call("gate", "--base", base).code == 1
    commands = sorted(advised_commands())
    assert "accept --reason 'WHY'" in commands and len(commands) > 6
    for command in commands:
        for pattern, value in {"a{10,}": base, "b{10,}": head, "NAME": "BM_Old", "FOLDER": "bench.toml", "session 0": "session 1"}.items():
            command = re.sub(pattern, value, command)
        done = project.call(*shlex.split(command))
        assert done.code in ((0, 1) if command.startswith("gate") else (0,)), f"{command}: {done.err}"
