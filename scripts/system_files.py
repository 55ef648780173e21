"""Finds files of other packages that tests and studies need, and that aren't on PATH. Each function returns None if its file is missing."""
import os
import shutil
import subprocess
from pathlib import Path


def compare_py() -> Path | None:
    """Returns Google Benchmark's compare.py, which is installed in the share/ beside a bin/."""
    candidates = (Path(folder).parent / "share/benchmark/compare.py" for folder in os.get_exec_path())
    return next((file for file in candidates if file.is_file()), None)


def postgresql_folder() -> Path | None:
    """Returns the folder of PostgreSQL's server programs."""
    if initdb := shutil.which("initdb"):
        return Path(initdb).resolve().parent
    if not shutil.which("pg_config"):
        return None
    folder = Path(subprocess.run(["pg_config", "--bindir"], capture_output=True, text=True).stdout.strip())
    return folder if (folder / "initdb").is_file() else None


def nats_server() -> str | None:
    """Distributions put the server into the sbin/ beside a bin/, which ordinary users don't have on PATH."""
    return shutil.which("nats-server", path=os.pathsep.join(f"{folder}{end}" for folder in os.get_exec_path() for end in ("", "/../sbin")))
