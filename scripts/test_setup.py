"""setup and find_python on machines that lack something, played by stand-ins for the commands they ask."""
import json
import os
import shutil
import subprocess
from pathlib import Path

import install_tools
import pytest

SCRIPTS = Path(__file__).resolve().parent


@pytest.fixture
def machine(tmp_path):
    """A machine that has everything, in which no installer may be called; tests take things away."""
    for name in ("setup", "packages.txt"):
        (tmp_path / "scripts").mkdir(exist_ok=True)
        shutil.copy(SCRIPTS / name, tmp_path / "scripts" / name)
    (tmp_path / "package-lock.json").write_text("{}")
    (tmp_path / "node_modules").mkdir()
    (tmp_path / "node_modules/.installed-lock.json").write_text("{}")
    says(tmp_path, "dpkg-query", "echo 'ii '")
    says(tmp_path, "id", "echo 1000")
    says(tmp_path, "sudo", "exit 1")
    says(tmp_path, "node", "echo v20.1.0")
    says(tmp_path, "npm", "echo npm \"$@\" >> called; mkdir -p node_modules")
    says(tmp_path, "apt-get", "echo apt-get \"$@\" >> called")
    says(tmp_path, "python", "echo \"$@\" >> tools")
    (tmp_path / "scripts/find_python").write_text("#!/bin/sh\necho python\n")
    (tmp_path / "scripts/find_python").chmod(0o755)
    return tmp_path


def says(machine: Path, command: str, script: str):
    (machine / "bin").mkdir(exist_ok=True)
    (machine / "bin" / command).write_text(f"#!/bin/bash\n{script}\n")
    (machine / "bin" / command).chmod(0o755)


def run_setup(machine: Path, *arguments: str):
    environment = {**os.environ, "PATH": f"{machine}/bin:/usr/bin:/bin"}
    done = subprocess.run([machine / "scripts/setup", *arguments], env=environment, capture_output=True, text=True)
    called = machine / "called"
    return done, called.read_text().splitlines() if called.exists() else []


def test_nothing_missing_calls_nothing(machine):
    done, called = run_setup(machine)
    assert (done.returncode, called, done.stderr) == (0, [], "")


def lacks_ninja(machine: Path):
    says(machine, "dpkg-query", '[[ "$*" == *ninja-build* ]] && echo "un " || echo "ii "')


def test_without_rights_the_package_and_the_command_are_named(machine):
    lacks_ninja(machine)
    done, called = run_setup(machine)
    assert (done.returncode, called) == (2, [])
    assert "missing Debian packages: ninja-build" in done.stderr
    assert "apt-get update && apt-get install --yes --no-install-recommends ninja-build" in done.stderr


def test_root_installs_what_is_missing_and_only_that(machine):
    lacks_ninja(machine)
    says(machine, "id", "echo 0")
    done, called = run_setup(machine)
    assert done.returncode == 0
    assert called == ["apt-get update --quiet",
                      "apt-get install --yes --no-install-recommends ninja-build --option APT::Keep-Downloaded-Packages=false"]


def test_the_program_alone_needs_neither_node_nor_browsers(machine):
    says(machine, "dpkg-query", "echo 'un '")
    says(machine, "node", "exit 1")
    done, called = run_setup(machine, "tool")
    assert (done.returncode, called) == (2, [])
    assert " g++ " in done.stderr and "libfmt-dev" in done.stderr
    assert not any(word in done.stderr for word in ("chromium", "nodejs", "emscripten", "libeigen3-dev"))
    assert "docs/install.md" in done.stderr, "without root there is an archive"


def test_packages_need_no_browser(machine):
    says(machine, "dpkg-query", "echo 'un '")
    done, called = run_setup(machine, "package")
    assert (done.returncode, called) == (2, [])
    assert " g++ " in done.stderr and "libsodium-dev" in done.stderr
    assert not any(word in done.stderr for word in ("chromium", "valgrind", "libeigen3-dev"))


def test_the_benchmarks_need_no_tests_or_linters(machine):
    says(machine, "dpkg-query", "echo 'un '")
    wanted = set(run_setup(machine, "bench")[0].stderr.split())
    assert {"g++", "ccache", "libsodium-dev", "emscripten", "chromium", "libeigen3-dev", "libopenblas-pthread-dev", "nats-server"} <= wanted
    assert not {"libgtest-dev", "clang-tidy-14", "mypy", "python3-pytest", "python3-scipy", "valgrind", "fish", "zsh"} & wanted


def test_the_benchmarks_get_their_own_npm_packages_and_the_tests_all(machine):
    (machine / "package-lock.json").write_text('{"changed": true}')
    (machine / "package.json").write_text("all\n")
    (machine / ".npmrc").touch()
    says(machine, "npm", f"cat package.json >> '{machine}/called'; mkdir -p node_modules")
    for part in "bench", "bench", "all", "bench":
        done, (first, *later) = run_setup(machine, part)
        assert done.returncode == 0, done.stderr
    assert later == ["all"]
    assert set(json.loads(first)["devDependencies"]) < set(json.loads((SCRIPTS.parent / "package.json").read_text())["devDependencies"])


def test_a_gate_needs_less_than_the_benchmarks_and_only_names_what_is_missing(machine):
    says(machine, "dpkg-query", "echo 'un '")
    of_bench = set(run_setup(machine, "bench")[0].stderr.split())
    says(machine, "id", "echo 0")
    done, called = run_setup(machine, "--check", "gate")
    assert (done.returncode, called) == (2, []) and "error: packages are missing; to install them, run: scripts/setup gate\n" in done.stderr
    wanted = set(done.stderr.split("--no-install-recommends")[1].split())
    assert {"emscripten", "lld", "libxsimd-dev", "nats-server"} <= wanted < of_bench and "chromium" not in wanted


