#!/usr/bin/env python3
"""Installs other people's tools for the tests into build/test-tools, at the versions that harness/e2e/tools pins. scripts/setup calls it.

A tool is left out if its package manager is missing, and its tests are then skipped. It's only installed again if its pins change.
"""
import argparse
import hashlib
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PINS = ROOT / "harness/e2e/tools"
INSTALLED = ROOT / "build/test-tools"


@dataclass(frozen=True)
class Tool:
    name: str
    commands: list[list[str]]  # These run in a copy of the tool's folder of pins.
    is_extended: bool = True
    is_optional: bool = False  # If it can't be installed, its tests are skipped.
    replaces: str = ""  # The tool isn't needed if the system has this program.


# The script may itself run in the environment that it replaces.
PYTHON = str(Path(sys.base_prefix, "bin/python3"))
PIP = [[PYTHON, "-m", "venv", "venv"], ["venv/bin/python", "-m", "pip", "install", "--quiet", "--requirement", "requirements.txt"]]
MAVEN = ["mvn", "--quiet", "--batch-mode", "org.apache.maven.plugins:maven-dependency-plugin:3.7.0:copy-dependencies", "-DoutputDirectory=lib",
         "-Dmdep.stripVersion=true"]
TOOLS = [
    Tool("crates", [["cargo", "vendor", "--quiet"]]),
    Tool("jmh", [MAVEN]),
    # scripts/environment.sh adds these two to PATH.
    Tool("python", PIP, is_extended=False),
    Tool("clang-format", [*PIP, ["mkdir", "bin"], ["ln", "-s", "../venv/bin/clang-format", "bin/clang-format-14"]], is_extended=False, is_optional=True,
         replaces="clang-format-14"),
    Tool("asv", PIP),
    Tool("pytest-codspeed", PIP),
    Tool("vitest", [["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"]]),
    # conda-forge doesn't have each release for each processor.
    Tool("llama", [["micromamba", "create", "--yes", "--quiet", "--prefix", "./env", "--channel", "conda-forge", "llama.cpp=9222=cpu*"]], is_optional=True),
]


def install(tool: Tool, pins: Path = PINS, installed: Path = INSTALLED) -> str:
    """Installs a tool unless it's up to date. Returns the error, or an empty string."""
    folder, files = installed / tool.name, sorted((pins / tool.name).glob("*"))
    stamp = folder / ".complete"
    digest = hashlib.sha256(repr([tool.commands, [file.read_bytes() for file in files]]).encode()).hexdigest()
    if stamp.exists() and stamp.read_text() == digest:
        return ""
    shutil.rmtree(folder, ignore_errors=True)
    if not shutil.which(tool.commands[0][0]) or shutil.which(tool.replaces):
        return ""
    print(f"setup: installing {tool.name} for the tests\n", end="", file=sys.stderr)
    folder.mkdir(parents=True)
    for file in files:
        shutil.copy(file, folder)
    for command in tool.commands:
        result = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if result.returncode != 0:
            return f"{result.stdout[-2000:]}setup: can't install {tool.name}, because `{' '.join(command)}` failed in {folder}"
    stamp.write_text(digest)
    return ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--extended", action="store_true", help="also install the tools of scripts/test --extended")
    is_extended = parser.parse_args().extended
    tools = [tool for tool in TOOLS if is_extended or not tool.is_extended]
    with ThreadPoolExecutor() as pool:
        failures = [(tool, error) for tool, error in zip(tools, pool.map(install, tools)) if error]
    for tool, error in failures:
        print(error + ("; its tests will be skipped" if tool.is_optional else "; mend that, and run scripts/setup again"), file=sys.stderr)
    return 0 if all(tool.is_optional for tool, _ in failures) else 2


if __name__ == "__main__":
    sys.exit(main())
