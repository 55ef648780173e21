"""Keeps pytest from recording what a benchmark logs, prints and warns of. Those records would count as the project's memory."""
import contextlib
import logging
import sys
import threading
import warnings
from typing import Any, Iterator


def discard(*args: Any, **kwargs: Any) -> None:
    pass


@contextlib.contextmanager
def without_capturing() -> Iterator[None]:
    with contextlib.ExitStack() as undo:
        def replace(owner: Any, name: str, replacement: Any = discard) -> None:
            with contextlib.suppress(AttributeError):  # Older versions of Python lack some of the hooks.
                original = getattr(owner, name)
                setattr(owner, name, replacement)
                undo.callback(setattr, owner, name, original)

        replace(warnings, "showwarning")
        replace(sys, "unraisablehook")
        replace(threading, "excepthook")
        for handler in logging.getLogger().handlers:
            if type(handler).__module__.startswith("_pytest"):
                replace(handler, "emit")
        for stream in sys.stdout, sys.stderr:
            if type(stream).__module__.startswith("_pytest"):
                replace(stream, "write", len)
                replace(getattr(stream, "buffer", None), "write", len)
        yield
