"""Tests that an installation is self-contained: it works after a move, in a folder with spaces, and with the sources hidden. Also tests
that other projects can use the libraries in every way that CMake offers."""
import fcntl
import os
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent
PACKED = ROOT / "build/package/packages"  # written by scripts/package in a scheduled job; other runs package this build
BUILD = ROOT / "build/release" if (ROOT / "build/release/swarmperf").exists() else ROOT / "build/package"
KINDS = ["build", "archive", *(["deb"] if list(PACKED.glob("*.deb")) else [])]
# Consumer projects are always built in the same folders, because the compiler cache depends on paths.
CONSUMERS = ROOT / "build/consumers"
CCACHE_ENVIRONMENT = {"CMAKE_CXX_COMPILER_LAUNCHER": "ccache", "CCACHE_BASEDIR": str(ROOT), "CCACHE_NOHASHDIR": "1"} if shutil.which("ccache") else {}

pytestmark = pytest.mark.extended


def run(*command, **options):
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, **options)


def install_components(folder: Path, *components: str):
    for component in components:
        result = run("cmake", "--install", BUILD, "--prefix", folder, "--component", component)
        assert result.returncode == 0, result.stderr


def find_archive(factory: pytest.TempPathFactory) -> Path:
    """Returns the archive from scripts/package, or creates one from this build. That's slow, so the processes of one run share it."""
    if archives := sorted(PACKED.glob("swarmperf-*.tar.xz")):
        return archives[-1]
    own = factory.getbasetemp()
    folder = (own.parent if own.name.startswith("popen-") else own) / "archive"
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not any(folder.glob("swarmperf-*.tar.xz")):
            result = run("cpack", "--config", BUILD / "CPackConfig.cmake", "-G", "TXZ", "-B", folder)
            assert result.returncode == 0, result.stdout + result.stderr
    return next(folder.glob("swarmperf-*.tar.xz"))


@pytest.fixture(scope="module", params=KINDS)
def installed(request, tmp_path_factory):
    """Returns the folder of an installation from the build, from the archive, or from the Debian packages if they exist."""
    first = tmp_path_factory.mktemp("first")
    if request.param == "build":
        install_components(first, "tool")
    elif request.param == "archive":
        with tarfile.open(find_archive(tmp_path_factory)) as archive:
            archive.extractall(first)
        (first,) = first.iterdir()
    else:
        for package in PACKED.glob("swarmperf*.deb"):
            assert run("dpkg-deb", "--extract", package, first).returncode == 0
        first = first / "usr"
    return first.rename(tmp_path_factory.mktemp("moved") / "with  blanks")


@pytest.fixture(scope="module")
def python_with_matplotlib(tmp_path_factory):
    """Returns the Python that runs the tests. scripts/setup puts it among the sources, which `call` hides, so then it's a copy."""
    if not Path(sys.prefix).is_relative_to(ROOT):
        return sys.executable
    return shutil.copytree(sys.prefix, tmp_path_factory.mktemp("python") / "venv", symlinks=True) / "bin/python3"


@pytest.fixture(scope="module")
def call(installed, tmp_path_factory):
    """Runs the installed program with the sources hidden, if this machine allows hiding them."""
    hide = ["unshare", "--mount", "--map-root-user", "sh", "-c", 'mount -t tmpfs none "$0" && exec "$@"', str(ROOT)]
    can_hide = run(*hide, "true").returncode == 0
    folder = tmp_path_factory.mktemp("elsewhere")
    (folder / "bench.toml").write_text("schema = 1\n[[suite]]\nname = \"own\"\ncommand = \"own\"\n")  # read by toml++, which is linked in
    environment = {name: value for name, value in os.environ.items() if not name.startswith("SWARMPERF_")}
    environment |= {"PATH": f"{installed}/bin:/usr/bin:/bin", "HOME": str(folder), "MANPATH": ""}

    def call(*command):
        return run(*(hide if can_hide else []), *command, cwd=folder, env=environment)
    return call


def test_version_and_manual(call, installed):
    assert call("swarmperf", "--version").stdout.startswith("swarmperf ")
    page = call("man", "--path", "swarmperf") if shutil.which("man") else None
    pages = installed / "share/man/man1"
    assert (pages / "swarmperf.1").exists() and (pages / "swarmperf-ab.1").exists()
    assert page is None or page.returncode != 0 or str(installed) in page.stdout
    for completion in "bash-completion/completions/swarmperf", "zsh/vendor-completions/_swarmperf", "fish/vendor_completions.d/swarmperf.fish":
        assert "swarmperf" in (installed / "share" / completion).read_text()


def test_the_program_starts_through_a_link(installed, tmp_path):
    (tmp_path / "a link").symlink_to(installed / "bin/swarmperf")
    assert run(tmp_path / "a link", "--version").stdout.startswith("swarmperf ")


