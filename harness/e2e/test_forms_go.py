"""Every form of Go's benchmarks, compared with the plain `go test` (forms/checker.py)."""
import json
import re

import pytest
from forms.checker import Forms
from test_init_languages import needs

PRINTED = "a line\nand a part of one"


@needs("go")
class TestGo(Forms):
    """The newest release is the one that the weekly job installs."""
    folder = "go"
    with_setup = ["BenchmarkLoopStopTimer", "BenchmarkCleanup"]
    refused = {"BenchmarkInsteadOfTime/score": "accuracy", "BenchmarkInsteadOfTime/nothing": "no number"}
    skipped = {"BenchmarkSkipped", "BenchmarkRun/skipped", "options:BenchmarkShort"}
    constant = {"options:BenchmarkOtherPackage"}

    def build(self, built):
        """Like a gate's build, this one adds swarmperf's files to the package testing."""
        built.swarmperf("list", "--kind", "go", "--suite", "go test -o forms.test -bench=Counted .")

    def plain_times(self, built, time="0.1s"):
        times = {}
        for prefix, command in built.suites():
            command = command.replace("./forms.test", "go test .").replace("-test.", "-")
            output = built.shell(command + f" -benchtime {time}" * ("-benchtime" not in command) + " -bench ." * ("-bench" not in command))
            if "-json" in command:
                output = "".join(json.loads(line).get("Output", "") for line in output.splitlines())
            suffix = "" if "-cpu" in command else "-" + built.shell("nproc").strip()
            for name, value, unit in re.findall(r"^(Benchmark\S+) *\t *\d+(?:\t *(\S+) (\S+))?", output.replace(PRINTED, ""), re.M):
                times[prefix + name.removesuffix(suffix)] = float(value or 0) * (1e-9 if unit == "ns/op" else 1)
        return times

    def plain_names(self, built):
        return self.plain_times(built, "1x")

    def test_run_parallel_takes_turns_even_if_its_threads_get_only_one_core(self, built):
        for processors, is_parallel in ("1", False), ("1,2", True):
            built.shell(f"rm -f summary* && touch summary && SWARMPERF_THREAD_CHECK=1 SWARMPERF_CLOCK_SUMMARY=summary ./forms.test -test.run=NONE "
                        f"-test.bench=Parallel -test.cpu {processors} -test.benchtime=10ms")
            own_ns = int((built.folder / "summary.measured").read_text().split()[0])
            assert (own_ns == 0) == is_parallel


@needs("go")
@pytest.mark.extended
def test_a_repetition_of_run_parallel_hands_out_many_iterations_at_once(theirs):
    """Otherwise, we'd measure how its threads contend for a counter."""
    source = """package x

import ("reflect"; "testing")

func BenchmarkTiny(b *testing.B) {
    b.RunParallel(func(pb *testing.PB) {
        if b.N > 1e6 && reflect.ValueOf(pb).Elem().FieldByName("grain").Uint() < 10 { panic("too fine a grain") }
        if reflect.TypeOf(*pb).Size() != 128 || reflect.ValueOf(pb).Pointer()%128 != 0 { panic("it shares a cache line") }
        for pb.Next() {}
    })
}
"""
    theirs.write(**{"go.mod": "module x\n\ngo 1.18\n", "x_test.go": source})
    result = theirs.call("run", "--kind", "go", "--suite", "go test .", "--processes", "1", "--json")
    assert result.code == 0 and result.json["results"] and not result.json["failures"], result.out + result.err
