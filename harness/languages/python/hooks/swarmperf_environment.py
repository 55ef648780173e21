"""Gives each of two versions the Python packages that it declares: swarmperf_environment.py QUESTION ANSWER.

This script runs in the suite's own Python, and leaves that environment unchanged. A version's packages go into a new environment.
Everything else, such as pytest and its plugins, is borrowed from the user's environment, except packages that only the other version needs.
"""

from __future__ import annotations

import fcntl
import hashlib
import importlib.metadata
import importlib.util
import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import time
from pathlib import Path
from typing import Any, Callable, Dict, Iterable

from swarmperf_dependencies import Declared, name_in, normalised, read_declared

BORROWED = "SWARMPERF_BORROWED_PACKAGES"
CACHE_TTL_S = 14 * 24 * 3600
Packages = Dict[str, importlib.metadata.Distribution]  # by normalised name


class InstallError(Exception):
    """An environment can't be created. The message gives the reason, or is empty if the installer has printed it."""


def packages_in(folders: list[str]) -> Packages:
    found: Packages = {}
    for package in importlib.metadata.distributions(path=folders):
        found.setdefault(normalised(package.metadata["Name"] or ""), package)
    return found


def user_package_folders() -> list[str]:
    given = [str(Path(__file__).parent), sysconfig.get_path("stdlib"), *os.environ.get("PYTHONPATH", "").split(":")]
    return [folder for folder in sys.path if folder not in given and os.path.isdir(folder) and not folder.endswith("lib-dynload")]


def site_packages_of(environment: Path) -> Path:
    return next(environment.glob("lib/*/site-packages"))


def cached(cache: Path, identity: Any, make: Callable[[Path], None]) -> Path:
    """Returns the cache's folder for this identity, creating it if necessary. An environment can't be moved, so it's built in place."""
    folder = cache / hashlib.sha256(json.dumps([identity, sys.executable, sys.version]).encode()).hexdigest()[:32]
    if not (folder / "complete").exists():
        shutil.rmtree(folder, ignore_errors=True)
        make(folder)
    (folder / "complete").touch()
    return folder


def run_installer(command: list[str], environment: Path, folder: Path, output: Path | None = None) -> None:
    """Runs an installer without any user settings that would redirect it to another environment."""
    if not shutil.which(command[0]):
        raise InstallError(f"{command[0]} isn't installed; install it: pipx install {command[0]}")
    unset = "PYTHONPATH", "PIP_TARGET", "PIP_PREFIX", "PIP_ROOT", "PIP_PYTHON", "CONDA_DEFAULT_ENV", "CONDA_PREFIX", "UV_SYSTEM_PYTHON", BORROWED
    variables = {name: value for name, value in os.environ.items() if name not in unset}
    variables.update(VIRTUAL_ENV=str(environment), UV_PROJECT_ENVIRONMENT=str(environment), PIP_USER="0", PIP_DISABLE_PIP_VERSION_CHECK="1",
                     POETRY_VIRTUALENVS_CREATE="true", POETRY_NO_INTERACTION="1")
    with open(output or os.devnull, "w") as file:
        if subprocess.run(command, cwd=folder, env=variables, stdout=file if output else None).returncode != 0:
            raise InstallError("")  # the log has the installer's error


def pip_install(lines: list[str], constraints: list[str], environment: Path, folder: Path) -> None:
    if not any(re.match(r"[^-]|-e|-r|--editable|--requirement", line) for line in lines):
        return
    python, pip = str(environment / "bin/python"), importlib.util.find_spec("pip")
    version = tuple(map(int, re.findall(r"\d+", importlib.metadata.version("pip")))) if pip else ()
    if pip and pip.origin and version >= (22, 3):
        command = [sys.executable, str(Path(pip.origin).parent), "--python", python, "install"]
    elif shutil.which("uv"):
        command = ["uv", "pip", "install", "--python", python]
    else:
        run_installer([python, "-m", "ensurepip"], environment, folder)
        command = [python, "-m", "pip", "install"]
    for option, name, content in ("-r", "requirements.txt", lines), ("-c", "constraints.txt", constraints):
        (environment / name).write_text("\n".join(content) + "\n")
        command += [option, str(environment / name)]
    run_installer(command, environment, folder)