def test_packages_get_what_arm64_needs(machine):
    says(machine, "dpkg-query", "echo 'un '")
    assert "libsimde-dev" in run_setup(machine, "package")[0].stderr


def test_each_tier_gets_its_tools_and_a_build_none(machine):
    for part in ["build"], ["test"], []:
        assert run_setup(machine, *part)[0].returncode == 0
    assert (machine / "tools").read_text() == "scripts/install_tools.py\nscripts/install_tools.py --extended\n"
    assert run_setup(machine, "tets")[0].returncode == 2


def test_a_tool_is_installed_again_only_if_its_pins_change_or_it_failed(tmp_path):
    (tmp_path / "pins/some").mkdir(parents=True)
    tool = install_tools.Tool("some", [["sh", "-c", "cat version >> ../../installations; grep --quiet [0-9] version"]])
    errors = []
    for version in "112xx":
        (tmp_path / "pins/some/version").write_text(version)
        errors.append(install_tools.install(tool, tmp_path / "pins", tmp_path / "installed"))
    assert (tmp_path / "installations").read_text() == "12xx"
    assert errors[:3] == ["", "", ""] and "can't install some" in errors[4] and not (tmp_path / "installed/some/.complete").exists()


def test_a_missing_compiler_is_named(machine):
    for name in "bash", "dirname":
        (machine / "bin" / name).symlink_to(shutil.which(name))
    says(machine, "cmake", "true")
    says(machine, "ninja", "true")
    done = subprocess.run([machine / "scripts/setup", "tool"], env={"PATH": f"{machine}/bin"}, capture_output=True, text=True)
    assert done.returncode == 2 and "c++ is not on PATH" in done.stderr and "CXX" in done.stderr


def test_npm_that_fetches_nothing_is_one_sentence(machine):
    (machine / "package-lock.json").write_text('{"changed": true}')
    says(machine, "npm", "echo 'npm ERR! code ECONNREFUSED\nnpm ERR! network request to x failed, reason: connect refused' >&2; exit 1")
    done, _ = run_setup(machine)
    said = done.stderr.splitlines()
    assert done.returncode == 2 and said[0] == "setup: npm ci" and len(said) == 2
    assert "connect refused" in said[1] and "proxy" in said[1] and "scripts/build tool" in said[1]


def test_a_system_without_debian_packages_is_told_the_way_on(machine):
    for name in "bash", "dirname":
        (machine / "bin" / name).symlink_to(shutil.which(name))
    (machine / "bin/dpkg-query").unlink()
    done = subprocess.run([machine / "scripts/setup"], env={"PATH": f"{machine}/bin"}, capture_output=True, text=True)
    assert done.returncode == 2 and "no Debian packages" in done.stderr and "tar.xz" in done.stderr


def test_sudo_is_used_where_it_asks_nothing(machine):
    lacks_ninja(machine)
    says(machine, "sudo", '[[ $1 == --non-interactive ]] && shift && "$@"')
    done, called = run_setup(machine)
    assert (done.returncode, len(called)) == (0, 2)


def test_a_failed_installation_is_not_passed_over(machine):
    lacks_ninja(machine)
    says(machine, "id", "echo 0")
    says(machine, "apt-get", "exit 100")
    done, _ = run_setup(machine)
    assert done.returncode == 2 and "installation failed" in done.stderr


def test_an_old_node_is_refused_by_name(machine):
    says(machine, "node", "echo v16.20.2")
    done, _ = run_setup(machine)
    assert done.returncode == 2 and "node v16.20.2" in done.stderr and "Node 18 or newer" in done.stderr


def test_npm_packages_follow_the_lock_file(machine):
    (machine / "package-lock.json").write_text('{"changed": true}')
    assert run_setup(machine)[1] == ["npm ci --no-audit --no-fund"]
    assert run_setup(machine)[1] == ["npm ci --no-audit --no-fund"], "the second time nothing is missing"


@pytest.mark.parametrize("environment", [
    lambda folder: {"PATH": f"{folder}:/usr/bin:/bin", "SWARMPERF_PYTHON": ""},
    lambda folder: {"PATH": "/usr/bin:/bin", "SWARMPERF_PYTHON": f"{folder}/python3"},
], ids=["on the path", "named"])
def test_find_python_below_a_path_with_a_blank(tmp_path, environment):
    says(tmp_path, "python3", "true")
    folder = (tmp_path / "bin").rename(tmp_path / "a  Python")
    done = subprocess.run([SCRIPTS / "find_python"], env=environment(folder), capture_output=True, text=True)
    assert (done.returncode, done.stdout, done.stderr) == (0, f"{folder}/python3\n", "")


def test_find_python_names_what_it_tried():
    environment = {**os.environ, "SWARMPERF_PYTHON": "/bin/false"}
    done = subprocess.run([SCRIPTS / "find_python"], env=environment, capture_output=True, text=True)
    assert done.returncode == 2 and "/bin/false" in done.stderr and done.stdout == ""


def test_the_browser_tests_run_with_the_node_of_debian_12():
    lock = json.loads((SCRIPTS.parent / "package-lock.json").read_text())
    assert lock["packages"]["node_modules/playwright-core"]["engines"]["node"] == ">=18"
