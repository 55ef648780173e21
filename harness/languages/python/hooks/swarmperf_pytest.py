"""The plugin that swarmperf loads into pytest. It works with Python 3.6 and newer.

It has no assertions, so pytest needn't spend time on rewriting it: PYTEST_DONT_REWRITE
"""
import contextlib
import gc
import inspect
import json
import os
import re
import statistics
import sys
import time
from typing import Any, Callable, Dict, Generator, Iterator, List, Set, Tuple

import pytest
from _pytest.runner import runtestprotocol
from swarmperf_allocations import JOB, Counter
from swarmperf_beside import timed_part, wait_for_other
from swarmperf_capture import without_capturing
from swarmperf_functions import recorder
from swarmperf_parameters import restore_names, save_names
from swarmperf_stacks import IS_SAMPLING, sampling_stacks
from swarmperf_threads import let_threads_rest, watching_threads
from swarmperf_timing import HAS_JIT, SHORTEST_JIT_RUN_S, OwnLength, Timer, listing_run, run_for, warm_up, with_waiting
from swarmperf_unawaited import watched

MIN_ROUND_S = 1e-4  # reading the clock then takes less than 1 % of a round
WARM_UP_SHARE = 0.15  # as a fraction of the measuring time
CODSPEED_WARM_UP_SHARE = 0.3
CODSPEED_DEFAULT_S = 3
EXIT_S = 0.3  # about how long pytest takes to set up its first test, report and exit
NO_TESTS_EXIT = 5
MOST_RUNS, MOST_RUNS_S = 20, 1.0  # limits for repeating a test with too few rounds: a count, and seconds
MOST_SINGLE_CALLS, MOST_SINGLE_CALLS_S = 200, 0.1  # the same for a test with one round
COLD_CALL_S = 2e-4  # cold caches and a cold interpreter add less than this to a first call

with open(os.environ["SWARMPERF_QUESTION"]) as file:
    question = json.load(file)
positions = {name: position for position, name in enumerate(question["wanted"])}
left_out = set(question.get("left_out", ()))  # These tests and files failed in an earlier listing.
own_length_limit_s = question.get("own_length_limit", 0)
wall_clock = time.perf_counter  # A test may replace time.perf_counter.
has_own_loop = question["is_plain"] or not positions  # A listing has no positions.
measured: List[Dict[str, Any]] = []
fixed_rounds: List[Tuple[List[float], int]] = []  # For each call of pedantic(), this has the tool's own list of rounds, and the calls in one.
wide_setup_s = 0.0  # This time was spent on fixtures that outlive a test.
failed_tests: Set[str] = set()
is_repeating = False
collects_garbage = True  # whether the garbage collector was on when the current test began

# pytest-benchmark runs `git describe --dirty` when it's loaded, which is after this plugin. Each benchmark would then seem to use
# every file of the checkout, so git finds no repository until pytest begins to load the project's own code.
users_git_folder = os.environ.get("GIT_DIR")
os.environ["GIT_DIR"] = os.devnull


@contextlib.contextmanager
def measuring() -> Iterator[None]:
    """Wraps only the calls of the benchmarked function, not the test's setup and assertions."""
    if is_repeating:  # The first run has shown the threads, and reading them takes longer than a single call.
        with sampling_stacks():
            yield
        return
    let_threads_rest()
    with timed_part(current_test()), watching_threads(), sampling_stacks():
        yield


class TimedCalls:
    """Times a batch of calls, and keeps the result of the last one."""

    def __init__(self, timer: Timer, function: Callable[..., Any], args: Any, kwargs: Any) -> None:
        self.call = timer, function, args, kwargs
        self.result = None

    def __call__(self, calls: int) -> float:
        timer, function, args, kwargs = self.call
        others = range(calls - 1)
        start = timer()
        self.result = None  # a result that stayed alive would change how the next call's memory is allocated
        for _ in others:
            function(*args, **kwargs)
        self.result = function(*args, **kwargs)
        return timer() - start


def warm_up_test(time_calls: TimedCalls, asked_s: float) -> None:
    if not warm_up(time_calls, asked_s=asked_s):
        with open(question["answer"] + ".unsteady", "a") as file:
            file.write(json.dumps(current_test()) + "\n")


def measure_plain_run(time_calls: TimedCalls, asked_warm_up_s: float, own: OwnLength) -> Tuple[float, int]:
    """Returns the total time and the number of calls."""
    if not positions:
        return listing_run(time_calls)
    warm_up_test(time_calls, asked_warm_up_s)
    calls = question.get("calls", 0)
    return (time_calls(calls), calls) if calls else run_for(question["seconds"], time_calls, own=own, own_limit_s=own_length_limit_s)


