"""Tests the manual: each example is run as written, and the reference tables match the program."""

import re
import tomllib

import manual_project
import pytest
from conftest import ROOT, TOOL, made_in

from scripts import reference

PAGES = [ROOT / "README.md", *sorted((ROOT / "docs").glob("*.md"))]
OTHERS = [ROOT / "CONTRIBUTING.md", ROOT / "baselines/README.md", ROOT / "workloads/README.md", *sorted((ROOT / "workloads/runtime").rglob("README.md"))]


@pytest.fixture(scope="module")
def options(tmp_path_factory):
    """Returns a function that reads the options of a command, or of one of its actions, from its help."""
    from history_store import swarmperf

    known = {}

    def options_of(*command):
        if command not in known:
            proc = swarmperf(*command, "--help")
            assert proc.returncode == 0, f"swarmperf {' '.join(command)}: {proc.stderr}"
            known[command] = (set(re.findall(r"(?<![\w-])--?[a-z][a-z-]*", proc.stdout)), "\nActions\n" in proc.stdout)
        return known[command][0], known[command][1]

    return options_of


def calls_in(page):
    """Yields each call of swarmperf in a page's examples and text, as a list of words."""
    text = re.sub(r"\\\n\s*", " ", page.read_text())
    for call in re.findall(r"(?:^    (?:\$ )?|`|&& |^)swarmperf ((?:[a-z][^`\n]*)?)", text, flags=re.MULTILINE):
        call = re.sub(r"'[^']*'", "TEXT", call)  # a quoted argument may be a command with its own options
        yield re.split(r"\s+#|\s{3,}|[|;)]|&&| -- ", call)[0].split()


@pytest.mark.parametrize("page", PAGES + OTHERS, ids=lambda page: str(page.relative_to(ROOT)))
def test_every_documented_command_and_option_exists(page, options):
    for words in calls_in(page):
        if not words or not re.fullmatch(r"[a-z]+", words[0]):
            continue
        offered, has_actions = options(words[0])
        if has_actions and len(words) > 1 and re.fullmatch(r"[a-z-]+", words[1]) and not words[1].startswith("-"):
            offered, _ = options(words[0], words[1])
        for word in words[1:]:
            option = re.match(r"--?[a-z][a-z-]*", word)
            assert option is None or option[0] in offered, f"{page.name}: swarmperf {' '.join(words)}: no option {option[0]}"


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_every_toml_block_can_be_read(page):
    for block in re.findall(r"^```toml\n(.*?)^```", page.read_text(), flags=re.MULTILINE | re.DOTALL):
        tomllib.loads(block)


# These examples need more than synthetic times. Each maps to the test that covers it.
COVERED_ELSEWHERE = {
    r"doctor --measure|validate": "harness/e2e/test_validate.py",
    r".*--kind server|.*api/wall": "harness/e2e/test_servers.py",
    r".*--kind metric": "harness/e2e/test_any_number.py",
    r".*--kind (go|command)|.*adapter.py": "harness/formats/adapters/adapters.test.cpp",
    r".*--metrics \S*instructions|.*--metric instructions": "harness/e2e/test_counts.py",
    r"bisect .*--head-files|ab 'gzip": "harness/e2e/test_desk.py",
    r"accept (--reason|.*--this-change)": "harness/e2e/test_accepted_files.py",
    r".*core/dot/f32": "harness/e2e/test_tutorial.py",  # It only checks the edit, because these commands build the runtime.
    r"profile": "harness/e2e/test_profile.py",
    r"init": "harness/e2e/test_init.py",
    r"watch": "harness/e2e/test_watch.py",
    r"db (copy|push)": "harness/e2e/test_shared_store.py",
    r"compare \S+ \S+ --pair": "harness/runs/compare_runs.test.cpp",
    r"compare HEAD~1 HEAD": "harness/e2e/test_machines.py",
    r"gate --(shard|join)": "harness/e2e/test_parts.py",
    r"serve": "harness/e2e/test_serve.py",
    r"(db merge|log|export).*(THIS|damaged)": "harness/e2e/test_history.py",
}


