"""Measures what a benchmark's calls leave behind, and the peak of one call (allocation_counter.h). It works with Python 3.6 and newer."""
import contextlib
import gc
import os
import sys
import time
from typing import Any, Callable, Dict, Iterator, List

RUN_S = float(os.environ.get("SWARMPERF_RETENTION_S", 0))
MAX_OVERRUN = 2
MAX_PEAK_CALLS = 1000
STACK_DEPTH = 12
clock, sleep = time.perf_counter, time.sleep  # A test may replace them.
Figures = Dict[str, Dict[str, Any]]


def count_handles() -> Dict[str, int]:
    targets = []
    for number in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError):
            targets.append(os.readlink("/proc/self/fd/" + number))
    sockets = sum(target.startswith("socket:") for target in targets)
    return {"open files": len(targets) - sockets, "open sockets": sockets, "running threads": len(os.listdir("/proc/self/task"))}


def traced_stacks() -> List[Dict[str, Any]]:
    """Returns where the live objects were allocated, and stops tracing."""
    import tracemalloc
    snapshot = tracemalloc.take_snapshot()
    tracemalloc.stop()  # Tracing the statistics' own objects would take longer than the benchmark.
    order = -1 if sys.version_info >= (3, 7) else 1  # The innermost frame has to come first.
    return [{"bytes": one.size, "lines": [[frame.filename, frame.lineno] for frame in one.traceback][::order]}
            for one in snapshot.statistics("traceback")[:1000]]


class PeakTracer:
    """Notes the live objects at the first line after the traced memory has nearly reached a known peak."""

    def __init__(self, peak_bytes: int) -> None:
        import tracemalloc
        self.read_memory, self.wanted_bytes = tracemalloc.get_traced_memory, 0.9 * peak_bytes
        self.stacks: List[Dict[str, Any]] = []
        self.frame: Any = None
        self.line = 0

    def __call__(self, frame: Any, event: str, argument: Any) -> Any:
        live, peak = self.read_memory()
        if peak < self.wanted_bytes or self.frame is None:
            self.frame = frame.f_back if event == "return" else frame
            self.line = self.frame.f_lineno
            return self
        sys.settrace(None)
        self.stacks = traced_stacks()
        lines: List[List[Any]] = []
        while self.frame is not None:
            lines.append([self.frame.f_code.co_filename, (self.frame.f_lineno if lines else self.line) or 0])
            self.frame = self.frame.f_back
        self.stacks.append({"bytes": peak - live, "lines": lines})  # The last line has freed its temporary objects already.
        return None


