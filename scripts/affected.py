"""Chooses the tests of `scripts/test --changed`: the cheap ones of each part that changed, and the slow ones of each folder that changed."""
import re
import subprocess
from pathlib import Path

from tiers import CPP, GROUPS, Selection, group_of, has_tests_in, matches

TEST = re.compile(r"(^|/)(test_[^/]*\.py|[^/]*\.test\.(cpp|mjs))$")
ADDED_S_MAX = 45  # Slow end-to-end tests are only added while the recorded cost of all added tests stays below this.
QUICK_PARTS = " ".join({group.part for group in GROUPS if group.is_quick})
# The first pattern that matches a changed path names the parts that it affects. Any other path can affect all of them.
PARTS = {
    r"docs/examples/(?!compare)\w+\.cpp|workloads/runtime/README\.md": "network harness",
    r"workloads/runtime/js/README\.md": "node harness",
    r".*\.md$|docs/": "harness",  # Its tests check the manual against the program.
    r"harness/store/schema/|harness/report/": "harness reports",
    r"harness/": "harness",
    r"kernels/.*\.test\.(cpp|h)$": "kernels",
    r"workloads/runtime/(llm|remote)/": "network",
    r"workloads/.*\.test\.(cpp|h)$": "runtime",
    r"workloads/runtime/js/.*\.(mjs|ts|json)$": "node",
    r".*\.(bench|cases|peer)\.|baselines/|bench\.toml|workloads/(peers|wasm)/": "benchmarks",
    r"kernels/": "kernels runtime node",
    r"workloads/runtime/agents/": "runtime network",  # WebAssembly doesn't have it.
    r"workloads/": "runtime node",
    r"reports/|ci/studies/": "reports",
    r"ci/|packaging/|action\.yml": "scripts harness",
    r"scripts/|\.ci/|\.github/|fuzz/": "scripts",
}
# A folder of the harness has the end-to-end files whose names have its own name, or one of these words. So do its subfolders.
END_TO_END_WORDS = {
    "binary": "unchanged alignment debug_builds",
    "builds": "build checkouts",
    "compare": "gate sessions policy accept metrics leaks memory shared_core",
    "config": "policy refusals",
    "discovery": "init emscripten",
    "formats": "result_files imported_histories suites",
    "gate": "policy fail_on accept long_runs",
    "git": "checkouts branches versions",
    "impact": "unchanged unread module_code untimed_functions",
    "layouts": "gate alignment heap_offset",
    "optimise": "try",
    "pairing": "gate shared_core sweeps counts",
    "process": "suites crashes own_scripts shared_core bad_samples",
    "profile": "cause",
    "record": "backfill anchors run_for_targets",
    "report": "serve watch pages",
    "runs": "machines history",
    "screens": "every_screen advice pull_request",
    "stats": "gate one_estimate",
    "store": "history read_only merged_ids",
    "targets": "budgets",
    "trend": "history regression_list one_estimate anchors team",
    "versions": "own_files edited_benchmarks fail_on",
}


def git(root: Path, *arguments: str) -> list[str]:
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True, errors="replace")
    return done.stdout.splitlines() if done.returncode == 0 else []


def changed_files(root: Path) -> list[str]:
    """Returns the files that changed since this branch diverged from the main branch, whether committed or not."""
    names = "@{upstream}", "origin/HEAD", "origin/main", "main"
    base = next((found[0] for name in names if (found := git(root, "merge-base", "HEAD", name))), "HEAD")
    return sorted({*git(root, "diff", "--name-only", base), *git(root, "ls-files", "--others", "--exclude-standard")})


def parts_of(path: str) -> list[str]:
    return next((parts for pattern, parts in PARTS.items() if re.match(pattern, path)), QUICK_PARTS).split()


def folder_of(path: str) -> Path:
    """Returns the folder whose tests are near a file, such as harness/gate, harness/languages/go or workloads/runtime/llm."""
    depth = 3 if path.startswith(("harness/languages/", "workloads/runtime/")) else 2
    return Path(*Path(path).parent.parts[:depth])


def tests_in(root: Path, file: str) -> tuple[list[str], list[str]]:
    """Returns patterns for the IDs of a file's tests, and the names of their groups."""
    if not file.endswith(".cpp"):
        return [re.escape(file)], [group.name for group in GROUPS if has_tests_in(group, file)]
    top = ("workloads/runtime" if file.startswith(("workloads/runtime/llm/", "workloads/runtime/remote/"))
           else file.split("/")[0] if file.startswith(("harness/", "kernels/")) else "workloads")  # ctest's folder
    text = (root / file).read_text()
    suites = set(re.findall(r"^(?:TYPED_)?TEST(?:_F|_P)?\((\w+),", text, re.MULTILINE))
    instances = {f"{prefix}/{suite}" for prefix, suite in re.findall(r"^INSTANTIATE_TEST_SUITE_P\((\w+), (\w+)", text, re.MULTILINE)}
    names = sorted(suites | instances)
    return [rf"{top}::(\w+/)?{name}[./]" for name in names], [group_of(f"{top}::{name}.").name for name in names]


def end_to_end_files(word: str) -> str:
    return rf"harness/e2e/test_(\w+_)?{re.escape(word)}s?(_\w+)?\.py"


def end_to_end_tests_near(path: str) -> list[str]:
    """Returns patterns for the end-to-end tests of a file of the harness. Those of a command or a language have its name."""
    parts = Path(path).parts
    if parts[0] != "harness" or len(parts) < 3 or parts[1] == "e2e":
        return []
    if parts[1] == "languages" and len(parts) > 3:
        return [rf"harness/e2e/.*(?<![a-z]){parts[2]}(?![a-z_])"]  # It also matches a parameter, as in [go-panic].
    words = [parts[-1].split(".")[0]] if parts[1] == "cli" else [*parts[1:-1], *END_TO_END_WORDS.get(parts[1], "").split()]
    return [end_to_end_files(word) for word in words]


def select_changed(root: Path, changed: list[str], test_files: list[str], slow: dict[str, float]) -> tuple[Selection, list[str]]:
    """Returns the selection, and the slow end-to-end tests of the changed folders that it leaves out for their cost."""
    selection = Selection("changed", slow, sorted({"style", *(part for path in changed for part in parts_of(path))}))
    sources = [path for path in changed if not TEST.search(path) and not path.endswith(".md")]
    folders = {folder_of(path) for path in sources} - {Path("harness/e2e")}  # Nearly all of its tests use its helpers.
    # A nearby test isn't worth building the suites, or the C++ tests of another part.
    affordable = {group.name for group in GROUPS if group.part != "benchmarks" and group.runner != CPP}
    for file in test_files:
        if file in changed:
            patterns, groups = tests_in(root, file)
            selection.edited += patterns
            selection.other_groups += groups
        elif folder_of(file) in folders:
            patterns, groups = tests_in(root, file)
            selection.nearby += patterns
            selection.other_groups += affordable.intersection(groups)
    selection.nearby += sorted({pattern for path in sources for pattern in end_to_end_tests_near(path)})

    groups_that_run = selection.groups()
    candidates = [test for test in slow if selection.is_slow(test) and group_of(test) in groups_that_run
                  and matches(selection.nearby, test) and not matches(selection.edited, test)]
    left_out: list[str] = []
    total_s = 0.0
    # The tests in a changed folder are the likeliest to find a fault, so they always run.
    for is_end_to_end, cost_s, test in sorted((test.startswith("harness/e2e/"), slow[test], test) for test in candidates):
        total_s += cost_s
        (left_out if is_end_to_end and total_s > ADDED_S_MAX else selection.added).append(test)
    return selection, left_out
