"""Runs asv's benchmarks in each combination of the `matrix` in asv.conf.json. It works with Python 3.6 and newer.

asv makes an environment for each combination. Here, they share the suite's Python: a combination is a set of variables, and a folder of packages that
comes first in PYTHONPATH. If there are several, a benchmark's name ends with what tells its own apart, as in "time_sum [THREADS=4]".

As a script, this takes the folder of the benchmarks, and prints what `init` has to add to the build.
"""
import json
import os
import pickle
import re
import shlex
import subprocess
import sys
import types
import zlib
from typing import Any, Dict, List, Optional, Tuple

LABEL_VARIABLE = "SWARMPERF_ASV_LABEL"  # only set in the process of a combination
BUILD_FILES = "setup.py", "setup.cfg", "pyproject.toml", "meson.build", "CMakeLists.txt", "build.rs"
COMPILER_VARIABLE = re.compile(r"CC|CXX|FC|(C|CPP|CXX|F|LD|RUST)FLAGS|(CMAKE|SKBUILD|CARGO|MATURIN)_\w+")

Settings = Dict[Tuple[str, str], str]  # by asv's section and name, such as ("req", "numpy")


def settings_file(root: str) -> str:
    """Returns the nearest asv.conf.json above the benchmarks, or ""."""
    while True:
        for name in "asv.conf.json", "asv.conf.jsonc":
            if os.path.exists(os.path.join(root, name)):
                return os.path.join(root, name)
        if root == "/":
            return ""
        root = os.path.dirname(root)


def text_of(path: str) -> str:
    if not os.path.isfile(path):
        return ""
    with open(path, encoding="utf-8", errors="replace") as file:
        return file.read()


def installed_version(package: str) -> Optional[str]:
    try:
        from importlib.metadata import version
    except ImportError:  # before Python 3.8
        from importlib_metadata import version  # type: ignore[no-redef,assignment]
    try:
        return version(package)
    except (ImportError, ValueError):
        return None


class Requirement:
    def __init__(self, key: str, version: str, uses_conda: bool):
        self.name, self.version = re.sub(r"^pip\+", "", key), version
        self.is_pinned = version[:1].isdigit()
        self.installed = installed_version(re.split(r"[^\w.-]", self.name)[0])
        is_from_conda = uses_conda and key == self.name
        # pip may know another package by conda's name.
        self.is_for_pip = not is_from_conda or self.installed is not None
        self.text = self.name + ("==" + version + (".*" if is_from_conda else "") if self.is_pinned else version)

    def is_met(self) -> bool:
        return self.installed is not None and (not self.version or (self.installed + ".").startswith(self.version + "."))


class Combination:
    def __init__(self, settings: Settings, varying: List[Tuple[str, str]], conf: Dict[str, Any]):
        def text(key: Tuple[str, str]) -> str:
            name = re.sub(r"^pip\+", "", key[1])
            return "no " + name if key not in settings else name if key[0] == "req" and not settings[key] else name + "=" + settings[key]

        self.label = " [%s]" % ", ".join(map(text, varying)) if varying else ""
        self.variables = {name: value for (section, name), value in settings.items() if section != "req"}
        build = "".join(map(text_of, BUILD_FILES)) + str(conf.get("build_command"))
        self.build_variables = {name: value for (section, name), value in settings.items()
                                if section == "env" and (COMPILER_VARIABLE.fullmatch(name) or re.search(r"\b%s\b" % re.escape(name), build))}
        uses_conda = conf.get("environment_type") in ("conda", "mamba", "rattler")
        requirements = {key: Requirement(key[1], value, uses_conda) for key, value in settings.items() if key[0] == "req"}
        # Any version will do for the others, and the benchmarks may not even need them.
        self.needed = [one for key, one in requirements.items() if key in varying or (one.is_pinned and one.is_for_pip)]
        self.to_install = [one.text for one in requirements.values() if one.is_for_pip and (one in self.needed or one.installed is None)]
        name = re.sub(r"[^\w.=]+", "-", "-".join(sorted(one.text for one in self.needed)))[:200] or "any"
        self.folder = ".venv-bench-matrix/%s/lib/python/site-packages" % name

    def obstacle(self) -> str:
        """Returns why the combination can't be measured, or ""."""
        for name, value in self.build_variables.items():
            if os.environ.get(name) != value:
                return ("asv's matrix builds the project with {0}, but this suite has another build; in bench.toml, put {0} before the commands "
                        "that build it, and env {0} before the suite's command".format(name + "=" + shlex.quote(value)))
        if os.path.isdir(self.folder) or all(one.is_met() for one in self.needed):
            return ""
        missing = " and ".join(one.text for one in self.needed if not one.is_met())
        return ("asv's matrix asks for %s, which the build didn't install; add this to the [build] commands in bench.toml: python3 -m pip install "
                "--target %s %s" % (missing, self.folder, " ".join(shlex.quote(one.text) for one in self.needed)))

    def environment(self) -> Dict[str, str]:
        variables = {**os.environ, **self.variables, LABEL_VARIABLE: self.label}
        if os.path.isdir(self.folder):
            variables["PYTHONPATH"] = os.pathsep.join(filter(None, [os.path.abspath(self.folder), variables.get("PYTHONPATH")]))
        return variables


