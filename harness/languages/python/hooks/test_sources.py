"""Tests when a docstring or an annotation counts as a part of its function."""
import inspect

import pytest
from swarmperf_sources import Sources, may_read_annotations


@pytest.mark.parametrize(("reader", "attribute", "counts"), [("shop/help.py", "__doc__", True), ("shop/help.py", "__name__", False),
                                                             (".venv/lib/site-packages/parser/help.py", "__doc__", True)])
def test_a_docstring_counts_if_the_project_or_a_dependency_reads_docstrings(tmp_path, reader, attribute, counts):
    module, other = tmp_path / "shop.py", tmp_path / reader
    other.parent.mkdir(parents=True)
    other.write_text(f"def text(function):\n    return function.{attribute}\n")
    hashes = []
    for word in "homogenous", "homogeneous":
        module.write_text(f'def total():\n    """Adds up a {word} list."""\n    return 1\n')
        hashes.append(Sources(f"{tmp_path}/", {str(module), str(other)}, set()).all_texts())
    assert (hashes[0] != hashes[1]) == counts


@pytest.mark.parametrize(("text", "reader", "counts"), [
    ("def total(items: {}):\n    return 1\n", "", False),
    ("class Cart:\n    def total(self, *items) -> {}:\n        return 1\n", "", False),
    ("def total(items: {}):\n    return 1\n", "checks = function.__annotations__", True),
    ("def total(items: {}):\n    return 1\n", "checks = str(inspect.signature(function))", True),
    ("@checked\ndef total(items: {}):\n    return 1\n", "", True),
    ("def total():\n    def inner(items: {}):\n        return 1\n", "", True),
    ("class Cart:\n    items: {}\n", "", True)])
def test_an_annotation_counts_if_something_may_use_it(tmp_path, text, reader, counts):
    module, package = tmp_path / "project/shop.py", tmp_path / "package.py"
    module.parent.mkdir()
    package.write_text(reader)
    keeps = may_read_annotations({(str(package), 1, "<module>"), (inspect.__file__, 1, "signature")})
    hashes = []
    for annotation in "list", "list[int]":
        module.write_text(text.format(annotation))
        hashes.append(Sources(f"{module.parent}/", {str(module)}, set(), keeps).all_texts())
    assert (hashes[0] != hashes[1]) == counts
