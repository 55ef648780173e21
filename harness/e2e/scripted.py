"""A project whose suite reports the times that a file says, a little disturbed: what the gate makes of verdicts can be
tested without a compiler, and without waiting for work that would be timed."""

import contextlib
import json
import pathlib
import shlex
import sqlite3
import time

TIMES = pathlib.Path(__file__).resolve().parents[2] / "build/release/scripted_times"
SUITE = r"""#!/bin/sh
# Speaks the suite protocol; scripted_times/main.cpp says what times.txt may hold. --planted=10 makes all of them ten per
# cent slower.
for argument; do
  case $argument in
    --benchmark_list_tests*) list=yes ;;
    --benchmark_out=*) out=${argument#*=} ;;
    --benchmark_filter=*) filter=${argument#*=} ;;
    --planted=*) planted=${argument#*=} ;;
  esac
done
case $0 in */*) cd "${0%/*}" || exit 1 ;; esac
if [ "$list" ]; then
  cp declaration.json "$out"
  cut -d' ' -f1 times.txt
  exit
fi
exec TIMES "$filter" "${planted:-0}" "$out"
""".replace("TIMES", shlex.quote(str(TIMES)))
TOML = """schema = 1
[build]
commands = ["true"]
artefacts = ["suite.sh", "times.txt", "declaration.json"]
[[suite]]
name = "scripted"
command = "sh suite.sh"
"""


class Stepper:
    """Holds the launches of scripted suites, and lets them go one at a time. So a session that a test wants to interrupt or watch
    can't end first, however late the test gets its turn."""

    def __init__(self, project):
        self.project = project
        folder = project.folder.parent / "steps"
        folder.mkdir()
        self.started, self.allowed = folder / "started", folder / "allowed"
        self.started.touch()
        self.allowed.touch()
        project.environment["SCRIPTED_STEPS"] = str(folder)

    def advance(self, process, count, among="SELECT id FROM session"):
        """Returns when `count` launches are stored of the sessions that the query `among` names, and a further one is held."""
        deadline = time.monotonic() + 300
        while time.monotonic() < deadline:
            if process.poll() is not None:
                raise AssertionError(f"swarmperf ended early, with exit code {process.returncode}: {process.communicate()[1]}")
            if self.started.stat().st_size > self.allowed.stat().st_size:
                if self.stored_launches(among) >= count:
                    return
                with self.allowed.open("a") as allowed:
                    allowed.write(".")
            time.sleep(0.005)
        raise AssertionError(f"only {self.stored_launches(among)} of {count} launches were stored")

    def stored_launches(self, among):
        try:
            with contextlib.closing(sqlite3.connect(f"file:{self.project.db}?mode=ro", uri=True)) as store:
                return store.execute(f"SELECT count(*) FROM launch WHERE session IN ({among})").fetchone()[0]
        except sqlite3.Error:  # The database isn't there yet.
            return 0

    def release(self):
        self.allowed.unlink()


def files(times, more="", tags=None):
    """The project's files when its benchmarks take `times`; `more` is added to bench.toml. Tags are "gate", but for the
    benchmarks that `tags` has."""
    declared = {"protocol": 1, "lane": "native", "threads": "single",
                "benchmarks": [{"name": name, "source": f"src/{name}.cpp:{i}", "tags": [(tags or {}).get(name, "gate")]} for i, name in enumerate(times, 1)]}
    return {"suite.sh": SUITE, "bench.toml": TOML + more, "times.txt": "".join(f"{n} {t}\n" for n, t in times.items()),
            "declaration.json": json.dumps({"context": {"swarmperf": json.dumps(declared)}, "benchmarks": []})}


def quick(text):
    """Has scripted_times speak the protocol itself: most of a test's time is the start of processes."""
    return text.replace('"sh suite.sh"', json.dumps(shlex.quote(str(TIMES))))


def write(folder, times, more="", tags=None, shell=False):
    """Tests that change suite.sh want a `shell`."""
    for name, text in files(times, more, tags).items():
        (folder / name).write_text(text if shell else quick(text))


def twins(project, times):
    """Writes a suite that takes `times`, and returns the options that compare it with itself."""
    write(project.folder, times)
    suite = shlex.quote(str(TIMES))
    return ["--base-suite", suite, "--head-suite", suite]


def commit(project, times, more="", acknowledged=None):
    """Commits a state of the project and returns its hash; `acknowledged` is the text of baselines/acknowledged.toml."""
    write(project.folder, times, more)
    if acknowledged is not None:
        (project.folder / "baselines").mkdir(exist_ok=True)
        (project.folder / "baselines/acknowledged.toml").write_text(acknowledged)
    return project.commit("a state")


def state(project, subject, time, broken=False, name="work"):
    """Commits a project whose one benchmark takes `time`, and returns the hash; a broken one does not build."""
    for file, text in files({name: time}).items():
        if broken:
            text = text.replace('commands = ["true"]', 'commands = ["false"]')
        (project.folder / file).write_text(quick(text))
    (project.folder / "subject").write_text(subject)
    return project.commit(subject)


def row(project, times, broken=()):
    """Commits one state for each time, and returns their hashes."""
    return [state(project, f"number {i}", t, i in broken) for i, t in enumerate(times)]
