"""Tests that `init` uses the project's own package manager, lock file and build tool. Shell scripts replace the tools here;
test_ci_tools.py uses the real ones."""
import pathlib
import shutil
import subprocess
import sys
import tomllib
from typing import Any

import pytest
from conftest import RELEASED, ROOT
from test_init import add, config_of
from test_init_languages import PYTHON_TEST, needs, with_python  # noqa: F401

pytestmark = pytest.mark.extended

SLUG = {"slug/__init__.py": "def slug(text):\n    return text.lower().replace(' ', '-')\n", "benchmarks/test_slug.py": PYTHON_TEST}
PYPROJECT = "[project]\nname = 'slug'\nversion = '1'\n"


def install_scripts(project: Any, **scripts: str) -> pathlib.Path:
    """Puts the scripts into PATH. Returns the path of a log of all their calls."""
    folder = project.folder.parent / "scripts"
    folder.mkdir()
    for name, text in scripts.items():
        (folder / name).write_text(f'#!/bin/sh\necho "{name} $*" >> "{folder}/calls"\n{text}\n')
        (folder / name).chmod(0o755)
    project.environment["PATH"] = f"{folder}:{project.environment['PATH']}"
    return folder / "calls"


def init_job(project: Any, *options: str) -> str:
    result = project.call("init", *RELEASED, *options)
    assert result.code == 0, result.err
    return (project.folder / ".github/workflows/performance.yml").read_text()


@needs("node")
@pytest.mark.parametrize("manager, declaration, locks, install", [
    ("pnpm", "", ["pnpm-lock.yaml"], "pnpm install --frozen-lockfile"),
    ("pnpm", ', "devEngines": {"packageManager": {"name": "pnpm"}}', [], "pnpm install --no-lockfile"),
    ("bun", "", ["bun.lock"], "bun install --frozen-lockfile"),
    ("bun", ', "packageManager": "bun@1.2.3"', ["bun.lock", "yarn.lock"], "bun install --frozen-lockfile")])
def test_the_manager_that_installs_also_runs_the_scripts(theirs: Any, manager: str, declaration: str, locks: list[str], install: str) -> None:
    install_scripts(theirs, npm="exit 1", **{manager: "echo 1.2.3"})
    add(theirs, {"package.json": '{"scripts": {"build": "tsc", "test": "vitest"}' + declaration + "}", **dict.fromkeys(locks, ""),
                 "speed.js": "console.log('METRIC used_bytes=9')\n"})
    job = init_job(theirs, "--suite", "node speed.js")
    config = tomllib.loads(config_of(theirs.folder))
    assert config["build"]["commands"] == [install, f"{manager} run build"] and config["try"]["checks"][0].startswith(manager)
    assert f" {manager}@1.2.3\n" in job and "actions/setup-node" in job


# This installer makes an environment whose Python is the one of the tests.
INSTALLER = """mkdir -p .venv-bench/bin; rm -f .venv-bench/bin/python
printf '#!/bin/sh\\nexec python3 "$@"\\n' > .venv-bench/bin/python; chmod +x .venv-bench/bin/python"""


@pytest.mark.usefixtures("with_python")
@pytest.mark.parametrize("tool, lock, groups, command", [
    ("uv", "uv.lock", "[dependency-groups]\nspeed = ['Pytest_Benchmark>=3', 'absent; os_name == \"nt\"']\ndocs = ['absent']\n",
     "uv sync --locked --all-packages --group speed"),
    ("poetry", "poetry.lock", "[tool.poetry.group.speed.dependencies]\npytest-benchmark = '*'\n", "poetry install --with speed"),
    ("pdm", "pdm.lock", "[project.optional-dependencies]\nspeed = ['pytest']\ndocs = ['pytest', 'absent']\n", "pdm sync --group speed"),
    ("pipenv", "Pipfile.lock", "", "pipenv install --deploy --categories packages,dev-packages,bench"),
    ("uv", "pylock.toml", "", "uv pip install --python .venv-bench -r pylock.toml")], ids=["uv", "poetry", "pdm", "pipenv", "pylock"])
def test_the_build_installs_the_lock_file_and_the_job_its_tool(theirs: Any, tool: str, lock: str, groups: str, command: str) -> None:
    install_scripts(theirs, **{tool: INSTALLER})
    add(theirs, {"pyproject.toml": PYPROJECT + groups, lock: '{"bench": {"pytest": {}, "pytest-benchmark": {}}}', **SLUG})
    job = init_job(theirs)
    config = tomllib.loads(config_of(theirs.folder))
    assert config["build"]["commands"][-1].replace("'", "").endswith(command) and ".venv-bench/bin/python -m pytest" in config["suite"][0]["command"]
    assert f"pip install {tool} " in job and f'python-version: "3.{sys.version_info.minor}"' in job and "/tmp/python" not in job
    assert config["try"]["checks"] == [*config["build"]["commands"], ".venv-bench/bin/python -m pytest --benchmark-disable"]