def read_matrix(path: str) -> Tuple[Dict[str, Any], List[Settings]]:
    from asv.environment import iter_matrix
    from asv.util import load_json
    conf = load_json(path, js_comments=True)
    own_python, kind = "%d.%d" % sys.version_info[:2], conf.get("environment_type") or "virtualenv"
    pythons = conf.get("pythons") or [own_python]
    rules = types.SimpleNamespace(matrix=conf.get("matrix", {}), exclude=conf.get("exclude", []), include=conf.get("include", []))
    sections = ("env", "env_nobuild") if kind == "existing" else ("env", "env_nobuild", "req")
    found: List[Settings] = []
    for entry in iter_matrix(kind, [own_python if own_python in pythons else pythons[0]], rules):
        settings = {key: str(value) for key, value in entry.items() if key[0] in sections}
        if settings not in found:
            found.append(settings)
    return conf, found


def read_matrix_once(path: str) -> Tuple[Dict[str, Any], List[Settings]]:
    """Importing asv takes longer than most benchmarks, so the result is kept while swarmperf runs."""
    kept = os.path.join(os.environ["SWARMPERF_ASV_FOLDER"], "%x-%x" % (sys.hexversion, zlib.crc32(text_of(path).encode())))
    if not os.path.exists(kept):
        child = os.fork()  # A benchmark would inherit this process's peak memory.
        if child == 0:
            with open("%s-%d" % (kept, os.getpid()), "wb") as new:
                pickle.dump(read_matrix(path), new)
            os.rename(new.name, kept)
            os._exit(0)
        if os.waitpid(child, 0)[1] != 0:
            sys.exit(1)
    with open(kept, "rb") as file:
        matrix: Tuple[Dict[str, Any], List[Settings]] = pickle.load(file)
    return matrix


def combinations_of(root: str) -> List[Combination]:
    """Returns none if the project has no matrix."""
    path = settings_file(root)
    if not re.search(r"""\b(matrix|include)["']?\s*:\s*[\[{]\s*[^\s\]}]""", re.sub(r"(?m)^\s*//.*", "", text_of(path))):
        return []
    conf, found = read_matrix_once(path)
    varying = sorted({key for settings in found for key in settings if any(other.get(key) != settings[key] for other in found)})
    return [Combination(settings, varying, conf) for settings in found]


def run_combinations() -> None:
    """Starts swarmperf_asv.py again for each combination that's wanted, and exits. Returns if there's no matrix, and in those new processes."""
    combinations = [] if LABEL_VARIABLE in os.environ else combinations_of(os.path.abspath(sys.argv[1]))
    if not combinations:
        return
    with open(sys.argv[2]) as file:
        wanted = json.load(file)["wanted"]
    for one in combinations:
        if one.obstacle() and not wanted:
            print("asv refusal: " + json.dumps(["matrix" + one.label, one.obstacle()]), flush=True)
    usable = [one for one in combinations if not one.obstacle()]
    # A module that can't be imported is asked for without a label.
    runs = [(one, [name for name in wanted if next((other for other in usable if name.endswith(other.label)), usable[0]) is one]) for one in usable]
    runs = [(one, names) for one, names in runs if names or not wanted]
    command = [sys.executable, *getattr(subprocess, "_args_from_interpreter_flags")(), *sys.argv[:3]]
    if len(runs) == 1:
        os.execve(sys.executable, command, runs[0][0].environment())
    codes = [subprocess.call(command + names, env=one.environment()) for one, names in runs]
    sys.exit(1 if any(codes) and not wanted else 0)  # swarmperf asks again for a benchmark without a result.


if __name__ == "__main__":
    os.environ["SWARMPERF_ASV_FOLDER"] = os.path.dirname(__file__)
    everything = combinations_of(os.path.abspath(sys.argv[1]))
    print(json.dumps({"variables": everything[0].build_variables if everything else {},
                      "packages": {one.folder: one.to_install for one in everything if one.to_install}}))
