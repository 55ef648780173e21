"""Tests when a docstring counts as a part of its function."""
import pytest
from swarmperf_sources import Sources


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
