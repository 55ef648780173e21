"""Runs one real gate in each language: the real tool measures a commit that does four times the work."""
import shutil
import sys

import pytest
from conftest import ROOT, TOOL, installed_tool
from test_init import add
from test_init_languages import needs


def cpp():
    return "benchmark", 'command = "./bench"', ["c++ -O1 bench.cpp work.cpp -lbenchmark -lpthread -o bench"], {
        "work.cpp": "unsigned work(unsigned x) { for (unsigned i = 0; i < STEPS; ++i) x = (x ^ x >> 7) * 31 + i; return x; }\n",
        "bench.cpp": "#include <benchmark/benchmark.h>\nunsigned work(unsigned);\n"
                     "void mix(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(work(1)); }\nBENCHMARK(mix);\nBENCHMARK_MAIN();\n"}


def go():
    return "go", 'command = "./work.test"', ["go test -c -o work.test ."], {
        "go.mod": "module example.org/work\n\ngo 1.18\n",
        "work.go": "package work\n\nfunc Work(x int) int {\n\tfor i := 0; i < STEPS; i++ { x = (x^x>>7)*31 + i }\n\treturn x\n}\n",
        "work_test.go": 'package work\n\nimport "testing"\n\nvar sink int\n\n'
                        "func BenchmarkMix(b *testing.B) { for i := 0; i < b.N; i++ { sink = Work(i) } }\n"}


def java():
    build = [f"cp -r '{installed_tool('jmh')}/lib' .", "javac -cp 'lib/*' -processor org.openjdk.jmh.generators.BenchmarkProcessor -d classes *.java"]
    return "jmh", "command = \"java -cp 'classes:lib/*' org.openjdk.jmh.Main -wi 2 -w 100ms\"", build, {
        "Work.java": "package shop;\nclass Work { static int work(int x) { for (int i = 0; i < STEPS; ++i) x = (x ^ x >> 7) * 31 + i; return x; } }\n",
        "Speed.java": "package shop;\npublic class Speed { @org.openjdk.jmh.annotations.Benchmark public int mix() { return Work.work(1); } }\n"}


def javascript():
    return "tinybench", 'command = "node bench.mjs"', [f"mkdir -p node_modules && cp -r '{ROOT}/node_modules/tinybench' node_modules"], {
        "work.mjs": "export function work(x) { for (let i = 0; i < STEPS; ++i) x = (x * 31 + i) % 1000003; return x; }\n",
        "bench.mjs": 'import {Bench} from "tinybench";\nimport {work} from "./work.mjs";\nlet x = 1;\nawait new Bench().add("mix", () => x = work(x)).run();\n'}


def python():
    pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    return "pytest", f"command = \"'{sys.executable}' -m pytest\"", ["true"], {
        "work.py": "def work():\n    return sum(range(STEPS))\n",
        "test_work.py": "from work import work\n\n\ndef test_mix(benchmark):\n    benchmark(work)\n"}


def rust():
    installed_tool("crates")
    return "divan", 'built_by = "cargo bench --bench speed"', ["true"], {
        "Cargo.toml": '[package]\nname = "work"\nversion = "1.0.0"\nedition = "2021"\n[[bench]]\nname = "speed"\nharness = false\n'
                      '[dev-dependencies]\ndivan = { version = "0.1", default-features = false }\n[profile.bench]\nopt-level = 0\n',
        "src/lib.rs": "pub fn work() -> u32 {\n    (0..STEPS).fold(1, |x: u32, i| (x ^ x >> 7).wrapping_mul(31).wrapping_add(i))\n}\n",
        "benches/speed.rs": "#[divan::bench]\nfn mix() -> u32 { work::work() }\nfn main() { divan::main() }\n"}


@pytest.mark.parametrize("language", [cpp, pytest.param(go, marks=needs("go")), javascript, python,
                                      pytest.param(java, marks=[pytest.mark.weekly, needs("javac", "mvn")]),  # test_forms_java.py is quicker.
                                      pytest.param(rust, marks=[pytest.mark.extended, needs("cargo")])])
def test_four_times_the_work_fails_the_gate(theirs, tmp_path, language):
    kind, start, build, files = language()
    program = shutil.copytree(theirs.tool.parent, tmp_path / "program", symlinks=True)
    for library in TOOL.parent.glob("swarmperf-*.so"):  # Without them, the versions can't share a core.
        shutil.copy(library, program)
    theirs.tool = program / "swarmperf"
    files["bench.toml"] = f'schema = 1\n[build]\ncommands = {build}\n[[suite]]\nname = "speed"\nkind = "{kind}"\n{start}\nlong_run = "0.1s"\n'
    for steps in 5000, 20000:
        add(theirs, {name: text.replace("STEPS", str(steps)) for name, text in files.items()})
    gate = theirs.call("gate", "--base", "HEAD~1", "--no-cause", "--layout", "as-built", "--tolerance", "50%", "--json")
    assert gate.code == 1 and list(gate.verdicts().values()) == ["slower"], gate.out + gate.err
    assert 2 < gate.json["results"][0]["ratio"] < 8
