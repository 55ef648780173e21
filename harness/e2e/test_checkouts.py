"""A version is a git checkout with the user's data, and each comparison starts from what its build left. The suites print
numbers, so nothing depends on real times."""

import os
import pathlib
import signal
import subprocess
import time

import pytest

pytestmark = pytest.mark.extended


def commit(project, script, build="", data="", **files):
    """Commits a suite whose number is what `script` prints."""
    commands = f"commands = ['''{build}''']" if build else ""
    project.shares_machine = True
    project.write(suite=f'echo "METRIC size=$({script})"\n', **files,
                  bench_dot_toml=f'schema = 1\n[build]\n{commands}\n{data}\n'
                                 '[[suite]]\nname = "work"\nkind = "metric"\ncommand = "sh suite"\nbetter = "less"\nexact = true\n')
    return project.commit("a state")


def gate(project, *more):
    return project.call("gate", "--base", "HEAD~1", *more)


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def lines_of(file):
    return file.read_text().splitlines() if file.exists() else []


def test_git_answers_for_the_version_in_builds_and_benchmarks(theirs, tmp_path):
    ask = "echo $(git describe --tags --dirty) $(git ls-files '*.txt') $(git rev-list --count HEAD)"
    script, build = f"{ask} >> {tmp_path}/ran; echo 1", f"{ask} >> {tmp_path}/built"
    commit(theirs, script, build, a_dot_txt="a")
    theirs.git("tag", "v1")
    head = theirs.git("rev-parse", "--short", commit(theirs, script, build, b_dot_txt="b"))
    theirs.write(c_dot_txt="not committed")
    result = gate(theirs)
    assert result.code == 0, result.err
    for log in "built", "ran":
        assert set(lines_of(tmp_path / log)) == {"v1 a.txt 3", f"v1-1-g{head}-dirty a.txt b.txt c.txt 4"}


@pytest.mark.parametrize("option", ["--depth=2", "--filter=blob:none"])
def test_git_works_in_the_version_of_an_incomplete_clone(theirs, tmp_path, option):
    script = "git log --oneline > /dev/null && git show HEAD:number"
    for number in "100", "300":
        commit(theirs, script, "git log --oneline && git diff --quiet HEAD", number=number)
    theirs.git("config", "uploadpack.allowFilter", "true")
    theirs.git("clone", option, theirs.folder.as_uri(), tmp_path / "clone")
    result = theirs.call("gate", "--base", "HEAD~1", folder=tmp_path / "clone")
    assert result.code == 1, result.out + result.err


def test_a_build_can_update_its_submodules_without_fetching_them(theirs, tmp_path):
    theirs.git("clone", ".", tmp_path / "library")
    theirs.git("-c", "protocol.file.allow=always", "submodule", "add", tmp_path / "library", "lib")
    (tmp_path / "library").rename(tmp_path / "gone")
    script = "git -C lib diff --quiet HEAD && git ls-files --recurse-submodules | grep -q lib/README && cat number"
    for number in "100", "300":
        commit(theirs, script, "git submodule update --init --recursive", number=number)
    result = gate(theirs)
    assert result.code == 1, result.out + result.err


def test_git_apply_works_if_the_cache_is_in_the_project(theirs):
    theirs.environment["SWARMPERF_CACHE"] = str(theirs.folder / ".cache")
    for number in 110, 330:
        patch = f"diff --git a/number b/number\n--- a/number\n+++ b/number\n@@ -1 +1 @@\n-100\n+{number}\n"
        commit(theirs, "cat number", "git apply fix && ! git -C .. rev-parse", number="100\n", fix=patch)
    result = gate(theirs)
    assert result.code == 1, result.out + result.err
    assert theirs.git("status", "--porcelain") == ""


def test_a_benchmark_in_a_git_hook_sees_its_own_version(theirs):
    for number in "100", "300":
        commit(theirs, "git show HEAD:number", number=number)
    theirs.environment |= {"GIT_DIR": str(theirs.folder / ".git"), "GIT_INDEX_FILE": str(theirs.folder / ".git/index")}
    result = gate(theirs)
    assert result.code == 1, result.out + result.err


def test_only_a_build_that_reads_the_history_is_repeated_for_a_new_tag(theirs, tmp_path):
    for asks_git in False, True:
        log = tmp_path / f"built-{asks_git}"
        ask = "git describe --tags --always" if asks_git else "echo nothing"
        # Like a rule of make without prerequisites, this build keeps the file that it made for an earlier commit.
        build = f"[ -e version ] || {ask} > version; touch part.o; cat version >> {log}"
        for text in "old", "new":
            commit(theirs, "echo 1", build, README_dot_md=text, _dot_gitignore="version\n")
        assert gate(theirs).code == gate(theirs).code == 0
        assert len(lines_of(log)) == 2
        theirs.git("commit", "--amend", "-m", "the same files")
        theirs.git("tag", f"v-{asks_git}")
        assert gate(theirs).code == 0
        assert lines_of(log)[2:3] == (["v-True"] if asks_git else [])


