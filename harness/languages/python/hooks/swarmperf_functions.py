"""Records which functions of the project each benchmark runs, if swarmperf asks for that.

executed_functions.h reads the result. A file that's missing from it is treated as a single unit, so this module omits any file
that it isn't sure about.
"""
import contextlib
import gc
import importlib.util
import json
import os
import resource
import sys
import threading
from types import CodeType, FrameType
from typing import Any, Callable, Dict, Iterator, List, Optional, Set, Tuple

Codes = Set[Tuple[str, int, str]]  # the file, first line and name of each code object

# These importers read a module's source only to run it.
IMPORTERS = ("<frozen importlib.", "/_pytest/assertion/rewrite.py")


class NullRecorder:
    """A recorder that does nothing, for timed runs."""

    @contextlib.contextmanager
    def benchmark(self, name: str) -> Iterator[None]:
        yield

    def end_warm_up(self) -> None:
        """Counts the benchmark's calls so far as calls before it."""

    def forget_children(self) -> None:
        """Ignores the child processes that have ended so far, because they ran none of the project's code."""

    def report(self) -> None:
        pass


def time_of_children() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def has_children() -> bool:
    try:
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def thread_state_count() -> int:
    """Counts the thread states created so far, including those for callbacks from C threads. A new thread's ID equals that count."""
    import ctypes  # only trials need it
    python, numbers = ctypes.PyDLL(None), []
    python.PyThreadState_Get.restype = ctypes.c_void_p
    thread = threading.Thread(target=lambda: numbers.append(python.PyThreadState_GetID(ctypes.c_void_p(python.PyThreadState_Get()))))
    thread.start()
    thread.join()
    return numbers[0]


def location_of(code: CodeType) -> Tuple[str, int, str]:
    return code.co_filename, code.co_firstlineno, code.co_name


class Calls:
    """Adds the functions that are called to `ran`."""

    def __init__(self, ran: Codes) -> None:
        self.ran = ran

    def load(self, code: CodeType) -> None:
        """Registers code that is about to run for the first time."""

    def update(self) -> None:
        """Brings `ran` up to date."""

    def is_complete(self) -> bool:
        return True


class FirstCallsByMonitoring(Calls):
    """From Python 3.12 on, a function can report its first call, and then run at full speed."""

    TOOL = 4  # Python reserves other numbers for debuggers and profilers.

    def __init__(self, ran: Codes) -> None:
        super().__init__(ran)
        self.monitoring = monitoring = getattr(sys, "monitoring")

        def started(code: CodeType, offset: int) -> Any:
            ran.add(location_of(code))
            return monitoring.DISABLE

        monitoring.use_tool_id(self.TOOL, "swarmperf")
        monitoring.register_callback(self.TOOL, monitoring.events.PY_START, started)
        monitoring.set_events(self.TOOL, monitoring.events.PY_START)

    def is_complete(self) -> bool:
        return bool(self.monitoring.get_events(self.TOOL) == self.monitoring.events.PY_START)


class FirstCallsByCounters(Calls):
    """Python 3.9 to 3.11 count the first calls of a function in its code object, to decide when to optimise it. So the
    object's bytes change when it first runs, in any thread, and looking at them afterwards costs the function nothing."""

    def __init__(self, ran: Codes, root: str) -> None:
        import ctypes  # only trials need it
        super().__init__(ran)
        self.root, self.string_at = root, ctypes.string_at
        self.idle: Dict[int, Tuple[CodeType, bytes]] = {}
        probe = eval("lambda: None")
        unused = self.state_of(probe.__code__)
        probe()
        self.has_counters = self.state_of(probe.__code__) != unused

    def state_of(self, code: CodeType) -> bytes:
        header = object.__basicsize__  # The header contains the reference count.
        return self.string_at(id(code) + header, CodeType.__basicsize__ - header)

    def load(self, code: CodeType) -> None:
        # Generated code has a name such as "<string>". Looking that up would stop for the tracer each time.
        if code.co_filename.startswith("<") or not os.path.realpath(code.co_filename).startswith(self.root):
            return
        self.ran.add(location_of(code))
        pending = [code]
        while pending:
            inner = [constant for constant in pending.pop().co_consts if isinstance(constant, CodeType)]
            for one in inner:
                self.idle.setdefault(id(one), (one, self.state_of(one)))
            pending += inner

    def update(self) -> None:
        for address, (code, unused) in list(self.idle.items()):
            if self.state_of(code) != unused:
                self.ran.add(location_of(code))
                del self.idle[address]

    def is_complete(self) -> bool:
        return self.has_counters


