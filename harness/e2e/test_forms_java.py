"""Every form of JMH's benchmarks, against plain JMH (forms/checker.py), and the warm-up of our hook."""
import json
import shlex
import shutil
import subprocess
import time

import pytest
from conftest import ROOT, installed_tool
from forms.checker import USES_NEWEST, Built, Forms, rows_of
from install_tools import MAVEN, PINS
from test_init_languages import needs

SECONDS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "min": 60}
# The suite `options` has these, and others that only say how long to measure and where to write.
OPTIONS = "Options -p size=3,9 -opi 2 -bm sample"


def plain_results(built, arguments):
    built.shell(f"java -Djmh.ignoreLock=true -jar forms.jar {arguments} -rf json -rff plain.json")
    times = {}
    for result in json.loads((built.folder / "plain.json").read_text()):
        name = result["benchmark"] + "".join(f"/{key}={value}" for key, value in sorted(result.get("params", {}).items()))
        score, (above, below) = result["primaryMetric"]["score"], result["primaryMetric"]["scoreUnit"].split("/")
        times.setdefault(name, SECONDS[below] / score if above == "ops" else SECONDS[above] * score)
    return times


@needs("mvn", "javac")
class TestJmh(Forms):
    folder = "jmh"
    with_setup = ["Fixtures.invocation"]
    upgrade = f"sed 's|<version>1.37<|<version>RELEASE<|' '{PINS}/jmh/pom.xml' > pom.xml && {shlex.join(MAVEN)}"
    # Each form needs two JVMs, so the quick test only runs those that need the hook.
    run_options = ("--filter", "*größe*", "--filter", "*coldSingleShot", "--filter", "*trialAndIteration", "--filter", "*size=3")

    def build(self, built):
        built.environment["LC_ALL"] = "C"  # as in a container
        if not USES_NEWEST:
            shutil.copytree(installed_tool("jmh") / "lib", built.folder / "lib")
        super().build(built)

    def plain_names(self, built):
        quick = "-f 0 -wf 0 -wi 0 -i 1 -r 1ms"
        return plain_results(built, f"-e Options -bm avgt {quick}") | plain_results(built, f"{OPTIONS} {quick}")

    def plain_times(self, built):
        return plain_results(built, "-e Options") | plain_results(built, f"{OPTIONS} -jvmArgsPrepend -Dfactor=5")

    def test_every_form_ends_with_a_number_or_is_skipped(self, built):
        (built.folder / "torn_down.txt").unlink(missing_ok=True)
        super().test_every_form_ends_with_a_number_or_is_skipped(built)
        assert (built.folder / "torn_down.txt").exists(), "the hook ended the trial without its @TearDown"

    # test_warm_up_goes_on_until_the_time_has_settled() covers the rule.
    @pytest.mark.weekly
    @pytest.mark.measures
    @pytest.mark.parametrize("warm_up_s", [25, 3])
    def test_a_benchmark_that_needs_ten_seconds(self, built, warm_up_s):
        project = type(built.project)(built.folder.with_name(f"settling{warm_up_s}"), built.project.tool)
        project.folder.mkdir()
        project.write(Settling_dot_java=SETTLING.replace("WARM_UP_S", str(warm_up_s)), bench_dot_toml=SETTLING_TOML)
        settling = Built(project)
        settling.shell(f"cp -r '{built.folder}/lib' . && javac -cp 'lib/*' -processor org.openjdk.jmh.generators.BenchmarkProcessor -d classes *.java")
        start = time.monotonic()
        gate = settling.swarmperf("gate", "--base-build", ".", "--head-build", ".", "--all", "--tolerance", "10%")
        row, seconds = rows_of(gate)["forms.Settling.work"], time.monotonic() - start
        print(f"{row['base']} s, {row['verdict']} after {row['pairs']} pairs and {seconds:.0f} s")
        is_reported = "W126" in {finding["code"] for finding in gate["findings"]}
        assert is_reported == (warm_up_s < 10)
        if not is_reported:
            assert 1e-3 / 1.5 < row["base"] < 1e-3 * 1.5 and row["verdict"] == "same" and seconds < 240


