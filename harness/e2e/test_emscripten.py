"""Tests projects that Emscripten compiles for Node: what `init` sets up, and the sizes of their modules."""
import json
import random
import re
import shutil
import subprocess

import pytest
from conftest import BENCH_CPP, ROOT, WORK_H
from test_history_answers import page_facts
from test_init import add, config_of

needs_emscripten = [pytest.mark.extended, pytest.mark.skipif(not shutil.which("emcc"), reason="not installed: emscripten")]
AREA = "double area(double width, double height) { return width * height; }\n"
LINK = "--no-entry -sEXPORTED_FUNCTIONS=_area"
CMAKE = "cmake_minimum_required(VERSION 3.20)\nproject(demo C)\n"
CMAKE += f"if(EMSCRIPTEN)\nadd_executable(demo demo.c)\ntarget_link_options(demo PRIVATE {LINK})\nendif()\n"
BUILDS = {"cmake": {"CMakeLists.txt": CMAKE},
          "cmake with a relative path": {"CMakeLists.txt": CMAKE.replace("PRIVATE", "PRIVATE --pre-js=../first.js"), "first.js": "\n"},
          "nested cmake": {"js/CMakeLists.txt": "cmake_minimum_required(VERSION 3.20)\nproject(demo C)\n"
                           "set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_SOURCE_DIR}/binaries)\n"
                           f"add_executable(demo ../demo.c)\ntarget_link_options(demo PRIVATE {LINK})\n"},
          "make": {"Makefile": f"all:\n\ttrue\nweb: demo.c\n\temcc -O1 {LINK} demo.c -o demo.js\n"},
          "script": {"web/build-wasm.sh": f"mkdir -p build && emcc -O1 {LINK} demo.c -o build/demo.js\n"},
          "script in its folder": {"web/build.sh": f"emcc -O1 {LINK} -sSINGLE_FILE ../demo.c -o demo.js\n", "Makefile": "web:\n\temcc absent.c\n"},
          "emmake": {"web/Makefile": f"# Call it through emmake.\ndemo.js: ../demo.c\n\t$(CC) -O1 {LINK} ../demo.c -o demo.js\n"},
          "npm": {"CMakeLists.txt": CMAKE, "package.json": '{"scripts": {"build": "emcmake cmake -B build && cmake --build build"}}'}}

# It behaves like Google Benchmark without -sNODERAWFS, which can't write the file of --benchmark_out.
PROGRAM = """const has = (flag) => process.argv.some((argument) => argument.startsWith(flag));
if (has("--benchmark_out=")) process.exit(1);
if (has("--benchmark_list_tests")) {
  if (!has("--benchmark_filter")) console.log("first");
} else {
  const result = {name: "first", run_type: "iteration", iterations: 100000, real_time: 500, cpu_time: 500, time_unit: "ns"};
  console.log("hello\\n" + JSON.stringify({context: {host_name: "emscripten"}, benchmarks: [result]}, null, 2));
}
"""


def module_with(functions):
    """Returns a module whose functions have these names and sizes, with just enough structure to be read."""
    def sized(content):
        return bytes([len(content) & 127 | 128, len(content) >> 7]) + content
    code = bytes([len(functions)]) + b"".join(sized(random.Random(name).randbytes(size)) for name, size in functions.items())
    names = bytes([len(functions)]) + b"".join(bytes([i]) + sized(name.encode()) for i, name in enumerate(functions))
    return b"\0asm\1\0\0\0\x0a" + sized(code) + b"\0" + sized(sized(b"name") + b"\1" + sized(names))


def gate_growth(project, parse_bytes, *options):
    settings = 'schema = 1\n[build]\ncommands = ["mkdir -p out/CMakeFiles && cp module out/demo.wasm && cp module out/CMakeFiles/a.wasm"]\n'
    settings += '[[suite]]\nname = "other"\nkind = "command"\ncommand = "true"\n[gate]\ntolerance = "5%"\nfail_on = ["slower"]\n'
    for size in 1000, parse_bytes:
        (project.folder / "module").write_bytes(module_with({"print": 1000, "parse": size}))
        add(project, {"bench.toml": settings})
    gate = project.call("gate", "--base", "HEAD~1", "--json", *options)
    rows = [row for row in gate.json["results"] if row["benchmark"] != "other"]
    assert len(rows) == len({row["benchmark"] for row in rows}), rows
    return gate.code, {row["benchmark"]: row for row in rows}


