"""Runs the GitHub job that `init` writes in a bare Debian, as an ordinary user with sudo and without perf_event_open. The job installs swarmperf
from an archive of this checkout. Each project gets a fresh system, so the job has to install all that it needs."""
import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from conftest import BENCH_CPP, ROOT
from test_cause import GO, SLOW_H, SPLIT_H, commit_branch
from test_ci_tools import GROUP, PROJECT, TEST_PY, WORK_PY, run
from test_init_languages import needs
from test_unread import wrapper_without

pytestmark = [pytest.mark.weekly, pytest.mark.measures, pytest.mark.skipif(os.geteuid() != 0, reason="only root can unpack a Debian")]

HOME = "/srv"
INSTALL = "apt-get update && apt-get install --yes --no-install-recommends"
CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"  # pip and uv have lists of their own, which lack a company's proxy.
RUNNER = {"HOME": HOME, "RUNNER_TEMP": HOME, "GITHUB_WORKSPACE": f"{HOME}/checkout", "GITHUB_PATH": f"{HOME}/path", "GITHUB_STEP_SUMMARY": f"{HOME}/summary",
          "GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "a/b", "GITHUB_ENV": "/dev/null", "CI": "true",
          "PIP_CERT": CERTIFICATES, "SSL_CERT_FILE": CERTIFICATES}
NOISE = {"W120", "W121", "W124", "W126", "W127"}  # These warnings depend on the times, and not on what's installed.

CPP = {"work.h": SPLIT_H, "bench.cpp": BENCH_CPP,
       "CMakeLists.txt": "cmake_minimum_required(VERSION 3.16)\nproject(work CXX)\nfind_package(benchmark REQUIRED)\n"
                         "add_executable(bench bench.cpp)\ntarget_link_libraries(bench benchmark::benchmark)\n"}
UV = {"pyproject.toml": PROJECT + GROUP, "work.py": WORK_PY, "test_work.py": TEST_PY, ".gitignore": "__pycache__\n"}


def inside(system: Path, *command: str, wrapper: Path | str = "env", code: int = 0) -> None:
    done = subprocess.run([wrapper, ROOT / "scripts/in_debian", "bookworm", system, *command], capture_output=True, text=True)
    assert done.returncode == code, done.stdout + done.stderr


@pytest.fixture(scope="module")
def archive() -> str:
    return subprocess.check_output([ROOT / "scripts/package", "program"], text=True).splitlines()[-1]


@pytest.fixture
def system(archive: str, tmp_path: Path) -> Iterator[Path]:
    """A system with only the programs that every runner has, and the archive in /opt."""
    kept, copy = ROOT / "build/elsewhere/runner", tmp_path / "system"
    inside(kept, "sh", "-c", f"{INSTALL} ca-certificates curl git sudo xz-utils && echo 'somebody ALL=NOPASSWD: ALL' > /etc/sudoers.d/runner")
    subprocess.run(["cp", "--archive", kept, copy], check=True)
    shutil.copy(archive, copy / "opt")
    yield copy
    shutil.rmtree(copy)


def run_job(system: Path, steps: list[dict[str, Any]]) -> None:
    """Expects only the gate to fail. The actions that install a language are replaced by this machine's Go and Debian's Python."""
    wrapper, path = wrapper_without("perf_event_open", system.parent), system / HOME[1:] / "path"
    path.write_text("/usr/bin\n/usr/local/go/bin\n")
    inside(system, "chown", "-R", "somebody:", HOME)
    for step in steps:
        action = step.get("uses", "").partition("@")[0]
        if action == "actions/setup-go":
            shutil.copytree(subprocess.check_output(["go", "env", "GOROOT"], text=True).strip(), system / "usr/local/go")
        elif action == "actions/setup-python":
            inside(system, "sh", "-c", f"{INSTALL} python3-venv")
        elif action not in ("actions/checkout", "actions/cache/restore", "actions/upload-artifact"):
            variables = RUNNER | step.get("env", {}) | {"GITHUB_BASE_REF": "main", "PATH": ":".join(reversed(path.read_text().split()))}
            inside(system, "setpriv", "--reuid=somebody", "--regid=somebody", "--init-groups", "env", f"--chdir={HOME}/checkout",
                   *map("=".join, variables.items()), "bash", "-eo", "pipefail", "-c", step["run"], wrapper=wrapper, code=int(step["name"] == "gate"))


@pytest.mark.parametrize("files, prefix, slower, place", [
    pytest.param(CPP, "", SLOW_H, ("first", "work.h", 4), id="cpp"),
    pytest.param(GO, "", GO["t.go"].replace("1000", "9000"), ("table.Total", "t.go", 4), id="go", marks=needs("go")),
    pytest.param(UV, "uv run --group speed", WORK_PY.replace("1000", "9000"), ("work", "work.py", 2), id="uv", marks=needs("uv"))])
def test_the_job_names_function_line_and_commit(project: Any, system: Path, archive: str, files: dict[str, str], prefix: str, slower: str,
                                                place: tuple[str, str, int]) -> None:
    yaml = pytest.importorskip("yaml")
    project.git("rm", "-qr", ".")
    project.write(**{name: text for name, text in files.items() if name != "bench.toml"})
    project.commit("Start again")
    run(project, f"{prefix} '{project.tool}' init --releases file:///opt/{Path(archive).name} --sha256 $(sha256sum < '{archive}' | head -c 64)")
    project.commit("Measure")
    project.git("switch", "-q", "-c", "change")
    _, culprit = commit_branch(project, {place[1]: slower})
    checkout = system / HOME[1:] / "checkout"
    project.git("clone", "-q", "--no-hardlinks", ".", checkout)
    run_job(system, yaml.safe_load((checkout / ".github/workflows/performance.yml").read_text())["jobs"]["gate"]["steps"])
    result, comment = json.loads((checkout / "performance/result.json").read_text()), (checkout / "performance/comment.md").read_text()
    print(comment, result["findings"])
    cause = result["results"][0]["cause"]
    assert (cause["function"], cause["file"], cause["line"], cause["commit"]["id"]) == (*place, culprit)
    assert {finding["code"] for finding in result["findings"] if finding["code"].startswith("W") or finding["code"] == "N034"} <= NOISE
    assert place[0] in comment and (checkout / "performance/report.html").exists()
