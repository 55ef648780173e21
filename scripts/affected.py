"""Finds the tests that a change can affect: those that depend on a changed file through an #include, an import or a name, nearest first.

A header depends on the files that implement it, and an end-to-end test on the commands that it calls. An adapter or a format
registers itself, so no header leads to it: such a file affects the tests next to it, and those that name it or its language. A file
that configures the build or the tests affects all tests.
"""
import re
import subprocess
from collections import deque
from functools import cached_property
from pathlib import Path

EVERYTHING = re.compile(r"(^|/)(CMakeLists\.txt|CMakePresets\.json|[^/]*\.cmake|package(-lock)?\.json|conftest\.py|pytest\.ini)$"
                        r"|^scripts/(build|setup|test|packages\.txt|run_tests\.py|affected\.py|isolation\.py)$|^harness/(store/schema|e2e/tools)/")
TEST = re.compile(r"(^|/)(test_[^/]*\.py|[^/]*\.test\.(cpp|mjs))$")
NOT_AN_IMPLEMENTATION = re.compile(r"\.(test|bench|peer)\.cpp$")  # these don't implement the header of the same name
STYLE = "scripts/test_tidy.py"  # reads every file


def git(root: Path, *arguments: str) -> list[str]:
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, errors="replace")
    return done.stdout.splitlines() if done.returncode == 0 else []


def changed_files(root: Path) -> list[str]:
    """Returns the files that changed since this branch diverged from the main branch, whether committed or not."""
    names = "@{upstream}", "origin/HEAD", "origin/main", "main"
    base = next((found[0] for name in names if (found := git(root, "merge-base", "HEAD", name))), "HEAD")
    return sorted({*git(root, "diff", "--name-only", base), *git(root, "ls-files", "--others", "--exclude-standard")})


class DependencyGraph:
    """The direct dependencies of each file in the tree."""

    def __init__(self, texts: dict[str, str]):
        self.texts = texts
        self.parts: dict[tuple[str, str], list[str]] = {}  # the files that implement each header, by folder and stem
        self.modules: dict[str, list[str]] = {}  # Python files, by module name
        self.commands: dict[str, str] = {}
        self.wasm_sources = {path for path in texts if path.endswith(".cpp") and path.startswith(("kernels/", "workloads/", "harness/bench/"))
                             and not re.search(r"(\.test|\.peer|\.native\.bench|native_main|_host)\.cpp$", path)}
        for path, text in texts.items():
            file = Path(path)
            if file.suffix == ".cpp" and not NOT_AN_IMPLEMENTATION.search(path):
                self.parts.setdefault((str(file.parent), file.name.split(".")[0]), []).append(path)
                self.commands |= {name: path for name in re.findall(r'^VERB\("(\w+)"', text, re.MULTILINE)}
            elif file.suffix == ".py":
                self.modules.setdefault(file.stem, []).append(path)

    def dependencies_of(self, path: str) -> set[str]:
        text, file = self.texts.get(path, ""), Path(path)
        found: set[str] = set()
        if file.suffix in (".h", ".cpp"):
            found |= set(re.findall(r'^\s*#\s*include\s*"([^"]+)"', text, re.MULTILINE))
            if file.suffix == ".h":
                found |= set(self.parts.get((str(file.parent), file.stem), []))
        elif file.suffix == ".py":
            for name in re.findall(r"^\s*(?:import|from) (\w+)", text, re.MULTILINE):
                found |= set(self.modules.get(name, []))
            if path.startswith("harness/e2e/"):
                found |= {self.commands[word] for word in re.findall(r'"(\w+)"', text) if word in self.commands}
        elif file.suffix == ".mjs":
            for name in re.findall(r"""["'](\.{1,2}/[^"']+\.mjs)["']""", text):
                found.add(str((Path("/") / file.parent / name).resolve().relative_to("/")))
            if "build/wasm" in text:
                found |= self.wasm_sources
        return found & self.texts.keys()


def distances_from(start: str, edges: dict[str, set[str]]) -> dict[str, int]:
    distance, queue = {start: 0}, deque([start])
    while queue:
        path = queue.popleft()
        for other in edges.get(path, set()) - distance.keys():
            distance[other] = distance[path] + 1
            queue.append(other)
    return distance


