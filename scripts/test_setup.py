"""setup and find_python on machines that lack something, played by stand-ins for the commands they ask."""
import json
import os
import shutil
import subprocess
from pathlib import Path

import install_tools
import pytest

SCRIPTS = Path(__file__).resolve().parent
PACKAGES = [line.split()[0] for line in (SCRIPTS / "packages.txt").read_text().splitlines() if line[:1].isalpha()]
UTILITIES = "awk bash cat cmp cp dirname env find grep head ls mkdir mktemp mv rm sed sort".split()


@pytest.fixture
def machine(tmp_path):
    """An ordinary user's Debian that has every package, and only stand-ins on PATH. Tests take things away."""
    for name in ("scripts/setup", "scripts/missing_packages", "scripts/environment.sh", "scripts/activate", "scripts/packages.txt", "environment.yml"):
        (tmp_path / "scripts").mkdir(exist_ok=True)
        shutil.copy(SCRIPTS.parent / name, tmp_path / name)
    (tmp_path / "package-lock.json").write_text("{}")
    (tmp_path / "node_modules").mkdir()
    (tmp_path / "node_modules/.installed-lock.json").write_text("{}")
    lacks(tmp_path)
    for name in UTILITIES:
        (tmp_path / "bin" / name).symlink_to(shutil.which(name))
    says(tmp_path, "id", "echo 1000")
    says(tmp_path, "sudo", "exit 1")
    for name in "cmake", "ninja", "c++":
        says(tmp_path, name, "exit 1")  # The compiler finds no header.
    says(tmp_path, "node", "echo v26.1.0")
    says(tmp_path, "npm", "echo npm \"$@\" >> called; mkdir -p node_modules")
    says(tmp_path, "apt-get", '[[ $1 == indextargets ]] || echo apt-get "$@" >> called')
    says(tmp_path, "python3", '[[ $1 == --version ]] && echo Python 3.15.1 || echo "$@" >> tools')
    return tmp_path


def says(machine: Path, command: str, script: str):
    (machine / "bin").mkdir(exist_ok=True)
    (machine / "bin" / command).write_text(f"#!{shutil.which('bash')}\n{script}\n")
    (machine / "bin" / command).chmod(0o755)


def lacks(machine: Path, *packages: str):
    says(machine, "dpkg-query", "echo '" + "".join(f"<{name} {'un' if name in packages else 'ii'} >" for name in PACKAGES) + "'")


def variables(machine: Path):
    return {"PATH": f"{machine}/bin", "HOME": str(machine)}


def run_setup(machine: Path, *arguments: str, **environment: str):
    done = subprocess.run([machine / "scripts/setup", *arguments], env=variables(machine) | environment, capture_output=True, text=True)
    called = machine / "called"
    return done, called.read_text().splitlines() if called.exists() else []


def installed_for(machine: Path, part: str) -> set[str]:
    """Returns the packages that root installs on a bare system."""
    lacks(machine, *PACKAGES)
    says(machine, "id", "echo 0")
    (machine / "called").unlink(missing_ok=True)
    return set(run_setup(machine, part)[1][1].split()) & set(PACKAGES)


def has_conda(machine: Path, name: str = "micromamba"):
    says(machine, name, f'echo {name} "$@" >> called; mkdir -p "$5/bin" "$5/conda-meta"')
    return machine / ".local/share/swarmperf/environment"


def test_nothing_missing_calls_nothing(machine):
    done, called = run_setup(machine)
    assert (done.returncode, called, done.stderr) == (0, [], "")


def test_without_rights_the_package_and_the_command_are_named(machine):
    lacks(machine, "libfmt-dev", "chromium")
    done, called = run_setup(machine)
    assert (done.returncode, called) == (2, [])
    assert "  libfmt-dev (<fmt/format.h>)\n" in done.stderr and "install micromamba, mamba or conda" in done.stderr
    assert "apt-get update && apt-get install --yes --no-install-recommends libfmt-dev\n" in done.stderr


def test_root_installs_what_is_missing_and_only_that(machine):
    lacks(machine, "libfmt-dev", "chromium")
    says(machine, "id", "echo 0")
    done, called = run_setup(machine)
    assert done.returncode == 0
    assert called == ["apt-get update --quiet",
                      "apt-get install --yes --no-install-recommends libfmt-dev chromium --option APT::Keep-Downloaded-Packages=false"]


