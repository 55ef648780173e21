"""The tree keeps every rule, and every rule can fail."""
import json
import shutil
import subprocess

import pytest

import tidy

HEAD = "// What this file is.\n"


@pytest.mark.parametrize("rule", tidy.RULES.values(), ids=tidy.RULES)
def test_the_tree(rule):
    try:
        assert rule(tidy.Tree(tidy.ROOT)) == []
    except tidy.NotCheckable as reason:
        pytest.skip(str(reason))


def tree(root, files: dict[str, str], targets=None) -> tidy.Tree:
    """A project of these files; its builds compile `targets`, by default every .cpp."""
    subprocess.run(["git", "init", "--quiet", root], check=True)
    for path, text in {**files, ".gitignore": "/build/\n"}.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    for build in ("release", "wasm"):
        (root / "build" / build).mkdir(parents=True, exist_ok=True)
        entries = targets if targets is not None else [path for path in files if path.endswith(".cpp")]
        database = [{"file": str(root / path)} for path in entries]
        (root / "build" / build / "compile_commands.json").write_text(json.dumps(database))
    return tidy.Tree(root)


def include(header: str) -> str:
    return f'{HEAD}#include "{header}"\n'


ANY = {path: HEAD for path in (
    "harness/model/model.h", "harness/stats/a.h", "harness/process/a.h", "harness/store/a.h", "harness/bench/bench.h",
    "harness/text/a.h", "harness/screens/a.h", "harness/languages/go/a.h",
    "harness/gate/a.h", "harness/cli/a.h", "kernels/testing.h", "kernels/isa/a.h", "kernels/linear/a.h", "kernels/neural/a.h",
    "workloads/runtime/state/a.h", "workloads/runtime/agents/a.h", "workloads/daa/a.h")}

LAYERS = [
    # path, header, allowed
    ("harness/stats/b.cpp", "harness/stats/a.h", True),
    ("harness/stats/b.cpp", "harness/model/model.h", True),
    ("harness/process/b.cpp", "harness/model/model.h", True),
    ("harness/stats/b.cpp", "harness/process/a.h", False),
    ("harness/pairing/b.cpp", "harness/process/a.h", True),
    ("harness/process/b.cpp", "harness/store/a.h", False),
    ("harness/gate/b.cpp", "harness/stats/a.h", True),
    ("harness/cli/b.cpp", "harness/stats/a.h", True),
    ("harness/unlisted/b.cpp", "harness/gate/a.h", False),
    ("harness/gate/b.cpp", "harness/cli/a.h", False),
    ("harness/cli/b.cpp", "kernels/isa/a.h", False),
    ("harness/compare/b.cpp", "harness/text/a.h", True),
    ("harness/compare/b.cpp", "harness/screens/a.h", False),
    ("harness/text/b.cpp", "harness/screens/a.h", False),
    ("harness/compare/b.cpp", "harness/languages/go/a.h", False),
    ("harness/languages/go/adapters/b.cpp", "harness/languages/go/a.h", True),
    ("harness/other.h", "harness/cli/a.h", False),
    ("harness/other.h", "harness/model/model.h", True),
    ("kernels/b.h", "kernels/isa/a.h", True),
    ("kernels/b.h", "kernels/linear/a.h", False),
    ("kernels/isa/b.cpp", "kernels/linear/a.h", False),
    ("kernels/neural/b.cpp", "kernels/linear/a.h", True),
    ("kernels/linear/b.cpp", "kernels/neural/a.h", False),
    ("kernels/linear/b.test.cpp", "kernels/testing.h", True),
    ("kernels/linear/b.cpp", "workloads/runtime/state/a.h", False),
    ("kernels/linear/b.cpp", "harness/bench/bench.h", False),
    ("kernels/linear/b.bench.cpp", "harness/bench/bench.h", True),
    ("kernels/linear/b.bench.cpp", "harness/model/model.h", False),
    ("workloads/daa/b.cpp", "kernels/neural/a.h", True),
    ("workloads/daa/b.cpp", "workloads/runtime/state/a.h", True),
    ("workloads/runtime/agents/b.cpp", "kernels/neural/a.h", True),
    ("workloads/runtime/agents/b.cpp", "workloads/runtime/state/a.h", True),
    ("workloads/runtime/state/b.cpp", "workloads/runtime/agents/a.h", False),
    ("workloads/runtime/agents/b.cpp", "workloads/daa/a.h", False),
    ("workloads/runtime/agents/b.test.cpp", "workloads/daa/a.h", False),
    ("workloads/runtime/agents/b.bench.cpp", "harness/bench/bench.h", False),
    ("workloads/daa/b.bench.cpp", "harness/bench/bench.h", True),
    ("workloads/native_main.cpp", "harness/bench/bench.h", True),
]


@pytest.mark.parametrize("path, header, allowed", LAYERS)
def test_layers(tmp_path, path, header, allowed):
    assert bool(tidy.layers(tree(tmp_path, {**ANY, path: include(header)}))) != allowed


