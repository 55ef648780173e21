"""Tests the CI jobs from `init` and ci/. They're validated by actionlint for GitHub and gitlab-ci-local for GitLab, and run step by
step, with and without a release of swarmperf."""
import os
import subprocess

import pytest
from conftest import RELEASED, ROOT, TOOL, WORK_H

ACTIONLINT = "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12"
GITLAB = "gitlab-ci-local@4.62.0"  # for Node 20
TESTS = "tests:\n  script: make test\n"
BUILT = "--sources", "https://example.org/swarmperf.git#0123456789abcdef"
OWN_STAGES = "stages: [build, check]\ntests:\n  stage: check\n  script: make test\n"

pytestmark = pytest.mark.weekly


def installed(program, command, folder, **environment):
    try:
        proc = subprocess.run(command, cwd=folder, env=os.environ | environment, capture_output=True, text=True, timeout=500)
        why = proc.stderr.strip()[-200:] if proc.returncode else ""
    except (OSError, subprocess.TimeoutExpired) as error:
        why = str(error)
    if why:
        pytest.skip(f"{program} cannot be installed: {why}")
    return folder / program


@pytest.fixture(scope="module")
def actionlint(tmp_path_factory):
    folder = tmp_path_factory.mktemp("actionlint")
    return installed("actionlint", ["go", "install", ACTIONLINT], folder, GOBIN=str(folder))


@pytest.fixture(scope="module")
def gitlab(tmp_path_factory):
    """Returns a function that parses a project's .gitlab-ci.yml as GitLab does, and returns the jobs. It fails if GitLab would reject them."""
    yaml = pytest.importorskip("yaml")
    folder = tmp_path_factory.mktemp("gitlab")
    program = installed("node_modules/.bin/gitlab-ci-local", ["npm", "install", "--no-audit", "--no-fund", "--prefix", ".", GITLAB], folder)

    def jobs(project):
        project.commit("the CI's files")
        proc = subprocess.run([program, "--preview"], cwd=project.folder, capture_output=True, text=True, timeout=60)
        assert proc.returncode == 0, proc.stdout + proc.stderr
        return yaml.safe_load(proc.stdout)
    jobs.program = program
    return jobs


def on_gitlab(project, text="", origin=RELEASED):
    project.git("remote", "add", "origin", "https://gitlab.example.org/a/b.git")
    if text:
        (project.folder / ".gitlab-ci.yml").write_text(text)
    result = project.call("init", *origin)
    assert result.code == 0, result.err
    return result.out


@pytest.mark.parametrize("origin", [RELEASED, BUILT], ids=["release", "sources"])
def test_github_workflows_pass_actionlint(theirs, actionlint, origin):
    assert theirs.call("init", *origin).code == 0
    part = theirs.folder / "part"
    part.mkdir()
    (part / "README").write_text("")
    assert theirs.call("init", *origin, folder=part).code == 0
    written = sorted((theirs.folder / ".github/workflows").iterdir())
    ours = [path for folder in ("ci", ".github/workflows") for path in (ROOT / folder).glob("*.yml") if "gitlab" not in path.name]
    assert len(written) == 4 and len(ours) >= 8
    proc = subprocess.run([actionlint, *written, *ours], capture_output=True, text=True)
    assert proc.returncode == 0, proc.stdout + proc.stderr


@pytest.mark.parametrize("origin, more", [(RELEASED, []), (BUILT, ["swarmperf"])], ids=["release", "sources"])
@pytest.mark.parametrize("text, stage", [("", "test"), (TESTS, "test"), (OWN_STAGES, "check")], ids=["none", "tests", "own stages"])
def test_the_gitlab_job_coexists_with_other_jobs(theirs, gitlab, text, stage, origin, more):
    output = on_gitlab(theirs, text, origin)
    jobs = gitlab(theirs)
    for name in "performance", *more:
        assert jobs[name].get("stage", "test") == stage and jobs[name]["image"]
    assert ("tests" in jobs) == ("add to .gitlab-ci.yml" in output) == bool(text)


@pytest.mark.parametrize("way", ["copied before", "copied behind", "included"])
def test_a_sharded_gate_on_gitlab(theirs, gitlab, way):
    """As ci/gitlab_parts.yml promises, the order of the jobs doesn't matter, and only the shard job measures."""
    on_gitlab(theirs)
    main, parts = theirs.folder / ".gitlab-ci.yml", (ROOT / "ci/gitlab_parts.yml").read_text()
    job = main.read_text().replace("\nperformance:\n", "\n.performance:\n")
    (theirs.folder / "parts.yml").write_text(parts)
    main.write_text({"copied before": parts + job, "copied behind": job + parts, "included": job + "include:\n  - local: parts.yml\n"}[way])
    jobs = gitlab(theirs)
    measuring = [name for name, job in jobs.items() if isinstance(job, dict) and "--shard" in str(job.get("script"))]
    assert measuring == ["performance part"] and jobs["performance"]["rules"] == [{"when": "never"}]
    assert jobs["performance part"]["parallel"] == 5 and jobs["performance verdict"]["stage"] == ".post"
    for name in "performance part", "performance verdict":
        assert jobs[name]["image"] and "swarmperf" in str(jobs[name]["before_script"]), "it's installed"


