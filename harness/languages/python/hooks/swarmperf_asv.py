"""Lists or measures benchmarks with asv's runner. It works with Python 3.6 and newer.

Arguments: the folder of the benchmarks, and a request file with the benchmarks, the seconds for each and the result path.
"""
import gc
import importlib
import itertools
import json
import os
import pickle
import statistics
import subprocess
import sys
import timeit
import traceback
import types
from typing import Any, Dict, List, Tuple

from swarmperf_asv_matrix import LABEL_VARIABLE, run_combinations, settings_file

run_combinations()
label = os.environ.get(LABEL_VARIABLE, "")
original_environment = dict(os.environ)  # the modules below remove their variables

from swarmperf_allocations import JOB, Counter  # noqa: E402
from swarmperf_beside import timed_part  # noqa: E402
from swarmperf_functions import recorder  # noqa: E402
from swarmperf_stacks import sampling_stacks  # noqa: E402
from swarmperf_threads import descendants_of, let_threads_rest, threads_of, watching_threads  # noqa: E402
from swarmperf_timing import HAS_JIT, SHORTEST_JIT_RUN_S, OwnLength, calls_per_batch, run_for, warm_up, with_waiting  # noqa: E402
from swarmperf_unawaited import watched  # noqa: E402

try:
    from asv_runner._aux import update_sys_path
    from asv_runner.discovery import disc_benchmarks, get_benchmark_from_name
except ImportError:  # before asv 0.6
    from asv.benchmark import disc_benchmarks, get_benchmark_from_name, update_sys_path  # type: ignore[no-redef]
try:
    from asv_runner.benchmarks.mark import SkipNotImplemented
except ImportError:
    SkipNotImplemented = ()  # type: ignore[assignment,misc]

BATCHES = 10  # two versions are compared batch by batch only if both have the same number of batches
DEFAULT_SAMPLES = 10

import_module = importlib.import_module  # A listing replaces the original.


def names_of(benchmark: Any) -> List[str]:
    if not benchmark.params:
        return [benchmark.name + label]
    return ["%s(%s)%s" % (benchmark.name, ", ".join(values), label) for values in itertools.product(*benchmark.params)]


def function_of(name: str) -> str:
    return name.split("(")[0].split(" [")[0]


def index_of(name: str, names: List[str]) -> int:
    """A parameter may be a set, whose text has another order with each hash seed."""
    reordered = [other for other in names if sorted(other) == sorted(name)]
    return names.index(reordered[0] if len(reordered) == 1 else name)


def record_progress(event: str, name: str) -> None:
    with open(question["answer"] + ".started", "a") as file:
        file.write(json.dumps({event: name}) + "\n")


def import_for_listing(name: str, package: Any = None) -> types.ModuleType:
    """If a module of benchmarks can't be imported, swarmperf lists the others without it."""
    top, _, part = name.partition(".")
    if top != os.path.basename(root) or not part:
        return import_module(name, package)
    if part in question.get("left_out", ()):
        return types.ModuleType(name)
    record_progress("started", part)
    module = import_module(name, package)
    record_progress("finished", part)
    return module


def list_all() -> None:
    update_sys_path(root)
    importlib.import_module = import_for_listing
    for benchmark in disc_benchmarks(root):
        for name in names_of(benchmark):
            print("asv benchmark: " + name, flush=True)


def own_samples(benchmark: Any) -> Tuple[int, float]:
    """Returns how many samples asv would take, and the seconds of each. `repeat` is a count, or the lowest and highest count and a time."""
    repeat = getattr(benchmark, "repeat", 0) or DEFAULT_SAMPLES
    return int(repeat[1] if isinstance(repeat, (tuple, list)) else repeat), getattr(benchmark, "sample_time", 0)