def test_installed(tmp_path):
    files = ANY | {"harness/model/model.h": include("harness/gate/a.h"), "packaging/headers.txt": "# all\nharness/model/model.h\nkernels/isa/a.h\nharness/lost.h\n"}
    lost, included = tidy.installed(tree(tmp_path, files))
    assert "harness/lost.h isn't there" in lost and "harness/gate/a.h isn't installed" in included
    files |= {"harness/model/model.h": HEAD, "packaging/headers.txt": "harness/model/model.h\n# These are only included.\nharness/gate/a.h\n"}
    assert tidy.installed(tree(tmp_path, files)) == ["packaging/headers.txt: no installed header includes harness/gate/a.h"]


DOORS = [
    ("kernels/isa/vec.h", "xsimd/xsimd.hpp", True),
    ("kernels/linear/a.simd.cpp", "xsimd/xsimd.hpp", False),
    ("kernels/isa/a.cpp", "immintrin.h", False),
    ("harness/bench/native_host.cpp", "benchmark/benchmark.h", True),
    ("kernels/linear/a.bench.cpp", "benchmark/benchmark.h", False),
    ("harness/store/sqlite.cpp", "SQLiteCpp/SQLiteCpp.h", True),
    ("harness/cli/run.cpp", "sqlite3.h", False),
    ("harness/cli/a.test.cpp", "gtest/gtest.h", True),
    ("harness/cli/a.cpp", "gmock/gmock.h", False),
    ("harness/cli/app.cpp", "CLI/CLI.hpp", True),
    ("harness/pairing/a.cpp", "CLI/CLI.hpp", False),
    ("harness/cli/main.cpp", "CLI/CLI.hpp", False),
    ("harness/config/toml_reader.h", "toml++/toml.h", True),
    ("harness/gate/policy.cpp", "toml++/toml.h", False),
]


@pytest.mark.parametrize("path, header, allowed", DOORS)
def test_doors(tmp_path, path, header, allowed):
    assert bool(tidy.doors(tree(tmp_path, {path: f"{HEAD}#include <{header}>\n"}))) != allowed


@pytest.mark.parametrize("line, found", [
    ('if (v.verdict == "slower") {', 1), ("if (v.verdict == VerdictKind::slower) {", 0), ('if (name == "slower") {', 0)])
def test_states(tmp_path, line, found):
    assert len(tidy.states(tree(tmp_path, {"harness/gate/a.cpp": HEAD + line + "\n"}))) == found


@pytest.mark.parametrize("path, line, found", [
    ("harness/gate/a.cpp", "if (kind == SuiteKind::jmh) {", 1),
    ("harness/gate/a.cpp", "if (kind == SuiteKind::benchmarkjs) {", 1),
    ("harness/gate/a.cpp", "if (kind == SuiteKind::benchmark || kind == SuiteKind::metric) {", 0),
    ("harness/gate/a.cpp", 'if (series.lane.starts_with("native")) {', 1),
    ("harness/gate/a.cpp", 'if (launch.lane != "process") {', 1),
    ("harness/gate/a.cpp", 'if (named.first == "native/avx2") {', 1),
    ("harness/gate/a.cpp", 'if (is_native_platform(series.lane) || program == "node") {', 0),
    ("harness/gate/a.test.cpp", "suite.kind = SuiteKind::jmh;", 0),
    ("harness/languages/java/a.cpp", 'if (kind == SuiteKind::jmh && lane == "jvm") {', 0)])
def test_languages(tmp_path, path, line, found):
    assert len(tidy.languages(tree(tmp_path, {path: HEAD + line + "\n"}))) == found


@pytest.mark.parametrize("path, line, found", [
    ("harness/gate/a.cpp", 'if (v.note.find("accepted") == 0) {', 1),
    ("harness/screens/a.cpp", 'if (f.code == "W160") {', 1),
    ("harness/screens/a.cpp", 'if (f.urgency == Urgency::withholds) {', 0),
    ("harness/screens/a.cpp", 'if (!v.note.empty()) out += v.note;', 0),
    ("harness/formats/a.cpp", 'if (launch.failure.starts_with("repeated")) {', 0)])
def test_sentences(tmp_path, path, line, found):
    assert len(tidy.sentences(tree(tmp_path, {path: HEAD + line + "\n"}))) == found


@pytest.mark.parametrize("path, line, found", [
    ("harness/compare/a.cpp", 'throw Error(Exit::usage, "give --budget");', 1),
    ("harness/compare/a.cpp", 'run("git log --format");', 0),
    ("harness/screens/a.cpp", 'print("more time: --budget 10m");', 0)])
def test_flags(tmp_path, path, line, found):
    options = {"harness/cli/common.cpp": HEAD + 'app.add_option("--budget", budget, "time");\n'}
    assert len(tidy.flags(tree(tmp_path, {**options, path: HEAD + line + "\n"}))) == found


def test_sizes(tmp_path):
    kept = {"a.cpp": HEAD * 600, "package-lock.json": "\n" * 9000, "manual.md": "\n" * 900}
    assert tidy.sizes(tree(tmp_path, kept)) == []
    assert len(tidy.sizes(tree(tmp_path, {"b.py": HEAD * 601}))) == 1