def test_a_larger_module_fails_the_gate_and_its_row_names_the_function(theirs):
    code, rows = gate_growth(theirs, 1500)
    assert code == 1 and set(rows) == {"out/demo.wasm/size", "out/demo.wasm/gzip"}, rows
    row = rows["out/demo.wasm/size"]
    assert (row["verdict"], row["head"] - row["base"]) == ("slower", 500) and "code +500 B; functions: parse +500 B" in row["note"], row


def test_a_module_may_grow_within_the_tolerance(theirs):
    code, rows = gate_growth(theirs, 1060)
    assert code == 0 and rows["out/demo.wasm/size"]["head"] - rows["out/demo.wasm/size"]["base"] == 60, rows


def test_a_modules_size_has_no_memory_of_its_own(theirs):
    code, rows = gate_growth(theirs, 1060, "--metrics", "time,memory,peak")
    assert code == 0 and {row["metric"] for row in rows.values()} == {"B"}, rows


def gate_modules(project, command, files_of):
    """Commits two versions, of which the second has a larger module, and returns the rows of sizes that are red."""
    settings = f'schema = 1\n[build]\ncommands = [{json.dumps(command)}]\n[[suite]]\nname = "other"\nkind = "command"\ncommand = "true"\n'
    for size in 1000, 1500:
        add(project, {"bench.toml": settings + '[gate]\nfail_on = ["slower"]\n'} | files_of(size))
    gate = project.call("gate", "--base", "HEAD~1", "--json")
    assert gate.code == 1, gate.out + gate.err
    return {row["benchmark"]: (row["base"], row["head"]) for row in gate.json["results"]
            if row["verdict"] == "slower" and row["benchmark"].endswith("/size")}


def test_a_module_is_followed_if_its_name_has_a_hash(theirs):
    command = "mkdir -p out && rm -f out/* && for name in app worker; do cp $name out/$name-$(cat app worker | sha256sum | cut -c-8).wasm; done"
    red = gate_modules(theirs, command, lambda size: {"app": "a" * 3000, "worker": "w" * size})
    assert [(name[:11], sizes) for name, sizes in red.items()] == [("out/worker-", (1000, 1500))]


def test_a_committed_module_is_gated_unless_it_belongs_to_tests(theirs):
    red = gate_modules(theirs, "cp source dist/app.wasm", lambda size: {"source": "s" * size, "dist/app.wasm": "old", "tests/big.wasm": "t" * size})
    assert red == {"dist/app.wasm/size": (1000, 1500)}


def add_program(project, kind="benchmark"):
    add(project, {"speed.cjs": PROGRAM, "speed.wasm": "Could not compile benchmark re",
                  "bench.toml": f'schema = 1\n[[suite]]\nname = "speed"\nkind = "{kind}"\ncommand = "node speed.cjs"\n'})


def test_google_benchmark_needs_no_files_under_node(theirs):
    add_program(theirs)
    gate = theirs.call("gate", "--base", "HEAD", "--head", "HEAD", "--all", "--json")
    assert [(row["benchmark"], row["lane"], row["head"]) for row in gate.json["results"]] == [("first", "node", pytest.approx(5e-7))], gate.err


def test_catch2_under_node_is_refused_by_name(theirs):
    add_program(theirs, "catch2")
    listed = theirs.call("list")
    assert listed.code != 0 and "Catch2 can't be measured under Node" in listed.err, listed.err


