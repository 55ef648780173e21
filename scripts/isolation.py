"""Gives the tests an environment of their own, so that no result depends on the caller's settings, or on an earlier run.

Tests get a new home folder, and only the variables that are listed here. A CI service's variables and the user's git configuration are
therefore gone, and package managers are offline, with empty caches.
"""
import json
import os
import re
import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# These variables locate the machine's programs and libraries, or make OpenBLAS work on its processor.
MACHINE = (r"PATH|TMPDIR|TEST_TMPDIR|USER|LOGNAME|JAVA_HOME|GOROOT|RUSTUP_TOOLCHAIN|PYENV_VERSION|CPATH|CMAKE_PREFIX_PATH|EMSDK|CHROMIUM"
           r"|SWARMPERF_PYTHON|OPENBLAS_(CORETYPE|L2_SIZE)")
# These are options of the tests themselves.
OPTIONS = (r"FORMS_NEWEST|TOOL_STUDY|KEPT_VERSION_SEEDS|SWARMPERF_SHARED_RUNS|BANK_KILLS|RECORDS_KILLS|[A-Z]+SAN_OPTIONS"
           r"|PYTEST_XDIST_\w+")
NETWORK = r"(?i:\w+_proxy|npm_config_registry)|\w*(CERT|_CA_|CAINFO)\w*|(PIP|UV)_\w*(INDEX|TIMEOUT)\w*|GO(PROXY|SUMDB)"
REGISTRY_SETTINGS = ".npmrc", ".condarc", ".cargo/config.toml", ".config/pip/pip.conf", ".config/go/env"
OFFLINE = {"npm_config_offline": "true", "PIP_NO_INDEX": "1", "UV_OFFLINE": "1", "CARGO_NET_OFFLINE": "true", "GOPROXY": "off"}


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def quoted(path: Path) -> str:
    return json.dumps(str(path), ensure_ascii=False)


def path_without_shim(path: str) -> str:
    """Puts the real python3 in front of a version manager's shim, which would add a tenth of a second to each of the tests' calls."""
    shim = Path(shutil.which("python3", path=path) or "")
    if shim.parent.name != "shims":
        return path
    python = subprocess.run([shim, "-c", "import sys; print(sys.executable)"], capture_output=True, text=True).stdout.strip()
    return path.replace(str(shim.parent), f"{Path(python).parent}{os.pathsep}{shim.parent}", 1) if python else path


def isolated_environment(caller: Mapping[str, str], home: Path, is_online: bool = False) -> dict[str, str]:
    """Fills the new folder `home`, and returns the tests' variables. Weekly tests are online, and get the caller's way to the registries."""
    inherited = re.compile("|".join([MACHINE, OPTIONS] + [NETWORK] * is_online))
    environment = {name: value for name, value in caller.items() if inherited.fullmatch(name)}
    environment["PATH"] = path_without_shim(environment.get("PATH", os.defpath))
    callers_home = Path(caller.get("HOME", "/"))
    # Toolchains stay where they are. So do the compilers' caches, which only save time.
    folders = {"RUSTUP_HOME": callers_home / ".rustup", "PYENV_ROOT": callers_home / ".pyenv", "PYTHONUSERBASE": callers_home / ".local",
               "CCACHE_DIR": ROOT / "build/test-caches/ccache", "GOCACHE": ROOT / "build/test-caches/go"}
    environment |= {name: caller.get(name) or str(folder) for name, folder in folders.items()}
    environment |= {"HOME": str(home), "LANG": "C.UTF-8", "GIT_CONFIG_NOSYSTEM": "1", "GOTOOLCHAIN": "local", "npm_config_update_notifier": "false"}
    # In a container, another user may own the checkout.
    write(home / ".gitconfig", f"[safe]\ndirectory = {quoted(ROOT)}\ndirectory = {quoted(ROOT / '.git')}\n")
    if is_online:
        for name in REGISTRY_SETTINGS:
            if (callers_home / name).is_file():
                write(home / name, (callers_home / name).read_text())
        return environment
    crates = ROOT / "build/test-tools/crates/vendor"
    if crates.is_dir():
        write(home / ".cargo/config.toml", f'[source.crates-io]\nreplace-with = "pinned"\n[source.pinned]\ndirectory = {quoted(crates)}\n')
    return environment | OFFLINE
