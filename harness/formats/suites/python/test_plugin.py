"""What swarmperf's plugin changes in the measurements of pytest-benchmark."""
import json
import os
import pathlib
import subprocess
import sys

import pytest

pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")

# By this clock, the first call takes 2 ms, and each later one a microsecond.
CLOCK = """now, calls = 0.0, 0


def read():
    global now
    now += 1e-9
    return now


def work():
    global now, calls
    now += 1e-6 if calls else 2e-3
    calls += 1
"""


def measured(folder, test="def test_work(benchmark):\n    benchmark(clock.work)\n", **variables):
    (folder / "clock.py").write_text(CLOCK)
    (folder / "test_work.py").write_text("import clock\nimport pytest\n" + test)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    environment |= {"PYTHONPATH": f"{pathlib.Path(__file__).parent}:{folder}", "PYTHONDONTWRITEBYTECODE": "1", **variables}
    subprocess.run([sys.executable, "-m", "pytest", "-p", "swarmperf_pytest", "--benchmark-timer=clock.read", "--benchmark-max-time=0.06",
                    "--benchmark-json=answer"], cwd=folder, env=environment, check=True, capture_output=True)
    (result,) = json.loads((folder / "answer").read_text())["benchmarks"]
    stats = result["stats"]
    return stats["iterations"], stats["total"] * stats["iterations"]


def test_a_slow_first_call_does_not_shorten_the_measurement_of_a_pair(tmp_path):
    calls_in_round, seconds = measured(tmp_path, SWARMPERF_IN_PAIR="1")
    assert calls_in_round >= 100 and seconds == pytest.approx(0.06, rel=0.05)


def test_a_single_run_is_measured_as_pytest_benchmark_does(tmp_path):
    assert measured(tmp_path) == (1, pytest.approx(30e-6, rel=0.05))


PEDANTIC = """
clock.work()
allowed = list(range({runs}))


@pytest.fixture
def inputs():
    return list(range({rounds}))


def test_work(benchmark, inputs):
    benchmark.pedantic(lambda: (inputs.pop(), clock.work()), rounds={rounds})
    assert not inputs
    allowed.pop()
"""


@pytest.mark.parametrize(("rounds", "runs", "in_pair", "calls"), [(10, 99, "1", 200), (10, 3, "1", 30), (1, 99, "1", 1), (10, 99, "", 10)],
                         ids=["repeated", "until it fails", "a single round", "not in a pair"])
def test_a_test_with_few_fixed_rounds_runs_again_with_new_fixtures(tmp_path, rounds, runs, in_pair, calls):
    test = "import swarmperf_pytest\nswarmperf_pytest.MOST_RUNS_S = 1e9\n" + PEDANTIC.format(rounds=rounds, runs=runs)
    assert measured(tmp_path, test, SWARMPERF_IN_PAIR=in_pair) == (1, pytest.approx(calls * 1e-6, rel=0.01))
