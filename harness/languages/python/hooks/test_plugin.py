"""Tests how swarmperf's plugin changes the measurements of pytest-benchmark."""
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


def run_pytest(folder, test, *options, **extra):
    """Returns the benchmarks in pytest-benchmark's file."""
    (folder / "clock.py").write_text(CLOCK)
    (folder / "test_work.py").write_text("import clock\nimport gc\nimport time\nimport pytest\n" + test)
    question = {"wanted": ["test_work.py::test_work"], "seconds": 0.06, "answer": "answer", "is_plain": False, "is_short": False, "is_in_pair": False, **extra}
    (folder / "question").write_text(json.dumps(question))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    environment |= {"PYTHONPATH": f"{pathlib.Path(__file__).parent}:{folder}", "PYTHONDONTWRITEBYTECODE": "1", "SWARMPERF_QUESTION": "question"}
    run = subprocess.run([sys.executable, "-m", "pytest", "-p", "swarmperf_pytest", "--benchmark-timer=clock.read", "--benchmark-max-time=0.06",
                          "--benchmark-json=answer", *options], cwd=folder, env=environment, capture_output=True, text=True)
    assert run.returncode == 0, run.stdout + run.stderr
    return json.loads((folder / "answer").read_text())["benchmarks"]


def measured(folder, test="def test_work(benchmark):\n    benchmark(clock.work)\n", **extra):
    (result,) = run_pytest(folder, test, **extra)
    stats = result["stats"]
    return stats["iterations"], stats["total"] * stats["iterations"]


def test_a_slow_first_call_does_not_shorten_the_measurement_of_a_pair(tmp_path):
    calls_in_round, seconds = measured(tmp_path, is_in_pair=True)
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


@pytest.mark.parametrize(("rounds", "runs", "in_pair", "calls"), [(10, 99, True, 200), (10, 3, True, 30), (1, 99, True, 1), (10, 99, False, 10)],
                         ids=["repeated", "until it fails", "a single round", "not in a pair"])
def test_a_test_with_few_fixed_rounds_runs_again_with_new_fixtures(tmp_path, rounds, runs, in_pair, calls):
    test = "import swarmperf_pytest\nswarmperf_pytest.MOST_RUNS_S = 1e9\n" + PEDANTIC.format(rounds=rounds, runs=runs)
    assert measured(tmp_path, test, is_in_pair=in_pair) == (1, pytest.approx(calls * 1e-6, rel=0.01))


SINGLE_CALL = """
import swarmperf_pytest
swarmperf_pytest.MOST_SINGLE_CALLS, swarmperf_pytest.MOST_SINGLE_CALLS_S = 6, 1e9
costs = iter([{first}, 1e-6, 1e-6, 5e-5, 1e-6, 1e-6])


def work():
    clock.now += next(costs)


def test_work(benchmark):
    benchmark.pedantic(work)
"""


@pytest.mark.parametrize(("first", "reported"), [(2e-5, 1e-6), (2e-3, 2e-3)], ids=["cold caches", "work of its own"])
def test_a_single_call_is_repeated_unless_the_first_one_does_more(tmp_path, first, reported):
    assert measured(tmp_path, SINGLE_CALL.format(first=first), is_in_pair=True, seconds=1e9) == (1, pytest.approx(reported, rel=0.01))


WIDE_FIXTURE = """
import swarmperf_pytest
swarmperf_pytest.MOST_SINGLE_CALLS, swarmperf_pytest.MOST_SINGLE_CALLS_S = 3, 1e9


def logged(name):
    with open("log", "a") as file:
        print(name, file=file, flush=True)
        yield
        print("end of", name, file=file)


@pytest.fixture(scope="{scope}")
def wide():
    yield from logged("wide")


@pytest.fixture
def own():
    yield from logged("own")


def test_work(benchmark, wide, own):
    benchmark.pedantic(clock.work)
"""


@pytest.mark.parametrize("scope", ["module", "session"])
def test_a_repeated_test_keeps_the_fixtures_that_outlive_it(tmp_path, scope):
    run_pytest(tmp_path, WIDE_FIXTURE.format(scope=scope), is_in_pair=True, seconds=1e9)
    assert (tmp_path / "log").read_text().splitlines() == ["wide", *["own", "end of own"] * 3, "end of wide"]


def test_a_name_keeps_its_parameters_from_a_set_with_another_hash_seed(tmp_path, monkeypatch):
    test = "@pytest.mark.parametrize('case', list({(letter,) for letter in 'abcdefgh'}))\ndef test_work(benchmark, case):\n    benchmark(clock.work)\n"
    monkeypatch.setenv("SWARMPERF_TEST_NAMES", str(tmp_path / "names"))

    def parameters(seed, wanted):
        monkeypatch.setenv("PYTHONHASHSEED", seed)
        return {each["fullname"]: each["params"] for each in run_pytest(tmp_path, test, wanted=wanted, seconds=0.001, is_plain=True)}

    listed = parameters("1", [])
    assert len(listed) == 8 and parameters("2", list(listed)) == listed


def test_a_listing_calls_a_slow_benchmark_only_once(tmp_path):
    test = "def work():\n    clock.now += 1\n\ndef test_work(benchmark):\n    benchmark(work)\n    assert clock.now < 2\n"
    assert measured(tmp_path, test, wanted=[], seconds=0) == (1, pytest.approx(1))


RARE_COST = """
def work():
    assert gc.isenabled()
    clock.calls += 1
    clock.now += 0.01 + (1 if clock.calls % 100 == 0 else 0)
    return clock.calls


@pytest.mark.benchmark(max_time=0.001, disable_gc=True)
def test_work(benchmark):
    assert benchmark(work) == clock.calls
"""


def test_a_plain_run_has_one_value_with_rare_costs_and_garbage_collection(tmp_path):
    (result,) = run_pytest(tmp_path, RARE_COST, is_plain=True, seconds=50)
    assert result["stats"]["data"] == [pytest.approx(0.02, rel=0.03)]


def test_a_pair_counts_a_sleep_even_if_the_test_chose_processor_time(tmp_path):
    test = "@pytest.mark.benchmark(timer=time.process_time)\ndef test_work(benchmark):\n    benchmark(time.sleep, 0.01)\n"
    (result,) = run_pytest(tmp_path, test, is_in_pair=True)
    assert result["stats"]["min"] >= 0.01


def test_a_pair_runs_only_the_requested_tests_in_order_and_keeps_modules_together(tmp_path):
    tests = "".join(f"def test_{number}(benchmark):\n    benchmark(clock.work)\n" for number in (1, 2, 10))
    (tmp_path / "test_more.py").write_text("import clock\n" + tests)
    wanted = ["test_work.py::test_2", "test_more.py::test_1", "test_work.py::test_1"]
    results = run_pytest(tmp_path, tests, wanted=wanted, seconds=0.001, is_in_pair=True, is_short=True)
    assert [result["fullname"] for result in results] == [wanted[0], wanted[2], wanted[1]]