class Selection:
    """Finds the tests of one file at a time."""

    def __init__(self, texts: dict[str, str]):
        self.texts = texts
        self.tests = sorted(path for path in texts if TEST.search(path))
        self.dependents: dict[str, set[str]] = {}
        graph = DependencyGraph(texts)
        for path in texts:
            for to in graph.dependencies_of(path):
                self.dependents.setdefault(to, set()).add(path)

    @cached_property
    def names_in_tests(self) -> dict[str, set[str]]:
        """Returns the words of each test that may name a tool or a file: those in strings, paths and qualified names."""
        return {test: {*re.findall(r"""(?:["'/-]|::)(\w+)""", self.texts[test]), *re.findall(r"[a-z]+", Path(test).name)} for test in self.tests}

    def tests_near(self, path: str) -> set[str]:
        """Returns the tests in the nearest folder that has any, and those in the same top folder that name the file or its language."""
        file = Path(path)
        names = {file.parent.name if file.stem == "main" else file.name.split(".")[0], *re.findall(r"^harness/languages/(\w+)/", path)}
        top = "harness/" if file.parts[0] == "ci" else file.parts[0] + "/"  # The program contains the templates of ci/.
        found = {test for test in self.tests if file.suffix != ".md" and test.startswith(top) and names & self.names_in_tests[test]}
        if path not in self.texts:  # An asset or a document only affects its own folder.
            return found | {test for test in self.tests if Path(test).parent == file.parent}
        for folder in file.parents:
            if near := {test for test in self.tests if test.startswith(f"{folder}/".removeprefix("./")) and test != STYLE}:
                return found | near
        return found

    def distances_to_tests(self, path: str) -> dict[str, int]:
        reached = {test: steps for test, steps in distances_from(path, self.dependents).items() if test in self.texts and TEST.search(test)}
        return reached if reached.keys() - {STYLE} else dict.fromkeys(self.tests_near(path), 1) | reached


def affected(texts: dict[str, str], changed: list[str]) -> list[str]:
    """Returns the affected tests, nearest first. `texts` maps the path of each source file to its contents."""
    selection = Selection(texts)
    tests = selection.tests
    if any(EVERYTHING.search(path) for path in changed):
        return tests
    distance: dict[str, int] = {}
    for path in changed:
        distance |= {test: min(steps, distance.get(test, steps)) for test, steps in selection.distances_to_tests(path).items()}
    if changed and STYLE in texts:
        distance.setdefault(STYLE, 0)
    # A test that is named after a changed folder runs first: test_gate.py for a change in gate/.
    named = {f"test_{Path(path).parent.name}.py" for path in changed}
    return sorted((test for test in tests if test in distance), key=lambda test: (Path(test).name not in named, distance[test], test))


def needed_builds(texts: dict[str, str], tests: list[str]) -> tuple[set[str], bool]:
    """Returns the native targets that these tests need, and whether they need the WebAssembly modules. The names come from the paths
    in the tests and their helpers, so some may be no targets."""
    graph = DependencyGraph(texts)
    imports = {path: {to for to in graph.dependencies_of(path) if Path(to).suffix == Path(path).suffix}
               for path in texts if path.endswith((".py", ".mjs"))}
    targets: set[str] = set()
    needs_modules = False
    for test in tests:
        if test.startswith("scripts/"):  # These tests make up their build folders.
            targets |= set(re.findall(r'parent / "build/release/(\w+)', texts[test]))
            continue
        files = {*distances_from(test, imports), str(Path(test).with_name("conftest.py"))} if test.endswith(".py") else distances_from(test, imports)
        text = "".join(texts.get(file, "") for file in files)
        targets |= set(re.findall(r'(?:build/release/|BINARIES (?:/ "|"/))(\w+)', text))
        if test.endswith(".cpp"):
            top = Path(test).parts[0]
            targets.add(f"{top if top in ('harness', 'kernels') else 'workloads'}_tests")
        if re.search(r'BINARIES / \w', text):
            targets.add("bench_programs")
        if 'build/release"' in text:
            targets.add("all")
        needs_modules |= not test.endswith(".py") and "build/wasm" in text
    return targets, needs_modules


def test_suites(text: str) -> list[str]:
    """Returns the names of the GoogleTest suites in a file."""
    return sorted(set(re.findall(r"^(?:TYPED_)?TEST(?:_F|_P)?\((\w+),", text, re.MULTILINE)))
