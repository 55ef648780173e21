#!/usr/bin/env python3
"""Generates the manual's reference tables from the code. harness/e2e/test_pages.py fails if the pages are out of date.

`scripts/reference.py` regenerates the commands and exit codes in docs/commands.md, and the list of tools in README.md. The keys of
bench.toml are read from harness/config/; their descriptions are not generated.
"""
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs/commands.md"


def output_of(program: Path, *arguments: str) -> str:
    """Returns the program's output, formatted for a fixed width of 100 columns."""
    return subprocess.run([program, *arguments], capture_output=True, text=True, check=True, env={"COLUMNS": "100"}).stdout


def commands(program: Path) -> str:
    """Returns the command list of `swarmperf --help` as a table: a heading for each task, followed by examples with their descriptions."""
    rows = ["| command | what it does |", "|---|---|"]
    for line in output_of(program, "--help").split("[OPTIONS]\n")[1].split("\nThe arguments")[0].splitlines():
        if entry := re.match(r"  (\S.*?)\s{2,}(\S.*)", line):
            rows.append(f"| `{entry[1]}` | {entry[2]} |".replace(" | man -l -`", "`"))
        elif line.startswith("   "):
            rows[-1] = f"{rows[-1][:-2]} {line.strip()} |"
        elif line.startswith("  "):  # the example is so long that its description is on the next line
            rows.append(f"| `{line.strip()}` | |")
        elif line:
            rows.append(f"| **{line}** | |")
    return "\n".join(rows)


def exit_codes(program: Path) -> str:
    """Returns the EXIT STATUS section of the man page as a table."""
    section = output_of(program, "man").split(".SH EXIT STATUS\n")[1].split(".SH")[0].replace("\\-", "-")
    found = re.findall(r"^\.TP\n\\fB(\d+)\\fR\n(.*)$", section, re.MULTILINE)
    return "\n".join(["| exit | meaning |", "|---|---|", *(f"| {code} | {text} |" for code, text in found)])


def page(program: Path, text: str) -> str:
    """Returns the page's text with the tables of commands and exit codes regenerated from the program."""
    for name, table in {"commands": commands(program), "exit codes": exit_codes(program)}.items():
        text = re.sub(rf"(<!-- {name} -->\n).*?(<!-- end -->)", lambda mark: f"{mark[1]}{table}\n{mark[2]}", text, flags=re.DOTALL)
    return text


def languages() -> dict[str, dict[str, str]]:
    """Returns the kinds and titles of each language's tools, from the descriptions in harness/languages/."""
    texts = [path.read_text() for path in ROOT.glob("harness/languages/*/*_language.cpp")]
    return dict(sorted((re.findall(r'\{\s*\.name = "(.*?)"', text)[0], dict(re.findall(r'\.kind = SuiteKind::(\w+),\s+\.title = "(.*?)"', text)))
                       for text in texts))


def readme(text: str) -> str:
    """Returns the text of README.md with the list of tools regenerated from the language descriptions."""
    rows = "".join(f"| {name} | {', '.join(tools.values())} |\n" for name, tools in languages().items())
    rows = rows.replace("Google Benchmark", "[Google Benchmark](https://github.com/google/benchmark)")
    before, header, rest = text.partition("| language | benchmarks that `init` finds |\n|---|---|\n")
    return before + header + rows + rest[rest.index("\n\n") + 1:]


KINDS = {"text": "string", "texts": "strings", "flag": "true or false", "parse_share": "share", "parse_seconds": "time", "parse_minimum": "size"}


def default(kind: str, value: str) -> str:
    """Converts a key's default from C++ to the syntax of bench.toml. Returns an empty string if there is no default."""
    if field := re.search(r"policy\.(\w+)", value):
        found = re.search(rf"\b{field[1]} = (.*?);", (ROOT / "harness/config/policy.h").read_text().split("struct Policy ")[1])
        value = found[1] if found else ""
    value = re.sub(r"text_of\(\w+::(\w+)\)|\w+::(\w+)", r'"\1\2"', value).replace("{}", "").replace('""', "")
    if kind in ("share", "time") and value:
        return f'"{100 * float(value):g}%"' if kind == "share" else f'"{float(value):g}s"'
    return value.replace("{", "[").replace("}", "]")


def keys() -> dict[str, tuple[str, str]]:
    """Returns the type and default of each key of bench.toml, extracted from the C++ calls that read the key."""
    text = "".join((ROOT / "harness/config" / name).read_text() for name in ("config.cpp", "loop_rules.cpp"))
    found = {}
    sections = {"read_suite": "suite", "read_gate": "gate", "read_override": "override", "read_rename": "rename", "parse_config": "build",
                "read_loop_rules": "try"}
    calls = (r'reader(?:\.|->)(texts?|flag|unit|parsed)\("(\w+)"'
             r'(?:, (?!parse_)((?:[^(){},]|\{[^}]*\}|\([^)]*\))*))?(?:, (parse_\w+))?\)')
    for function, section in sections.items():
        body = re.split(rf"^\S.*\b{function}\([^{{]*\{{$", text, flags=re.MULTILINE)[1].split("\n}\n")[0]
        body = body.replace("read_fail_on(reader)", 'reader.texts("fail_on")')  # Two tables share this function.
        if "read_directions(reader)" in body:
            found[f"{section}.metrics"] = "table", ""
        for method, key, value, parse in re.findall(calls, body):
            kind = KINDS[parse or method]
            found[f"{section}.{key}"] = kind, default(kind, value)
    return found


if __name__ == "__main__":
    (ROOT / "README.md").write_text(readme((ROOT / "README.md").read_text()))
    PAGE.write_text(page(Path(sys.argv[1] if len(sys.argv) > 1 else ROOT / "build/release/swarmperf"), PAGE.read_text()))