@pytest.mark.parametrize("build", [pytest.param(name, marks=needs_emscripten) for name in BUILDS])
def test_init_gates_the_size_of_a_module(theirs, build):
    theirs.environment["NODE_PATH"] = "/usr/share/nodejs"  # Debian's Emscripten needs this with another Node.
    add(theirs, BUILDS[build] | {"demo.c": AREA})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and "the gate compares the size of" in result.out, result.out + result.err
    assert not (theirs.folder / "build").exists() and not (theirs.folder / "demo.wasm").exists()
    theirs.commit("measure")
    add(theirs, {"demo.c": "#include <stdio.h>\n" + AREA.replace("return", 'printf("%f", width); return')})
    gate = theirs.call("gate", "--base", "HEAD~1")
    assert gate.code == 1 and ("demo.js/size" if "folder" in build else "demo.wasm/size") in gate.out, gate.out + gate.err + config_of(theirs.folder)


@pytest.mark.parametrize("name", [pytest.param("bench_demo", marks=needs_emscripten)])
def test_init_says_that_a_plain_program_is_not_timed_under_node(theirs, name):
    theirs.environment["NODE_PATH"] = "/usr/share/nodejs"
    add(theirs, {"CMakeLists.txt": CMAKE.replace("(demo demo.c", f"({name} demo.c").replace("(demo PRIVATE", f"({name} PRIVATE"), "demo.c": AREA})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and f"left out: the times of {name} under Node" in result.out + result.err, result.out + result.err


@pytest.mark.parametrize("files", [pytest.param({"Makefile": "web:\n\temcc first.c\n", "build.sh": "emcc second.c\n"}, marks=needs_emscripten)])
def test_init_gives_the_error_of_each_build_that_it_has_tried(theirs, files):
    add(theirs, files)
    result = theirs.call("init", "--no-ci")
    assert "second.c" in (result.out + result.err).partition("; another build failed, too: ")[2], result.out + result.err


OUTSIDE = "emcc demo.c && touch ../changed"
OUTSIDE_BUILDS = {"Makefile": f"all:\n\ttrue\nweb:\n\t{OUTSIDE}\n", "build.sh": OUTSIDE, "package.json": json.dumps({"scripts": {"web": OUTSIDE}})}


@pytest.mark.parametrize("file", [pytest.param(name, marks=needs_emscripten) for name in OUTSIDE_BUILDS])
def test_init_runs_no_build_that_writes_outside_the_project(theirs, file):
    add(theirs, {file: OUTSIDE_BUILDS[file], "demo.c": "int main() {}\n"})
    result = theirs.call("init", "--no-ci")
    assert "WebAssembly isn't measured" in result.out + result.err and "`touch ../changed` in it" in result.out + result.err, result.out + result.err


MIX = """unsigned idle(unsigned seed) { return seed * 3; }
unsigned mix(unsigned rounds) {
  unsigned sum = 0;
  for (unsigned i = 0; i < rounds; ++i) sum = (sum * 31 + i) % 1000003;
  return sum;
}
"""
# With several imports, the copy of the module gets other minified names for them.
MAIN = """#include <stdio.h>
#include <stdlib.h>
#include <time.h>
unsigned mix(unsigned), idle(unsigned);
int main(int count, char** words) {
  const time_t now = time(0);
  fclose(fopen("/tmp/scratch", "w"));
  return !getenv("HOME") + !localtime(&now) + !malloc(count) + mix(5000000 * count) + idle(count) == 1;
}
"""


@pytest.mark.extended
@pytest.mark.measures
@pytest.mark.skipif(not shutil.which("emcc"), reason="not installed: emscripten")
def test_a_module_without_names_gets_its_function_and_keeps_its_bytes(theirs):
    theirs.environment["NODE_PATH"] = "/usr/share/nodejs"
    build = "emcc -O3 -c mix.c main.c && emcc -O3 -sWASM_ASYNC_COMPILATION=0 mix.o main.o -o demo.js"
    add(theirs, {"mix.c": MIX, "main.c": MAIN, ".gitignore": "*.o\ndemo.*\n",
                 "bench.toml": f'schema = 1\n[build]\ncommands = ["{build}"]\n[[suite]]\nname = "demo"\nkind = "command"\ncommand = "node demo.js"\n'})
    add(theirs, {"mix.c": MIX.replace("i < rounds", "i < 5 * rounds").replace("seed * 3", "seed * 5")})
    gate = theirs.call("gate", "--base", "HEAD~1", "--json")
    rows = {row["benchmark"]: row for row in gate.json["results"]}
    cause = rows["demo"]["cause"]
    assert (cause["function"], cause["file"], cause["suspects"][0]["line"]) == ("mix", "mix.c", 4), json.dumps(cause)
    subprocess.run(build, shell=True, cwd=theirs.folder, env=theirs.environment, check=True)
    assert rows["demo.wasm/size"]["head"] == (theirs.folder / "demo.wasm").stat().st_size


