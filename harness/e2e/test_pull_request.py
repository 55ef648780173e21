"""What a gate leaves for a pull request: files that are there whatever the exit code, and workflows that let no code of a
pull request near a token that may write."""

import fnmatch
import json
import os
import shutil
import subprocess
import xml.etree.ElementTree

import pytest
from conftest import ROOT, TOOL, WORK_H
import scripted
from scripted import commit

MARKER = "<!-- swarmperf:gate -->\n"
BASE = {"agents/spawn": 1000, "core/dot": 500}
SLOWER = {"agents/spawn": 1102, "core/dot": 500}  # shown as +10.1 to +10.3 %, whatever the scripted noise draws


class Files:
    def __init__(self, folder):
        self.markdown, self.annotations, self.summary = folder / "comment.md", folder / "annotations.txt", folder / "summary.md"
        self.arguments = ["--markdown", self.markdown, "--annotations", self.annotations, "--summary", self.summary]


@pytest.fixture
def files(tmp_path):
    return Files(tmp_path)


def test_a_regression_is_told_in_all_three(project, files):
    base = commit(project, BASE)
    commit(project, SLOWER, '[gate]\ntolerance = "9%"\n')
    files.summary.write_text("of an earlier step\n")
    files.annotations.write_text("::error::of an earlier gate\n")
    result = project.call("gate", "--base", base, "--json", *files.arguments)
    assert result.code == 1, result.err
    comment = files.markdown.read_text()
    assert comment.startswith(MARKER + "### Gate failed: agents/spawn is 10 % slower\n\n1 slower, 1 same. Measured side by side, then confirmed with ")
    assert "| <code>agents/spawn</code> | **+10." in comment and "swarmperf profile agents/spawn " in comment
    assert "bisect" not in comment, "there's only one commit"
    assert comment.index("agents/spawn") < comment.index("<details>") < comment.index("core/dot")
    assert f"swarmperf gate --base {base}" in comment and "P402" in comment
    assert files.summary.read_text() == "of an earlier step\n" + comment
    assert "::error file=src/agents/spawn.cpp,line=1,title=slower%3A agents/spawn (native)::+10" in files.annotations.read_text()
    assert "::warning file=bench.toml,title=P402" in files.annotations.read_text()
    assert "earlier gate" not in files.annotations.read_text()
    assert result.json["exit"] == 1, "stdout stays data"


@pytest.mark.parametrize(
    "head, code, part",
    [({"core/dot": 500}, 4, "missing"), (BASE | {"core/dot": "none"}, 5, "failed")],
    ids=["incomparable", "failed"],
)
def test_files_are_there_for_other_exit_codes(project, files, head, code, part):
    base = commit(project, BASE)
    commit(project, head)
    result = project.call("gate", "--base", base, *files.arguments)
    assert result.code == code, result.out + result.err
    assert part in files.markdown.read_text() and "::error " in files.annotations.read_text()
    assert part in files.summary.read_text()


def test_an_error_before_any_measurement_is_a_page_too(project, files):
    base = commit(project, BASE)
    (project.folder / "bench.toml").write_text((project.folder / "bench.toml").read_text().replace('"true"', '"echo \'error: <no>\' >&2; false"'))
    project.commit("does not build")
    junit, sarif = files.markdown.with_name("j.xml"), files.markdown.with_name("s.sarif")
    result = project.call("gate", "--base", base, *files.arguments, "--junit", junit, "--sarif", sarif)
    assert result.code == 6
    case = xml.etree.ElementTree.parse(junit).find("testsuite/testcase")
    assert case.get("name") == "gate" and "error: <no>" in case.find("error").text
    assert "error: <no>" in json.loads(sarif.read_text())["runs"][0]["results"][0]["message"]["text"]
    assert files.markdown.read_text().startswith(MARKER + "### No verdict: a version did not build (exit 6)\n") and "&#60;no&#62;" in files.markdown.read_text()
    assert files.annotations.read_text().startswith("::error title=No verdict%3A a version did not build (exit 6)::")
    assert "exit 6" in files.summary.read_text()


