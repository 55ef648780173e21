"""Keeps the name of a parametrised test with the values that it had in the listing. It works with Python 3.6 and newer.

If the values come from a set, the hash seed decides which of them pytest calls `case0`, and each pair has another seed. So the listing, which
has a fixed seed, saves a fingerprint of each test's values, and later processes name their tests after those.
"""
import copy
import hashlib
import itertools
import json
import os
from typing import Any, Dict, List

MAX_DEPTH, MAX_ITEMS, MAX_CHARACTERS, MAX_SET_SIZE = 4, 10, 200, 1000  # A parameter may be a large input.


def describe(value: Any, depth: int = MAX_DEPTH) -> str:
    """Returns a text that depends on neither the hash seed nor an address. It doesn't call a __repr__ of the project, which may be slow."""
    kind = type(value)
    if kind in (bool, int, float, complex):
        return hex(value) if kind is int else repr(value)  # Python refuses to write a large integer in decimal.
    if kind in (str, bytes):
        return f"{len(value)} {value[:MAX_CHARACTERS]!r}"
    if depth == 0 or (issubclass(kind, (set, frozenset)) and len(value) > MAX_SET_SIZE):
        parts = []
    elif issubclass(kind, (set, frozenset)):
        parts = sorted(describe(each, depth - 1) for each in value)
    elif issubclass(kind, (tuple, list, dict)):
        items = value.items() if issubclass(kind, dict) else value
        parts = [str(len(value)), *(describe(each, depth - 1) for each in itertools.islice(items, MAX_ITEMS))]
    elif kind.__module__.split(".")[0] in ("pathlib", "decimal", "fractions", "datetime", "uuid", "re") or kind is range:
        parts = [repr(value)]
    else:
        try:
            attributes = getattr(value, "__dict__", None)  # None and objects with slots have none, and a class's isn't a dict.
            parts = [str(getattr(value, "__qualname__", "")), describe(attributes, depth) if type(attributes) is dict else ""]
        except Exception:  # A proxy object may refuse any attribute.
            parts = []
    return f"{kind.__name__}({', '.join(parts)})"


def fingerprint(item: Any) -> str:
    return hashlib.sha256(str([(name, describe(value)) for name, value in sorted(item.callspec.params.items())]).encode()).hexdigest()


def by_function(items: List[Any]) -> Dict[str, List[int]]:
    """Returns the positions of each function's parametrised tests."""
    groups: Dict[str, List[int]] = {}
    for position, item in enumerate(items):
        if hasattr(item, "callspec"):
            file, _, test = item.nodeid.partition("::")
            groups.setdefault(f"{file}::{test.partition('[')[0]}", []).append(position)
    return groups


def save_names(items: List[Any], path: str) -> None:
    saved = {function: {items[at].name: fingerprint(items[at]) for at in group} for function, group in by_function(items).items()}
    if saved:
        with open(f"{path}.{os.getpid()}", "w") as file:
            json.dump(saved, file)
        os.replace(file.name, path)


def renamed(item: Any, name: str) -> Any:
    callspec = copy.copy(item.callspec)
    object.__setattr__(callspec, "_idlist", [name.partition("[")[2][:-1]])
    return type(item).from_parent(item.parent, name=name, callspec=callspec, fixtureinfo=item._fixtureinfo, originalname=item.originalname)


def restore_names(items: List[Any], path: str, wanted: List[str]) -> None:
    """Renames a function's tests only if they have the same values as in the listing. Random values keep their names."""
    if not os.path.exists(path):
        return
    with open(path) as file:
        saved = json.load(file)
    for function, group in by_function(items).items():
        if function not in saved or not any(name.startswith(function + "[") for name in wanted):
            continue
        listed, actual = saved[function], {at: fingerprint(items[at]) for at in group}
        if sorted(listed.values()) != sorted(actual.values()):
            continue
        moved = [at for at in group if listed.get(items[at].name) != actual[at]]
        free = set(listed) - {items[at].name for at in set(group) - set(moved)}
        for at, name in zip(sorted(moved, key=actual.__getitem__), sorted(free, key=lambda name: (listed[name], name))):
            items[at] = renamed(items[at], name)
