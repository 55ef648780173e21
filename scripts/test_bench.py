"""bench with a tool that only writes down how it is called."""
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPTS = Path(__file__).resolve().parent
TOOL = """#!/bin/bash
echo "$1 ${SWARMPERF_DB-none}" >> called
[[ $1 == run ]] || exit 0
shift
for word; do echo "<$word>"; done > run.txt
exit "${ENDS:-0}"
"""
KEEP_BUILD = "--keep-build", "build/last-bench"


@pytest.fixture
def bench(tmp_path):
    """Calls the script where nothing is built, and returns its exit code and the lines that the tool wrote."""
    for name, text in {"scripts/build": "#!/bin/sh\ntouch built called\n", "scripts/baseline.py": "#!/bin/sh\n", "build/release/swarmperf": TOOL}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    for name in ("scripts/bench", "scripts/environment.sh", "harness/cli/run.cpp", "harness/cli/common.cpp"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(SCRIPTS.parent / name, tmp_path / name)

    def call(*arguments, **environment):
        clean = {name: value for name, value in os.environ.items() if name != "SWARMPERF_DB"}
        done = subprocess.run([tmp_path / "scripts/bench", *arguments], env=clean | environment, capture_output=True, text=True)
        call.said = done.stderr
        return done.returncode, (tmp_path / "called").read_text().splitlines() if (tmp_path / "built").exists() else "not built"
    call.folder = tmp_path
    return call


@pytest.mark.parametrize("arguments, environment, store", [
    ([], {}, "none"),
    ([], {"SWARMPERF_DB": "of the environment.db"}, "of the environment.db"),
    (["--db", "of the option.db"], {}, "of the option.db"),
    (["-q", "--db=of the option.db"], {"SWARMPERF_DB": "of the environment.db"}, "of the option.db"),
], ids=["its own", "environment", "option", "option in a word"])
def test_what_was_measured_is_reported(bench, arguments, environment, store):
    assert bench(*arguments, **environment) == (0, [f"run {store}", f"report {store}"])
    assert (bench.folder / "run.txt").read_text() == "".join(f"<{word}>\n" for word in ["--targets", *arguments, *KEEP_BUILD])


@pytest.mark.parametrize("arguments, passed", [
    (["--everything", "-q"], ["-q"]),
    (["-f", "core/dot"], ["-f", "core/dot"]),
    (["--platforms=node/simd"], ["--platforms=node/simd"]),
    (["--targets", "-f", "core/dot"], ["--targets", "-f", "core/dot"]),
    (["--budget", "5m"], ["--targets", "--budget", "5m"]),
])
def test_it_measures_for_the_targets_unless_told_otherwise(bench, arguments, passed):
    assert bench(*arguments)[0] == 0
    assert (bench.folder / "run.txt").read_text() == "".join(f"<{word}>\n" for word in [*passed, *KEEP_BUILD])


@pytest.mark.parametrize("code, reported", [(2, False), (5, True), (130, False)])
def test_the_exit_code_is_that_of_the_run(bench, code, reported):
    ended, called = bench("--db", "new.db", ENDS=str(code))
    assert ended == code and len(called) == 1 + reported


def test_an_option_that_run_has_not_is_named_before_anything_is_built(bench):
    for word in ("--bogus", "--filtre=x"):
        assert bench("--budget", "60s", word) == (2, "not built")
        assert bench.said.startswith(f"bench: '{word}': no such option; there are --all --better --budget --db --everything --filter ")


def test_every_option_of_run_is_known_to_it(bench):
    tool = SCRIPTS.parent / "build/release/swarmperf"
    if not tool.exists():
        pytest.skip("swarmperf is not built")
    offered = set(re.findall(r"--[a-z-]+", subprocess.run([tool, "run", "--help"], capture_output=True, text=True).stdout)) - {"--help"}
    assert len(offered) > 8
    for option in offered:
        assert bench(f"{option}=x", ENDS="2")[0] == 2 and bench.said == ""


def test_the_results_of_the_trend_are_taken_in_before_the_run(bench):
    (bench.folder / "build/trend.db").touch()
    assert bench("--db", "own.db") == (0, ["db own.db", "run own.db", "report own.db"])
