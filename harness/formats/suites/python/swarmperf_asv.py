"""Lists or measures benchmarks with asv's runner. It works with Python 3.6 and newer.

Arguments: the folder of the benchmarks, and a file with the benchmark, the seconds for it and where to write.
"""
import itertools
import json
import os
import statistics
import sys
from typing import Any, Dict, List

from swarmperf_beside import wait_for_other
from swarmperf_functions import recorder

try:
    from asv_runner._aux import update_sys_path
    from asv_runner.discovery import disc_benchmarks, get_benchmark_from_name
except ImportError:  # before asv 0.6
    from asv.benchmark import disc_benchmarks, get_benchmark_from_name, update_sys_path  # type: ignore[no-redef]
try:
    from asv_runner.benchmarks.mark import SkipNotImplemented
except ImportError:
    SkipNotImplemented = ()  # type: ignore[assignment,misc]

BATCHES = 10  # two versions are compared batch by batch only if they have as many


def names_of(benchmark: Any) -> List[str]:
    if not benchmark.params:
        return [benchmark.name]
    return ["%s(%s)" % (benchmark.name, ", ".join(values)) for values in itertools.product(*benchmark.params)]


def list_all(root: str) -> None:
    update_sys_path(root)
    for benchmark in disc_benchmarks(root):
        if benchmark.type in ("time", "track", "peakmemory", "memory"):
            for name in names_of(benchmark):
                print("asv benchmark: " + name, flush=True)


def measure(root: str, name: str, seconds: float) -> Dict[str, Any]:
    benchmark: Any = get_benchmark_from_name(root, name.split("(")[0])
    if benchmark.params:
        benchmark.set_param_idx(names_of(benchmark).index(name))

    class Limits:  # before the suite's own; its `number` stays, as some functions work only once after their setup
        repeat = (3, 100000, seconds)
        warmup_time = min(0.1, seconds / 4)
        sample_time = min(0.01, seconds / (3 * BATCHES))

    if benchmark.type == "time":
        benchmark._attr_sources.insert(0, Limits)
    cache = benchmark.do_setup_cache() if benchmark.setup_cache_key is not None else None
    if hasattr(benchmark, "set_cache"):
        benchmark.set_cache(cache)
    elif cache is not None:
        benchmark.insert_param(cache)
    if benchmark.do_setup():
        return {"skipped": "its setup skips it"}
    wait_for_other()
    try:
        with recorder.benchmark(name):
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
    return {"metric": "time", "unit": "s", "values": values, "operations": result["number"] * len(samples) // count}


sys.path[:] = [os.path.abspath(path) for path in sys.path[1:]]
folder = os.path.abspath(sys.argv[1])
with open(sys.argv[2]) as file:
    question = json.load(file)
os.chdir(os.path.dirname(question["answer"]))  # asv's have a folder to write to, too
if question["name"]:
    told = measure(folder, question["name"], question["seconds"])
    recorder.report()
    with open(question["answer"], "w") as file:
        json.dump(told, file)
else:
    list_all(folder)
