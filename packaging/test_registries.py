"""Tests installing the program with pip, npm and the GitHub action, without a network and into a clean folder."""
import hashlib
import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

import release
from test_install import PACKED, ROOT, find_archive, run

VERSION = release.version()
MODULES = ROOT / "build/wasm/modules"

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def archive(tmp_path_factory):
    return find_archive(tmp_path_factory)


@pytest.fixture(scope="module")
def unpacked(archive, tmp_path_factory):
    folder = tmp_path_factory.mktemp("unpacked")
    assert run("tar", "--extract", "--file", archive, "--directory", folder, "--strip-components", "1").returncode == 0
    return folder


def assert_can_compare(program, folder, unpacked):
    """Compares a suite with itself, because no test may depend on timing."""
    suite = unpacked / "libexec/swarmperf/swarmperf-control"
    environment = {"PATH": "/usr/bin:/bin", "HOME": str(folder)}
    result = run(*program, "ab", suite, suite, "--filter", "control/compute", "--budget", "20s", "--json", cwd=folder, env=environment)
    assert [one["benchmark"] for one in json.loads(result.stdout)["results"]] == ["control/compute"], result.stderr
    assert "C503" not in result.stdout, "the self-checks are found"


def test_the_wheel(archive, unpacked, tmp_path):
    files = sorted(PACKED.glob("*.whl")) or [tmp_path / run(ROOT / "packaging/wheel.py", archive, tmp_path).stdout.strip()]
    python = tmp_path / "a venv/bin/python"
    assert run(sys.executable, "-m", "venv", python.parents[1]).returncode == 0
    result = run(python, "-m", "pip", "install", "--no-index", files[-1])
    assert result.returncode == 0, result.stderr
    assert run(python, "-m", "swarmperf", "--version").stdout.startswith("swarmperf ")
    assert_can_compare([python.with_name("swarmperf")], tmp_path, unpacked)
    assert run(python, "-m", "pip", "check").returncode == 0
    assert run(python, "-m", "pip", "uninstall", "--yes", "swarmperf").returncode == 0
    assert not list(python.parents[1].glob("lib/*/site-packages/swarmperf*"))


def modules_in(folder):
    """Returns a folder with the runtime's modules. If they aren't built yet, the folder has empty placeholders, which the program doesn't use."""
    code = f'import {{modules}} from "{ROOT.as_uri()}/workloads/runtime/js/modules.mjs"; ' \
           'for (const one of Object.values(modules)) for (const {url} of Object.values(one)) console.log(url.pathname.split("/").at(-1));'
    names = run("node", "--input-type=module", "--eval", code).stdout.split()
    if all((MODULES / name).exists() for name in names):
        return MODULES
    folder.mkdir()
    for name in names:
        (folder / name).write_bytes(b"")
    return folder


@pytest.fixture(scope="module")
def npm_packages(unpacked, tmp_path_factory):
    """Returns the runtime's package and the program's package."""
    if not shutil.which("npm"):
        pytest.skip("npm is missing")
    files = sorted(PACKED.glob("*.tgz"))
    if not files:
        folder = tmp_path_factory.mktemp("npm")
        result = run("node", ROOT / "packaging/npm.mjs", modules_in(folder / "modules"), folder / "runtime", unpacked, folder / "program")
        assert result.returncode == 0, result.stderr
        files = [folder / name for name in run("npm", "pack", "--silent", "./runtime", "./program", cwd=folder).stdout.split()]
    program = [one for one in files if "linux" in one.name]
    assert len(files) == 2 and len(program) == 1, files
    return next(one for one in files if one != program[0]), program[0]


def install_into_new_project(tmp_path, *packages):
    user = tmp_path / "a user"
    user.mkdir()
    (user / "package.json").write_text('{"private": true}')
    npm = {**os.environ, "npm_config_offline": "true", "npm_config_audit": "false"}
    result = run("npm", "install", *packages, cwd=user, env=npm)
    assert result.returncode == 0, result.stderr
    code = 'import {support} from "swarmperf"; console.log(typeof support().variant)'
    assert run("node", "--input-type=module", "--eval", code, cwd=user).stdout == "string\n"
    return user, npm