def test_what_decides_beyond_the_benchmarks_against_base_is_a_result_too(project, tmp_path):
    """What became slower since a release, and a control that cannot see its own planted slowdown."""
    commit(project, BASE)
    project.git("tag", "v1.0")
    base = commit(project, SLOWER)
    commit(project, SLOWER | {"core/dot": 501})
    junit, sarif = tmp_path / "j.xml", tmp_path / "s.sarif"

    def failing(*arguments):
        result = project.call("gate", "--json", "-q", "--junit", junit, "--sarif", sarif, *arguments)
        cases = xml.etree.ElementTree.parse(junit).iter("testcase")
        bad = {f"{case.get('name')} {case.get('classname')}": case[0].text for case in cases if case[0].tag in ("failure", "error")}
        assert len(json.loads(sarif.read_text())["runs"][0]["results"]) == len(bad)
        return result.json["exits"], bad

    exits, bad = failing("--base", base, "--release", "v1.0")
    assert exits == [1] and set(bad) == {"agents/spawn native since v1.0"}
    blind = tmp_path / "blind"
    shutil.copytree(project.tool.parent, blind)
    control = blind / "swarmperf-control"
    control.unlink()
    control.write_text(scripted.SUITE.replace("planted=${argument#*=}", "planted=0"))
    control.chmod(0o755)
    project.tool = blind / "swarmperf"
    exits, bad = failing("--base", "v1.0")
    assert exits == [3], "no verdict can be believed, whatever was slower"
    assert set(bad) == {"agents/spawn native", "gate swarmperf"} and "C502" in bad["gate swarmperf"]


def test_only_refs_can_be_measured_again(project, files):
    base = commit(project, BASE)
    commit(project, SLOWER)
    here = ["--base-suite", "sh ./suite.sh", "--head-suite", "sh ./suite.sh"]
    for sides, can_be in ((["--base", base], True), (here, False)):
        project.call("gate", *sides, "--filter", "core/dot", *files.arguments)
        assert ("To measure the same again" in files.markdown.read_text()) == can_be


@pytest.mark.parametrize("option", ["--markdown", "--annotations", "--summary"])
def test_a_file_that_cannot_be_written_is_said_before_anything_is_measured(project, tmp_path, option):
    result = project.call("gate", "--base", "HEAD", option, tmp_path / "no such folder" / "file")
    assert result.code == 2 and "cannot write" in result.err and option in result.err
    assert "Measuring" not in result.err


def test_the_plain_shell_version(project, tmp_path):
    base = commit(project, BASE)
    commit(project, SLOWER)
    environment = dict(project.environment, PATH=f"{TOOL.parent}:{os.environ['PATH']}", CI_MERGE_REQUEST_TARGET_BRANCH_NAME="")

    def gate(*arguments, **more):
        return subprocess.run([ROOT / "ci/gate.sh", *arguments], cwd=project.folder, env=environment | more, capture_output=True, text=True)

    done = gate(base, str(tmp_path / "out put"))
    assert done.returncode == 1, done.stderr
    assert done.stdout.startswith(MARKER) and "agents/spawn" in done.stdout
    assert (tmp_path / "out put/result.json").read_text().startswith("{")
    assert gate().returncode == 2, "no base is named"
    absent = gate(CI_MERGE_REQUEST_TARGET_BRANCH_NAME="main")
    assert absent.returncode == 2 and "'origin/main' isn't a commit here" in absent.stderr
    assert gate("--upload-pack=x").returncode == 2


def workflow(name):
    yaml = pytest.importorskip("yaml", reason="python3-yaml is not installed")
    parsed = yaml.safe_load((ROOT / "ci" / name).read_text())
    parsed["on"] = parsed.pop(True)  # YAML 1.1 reads the key "on" as a truth value
    return parsed


