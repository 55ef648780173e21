import subprocess

import pytest

import lint
import wording


@pytest.mark.parametrize("path, line, found", [
    ("page.md", "The file tells when it was measured.", True),
    ("page.md", "The file has the time of the measurement.", False),
    ("page.md", "Builds are kept, where there is room.", True),
    ("page.md", "Builds are kept if there is room.", False),
    ("page.md", "It shows where the linker puts a function.", False),
    ("page.md", "The share of what was measured.", True),
    ("page.md", "Time beside memory.", True),
    ("page.md", "That is no metric.", True),
    ("page.md", "There is no metric.", False),
    ("page.md", "    an example: that is no metric", False),
    ("page.md", "Give it `beside` the others.", False),
    ("harness/cli/a.cpp", 'throw Error(Exit::usage, "that is no metric of ours");', True),
    ("harness/cli/a.cpp", "// That is no metric of ours.", False),
])
def test_habits(path, line, found):
    assert bool(wording.habits(path, line)) == found


def test_only_new_lines_are_checked(tmp_path):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments], cwd=tmp_path, check=True)

    git("init", "--quiet", "--initial-branch", "main")
    (tmp_path / "README.md").write_text("That is no metric.\n")
    git("add", "--all")
    git("commit", "--quiet", "--message", "first")
    git("checkout", "--quiet", "-b", "change")
    assert wording.new_lines(tmp_path) == []
    (tmp_path / "README.md").write_text("That is no metric.\nNor is this one.\n")
    git("commit", "--quiet", "--all", "--message", "second")
    (tmp_path / "other.md").write_text("More.\n")
    assert wording.new_lines(tmp_path) == [("README.md", 2, "Nor is this one."), ("other.md", 1, "More.")]


@pytest.mark.parametrize("path, source, lines", [
    ("a.h", "// Of the last launch.\nint time;\n", [1]),
    ("a.h", "int time;  // of the last launch\n", [1]),
    ("a.h", "// The time\n// of the last launch.\n", []),
    ("a.h", "// Returns 0 if there\n// is no launch.\n", []),
    ("a.h", "// Offsets count from the start.\n", []),
    ("a.h", "// The cache\n// stands in the project.\n", [2]),
    ("a.cpp", 'auto a = "// What a text has";\nauto b = R"(\n// Who reads it\n)";\n', []),
    ("a.mjs", "/**\n * Where the module is.\n */\nconst a = `\n// What a text has`;\n", [2]),
    ("a.py", '"""What a module has."""\n\n\ndef f():\n    # As long as it runs.\n    return "# Who"\n', [1, 5]),
    ("a.py", 'SOURCE = """\n# What a text has\n"""\n', []),
])
def test_comment_habits(path, source, lines):
    assert [number for number, _ in wording.comment_habits(path, source)] == lines


def test_only_added_comments_of_new_files_are_checked(tmp_path, monkeypatch):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments], cwd=tmp_path, check=True)

    def add(name, text):
        with open(tmp_path / name, "a") as file:
            file.write(text)

    git("init", "--quiet", "--initial-branch", "main")
    for name in "old", "new":
        add(f"{name}.h", f"// Of the {name} file.\n" + f"int {name}_function();\n" * 20)
        git("add", "--all")
        git("commit", "--quiet", "--message", name)
    monkeypatch.setattr(lint, "SINCE", "main~1")
    git("checkout", "--quiet", "-b", "change")
    for name in "old", "new":
        git("mv", f"{name}.h", f"moved_{name}.h")
        add(f"moved_{name}.h", "// What a launch took.\n")
    problems = wording.new_comments(tmp_path, wording.new_lines(tmp_path))
    assert [problem.split(": ")[0] for problem in problems] == ["moved_new.h:22"]