def test_the_npm_packages(npm_packages, unpacked, tmp_path):
    """The runtime and the program work from one installation."""
    user, npm = install_into_new_project(tmp_path, *npm_packages)
    assert run("npx", "swarmperf", "--version", cwd=user, env=npm).stdout.startswith("swarmperf ")
    assert_can_compare([user / "node_modules/.bin/swarmperf"], user, unpacked)


@pytest.mark.weekly  # test_the_npm_packages installs the same package.
def test_the_npm_package_without_the_program(npm_packages, tmp_path):
    """On machines that can't run the program, the installation is small, and the command explains what is missing."""
    user, npm = install_into_new_project(tmp_path, npm_packages[0])
    installed = [path for path in (user / "node_modules").rglob("*") if path.is_file()]
    assert sum(path.stat().st_size for path in installed) < 2_000_000
    result = run("npx", "swarmperf", "--version", cwd=user, env=npm)
    assert result.returncode == 127 and "npm install --save-dev @swarmperf/linux-" in result.stderr


def fake_tool(folder, machine):
    """Creates an unpacked archive whose ELF header has `machine` as its e_machine. The program prints its arguments, and exits with 3 unless the first
    is "wait"."""
    (folder / "libexec/swarmperf").mkdir(parents=True)
    (folder / "libexec/swarmperf/swarmperf").write_bytes(bytes(18) + machine.to_bytes(2, "little"))
    (folder / "bin").mkdir()
    (folder / "bin/swarmperf").write_text('#!/bin/sh\ntrap "exit 143" TERM\necho "$@"\nwhile [ "$1" = wait ]; do sleep 0.1; done\nexit 3\n')
    (folder / "bin/swarmperf").chmod(0o755)
    return folder


def test_node_starts_the_program_for_its_architecture(tmp_path):
    """Yarn runs a package's command through Node instead of executing it directly."""
    runtime, modules = tmp_path / "node_modules/swarmperf", modules_in(tmp_path / "modules")
    for machine, cpu in (62, "x64"), (183, "arm64"):
        program = tmp_path / f"node_modules/@swarmperf/linux-{cpu}"
        shutil.rmtree(runtime, ignore_errors=True)
        result = run("node", ROOT / "packaging/npm.mjs", modules, runtime, fake_tool(tmp_path / cpu, machine), program)
        assert result.returncode == 0, result.stderr
        package = json.loads((program / "package.json").read_text())
        assert (package["name"], package["cpu"]) == (f"@swarmperf/linux-{cpu}", [cpu])
        assert json.loads((runtime / "package.json").read_text())["optionalDependencies"][package["name"]] == VERSION
    command = runtime / json.loads((runtime / "package.json").read_text())["bin"]["swarmperf"]
    result = run("node", command, "a  b")
    assert (result.returncode, result.stdout) == (3, "a  b\n")
    with subprocess.Popen(["node", command, "wait"], stdout=subprocess.PIPE, text=True) as waiting:
        assert waiting.stdout.readline() == "wait\n"
        waiting.send_signal(signal.SIGTERM)
        assert waiting.wait() == 143


@pytest.fixture
def action():
    """Returns the action's steps, keyed by name."""
    yaml = pytest.importorskip("yaml")
    return {step.get("name"): step for step in yaml.safe_load((ROOT / "action.yml").read_text())["runs"]["steps"]}


