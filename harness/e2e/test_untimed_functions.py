"""Tests that a comparison names the changed functions that only run before the timing."""
from typing import Any

import pytest
from test_cause import GO
from test_init_languages import needs
from test_late_changes import NATIVE, PYTEST, SCRIPT, commit, findings, needs_node
from test_unchanged import gate

pytestmark = pytest.mark.extended

# In each language, load() runs in the setup, look_up() in the first call, and price() in every call. Each of them has a 11, which the test edits.
CPP = NATIVE | {"parse.cpp": """volatile int number;
int load() { return number + 11; }
__attribute__((noinline)) int look_up() { return number - 11; }
void price(long calls) {
  static const int cached = look_up();
  for (long i = 0; i < calls; ++i) number = cached ^ 11;
}
""", "bench.cpp": """#include <benchmark/benchmark.h>
int load();
void price(long calls);
static void BM_price(benchmark::State& s) {
  load();
  while (s.KeepRunningBatch(s.max_iterations)) price(s.max_iterations);  // It's only entered once, like the others.
}
BENCHMARK(BM_price);
BENCHMARK_MAIN();
"""}
GOLANG = GO | {"t.go": """package table

var cached int

//go:noinline
func load() int { return cached + 11 }

//go:noinline
func look_up() int { return cached - 11 }

func price() int {
\tif cached == 0 {
\t\tcached = look_up()
\t}
\treturn cached ^ 11
}
""", "t_test.go": GO["t_test.go"].replace("+= Total()", "+= price()").replace("\tfor", "\tload()\n\tb.ResetTimer()\n\tfor")}
PYTHON = {"bench.toml": PYTEST, "test_shop.py": "import shop\nshop.load()\ndef test_price(benchmark): benchmark(shop.price)\n",
          "shop.py": "import functools\ndef load(): return 11\n@functools.cache\ndef look_up(): return -11\ndef price(): return look_up() ^ 11\n"}
JAVASCRIPT = SCRIPT | {"shop.mjs": """let cached;
export function load() { return 11; }
function look_up() { return -11; }
export function price() { return (cached ??= look_up()) ^ 11; }
""", "bench.mjs": 'import {Bench} from "tinybench";\nimport {load, price} from "./shop.mjs";\nload();\nawait new Bench().add("price", price).run();\n'}


def untimed_after_edit(project: Any, files: dict[str, str], source: str) -> list[str]:
    commit(project, files)
    commit(project, {source: files[source].replace("11", "12")})
    note = findings(gate(project, "--tolerance", "50%")[0])["N054"]
    return [name.split()[0].split(".")[-1] for name in note.partition("isn't covered: ")[2].split(", ")]


@pytest.mark.parametrize("files, source", [
    (CPP, "parse.cpp"), (PYTHON, "shop.py"), pytest.param(JAVASCRIPT, "shop.mjs", marks=needs_node),
    pytest.param(GOLANG, "t.go", marks=[needs("go"), pytest.mark.weekly]),  # The case of C++ covers the breakpoints.
], ids=["cpp", "python", "javascript", "go"])
def test_a_setup_and_a_cached_call_are_not_covered(project: Any, files: dict[str, str], source: str) -> None:
    project.git("rm", "-q", "bench.cpp", "work.h")
    assert untimed_after_edit(project, files, source) == ["load", "look_up"]


def test_a_function_is_covered_if_another_benchmark_times_it(project: Any) -> None:
    second = "static void BM_load(benchmark::State& s) { for (auto _ : s) load(); }\nBENCHMARK(BM_load);\n"
    assert untimed_after_edit(project, CPP | {"bench.cpp": CPP["bench.cpp"] + second}, "parse.cpp") == ["look_up"]
