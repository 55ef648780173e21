"""Tests lint.py, and that new files pass the linters and type checkers of their language."""
import json
import shutil
import subprocess

import lint
import pytest

pytestmark = pytest.mark.extended


@pytest.mark.parametrize("is_clang_tidy", [False, True], ids=["scripts", "clang-tidy"])
def test_new_files_pass(is_clang_tidy):
    for tool in "flake8", "mypy", "shellcheck":
        assert shutil.which(tool), f"{tool} is not installed: scripts/setup"
    if is_clang_tidy and not shutil.which("clang-tidy-22"):
        pytest.skip("not installed: clang-tidy-22, which Debian 12 has")
    try:
        found = lint.lint(is_wanted=lambda checker: (checker == "clang-tidy") == is_clang_tidy)
    except LookupError as missing:
        pytest.skip(str(missing))
    assert {name: problems for name, problems in found.items() if problems} == {}


GO_HOOK, JAVA_HOOK = f"{lint.GO_OVERLAY}/own_new.go", "harness/languages/java/hooks/New.java"
UNTYPED = "export function twice(value) { return 2 * value; }\n"
# Each case has the checker, a file, a text of it that passes, and one with a mistake.
MISTAKES = {
    "header": ("clang-tidy", "harness/new.h", "inline double half(int n) { return n / 2.0; }\n", "inline double half(int n) { return 1.0 * (n / 2); }\n"),
    "unreachable code in a page": ("eslint", "harness/report/app/new.js",
                                   "export function one() { return 1; }\n", "export function one() { return 1; one(); }\n"),
    "missing import in a page": ("tsc", "harness/report/app/new.js", 'import {twice} from "./loose.js";\ntwice(3);\n', "twice(3);\n"),
    "new script of a page without types": ("tsc", "harness/report/app/new.js", 'export {twice} from "./loose.js";\n', UNTYPED),
    "new script without types": ("tsc", "packaging/new.mjs", 'export {twice} from "./loose.mjs";\n', UNTYPED),
    "earlier script": ("tsc", "packaging/loose.mjs", UNTYPED, UNTYPED + "twice(1, 2).foo();\n"),
    "Go": ("go vet", GO_HOOK, "package testing\n\nfunc ownNew(b *B) { b.N = 1 }\n", "package testing\n\nfunc ownNew(b *B) { b.N = b.N }\n"),
    "Go for other systems": ("go vet", GO_HOOK, "package testing\n", "//go:build !linux\n\npackage testing\n\nfunc ownNew(b *B) { b.N = b.N }\n"),
    "Go's format": ("gofmt", GO_HOOK, "package testing\n", "package   testing\n"),
    "Java": ("javac", JAVA_HOOK, "class New { int one = 1 / 1; }\n", "class New { int one = 1 / 0; }\n"),
}


@pytest.mark.parametrize("case", MISTAKES)
def test_a_planted_mistake_fails(tmp_path, monkeypatch, case):
    checker, path, right, wrong = MISTAKES[case]
    if missing := lint.missing_programs(checker):
        pytest.skip(f"not installed: {missing[0]}")

    def write(name, text):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    def commit():
        for arguments in ["add", "--all"], ["commit", "--quiet", "--message", "change"]:
            subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments], cwd=tmp_path, check=True)

    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    write(".gitignore", "build\nnode_modules\n")
    write("build/release/compile_commands.json", json.dumps([{"file": "a.cpp", "command": f"c++ -I{tmp_path} a.cpp"}]))
    (tmp_path / "node_modules").symlink_to(lint.ROOT / "node_modules")
    shutil.copy(lint.ROOT / "eslint.config.mjs", tmp_path)
    commit()
    write("packaging/loose.mjs", UNTYPED)
    write("harness/report/app/loose.js", UNTYPED)
    commit()
    for name, value in {"ROOT": tmp_path, "SINCE": "HEAD~1", "STRICT_SINCE": "HEAD"}.items():
        monkeypatch.setattr(lint, name, value)
    write(path, right)
    assert lint.lint(is_wanted=checker.__eq__) == {checker: ""}
    write(path, wrong)
    assert path.split("/")[-1] in lint.lint(is_wanted=checker.__eq__)[checker]


def test_an_old_file_that_was_rewritten_and_moved_is_not_new(tmp_path, monkeypatch):
    def commit():
        for arguments in ["add", "--all"], ["commit", "--quiet", "--message", "change"]:
            subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments], cwd=tmp_path, check=True)

    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    for text in "first", "rewritten":
        (tmp_path / "old.py").write_text(text)
        commit()
    (tmp_path / "old.py").rename(tmp_path / "moved.py")
    (tmp_path / "new.py").write_text("new")
    commit()
    monkeypatch.setattr(lint, "SINCE", "HEAD~2")
    assert lint.new_files(tmp_path) == ["new.py"]


def test_the_shebang_gives_the_language_of_a_script_without_an_extension(tmp_path):
    for name, text, expected in ("a", "#!/usr/bin/env bash\n", ".sh"), ("b", "#!/usr/bin/env python3\n", ".py"), ("c", "words\n", ""), ("d.mjs", "", ".mjs"):
        (tmp_path / name).write_text(text)
        assert lint.language(tmp_path, name) == expected


def test_type_checkers_skip_tests_and_clang_tidy_skips_unchanged_files():
    files = {"test_a.py": ".py", "a.py": ".py", "a.test.mjs": ".mjs", "a.cpp": ".cpp", "b.cpp": ".cpp", "fuzz/c.cpp": ".cpp"}
    checked_files = {name: [word for word in command if word in files] for name, command in lint.commands(files, {"b.cpp"}, False).items()}
    assert checked_files == {"flake8": ["test_a.py", "a.py"], "eslint": ["a.test.mjs"], "mypy": ["a.py"], "clang-tidy": ["b.cpp"]}
    assert "a.cpp" in lint.commands(files, set(), True)["clang-tidy"]


def test_clang_tidy_skips_a_file_only_if_it_passed_with_the_same_headers(tmp_path, monkeypatch):
    build = tmp_path / "build/release"
    build.mkdir(parents=True)
    (build / "compile_commands.json").write_text("[]")
    for name, text in {"a.cpp": '#include "a.h"\n', "a.h": '#include "deep.h"\n', "deep.h": '#include "a.h"\n', "b.cpp": ""}.items():
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(lint, "ROOT", tmp_path)

    def check():
        (tmp_path / "read").write_text("")
        checker = ["sh", "-c", 'echo "$0" >> read; ! grep bad "$0"']
        problems = "".join(job() for job in lint.clang_tidy_jobs([*checker, "a.cpp", "b.cpp"], build))
        return (tmp_path / "read").read_text().split(), problems

    assert check() == (["a.cpp", "b.cpp"], "")
    assert check() == ([], "")
    (tmp_path / "deep.h").write_text("int edited;\n")
    assert check() == (["a.cpp"], "")
    (tmp_path / "b.cpp").write_text("bad\n")
    assert check() == check() == (["b.cpp"], "bad\n")
