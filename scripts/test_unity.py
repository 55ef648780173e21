"""Tests that cmake/unity.cmake compiles each source once, and never puts sources with conflicting names into the same batch."""
import json
import subprocess
from pathlib import Path

from compile_commands import compile_commands

ROOT = Path(__file__).resolve().parent.parent
PROJECT = f"""cmake_minimum_required(VERSION 3.25)
set(CMAKE_CXX_COMPILER_WORKS ON)
project(some CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
include_directories(${{PROJECT_SOURCE_DIR}})
include({ROOT}/cmake/unity.cmake)
file(GLOB sources *.cpp)
add_library(some STATIC ${{sources}})
set_source_files_properties(defined_1.cpp defined_2.cpp PROPERTIES COMPILE_DEFINITIONS X=1)
cmake_language(DEFER CALL unity some)
"""


def test_no_batch_has_sources_with_conflicting_names(tmp_path):
    twice = "namespace {\n\nint twice(int n) { return 2 * n; }\n\n}  // namespace\n"
    conflicting = {f"defines_{i}.cpp": f"{twice}int f{i}(int n) {{ return twice(n); }}\n" for i in range(9)}
    conflicting["calls.cpp"] = "int twice(long n);\nint g() { return twice(1); }\n"  # in a shared batch, g() would call twice(int) instead
    conflicting["second.cpp"] = "namespace {\n\nconstexpr int once = 1, twice = 2, more = 3;\n\n}  // namespace\nint s() { return once + twice + more; }\n"
    namespaced = {f"own_{i}.cpp": f"namespace a::own_{i}_verb {{\n{twice}}}\n" for i in range(9)}
    others = {f"other_{i}.cpp": f"// twice()\nint h{i}(int twice) {{ return twice; }}\n" for i in range(9)}
    others |= {f"defined_{i}.cpp": f"int d{i}() {{ return X; }}\n" for i in (1, 2)}
    for name, text in {**conflicting, **namespaced, **others, "CMakeLists.txt": PROJECT}.items():
        (tmp_path / name).write_text(text)
    build = tmp_path / "build/release"
    subprocess.run(["cmake", "-G", "Ninja", "-DSWARMPERF_UNITY=ON", "-S", tmp_path, "-B", build], check=True, capture_output=True)
    assert sorted(Path(entry["file"]).name for entry in compile_commands(build)) == sorted({**conflicting, **namespaced, **others})
    batches = [file.read_text() for file in (build / "batches").iterdir()]
    assert all(sum(f'"{name}"' in batch for name in conflicting) <= 1 for batch in batches)
    assert max(batch.count("#include") for batch in batches) > 3, "what cannot meet is compiled together"
    assert '#include "defined_1.cpp"\n#include "defined_2.cpp"\n' in batches, "whose definitions are the same"
    subprocess.run(["cmake", "--build", build], check=True, capture_output=True)


def test_an_edited_source_is_compiled_alone(tmp_path):
    for name in ["CMakeLists.txt", *(f"part_{i}.cpp" for i in range(9))]:
        (tmp_path / name).write_text(PROJECT if name == "CMakeLists.txt" else f"int {name[:-4]}() {{ return 1; }}\n")
    (tmp_path / ".gitignore").write_text("build/\n")
    git = ["git", "-C", tmp_path, "-c", "user.name=t", "-c", "user.email=t@example.org"]
    for command in ["init", "-q"], ["add", "-A"], ["commit", "-qm", "all"]:
        subprocess.run([*git, *command], check=True)
    build = tmp_path / "build/release"

    def compiled():
        subprocess.run(["cmake", "-G", "Ninja", "-DSWARMPERF_UNITY=ON", "-S", tmp_path, "-B", build], check=True, capture_output=True)
        return {Path(command["file"]).name for command in json.loads((build / "compile_commands.json").read_text())}

    def batches():
        return {file.name: file.read_text().replace('#include "part_3.cpp"\n', "") for file in (build / "batches").iterdir()}

    assert "part_3.cpp" not in compiled()
    before = batches()
    (tmp_path / "part_3.cpp").write_text("int part_3() { return 2; }\n")
    assert [name for name in compiled() if name.startswith("part")] == ["part_3.cpp"]
    assert batches() == before, "no other source moves, or all would be compiled again"
    subprocess.run([*git, "commit", "-qam", "edited"], check=True)
    assert "part_3.cpp" in compiled(), "who edited a file will edit it again"
    subprocess.run(["cmake", "--build", build], check=True, capture_output=True)


def test_a_source_that_moves_to_another_target_is_compiled(tmp_path):
    names = [f"part_{i}.cpp" for i in range(80)]
    for name in names:
        (tmp_path / name).write_text(f"int {name[:-4]}() {{ return 1; }}\n")
    build = tmp_path / "build/release"
    moved = PROJECT.replace("file(GLOB sources *.cpp)", "file(GLOB sources part_3*.cpp)\nadd_library(few STATIC ${sources})\n"
                            "cmake_language(DEFER CALL unity few)\nfile(GLOB sources part_[0-24-9]*.cpp)")
    for project in PROJECT, moved:  # the second target has fewer batches than the first one had
        (tmp_path / "CMakeLists.txt").write_text(project)
        subprocess.run(["cmake", "-G", "Ninja", "-DSWARMPERF_UNITY=ON", "-S", tmp_path, "-B", build], check=True, capture_output=True)
        assert sorted(Path(entry["file"]).name for entry in compile_commands(build)) == sorted(names)