def run_step(step, folder, **values):
    environment = {**os.environ, "RUNNER_TEMP": str(folder), "GITHUB_PATH": str(folder / "path"), "HOME": str(folder),
                   "GITHUB_STEP_SUMMARY": str(folder / "summary"), "ACTION": str(ROOT), **values}
    return subprocess.run(["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step["run"]], env=environment, cwd=folder,
                          capture_output=True, text=True)


def path_with_fake_uname(machine, folder):
    """Returns a PATH in which uname prints `machine`."""
    (folder / "uname").write_text(f"#!/bin/sh\necho {machine}\n")
    (folder / "uname").chmod(0o755)
    return f"{folder}:{os.environ['PATH']}"


def test_the_action_refuses_other_runners(action, tmp_path):
    result = run_step(action["install swarmperf"], tmp_path, RELEASES=f"file://{tmp_path}", ARCHIVE="", PATH=path_with_fake_uname("Darwin arm64", tmp_path))
    assert result.returncode == 1 and "this runner is Darwin arm64" in result.stdout


@pytest.mark.parametrize("processor", ["x86_64", "aarch64"])
def test_the_action_installs_the_release_of_its_version(action, tmp_path, processor):
    name = f"swarmperf-{VERSION}-linux-{processor}.tar.xz"
    install = action["install swarmperf"]
    release = tmp_path / f"v{VERSION}"
    (tmp_path / "swarmperf-x/bin").mkdir(parents=True)
    (tmp_path / "swarmperf-x/bin/swarmperf").write_text("#!/bin/sh\necho called\n")
    release.mkdir()
    assert run("tar", "--create", "--xz", "--file", release / name, "--directory", tmp_path, "swarmperf-x").returncode == 0
    checksum = hashlib.sha256((release / name).read_bytes()).hexdigest()
    (release / "SHA256SUMS").write_text(f"{'0' * 64}  another\n{checksum}  {name}\n")
    work = tmp_path / "work"
    work.mkdir()
    values = {"RELEASES": f"file://{tmp_path}", "ARCHIVE": "", "SHA256": "", "PATH": path_with_fake_uname(f"Linux {processor}", tmp_path)}
    result = run_step(install, work, **values)
    assert result.returncode == 0, result.stderr
    assert Path((work / "path").read_text().strip(), "swarmperf").is_file()
    assert run_step(install, work, **values | {"SHA256": "0" * 64}).returncode != 0, "another archive is not installed"
    (release / "SHA256SUMS").write_text("")
    assert run_step(install, work, **values).returncode != 0, "nor one that the release does not name"


@pytest.mark.parametrize("file, code, output", [("a.rs", 0, "--no-install-recommends lld"), ("a.cpp", 1, "::warning::lld couldn't"), ("a.py", 0, None)])
def test_the_action_installs_lld_for_the_languages_that_use_it(action, tmp_path, file, code, output):
    programs = tmp_path / "bin"
    programs.mkdir()
    for name in "bash", "git":
        (programs / name).symlink_to(shutil.which(name))
    for name, script in ("id", "echo 1000"), ("sudo", f'echo "$@"; exit {code}'):
        (programs / name).write_text(f"#!/bin/sh\n{script}\n")
        (programs / name).chmod(0o755)
    (tmp_path / file).write_text("")
    assert run("sh", "-c", f"git init -q && git add {file}", cwd=tmp_path).returncode == 0
    result = run_step(action["install lld"], tmp_path, PATH=str(programs))
    assert result.returncode == 0 and (output in result.stdout if output else not result.stdout), result.stdout + result.stderr


@pytest.mark.parametrize("name, folder, artefact", [("", ".", "performance"), ("", "libs/a b", "performance-libs-a-b"), ("mine", "x", "mine")])
def test_the_action_names_an_artefact_for_each_folder(action, tmp_path, name, folder, artefact):
    """Artefact names must be unique within a workflow run."""
    output = tmp_path / "output"
    assert run_step(action["name the artefact"], tmp_path, NAME=name, FOLDER=folder, GITHUB_OUTPUT=str(output)).returncode == 0
    assert output.read_text() == f"name={artefact}\n"


@pytest.mark.parametrize("base, option", [("", ""), ("a b", "--base=a b|")])
def test_the_action_gates_the_change(action, tmp_path, base, option):
    """Uses a fake program that records its arguments."""
    program = tmp_path / "bin/swarmperf"
    program.parent.mkdir()
    program.write_text('#!/bin/sh\nprintf "%s|" "$@" > "$HOME/calls"\nexit 1\n')
    program.chmod(0o755)
    result = run_step(action["gate"], tmp_path, BASE=base, PATH=f"{program.parent}:{os.environ['PATH']}")
    assert result.returncode == 1, result.stderr
    assert (tmp_path / "calls").read_text() == "gate|--ci|performance|" + option