# A call takes 14 ms for the first ten seconds, and then 1 ms. With less warm-up than that, the time falls steadily instead.
SETTLING = """package forms;
import org.openjdk.jmh.annotations.*;
@State(Scope.Thread)
public class Settling {
  double spentMs;
  @Benchmark @Warmup(iterations = WARM_UP_S, time = 1)
  public void work() {
    double ms = spentMs > 10_000 ? 1 : WARM_UP_S > 10 ? 14 : 14 - 13 * spentMs / 10_000;
    for (long end = System.nanoTime() + (long) (1e6 * ms); System.nanoTime() < end;) org.openjdk.jmh.infra.Blackhole.consumeCPU(5000);
    spentMs += ms;
  }
}
"""
SETTLING_TOML = """schema = 1\n[[suite]]\nname = "jmh"\nkind = "jmh"\ncommand = "java -cp 'classes:lib/*' org.openjdk.jmh.Main"\n"""

# For each made-up course of times, this prints how long the first process and a later one warm up, and whether the later one is unsteady.
COURSES = """package swarmperf;
import java.util.function.DoubleUnaryOperator;
public class Courses {
  static double warm(WarmUp warmUp, long calls, DoubleUnaryOperator time) {
    int done = 0;
    do warmUp.add(time.applyAsDouble(done / 5.0), calls, ++done / 5.0); while (!warmUp.isOver());
    return done / 5.0;
  }
  static void show(String name, double askedS, long calls, DoubleUnaryOperator time) {
    WarmUp first = new WarmUp(askedS, askedS != 50, WarmUp.UNKNOWN);
    double firstS = warm(first, calls, time);
    WarmUp later = new WarmUp(askedS, askedS != 50, first.neededS());
    System.out.println(name + " " + firstS + " " + warm(later, calls, time) + " " + later.isUnsteady());
  }
  public static void main(String[] arguments) {
    show("flat", 5, 100, s -> 1);
    show("flat_and_quick", 50, 1_000_000, s -> 1);
    show("disturbed", 25, 100, s -> s > 2 && s < 4 || s > 11 ? 2 : 1);
    show("step", 25, 100, s -> s < 10 ? 14 : 1);
    show("slope", 50, 100, s -> Math.max(1, 14 - 13 * s / 20));
    WarmUp ended = new WarmUp(25, true, WarmUp.UNKNOWN);
    for (int i = 1; i <= 10; ++i) ended.add(14, 100, i / 5.0);
    System.out.println("ended_by_the_limit 0 0 " + ended.isUnsteady());
    show("cut_short", 5, 100, s -> Math.max(1, 14 - 13 * s / 20));
  }
}
"""


@needs("javac")
def test_warm_up_goes_on_until_the_time_has_settled(tmp_path):
    (tmp_path / "Courses.java").write_text(COURSES)
    subprocess.run(["javac", "-d", tmp_path, tmp_path / "Courses.java", ROOT / "harness/languages/java/hooks/WarmUp.java"], check=True)
    lines = subprocess.run(["java", "-cp", tmp_path, "swarmperf.Courses"], check=True, capture_output=True, text=True).stdout.splitlines()
    found = {name: (float(first), float(later), unsteady == "true") for name, first, later, unsteady in map(str.split, lines)}
    assert found["flat"] == (5, 1, False) and found["flat_and_quick"] == (2, 1, False) and found["disturbed"] == (12, 1, False)
    for name, settled_s in ("step", 10), ("slope", 20):
        first_s, later_s, is_unsteady = found[name]
        assert settled_s < later_s < 1.2 * settled_s < first_s < 1.6 * settled_s and not is_unsteady, name
    assert found["cut_short"] == (5, 5, True) and found["ended_by_the_limit"][2]
