"""Tests the causes of whole Python and Node programs, and the suspects that the diff gives if a profile names no line. Each change makes its
program several times slower."""
import json
import os
import sys
import venv

import pytest
from test_cause import QUICK, cause_of
from test_init_languages import needs


def gate_change(project, command, files, changes, *options, kind="command", build="true"):
    """In `changes`, each file has a text and its replacement."""
    project.git("rm", "-q", "bench.cpp", "work.h")
    settings = f'schema = 1\n[build]\ncommands = ["{build}"]\n[[suite]]\nname = "shop"\nkind = "{kind}"\ncommand = "{command}"\n'
    project.write(**files, bench_dot_toml=settings, _dot_gitignore="__pycache__\n")
    project.commit("Start again")
    project.write(**{name: files[name].replace(*change) for name, change in changes.items()})
    return project.call("gate", "--base", "HEAD", *QUICK, "--json", *options)


def suspects_of(cause):
    return [f"{suspect['file']}:{suspect['line']}" for suspect in cause["suspects"]]


SHOP_PY = ("ROUNDS = 20000\n\n\ndef total():\n    result = 0\n    for row in range(ROUNDS):\n        result += row\n    return result\n\n\n"
           "def unused():\n    return 1\n")
PYTHON = {"shop.py": SHOP_PY, "main.py": "import shop\n\nshop.total()\n", "tables.py": "ROWS = [str(i) for i in range(1500000)]\n",
          "run.sh": f"'{sys.executable}' main.py\n"}


def test_a_python_that_a_script_starts_gets_the_line_of_an_import(project):
    cause = cause_of(gate_change(project, "sh run.sh", PYTHON, {"shop.py": ("ROUNDS = ", "import tables\nROUNDS = ")}))
    assert (cause["file"], cause["line"], cause["suspects"]) == ("shop.py", 1, []), cause


@pytest.mark.extended
def test_a_script_may_replace_the_variable_that_loads_the_profiler(project):
    project.environment["PATH"] = f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}"
    files = PYTHON | {"run.sh": "PYTHONPATH=. python3 main.py\n"}
    cause = cause_of(gate_change(project, "sh run.sh", files, {"shop.py": ("ROUNDS = ", "import tables\nROUNDS = ")}))
    assert (cause["file"], cause["line"]) == ("shop.py", 1), cause


def test_a_profiled_python_keeps_its_virtual_environment(project, tmp_path):
    venv.create(tmp_path / "environment", symlinks=True)
    next(tmp_path.glob("environment/lib/*/site-packages")).joinpath("installed.py").write_text(PYTHON["tables.py"])
    project.environment["PATH"] = f"{tmp_path}/environment/bin:{os.environ['PATH']}"
    cause = cause_of(gate_change(project, "python3 main.py", PYTHON, {"shop.py": ("ROUNDS = ", "import installed\nROUNDS = ")}))
    assert (cause["file"], cause["line"]) == ("shop.py", 1), cause


def test_a_constant_is_a_suspect_everywhere(project, tmp_path):
    files = {name: tmp_path / name for name in ("markdown", "annotations", "sarif")}
    changes = {"shop.py": (SHOP_PY, SHOP_PY.replace("20000", "4000000").replace("return 1", "return 2"))}
    cause = cause_of(gate_change(project, "sh run.sh", PYTHON, changes, *(f"--{name}={path}" for name, path in files.items())))
    assert (cause["function"], cause["line"]) == ("total", None), cause
    assert cause["suspects"] == [{"file": "shop.py", "line": 1, "text": "ROUNDS = 4000000", "removed": False}]
    assert "Suspect:\n\n- **<code>shop.py&#58;1</code>** <code>ROUNDS = 4000000</code>" in files["markdown"].read_text().split("<details>")[0]
    assert "::error file=shop.py,line=1," in files["annotations"].read_text()
    assert json.loads(files["sarif"].read_text())["runs"][0]["results"][0]["locations"][0]["physicalLocation"]["region"]["startLine"] == 1


@needs("node")
@pytest.mark.extended
@pytest.mark.parametrize("change, line", [(("  return", "  for (let i = 0; i < 3e8; ++i) globalThis.sink ^= i;\n  return"), 2),
                                          (("export", "import './tables.mjs';\nexport"), 1)], ids=["loop", "import"])
def test_a_node_program_gets_its_line(project, change, line):
    files = {"shop.mjs": "export function total() {\n  return 1;\n}\n", "main.mjs": "import {total} from './shop.mjs';\ntotal();\n",
             "tables.mjs": "for (let i = 0; i < 3e8; ++i) globalThis.sink ^= i;\n"}
    cause = cause_of(gate_change(project, "node main.mjs", files, {"shop.mjs": change}))
    assert (cause["file"], cause["line"]) == ("shop.mjs", line), cause


@pytest.mark.extended
def test_a_program_that_no_profiler_sees_still_has_suspects(project):
    files = {"run.sh": "# Waits for the disk.\nsleep 0.01\n"}
    cause = cause_of(gate_change(project, "sh run.sh", files, {"run.sh": ("the disk.\nsleep 0.01", "long.\nsleep 0.1")}))
    assert suspects_of(cause) == ["run.sh:2"], cause


@needs("node", "clang-14", "wasm-ld-14")
@pytest.mark.extended
@pytest.mark.measures
def test_webassembly_gets_its_source_file_and_the_changed_lines(project):
    files = {"dot.cpp": 'namespace kernels {\n[[gnu::noinline]] int dot(int n) {\n  int sum = 0;\n  return sum + n;\n}\n}\n'
                        'int unused() {\n  return 1;\n}\nextern "C" int run(int n) { return kernels::dot(n) + 1; }\n',
             "main.mjs": "import {readFileSync} from 'node:fs';\n(await WebAssembly.instantiate(readFileSync('dot.wasm'))).instance.exports.run(1e8);\n"}
    slower = files["dot.cpp"].replace("  return sum", "  for (volatile int i = 0; i < n; i = i + 1) sum += i;\n  return sum").replace("return 1", "return 2")
    # If clang links the module, it runs any wasm-opt that it finds, which removes the names.
    build = "clang-14 --target=wasm32 -O1 -c dot.cpp && wasm-ld-14 --no-entry --export=run dot.o -o dot.wasm"
    cause = cause_of(gate_change(project, "node main.mjs", files, {"dot.cpp": (files["dot.cpp"], slower)}, build=build))
    assert (cause["function"], cause["file"], suspects_of(cause)) == ("kernels::dot", "dot.cpp", ["dot.cpp:4"]), cause
