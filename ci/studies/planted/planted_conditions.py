"""Planted slowdowns that only show under the conditions of a plain run: late, after another benchmark, on several processors, in some runs, or in
the first one. They're smaller than the others, so the gate runs with its default settings."""
from dataclasses import replace as with_fields

import planted_cpp
import planted_go
import planted_javascript
import planted_python
from planted_case import FAST, Case, Files, Language, replace

EXTRA = replace("EXTRA = 0", "EXTRA = 1")


def case(before: Files, changed_file: str, *, runs: int = 3, time_pattern: str = "") -> Case:
    return Case(before, {changed_file: EXTRA}, plain_runs=runs, time_pattern=time_pattern, has_default_settings=True)


def go(body: str, head: str = "", benchmarks: str = "") -> Files:
    return {"shop.go": f"package shop\n\n{head}\n\nconst EXTRA = 0\n\n{body}\n",
            "shop_test.go": planted_go.BENCH.replace("func BenchmarkDigest", benchmarks + "\nfunc BenchmarkDigest")}


GO = {
    "cost_after_most_of_a_second": case(go(
        f"var start time.Time\n\nfunc Digest() uint32 {{\n    if start.IsZero() {{ start = time.Now() }}\n"
        f"    if time.Since(start) > 800*time.Millisecond {{ return spin({FAST} * (1 + 3*EXTRA)) }}\n    return spin({FAST})\n}}", 'import "time"'), "shop.go"),
    "unchanged_code_after_a_changed_benchmark": case(go(
        f"var rounds = {FAST}\n\n//go:noinline\nfunc Load() uint32 {{\n    rounds = {FAST} + EXTRA*{FAST}/2\n    return spin({FAST})\n}}\n\n"
        "func Digest() uint32 { return spin(rounds) }",
        benchmarks="func BenchmarkLoad(b *testing.B) {\n    for i := 0; i < b.N; i++ { sink += Load() }\n}\n"), "shop.go"),
    "faster_on_one_processor_only": case(go(
        f"func Digest() uint32 {{ return spin({FAST} + EXTRA*(runtime.NumCPU()*{FAST} - 13*{FAST}/10)) }}", 'import "runtime"'), "shop.go"),
}


def cpp(body: str, bench: str = planted_cpp.BENCH) -> Files:
    return {"shop.cpp": f'#include "spin.h"\n#include <sched.h>\nconstexpr unsigned EXTRA = 0;\n{body}\n', "bench.cpp": bench}


CPP_FILL = "void fill();\nstatic void BM_Fill(benchmark::State& state) { for (auto _ : state) fill(); }\nBENCHMARK(BM_Fill);\nBENCHMARK(BM_Digest);"
CPP_CPU_CLOCK = "#include <time.h>\nstatic double spent() { static const clock_t start = clock(); return double(clock() - start) / CLOCKS_PER_SEC; }\n"
CPP = {
    "cost_within_the_commands_min_time": with_fields(case(cpp(
        f"{CPP_CPU_CLOCK}unsigned digest() {{ return spin(10 * {FAST} * (spent() > 1.5 ? 1 + 3 * EXTRA : 1)); }}"), "shop.cpp"),
        by_hand=f"{planted_cpp.BUILD} && build/shop_bench --benchmark_min_time=2", suite_options=" --benchmark_min_time=2"),
    "changed_function_only_runs_after_another_benchmark": case(cpp(
        f"static bool is_filled;\nvoid fill() {{ is_filled = spin({FAST}) | 1; }}\n"
        f"__attribute__((noinline)) unsigned search() {{ return spin({FAST} * (1 + EXTRA)); }}\n"
        f"unsigned digest() {{ return is_filled ? search() : spin({FAST}); }}", planted_cpp.BENCH.replace("BENCHMARK(BM_Digest);", CPP_FILL)), "shop.cpp"),
    "rare_sleep": case(cpp(
        f"{CPP_CPU_CLOCK}unsigned digest() {{\n  static double next = 0.3;\n  if (EXTRA && spent() > next) {{ usleep(300000); next += 0.3; }}\n"
        f"  return spin(10 * {FAST});\n}}"), "shop.cpp", time_pattern=r"BM_Digest +(?P<number>\S+) ns"),
}