def install_locked(lock: Path, environment: Path, with_extras: bool) -> None:
    exported = environment / "exported.txt"
    before = lock.read_bytes() if lock.exists() else None
    try:
        if lock.name == "uv.lock":
            extras = ["--all-extras", "--all-groups"] if with_extras else []
            run_installer(["uv", "sync", "--no-install-workspace", "--python", str(environment / "bin/python"), *extras], environment, lock.parent)
        elif lock.name == "poetry.lock":
            run_installer(["poetry", "install", "--no-root", *(["--all-extras", "--all-groups"] if with_extras else [])], environment, lock.parent)
        else:
            export = ["pdm", "export", "--no-hashes"] if lock.name == "pdm.lock" else ["pipenv", "requirements", "--dev"]
            run_installer(export, environment, lock.parent, exported)
            pip_install([line for line in exported.read_text().splitlines() if not re.match(r"-e (\.|file:)", line)], [], environment, lock.parent)
    finally:  # the tool may have updated it, and the version's tree has to stay as it was committed
        if before is None:
            lock.unlink(missing_ok=True)
        elif lock.read_bytes() != before:
            lock.write_bytes(before)


def all_lines(*tables: dict[str, list[str]]) -> list[str]:
    return [line for table in tables for lines in table.values() for line in lines]


def lock_to_install(own: Declared, changed: list[str]) -> str:
    """Returns the lock file whose tool installs this version, which may not exist yet, or "" if pip does."""
    if all(file.endswith(".txt") for file in changed):
        return ""
    if own.locks:
        return min(own.locks, key=lambda file: file not in changed)
    return next((str(Path(file).with_name(min(json.loads(settings)) + ".lock")) for file, settings in own.tool_settings.items()), "")


def environment_for(own: Declared, other: Declared, changed: list[str], users: Packages, cache: Path) -> Path:
    lock = lock_to_install(own, changed)
    # A lock file covers pyproject.toml. Extras may exclude each other, so only those that changed are installed.
    tables = [{file: lines for file, lines in {**one.optional, **one.pinned}.items() if file.endswith(".txt")} if lock else one.optional
              for one in (own, other)]
    changed_names = {name_in(line) for line in set(all_lines(tables[0])) ^ set(all_lines(tables[1]))} - {""}
    optional = [re.sub(r" --hash[ =]\S+", "", line) for line in all_lines(tables[0]) if name_in(line) in changed_names]
    sources = [line for line in all_lines(own.pinned, tables[0]) if re.match(r"-i|-f|--(index|extra-index|find-links|no-index|trusted|pre)", line)]
    folder = (own.root / next(iter([*own.pinned, *own.required, *own.optional]), "file")).parent

    def make(environment: Path, with_extras: bool) -> None:
        run_installer([sys.executable, "-m", "venv", "--without-pip", str(environment)], environment, own.root)
        constraints = all_lines(own.constraints)
        if lock:
            install_locked(own.root / lock, environment, with_extras)
        else:
            pip_install(all_lines(own.pinned), constraints, environment, folder)
        constrained = sorted({name_in(line) for line in set(constraints) ^ set(all_lines(other.constraints))} & set(users))
        pip_install([*sources, *([] if lock else all_lines(own.required)), *optional, *constrained], constraints, environment, folder)
        (site_packages_of(environment) / "swarmperf.pth").write_text(
            f"import os, site; os.environ.get({BORROWED!r}) and site.addsitedir(os.environ[{BORROWED!r}])\n")

    # If the user has installed a changed package, the benchmarks may import it, even if only an extra requires it.
    needed = {name for name, _ in own.locked_versions() - other.locked_versions()} & set(users) if lock else set()
    identity = [own.by_file(), lock, optional, sorted(set(all_lines(other.constraints)) ^ set(all_lines(own.constraints)))]
    environment = cached(cache, [identity, False], lambda folder: make(folder, False))
    if needed <= set(packages_in([str(site_packages_of(environment))])):
        return environment
    return cached(cache, [identity, True], lambda folder: make(folder, True))


def with_dependencies(names: Iterable[str], packages: Packages) -> set[str]:
    found, pending = set(), list(names)
    while pending:
        name = pending.pop()
        if name in packages and name not in found:
            found.add(name)
            pending += [name_in(line) for line in packages[name].requires or [] if not re.search(r"\bextra\s*==", line)]
    return found


def top_entries(package: importlib.metadata.Distribution) -> set[str]:
    modules = (package.read_text("top_level.txt") or "").split()
    return {file.parts[0] for file in package.files or []} | {*modules, *(module + ".py" for module in modules)}