@pytest.mark.usefixtures("with_python")
def test_init_tries_the_extras_that_have_the_missing_modules(theirs: Any) -> None:
    install_scripts(theirs, uv=INSTALLER + """
case "$*" in *"--extra fast"*) touch speedy.py;; esac
case "$*" in *"--extra text"*) touch madeup.py;; esac""")
    extras = "[project.optional-dependencies]\nall = ['speedy', 'other']\nfast = ['speedy; os_name == \"posix\"']\ntext = ['PyMadeUp']\n"
    add(theirs, {"pyproject.toml": PYPROJECT + extras, "uv.lock": '"pytest" "pytest-benchmark"', **SLUG,
                 "benchmarks/test_slug.py": "import speedy, madeup\n" + PYTHON_TEST})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.out + result.err
    assert tomllib.loads(config_of(theirs.folder))["build"]["commands"][-1].endswith("--all-packages --extra text --extra fast")


@pytest.mark.usefixtures("with_python")
def test_a_package_with_its_own_build_backend_is_installed_as_its_users_would(theirs: Any) -> None:
    """pytest imports the sources, so they need a link to the compiled module."""
    install_scripts(theirs, uv=INSTALLER + """
case "$*" in *--no-editable*) ;; *) exit;; esac
mkdir -p .venv-bench/lib/python3/site-packages && cd .venv-bench/lib/python3/site-packages && mkdir -p slug slug-1.dist-info
echo optimised > slug/fast.so; touch slug-1.dist-info/direct_url.json; echo slug/fast.so,, > slug-1.dist-info/RECORD""")
    add(theirs, {"pyproject.toml": PYPROJECT + "[build-system]\nbackend-path = ['.']\n", "uv.lock": '"pytest" "pytest-benchmark"', "slug/fast.pyx": "", **SLUG})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and (theirs.folder / "slug/fast.so").read_text() == "optimised\n", result.out + result.err


@pytest.mark.usefixtures("with_python")
def test_uv_compiles_the_package_if_only_the_users_environment_works(theirs: Any) -> None:
    calls = install_scripts(theirs, uv="[ $1 = pip ] && mkdir build-python && cp -r slug build-python")
    add(theirs, {"pyproject.toml": PYPROJECT + "[build-system]\nrequires = ['scikit-build-core']\n", "uv.lock": "", **SLUG})
    assert "uv sync --locked --all-packages --no-editable\n" in init_job(theirs)
    assert "uv pip install --quiet --no-deps" in calls.read_text() and "-m pip" not in config_of(theirs.folder)


@pytest.mark.usefixtures("with_python")
def test_init_logs_each_attempt_and_suggests_one_next_step(theirs: Any) -> None:
    add(theirs, {"pytest.ini": "[pytest]\naddopts = --no-such-option\n", **SLUG})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    lines = [line for line in result.err.splitlines() if " so far " not in line]
    steps = [line.split(":")[0] for line in lines]
    assert steps == ["listing the benchmarks", "  that failed", "listing the benchmarks", "checking the result in a clean checkout"]
    assert "--no-such-option" in lines[1] and "-o addopts=" in lines[2]
    assert result.out.endswith("\nnext\n  swarmperf gate     after you've changed code: fail if it's slower\n")


def test_asv_is_detected_by_its_jsonc_config_too(theirs: Any) -> None:
    install_scripts(theirs, python="exit 1", python3="exit 1")
    add(theirs, {"pyproject.toml": PYPROJECT, "asv.conf.jsonc": "{}"})
    assert "found a Python project with asv" in theirs.call("init", "--no-ci").err


JAVA = """[ "$1" != -version ] || exec echo 'openjdk version "17.0.2"'
for file; do :; done
echo '[{"benchmark": "x.Parse.all", "mode": "avgt", "primaryMetric": {"score": 5, "scoreUnit": "ns/op", "rawData": [[5]]}}]' > "$file"
"""
BROKEN_WRAPPER = "echo 'Exception in thread \"main\" java.io.IOException: no way\n\tat org.gradle.wrapper.Install.run'; exit 1\n"


@pytest.mark.parametrize("wrapper, plugin, built_by, image", [
    ("", "me.champeau.jmh", "sh ../gradlew jmhJar", "eclipse-temurin:17"),
    (BROKEN_WRAPPER, "java", "gradle jmhClasses", "gradle:9.1-jdk17")], ids=["wrapper", "installed"])
