#!/usr/bin/env python3
"""Smoke tests of the release archive, which scripts/elsewhere runs on other systems, as the current user. Each check
prints its name, the versions that it used, and "right", "not there" or the error. A doubling of the work must always be detected."""
from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

HERE = Path(__file__).resolve().parent  # holds the archive, the suites from ci/studies/fixture, and tools that aren't packaged
SUITES = HERE / "fixture"
CPP = "c++ -std=c++17 -O2"
CONFIG = """schema = 1
[build]
commands = ["c++ -std=c++17 -O2 $CXXFLAGS google.cpp -lbenchmark -lpthread -o google"]
artefacts = ["google"]
[[suite]]
name = "google"
command = "./google"
"""
TINYBENCH = """import {Bench} from "./node_modules/tinybench/dist/index.js";
const units = 100 + Number(process.env.PLANTED);
const bench = new Bench();
bench.add("numbers", () => {
  let x = 1;
  for (let i = 0; i < 200 * units; ++i) x = (Math.imul(x, 1664525) + i) | 0;
  return x;
});
await bench.run();
"""
CRATES = """[source.crates-io]
replace-with = "debian"
[source.debian]
directory = "/usr/share/cargo/registry"
"""


class CheckFailed(Exception):
    """A check has failed."""


class MissingRequirement(Exception):
    """A check needs something that this system lacks."""


def run(*command: str | Path, expected_code: int = 0) -> str:
    process = subprocess.run([str(word) for word in command], capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=1500)
    if process.returncode != expected_code:
        raise CheckFailed(f"{' '.join(map(str, command[:3]))} ended with {process.returncode}: {(process.stderr or process.stdout).strip()[-500:]}")
    return process.stdout


def shell(line: str) -> str:
    return run("sh", "-ec", line)


def package_version(name: str) -> str:
    """Returns a Debian package's upstream version."""
    process = subprocess.run(["dpkg-query", "--show", "--showformat", "${db:Status-Abbrev}${Version}", name], capture_output=True, text=True)
    if not process.stdout.startswith("ii"):
        raise MissingRequirement(name)
    return process.stdout[2:].strip().split(":")[-1].split("-")[0].split("+")[0]


def assert_all_slower(answer: str) -> None:
    rows = json.loads(answer)["results"]
    if not rows or any(row["verdict"] != "slower" for row in rows):
        raise CheckFailed(f"twice the work: {[(row['benchmark'], row['verdict'], row.get('failure')) for row in rows]}")


def compare_with_double_work(kind: str, command: str, only: str = "*umbers*") -> None:
    assert_all_slower(run("swarmperf", "ab", "--kind", kind, "--base-suite", f"env PLANTED=0 {command}", "--head-suite", f"env PLANTED=100 {command}",
                          "--filter", only, "--json"))


def version() -> str:
    return run("swarmperf", "--version").split()[1] + ", glibc " + run("getconf", "GNU_LIBC_VERSION").split()[1]


def google() -> str:
    tool_version = package_version("libbenchmark-dev")
    shell(f"{CPP} {SUITES}/google.cpp -lbenchmark -lpthread -o google")
    compare_with_double_work("benchmark", "./google")
    return tool_version


def gate() -> str:
    """Runs a gate that builds both versions from commits."""
    shell(f"cp {SUITES}/google.cpp {SUITES}/work.h . && git init -q . && git config user.name t && git config user.email t@example.org")
    Path("bench.toml").write_text(CONFIG)
    Path(".gitignore").write_text("/google\n/swarmperf.db*\n")
    empty_commit = "git commit -q --allow-empty -m more"
    shell(f"git add . && git commit -q -m first && {empty_commit} && {empty_commit} && {empty_commit} && git tag before")
    shell(f"sed -i 's/i < 200/i < 2000/' work.h && git commit -q -a -m 'Do ten times the work' && {empty_commit} && {empty_commit}")
    assert_all_slower(run("swarmperf", "gate", "--base", "before", "--filter", "BM_numbers", "--json", expected_code=1))
    return "g++ " + package_version("g++") + ", git " + package_version("git")


def report() -> None:
    run("swarmperf", "report", "--out", "report.html")
    if "BM_numbers" not in Path("report.html").read_text():
        raise CheckFailed("the page doesn't have the benchmark")


def trend() -> None:
    """Measures three commits without the change and three with it. With so few runs, a busy machine can hide a doubling of the work."""
    run("swarmperf", "backfill", "HEAD~6..HEAD", "--filter", "BM_numbers")
    answer = json.loads(run("swarmperf", "trend", "--json"))
    slow_commit = shell("git log --format=%H --grep='Do ten times'").strip()
    if [change["commit_after"] for change in answer["results"] if change["class"] == "step"] != [slow_commit]:
        if answer.get("too_noisy"):  # trend reports this itself
            raise MissingRequirement("a machine that is quiet enough")
        raise CheckFailed(f"{slow_commit} is slower, and trend says: {answer}")


def catch2() -> str:
    tool_version = package_version("catch2")
    shell(f"cp {SUITES}/catch2.cpp {SUITES}/work.h .")
    if tool_version >= "3":
        shell(r"sed -i -e '/define CATCH/d' -e 's/catch\.hpp/catch_all.hpp/' catch2.cpp && " + CPP + " catch2.cpp -lCatch2Main -lCatch2 -o catch2")
    else:
        shell(f"{CPP} catch2.cpp -o catch2")
    compare_with_double_work("catch2", "./catch2")
    return tool_version