def test_an_unsupported_architecture_is_reported(installed, tmp_path):
    (tmp_path / "uname").write_text("#!/bin/sh\necho Linux riscv64\n")
    (tmp_path / "uname").chmod(0o755)
    result = run(installed / "bin/swarmperf", "--version", env={"PATH": f"{tmp_path}:/usr/bin:/bin"})
    assert result.returncode == 126 and result.stdout == "" and result.stderr.count("\n") == 1
    assert "this machine is Linux riscv64" in result.stderr and "scripts/build tool" in result.stderr


def test_two_executables_are_compared(call, installed, python_with_matplotlib, tmp_path):
    """The self-checks are ordinary suites. This test compares one of them with itself, because no test may depend on timing."""
    suite = tmp_path / "my suite"
    shutil.copy(installed / "libexec/swarmperf/swarmperf-control", suite)
    result = call("swarmperf", "ab", str(suite), str(suite), "--filter", "control/compute", "--budget", "20s", "--json")
    assert '"control/compute"' in result.stdout, result.stderr
    assert "C503" not in result.stdout, "the self-checks are found"
    for options in [], ["--figures", "figures"]:
        report = call("env", f"SWARMPERF_PYTHON={python_with_matplotlib}", "swarmperf", "report", *options)
        assert report.returncode == 0, report.stderr


def test_postgresql_support_is_built_in(call):
    """There is no server, so the error comes from the PostgreSQL library itself."""
    result = call("swarmperf", "log", "--db", "postgresql://me@/results?host=/nowhere")
    assert "/nowhere" in result.stderr and "without PostgreSQL" not in result.stderr


def link_command(build: Path) -> list[str]:
    last = run("ninja", "-C", build, "-t", "commands", "swarmperf").stdout.splitlines()[-1]
    return shlex.split(last.split(" && ")[1])


@pytest.mark.skipif(not Path("/etc/debian_version").exists(), reason="not installed: Debian's static libraries")
def test_the_program_of_a_release_links_statically(tmp_path):
    """Compiling a release takes many minutes, so this links the objects of the usual build with a release's options and libraries."""
    if (Path(link_command(BUILD)[0]).parents[1] / "conda-meta").exists():
        pytest.skip("not installed: a compiler that uses Debian's static libraries, as that of ci/toolchain does")
    built = run(ROOT / "scripts/build", "package", "only_shared", "no_kerberos")
    assert built.returncode == 0, built.stdout[-3000:] + built.stderr
    usual, static = link_command(BUILD), link_command(ROOT / "build/package")
    if any(word.endswith("libpq.so") for word in usual) and not any(word.endswith("libpq.a") for word in static):
        pytest.skip("not installed: PostgreSQL's static libraries")
    objects = [BUILD / word for word in usual if word.endswith(".o")]
    rest = [BUILD / word if word in usual and word.startswith("harness/") else word for word in static[1:] if not word.endswith(".o")]
    linked = run(static[0], *objects, *rest, "-o", tmp_path / "swarmperf", cwd=ROOT / "build/package")
    assert linked.returncode == 0, linked.stderr
    assert "INTERP" not in run("readelf", "--program-headers", tmp_path / "swarmperf").stdout
    assert run(tmp_path / "swarmperf", "--version").stdout.startswith("swarmperf ")


def test_the_archive_contains_no_build_paths(installed):
    """Looks for our own subfolders, because a clone at /src, as in many containers, would also match paths in third-party libraries."""
    build_paths = [f"{ROOT}/{folder}/".encode() for folder in ("build", "harness", "kernels", "workloads")]
    for program in (installed / "libexec/swarmperf").iterdir():
        if program.is_file():
            text = program.read_bytes()
            assert not [path for path in build_paths if path in text], program


@pytest.fixture(scope="module")
def package():
    """Installs the libraries of the current build as a CMake package."""
    folder = CONSUMERS / "lib raries"
    shutil.rmtree(folder, ignore_errors=True)
    install_components(folder, "dev")
    return folder


def configure(way: str, components: str, **settings) -> Path:
    """Configures the consumer project, and returns its build folder."""
    folder = CONSUMERS / f"{way} {components}".replace(";", " ")
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(ROOT / "packaging/fixture/consumer", folder / "source")
    defined = [f"-D{name}={value}" for name, value in settings.items()]
    result = run("cmake", "-G", "Ninja", "-S", folder / "source", "-B", folder / "build", f"-DWAY={way}", f"-DCOMPONENTS={components}", *defined,
                 env=os.environ | CCACHE_ENVIRONMENT)
    assert result.returncode == 0, result.stderr
    return folder / "build"