def test_an_optional_package_that_the_release_lacks_is_left_out_without_the_network(machine):
    says(machine, "id", "echo 0")
    says(machine, "apt-get", '[[ $1 == indextargets ]] && echo lists || echo apt-get "$@" >> called')
    says(machine, "apt-cache", 'for name; do case $name in chromium) version="(none)";; lld) version=1;; *) continue;; esac\n'
                               'printf "%s:\\n  Candidate: %s\\n" $name "$version"; done')
    lacks(machine, "clang-format-14", "chromium")
    done, called = run_setup(machine)
    assert (done.returncode, called) == (0, [])
    lacks(machine, "clang-format-14", "chromium", "lld")
    assert " --no-install-recommends lld --option " in run_setup(machine)[1][1]


def test_optional_packages_stop_nobody(machine):
    lacks(machine, "chromium", "nats-server", "libnats-dev", "libopenblas-pthread-dev", "clang-format-14", "clang-tidy-22")
    has_conda(machine)
    for arguments in [], ["bench"], ["--check", "gate"]:
        done, called = run_setup(machine, *arguments)
        assert (done.returncode, called) == (0, [])


def test_dependencies_from_elsewhere_are_enough(machine):
    for name in "dpkg-query", "apt-get":
        (machine / "bin" / name).unlink()
    says(machine, "git", "true")
    done, _ = run_setup(machine, "tool")
    assert done.returncode == 2 and "libfmt-dev" in done.stderr and "apt-get" not in done.stderr and "cmake" not in done.stderr
    says(machine, "c++", '[[ $* == *"-I/my libraries/include"* ]]')
    assert run_setup(machine, "tool", CMAKE_PREFIX_PATH="/other:/my libraries")[0].returncode == 0


def test_the_sdk_of_emscripten_is_enough(machine):
    lacks(machine, "emscripten")
    assert run_setup(machine, "gate")[0].returncode == 2
    says(machine, "emcc", "true")
    (machine / "sdk/upstream/emscripten").mkdir(parents=True)
    (machine / "bin/emcc").rename(machine / "sdk/upstream/emscripten/emcc")
    assert run_setup(machine, "gate", EMSDK=str(machine / "sdk"))[0].returncode == 0


@pytest.mark.parametrize("conda", ["micromamba", "mamba", "conda"])
def test_without_rights_an_environment_is_created_once_and_follows_its_file(machine, conda):
    lacks(machine, "libfmt-dev")
    folder = has_conda(machine, conda)
    expected = [f"{conda} env {action} --quiet --prefix {folder} --file environment.yml" for action in ("create", "update")]
    for _ in range(2):
        done, called = run_setup(machine, "tool")
        assert (done.returncode, called) == (0, expected[:1])
    (machine / "environment.yml").write_text("changed")
    assert run_setup(machine, "tool")[1] == expected


@pytest.mark.parametrize("ending", ["exit 1", "kill -TERM $PPID"], ids=["failed", "interrupted"])
def test_an_unfinished_environment_is_created_again(machine, ending):
    lacks(machine, "libfmt-dev")
    says(machine, "micromamba", f'mkdir -p "$5/bin" "$5/conda-meta"; {ending}')
    done, _ = run_setup(machine, "tool")
    assert (done.returncode == 2 and "micromamba failed" in done.stderr) if ending == "exit 1" else done.returncode != 0
    has_conda(machine)
    assert " env create " in run_setup(machine, "tool")[1][0]


@pytest.mark.parametrize("name", ["{machine}/mine", "{machine}/link", "mine", "{machine}/mine/conda-meta/history", ""])
def test_an_environment_of_the_user_is_refused_and_kept(machine, name):
    lacks(machine, "libfmt-dev")
    default_folder = has_conda(machine)
    folder = machine / "mine" if name else default_folder
    (folder / "conda-meta").mkdir(parents=True)
    (folder / "conda-meta/history").write_text("mine")
    (machine / "link").symlink_to(folder)
    done, called = run_setup(machine, "tool", SWARMPERF_ENVIRONMENT=name.format(machine=machine))
    assert (done.returncode, called) == (2, []) and "set SWARMPERF_ENVIRONMENT to a new folder" in done.stderr
    assert (folder / "conda-meta/history").read_text() == "mine"