def steps(parsed):
    return [step for job in parsed["jobs"].values() for step in job["steps"]]


@pytest.mark.parametrize("ends, code", [("exit 3", 3), ("kill -KILL $$", 137), (None, 127)], ids=["no verdict", "killed", "absent"])
def test_a_gate_without_files_is_no_regression_and_shows_none_of_another(project, tmp_path, ends, code):
    programs, left = tmp_path / "programs", project.folder / "performance"
    left.mkdir()
    programs.mkdir()
    for name in "comment.md", "result.json":
        (left / name).write_text("of a gate before")
    if ends:
        (programs / "swarmperf").write_text(f"#!/bin/sh\n{ends}\n")
        (programs / "swarmperf").chmod(0o755)
    done = subprocess.run([ROOT / "ci/gate.sh", "HEAD"], cwd=project.folder, env={"PATH": f"{programs}:/usr/bin:/bin"}, capture_output=True, text=True)
    assert done.returncode == code, done.stderr
    assert "of a gate before" not in done.stdout + "".join(file.read_text() for file in left.iterdir())


def test_a_gate_that_cannot_begin_shows_none_of_another(project):
    folder = project.folder / "performance"
    folder.mkdir()
    for name in "comment.md", "result.json", "annotations.txt", "junit.xml", "result.sarif", "report.html":
        (folder / name).write_text("of a gate before")
    result = project.call("gate", "--ci", "performance", "--base", "origin/none")
    assert result.code == 2 and result.out.startswith("NO VERDICT  "), result.out
    assert "of a gate before" not in "".join(file.read_text() for file in folder.iterdir())
    assert "origin has no such branch" in (folder / "comment.md").read_text() and json.loads((folder / "result.json").read_text())["exit"] == 2


def merge_as_github(project, tmp_path):
    """Moves main's lines, and checks out a merge of the current branch. Returns the commit where the branch started, and its head."""
    fork, head = project.git("rev-parse", "main"), project.git("rev-parse", "HEAD")
    project.git("switch", "-q", "main")
    project.write(work_dot_h="// A licence\n" * 20 + (project.folder / "work.h").read_text())
    project.git("update-ref", "refs/remotes/origin/main", project.commit("Add a header"))
    project.git("checkout", "-q", "--detach")
    project.git("merge", "-q", "--no-ff", "-m", "Merge", head)
    project.environment |= {"GITHUB_EVENT_NAME": "pull_request", "GITHUB_BASE_REF": "main", "GITHUB_SHA": project.git("rev-parse", "HEAD"), "CI": "true",
                            "GITHUB_STEP_SUMMARY": str(tmp_path / "summary"), "GITHUB_SERVER_URL": "http://example.org", "GITHUB_REPOSITORY": "a/b"}
    return fork, head


@pytest.mark.parametrize("code, line", [(1, "for (volatile int i = 0; i < 20000; i = i + 1) {}"), (5, "*(volatile int*)nullptr = n;")], ids=["slower", "crash"])
def test_the_author_sees_the_pull_request_and_not_the_merge(project, tmp_path, code, line):
    project.git("switch", "-qc", "change")
    project.write(work_dot_h=WORK_H.replace("first(int n) { ", f"first(int n) {{\n  {line}\n  "))
    project.commit("Count more")
    fork, head = merge_as_github(project, tmp_path)
    result = project.call("gate", "--ci", "performance", "--filter", "first", "--tolerance", "50%", "--cores", "1")
    assert result.code == code and "work.h:4" in result.out and "work.h:24" not in result.out, result.out + result.err
    assert "::error file=work.h,line=4," in result.err and (code == 5 or "swarmperf accept first --limit" in result.out)
    comment = (project.folder / "performance/comment.md").read_text()
    assert "work.h&#58;4" in comment and f"\nCommit {head[:10]}" in comment.split("<details>")[0]
    assert f"swarmperf gate --base {fork} --head {head} " in comment and project.environment["GITHUB_SHA"][:10] not in comment
    assert (tmp_path / "summary").read_text() == comment and (project.folder / "performance/report.html").exists()