def pytest() -> str:
    tool_version = package_version("python3-pytest-benchmark")
    shell(f"cp {SUITES}/work.py test_work.py")
    compare_with_double_work("pytest", "python3 -m pytest test_work.py")
    return tool_version + ", pytest " + package_version("python3-pytest")


def go() -> str:
    package_version("golang-go")
    shell(f"cp {SUITES}/go/* . && go test -run none .")  # compiles the standard library, which may take a minute
    compare_with_double_work("go", "go test .")
    return run("go", "env", "GOVERSION").strip() or package_version("golang-go")


def tinybench() -> str:
    tool_version = package_version("nodejs")
    if int(tool_version.split(".")[0]) < 18:
        raise MissingRequirement(f"Node 18; there is {tool_version}")
    Path("work.mjs").write_text(TINYBENCH)
    shell(f"cp -r {HERE}/node_modules .")
    compare_with_double_work("tinybench", "node work.mjs")
    return json.loads(Path("node_modules/tinybench/package.json").read_text())["version"] + ", Node " + tool_version


def criterion() -> str:
    tool_version, built = package_version("librust-criterion-dev"), HERE / "criterion"
    if not built.exists():  # the build takes minutes, so only the first run (as root) does it
        shell(f"cp -r {SUITES}/rust/* . && mkdir .cargo")
        Path(".cargo/config.toml").write_text(CRATES)
        shell(f"sed -i 's/version = \"0.3\"/version = \"{tool_version.rpartition('.')[0]}\"/' Cargo.toml")
        shell("CARGO_PROFILE_BENCH_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_OPT_LEVEL=0 cargo bench --offline --no-run")
        shell(f"cp $(ls -t target/release/deps/work-* | grep -v '\\.d$' | head -1) {built}")
    compare_with_double_work("criterion", str(built))
    return tool_version + ", Rust " + package_version("rustc")


def jmh() -> str:
    package_version("default-jdk-headless")
    jars = sorted((HERE / "jmh").glob("*.jar"))
    if not jars:
        raise MissingRequirement("JMH")
    path = ":".join(map(str, jars))
    shell(f"mkdir classes && javac -cp {path} -processor org.openjdk.jmh.generators.BenchmarkProcessor -d classes {SUITES}/jmh/Work.java")
    compare_with_double_work("jmh", f"java -cp classes:{path} org.openjdk.jmh.Main")
    core = next(jar.stem for jar in jars if jar.stem.startswith("jmh-core-"))
    return core.rpartition("-")[2] + ", Java " + run("javac", "--version").split()[1]


def postgresql() -> str:
    """Starts a private server on a socket in this folder, and copies a database to it."""
    if os.getuid() == 0:
        raise MissingRequirement("an ordinary user, which the server wants")
    programs = sorted(Path("/usr/lib/postgresql").glob("*/bin"))
    if not programs:
        raise MissingRequirement("postgresql")
    directory, address = Path.cwd(), f"postgresql:///postgres?host={Path.cwd()}"
    run(programs[-1] / "initdb", "--pgdata", directory / "data")
    shell(f"{programs[-1]}/pg_ctl --pgdata data --wait --options \"-k {directory} -c listen_addresses=\" start > log 2>&1")
    try:
        run("swarmperf", "db", "copy", "../gate/swarmperf.db", address)
        if json.loads(run("swarmperf", "log", "--json", "--db", address)) != json.loads(run("swarmperf", "log", "--json", "--db", "../gate/swarmperf.db")):
            raise CheckFailed("what arrived is something else")
    finally:
        run(programs[-1] / "pg_ctl", "--pgdata", directory / "data", "--mode", "fast", "stop")
    return programs[-1].parent.name


# Maps the name in the table to the check and its folder. Some checks continue in the folder of an earlier one.
CHECKS: dict[str, tuple[Callable[[], str | None], str]] = {
    "the program": (version, "version"), "ab, Google Benchmark": (google, "google"), "gate, with builds": (gate, "gate"),
    "report": (report, "gate"), "trend": (trend, "gate"), "Catch2": (catch2, "catch2"), "pytest-benchmark": (pytest, "pytest"), "Go": (go, "golang"),
    "tinybench": (tinybench, "tinybench"), "criterion": (criterion, "criterion"), "JMH": (jmh, "jmh"), "PostgreSQL": (postgresql, "postgresql"),
}


def main() -> None:
    if unknown := [name for name in sys.argv[1:] if name not in CHECKS]:
        sys.exit(f"elsewhere: there's no check '{unknown[0]}'; there are: {', '.join(CHECKS)}")
    with tempfile.TemporaryDirectory() as folder:
        directory = Path(folder)
        os.environ.update(HOME=folder, NO_COLOR="1", LC_ALL="C.UTF-8")
        run("tar", "--extract", "--file", next(HERE.glob("swarmperf-*.tar.xz")), "--directory", directory)
        os.environ["PATH"] = f"{next(directory.glob('swarmperf-*'))}/bin:{os.environ['PATH']}"
        for name, (check, subfolder) in CHECKS.items():
            if sys.argv[1:] and name not in sys.argv[1:]:
                continue
            (directory / subfolder).mkdir(exist_ok=True)
            os.chdir(directory / subfolder)
            tool_version = ""
            try:
                tool_version, result = check() or "", "right"
            except MissingRequirement as missing:
                result = f"not there: {missing}"
            except (CheckFailed, subprocess.TimeoutExpired, OSError, ValueError) as error:
                result = "WRONG: " + " ".join(str(error).split())
            print(name, tool_version, result, sep="\t", flush=True)


if __name__ == "__main__":
    main()