def examples(page):
    """Yields the lines of a page that call swarmperf, without their comments."""
    text = re.sub(r"\\\n\s*", " ", page.read_text())
    for line in re.findall(r"^    (?:\$ )?(swarmperf .*)", text, flags=re.MULTILINE):
        yield re.sub(r"\s+#.*", "", line).replace(" ...", "").replace("OLD_COMMIT", "v1.2").replace("NEW_COMMIT", "HEAD").replace(
            "OLD NEW", "./old_bench ./new_bench").replace("| jq ", "| grep . > /dev/null # ").replace("man -l -", "grep SYNOPSIS > /dev/null").replace(
                "--session 12", "--session 2")


@pytest.fixture(scope="module")
def manual(tmp_path_factory, quick_tool):
    """Creates a project in which the examples can be run in any order."""
    project = made_in(tmp_path_factory.mktemp("manual"), quick_tool)
    manual_project.make(project)
    project.git("config", "user.name", "Ann")  # `accept` needs an owner
    for command in "gate --budget 1m", "run --processes 2", "run --processes 2", "baseline bless":
        proc = manual_project.typed(project, f"swarmperf {command}")
        assert proc.returncode in (0, 1), proc.stderr
    return project


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_every_example_of_a_page_runs(page, manual):
    (manual.folder / "baselines/acknowledged.toml").unlink(missing_ok=True)  # `try` refuses to run if another page's `accept` left this file
    for example in dict.fromkeys(examples(page)):
        if any(re.match(f"swarmperf ({pattern})", example) for pattern in COVERED_ELSEWHERE):
            continue
        if example.startswith("swarmperf accept"):  # It reads the newest comparison, which may be that of another page's backfill.
            manual_project.typed(manual, "swarmperf gate --budget 1m")
        proc = manual_project.typed(manual, f"set -o pipefail; {example}")
        assert proc.returncode in (0, 1, 3), f"{page.name}: {example}\n{proc.stdout}{proc.stderr}"


def test_the_tests_that_cover_other_examples_exist():
    assert all((ROOT / file).exists() for file in COVERED_ELSEWHERE.values())


def test_the_command_tables_match_the_program():
    text = reference.PAGE.read_text()
    assert reference.page(TOOL, text) == text, "write them again: scripts/reference.py"


def test_the_documented_keys_of_bench_toml_match_the_parser():
    rows = re.findall(r"^\| (`\w+\.\w+`.*?) \| (.*?) \| (.*?) \| .*\|$", (ROOT / "docs/bench-toml.md").read_text(), flags=re.MULTILINE)
    shown = {key: (kind, default) for names, kind, default in rows for key in re.findall(r"`(.*?)`", names)}
    known = reference.keys()
    assert len(known) > 15 and set(shown) == set(known)
    for key, (kind, default) in known.items():
        assert shown[key][0] == kind, key
        assert not default or shown[key][1] == f"`{default}`", f"{key}: the default is {default}"


def test_the_manual_lists_the_tools_of_all_languages():
    text = (reference.ROOT / "README.md").read_text()
    assert reference.readme(text) == text, "run scripts/reference.py"
    described = {kind for tools in reference.languages().values() for kind in tools}
    enumerators = (reference.ROOT / "harness/process/suite.h").read_text().split("enum class SuiteKind {")[1].split("}")[0]
    assert described | {"command", "metric", "server"} == set(enumerators.replace(",", " ").split())
    kinds = (reference.ROOT / "docs/bench-toml.md").read_text().split("## Kinds of suites")[1].split("\n\n")[1]
    assert [kind for kind in described if f"`{kind}`" not in kinds] == []


def test_the_suite_of_each_language_is_accepted(project):
    blocks = re.findall(r"^```toml\n(.*?)^```", (ROOT / "docs/languages.md").read_text(), flags=re.MULTILINE | re.DOTALL)
    assert len(blocks) == len(reference.languages())
    for block in blocks:
        (project.folder / "bench.toml").write_text(block if "schema" in block else f"schema = 1\n{block}")
        result = project.call()
        assert result.code == 0 and tomllib.loads(block)["suite"][0]["name"] in result.out, result.err