@pytest.mark.parametrize("depth", [[], ["--depth=1"]], ids=["whole", "shallow"])
def test_a_plain_branch_name_is_found_in_a_checkout_without_branches(project, tmp_path, depth):
    commit(project, BASE)
    project.git("switch", "-qc", "change")
    commit(project, SLOWER)
    project.git("clone", "-q", *depth, project.folder.as_uri(), str(tmp_path / "job"))
    project.git("-C", str(tmp_path / "job"), "switch", "-q", "--detach")
    assert project.call("gate", "--no-cause", "--ci", "performance", "--base", "main", folder=tmp_path / "job").code == 1


@pytest.mark.parametrize("is_gitea", [False, True])
def test_a_merge_that_the_author_pushed_is_the_pull_requests_head(project, is_gitea):
    base = commit(project, BASE)
    project.git("switch", "-qc", "side")
    commit(project, SLOWER)
    project.git("switch", "-qc", "change", base)
    project.git("merge", "-q", "--no-ff", "side")
    project.environment |= {"GITHUB_EVENT_NAME": "pull_request", "GITHUB_SHA": "0" * 40}
    if is_gitea:
        project.environment |= {"GITHUB_REF": "refs/pull/1/head", "GITHUB_SHA": project.git("rev-parse", "HEAD")}
    assert project.call("gate", "--ci", "performance", "--base", base).code == 1
    assert f"\nCommit {project.git('rev-parse', 'HEAD')[:10]}." in (project.folder / "performance/comment.md").read_text()


def test_a_merge_queue_in_a_checkout_of_another_user(project, tmp_path):
    base = commit(project, BASE)
    commit(project, SLOWER)
    (tmp_path / "event").write_text(json.dumps({"merge_group": {"base_sha": base}}))
    project.environment |= {"GITHUB_EVENT_NAME": "merge_group", "GITHUB_EVENT_PATH": str(tmp_path / "event"), "HOME": str(tmp_path),
                            "GIT_CONFIG_GLOBAL": str(tmp_path / "gitconfig"), "GIT_TEST_ASSUME_DIFFERENT_OWNER": "1"}
    (tmp_path / "gitconfig").write_text(f"[safe]\ndirectory = {tmp_path}/elsewhere\n")
    result = project.call("gate", "--ci", "performance", "--json")
    assert result.json["base"]["commit"] == base and str(project.folder) in (tmp_path / "gitconfig").read_text(), result.out + result.err


def test_the_job_fetches_a_submodule_that_only_the_base_has(project, tmp_path):
    library = tmp_path / "library"
    project.git("clone", "-q", ".", library)
    project.git("-c", "protocol.file.allow=always", "submodule", "add", "-q", library, "library")
    base = commit(project, BASE)
    project.git("rm", "-q", "library")
    commit(project, SLOWER)
    clone = tmp_path / "clone"
    project.git("clone", "-q", ".", clone)
    project.environment["GIT_ALLOW_PROTOCOL"] = "file"
    assert "was not fetched" in "".join(vars(project.call("gate", "--base", base, folder=clone))[key] for key in ("out", "err"))
    result = project.call("gate", "--ci", "performance", "--base", base, folder=clone)
    assert result.code == 1 and "was not fetched" not in result.out + result.err, result.out + result.err


def test_a_report_links_its_commits_to_the_origin_without_its_credentials(project, tmp_path):
    base = commit(project, BASE)
    assert project.call("gate", "--base", base).code == 0
    project.git("remote", "add", "origin", "https://ann:opensesame@example.org/a/b.git")
    project.environment["GIT_ALLOW_PROTOCOL"] = "file"
    assert project.call("report", "--out", tmp_path / "page.html").code == 0
    page = (tmp_path / "page.html").read_text()
    assert f"https://example.org/a/b/commit/{base}" in page and "opensesame" not in page