class HeapWatcher:
    """Reads the counter of malloc. A free-threaded Python keeps its objects elsewhere, so tracemalloc watches those."""

    def __init__(self, library: Any, has_own_allocator: bool, finds_lines: bool) -> None:
        import ctypes
        import tracemalloc
        self.tracer, self.read_resident = tracemalloc, library.swarmperf_read_resident
        self.read_resident.restype = ctypes.c_int64
        self.live, self.highest, self.lowest, self.resident_peak = (
            ctypes.c_int64.in_dll(library, "swarmperf_" + name) for name in ("live_bytes", "peaks", "troughs", "resident_peak"))
        self.highest_of_all = ctypes.c_int64.from_address(ctypes.addressof(self.highest) + 16)  # The second peak spans all calls.
        self.has_own_allocator, self.finds_lines = has_own_allocator, finds_lines
        self.peak_bytes = self.traced_peak_bytes = self.start_bytes = self.top_bytes = 0
        self.start_s = self.timed_s = 0.0
        self.traces_calls = False
        self.peak_tracer: Any = None

    def start_call(self) -> None:
        gc.enable()  # timeit turns it off, and the garbage of a long run could fill the memory.
        self.start_s = clock()
        if self.traces_calls:
            self.tracer.start(STACK_DEPTH if self.peak_tracer else 1)
            sys.settrace(self.peak_tracer)
        self.highest.value = self.lowest.value = self.start_bytes = self.live.value

    def stop_call(self) -> None:
        if self.traces_calls:
            sys.settrace(None)
            self.traced_peak_bytes = max(self.traced_peak_bytes, self.tracer.get_traced_memory()[1])
            self.tracer.stop()
        else:
            dip = min(self.start_bytes, self.live.value) - self.lowest.value  # A call may free its last result first.
            self.peak_bytes = max(self.peak_bytes, self.highest.value - self.start_bytes + max(0, dip))
            self.top_bytes = max(self.top_bytes, self.highest.value)
        self.timed_s = clock() - self.start_s

    def peak_figures(self) -> Figures:
        stacks = self.peak_tracer.stacks if self.peak_tracer else []
        return {"peak bytes": {"bytes": max(self.peak_bytes, self.traced_peak_bytes), "stacks": stacks}}

    def measure(self, run: Callable[[int], Any], operations: int, is_fixed: bool) -> Figures:
        """`run` does a number of operations, between start_call() and stop_call()."""
        self.resident_peak.value = 0
        first_resident = self.read_resident()  # A pool keeps what the first call has used.
        self.highest_of_all.value = first_live = self.live.value
        run(1)
        figures = self.measure_growth(run, operations, is_fixed)
        self.peak_bytes = self.top_bytes = 0
        for _ in self.single_calls(operations):
            run(1)
        self.traces_calls = True
        if self.has_own_allocator or self.finds_lines:
            for _ in self.single_calls(operations):
                run(1)
        if self.finds_lines and self.traced_peak_bytes > self.peak_bytes / 4:  # Otherwise, an extension module holds the bytes.
            self.peak_tracer = PeakTracer(self.traced_peak_bytes)
            for _ in self.single_calls(operations):
                if not self.peak_tracer.stacks:
                    run(1)
        if self.read_resident():
            figures["resident rise"] = {"bytes": self.resident_peak.value - first_resident}
            figures["heap rise"] = {"bytes": self.highest_of_all.value - first_live + self.traced_peak_bytes}
            figures["first resident"] = {"bytes": first_resident}
            figures["heap top"] = {"bytes": self.top_bytes + self.traced_peak_bytes}
        return {**figures, **self.peak_figures()}

    @staticmethod
    def single_calls(operations: int) -> Iterator[None]:
        end_s = clock() + min(0.5, 2 * RUN_S)
        for _ in range(min(operations, MAX_PEAK_CALLS)):
            yield
            if clock() > end_s:
                return

    def run_in_time(self, run: Callable[[int], Any], operations: int) -> int:
        """Returns the number of operations that it ran. Watching slows small objects down several times, so there may be fewer.

        The limit is proportional to RUN_S, because a leak only shows if a run that is asked to be longer does more operations."""
        trial = max(1, operations // 20)
        run(trial)
        rest = min(operations, int(trial * MAX_OVERRUN * RUN_S / max(self.timed_s, 1e-9))) - trial
        if rest > 0:
            run(rest)
        return trial + max(0, rest)

    def measure_growth(self, run: Callable[[int], Any], operations: int, is_fixed: bool) -> Figures:
        gc.collect()
        handles, resident, before = count_handles(), self.read_resident(), self.live.value
        if self.has_own_allocator or self.finds_lines:
            self.tracer.start(STACK_DEPTH if self.finds_lines else 1)
        if is_fixed:
            run(operations)
        else:
            operations = self.run_in_time(run, operations)
        end_s = clock() + min(1.0, 2 * RUN_S)
        while count_handles()["running threads"] > handles["running threads"] and clock() < end_s:
            sleep(0.02)  # A thread that ends soon after its call isn't a leak.
        gc.collect()
        traced = self.tracer.get_traced_memory()[0] if self.has_own_allocator else 0
        stacks = traced_stacks() if self.finds_lines else []
        self.tracer.stop()
        retained = {"bytes": max(traced, self.live.value - before), "operations": operations, "error_bytes": 4096, "stacks": stacks}
        figures = {name: {"bytes": count - handles[name], "operations": operations} for name, count in count_handles().items()}
        if resident:
            figures["resident growth"] = {"bytes": self.read_resident() - resident, "operations": operations, "error_bytes": 256 << 10}
        return {"retained bytes": retained, **figures}