def current_test() -> str:
    return os.environ["PYTEST_CURRENT_TEST"].rsplit(" (", 1)[0]


def count_allocations(function: Callable[..., Any], args: Any, kwargs: Any) -> Tuple[float, Any]:
    """Returns the time and the result of one more call, because the tool and the test expect them."""
    with without_capturing():
        Counter(current_test()).count_function(function, args, kwargs)
    start = time.perf_counter()
    result = function(*args, **kwargs)
    return max(time.perf_counter() - start, 1e-9), result


def add_measured(operations: int, data: List[float]) -> None:
    test = current_test()
    measured.append({"fullname": test, "name": test, "stats": {"iterations": operations, "data": data}})


def codspeed_length(arguments: Dict[str, Any]) -> OwnLength:
    """Takes the arguments of WallTimeInstrument.measure(). Before version 4, a mark has no options."""
    marked_s = getattr(arguments.get("marker_options"), "max_time", None)
    given_ns = getattr(arguments["self"].config, "max_time_ns", None) or 0
    return OwnLength(marked_s or 1e-9 * given_ns or CODSPEED_DEFAULT_S)


def observe_codspeed() -> None:
    """Hooks pytest-codspeed, because its result file omits the individual rounds, and that file's name isn't known in advance."""
    try:
        from pytest_codspeed.instruments.walltime import BenchmarkStats, WallTimeInstrument
    except ImportError:
        return
    summarize = BenchmarkStats.from_list.__func__

    def from_list(cls: type, times: List[float], **others: Any) -> Any:
        add_measured(others["iter_per_round"], [each / others["iter_per_round"] * 1e-9 for each in times])
        return summarize(cls, times, **others)

    def observed(measure: Callable[..., Any]) -> Callable[..., Any]:
        parameters = list(inspect.signature(measure).parameters)

        def observed_measure(*args: Any, **kwargs: Any) -> Any:
            if JOB and "fn" in parameters:
                function, *arguments = args[parameters.index("fn"):]
                elapsed, result = count_allocations(function, arguments, kwargs)
                add_measured(1, [elapsed])
                return result
            if question["is_plain"] and collects_garbage:
                gc.enable()  # the tool has turned it off
            with measuring():
                if "fn" not in parameters:
                    result = measure(*args, **kwargs)
                    fixed_rounds.append((measured[-1]["stats"]["data"], measured[-1]["stats"]["iterations"]))
                    return result
                function, *arguments = args[parameters.index("fn"):]
                function = watched(function)
                args = (*args[:parameters.index("fn")], function, *arguments)
                time_calls = TimedCalls(time.perf_counter, function, arguments, kwargs)
                if not has_own_loop:
                    return measure(*args, **kwargs)
                total, calls = measure_plain_run(time_calls, 0, codspeed_length(dict(zip(parameters, args))))
            add_measured(calls, [total / calls])
            return time_calls.result
        return observed_measure

    BenchmarkStats.from_list = classmethod(from_list)
    for name in {"measure", "measure_pedantic"} & set(vars(WallTimeInstrument)):
        setattr(WallTimeInstrument, name, observed(getattr(WallTimeInstrument, name)))


def observe_fixture(fixture_class: Any) -> None:
    """Hooks pytest-benchmark, whose marks and options may hide costs by using a CPU clock or by turning off the garbage collector."""
    def observed(measure: Callable[..., Any], has_fixed_rounds: bool) -> Callable[..., Any]:
        def observed_measure(*args: Any, **kwargs: Any) -> Any:
            fixture = args[0]
            args = (fixture, watched(args[1]), *args[2:])
            if JOB and has_fixed_rounds:
                return Counter(current_test()).count_calls_by(lambda target: measure(fixture, target, *args[2:], **kwargs), args[1])
            if JOB and not fixture.disabled:
                elapsed, result = count_allocations(args[1], args[2:], kwargs)
                fixture._make_stats(1).update(elapsed)
                return result
            asked_warm_up_s = fixture._max_time if fixture._warmup else 0
            own = OwnLength(asked_warm_up_s + fixture._max_time, fixture._min_rounds)
            if question["is_in_pair"] or question["is_plain"]:
                fixture._timer = with_waiting(fixture._timer)
            if question["is_plain"]:
                fixture._disable_gc, fixture._max_time = False, question["seconds"]
            elif question["is_short"]:
                fixture._max_time = SHORTEST_JIT_RUN_S if HAS_JIT else question["seconds"]
            with measuring():
                if fixture.disabled:
                    return measure(*args, **kwargs)
                if has_fixed_rounds:
                    result = measure(*args, **kwargs)
                    fixed_rounds.append((fixture.stats.stats.data, fixture.stats.iterations))
                    return result
                time_calls = TimedCalls(fixture._timer, args[1], args[2:], kwargs)
                if not has_own_loop:
                    if HAS_JIT:
                        warm_up_test(time_calls, asked_warm_up_s)
                    return measure(*args, **kwargs)
                total, calls = measure_plain_run(time_calls, asked_warm_up_s, own)
            fixture._make_stats(calls).update(total)
            return time_calls.result
        return observed_measure

    fixture_class._raw = observed(fixture_class._raw, False)
    fixture_class._raw_pedantic = observed(fixture_class._raw_pedantic, True)


