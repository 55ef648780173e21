"""Tests when a docstring counts as a part of its function."""
import pytest
from swarmperf_sources import Sources


@pytest.mark.parametrize(("reader", "counts"), [("shop/help.py", True), (".venv/lib/site-packages/pytest/help.py", False)])
def test_a_docstring_only_counts_if_the_project_itself_reads_docstrings(tmp_path, reader, counts):
    module, other = tmp_path / "shop.py", tmp_path / reader
    other.parent.mkdir(parents=True)
    other.write_text("def text(function):\n    return function.__doc__\n")
    hashes = []
    for word in "homogenous", "homogeneous":
        module.write_text(f'def total():\n    """Adds up a {word} list."""\n    return 1\n')
        hashes.append(Sources(f"{tmp_path}/", {str(module), str(other)}, set()).all_texts())
    assert (hashes[0] != hashes[1]) == counts
