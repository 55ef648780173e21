"""Every form of Go's benchmarks, against the plain `go test` (forms/checker.py)."""
import re

from forms.checker import Forms
from test_init_languages import needs


@needs("go")
class TestGo(Forms):
    folder = "go"
    skipped = {"BenchmarkSkipped"}

    def plain_times(self, built, time="0.2s"):
        output = built.shell(f"go test -run='^$' -bench=. -benchtime={time}")
        return {name: float(ns) * 1e-9 for name, ns in re.findall(r"^(Benchmark\S+?)(?:-\d+)?\s+\d+\s+(\S+) ns/op", output, re.M)}

    def plain_names(self, built):
        return self.plain_times(built, "1x")
