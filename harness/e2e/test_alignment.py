"""Tests that a verdict averages over the offsets that a function can have in its cache line. The suite computes its times from the
address of a function, so nothing depends on the machine's speed."""
import pytest
from test_init_languages import needs

pytestmark = pytest.mark.extended

TOML = 'schema = 1\n[build]\ncommands = ["make"]\n[[suite]]\nname = "shop"\ncommand = "./bench"\n'
MAIN = r"""#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
double put(void);
int main(int count, char** words) {
  const char* out = "";
  int repetitions = 1;
  double seconds = 0.01;
  for (int i = 1; i < count; ++i) {
    if (strstr(words[i], "--benchmark_list_tests")) return !strstr(words[count - 1], "filter") && puts("put") < 0;
    if (strstr(words[i], "--benchmark_out=")) out = strchr(words[i], '=') + 1;
    sscanf(words[i], "--benchmark_repetitions=%d", &repetitions);
    sscanf(words[i], "--benchmark_min_time=%lf", &seconds);
  }
  FILE* file = fopen(out, "w");
  if (!file) return 1;
  fputs("{\"context\": {}, \"benchmarks\": [", file);
  for (int i = 0; i < repetitions; ++i) {
    const double ns = put() * (1 + 1e-6 * (clock() % 1000));
    fprintf(file, "%s{\"name\": \"put\", \"iterations\": %.0f, \"real_time\": %f, \"cpu_time\": %f, \"time_unit\": \"ns\"}", i ? "," : "",
            1.4e9 * seconds / ns, ns, ns);
  }
  return fputs("]}", file) < 0;
}
"""


def commit_put(project, quick_offset: int, factor: float) -> str:
    project.write(put_dot_c=f"double put(void) {{\n  volatile long at = (long)put;\n  return {factor} * (at % 64 == {quick_offset} ? 1000 : 1600);\n}}\n")
    return project.commit("a version")


@needs("make", "ld.lld", "cc")
def test_alignment_neither_causes_nor_hides_a_change(theirs):
    theirs.shares_machine = True
    theirs.write(bench_dot_toml=TOML, main_dot_c=MAIN, Makefile="bench: main.c put.c\n\tcc -O2 main.c put.c -o bench\n")
    base, moved, slower = commit_put(theirs, 0, 1), commit_put(theirs, 32, 1), commit_put(theirs, 32, 1.1)
    for head, verdict, change in (moved, "same", 0), (slower, "slower", 0.1):
        result = theirs.call("gate", "--base", base, "--head", head, "--all", "--seed", "1", "--json")
        (row,) = result.json["results"]
        assert row["verdict"] == verdict and abs(row["change"] - change) < 0.01, result.out
        (note,) = [finding["text"] for finding in result.json["findings"] if finding["code"] == "N131"]
        assert "60 %" in note