def patch_calibration(fixture_class: Any) -> None:
    """Makes pytest-benchmark calibrate on warm code. It derives the length and number of its rounds from the first call, which may
    take ten times as long as later ones. One version could then time single calls for 10 ms, while the other times loops for 60 ms."""
    calibrate = fixture_class._calibrate_timer

    def calibrate_again(self: Any, runner: Callable[[range], float]) -> Tuple[float, int, range]:
        self._min_time = max(self._min_time, MIN_ROUND_S)
        duration, count, loop = calibrate(self, runner)
        if duration < self._max_time / 3:  # otherwise there's only time for the minimum number of rounds anyway
            duration, count, loop = calibrate(self, runner)
            rounds = [duration]
            while sum(rounds) < WARM_UP_SHARE * self._max_time:
                rounds.append(max(runner(loop), MIN_ROUND_S / 10))
            duration = statistics.median(rounds)
        return duration, count, loop

    fixture_class._calibrate_timer = calibrate_again


def pytest_sessionstart(session: Any) -> None:
    recorder.forget_children()  # pytest-benchmark has run git
    if session.config.getoption("codspeed", False):
        return observe_codspeed()
    from pytest_benchmark.fixture import BenchmarkFixture
    observe_fixture(BenchmarkFixture)
    if question["is_in_pair"]:  # the times of single runs stay comparable with earlier ones
        patch_calibration(BenchmarkFixture)


@pytest.hookimpl(trylast=True)
def pytest_make_parametrize_id(config: Any, val: Any) -> Any:
    """pytest 9.2 numbers a text of over 100 characters. A path's length depends on where its version was built, but its name mustn't."""
    is_path_in_project = isinstance(val, str) and str(config.rootdir) in val
    return val.encode("unicode_escape").decode() if is_path_in_project and len(val) > 100 else None


def is_benchmark(item: Any) -> bool:
    names = set(getattr(item, "fixturenames", ()))
    if item.config.getoption("codspeed", False):
        names.update(mark.name for mark in item.iter_markers())
    return bool(names & {"benchmark", "codspeed_benchmark"})


def shares_parameters(item: Any) -> bool:
    """Whether a fixture that outlives the test has parameters. pytest then orders the tests to minimise that fixture's setups."""
    definitions = getattr(getattr(item, "_fixtureinfo", None), "name2fixturedefs", {})
    return any(each.scope != "function" for name in getattr(getattr(item, "callspec", None), "params", ()) for each in definitions.get(name, ()))


@pytest.hookimpl(hookwrapper=True)
def pytest_collection_modifyitems(items: List[Any]) -> Iterator[None]:
    """Keeps only the requested tests, since `-k test_1` also selects test_10. In a pair, they run in the requested order,
    but tests of the same module or class stay together, because they share fixtures."""
    names_file = os.environ.get("SWARMPERF_TEST_NAMES")
    if names_file and positions:
        restore_names(items, names_file, question["wanted"])
    elif names_file:
        save_names([item for item in items if is_benchmark(item)], names_file)
    yield
    if positions:
        items[:] = [item for item in items if item.nodeid in positions]
    items[:] = [item for item in items if item.nodeid not in left_out]
    if not question["is_in_pair"] or any(shares_parameters(item) for item in items):
        return
    items.sort(key=lambda item: positions[item.nodeid])
    first: Dict[str, int] = {}
    for item in items:
        for node in item.listchain():
            first.setdefault(node.nodeid, positions[item.nodeid])
    items.sort(key=lambda item: [first[node.nodeid] for node in item.listchain()])


@pytest.hookimpl(hookwrapper=True)
def pytest_ignore_collect() -> Iterator[None]:
    """Signals to swarmperf's tracer (opened_files.cpp) that pytest probes a file only to find tests."""
    os.access("/swarmperf/ignore-probes", os.F_OK)
    yield
    os.access("/swarmperf/heed-probes", os.F_OK)