def test_the_history_job_on_gitlab_installs_what_the_gate_does(theirs, gitlab):
    on_gitlab(theirs)
    jobs = gitlab(theirs)
    history = jobs["performance history"]
    assert "pages" not in history and "$SWARMPERF_PAGES" in str(jobs["publish performance history"]["rules"]), "nobody's site is replaced unasked"
    assert history["before_script"] == jobs["performance"]["before_script"]
    assert [(need["job"], need["optional"]) for need in history["needs"]] == [("swarmperf", True)], "otherwise it waits for a deployment's approval"
    assert "swarmperf backfill" in str(history["script"]) and history["artifacts"]["paths"] == ["public/", "swarmperf-results/"]


DOCKER = """#!/bin/sh
# docker run --rm --volume FOLDER:/sources IMAGE sh -c SCRIPT
exec sh -c "$(echo "$8" | sed "s|/sources/|'${4%%:*}'/|g")"
"""
PACKAGE = """#!/bin/sh
[ "$1" = program ] && cd "$(dirname "$0")/.." && mkdir -p build/tool/packages &&
tar --create --xz --file build/tool/packages/swarmperf-1-linux-x86_64.tar.xz swarmperf-1
"""


@pytest.fixture
def runner(project, tmp_path):
    """Simulates a CI machine for the job that `init` writes. The packages that the job would install are already there, and swarmperf's
    sources are replaced by a repository whose build packages the tool under test."""
    sources, programs = tmp_path / "sources", tmp_path / "programs"
    files = {sources / "ci/toolchain": "#!/bin/sh\n", sources / "scripts/package": PACKAGE,
             sources / "swarmperf-1/bin/swarmperf": f'#!/bin/sh\nexec "{TOOL}" "$@"\n',
             programs / "docker": DOCKER, programs / "sudo": "#!/bin/sh\n", programs / "apt-get": "#!/bin/sh\n"}
    for path, text in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
    git = ["git", "-C", sources, "-c", "user.name=t", "-c", "user.email=t@example.org"]
    for command in (["init", "-q"], ["add", "."], ["commit", "-q", "-m", "all"]):
        subprocess.run([*git, *command], check=True)
    commit = subprocess.run([*git, "rev-parse", "HEAD"], check=True, capture_output=True, text=True).stdout.strip()
    subprocess.run([sources / "scripts/package", "program"], check=True)
    archive = next((sources / "build/tool/packages").iterdir())
    project.origins = {"release": ["--releases", f"file://{archive}"], "sources": ["--sources", f"https://example.org/swarmperf.git#{commit}"]}
    project.environment |= {"HOME": str(tmp_path / "home"), "PATH": f"{programs}:{os.environ['PATH']}", "GIT_CONFIG_COUNT": "1",
                            "GIT_CONFIG_KEY_0": f"url.file://{sources}.insteadOf", "GIT_CONFIG_VALUE_0": "https://example.org/swarmperf.git"}
    (tmp_path / "home").mkdir()
    return project


def commit_slowdown(project):
    """Commits a slowdown on a new branch, and returns the base commit."""
    base = project.commit("measure")
    project.git("update-ref", "refs/remotes/origin/main", base)
    project.git("switch", "-q", "-c", "change")
    project.write(work_dot_h=WORK_H.replace("i < n; ++i) h = mix(h + i)", "i < 2 * n; ++i) h = mix(h + i)"))
    project.commit("slow")
    return base