OPTIONS = {"workflow": {"web.yml": "run: >\n  emcmake cmake ..\n  -DCMAKE_BUILD_TYPE=Debug\n  -DWEB=ON\n"},
           "preset": {"CMakePresets.json": json.dumps({"version": 6, "configurePresets": [
               {"name": "base", "cacheVariables": {"WEB": True, "CMAKE_BUILD_TYPE": "Debug"}},
               {"name": "web", "inherits": "base", "toolchainFile": "$env{EMSDK}/Emscripten.cmake"}]})},
           "script": {"web.sh": "emcmake cmake -B out -DCMAKE_BUILD_TYPE=Debug -DROOT=$PWD \\\n  -DWEB=ON && make -DOTHER=1\n"}}


@pytest.mark.parametrize("place", [pytest.param(name, marks=needs_emscripten) for name in OPTIONS])
def test_init_takes_the_options_of_the_projects_own_build(theirs, place):
    theirs.environment["NODE_PATH"] = "/usr/share/nodejs"
    add(theirs, OPTIONS[place] | {"CMakeLists.txt": CMAKE.replace("if(EMSCRIPTEN)", "if(WEB)"), "demo.c": AREA})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and "the gate compares the size of" in result.out, result.out + result.err
    assert re.findall(r"-D[\w=]+", config_of(theirs.folder)) == ["-DCMAKE_BUILD_TYPE=Release", "-DWEB=ON"]


# Each of these fails where a project would download something.
FAILING_CMAKE = {
    "before project": CMAKE.replace("project(", "if(EMSCRIPTEN)\nset(IS_WEB ON)\nendif()\nproject(") + "if(NOT IS_WEB)\nmessage(FATAL_ERROR absent)\nendif()\n",
    "with benchmarks": CMAKE + 'option(BUILD_BENCHMARKS "" OFF)\nif(BUILD_BENCHMARKS)\nfind_package(benchmark 99 REQUIRED)\nendif()\n'}


@pytest.mark.parametrize("place", [pytest.param(name, marks=needs_emscripten) for name in FAILING_CMAKE])
def test_a_failure_that_the_module_does_not_need_leaves_its_size_gated(theirs, place):
    theirs.environment["NODE_PATH"] = "/usr/share/nodejs"
    add(theirs, {"CMakeLists.txt": FAILING_CMAKE[place], "demo.c": AREA})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and "the gate compares the size of" in result.out, result.out + result.err