HEADS = [
    ("a.h", "#pragma once\n", False),
    ("a.h", HEAD + "#pragma once\n", True),
    ("a.cpp", "#include <x>\n", False),
    ("a.test.cpp", "#include <x>\n", True),
    ("a.py", "import os\n", False),
    ("a.py", '"""What it is."""\n', True),
    ("run", "#!/bin/sh\nset -e\n", False),
    ("run", "#!/bin/sh\n# What it does.\n", True),
    ("CMakeLists.txt", "add_library(x)\n", False),
    ("a.sql", "CREATE TABLE x;\n", False),
    ("a.mjs", "import x;\n", False),
]


@pytest.mark.parametrize("path, text, fine", HEADS)
def test_heads(tmp_path, path, text, fine):
    assert bool(tidy.heads(tree(tmp_path, {path: text}))) != fine


def test_a_source_whose_header_tells_needs_no_head(tmp_path):
    files = {"x/a.h": HEAD, "x/a.cpp": '#include "x/a.h"\n', "x/a.simd.cpp": '#include "x/a.h"\n'}
    assert tidy.heads(tree(tmp_path, files)) == []


@pytest.mark.parametrize("word", ["TODO: later", "FIXME", "a stub", "for now", "/root/x", "/home/me", "cd /work/x", "https://registry.x"])
def test_words(tmp_path, word):
    assert len(tidy.words(tree(tmp_path, {"a.md": f"fine\n{word}\n"}))) == 1


@pytest.mark.parametrize("word", ["TODO(ada): later", "stubborn", "sandbox/work/x", "the workload"])
def test_words_that_are_fine(tmp_path, word):
    assert tidy.words(tree(tmp_path, {"a.md": word})) == []


def test_expectations(tmp_path):
    assert len(tidy.expectations(tree(tmp_path, {"a.bench.cpp": HEAD + "BENCH({});", "a.bench.mjs": HEAD}))) == 2
    fine = {"a.bench.cpp": HEAD + "op(f).expect(near(1, 0))", "a.bench.mjs": HEAD + "check: () => ''"}
    assert tidy.expectations(tree(tmp_path, fine)) == []


@pytest.mark.parametrize("text, fine", [
    ("[a](docs/b.md)", True), ("[a](docs/c.md)", False), ("docs/c.md", False), ("other/docs/c.md", True),
    ("[a](docs/b.md#two-words-1)", True), ("[a](docs/b.md#one)", True), ("[a](docs/b.md#three)", False), ("[a](https://example.org/x.md)", True)])
def test_pages(tmp_path, text, fine):
    found = tidy.pages(tree(tmp_path, {"a.md": text, "docs/b.md": "# One\n## Two `words`, 1\n[up](../a.md)\n"}))
    assert (found == []) == fine, found


@pytest.mark.skipif(not shutil.which("clang-format-14"), reason="not installed: clang-format-14")
def test_format(tmp_path):
    style = {".clang-format": "BasedOnStyle: Google\n"}
    assert tidy.format(tree(tmp_path, {**style, "a.cpp": "int  main( ) { }\n"}))
    assert tidy.format(tree(tmp_path, {**style, "a.cpp": "int main() {}\n"})) == []


def test_owners(tmp_path):
    files = {"a.cpp": HEAD, "x/used.h": HEAD, "b.cpp": include("x/used.h"), "x/lost.h": HEAD, "lost.mjs": HEAD,
             "lost.py": HEAD, "used.py": HEAD, "run": "#!/bin/sh\n# Runs it.\npython3 used.py\n",
             "tested.mjs": HEAD, "tested.test.mjs": 'import "./tested.mjs";\n', "kernels/testing.h": HEAD}
    problems = tidy.owners(tree(tmp_path, files, targets=["b.cpp"]))
    assert [problem.split(":")[0] for problem in problems] == ["a.cpp", "lost.mjs", "lost.py", "tested.mjs", "x/lost.h"]


def test_what_is_compiled_in_a_batch_has_an_owner(tmp_path):
    batch = "build/release/harness/batches/harness_1.cpp"
    some = tree(tmp_path, {"a.cpp": HEAD, "b.cpp": HEAD, "lost.cpp": HEAD}, targets=[batch])
    (tmp_path / batch).parent.mkdir(parents=True)
    (tmp_path / batch).write_text('#include "a.cpp"\n#include "b.cpp"\n')
    assert [problem.split(":")[0] for problem in tidy.owners(some)] == ["lost.cpp"]


def test_a_competitor_that_the_configuration_lists_as_absent_has_an_owner(tmp_path):
    peers = [f"workloads/peers/{name}.peer.cpp" for name in ("here", "gone", "lost")]
    some = tree(tmp_path, dict.fromkeys(peers, HEAD), targets=[peers[0]])
    (tmp_path / "build/release/peers.txt").write_text("present here\nabsent  gone: gone.h was not found\n")
    assert [problem.split(":")[0] for problem in tidy.owners(some)] == [peers[2]]


def test_owners_need_both_builds(tmp_path):
    some = tree(tmp_path, {"a.cpp": HEAD})
    (tmp_path / "build/wasm/compile_commands.json").unlink()
    assert "not there" in tidy.owners(some)[0]