def python(body: str, **tests: str) -> Files:
    return {"shop/__init__.py": f"import os\n\nfrom .spin import spin\n\nEXTRA = 0\n{body}\n",
            **{f"benchmarks/{name}.py": text for name, text in tests.items()}}


PYTHON = {
    "cost_within_min_rounds": case(python(
        f"calls = 0\n\n\ndef digest():\n    global calls\n    calls += 1\n    return spin({FAST} * (1 + 3 * EXTRA if calls > 14000 else 1))",
        test_shop="import pytest\nimport shop\n\n\n@pytest.mark.benchmark(min_rounds=20000)\ndef test_digest(benchmark):\n    benchmark(shop.digest)\n"),
        "shop/__init__.py"),
    "state_from_another_file": case(python(
        f"rounds = {FAST}\n\n\ndef load():\n    global rounds\n    rounds = {FAST} + EXTRA * {FAST} // 2\n    return spin({FAST})\n\n\n"
        "def digest():\n    return spin(rounds)",
        test_loading="import shop\n\n\ndef test_load(benchmark):\n    benchmark(shop.load)\n"), "shop/__init__.py"),
}


def javascript(body: str, bench: str = planted_javascript.BENCH) -> Files:
    return {"src/index.js": f"import os from 'node:os';\nimport {{ spin }} from './spin.js';\nconst EXTRA = 0;\n{body}\n", "bench/digest.js": bench}


JAVASCRIPT = {
    "cost_within_its_iterations": case(javascript(
        f"let calls = 0;\nexport function digest() {{ return spin(++calls > 200000 ? {FAST} * (1 + 3 * EXTRA) : {FAST}); }}",
        planted_javascript.BENCH.replace("time: 100", "time: 100, iterations: 300000")), "src/index.js"),
    "work_for_each_processor": case(javascript(
        f"const shards = 1 + EXTRA * (os.availableParallelism() - 1);\nexport function digest() {{ return spin({FAST} * shards); }}"), "src/index.js"),
}

PROGRAM = "python3 shop.py"
PROGRAMS = Language(
    programs=("python3",),
    files={".gitignore": "*.index\n", "data/items.txt": "one\n"},
    by_hand=f"git clean -fdxq; start=$(date +%s%N); {PROGRAM}; echo took $(($(date +%s%N) - start)) ns",
    time_pattern=r"took (?P<number>\d+) ns",
    init_options=("--kind", "command", "--suite", PROGRAM),
    cases={
        "mostly_faster_and_sometimes_far_slower": case({"shop.py": (
            "import random\n\nEXTRA = 0\nsum(range(int(3e6 * (1 + EXTRA * (7 if random.random() < 0.2 else -0.4)))))\n")}, "shop.py", runs=60),
        "index_beside_its_input": case({"shop.py": (
            "import os\n\nEXTRA = 0\nif not os.path.exists('data/items.index'):\n"
            "    open('data/new.index', 'w').write(str(sum(range(3000000 * (1 + 2 * EXTRA)))))\n"
            "    os.rename('data/new.index', 'data/items.index')\nprint(open('data/items.index').read())\n")}, "shop.py"),
    })


def with_conditions(language: Language, cases: dict[str, Case]) -> Language:
    return with_fields(language, cases={**language.cases, **cases})


LANGUAGES = {"cpp": with_conditions(planted_cpp.CPP, CPP), "go": with_conditions(planted_go.GO, GO), "python": with_conditions(planted_python.PYTHON, PYTHON),
             "javascript": with_conditions(planted_javascript.JAVASCRIPT, JAVASCRIPT), "programs": PROGRAMS}