def test_a_server_without_https_only_costs_the_reports_links(project, tmp_path):
    assert project.call("gate", "--base", commit(project, BASE)).code == 0
    result = project.call("report", "--repository", "http://example.org/a/b", "--out", tmp_path / "page.html")
    assert result.code == 0 and "no links" in result.err and "example.org/a/b" not in (tmp_path / "page.html").read_text()


COMMENTER = """
const run = {id: 1, name: 'performance', html_url: 'https://example.org/run', head_sha: 'abcdef0123456789', head_branch: 'b', head_repository: {owner: {login: 'a'}}};
const context = {repo: {}, payload: {workflow_run: run}};
const github = {paginate: async () => [{id: 7, user: {type: 'Bot'}, body: '<!-- swarmperf:gate -->\\n### Gate passed'}], rest: {
  actions: {listWorkflowRunArtifacts: async () => ({data: {artifacts: []}})},
  pulls: {list: async () => ({data: [{number: 1, head: {sha: run.head_sha}}]})},
  issues: {updateComment: async ({body}) => console.log(body)}}};
"""


@pytest.mark.parametrize("left, part", [(None, "No verdict"), ("Anything", "Commit abcdef0123"), (MARKER + "### Gate failed", "Gate failed")])
def test_each_run_replaces_an_earlier_pass(tmp_path, left, part):
    if not shutil.which("node"):
        pytest.skip("not installed: node")
    parsed = workflow("comment.yml")
    download, comment = steps(parsed)
    assert download["continue-on-error"]
    if left:
        (tmp_path / "performance").mkdir()
        (tmp_path / "performance/comment.md").write_text(left)
    script = f"{COMMENTER}(async () => {{ {comment['with']['script']} }})();"
    body = subprocess.run(["node", "-e", script], cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert body.startswith(MARKER) and part in body


@pytest.mark.parametrize("conclusion, comments", [("success", True), ("failure", True), ("cancelled", True), ("skipped", False), ("action_required", False)])
def test_only_a_run_that_started_replaces_the_comment(conclusion, comments):
    """A job that times out counts as cancelled."""
    if not shutil.which("node"):
        pytest.skip("not installed: node")
    event = json.dumps({"event": {"workflow_run": {"event": "pull_request", "conclusion": conclusion}}})
    script = f"const github = {event}; console.log(JSON.stringify({workflow('comment.yml')['jobs']['comment']['if']}))"
    assert json.loads(subprocess.run(["node", "-e", script], capture_output=True, text=True, check=True).stdout) == comments


@pytest.mark.parametrize("folders", [{"performance-app": ""}, {"performance-app": "performance-app", "performance-lib": "performance-lib"}])
def test_the_comment_has_the_verdict_of_each_of_the_actions_folders(tmp_path, folders):
    if not shutil.which("node"):
        pytest.skip("not installed: node")
    download, comment = steps(workflow("comment.yml"))
    for name, folder in folders.items():
        assert fnmatch.fnmatch(name, download["with"]["pattern"])
        (tmp_path / "performance" / folder).mkdir(parents=True)
        (tmp_path / "performance" / folder / "comment.md").write_text(f"{MARKER}### Verdict of {name}\n<!-- swarmperf:report -->")
    artefacts = json.dumps([{"id": number, "name": name} for number, name in enumerate(["part-1", *folders])])
    script = f"{COMMENTER.replace('artifacts: []', 'artifacts: ' + artefacts)}(async () => {{ {comment['with']['script']} }})();"
    body = subprocess.run(["node", "-e", script], cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert body.startswith(MARKER) and body.count(MARKER.strip()) == 1 and "No verdict" not in body
    assert all(f"Verdict of {name}" in body and f"/artifacts/{number}" in body for number, name in enumerate(folders, 1))


def comments_after(tmp_path, runs):
    """Each run has the name of its workflow, the numbers of its artefacts, and the verdict in the newest one."""
    if not shutil.which("node"):
        pytest.skip("not installed: node")
    (tmp_path / "performance").mkdir()
    script = f"""{COMMENTER}const comments = [];
github.paginate = async () => comments;
github.rest.issues = {{createComment: async ({{body}}) => comments.push({{id: comments.length, user: {{type: 'Bot'}}, body}}),
                      updateComment: async ({{comment_id, body}}) => comments[comment_id].body = body}};
(async () => {{
  for (const [name, ids, verdict] of {json.dumps(runs)}) {{
    Object.assign(run, {{name, workflow_id: name.length}});
    github.rest.actions.listWorkflowRunArtifacts = async () => ({{data: {{artifacts: ids.map((id) => ({{id, name: 'performance'}}))}}}});
    require('fs').writeFileSync('performance/comment.md', {json.dumps(MARKER)} + verdict);
    await (async () => {{ {steps(workflow("comment.yml"))[1]["with"]["script"]} }})();
  }}
  console.log(JSON.stringify(comments.map((comment) => comment.body)));
}})();"""
    return json.loads(subprocess.run(["node", "-e", script], cwd=tmp_path, capture_output=True, text=True, check=True).stdout)


def test_a_repeated_job_has_its_own_verdict(tmp_path):
    assert comments_after(tmp_path, [["performance", [1], "first"], ["performance", [2, 1], "second"]]) == [MARKER + "second"]


def test_each_project_has_its_own_comment(tmp_path):
    web, api = comments_after(tmp_path, [["performance of web", [1], "old"], ["performance", [2], "red"], ["performance of web", [3], "green"]])
    assert api == MARKER + "red" and web.endswith("## performance of web\n\ngreen")


def test_the_workflow_that_runs_the_pull_request_has_nothing_to_lose():
    parsed = workflow("pull_request.yml")
    assert parsed["on"] == ["pull_request", "merge_group"]
    assert parsed["permissions"] == {"contents": "read"}
    assert all("permissions" not in job for job in parsed["jobs"].values())
    assert "secrets" not in (ROOT / "ci/pull_request.yml").read_text().split("jobs:")[1]
    checkouts = [step["with"] for step in steps(parsed) if step.get("uses", "").startswith("actions/checkout")]
    assert checkouts and all(step["persist-credentials"] is False for step in checkouts)
    assert checkouts[0]["fetch-depth"] == 0
    assert all("${{" not in step.get("run", "") for step in steps(parsed)), "names of branches must not become shell text"
    upload = next(step for step in steps(parsed) if step.get("uses", "").startswith("actions/upload-artifact"))
    assert upload["if"] == "always()" and upload["continue-on-error"]


def test_the_workflow_that_may_write_runs_nothing_of_the_pull_request():
    parsed = workflow("comment.yml")
    assert parsed["on"] == {"workflow_run": {"workflows": [workflow("pull_request.yml")["name"]], "types": ["completed"]}}
    assert parsed["permissions"] == {"actions": "read", "pull-requests": "write"}
    assert {step["uses"].split("@")[0] for step in steps(parsed)} == {"actions/download-artifact", "actions/github-script"}
    assert all("run" not in step for step in steps(parsed))
    script = next(step["with"]["script"] for step in steps(parsed) if "script" in step.get("with", {}))
    assert "${{" not in script and MARKER.strip() in script
    for word in ("exec", "eval", "spawn", "require('child_process')"):
        assert word not in script


def test_no_workflow_runs_on_pull_request_target():
    found = sorted((ROOT / "ci").glob("*.yml"))
    assert len(found) >= 3
    assert all("pull_request_target" not in path.read_text() for path in found)