def borrowed_for(own: Packages, other: Packages, optional: list[str], users: Packages, cache: Path) -> Path:
    """Returns a folder whose .pth file adds the user's packages, with scripts that start them in the version's Python."""
    is_tool = lambda name: name in ("pytest", "asv", "asv-runner") or any(entry.group == "pytest11" for entry in users[name].entry_points)
    is_project = lambda name: '"dir_info"' in (users[name].read_text("direct_url.json") or "")
    wanted = [name for name in users if not is_project(name) and name not in own and (name not in other or is_tool(name))]
    hidden = sorted((set(other) & set(users)) - set(own) - with_dependencies([*wanted, *map(name_in, optional)], users))
    shared = {entry for name in users if name not in hidden for entry in top_entries(users[name])} if hidden else set()
    hidden_entries = {entry for name in hidden for entry in top_entries(users[name])} - shared
    listings = {folder: sorted(set(os.listdir(folder)) - {"__pycache__"}) for folder in user_package_folders()}
    hooks = [line for folder, names in listings.items() for name in names if name.endswith(".pth") and name not in hidden_entries
             for line in Path(folder, name).read_text(errors="replace").splitlines() if line.startswith(("import ", "import\t"))]

    def make(borrowed: Path) -> None:
        (borrowed / "bin").mkdir(parents=True)
        paths = []
        for number, (folder, names) in enumerate(listings.items()):
            paths.append(str(borrowed / str(number) / "site-packages") if hidden_entries & set(names) else folder)
            if paths[-1] != folder:
                os.makedirs(paths[-1])
                for name in set(names) - hidden_entries:
                    Path(paths[-1], name).symlink_to(Path(folder, name))
        (borrowed / "borrowed.pth").write_text("\n".join([*paths, *hooks]) + "\n")
        for entry in (entry for name in users if name not in hidden for entry in users[name].entry_points if entry.group == "console_scripts"):
            module, _, function = re.sub(r"\[.*|\s", "", entry.value).partition(":")
            script = borrowed / "bin" / Path(entry.name).name
            script.write_text(f"#!/usr/bin/env python\nimport sys\nfrom {module} import {function.split('.')[0]}\nsys.exit({function}())\n")
            script.chmod(0o755)

    return cached(cache, [hidden, listings, hooks], make)


def answer(question: dict[str, Any]) -> dict[str, Any]:
    both = [read_declared(Path(one["root"]), one["files"], one["pyprojects"], question["starts"], question["named"]) for one in question["versions"]]
    users = packages_in(user_package_folders())
    for declared in both:  # if the user hasn't installed a package, the benchmarks can't need it
        declared.optional = {file: [line for line in lines if name_in(line) in users or line.startswith("-")] for file, lines in declared.optional.items()}
    before, now = (declared.by_file() for declared in both)
    changed = [file for file in {**now, **before} if before.get(file) != now.get(file)]
    if not changed or question["has_own_environment"]:
        return {"files": changed}
    for file in changed:
        if both[0].computed.get(file) != both[1].computed.get(file):
            return {"files": [file], "error": "it computes its dependencies; list them in pyproject.toml or requirements.txt instead"}
    cache = Path(question["cache"])
    cache.mkdir(parents=True, exist_ok=True)
    with open(cache / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for folder in cache.glob("*/"):
            if folder.is_dir() and not any(time.time() - file.stat().st_mtime < CACHE_TTL_S for file in folder.glob("complete")):
                shutil.rmtree(folder, ignore_errors=True)
        try:
            environments = [environment_for(own, other, changed, users, cache) for own, other in (both, both[::-1])]
        except InstallError as error:
            return {"files": changed, "error": str(error)}
        installed = [packages_in([str(site_packages_of(environment))]) for environment in environments]
        contents = [{name: (package.version, package.read_text("direct_url.json"), package.read_text("WHEEL")) for name, package in packages.items()}
                    for packages in installed]
        if contents[0] == contents[1]:
            return {"files": []}
        borrowed = [borrowed_for(installed[side], installed[1 - side], all_lines(both[side].optional), users, cache) for side in (0, 1)]
    return {"files": changed, "environments": list(map(str, environments)), "borrowed": list(map(str, borrowed))}


if __name__ == "__main__":
    Path(sys.argv[2]).write_text(json.dumps(answer(json.loads(Path(sys.argv[1]).read_text()))))