def run_steps(job, folder, environment, cached):
    """Runs a job's steps as GitHub does. Returns the step that failed, its exit code, and its output."""
    conditions = {"steps.built.outputs.cache-hit != 'true'": not cached}
    path, variables = folder.parent / "path", folder.parent / "variables"
    for file in path, variables:
        file.write_text("")
    for step in job["steps"]:
        if "run" not in step or not conditions.get(step.get("if"), True):
            continue
        own = {name: "origin/main" if value.startswith("${{") else value for name, value in step.get("env", {}).items()}
        added = dict(line.split("=", 1) for line in variables.read_text().splitlines())
        files = {"PATH": ":".join([*reversed(path.read_text().splitlines()), environment["PATH"]]), "GITHUB_PATH": str(path),
                 "GITHUB_ENV": str(variables), "GITHUB_OUTPUT": os.devnull}
        proc = subprocess.run(["bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step["run"]], cwd=folder, capture_output=True, text=True,
                              env=environment | added | own | files)
        if proc.returncode != 0:
            return step["name"], proc.returncode, proc.stdout + proc.stderr
    return "", 0, ""


@pytest.mark.parametrize("origin", ["release", "sources"])
def test_the_github_steps_give_a_verdict(runner, tmp_path, origin):
    yaml = pytest.importorskip("yaml")
    result = runner.call("init", "--only-ci", *runner.origins[origin])
    assert result.code == 0, result.err
    job = yaml.safe_load((runner.folder / ".github/workflows/performance.yml").read_text())["jobs"]["gate"]
    commit_slowdown(runner)
    for cached in (False, True) if origin == "sources" else (False,):
        temporary = tmp_path / f"temporary {cached}"
        temporary.mkdir()
        environment = runner.environment | {"RUNNER_TEMP": str(temporary), "GITHUB_STEP_SUMMARY": str(tmp_path / "summary"),
                                            "GITHUB_WORKSPACE": str(runner.folder), "GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "a/b",
                                            "GITHUB_BASE_REF": "main"}
        assert run_steps(job, runner.folder, environment, cached)[:2] == ("gate", 1)
        assert "first" in (runner.folder / "performance/comment.md").read_text()


@pytest.mark.skipif(not os.path.isdir("/usr/lib/ccache"), reason="not installed: ccache")
def test_a_pull_request_compiles_only_what_it_changed_since_the_history_job(runner, tmp_path):
    yaml = pytest.importorskip("yaml")
    runner.git("rm", "-qr", ".")
    parts = {f"{name}.cpp": f"int {name}(int n) {{ volatile int sum = 0; while (n--) sum = sum + n; return sum; }}\n" for name in ("one", "two", "three")}
    main = "#include <benchmark/benchmark.h>\nint one(int), two(int), three(int);\n" \
           "void all(benchmark::State& s) { for (auto _ : s) one(999), two(9), three(9); }\nBENCHMARK(all);\nBENCHMARK_MAIN();\n"
    cmake = (f"cmake_minimum_required(VERSION 3.20)\nproject(a CXX)\nfind_package(benchmark)\nadd_executable(speed speed.cpp {' '.join(parts)})\n"
             "target_link_libraries(speed benchmark::benchmark)\n")
    runner.write(**parts, **{"speed.cpp": main, "CMakeLists.txt": cmake})
    runner.commit("Begin")
    result = runner.call("init", *runner.origins["release"])
    assert result.code == 0, result.err
    runner.git("update-ref", "refs/remotes/origin/main", runner.commit("Measure"))
    cache, saved, log = tmp_path / "home/.cache/swarmperf", tmp_path / "saved", tmp_path / "compiled"
    environment = {name: value for name, value in runner.environment.items() if not name.startswith(("CCACHE_", "SWARMPERF_CACHE", "XDG_"))} | {
        "RUNNER_TEMP": str(tmp_path), "GITHUB_STEP_SUMMARY": os.devnull, "GITHUB_WORKSPACE": str(runner.folder), "CCACHE_STATSLOG": str(log),
        "GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "a/b", "SWARMPERF_DB": str(tmp_path / "job.db")}

    def run_job(file, name, **variables):
        """Returns the step that failed, the project's files that were really compiled, and whether the job saves the cache."""
        job = yaml.safe_load((runner.folder / ".github/workflows" / file).read_text())["jobs"][name]
        uses = [step["uses"].partition("@")[0] for step in job["steps"] if step.get("with", {}).get("path") == "~/.cache/swarmperf"]
        subprocess.run(["rm", "-rf", cache, log, tmp_path / "job.db"], check=True)
        cache.parent.mkdir(exist_ok=True)
        if saved.exists() and "actions/cache/restore" in uses:
            subprocess.run(["cp", "-a", saved, cache], check=True)
        step, _, output = run_steps(job, runner.folder, environment | variables, False)
        print(output)
        compiled = {os.path.basename(entry.split()[0]) for entry in log.read_text().split("# ")[1:] if "cache_miss" in entry.split()}
        return step, compiled & {"speed.cpp", *parts}, "actions/cache/save" in uses

    assert run_job("performance_history.yml", "history") == ("", {"speed.cpp", *parts}, True)
    cache.rename(saved)
    for file, factor, failing in ("one.cpp", "3 * n", "gate"), ("two.cpp", "n + 0 * sum", ""):
        runner.git("switch", "-q", "-c", file, "origin/main")
        runner.write(**{file: parts[file].replace("while (n--)", f"for (n = {factor}; n--;)")})
        runner.commit("Change")
        assert run_job("performance.yml", "gate", GITHUB_BASE_REF="main") == (failing, {file}, False)


@pytest.mark.parametrize("origin", ["release", "sources"])
def test_the_gitlab_jobs_give_a_verdict(runner, gitlab, origin):
    runner.git("remote", "add", "origin", "https://gitlab.example.org/a/b.git")
    result = runner.call("init", "--only-ci", *runner.origins[origin])
    assert result.code == 0, result.err
    base = commit_slowdown(runner)
    variables = {"CI_PIPELINE_SOURCE": "merge_request_event", "CI_MERGE_REQUEST_DIFF_BASE_SHA": base, **runner.environment}
    proc = subprocess.run([gitlab.program, "--force-shell-executor", *(f"--variable={name}={value}" for name, value in variables.items())],
                          cwd=runner.folder, env=runner.environment, capture_output=True, text=True)
    assert proc.returncode == 1 and "first" in proc.stdout and "1 slower" in proc.stdout, proc.stdout + proc.stderr
