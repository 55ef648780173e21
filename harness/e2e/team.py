"""A team's repository, its history job and a developer's clone, with made-up times, so that each commit's true cost is known.

The build multiplies the factors in src/ into the times of cases/. Each change adds a file of its own, so that git merges and reverts all of them.
"""
import json
import os
import pathlib
import shlex
import shutil
import sqlite3
import subprocess
import time
from typing import Any

import scripted
import yaml  # type: ignore
from conftest import ROOT, Project, Result  # type: ignore  # mypy finds the root's conftest.py instead of this folder's.

BUILD = r"""awk 'FILENAME ~ /^cases/ { name[$1] = $2 } FILENAME ~ /^src/ { growth[$1] += log($2) }
END {
  for (id in name) {
    print name[id], 1000 * exp(growth[id]) > "times.txt"
    list = list (list ? "," : "") "{\\\"name\\\":\\\"" name[id] "\\\",\\\"tags\\\":[\\\"gate\\\"]}"
  }
  declared = "{\\\"protocol\\\":1,\\\"threads\\\":\\\"single\\\",\\\"benchmarks\\\":[" list "]}"
  print "{\"context\":{\"swarmperf\":\"" declared "\"},\"benchmarks\":[]}" > "declaration.json"
}' cases/* src/*
"""
CONFIG = f"""schema = 1
[build]
commands = ["sh build.sh"]
artefacts = ["times.txt", "declaration.json"]
[[suite]]
name = "scripted"
command = {json.dumps(shlex.quote(str(scripted.TIMES)))}
[gate]
fail_on = ["slower", "failed"]
allow_accept = true
"""
JOBS = yaml.safe_load((ROOT / "ci/history.yml").read_text())["jobs"]
JOB_STEPS = {step["name"].split()[0]: step["run"] for job in ("history", "save") for step in JOBS[job]["steps"] if "name" in step}


def query(database: pathlib.Path, sql: str) -> list[Any]:
    connection = sqlite3.connect(f"file:{database}?mode=rw", uri=True, timeout=600)
    try:
        return connection.execute(sql).fetchall()
    finally:
        connection.close()


class Clone(Project):
    def has_made_up_numbers(self) -> bool:
        return True

    def must(self, *arguments: str, codes: tuple[int, ...] = (0,)) -> Result:
        result: Result = self.call(*arguments)
        assert result.code in codes, f"swarmperf {' '.join(arguments)} exited with {result.code}:\n{result.out}{result.err}"
        return result

    def kill_after(self, launches: int, *arguments: str) -> None:
        """Kills the command once it has stored that many launches. Any other moment has to be as harmless."""
        def stored() -> int:
            try:
                return int(query(self.db, "SELECT count(*) FROM launch")[0][0])
            except sqlite3.OperationalError:  # The command hasn't created the database yet.
                return 0
        enough = stored() + launches
        process = self.start(*arguments)
        while process.poll() is None and stored() < enough:
            time.sleep(0.005)
        process.kill()
        process.communicate()


class Team:
    def __init__(self, folder: pathlib.Path, tool: pathlib.Path) -> None:
        self.folder, self.tool, self.origin = folder, tool, folder / "origin.git"
        self.clones = 0
        subprocess.run(["git", "init", "-q", "--bare", "-b", "main", self.origin], check=True)
        self.developer = self.clone()
        self.developer.git("symbolic-ref", "HEAD", "refs/heads/main")
        self.developer.write(build_dot_sh=BUILD, bench_dot_toml=CONFIG, _dot_gitignore="times.txt\ndeclaration.json\nreport.html\n")
        self.write("cases/0", "0 first\n")
        self.write("cases/1", "1 second\n")
        self.write("src/start", "none 1\n")
        self.developer.commit("Start")
        self.write("README", "A shop\n")
        self.developer.commit("Describe the shop")
        self.runner = self.clone()

    def clone(self) -> Clone:
        self.clones += 1
        clone = Clone(self.folder / f"machine {self.clones}" / "clone", self.tool)
        subprocess.run(["git", "clone", "-q", self.origin, clone.folder], check=True, capture_output=True)
        return clone

    def write(self, path: str, text: str) -> None:
        file = self.developer.folder / path
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)

    def push(self, kill_after: int | None = None) -> None:
        """Pushes main, runs the steps of ci/history.yml without a database, and fetches their results."""
        self.developer.git("push", "-q", "origin", "main")
        runner, temporary = self.runner, self.runner.folder.parent / "temporary"
        runner.git("fetch", "-q")
        runner.git("checkout", "-q", "--detach", "origin/main")
        for file in runner.db.parent.glob(runner.db.name + "*"):
            file.unlink()
        shutil.rmtree(temporary, ignore_errors=True)
        temporary.mkdir()
        variables = runner.environment | runner.lock() | {
            "PATH": f"{self.tool.parent}{os.pathsep}{runner.environment['PATH']}", "RUNNER_TEMP": str(temporary), "TMPDIR": str(temporary),
            "GITHUB_STEP_SUMMARY": str(temporary / "summary"), "GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "a/b",
            "ADDRESS": self.origin.as_uri(), "COMMIT": "a commit", "TOKEN": "none", "CARRIED_OVER": ""}
        steps = ["measure", "write", "add"]
        if kill_after is not None:
            runner.must("regressions")  # This reads the branch, so that only new launches are counted.
            runner.kill_after(kill_after, "backfill", runner.git("rev-list", "--first-parent", "--max-count=11", "HEAD").split()[-1] + "..HEAD")
            steps.remove("measure")
        for step in steps:
            done = subprocess.run(["bash", "-eo", "pipefail", "-c", JOB_STEPS[step]], cwd=runner.folder, env=variables, capture_output=True, text=True)
            assert done.returncode == 0 and "is left out" not in done.stderr, done.stdout + done.stderr
        self.developer.git("fetch", "-q")