def use_own_timing(benchmark: Any, seconds: float, asked_warm_up_s: float, samples: int, sample_s: float) -> None:
    """Adds our warm-up to asv's loop, or replaces that loop with a plain run, whose garbage collector stays on."""
    if question["is_plain"]:
        for module in timeit, sys.modules[type(benchmark).__module__]:
            setattr(module, "gc", types.SimpleNamespace(**{**vars(gc), "disable": lambda: None}))

    def benchmark_timing(timer: Any, *limits: Any, number: int, **others: Any) -> Any:
        benchmark.has_settled = warm_up(timer.timeit, number, asked_warm_up_s)
        if not question["is_plain"]:
            return type(benchmark).benchmark_timing(benchmark, timer, *limits, number=number, **others)
        own = OwnLength(0 if number else samples * sample_s, samples * max(number, 1))
        if isinstance(timer, timeit.Timer):
            number = number or calls_per_batch(timer)
        total, calls = run_for(seconds, timer.timeit, number, own, question.get("own_length_limit", 0))
        return [total], calls

    benchmark.benchmark_timing = benchmark_timing


def set_up_cache(benchmark: Any) -> Any:
    """asv calls setup_cache() in another process, so its memory isn't part of a benchmark's peak."""
    if benchmark.setup_cache_key is None:
        return None
    if benchmark.type != "peakmemory":
        return benchmark.do_setup_cache()
    child = os.fork()
    if child == 0:
        try:
            with open("cache.pickle", "wb") as file:
                pickle.dump(benchmark.do_setup_cache(), file)
            os._exit(0)
        except BaseException:
            traceback.print_exc()
            os._exit(1)
    if os.waitpid(child, 0)[1] != 0:
        sys.exit(1)
    with open("cache.pickle", "rb") as saved:
        return pickle.load(saved)


def count_allocations(benchmark: Any, name: str) -> None:
    """Replaces asv's loop with an allocation count. timeit reads its clock before and after the calls, which starts and stops the counter."""
    def benchmark_timing(timer: Any, *limits: Any, number: int, **others: Any) -> Tuple[List[float], int]:
        counter = Counter(name)

        def toggle() -> int:
            if counter.paused.value:
                counter.start()
            else:
                counter.stop()
            return 0

        clock, timer.timer = timer.timer, toggle
        counter.count(timer.timeit, fixed_operations=number)
        timer.timer = clock
        return [max(timer.timeit(1), 1e-9)], 1

    benchmark.benchmark_timing = benchmark_timing


def find(name: str) -> Any:
    if os.path.isfile(os.path.join(root, *name.split(".")) + ".py"):  # The listing couldn't import this module, and swarmperf wants to know why.
        update_sys_path(root)
        import_module(os.path.basename(root) + "." + name)
    return get_benchmark_from_name(root, function_of(name))