def test_a_failed_update_keeps_the_environment(machine):
    lacks(machine, "libfmt-dev")
    folder = has_conda(machine)
    run_setup(machine, "tool")
    (machine / "environment.yml").write_text("changed")
    says(machine, "micromamba", "exit 1")
    assert run_setup(machine, "tool")[0].returncode == 2 and (folder / "bin").is_dir()


def test_conda_never_gets_a_word_that_it_could_take_for_the_name_of_an_environment(machine):
    has_conda(machine)
    assert f" --prefix {machine}/science " in run_setup(machine, "tool", SWARMPERF_ENVIRONMENT="science")[1][0]


def test_a_named_environment_is_used_even_by_root_but_replaces_no_other_files(machine):
    says(machine, "id", "echo 0")
    has_conda(machine)
    done, called = run_setup(machine, "tool", SWARMPERF_ENVIRONMENT=str(machine / "scripts"))
    assert (done.returncode, called) == (2, []) and "has other files" in done.stderr
    assert f" --prefix {machine}/my tools " in run_setup(machine, "tool", SWARMPERF_ENVIRONMENT=str(machine / "my tools"))[1][0]


def test_a_gate_says_how_to_get_the_environment_on_the_path(machine):
    lacks(machine, "libfmt-dev")
    folder = has_conda(machine)
    run_setup(machine, "tool")
    lacks(machine)
    done, _ = run_setup(machine, "--check", "gate")
    assert done.returncode == 2 and "error:" in done.stderr and "source scripts/activate" in done.stderr
    done = subprocess.run(["bash", "-c", "source scripts/activate && scripts/setup --check gate && echo $PATH"], cwd=machine, env=variables(machine),
                          capture_output=True, text=True)
    assert done.stdout == f"{folder}/bin:{machine}/build/release:{machine}/bin\n"


def test_the_environment_has_versions_and_no_addresses():
    text = (SCRIPTS.parent / "environment.yml").read_text()
    dependencies = [line for line in text.split("dependencies:")[1].splitlines() if line.startswith("  - ")]
    assert dependencies and all("=" in line for line in dependencies) and "://" not in text


def test_the_program_alone_needs_npm_but_no_browser(machine):
    (machine / "bin/npm").unlink()
    wanted = installed_for(machine, "tool")
    assert {"libfmt-dev", "npm"} <= wanted and not {"chromium", "emscripten", "libeigen3-dev"} & wanted


def test_packages_need_no_browser(machine):
    wanted = installed_for(machine, "package")
    assert {"libsodium-dev", "libsimde-dev"} <= wanted and not {"chromium", "valgrind", "libeigen3-dev"} & wanted


def test_the_benchmarks_need_no_tests_or_linters(machine):
    wanted = installed_for(machine, "bench")
    assert {"ccache", "libsodium-dev", "emscripten", "chromium", "libeigen3-dev", "libopenblas-pthread-dev", "nats-server"} <= wanted
    assert not {"libgtest-dev", "clang-tidy-22", "shellcheck", "valgrind", "fish", "zsh"} & wanted


def test_the_program_and_the_benchmarks_get_only_their_own_npm_packages_and_the_tests_all(machine):
    (machine / "package-lock.json").write_text('{"changed": true}')
    (machine / "package.json").write_text("all\n")
    (machine / ".npmrc").touch()
    (machine / "node_modules/installed-by-hand").mkdir()
    says(machine, "npm", f"cat package.json >> '{machine}/called'; mkdir -p node_modules/{{uplot,playwright-core,@cfworker/json-schema,esbuild,@esbuild/any}}")
    for part in "tool", "tool", "npm", "tool", "bench", "all", "bench", "tool":
        done, called = run_setup(machine, part)
        assert done.returncode == 0 and (machine / "node_modules/uplot").is_dir(), done.stderr
        assert (machine / "node_modules/installed-by-hand").is_dir()
    assert (machine / "node_modules/@esbuild/any").is_dir()
    for_tool, for_bench = (json.loads(line)["devDependencies"] for line in called[:2])
    assert list(for_tool) == ["uplot", "esbuild"] and called[2:] == ["all"]
    pinned = json.loads((SCRIPTS.parent / "package-lock.json").read_text())["packages"]
    assert not any(pinned[f"node_modules/{name}"].get("dependencies") for name in for_bench), "setup only copies the packages themselves"