def build_consumer(way: str, components: str, **settings) -> Path:
    """Builds the consumer project, and returns the folder with its programs."""
    build = configure(way, components, CMAKE_CXX_FLAGS_RELEASE="-DNDEBUG", **settings)  # Optimising would take most of the time.
    result = run("cmake", "--build", build, "--parallel", "2", env=os.environ | CCACHE_ENVIRONMENT)
    assert result.returncode == 0, result.stdout
    return build


def test_find_package(package, tmp_path):
    examples = sorted((ROOT / "docs/examples").glob("*.cpp"))
    build = build_consumer("package", "bench;harness;runtime", CMAKE_PREFIX_PATH=package, EXAMPLES=";".join(map(str, examples)))
    assert run(build / "use_bench", "--benchmark_list_tests").stdout == "consumer/sum\n"
    assert run(build / "use_harness", tmp_path / "store.db").stdout == "a store and an engine\n"
    assert run(build / "use_runtime").stdout == "32\n"
    assert run(build / "echo_agent", timeout=60).stdout == "hello\n"
    assert run(build / "waiting_agents", timeout=60).stdout.startswith("60 answers.")
    assert run(build / "group", timeout=60).stdout == "value 0 is blue\n"
    assert run(build / "bank", tmp_path / "journal", timeout=60).stdout == "done\nrepeated\n70 and 30\n"
    assert run(build / "compare", "./old", "./new", cwd=tmp_path, timeout=60).returncode not in (0, 1), "there are no such programs"


# Building as a subdirectory recompiles all the agents' sources, which takes minutes. The next test checks that build's commands without running
# them.
@pytest.mark.parametrize("way", ["package", pytest.param("subdirectory", marks=pytest.mark.weekly)])
def test_agents_alone(package, way):
    """The agents component needs neither the kernels, nor Google Benchmark, nor the libraries of other parts."""
    settings = {"package": {"CMAKE_PREFIX_PATH": package}, "subdirectory": {"SOURCE": ROOT, "SWARMPERF_PARTS": "agents"}}
    build = build_consumer(way, "agents", **settings[way])
    assert run(build / "use_agents", timeout=60).stdout == "hello\n"
    assert not list(build.rglob("*kernels*.a"))


def test_agents_alone_as_a_subdirectory_link_only_their_own_libraries():
    build = configure("subdirectory", "agents", SOURCE=ROOT, SWARMPERF_PARTS="agents")
    commands = run("ninja", "-C", build, "-t", "commands").stdout
    assert set(re.findall(r"libswarmperf_(\w+)\.a", commands)) == {"agents_base", "agents_alone", "agents_remote", "agents_llm"}
    assert "libbenchmark" not in commands
    result = run("ninja", "-C", build, "CMakeFiles/use_agents.dir/agents.cpp.o", env=os.environ | CCACHE_ENVIRONMENT)
    assert result.returncode == 0, result.stdout


def test_training_alone(package):
    build = build_consumer("package", "training", CMAKE_PREFIX_PATH=package)
    assert run(build / "use_training", timeout=60).stdout == "the loss fell\n"


def test_training_as_a_subdirectory_compiles_no_consensus_payments_or_benchmarks():
    build = configure("subdirectory", "training", SOURCE=ROOT, SWARMPERF_PARTS="training")
    commands = run("ninja", "-C", build, "-t", "commands").stdout
    assert set(re.findall(r"libswarmperf_(\w+)\.a", commands)) == {"agents_base", "kernels", "training"}
    assert set(re.findall(r" -c .*/workloads/(.*)/\w+\.cpp", commands)) == {"runtime/scheduler", "runtime/training"}
    assert not re.search(r"-l(lz4|sodium|sqlite3|xxhash)|libbenchmark|httplib", commands)


def test_a_project_may_have_targets_of_the_same_names(tmp_path):
    """fixture/consumer has its own `agents`, `bench`, `kernels`, `runtime` and `workloads`."""
    result = run("cmake", "-G", "Ninja", "-S", ROOT / "packaging/fixture/consumer", "-B", tmp_path, "-DWAY=subdirectory",
                 f"-DSOURCE={ROOT}", "-DSWARMPERF_PARTS=agents;bench;runtime")
    assert result.returncode == 0, result.stderr


@pytest.mark.weekly  # It recompiles the library. The tests of a subdirectory check the same build without running it.
def test_fetch_content():
    """FetchContent clones the project, and includes the clone with add_subdirectory()."""
    commit = run("git", "rev-parse", "HEAD", cwd=ROOT).stdout.strip()
    build = build_consumer("fetch", "bench", SOURCE=f"file://{ROOT}", TAG=commit)
    assert run(build / "use_bench", "--benchmark_list_tests").stdout == "consumer/sum\n"