class AllCalls(Calls):
    """Traces every call, so it finds all benchmarks that run a function. Tracing makes the benchmarks several times slower."""

    def __init__(self, ran: Codes) -> None:
        super().__init__(ran)
        self.traced_threads: List[None] = []  # used as a counter, because append() is atomic and += isn't
        self.tracer = self.trace()
        self.untraced_at_start = self.untraced_threads()

    def trace(self) -> Callable[..., None]:
        ran, settrace = self.ran, sys.settrace

        def tracer(frame: FrameType, event: str, argument: Any) -> None:
            code = frame.f_code
            ran.add((code.co_filename, code.co_firstlineno, code.co_name))

        # pytest-benchmark turns tracing off while it measures. New threads call this function, too.
        def keep_tracing(function: Any) -> None:
            if threading.current_thread() is not threading.main_thread():
                settrace(tracer)
                if function is tracer and sys._getframe(1).f_code.co_name == "_bootstrap_inner":
                    self.traced_threads.append(None)

        settrace(tracer)
        threading.settrace(tracer)
        setattr(sys, "settrace", keep_tracing)
        return tracer

    def untraced_threads(self) -> int:
        return thread_state_count() - len(self.traced_threads)

    def is_complete(self) -> bool:
        # Python turns tracing off after an error.
        return sys.gettrace() is self.tracer and self.untraced_threads() == self.untraced_at_start


class Recorder(NullRecorder):
    def __init__(self, file: str, root: str, only_first_calls: bool) -> None:
        from swarmperf_sources import Sources, may_read_annotations  # only trials need it
        self.file, self.root, self.read, self.may_read_annotations = file, root + "/", Sources, may_read_annotations
        self.ran: Codes = set()
        self.before: Codes = set()
        self.inspected: Codes = set()
        self.benchmarks: List[Tuple[str, Codes, Codes]] = []  # the name, the functions that ran before it, and those that ran in it
        self.forget_children()
        # These modules are already loaded, so we don't know which functions ran during their import. pytest itself imports pluggy, for example.
        self.unsplit_files = {os.path.realpath(getattr(module, "__file__", None) or "/") for module in list(sys.modules.values())}
        # In a full trial, a benchmark has to do as many operations as if nothing were recorded.
        self.calls = (AllCalls(self.ran) if not only_first_calls else
                      FirstCallsByMonitoring(self.ran) if hasattr(sys, "monitoring") else FirstCallsByCounters(self.ran, self.root))
        sys.addaudithook(self.audit)

    def audit(self, event: str, arguments: Tuple[Any, ...]) -> None:
        if event == "object.__getattr__":
            # Compilers such as Numba run a function without calling it. Reading __code__ here would trigger this hook again.
            if arguments[1] == "__code__":
                codes = [part for part in gc.get_referents(arguments[0]) if isinstance(part, CodeType)]
                self.ran.update(map(location_of, codes))
                self.inspected.update(map(location_of, codes))
        elif event == "exec" or event == "function.__new__":
            if isinstance(arguments[0], CodeType):
                self.calls.load(arguments[0])
        elif event == "open" and not isinstance(arguments[0], int):
            if not is_import(sys._getframe().f_back):
                self.unsplit_files.add(os.path.realpath(os.fsdecode(arguments[0])))

    def forget_children(self) -> None:
        self.children_s = time_of_children()

    def take_calls(self) -> Codes:
        self.calls.update()
        ran = self.ran.copy()
        self.ran.difference_update(ran)  # Another thread may have added a function since the copy.
        return ran

    @contextlib.contextmanager
    def benchmark(self, name: str) -> Iterator[None]:
        self.before = self.take_calls()
        yield
        self.benchmarks.append((name, self.before, self.take_calls()))

    def end_warm_up(self) -> None:
        if isinstance(self.calls, AllCalls):  # The others wouldn't report a function again.
            self.before |= self.take_calls()
            self.ran.update(self.inspected)  # Their compiled copies may run at any time.

    def report(self) -> None:
        # Child processes aren't traced.
        if has_children() or time_of_children() != self.children_s or not self.calls.is_complete():
            return
        all_codes = {code for _, before, measured in self.benchmarks for code in before | measured}
        real = {path: os.path.realpath(path) for path in {path for path, _, _ in all_codes}}
        unsplit_files = {path for path in self.unsplit_files if path.endswith(".py") or path in real.values()}
        own_files = {path for path in (*real.values(), *unsplit_files) if path.startswith(self.root)}
        sources = self.read(self.root, own_files, unsplit_files, self.may_read_annotations(all_codes))
        idle = sources.all_texts()
        with open(self.file, "a") as file:
            for benchmark, before, measured in self.benchmarks:
                texts = [sources.texts_of((real[path], line, name) for path, line, name in codes) for codes in (before, measured)]
                record = {"thread": "all", "benchmark": benchmark, "before": list(texts[0]), "measured": list(texts[1]), "texts": {**texts[0], **texts[1]}}
                file.write(json.dumps({**record, "idle": idle}) + "\n")
                idle = {}


def is_import(frame: Optional[FrameType]) -> bool:
    while frame and "/pathlib" in frame.f_code.co_filename:
        frame = frame.f_back
    return frame is not None and any(name in frame.f_code.co_filename for name in IMPORTERS)


def start() -> NullRecorder:
    file = os.environ.pop("SWARMPERF_FUNCTIONS", "")
    if not file or sys.version_info < (3, 9) or sys.implementation.name != "cpython":  # other Pythons lack audit events or thread IDs
        return NullRecorder()
    if importlib.util.find_spec("_ctypes") is None:
        return NullRecorder()
    return Recorder(file, os.environ["SWARMPERF_ROOT"], "SWARMPERF_FIRST_CALLS" in os.environ)


recorder = start()