def test_a_gate_needs_less_than_the_benchmarks_and_only_names_what_is_missing(machine):
    wanted = installed_for(machine, "gate")
    assert {"emscripten", "lld", "libxsimd-dev", "nats-server"} <= wanted < installed_for(machine, "bench") and "chromium" not in wanted
    (machine / "called").unlink()
    done, called = run_setup(machine, "--check", "gate")
    assert (done.returncode, called) == (2, []) and "error: packages are missing; to install them, run: scripts/setup gate\n" in done.stderr
    assert "libxsimd-dev" in done.stderr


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
    (machine / "bin/c++").unlink()
    done, _ = run_setup(machine, "tool")
    assert done.returncode == 2 and "c++ is not on PATH" in done.stderr and "CXX" in done.stderr


def test_npm_that_fetches_nothing_is_one_sentence(machine):
    (machine / "package-lock.json").write_text('{"changed": true}')
    says(machine, "npm", "echo 'npm ERR! code ECONNREFUSED\nnpm ERR! network request to x failed, reason: connect refused' >&2; exit 1")
    done, _ = run_setup(machine)
    said = done.stderr.splitlines()
    assert done.returncode == 2 and said[0] == "setup: npm ci" and len(said) == 2
    assert "connect refused" in said[1] and "proxy" in said[1]


def test_sudo_is_used_where_it_asks_nothing(machine):
    lacks(machine, "libfmt-dev")
    says(machine, "sudo", '[[ $1 == --non-interactive ]] && shift && "$@"')
    done, called = run_setup(machine)
    assert (done.returncode, len(called)) == (0, 2)


def test_a_failed_installation_is_not_passed_over(machine):
    lacks(machine, "libfmt-dev")
    says(machine, "id", "echo 0")
    says(machine, "apt-get", "exit 100")
    done, _ = run_setup(machine)
    assert done.returncode == 2 and "installation failed" in done.stderr
    lacks(machine, "chromium")
    assert [run_setup(machine, **ci)[0].returncode for ci in ({}, {"CI": "true"})] == [0, 2], "CI must not skip the browser's tests"


@pytest.mark.parametrize("program, output, line", [
    ("node", "v20.20.2", "node is version 20.20.2, and has to be 26"), ("c++", "12.2.0", "c++ is version 12.2.0, and has to be 16"),
    ("cmake", "cmake version 3.25.1", "cmake is version 3.25.1, and has to be 4.4"), ("python3", "Python 3.9.2", "python3 is version 3.9.2, and has to be 3.15")])
def test_an_old_tool_is_named_or_replaced_by_the_environment(machine, program, output, line):
    current = shutil.move(machine / "bin" / program, machine / "current")
    says(machine, program, f"echo {output}")
    done, called = run_setup(machine)
    assert (done.returncode, called) == (2, []) and line in done.stderr
    says(machine, "micromamba", f'mkdir -p "$5/bin"; cp "{current}" "$5/bin/{program}"')
    assert run_setup(machine)[0].returncode == 0


def test_npm_packages_follow_the_lock_file(machine):
    (machine / "package-lock.json").write_text('{"changed": true}')
    assert run_setup(machine)[1] == ["npm ci --no-audit --no-fund"]
    assert run_setup(machine)[1] == ["npm ci --no-audit --no-fund"], "the second time nothing is missing"


def test_find_python_below_a_path_with_a_blank(tmp_path):
    says(tmp_path, "python3", "true")
    folder = (tmp_path / "bin").rename(tmp_path / "a  Python")
    done = subprocess.run([SCRIPTS / "find_python"], env={"PATH": "/usr/bin:/bin", "SWARMPERF_PYTHON": f"{folder}/python3"}, capture_output=True, text=True)
    assert (done.returncode, done.stdout, done.stderr) == (0, f"{folder}/python3\n", "")


def test_find_python_names_what_it_tried():
    environment = {**os.environ, "SWARMPERF_PYTHON": "/bin/false"}
    done = subprocess.run([SCRIPTS / "find_python"], env=environment, capture_output=True, text=True)
    assert done.returncode == 2 and "/bin/false" in done.stderr and done.stdout == ""
