"""Finds the tests that a change can affect: those that depend on a changed file through an #include, an import or a name, nearest first.

A header depends on the files that implement it, and an end-to-end test on the commands that it calls. A file that configures the
build or the tests affects all tests.
"""
import re
import subprocess
from collections import deque
from pathlib import Path

EVERYTHING = re.compile(r"(^|/)(CMakeLists\.txt|CMakePresets\.json|[^/]*\.cmake|package(-lock)?\.json|conftest\.py)$"
                        r"|^scripts/(build|setup|test|packages\.txt|run_tests\.py|affected\.py)$|^harness/store/schema/")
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


def affected(texts: dict[str, str], changed: list[str]) -> list[str]:
    """Returns the affected tests, nearest first. `texts` maps the path of each source file to its contents."""
    tests = sorted(path for path in texts if TEST.search(path))
    if any(EVERYTHING.search(path) for path in changed):
        return tests
    graph = DependencyGraph(texts)
    dependents: dict[str, set[str]] = {}
    for path in texts:
        for to in graph.dependencies_of(path):
            dependents.setdefault(to, set()).add(path)
    distance = {path: 0 for path in changed}
    queue = deque(changed)
    while queue:
        path = queue.popleft()
        for user in dependents.get(path, set()) - distance.keys():
            distance[user] = distance[path] + 1
            queue.append(user)
    # A file that isn't source code, such as an asset, affects the tests in its folder.
    for path in changed:
        if path not in texts:
            distance |= {test: 1 for test in tests if Path(test).parent == Path(path).parent and test not in distance}
    if changed and STYLE in texts:
        distance.setdefault(STYLE, 0)
    # A test that is named after a changed folder runs first: test_gate.py for a change in gate/.
    named = {f"test_{Path(path).parent.name}.py" for path in changed}
    return sorted((test for test in tests if test in distance), key=lambda test: (Path(test).name not in named, distance[test], test))


def test_suites(text: str) -> list[str]:
    """Returns the names of the GoogleTest suites in a file."""
    return sorted(set(re.findall(r"^(?:TYPED_)?TEST(?:_F|_P)?\((\w+),", text, re.MULTILINE)))
