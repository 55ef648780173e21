"""Reads which Python packages a version of a project declares. swarmperf_environment.py installs them."""

from __future__ import annotations

import ast
import configparser
import hashlib
import json
import re
import shlex
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

LOCK_FILES = ["uv.lock", "poetry.lock", "pdm.lock", "Pipfile.lock"]
PROJECT_FILES = ["requirements.txt", "pyproject.toml", "setup.cfg", "setup.py", *LOCK_FILES]


def normalised(name: str) -> str:
    return re.sub(r"[-_.]+", "-", name).lower()


def name_in(requirement: str) -> str:
    """Returns the package that a line requires, or "" for an option, or for a URL that doesn't name one."""
    found = re.search(r"#egg=([\w.-]+)|/([\w.]+)-[^/]*\.whl\b", requirement) or re.match(r"(\w[\w.-]*)(?![\w.-]*[:/+])", requirement)
    return normalised(found[found.lastindex or 1]) if found else ""


@dataclass
class Declared:
    """The dependencies that one version declares. Each table is keyed by a file's path, relative to the version's root."""

    root: Path
    pinned: dict[str, list[str]] = field(default_factory=dict)  # requirements.txt, and what it includes
    required: dict[str, list[str]] = field(default_factory=dict)  # the dependencies of the project's own package
    optional: dict[str, list[str]] = field(default_factory=dict)  # extras, groups and other requirements files
    constraints: dict[str, list[str]] = field(default_factory=dict)
    # These tables hold texts that are only compared, because pip can't install them.
    locks: dict[str, str] = field(default_factory=dict)
    tool_settings: dict[str, str] = field(default_factory=dict)
    computed: dict[str, str] = field(default_factory=dict)  # the code in setup.py that computes dependencies
    archives: dict[str, str] = field(default_factory=dict)  # checksums of wheels in the repository

    def by_file(self) -> dict[str, list[Any]]:
        found: dict[str, list[Any]] = {}
        tables: list[dict[str, Any]] = [self.locks, self.pinned, self.required, self.optional, self.constraints, self.tool_settings, self.computed,
                                        self.archives]
        for table in tables:
            for file, content in table.items():
                if content:
                    found.setdefault(file, []).append(content if isinstance(content, str) else sorted(content))
        return found

    def text_of(self, file: str) -> str:
        path = self.root / file
        data = path.read_bytes() if path.is_file() else b""
        return data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", errors="replace")

    def read_requirements(self, file: str, table: dict[str, list[str]]) -> None:
        if file in table or file in self.pinned:
            return
        lines = table[file] = []
        for line in self.text_of(file).replace("\r\n", "\n").replace("\\\n", " ").splitlines():
            line = " ".join(re.sub(r"(^|\s)#.*", "", line).split())
            included = re.fullmatch(r"(-r|-c|--requirement|--constraint)[ =]?(?!\w+://)(\S.*)", line)
            local = re.fullmatch(r"(?:(?:-e|--editable)[ =]?)?(?:file:)?(\.[^[;]*|[\w-]+/[^[;:]*)(\[.*)?(;.*)?", line)
            if included:
                path = (self.root / file).parent / shlex.split(included[2])[0]
                target = str(path.resolve()).replace(f"{self.root.resolve()}/", "", 1)
                self.read_requirements(target, self.constraints if included[1] in ("-c", "--constraint") else table)
            elif local:
                # A folder holds the project's own code, which each version has in its tree.
                # pip looks for an archive in its working folder, which may be a parent of this file's folder.
                candidates = [folder / local[1].strip() for folder in [Path(next(iter(table))).parent, *Path(file).parents]]
                archive = next((candidate for candidate in candidates if (self.root / candidate).is_file()), None)
                if archive:
                    self.archives[str(archive)] = hashlib.sha256((self.root / archive).read_bytes()).hexdigest()
                    lines.append(line)
            elif line:
                lines.append(line)

    def read_pyproject(self, file: str, content: dict[str, Any]) -> None:
        project, tool = content.get("project", {}), content.get("tool", {})
        self.required[file] = project.get("dependencies", [])
        lists = [*project.get("optional-dependencies", {}).values(), *content.get("dependency-groups", {}).values(),
                 *tool.get("pdm", {}).get("dev-dependencies", {}).values(), tool.get("uv", {}).get("dev-dependencies", [])]
        own = normalised(project.get("name", ""))
        self.optional[file] = [line for lines in lists for line in lines if isinstance(line, str) and name_in(line) != own]
        keys = {"uv": ["sources", "constraint-dependencies", "override-dependencies"], "poetry": ["dependencies", "dev-dependencies", "group"]}
        settings = {name: found for name in keys if (found := {key: value for key, value in tool.get(name, {}).items() if key in keys[name]})}
        if settings:
            self.tool_settings[file] = json.dumps(settings, sort_keys=True)
        dynamic = tool.get("setuptools", {}).get("dynamic", {}).get("dependencies", {}).get("file", [])
        for name in [dynamic] if isinstance(dynamic, str) else dynamic:
            self.read_requirements(str(Path(file).parent / name), self.pinned)

    def read_setup_cfg(self, file: str) -> None:
        settings = configparser.ConfigParser(interpolation=None, strict=False, inline_comment_prefixes=["#"])
        settings.read_string(self.text_of(file))
        extras = settings["options.extras_require"].values() if settings.has_section("options.extras_require") else []
        for table, texts in (self.required, [settings.get("options", "install_requires", fallback="")]), (self.optional, extras):
            table[file] = [line.strip() for text in texts for line in text.splitlines() if line.strip() and not line.startswith("file:")]

    def read_setup_py(self, file: str) -> None:
        """Reads the dependency lists without running the script."""
        try:
            tree = ast.parse(self.text_of(file))
        except SyntaxError:
            self.computed[file] = self.text_of(file)
            return
        for keyword in ast.walk(tree):
            if not isinstance(keyword, ast.keyword) or keyword.arg not in ("install_requires", "extras_require"):
                continue
            names = {node.id for node in ast.walk(keyword) if isinstance(node, ast.Name)}
            uses = [statement for statement in tree.body if keyword not in ast.walk(statement)
                    and any(getattr(node, "id", getattr(node, "name", "")) in names for node in ast.walk(statement))]
            is_constant = isinstance(keyword.value, ast.Name) and len(uses) == 1 and isinstance(uses[0], (ast.Assign, ast.AnnAssign))
            try:
                value = ast.literal_eval(getattr(uses[0], "value") if is_constant else keyword.value)
            except ValueError:
                self.computed[file] = self.computed.get(file, "") + "".join(ast.dump(node) for node in [keyword, *uses])
                continue
            lists = value.values() if isinstance(value, dict) else [value]
            lines = [line.strip() for one in lists for line in (one.splitlines() if isinstance(one, str) else one) if line.strip()]
            (self.required if keyword.arg == "install_requires" else self.optional)[file] = lines

    def read_lock(self, file: str) -> None:
        # uv also records the project's own version, which every release changes.
        self.locks[file] = re.sub(r'version = ".*"\n(?=source = \{ (editable|virtual) =)', "", self.text_of(file))

    def locked_versions(self) -> set[tuple[str, str]]:
        found = (pair for text in self.locks.values() for pair in re.findall(r'^name = "(.*)"\nversion = "(.*)"', text, re.MULTILINE))
        return {(normalised(name), version) for name, version in found}