def pytest_collection_finish() -> None:
    """Reports what a process costs apart from its tests, which decides how many benchmarks share one."""
    if not positions:
        with open(question["answer"] + ".start_s", "w") as file:
            file.write(str(time.process_time() + EXIT_S))


def record_progress(event: str, name: str) -> None:
    """If a test fails or ends the process during a listing, swarmperf lists the others without it."""
    if not positions:
        with open(question["answer"] + ".started", "a") as file:
            file.write(json.dumps({event: name}) + "\n")


def pytest_runtest_logstart(nodeid: str) -> None:
    """A listing runs every benchmark once. If it times out, swarmperf names the test from this line."""
    if not positions:
        os.write(1, f"\nswarmperf: running {nodeid}\n".encode(errors="replace"))
    record_progress("started", nodeid)


def pytest_runtest_logreport(report: Any) -> None:
    if report.failed:
        failed_tests.add(report.nodeid)
    if report.when == "teardown" and report.nodeid not in failed_tests:
        record_progress("finished", report.nodeid)


def record_skip(report: Any) -> None:
    reason = report.longrepr[2] if isinstance(report.longrepr, tuple) else "it's expected to fail"
    with open(question["answer"] + ".skipped", "a") as file:
        file.write(json.dumps({"name": report.nodeid, "reason": reason.replace("Skipped: ", "", 1).split("\n")[0]}) + "\n")


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: Any) -> Generator[None, Any, None]:
    """Skipped benchmarks aren't in the tool's results, but the gate has to say that it didn't measure them."""
    report = (yield).get_result()
    if report.skipped and not positions and is_benchmark(item):
        record_skip(report)


def is_module(collector: Any) -> bool:
    return isinstance(collector, pytest.Module) and not isinstance(collector, getattr(pytest, "Package", ()))


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report(collector: Any) -> Generator[None, Any, None]:
    """A module that can't be imported mustn't cost the others' benchmarks, so it only fails if one of its own is wanted. If a
    whole module is skipped, as by importorskip(), only its text can show that it has benchmarks."""
    if not is_module(collector):
        yield
        return
    name = collector.nodeid
    if name in left_out:
        collector.collect = list
    record_progress("started", name)
    report = (yield).get_result()
    if not report.failed:
        record_progress("finished", name)
    elif positions and not any(wanted.split("::")[0] == name for wanted in positions):
        report.outcome, report.longrepr, report.result = "passed", None, []
    if report.skipped and not positions:
        with contextlib.suppress(OSError), open(getattr(collector, "path", None) or collector.fspath, "rb") as file:
            if b"benchmark" in file.read():
                record_skip(report)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: Any) -> Iterator[None]:
    global collects_garbage
    collects_garbage = gc.isenabled()
    with recorder.benchmark(item.nodeid):
        yield


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any) -> Iterator[None]:
    global wide_setup_s
    started_s = wall_clock()
    yield
    if fixturedef.scope != "function":
        wide_setup_s += wall_clock() - started_s


@contextlib.contextmanager
def keeping_wide_fixtures(item: Any, nextitem: Any) -> Iterator[None]:
    """After the last test of a class, module or session, pytest tears down their fixtures. This delays that until the test has been repeated."""
    state = item.session._setupstate
    tear_down = state.teardown_exact
    delayed: List[Any] = []

    def tear_down_test(*arguments: Any) -> None:
        if fixed_rounds:
            delayed[:] = [*arguments[:-1], nextitem]  # Before version 6.3, pytest also passes the test itself.
            arguments = *arguments[:-1], item.parent
        tear_down(*arguments)

    state.teardown_exact = tear_down_test
    try:
        yield
    finally:
        del state.teardown_exact
        if delayed:
            tear_down(*delayed)


