"""Samples a whole Python program, including its imports. swarmperf installs this file as sitecustomize.py in a folder of PYTHONPATH,
so every Python that the command starts loads it. It works with Python 3.6 and newer.
"""
import time

started_s = time.perf_counter()  # The imports below aren't part of the program's time.

import atexit  # noqa: E402
import importlib  # noqa: E402
import os  # noqa: E402
import signal  # noqa: E402
import sys  # noqa: E402
from typing import Any, Callable  # noqa: E402

from swarmperf_stacks import StackSampler, set_handler  # noqa: E402


def load_hidden_sitecustomize() -> None:
    """The project or the system may have a file of this name, too."""
    own = sys.modules.pop("sitecustomize")
    sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
    try:
        importlib.import_module("sitecustomize")
    except ImportError as error:
        sys.modules["sitecustomize"] = own
        if error.name != "sitecustomize":
            raise


def stopping_first(function: Callable[..., Any]) -> Callable[..., Any]:
    def wrapper(*args: Any, **kwargs: Any) -> Any:
        sampler.stop()
        return function(*args, **kwargs)
    return wrapper


def set_programs_handler(number: int, handler: Any) -> Any:
    """A program's own alarm handler would take our timer for a timeout."""
    if number == signal.SIGALRM:
        sampler.stop()
    return set_handler(number, handler)


def restart_in_child() -> None:
    global sampler
    if sampler.is_running:
        sampler = StackSampler()


sampler = StackSampler(time.perf_counter() - started_s)
signal.signal = set_programs_handler  # type: ignore[assignment]
# These skip the exit handlers. After an exec, the timer would also kill the new program.
for name in "_exit", "execv", "execve":
    setattr(os, name, stopping_first(getattr(os, name)))
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=restart_in_child)
atexit.register(lambda: sampler.stop())
load_hidden_sitecustomize()
