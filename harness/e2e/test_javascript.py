"""Tests JavaScript projects with the real tinybench: verdicts, skipping benchmarks that a change can't reach, and profiles."""

import copy
import shutil

import pytest
from conftest import ONE_PAIR, ROOT, TOOL, made_in, why_skipped

TINYBENCH = ROOT / "node_modules/tinybench"
pytestmark = [pytest.mark.extended, pytest.mark.skipif(not TINYBENCH.is_dir(), reason="tinybench is not installed: npm ci"),
              pytest.mark.skipif(shutil.which("node") is None, reason="there is no node")]

WORK = """export function steady(n) { let sum = 0; for (let i = 0; i < n; ++i) sum = (sum * 31 + i) %% 1000003; return sum; }
export function changing(n) { let sum = 0; for (let i = 0; i < %d * n; ++i) sum = (sum * 17 + i) %% 1000003; return sum; }
"""
BENCH = """import {Bench} from "tinybench";
import {changing, steady} from "./work.mjs";
try { await import("./fast.mjs"); } catch {}
await new Bench().add("first", () => steady(3000) + changing(3000)).add("second", () => steady(3000)).run();
"""
OTHER = """#!/usr/bin/env node
import {Bench} from "tinybench";
import {readFileSync} from "node:fs";
let text;
await new Bench().add("third", () => (text ??= readFileSync("data.txt", "utf8")).length).run();
"""
BENCH_TOML = f"""schema = 1
[build]
commands = ["mkdir -p node_modules && cp -r '{TINYBENCH}' node_modules"]
artefacts = ["node_modules", "*.mjs", "*.txt"]
[[suite]]
name = "bench"
kind = "tinybench"
command = "node bench.mjs"
[[suite]]
name = "other"
kind = "tinybench"
command = "./other.mjs"
"""


@pytest.fixture(scope="module")
def javascript(tmp_path_factory, quick_tool):
    """Creates a project whose last commit does four times as much work in changing()."""
    project = made_in(tmp_path_factory.mktemp("javascript"), quick_tool)
    project.shares_machine = True
    project.write(bench_dot_toml=BENCH_TOML, bench_dot_mjs=BENCH, other_dot_mjs=OTHER, data_dot_txt="data", work_dot_mjs=WORK % 1,
                  fast_dot_mjs="globalThis.isFast = true;\n", _dot_gitignore="node_modules\n")
    (project.folder / "other.mjs").chmod(0o755)
    project.commit("base")
    project.write(work_dot_mjs="// It is on other lines now.\n\n" + WORK % 4, fast_dot_mjs="// Yes.\nglobalThis.isFast = true;\n")
    project.commit("head")
    return project


@pytest.fixture
def measured(javascript):
    """Returns the same project with the real tool, which measures real times."""
    project = copy.copy(javascript)
    project.tool = TOOL
    return project


def unchanged(project, *sides):
    """Returns the benchmarks that are skipped as unchanged, and the codes of the findings."""
    result = project.call("ab", *sides, "--json", "-q", *ONE_PAIR)
    rows = {row["benchmark"]: why_skipped(row) for row in result.json["results"]}
    assert set(rows) == {"first", "second", "third"}, result.out + result.err
    return {name for name, reason in rows.items() if reason == "unchanged code"}, {finding["code"] for finding in result.json["findings"]}


def test_only_benchmarks_that_reach_changed_code_or_data_are_measured(javascript):
    left_out, codes = unchanged(javascript, "HEAD~1", "HEAD")
    assert left_out == {"second", "third"} and "W113" not in codes, "nothing was linked"
    assert "N051" in codes, "a comment changed in another file"
    javascript.write(data_dot_txt="other data")
    left_out, _ = unchanged(javascript, "HEAD")
    javascript.git("checkout", "data.txt")
    assert left_out == {"first", "second"}
    (javascript.folder / "fast.mjs").unlink()
    left_out, _ = unchanged(javascript, "HEAD")
    javascript.git("checkout", "fast.mjs")
    assert left_out == {"third"}, "a file is gone that the suite runs if it's there"
    javascript.write(work_dot_mjs="/** Two loops. */\n" + WORK % 4, other_dot_mjs=OTHER + "// It reads files.\n")
    left_out, codes = unchanged(javascript, "HEAD")
    javascript.git("checkout", "work.mjs", "other.mjs")
    assert left_out == {"first", "second"} and "N051" in codes, "only comments changed, which the third may read"


@pytest.mark.weekly  # the test above and formats/adapters/adapters.test.cpp cover most of it
def test_a_slower_function_is_found(measured):
    result = measured.call("ab", "HEAD~1", "HEAD", "--json", "-q")
    assert result.verdicts()["first"] == "slower", result.out + result.err


def test_two_scripts_are_compared_without_a_linker_warning(javascript):
    shutil.copytree(TINYBENCH, javascript.folder / "node_modules/tinybench")
    result = javascript.call("ab", "node bench.mjs", "node ./bench.mjs", "--kind", "tinybench", "--filter", "second", "--budget", "1s", "--json", "-q")
    assert [row["benchmark"] for row in result.json["results"]] == ["second"], result.err
    assert "W110" not in {finding["code"] for finding in result.json["findings"]}


@pytest.mark.weekly
def test_profile_names_the_function_and_its_source_line(measured):
    result = measured.call("profile", "first", "--base", "HEAD~1", "--json", "-q", "--processes", "4")
    assert result.code == 0, result.err
    first = result.json["results"][0]
    assert (first["function"], first["line"]) == ("changing (work.mjs)", "work.mjs:4") and first["change"] > first["base"], result.out
    assert "steady (work.mjs)" in {row["function"] for row in result.json["results"]}
    assert not result.json["findings"]
