"""Tests the fingerprints of a parametrised test's values."""
import collections
import enum
import functools
import os
import unittest.mock

import pytest
from swarmperf_parameters import describe


class Slots:
    __slots__ = ("size",)


class Node:
    def __init__(self, size):
        self.size, self.itself, self.neighbours = size, self, [self] * 100


class Colour(enum.Enum):
    RED = 1


@pytest.mark.parametrize("value", [None, ..., object(), Slots, Slots(), Node(1), Colour.RED, Colour, len, describe, os, iter([]), bytearray(3),
                                   functools.partial(len), collections.deque([None]), unittest.mock.Mock(), {None: [Slots(), {None}]}], ids=type)
def test_any_value_has_a_short_description_without_an_address(value):
    assert len(describe(value)) < 5000 and " at 0x" not in describe(value)


def test_different_values_have_different_descriptions():
    values = [None, 0, "0", (0,), Slots, Node, Node(1), Node(2), len, describe, {"a": 1}, {"a": 2}]
    assert len({describe(value) for value in values}) == len(values)