def test_gradle(theirs: Any, wrapper: str, plugin: str, built_by: str, image: str) -> None:
    link_java = 'for task in jmhJar jmhClasses; do mkdir -p build/swarmperf/$task; ln -sf "$(command -v java)" build/swarmperf/$task; done'
    install_scripts(theirs, java=JAVA, gradle=f'case "$*" in *swarmperfJmh) {link_java};; esac; echo Gradle 9.1')
    theirs.environment.pop("JAVA_HOME", None)
    add(theirs, {"gradlew": wrapper or 'gradle "$@"', "settings.gradle": "include 'speed'\n", "speed/build.gradle": f"plugins {{ id '{plugin}' }}\n",
                 "speed/src/jmh/java/Parse.java": "import org.openjdk.jmh.annotations.*;\n@Benchmark"})
    result = theirs.call("init", *RELEASED, "--ci", "gitlab")
    assert result.code == 0 and ("that failed: java.io.IOException: no way\n" in result.err) == bool(wrapper), result.err
    config = tomllib.loads(config_of(theirs.folder))
    assert config["suite"] == [{"name": "speed", "kind": "jmh", "folder": "speed", "built_by": built_by}] and "build" not in config
    assert f"image: {image}\n" in (theirs.folder / ".gitlab-ci.yml").read_text()


RUST_BENCH = '// criterion::\nfn main() { println!("{}: benchmark", "first"); }\n'


@needs("cargo")
def test_a_member_of_a_cargo_workspace_needs_only_its_command(theirs: Any) -> None:
    add(theirs, {"Cargo.toml": '[workspace]\nmembers = ["parser"]\n', "parser/src/lib.rs": "", "parser/benches/speed.rs": RUST_BENCH,
                 "parser/Cargo.toml": '[package]\nname = "parser"\nversion = "1.0.0"\n[[bench]]\nname = "speed"\nharness = false\n'})
    assert theirs.call("init", "--no-ci").code == 0
    text = config_of(theirs.folder)
    assert tomllib.loads(text)["suite"] == [{"name": "speed", "kind": "criterion", "folder": "parser", "built_by": "cargo bench --bench speed"}]
    assert len(text.splitlines()) <= 13
    shutil.rmtree(theirs.folder / "target")
    assert [row["benchmark"] for row in theirs.call("list", "--json").json["results"]] == ["first"]
    (theirs.folder / "parser/benches/speed.rs").write_text("fn main() { nothing }")
    result = theirs.call("run")
    assert result.code == 6 and "cargo bench --bench speed failed" in result.err, "run doesn't measure the copy of an earlier build"


def test_only_a_repository_with_lfs_gets_a_step_for_it(theirs: Any) -> None:
    assert "lfs" not in init_job(theirs)
    (theirs.folder / "docs").mkdir()
    (theirs.folder / "docs/.gitattributes").write_text("*.png filter=lfs diff=lfs merge=lfs -text\n")
    assert "lfs fetch origin" in init_job(theirs, "--force")
    assert theirs.call("init", "--only-ci", "--ci", "gitlab", *RELEASED).code == 0
    assert " git-lfs\n" in (theirs.folder / ".gitlab-ci.yml").read_text()


@pytest.mark.parametrize("parts", [[], ["parts"], ["parts/part-1", "parts/part-2"]], ids=["none", "one", "two"])
def test_a_sharded_job_joins_whichever_parts_exist(theirs: Any, parts: list[str]) -> None:
    yaml = pytest.importorskip("yaml")
    calls = install_scripts(theirs, swarmperf='[ "$1" = gate ] || [ -e "$3" ]')
    for part in parts:
        add(theirs, {f"{part}/swarmperf.db": ""})
    steps = yaml.safe_load((ROOT / "ci/pull_request_parts.yml").read_text())["jobs"]["gate"]["steps"]
    script = next(step["run"] for step in steps if step.get("name") == "gate")
    subprocess.run(["bash", "-eo", "pipefail", "-c", script], cwd=theirs.folder, env=theirs.environment, check=True)
    assert [line.split()[1] for line in calls.read_text().splitlines()] == ["db"] * len(parts) + ["gate"]


def test_init_says_if_git_ignores_its_settings(theirs: Any) -> None:
    add(theirs, {".gitignore": "*\n!.gitignore\n!*.sh\n", "speed.sh": 'echo "load: 12.5 ms"\n'})
    result = theirs.call("init", "--no-ci", "--suite", "sh speed.sh")
    assert result.code == 0 and "git add --force bench.toml" in result.out, result.out + result.err


@pytest.mark.skipif(shutil.which("uv") is not None, reason="needs a machine without uv")
def test_a_lock_file_of_uv_does_not_need_uv(theirs: Any) -> None:
    add(theirs, {"pyproject.toml": '[project]\nname = "shop"\nversion = "1"\n', "uv.lock": "version = 1\n", "src/shop/__init__.py": "",
                 "speed.py": 'import shop\nprint("load: 12.5 ms")\n'})
    result = theirs.call("init", "--no-ci", "--suite", "python3 speed.py")
    assert result.code == 0 and "uv sync" not in result.err and "PYTHONPATH=src" in (theirs.folder / "bench.toml").read_text(), result.out + result.err
