"""Tests that the scripts which fill a folder refuse one with the user's files. test_setup.py has the conda environment."""
import argparse
import importlib
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]
FILES = {"etc/passwd": "somebody:x:1000:1000::/:/bin/sh\n", "etc/hosts": "mine", "history.db": "mine", "gate/go/notes": "mine"}
COMMANDS = {
    "in_debian": ["scripts/in_debian", "bookworm", "{folder}", "true"],
    "npm package": ["node", "packaging/npm.mjs", "--without-wasm", "{folder}"],
    "npm program": ["node", "packaging/npm.mjs", "--without-wasm", "{folder}-new", "{folder}-tool", "{folder}"],
    "demo": [sys.executable, "-m", "reports.demo", "{folder}"],
    "study": [sys.executable, "ci/studies/planted/slowdowns.py", "--out", "{folder}.jsonl", "--work", "{folder}", "--only", "go"],
}


@pytest.mark.parametrize("script", COMMANDS)
def test_a_folder_with_other_files_is_refused_and_kept(tmp_path, script):
    folder = tmp_path / "mine"
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    done = subprocess.run([word.format(folder=folder) for word in COMMANDS[script]], cwd=ROOT, capture_output=True, text=True)
    assert done.returncode != 0 and "name a new folder" in done.stderr, done.stderr
    assert {str(file.relative_to(folder)): file.read_text() for file in folder.rglob("*") if file.is_file()} == FILES


def test_a_study_continues_in_its_own_folder(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "ci/studies")
    work_folder = importlib.import_module("repository").work_folder
    for name in "first", "second":
        with work_folder(argparse.Namespace(work=tmp_path / "work"), name) as folder:
            folder.mkdir()
    assert (tmp_path / "work/first").is_dir()
