"""A changed file only matters to the benchmarks that read it, and in Python to those that run its changed functions."""
import sys

import pytest
from test_unchanged import BENCH, NINJA, PARSE, TOML, gate

READING = """#include <dirent.h>
#include <fstream>
static void BM_read(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(std::ifstream("data.txt").get()); }
static void BM_list(benchmark::State& s) { for (auto _ : s) closedir(opendir("texts")); }
BENCHMARK(BM_read);
BENCHMARK(BM_list);
"""
WORDS = "def split(text):\n    return text.split()\n\n\ndef join(words):\n    return ' '.join(words)\n\n\ndef other():\n    return 1\n"
TESTS = """import words


def test_join(benchmark):
    benchmark(words.join, ["a", "b"])


def test_split(benchmark):
    benchmark(words.split, "a b")
"""


def measured_after(project, files):
    """Commits the files, and returns the benchmarks that the gate measures, and its reasons."""
    project.write(**files)
    project.commit("an edit")
    result, rows = gate(project)
    reasons = [finding["text"] for finding in result.json["findings"] if finding["code"] == "N050"]
    return {name.split("::")[-1] for name, row in rows.items() if row["reason"] != "unchanged code"}, reasons


def test_data_matter_to_the_benchmarks_that_open_or_list_them(project):
    (project.folder / "texts").mkdir()
    project.write(**{"build.ninja": NINJA, "bench.toml": TOML.replace('"data.txt"', '"*.txt", "texts"'), "bench.cpp": BENCH + READING,
                     "parse.cpp": PARSE, "data.txt": "1", "notes.txt": "1", "texts/one": "1", ".gitignore": "bench\n*.o\n.ninja*\n"})
    project.commit("read and list")
    project.shares_machine = True
    assert measured_after(project, {"notes.txt": "2"}) == (set(), [])
    assert measured_after(project, {"texts/two": "2"})[0] == {"BM_list"}
    measured, (reason,) = measured_after(project, {"data.txt": "2", "notes.txt": "3", "parse.cpp": PARSE.replace("h * 31", "h * 33")})
    assert measured == {"BM_read", "BM_print"} and "data.txt differs" in reason
    (project.folder / "data.txt").unlink()
    assert measured_after(project, {})[0] == {"BM_read"}


def test_python_benchmarks_are_measured_if_they_run_a_changed_function(project):
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    project.write(**{"words.py": WORDS, "unused.py": "", "test_words.py": TESTS, "bench.toml": f"""schema = 1
[build]
commands = []
artefacts = ["*.py"]
[[suite]]
name = "pytest"
kind = "pytest"
command = "{sys.executable} -m pytest test_words.py"
"""})
    project.commit("words")
    project.shares_machine = True
    words = WORDS.replace("return 1", "return 2")
    assert measured_after(project, {"words.py": words, "unused.py": "LIMIT = 1\n"}) == (set(), [])
    words = words.replace("' '.join", "'-'.join")
    assert measured_after(project, {"words.py": words}) == ({"test_join"}, [])
    assert measured_after(project, {"words.py": "import re\n" + words})[0] == {"test_join", "test_split"}
