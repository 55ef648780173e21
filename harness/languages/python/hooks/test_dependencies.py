"""Tests reading the packages that a version of a project declares."""
import importlib
import pathlib


def test_a_wheel_in_an_included_file_is_found_from_the_folder_where_pip_runs(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(pathlib.Path(__file__).parent)
    files = {"requirements.txt": "-r etc/pins.in", "etc/pins.in": "./wheels/a-1-py3-none-any.whl", "wheels/a-1-py3-none-any.whl": "one"}
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    declared = importlib.import_module("swarmperf_dependencies").read_declared(tmp_path, list(files), {}, ["."], [])
    assert declared.pinned["etc/pins.in"] == ["./wheels/a-1-py3-none-any.whl"]
    assert list(declared.archives) == ["wheels/a-1-py3-none-any.whl"]
