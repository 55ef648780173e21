"""Type-checks JavaScript with tsc, for lint.py."""
import re
import subprocess
from collections.abc import Callable
from functools import partial
from pathlib import Path

# Every script is checked with --strict, except those that these folders already had in the commit STRICT_SINCE: they have no
# annotations yet. To make a whole folder strict, remove it here.
LOOSE_FOLDERS = (
    "ci/studies/fixture/",
    "harness/languages/javascript/hooks/",
    "harness/report/app/",
    "packaging/",
    "workloads/peers/node/",
    "workloads/runtime/js/fixture/",
    "workloads/wasm/",
)
STRICT_SINCE = "1264f0a9"
TSC = "node_modules/.bin/tsc", "--noEmit", "--allowJs", "--checkJs", "--skipLibCheck", "--pretty", "false"
MODULES = "--target", "es2022", "--module", "nodenext", "--types", "node"
# The report's modules run in a browser, and esbuild resolves their imports.
PAGE_MODULE = re.compile(r"harness/report/app/[^/]+\.js")
PAGE = "--target", "es2024", "--module", "preserve"


def type_errors(root: Path, arguments: list[str], judged: list[str]) -> str:
    """Returns tsc's errors in the judged files. It also checks what they import, which may be exempt, or have other rules."""
    done = subprocess.run([*TSC, *arguments], cwd=root, capture_output=True, text=True)
    errors = re.findall(r"^\S.*\n(?: .*\n)*", done.stdout, re.MULTILINE)
    if done.returncode != 0 and not errors:
        return f"tsc ended with {done.returncode}: {done.stderr}\n"
    # A syntax error (TS1000 to TS1999) in any file keeps tsc from checking types at all.
    return "".join(error for error in errors
                   if not (place := re.match(r"(.+?)\(\d+,\d+\): error TS(?!1\d{3}:)", error)) or place[1] in judged)


def tsc_jobs(root: Path, sources: list[str], added: set[str]) -> list[Callable[[], str]]:
    """Returns the calls of tsc that check these sources. `added` has the files that are newer than STRICT_SINCE."""
    groups: dict[tuple[bool, bool], list[str]] = {}
    for path in sources:
        groups.setdefault((bool(PAGE_MODULE.fullmatch(path)), path in added or not path.startswith(LOOSE_FOLDERS)), []).append(path)
    return [partial(type_errors, root, ["--strict", str(is_strict).lower(), *(PAGE if is_page else MODULES), *paths], paths)
            for (is_page, is_strict), paths in groups.items()]