def test_init_names_the_webassembly_half_if_the_native_one_fails(theirs):
    add(theirs, {"CMakeLists.txt": "message(FATAL_ERROR broken)\n", "web/build.sh": "emcc demo.c\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code != 0 and "WebAssembly isn't measured" in result.err, result.out + result.err


@pytest.mark.parametrize("name, kind", [("size.sh", "metric"), ("resize.sh", "command")])
def test_a_script_that_is_named_after_sizes_has_them_as_its_figures(theirs, name, kind):
    add(theirs, {name: 'echo "demo.js: 4000 bytes"; echo "demo.css: 300 bytes"\n'})
    result = theirs.call("init", "--no-ci", "--suite", f"sh {name}")
    assert result.code == 0 and f'kind = "{kind}"' in config_of(theirs.folder), result.out + result.err


@pytest.mark.parametrize("file, is_noted", [("web.cmake", True), ("README.md", False)])
def test_a_gate_says_if_a_change_may_only_reach_webassembly(theirs, file, is_noted):
    add(theirs, {"bench.toml": 'schema = 1\n[[suite]]\nname = "cost"\nkind = "metric"\ncommand = "echo METRIC cost=1"\nbetter = "less"\nexact = true\n'})
    add(theirs, {file: "if(EMSCRIPTEN)\n  add_compile_options(-fexceptions)\nendif()\n"})
    gate = theirs.call("gate", "--base", "HEAD~1")
    assert gate.code == 0 and ("WebAssembly isn't built or measured" in gate.out) == is_noted, gate.out + gate.err


@pytest.mark.extended
def test_the_manuals_example_builds_natively(tmp_path):
    """Its Emscripten build would have to download Google Benchmark."""
    subprocess.run(["cmake", "-S", ROOT / "docs/examples/pixels", "-B", tmp_path, "-DFETCHCONTENT_FULLY_DISCONNECTED=ON"], check=True)
    subprocess.run(["cmake", "--build", tmp_path], check=True)
    assert subprocess.check_output([tmp_path / "speed", "--benchmark_list_tests"], text=True) == "BM_Brighten\n"


def test_init_does_not_fail_for_a_script_that_only_names_emscripten(theirs):
    add(theirs, {"web.sh": "emcc demo.c\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and "WebAssembly isn't measured" in result.out, result.out + result.err


@pytest.mark.extended
def test_init_says_if_the_webassembly_half_is_not_measured(theirs):
    cmake = "cmake_minimum_required(VERSION 3.20)\nproject(demo CXX)\nif(EMSCRIPTEN)\nmessage(FATAL_ERROR \"needs zlib\")\nendif()\n"
    cmake += "find_package(benchmark REQUIRED)\nadd_executable(speed work.cpp)\ntarget_link_libraries(speed benchmark::benchmark)\n"
    add(theirs, {"CMakeLists.txt": cmake, "work.cpp": BENCH_CPP, "work.h": WORK_H})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and "WebAssembly isn't measured" in result.out, result.out + result.err
    assert not (theirs.folder / "build").exists(), "the project's own emcmake may need this folder"


@pytest.mark.extended
@pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")
def test_go_runs_as_webassembly(theirs):
    root = subprocess.run(["go", "env", "GOROOT"], capture_output=True, text=True, check=True).stdout.strip()
    theirs.environment["PATH"] += f":{root}/lib/wasm"
    # The first `go test` compiles Go's own library for WebAssembly, which takes over the default limit on a busy machine.
    add(theirs, {"go.mod": "module example.org/shop\n\ngo 1.27\n",
                 "shop_test.go": 'package shop\nimport "testing"\nfunc BenchmarkTotal(b *testing.B) { for b.Loop() {} }\n',
                 "bench.toml": 'schema = 1\n[[suite]]\nname = "wasm"\nkind = "go"\ncommand = "env GOOS=js GOARCH=wasm go test ."\nlimit = "20m"\n'})
    listed = theirs.call("list")  # Go's listing runs each benchmark.
    assert listed.code == 0 and "BenchmarkTotal" in listed.out, listed.out + listed.err
    ran = theirs.call("run", "--processes", "1", "--json")
    assert {(row["benchmark"], row["lane"]) for row in ran.json["results"]} == {("BenchmarkTotal", "node")}, ran.err


def test_the_report_compares_node_with_the_native_build(theirs):
    """The native stand-in has the processor's clock, and the one for Node the wall clock."""
    add_program(theirs)
    native = PROGRAM.replace('if (has("--benchmark_out=")) process.exit(1);', 'const out = process.argv.find((one) => one.startsWith("--benchmark_out="));')
    native = native.replace('console.log("hello\\n" + ', 'require("fs").writeFileSync(out.split("=")[1], ').replace("500", "250")
    settings = (theirs.folder / "bench.toml").read_text() + '[[suite]]\nname = "native"\ncommand = "node native.cjs"\n'
    add(theirs, {"native.cjs": native, "bench.toml": settings})
    ran = theirs.call("run")
    assert ran.code == 0, ran.out + ran.err
    assert [(platform, ratio) for platform, _, ratio in page_facts(theirs)["platforms"][0]["values"]] == [("native", 1), ("node", 2)]
