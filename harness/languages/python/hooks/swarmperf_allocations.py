"""Counts the allocations of a benchmark, if swarmperf asks for that (allocation_counter.h). It works with Python 3.6 and newer.

tracemalloc only knows the memory that's still in use, so it misses temporary objects. swarmperf therefore sets
PYTHONMALLOC=malloc, and loads a library that counts calls to malloc. This also catches the allocations of extension modules.
"""
import collections
import gc
import json
import os
import sys
from typing import Any, Callable, Dict, Optional

from swarmperf_heap import RUN_S, Figures, HeapWatcher

JOB = os.environ.pop("SWARMPERF_ALLOCATIONS", "")  # removed, so that the benchmark's child processes don't inherit it
FINDS_FUNCTIONS = "SWARMPERF_ALLOCATING_FUNCTIONS" in os.environ
WARM_UP_CALLS = 100  # fills Python's free lists


def requested_operations() -> Dict[str, int]:
    with open(JOB, encoding="utf-8") as file:
        return {name: int(count) for count, name in (line.rstrip("\n").split(" ", 1) for line in file)}


def name_of(frame: Any) -> str:
    """Returns the innermost function that isn't part of the standard library or of a comprehension."""
    library = os.path.dirname(os.__file__)
    while frame is not None:
        code = frame.f_code
        is_standard = code.co_filename.startswith((library, "<")) and "-packages" not in code.co_filename
        if not is_standard and not code.co_name.endswith(("comp>", "genexpr>")):
            return "" if os.path.basename(code.co_filename).startswith("swarmperf_") else getattr(code, "co_qualname", code.co_name)
        frame = frame.f_back
    return ""


class Counter:
    """Counts the allocations between start() and stop(). Both methods only set a flag in the library, so they allocate nothing."""

    def __init__(self, name: str) -> None:
        self.name, self.operations, self.error = name, requested_operations().get(name, 1), ""
        self.functions: Dict[str, float] = collections.defaultdict(float)
        self.charged = self.frame_calls = 0
        self.heap: Figures = {}
        self.blind_spot = ""
        self.watcher: Optional[HeapWatcher] = None
        try:
            import ctypes
            library = ctypes.CDLL(None)
            self.calls = ctypes.c_uint64.in_dll(library, "swarmperf_allocation_calls")
            self.bytes = ctypes.c_uint64.in_dll(library, "swarmperf_allocation_bytes")
            self.live = ctypes.c_int64.in_dll(library, "swarmperf_live_bytes")
            self.paused = ctypes.c_int.in_dll(library, "swarmperf_allocations_paused")
        except (ImportError, OSError, ValueError) as error:
            self.error = "this Python can't use the counter: %s" % error
            return
        self.paused.value = 1
        self.reset()
        self.wrap(object)()
        if RUN_S and sys.implementation.name == "cpython":
            self.watcher = HeapWatcher(library, self.calls.value == 0, FINDS_FUNCTIONS)
        elif self.calls.value == 0 or sys.implementation.name != "cpython":
            self.error = "this Python doesn't get its objects from malloc"
        elif FINDS_FUNCTIONS:  # a profiled call may need a frame object
            self.reset()
            self.wrap(lambda: None)()
            self.frame_calls = self.calls.value

    def reset(self) -> None:
        self.calls.value = self.bytes.value = self.charged = 0
        self.functions.clear()

    def charge(self, frame: Any, event: str, argument: Any) -> None:
        """Adds the allocations since the last call or return to the function that ran meanwhile."""
        was_paused = self.paused.value
        self.paused.value = 1
        if event in ("call", "return"):
            is_call, total = event == "call", self.calls.value
            self.functions[name_of(frame.f_back if is_call else frame)] += max(0, total - self.charged - is_call * self.frame_calls)
            self.charged = total
        self.paused.value = was_paused

    def start(self) -> None:
        if self.watcher:
            self.watcher.start_call()
        elif FINDS_FUNCTIONS and not RUN_S:
            sys.setprofile(self.charge)
        self.paused.value = 0

    def stop(self) -> None:
        self.paused.value = 1
        if self.watcher:
            self.watcher.stop_call()
        elif FINDS_FUNCTIONS:
            sys.setprofile(None)

    def wrap(self, function: Callable[..., Any]) -> Callable[..., Any]:
        def counted(*args: Any, **kwargs: Any) -> Any:
            self.start()
            try:
                return function(*args, **kwargs)
            finally:
                self.stop()
        return counted

    def report(self, operations: int) -> None:
        result: Dict[str, Any] = {"error": self.error} if self.error else {
            "calls": self.calls.value / operations, "bytes": self.bytes.value / operations, "heap": self.heap, "blind_spot": self.blind_spot,
            "functions": {name: calls / operations for name, calls in self.functions.items()}}
        with open(JOB + ".counts", "a") as file:
            file.write(json.dumps({"name": self.name, **result}) + "\n")

    def count(self, run: Callable[[int], Any], fixed_operations: int = 0) -> None:
        """Warms up, counts and reports. `run` does a number of operations, and calls start() and stop() around them."""
        operations = fixed_operations or self.operations
        if self.watcher:
            self.heap = self.watcher.measure(run, operations, fixed_operations > 0)
        elif not self.error:
            was_enabled = gc.isenabled()
            gc.disable()  # a collection would empty the free lists, at a moment that depends on earlier benchmarks
            try:
                run(fixed_operations or min(operations, WARM_UP_CALLS))
                gc.collect(0)  # Unlike a full collection, this keeps the free lists.
                self.reset()
                before = self.live.value
                run(operations)
                gc.collect(0)  # All new objects are still in the youngest generation.
                self.heap = {"retained bytes": {"bytes": self.live.value - before, "operations": operations, "error_bytes": 1024}}
            finally:
                if was_enabled:
                    gc.enable()
        self.report(operations)

    def count_function(self, function: Callable[..., Any], args: Any, kwargs: Any) -> None:
        counted = function if self.watcher else self.wrap(function)

        def run(operations: int) -> None:
            for _ in range(operations):
                counted(*args, **kwargs)
        loop: Callable[..., Any] = run
        self.count(self.wrap(loop) if self.watcher else loop)

    def count_calls_by(self, measure: Callable[[Callable[..., Any]], Any], function: Callable[..., Any]) -> Any:
        """Counts while a tool calls the function, and returns the tool's result. The first call only counts if it's the only one."""
        counted, calls = function if self.error else self.wrap(function), 0

        def observed(*args: Any, **kwargs: Any) -> Any:
            nonlocal calls
            if calls < 2 and not self.error:
                self.reset()
            if calls < 2 and self.watcher:
                self.watcher.peak_bytes = self.watcher.traced_peak_bytes = 0
                self.watcher.traces_calls = self.watcher.has_own_allocator
            calls += 1
            return counted(*args, **kwargs)

        result = measure(observed)
        if self.watcher:
            self.heap, self.blind_spot = self.watcher.peak_figures(), "pedantic() fixes its number of calls, so a leak would look like a cache"
        self.report(max(1, calls - 1))
        return result