def read_declared(root: Path, files: list[str], pyprojects: dict[str, Any], starts: list[str], named: list[str]) -> Declared:
    """Reads the `files` that are relevant to the suites. `starts` are the suites' working folders, and `named` the paths in their commands."""
    def nearest(start: str, names: list[str]) -> list[Path]:
        folders = [Path(start), *Path(start).parents]
        return [folder for folder in folders if any(str(folder / name) in files for name in names)][:1]

    declared = Declared(root)
    project_folders = sorted({folder for start in starts for folder in nearest(start, PROJECT_FILES) + nearest(start, LOCK_FILES)})
    for file in (str(home / name) for home in project_folders for name in PROJECT_FILES):
        name = Path(file).name
        if file not in files:
            continue
        if name == "requirements.txt":
            declared.read_requirements(file, declared.pinned)
        elif name == "pyproject.toml":
            declared.read_pyproject(file, pyprojects.get(file, {}))
        elif name == "setup.cfg":
            declared.read_setup_cfg(file)
        elif name == "setup.py":
            declared.read_setup_py(file)
        else:
            declared.read_lock(file)
    near = {*project_folders, *(folder for path in [*starts, *named] for folder in [Path(path), *Path(path).parents])}
    for path in map(Path, files):
        is_near = path.parent in near or (path.parent.parent in near and re.match("requirements|bench|perf|test", path.parent.name))
        if is_near and re.search(r"(requirements|constraints)[^/]*\.txt$|requirements/[^/]*\.txt$", str(path)) and str(path) not in declared.constraints:
            declared.read_requirements(str(path), declared.constraints if path.name == "constraints.txt" else declared.optional)
    return declared