def test_a_script_does_not_find_its_output_for_another_commit(theirs):
    for text in "old", "new":
        commit(theirs, "wc -l < table", "echo row >> table", README_dot_md=text, _dot_gitignore="table\n")
    result = theirs.call("gate", "--base", "HEAD~1", "--all", "--json")
    assert list(result.verdicts().values()) == ["same"]


def test_a_job_that_is_killed_in_a_checkout_does_not_block_the_next(theirs, tmp_path):
    for number in "100", "300":
        commit(theirs, "cat number", number=number, _dot_gitattributes="number filter=slow\n")
    theirs.git("config", "filter.slow.smudge", f"touch {tmp_path}/begun; until [ -e {tmp_path}/go ]; do sleep 0.05; done; cat")
    process = theirs.start("gate", "--base", "HEAD~1")
    wait_for((tmp_path / "begun").exists)
    process.kill()
    process.wait()
    (tmp_path / "go").touch()
    result = gate(theirs)
    assert result.code == 1, result.out + result.err


def test_a_filter_finds_its_key_in_the_users_git_folder(theirs, tmp_path):
    """The filter works like git-crypt's, and git runs it to see whether the version has changes."""
    (theirs.folder / ".git/key").write_text("top secret")
    crypt = 'test -f "$(git rev-parse --git-dir)/key" && test %f = "the secret" && tr a-z n-za-m # my password'
    for name, value in ("clean", crypt), ("smudge", crypt), ("required", "true"):
        theirs.git("config", f"filter.crypt.{name}", value)
    for number in "100", "300":
        commit(theirs, "cat number", "touch the*; git describe --always --dirty && git diff --exit-code", number=number,
               _dot_gitattributes="*secret filter=crypt\n", **{"the secret": "hello"})
    result = gate(theirs)
    assert result.code == 1, result.out + result.err
    assert subprocess.run(["grep", "-rlE", "top secret|my password", tmp_path / "cache"], check=False).returncode == 1, "CI uploads the cache"


def test_the_build_of_a_killed_job_ends_with_it(theirs, tmp_path):
    for number in "100", "300":
        commit(theirs, "cat number", f"sh -c 'echo $$ > {tmp_path}/pid; exec sleep 300'; true", number=number)
    process = theirs.start("gate", "--base", "HEAD~1")
    wait_for(lambda: lines_of(tmp_path / "pid"))
    process.send_signal(signal.SIGKILL)
    process.wait()
    wait_for(lambda: not os.path.exists(f"/proc/{lines_of(tmp_path / 'pid')[0]}/cwd"))


def test_a_second_command_does_not_share_a_version_that_is_in_use(theirs, tmp_path):
    script = (f'if [ "$WAITS" ]; then touch mine {tmp_path}/begun; until [ -e {tmp_path}/go ]; do sleep 0.05; done; '
              f'[ -e mine ] || echo lost >> {tmp_path}/faults; elif [ -e mine ]; then echo shared >> {tmp_path}/faults; fi; cat number')
    for number in "100", "300":
        commit(theirs, script, "true", number=number)
    first = subprocess.Popen([theirs.tool, "gate", "--base", "HEAD~1"], cwd=theirs.folder, stdout=subprocess.DEVNULL,
                             env=theirs.environment | {"WAITS": "1", "SWARMPERF_LOCK": str(tmp_path / "other lock")})
    try:
        wait_for((tmp_path / "begun").exists)
        assert gate(theirs).code == 1
    finally:
        (tmp_path / "go").touch()
    assert first.wait() == 1
    assert lines_of(tmp_path / "faults") == []


def test_data_reaches_both_versions_and_stays_the_users(theirs, tmp_path):
    (tmp_path / "disk").mkdir()
    (theirs.folder / "corpus").symlink_to(tmp_path / "disk")
    words = pathlib.Path(theirs.folder / "corpus/words")
    script = f"echo $(cat number built corpus/words) >> {tmp_path}/seen; echo spoilt > corpus/other; cat number"
    build = "cp corpus/words built; echo spoilt > corpus/other"
    commit(theirs, script, build, number="100\n", _dot_gitignore="corpus\nbuilt\n")
    commit(theirs, script, build, 'data = ["corpus"]', number="300\n")
    (tmp_path / "disk/other").write_text("mine")
    for text in "one", "two":
        words.write_text(text + "\n")
        result = gate(theirs)
        assert result.code == 1, result.out + result.err
        assert set(lines_of(tmp_path / "seen")) == {f"100 {text} {text}", f"300 {text} {text}"}
        (tmp_path / "seen").unlink()
    assert (tmp_path / "disk/other").read_text() == "mine"


def test_data_never_replaces_a_file_of_a_commit(theirs):
    (theirs.folder / "corpus").mkdir()
    for number in "100", "300":
        commit(theirs, "cat corpus/number", data='data = ["corpus"]', **{"corpus/number": number})
    assert gate(theirs).code == 1


@pytest.mark.parametrize("path, message", [("corpus", "names corpus, which isn't in"), ("/corpus", "relative to bench.toml")])
def test_data_that_is_not_in_the_checkout_is_an_error(theirs, path, message):
    for number in "100", "300":
        commit(theirs, "cat number", data=f'data = ["{path}"]', number=number)
    result = gate(theirs)
    assert result.code == 2 and message in result.err