def repeat_test(item: Any, nextitem: Any, most_runs: int, until_s: float) -> List[float]:
    """Runs a test again, with new fixtures of its own, and as often as the other version does. Returns the new rounds."""
    global is_repeating
    results = measured if item.config.getoption("codspeed", False) else item.config._benchmarksession.benchmarks
    (first, iterations), known = fixed_rounds[0], len(results)
    rounds: List[float] = []
    has_passed = is_repeating = True
    for _ in range(most_runs - 1):
        is_short = (sum(first) + sum(rounds)) * iterations < question["seconds"] / 2
        if not wait_for_other(has_passed and is_short and wall_clock() < until_s):
            break
        has_passed = all(report.passed for report in runtestprotocol(item, log=False, nextitem=nextitem))
        if has_passed:
            rounds.extend(each for again, _ in fixed_rounds[1:] for each in again)
        del results[known:], fixed_rounds[1:]
    is_repeating = False
    return rounds


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item: Any, nextitem: Any) -> Iterator[None]:
    """benchmark.pedantic() has a fixed number of rounds, which may be over in a microsecond. A test may rely on that number, so the
    whole test runs again."""
    if JOB or not question["is_in_pair"]:
        yield
        return
    fixed_rounds.clear()
    started_s = wall_clock() - wide_setup_s
    with keeping_wide_fixtures(item, nextitem):
        yield
        if len(fixed_rounds) != 1:
            return
        started_s += wide_setup_s
        rounds, iterations = fixed_rounds[0]
        if len(rounds) > 1:
            rounds.extend(repeat_test(item, nextitem, MOST_RUNS, started_s + MOST_RUNS_S))
            return
        limit_s = question["seconds"] if IS_SAMPLING else min(question["seconds"], MOST_SINGLE_CALLS_S)
        # One interrupt can take longer than all calls together, so their mean would be too noisy.
        typical = statistics.median(repeat_test(item, nextitem, MOST_SINGLE_CALLS, started_s + limit_s) or rounds)
        # If the first call of either version does more than later ones, the test is about that call.
        if wait_for_other(rounds[0] - typical < max(COLD_CALL_S / iterations, typical / 2)):
            rounds[0] = typical


def pytest_sessionfinish(session: Any) -> None:
    recorder.report()
    if left_out and session.exitstatus == NO_TESTS_EXIT:
        session.exitstatus = 0
    # Summaries and the last collections can take a quarter of a second, and swarmperf only reads the warnings.
    if session.testsfailed == 0 and session.exitstatus == 0:
        session.config.option.no_summary = True
        warnings = getattr(session.config.pluginmanager.get_plugin("terminalreporter"), "stats", {}).get("warnings", ())
        for line in dict.fromkeys(warning.message.split("\n")[0] for warning in warnings):
            os.write(1, f"\n{line}\n".encode(errors="replace"))
    if hasattr(gc, "freeze"):
        gc.freeze()
    if session.config.getoption("codspeed", False):
        with open(question["answer"], "w") as file:
            json.dump({"machine_info": {}, "benchmarks": measured}, file)


# pytest-benchmark runs other programs to describe the machine and the commit. That takes longer than most measurements,
# and swarmperf doesn't use the result.
@pytest.hookimpl(tryfirst=True, optionalhook=True)
def pytest_benchmark_generate_machine_info(config: Any) -> Dict[str, str]:
    return {}


@pytest.hookimpl(tryfirst=True, optionalhook=True)
def pytest_benchmark_generate_commit_info(config: Any) -> Dict[str, str]:
    return {}


# The next two hooks override settings that a project has for its ordinary test runs. Coverage costs time and expects all tests to
# run, pytest-benchmark measures nothing under pytest-xdist, and there are no saved results to compare against.
@pytest.hookimpl(hookwrapper=True)
def pytest_load_initial_conftests(early_config: Any, args: List[str]) -> Iterator[None]:
    os.environ.pop("GIT_DIR", None)
    if users_git_folder is not None:
        os.environ["GIT_DIR"] = users_git_folder
    early_config.known_args_namespace.no_cov = True
    # The option may come from a configuration file, so swarmperf has added the options of pytest-benchmark, which may not be installed.
    if getattr(early_config.known_args_namespace, "codspeed", False):
        args[:] = [word for word in args if not re.match("--benchmark-(enable$|only$|[a-z-]+=)", word)]
    yield


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: Any) -> None:
    if hasattr(config.option, "numprocesses"):
        config.option.numprocesses, config.option.dist, config.option.tx = 0, "no", []
    for kept in "autosave", "compare", "compare_fail", "cprofile", "histogram", "save":
        setattr(config.option, "benchmark_" + kept, None)
    if config.getoption("codspeed", False):
        os.environ["CODSPEED_PROFILE_FOLDER"] = os.path.dirname(question["answer"])  # Its results stay out of the project.
        config.option.codspeed_mode = "walltime"
        typed = {word.partition("=")[0] for word in sys.argv}
        if "--codspeed-warmup-time" not in typed:
            config.option.codspeed_warmup_time = CODSPEED_WARM_UP_SHARE * question["seconds"]
        if "--codspeed-max-time" not in typed and not own_length_limit_s:
            config.option.codspeed_max_time = max(question["seconds"], 1e-6)