def measure(name: str) -> Dict[str, Any]:
    benchmark, seconds = find(name), question["seconds"]
    if question["is_short"] and HAS_JIT:
        seconds = SHORTEST_JIT_RUN_S
    if benchmark.params:
        benchmark.set_param_idx(index_of(name, names_of(benchmark)))

    class Limits:  # overrides the suite's limits, but not its `number`, as some functions work only once after their setup
        repeat = (3, 100000, seconds)
        warmup_time = min(0.1, seconds / 4)
        sample_time = min(0.01, seconds / (3 * BATCHES))

    asked_warm_up_s, asked_samples = getattr(benchmark, "warmup_time", 0), own_samples(benchmark)
    if benchmark.type == "time":
        benchmark._attr_sources.insert(0, Limits)
    cache = set_up_cache(benchmark)
    if hasattr(benchmark, "set_cache"):
        benchmark.set_cache(cache)
    elif cache is not None:
        benchmark.insert_param(cache)
    if benchmark.do_setup():
        return {"skipped": "its setup skips it"}
    has_own_timer = hasattr(benchmark, "timer")  # A timeraw_ benchmark has none, because a new Python times it.
    if benchmark.type == "time" and has_own_timer and (question["is_in_pair"] or question["is_plain"]):
        benchmark.timer = with_waiting(benchmark.timer)
    if benchmark.type == "time" and (question["is_plain"] or (HAS_JIT and has_own_timer)):
        use_own_timing(benchmark, seconds, asked_warm_up_s, *asked_samples)
    if benchmark.type == "time" and has_own_timer and JOB:
        count_allocations(benchmark, name)
    if benchmark.type == "time" and has_own_timer:
        benchmark.func = watched(benchmark.func)
    let_threads_rest()
    try:
        with timed_part(name), recorder.benchmark(name), watching_threads(), sampling_stacks():
            result = benchmark.do_run()
    except SkipNotImplemented as error:
        return {"skipped": str(error) or "it skips itself"}
    finally:
        benchmark.do_teardown()
    if result is None or result != result:
        return {"skipped": "it has no result"}
    if benchmark.type != "time":
        return {"metric": benchmark.type, "unit": benchmark.unit, "values": [float(result)], "operations": 1}
    samples = result["samples"]
    count = min(BATCHES, len(samples))
    values = [statistics.median(samples[i * len(samples) // count:(i + 1) * len(samples) // count]) for i in range(count)]
    return {"metric": "time", "unit": "s", "values": values, "operations": result["number"] * len(samples) // count,
            "steady": getattr(benchmark, "has_settled", True)}


def run_and_report(name: str) -> None:
    result_fields = measure(name)
    recorder.report()
    with open(question["answer"], "a") as file:
        file.write(json.dumps({"name": name, **result_fields}) + "\n")


def run_in_new_python(name: str) -> None:
    subprocess.call([*command, name], env=original_environment, cwd=original_folder)


def run_in_fork(name: str) -> None:
    sys.stdout.flush()
    child = os.fork()
    if child != 0:
        os.waitpid(child, 0)
        return
    try:
        enter_new_folder()
        run_and_report(name)
    except BaseException:
        traceback.print_exc()
    finally:
        for process in getattr(sys.modules.get("multiprocessing"), "active_children", list)():
            process.terminate()  # a pool would outlive this process, which skips the exit handlers
        os._exit(0)


def run_all(names: List[str]) -> None:
    """Like asv, imports the benchmarks once, and forks a process for each, so that none sees the state that another left behind.

    Some benchmarks need a new interpreter: peak memory would include the imports of other benchmarks, a trial can't follow a fork, and threads and
    children don't survive one. A benchmark that fails gets no result, and swarmperf then requests it alone.
    """
    is_trial = "SWARMPERF_FUNCTIONS" in original_environment
    isolated = [name for name in names if is_trial or function_of(name).split(".")[-1].startswith(("peakmem_", "PeakMem"))]
    others = [name for name in names if name not in isolated]
    for name in isolated:
        run_in_new_python(name)
    for name in others:
        find(name)
    threads = threads_of("self")
    can_fork = len(threads) == 1 and not descendants_of(threads)
    for name in others:
        (run_in_fork if can_fork else run_in_new_python)(name)


def set_variables() -> None:
    """Sets those of asv's variables that don't describe a build."""
    folder = os.path.dirname(settings_file(root)) or original_folder
    variables = {"ASV": "true", "ASV_CONF_DIR": folder, "ASV_ENV_DIR": sys.prefix, "ASV_ENV_TYPE": "existing",
                 "ASV_ENV_NAME": "existing"}
    for name, value in variables.items():
        os.environ.setdefault(name, value)


def enter_new_folder() -> None:
    """Gives the benchmark an empty working folder, as asv does."""
    folder = os.path.join(os.path.dirname(question["answer"]), "asv-%d" % os.getpid())
    os.makedirs(folder, exist_ok=True)
    os.chdir(folder)


original_folder = os.getcwd()
command = [sys.executable, *getattr(subprocess, "_args_from_interpreter_flags")(), *sys.argv[:3]]
sys.path[:] = [os.path.abspath(path) for path in sys.path[1:]]
root = os.path.abspath(sys.argv[1])
with open(sys.argv[2]) as file:
    question = json.load(file)
set_variables()
enter_new_folder()
wanted = sys.argv[3:] or question["wanted"]
if not wanted:
    list_all()
elif len(wanted) == 1:
    run_and_report(wanted[0])
else:
    run_all(wanted)
