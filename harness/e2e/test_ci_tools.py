"""Runs the GitHub job that `init` writes for projects that use uv, Poetry, pnpm, Yarn, Bun, Gradle and Git LFS, with the real tools and their
registries. The job gets a fresh clone, and none of the packages that were installed when `init` ran."""
import base64
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import threading
from typing import Any

import pytest
from test_ci_jobs import run_steps, runner  # noqa: F401
from test_init import add
from test_init_languages import needs

pytestmark = pytest.mark.weekly


@pytest.fixture
def ci(runner: Any) -> Any:  # noqa: F811
    runner.git("rm", "-q", "bench.toml", "bench.cpp", "work.h")
    runner.environment["GIT_CONFIG_GLOBAL"] = runner.environment["HOME"] + "/.gitconfig"
    runner.environment["HOME"] = os.environ["HOME"]  # The real home has the package managers' settings and caches.
    return runner


def run(project: Any, command: str, folder: pathlib.Path | None = None) -> None:
    done = subprocess.run(command, shell=True, cwd=folder or project.folder, env=project.environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def check_job(project: Any, file: str, prefix: str = "", options: str = "", hidden: str = "", **variables: str) -> None:
    """Runs init, changes the 1000 in `file` to 20000, and expects the job to detect the slowdown. The program named by `hidden` is replaced with one that
    fails, so the job has to install it."""
    yaml = pytest.importorskip("yaml")
    work = project.folder.parent
    run(project, f"{prefix} '{project.tool}' init {' '.join(project.origins['release'])} {options}")
    project.commit("measure")
    project.git("switch", "-q", "-c", "change")
    add(project, {file: (project.folder / file).read_text().replace("1000", "20000")})
    run(project, "GIT_LFS_SKIP_SMUDGE=1 git clone -q . ../checkout")
    if hidden:
        (work / "programs" / hidden).symlink_to(shutil.which("false") or "")
    text = (project.folder / ".github/workflows/performance.yml").read_text()
    for folder in "python", "installer", "node":
        text = text.replace(f"/tmp/{folder}", f"{work}/job-{folder}")
    environment = project.environment | {"RUNNER_TEMP": str(work), "GITHUB_STEP_SUMMARY": str(work / "summary"), "SWARMPERF_CACHE": str(work / "job cache"),
                                         "GITHUB_WORKSPACE": str(work / "checkout"), "GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "a/b",
                                         "GITHUB_BASE_REF": "main"}
    step, code, output = run_steps(yaml.safe_load(text)["jobs"]["gate"], work / "checkout", environment | variables, False)
    assert (step, code) == ("gate", 1), output


WORK_PY = "def work():\n    return sum(range(1000))\n"
TEST_PY = "import six\nfrom work import work\n\n\ndef test_work(benchmark):\n    benchmark(work)\n"
PROJECT = "[project]\nname = 'work'\nversion = '1'\nrequires-python = '>=3.10'\n"
GROUP = "[dependency-groups]\nspeed = ['pytest-benchmark', 'six']\n"
WORK_C = """#include <Python.h>
static PyObject* work(PyObject* self, PyObject* none) { for (volatile int i = 0; i < 1000; ++i) {} Py_RETURN_NONE; }
static PyMethodDef methods[] = {{"work", work, METH_NOARGS}, {0}};
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "work", 0, -1, methods};
PyMODINIT_FUNC PyInit_work(void) { return PyModule_Create(&module); }
"""


@needs("uv")
def test_a_uv_workspace(ci: Any) -> None:
    root = PROJECT.replace("'work'", "'app'") + "dependencies = ['work']\n[tool.uv.workspace]\nmembers = ['work']\n[tool.uv.sources]\nwork.workspace = true\n"
    add(ci, {"pyproject.toml": root + GROUP, "tests/test_work.py": TEST_PY, "work/src/work/__init__.py": WORK_PY, ".gitignore": "__pycache__\n",
             "work/pyproject.toml": PROJECT + "[build-system]\nrequires = ['uv_build']\nbuild-backend = 'uv_build'\n"})
    run(ci, "uv sync --group speed")
    check_job(ci, "work/src/work/__init__.py", prefix="uv run", hidden="uv")


@needs("uv", "cc")
def test_an_extension_under_uv(ci: Any) -> None:
    build = "[build-system]\nrequires = ['setuptools']\n[tool.setuptools]\npackages = []\next-modules = [{name = 'work', sources = ['work.c']}]\n"
    add(ci, {"pyproject.toml": PROJECT + GROUP + build, "tests/test_work.py": TEST_PY, "work.c": WORK_C, ".gitignore": "*.so\n*.egg-info\n__pycache__\n"})
    run(ci, "uv sync --group speed")
    check_job(ci, "work.c", prefix="uv run", hidden="uv")


@needs("poetry")
def test_poetry(ci: Any) -> None:
    group = "[tool.poetry.group.speed]\noptional = true\ndependencies = {pytest-benchmark = '*', six = '*'}\n"
    add(ci, {"pyproject.toml": PROJECT + group, "tests/test_work.py": TEST_PY, "work/__init__.py": WORK_PY, ".gitignore": "__pycache__\n.venv\n"})
    run(ci, "POETRY_VIRTUALENVS_IN_PROJECT=true poetry install --with speed")
    check_job(ci, "work/__init__.py", prefix="poetry run", hidden="poetry")


@needs("poetry")
def test_init_leaves_alone_the_environment_that_poetry_was_told_to_use(ci: Any) -> None:
    add(ci, {"pyproject.toml": PROJECT + "dependencies = ['pytest-benchmark']\n", "tests/test_work.py": TEST_PY, "work/__init__.py": WORK_PY})
    environments = ci.folder.parent / "environments"
    ci.environment["POETRY_VIRTUALENVS_PATH"] = str(environments)
    run(ci, "poetry env use python3 && poetry lock")
    ci.commit("lock")
    result = ci.call("init", "--no-ci")
    assert result.code == 0 and not list(environments.rglob("pytest_benchmark")), result.out + result.err


@pytest.mark.parametrize("manager", [pytest.param(name, marks=needs(name, "npm")) for name in ("pnpm", "bun", "yarn")])
def test_javascript(ci: Any, manager: str) -> None:
    """npm refuses to run the scripts of this package. Yarn 4 keeps its default, Plug'n'Play."""
    package = {"name": "work", "type": "module", "scripts": {"build": "cp source.js built.js"}, "devDependencies": {"tinybench": "^4"},
               "devEngines": {"packageManager": {"name": manager}}}
    add(ci, {"package.json": json.dumps(package), ".gitignore": "node_modules\nbuilt.js\n.yarn\n.pnp.*\n",
             "source.js": "export function work() { for (let i = 0; i < 1000; i++) globalThis.sink ^= i; }\n",
             "bench.js": 'import {Bench} from "tinybench";\nimport {work} from "./built.js";\nawait new Bench().add("work", work).run();\n'})
    run(ci, f"YARN_ENABLE_IMMUTABLE_INSTALLS=false {manager} install")  # In CI, Yarn refuses to write a lock file.
    had_archives = (ci.folder / ".pnp.cjs").exists()
    if manager == "yarn":  # corepack would download Yarn from outside the registry, so the job uses the installed one.
        (ci.folder.parent / "programs/npm").symlink_to(shutil.which("true") or "")
    check_job(ci, "source.js", hidden="" if manager == "yarn" else manager)
    assert (ci.folder / ".pnp.cjs").exists() == had_archives


@needs("gradle", "java")
def test_gradle(ci: Any) -> None:
    benchmark = "package speed;\nimport org.openjdk.jmh.annotations.*;\npublic class Speed { @Benchmark public void work() { core.Work.run(); } }\n"
    add(ci, {"settings.gradle": "include 'core', 'speed'\n", "core/build.gradle": "plugins { id 'java' }\n",
             "core/src/main/java/core/Work.java": "package core;\npublic class Work {\n  static volatile int sink;\n"
             "  public static void run() { for (int i = 0; i < 1000; i++) sink = i; }\n}\n",
             "speed/build.gradle": "plugins { id 'java' }\nrepositories { mavenCentral() }\nsourceSets { jmh }\ndependencies {\n"
             "  jmhImplementation project(':core'), 'org.openjdk.jmh:jmh-core:1.37'\n"
             "  jmhAnnotationProcessor 'org.openjdk.jmh:jmh-generator-annprocess:1.37'\n}\n",
             "speed/src/jmh/java/speed/Speed.java": benchmark})
    check_job(ci, "core/src/main/java/core/Work.java")


@needs("gradle", "java")
def test_gradle_starts_the_java_of_its_toolchain(ci: Any) -> None:
    """The java in PATH only fails, and Gradle finds its own through JAVA_HOME."""
    home = pathlib.Path(shutil.which("java") or "").resolve().parents[1]
    (ci.folder.parent / "programs/java").symlink_to(shutil.which("false") or "")
    ci.environment["JAVA_HOME"] = str(home)
    add(ci, {"settings.gradle": "", "src/main/java/speed/Speed.java": "package speed;\npublic class Speed { @org.openjdk.jmh.annotations.Benchmark "
                                                                      "public void work() {} }\n",
             "build.gradle": "plugins { id 'java' }\nrepositories { mavenCentral() }\ndependencies {\n  implementation 'org.openjdk.jmh:jmh-core:1.37'\n"
                             "  annotationProcessor 'org.openjdk.jmh:jmh-generator-annprocess:1.37'\n}\n",
             "bench.toml": 'schema = 1\n[[suite]]\nname = "jmh"\nkind = "jmh"\nbuilt_by = "gradle classes"\n'})
    listed = ci.call("list")
    assert listed.code == 0 and "speed.Speed.work" in listed.out, listed.err


@needs("gradle", "java")
@pytest.mark.parametrize("script", [
    "plugins { id 'java'; id 'me.champeau.jmh' version '0.7.3' }\n"
    "jmh { iterations = 99; includes = ['work']; benchmarkParameters = [n: objects.listProperty(String).value(['7'])]\n"
    "  environment = [FACTOR: '2']; jvmArgs = ['-Dsleep=COST'] }\n",
    "plugins { id 'java' }\nsourceSets { jmh }\n"
    "dependencies { jmhImplementation 'org.openjdk.jmh:jmh-core:1.37'; jmhAnnotationProcessor 'org.openjdk.jmh:jmh-generator-annprocess:1.37' }\n"
    "tasks.register('jmh', JavaExec) { classpath = sourceSets.jmh.runtimeClasspath; mainClass = 'org.openjdk.jmh.Main'\n"
    "  args 'work', '-i', '99', '-p', 'n=7'; environment 'FACTOR', '2'; systemProperty 'sleep', 'COST' }\n"], ids=["plugin", "task"])
def test_each_version_gets_the_settings_of_gradle_jmh(ci: Any, script: str) -> None:
    benchmark = ("package speed;\nimport org.openjdk.jmh.annotations.*;\n@State(Scope.Thread)\n@Warmup(iterations = 1, time = 1)\npublic class Speed {\n"
                 '  @Param("1") int n;\n  @Benchmark public void other() {}\n  @Benchmark public void work() throws Exception {\n'
                 '    Thread.sleep(Long.getLong("sleep") * Long.parseLong(System.getenv("FACTOR")));\n  }\n}\n')
    script += "repositories { mavenCentral() }\n"
    add(ci, {"settings.gradle": "pluginManagement { repositories { mavenCentral() } }\n", "src/jmh/java/speed/Speed.java": benchmark,
             ".gitignore": "build\n.gradle\n", "build.gradle": script.replace("COST", "2"),
             "bench.toml": f'schema = 1\n[[suite]]\nname = "jmh"\nkind = "jmh"\nbuilt_by = "gradle {"jmhJar" if "champeau" in script else "jmhClasses"}"\n'})
    add(ci, {"build.gradle": script.replace("COST", "20")})
    result = ci.call("gate", "--base", "HEAD~", "--json", timeout=900)
    assert result.code == 1 and result.verdicts() == {"speed.Speed.work/n=7": "slower"}, result.out + result.err


@needs("git-lfs")
def test_a_private_repository_with_lfs(ci: Any) -> None:
    """The LFS server only accepts requests with the job's token, and the benchmark reads a file that's stored there."""
    objects = ci.folder / ".git/lfs/objects"
    token = "basic " + base64.b64encode(b"x-access-token:origin/main").decode()  # run_steps() gives all of GitHub's expressions this value.

    class Server(http.server.BaseHTTPRequestHandler):
        def answer(self, body: bytes) -> None:
            self.send_response(200 if self.headers["Authorization"] == token else 401)
            self.send_header("Content-Type", "application/vnd.git-lfs+json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def do_POST(self) -> None:
            wanted = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["objects"]
            self.answer(json.dumps({"objects": [one | {"actions": {"download": {"href": f"{address}/{one['oid']}"}}} for one in wanted]}).encode())

        def do_GET(self) -> None:
            self.answer(next(objects.rglob(self.path[1:])).read_bytes())

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Server) as server:
        address = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        run(ci, "git lfs install --skip-repo")
        add(ci, {".gitattributes": "*.dat filter=lfs -text\n", ".lfsconfig": f"[lfs]\nurl = {address}/lfs\n", "size.dat": "METRIC used_bytes=1000\n"})
        check_job(ci, "size.dat", options="--suite 'cat size.dat'", GITHUB_SERVER_URL=address, GIT_TERMINAL_PROMPT="0")
        server.shutdown()
