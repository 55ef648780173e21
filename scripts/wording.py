#!/usr/bin/env python3
"""Finds phrases that a native English reader would stumble over, in text that was added since the main branch.

It checks the manual, the messages of the harness, and the comments of the files that lint.py counts as new. Old text is left alone
until somebody edits its line, even if its file moves. tidy.py runs the rule; `scripts/wording.py FILE ...` checks whole files.
"""
import re
import sys
from pathlib import Path

from affected import git
from lint import new_files

# Maps the pattern of each unidiomatic phrase to advice on what to write instead.
HABITS = {
    r"\b(it|they|which|that|page|file|flag|option|number|column|table|row|line|[CHNPW]\d{3}) (says?|tells?|told)\b(?! you)":
        "only people say or tell: shows, reports, prints, means, is set by",
    r"\b(is|are|was|were) (told|said)\b": "is reported, is printed, is named",
    r"[,;:] where (no|nothing|none|there|it|that|a|an|the|one|such)\b|^Where (no|nothing|there|it|that|one)\b": "a condition is if, when or unless",
    r"\b(of|for|in|with|from) what (is|was|are|were|has|had|came|comes)\b|^What (is|was|came|has) (?!.*\?)|\b[Ww]ho(ever)? (wants|has|had|reads|gives|asks)\b":
        "use the noun: the build, the caller, missing values",
    r"\bbeside\b": "a comparison is against, compared with or and; a place is next to",
    r"(?<!there )(?<!There )\b(is|are|was|were) (no|none)\b(?! longer)": "is not a ..., has no ..., there is no ...",
    r"\bstands? (in|on|there|here|above|below|next)\b": "is, is listed",
}
PATTERNS = [(re.compile(pattern), advice) for pattern, advice in HABITS.items()]
PROSE = re.compile(r"^(README|CONTRIBUTING)\.md$|^docs/.*\.md$|^harness/(?!.*\.test\.).*\.(cpp|h)$")
LITERAL = re.compile(r'"((?:[^"\\]|\\.)*)"')
SOURCE = re.compile(r"^(?!(.*/)?(fixtures?|seeds|stranger)/).*\.(cpp|h|py|mjs|js)$")
# Strings are matched too, so that a comment marker inside a string isn't mistaken for a comment.
STRING = r'"(?:[^"\\\n]|\\.)*"|' + r"(?<!\d)'(?:[^'\\\n]|\\.)*'"
C_COMMENT = re.compile(r'(?P<comment>//[^\n]*(?:\n[ \t]*//[^\n]*)*|/\*.*?\*/)|R"(\w*)\(.*?\)\2"|`[^`]*`|' + STRING, re.DOTALL)
PYTHON_COMMENT = re.compile(r'(?P<comment>#[^\n]*(?:\n[ \t]*#[^\n]*)*|^[ \t]*"{3}.*?"{3})|("{3}|\'{3}).*?\2|' + STRING, re.DOTALL | re.MULTILINE)
NO_SUBJECT = re.compile(r"(Of|What|Who|Where|As long as)\b", re.IGNORECASE)


def prose_of(path: str, line: str) -> list[str]:
    """Returns the prose in a line: the text of a Markdown page outside code spans, or the messages in a source file."""
    if path.endswith(".md"):
        return [] if line.startswith(("    ", "#", "```")) else [re.sub(r"`[^`]*`|\]\([^)]*\)", "_", line)]
    return [] if line.lstrip().startswith("//") else [text for text in LITERAL.findall(line) if text.count(" ") >= 2]


def habits(path: str, line: str) -> list[str]:
    """Returns a description of each problem in one line of the file at `path`."""
    return [f"'{found[0].strip()}': {advice}"
            for text in prose_of(path, line) for pattern, advice in PATTERNS if (found := pattern.search(text))]


def comment_habits(path: str, source: str) -> list[tuple[int, str]]:
    """Returns the line number and description of each problem in the comments and docstrings of a source file."""
    problems = []
    for match in (PYTHON_COMMENT if path.endswith(".py") else C_COMMENT).finditer(source):
        if not match["comment"]:
            continue
        is_first, previous = True, ""
        for number, line in enumerate(match["comment"].splitlines(), source.count("\n", 0, match.start()) + 1):
            text = re.sub(r"`[^`]*`", "_", line.lstrip(' \t/*#"'))
            if is_first and (found := NO_SUBJECT.match(text)):
                problems.append((number, f"'{found[0]}': begin a comment with its subject, or with a verb such as Returns"))
            else:
                # Include the previous line as context, because it may end with `there` while this line begins with `is no`.
                problems += [(number, f"'{found[0].strip()}': {advice}") for pattern, advice in PATTERNS
                             if (found := pattern.search(previous + text, len(previous)))]
            is_first, previous = is_first and not text, text + " " if text else ""
    return problems


def new_lines(root: Path) -> list[tuple[str, int, str]]:
    """Returns the path, number and text of each line added since the main branch. On the main branch itself, returns uncommitted lines."""
    bases = (git(root, "merge-base", "HEAD", branch) for branch in ("origin/HEAD", "origin/main", "main"))
    since = next((base[0] for base in bases if base), "HEAD")
    lines, path, number = [], "", 0
    for line in git(root, "diff", "--find-renames", "-l5000", "--unified=0", "--no-color", "--no-ext-diff", since, "--"):
        if line.startswith("+++ "):
            path = line[6:]
        elif hunk := re.match(r"@@ -\S+ \+(\d+)", line):
            number = int(hunk[1])
        elif line.startswith("+"):
            lines.append((path, number, line[1:]))
            number += 1
    for path in git(root, "ls-files", "--others", "--exclude-standard", "--", "*.md", "*.cpp", "*.h", "*.py", "*.mjs", "*.js"):
        lines += [(path, at, text) for at, text in enumerate((root / path).read_text(errors="replace").splitlines(), 1)]
    return lines


def new_comments(root: Path, lines: list[tuple[str, int, str]]) -> list[str]:
    """Returns the problems of the comments in these lines, except in files that lint.py counts as old."""
    added = {(path, number) for path, number, _ in lines}
    problems = [(path, number, problem) for path in sorted({path for path, _ in added if SOURCE.search(path)})
                for number, problem in comment_habits(path, (root / path).read_text(errors="replace")) if (path, number) in added]
    try:
        new = set(new_files(root)) if problems else set()
    except LookupError:  # A shallow clone has no history to distinguish new files from old ones.
        return []
    return [f"{path}:{number}: {problem}" for path, number, problem in problems if path in new]


def wording(tree) -> list[str]:
    """New text has none of the habits that scripts/wording.py lists."""
    lines = new_lines(tree.root)
    return [f"{path}:{number}: {problem}" for path, number, line in lines if PROSE.search(path)
            for problem in habits(path, line)] + new_comments(tree.root, lines)


def file_habits(path: str) -> list[tuple[int, str]]:
    """Returns the line number and description of each problem in a whole file."""
    text = Path(path).read_text()
    problems = [(number, problem) for number, line in enumerate(text.splitlines(), 1) for problem in habits(path, line)]
    return sorted({*problems, *(comment_habits(path, text) if SOURCE.search(path) else [])})


if __name__ == "__main__":
    found = [f"{path}:{number}: {problem}" for path in sys.argv[1:] for number, problem in file_habits(path)]
    print("\n".join(found) or "no habit found")
    sys.exit(1 if found else 0)
