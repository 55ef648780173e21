"""Reads the terminal's text, the comment and the page as a person would, so that tests can compare them with each other and with the JSON."""
import contextlib
import html
import json
import re
import subprocess
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

import pytest

FIGURE = r"[-+]?\d+(?:\.\d+)? (?:%|ns|µs|ms|B|KiB|MiB)"
UNITS = {"%": 0.01, "ns": 1e-9, "µs": 1e-6, "ms": 1e-3, "B": 1, "KiB": 2**10, "MiB": 2**20}
# The manual gives these verdicts two names.
SYNONYMS = {"worse": "slower", "better": "faster", "acknowledged": "accepted"}
ALLOCATIONS = r"(\d+) → (\d+) \((\d+) → (\d+) B\)"


class Disagreements(list):
    """Collects all of a test's failures, because a session costs seconds, and one fault mustn't hide the next."""

    def require(self, condition, message: str) -> None:
        if not condition:
            self.append(message)

    def equal(self, what: str, values: dict) -> None:
        """`values` has what each view shows. None stands for a view that leaves this out on purpose."""
        shown = {view: value for view, value in values.items() if value is not None}
        self.require(all(value == next(iter(shown.values())) for value in shown.values()), f"{what}: {shown}")

    def rounded(self, what: str, text: str | None, exact: float | None, last_digits: float = 0.5) -> None:
        """Requires that a text such as "1.25 µs" is `exact`, give or take that many of its last digit."""
        if not text or exact is None:
            return self.require(not text and exact is None, f"{what}: {text!r} for {exact}")
        number, unit = text.split()
        last_digit = 10 ** -len(number.partition(".")[2])
        self.require(abs(float(number) - exact / UNITS[unit]) <= 1.001 * last_digits * last_digit, f"{what}: {text} for {exact}")

    def check(self) -> None:
        if self:
            pytest.fail("\n".join(self), pytrace=False)


@contextlib.contextmanager
def chromium():
    """Yields a function that returns what read_report.mjs sees in a file. One browser serves all pages, because its start takes a second."""
    with subprocess.Popen(["node", Path(__file__).with_name("read_report.mjs")], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as reader:
        if why_not := json.loads(reader.stdout.readline()):
            pytest.skip(why_not)

        def read(file: Path, *hashes: str) -> dict:
            print(json.dumps({"address": file.as_uri(), "hashes": hashes}), file=reader.stdin, flush=True)
            page = json.loads(reader.stdout.readline())
            assert page["errors"] == []
            return page

        yield read


def find(pattern: str, text: str) -> re.Match[str]:
    found = re.search(pattern, text, re.MULTILINE)
    assert found, f"{pattern} isn't in this view:\n{text}"
    return found


def rows_of(part: dict, *labels: str) -> list[list[dict]]:
    """Returns the rows of the page's tables whose labels begin with one of `labels`."""
    return [row for table in part["tables"] if table["label"].startswith(labels) for row in table["rows"]]


def figures_in(text: str) -> tuple[str, ...]:
    """Returns each figure with its unit, which "1.2 → 1.5 µs" and "+1 to +2 %" only have once."""
    text = re.sub(r"(\d) (?:→|to) ([-+]?[\d.]+) (\S+)", r"\1 \3, \2 \3", text)
    return tuple(re.findall(FIGURE, text))


def verdict_in(text: str) -> str:
    word = text.lstrip("▲▼=?+-! ")
    return SYNONYMS.get(word, word)


def counts_in(text: str) -> dict[str, int]:
    counts: Counter[str] = Counter()
    for number, word in re.findall(r"(\d+) (slower|faster|worse|better|same|unsure|failed|missing|new|accepted|acknowledged)\b(?! pairs)", text):
        counts[verdict_in(word)] += int(number)
    return dict(sorted(counts.items()))


def allocations_in(text: str) -> tuple[int, ...]:
    found = re.search(ALLOCATIONS, text)
    return tuple(map(int, found.groups())) if found else ()


@dataclass(frozen=True)
class Cause:
    reason: str
    places: tuple[str, ...]
    commit: str

    @classmethod
    def of(cls, text: str) -> Cause:
        commit = re.search(r"came with (\w+)", text)
        return cls(find(r"[^;\n]*", text.strip())[0].lower(), tuple(re.findall(r"[\w/.]+:\d+", text)), commit[1] if commit else "")


@dataclass
class Row:
    """A field is None if the view leaves it out on purpose."""
    verdict: str
    change: tuple[str, ...]  # It's empty for a row without a result, like the next two.
    interval: tuple[str, ...] | None = None
    values: tuple[str, ...] | None = None  # before and after
    pairs: str | None = None  # such as "8 + 12"
    remark: str | None = None
    note: str | None = None  # This has all remarks.
    allocations: tuple[int, ...] | None = None  # calls before and after, and bytes before and after
    points: list[float] | None = None  # These are the changes of the pairs that are drawn, in per cent.


@dataclass
class Comparison:
    headline: str
    rows: dict[str, Row] = field(default_factory=dict)  # The keys are like "parse", "parse [memory_bytes]" and "parse since v1".
    folded: Counter = field(default_factory=Counter)  # This counts the rows that a line sums up, by verdict.
    counts: dict[str, dict[str, int] | None] = field(default_factory=dict)  # The keys name the lines that may have counts.
    causes: dict[str, Cause] = field(default_factory=dict)
    commands: list[tuple[str, str]] = field(default_factory=list)
    exit: int | None = None


def release_rows_in(text: str) -> dict[str, Row]:
    lines = re.findall(r"P406 +(.+?): (\S+ %) (\[.*?\]) (since \S+) on \S+ \((.*?) pairs\)(; accepted)?", text)
    return {f"{name} {since}": Row("slower", (change,), figures_in(interval), pairs=pairs)
            for name, change, interval, since, pairs, accepted in lines if not accepted}


def read_terminal(text: str) -> Comparison:
    totals = find(r"^(.*); session #\d+; exit (\d+)", text)
    view = Comparison(find(r"^(?:PASS|FAIL|SLOWER|NO VERDICT|NOT COMPARED)  .*", text)[0], release_rows_in(text),
                      counts={"totals": counts_in(totals[1])}, exit=int(totals[2]))
    remark = ""
    for line in re.findall(r"^[▲▼=?+!] \w+  .*", text, re.MULTILINE):
        word, name, *cells = (cell for cell in re.split(r" {2,}", line) if cell != "native")
        if not cells:
            view.folded[verdict_in(word)] += int(name.split()[0])
            continue
        before, after, change, *rest = cells
        interval = rest.pop(0) if rest and re.match(r"\*?\[", rest[0]) else ""
        pairs = rest.pop(0) if rest and re.fullmatch(r"\d+( \+ \d+)?", rest[0]) else None  # The column is left out if all rows have the same number.
        remark = remark if rest == ["as above"] else "".join(rest)
        allocations = allocations_in(remark)
        view.rows[name] = Row(verdict_in(word), figures_in(change), figures_in(interval), figures_in(f"{before}, {after}"), pairs,
                              None if allocations else remark, allocations=allocations)
    causes = re.findall(r"^(?:Cause of |N07\d  )(\w+)(?: and \d+ more)?:(.*(?:\n    .*)*)", text, re.MULTILINE)
    view.causes = {name: Cause.of(cause) for name, cause in causes}
    view.commands = re.findall(r"^([A-Z].*?): ((?:swarmperf|fail_on) .*)", text[totals.end():], re.MULTILINE)
    return view


def read_comment(markdown: str) -> Comparison:
    text = html.unescape(re.sub(r"</?code>|\*\*", "", markdown)).replace("\u200b", "")
    top, details = text.split("<!-- swarmperf:report -->")
    headline, grounds = find(r"### (.*)\n\n(.*)", top).groups()
    result = find(r"^- result: (.*); exit (\d+)", details)
    view = Comparison(headline, release_rows_in(text), counts={"result": counts_in(result[1]), "grounds": counts_in(grounds) or None}, exit=int(result[2]))
    first_tables = [[cell.strip() for cell in line.split("|")[1:-1]] for line in top.splitlines() if line.startswith("| ")]
    for line in re.findall(r"^\| [▲▼=?+!] .*", details, re.MULTILINE):
        word, name, _, before, after, change, interval, pairs, note = (cell.strip() for cell in line.split("|")[1:-1])
        view.rows[name] = Row(verdict_in(word), figures_in(change), figures_in(interval)[:2], figures_in(f"{before}, {after}"), pairs, note=note,
                              allocations=allocations_in(" ".join(cells[-1] for cells in first_tables if name in cells[:2])))
    causes = re.findall(r"^(\w+): (.*(?:\n\nSuspects?\b.*\n(?:\n- .*)*)?)", top, re.MULTILINE)
    view.causes = {name: Cause.of(cause) for name, cause in causes}
    view.commands = re.findall(r"^(.*):\n\n```sh\n((?s:.*?))\n```", top, re.MULTILINE)
    return view


def read_changed_rows(markdown: str) -> dict[str, Row]:
    """Returns the comment's first table, which repeats the rows that changed."""
    top = html.unescape(re.sub(r"</?code>|\*\*", "", markdown)).split("<!-- swarmperf:report -->")[0]
    rows = re.findall(r"^\| ([▲▼] \w+) \| (.*?) \| (.*?) \| ([^;|]*)", top, re.MULTILINE)
    return {name: Row(verdict_in(word), figures_in(change), values=figures_in(values)) for word, name, change, values in rows}


def read_page(page: dict) -> Comparison:
    """A row is read together with its benchmark's own page, which has the interval of each row, and all remarks."""
    overview = page["overview"]
    view = Comparison(page["headline"], counts={"grounds": counts_in(page["grounds"]) or None})
    for name, change, *rest in rows_of(overview, "What was compared", "Without a change"):
        metric, since = find(r"^(.*?)(?:, )?(since \S+)?$", name["about"]).groups()
        key = name["text"] + (f" [{metric}]" if metric else "") + (f" {since}" if since else "")
        details = page["details"][name["link"]]
        # A result since the release has to say so, or it looks like a second result of the change.
        label = f"{name["about"]}: " if name["about"] else ""
        own = [line.removeprefix(label) for line in details["paragraphs"] if re.match(re.escape(label) + r"[▲▼=?+!] ", line)]
        sentence = re.fullmatch(r".*?(?: \(\S+ %, (?:\S+ % )?interval (.*? %)(?: \(.*?\))?\))?(?:, (.*))?", own[0]) if own else None
        is_moved = bool(figures_in(change["text"]))
        remarks = [remark for remark in name["small"] if not allocations_in(remark)]
        view.rows[key] = Row(
            {"▲": "slower", "▼": "faster"}[change["text"][0]] if is_moved else verdict_in(change["text"]),
            figures_in(change["text"] if is_moved else change["small"][0]),
            figures_in(change["small"][0])[:2] if is_moved else figures_in(sentence[1] or "") if sentence else (),
            figures_in(rest[0]["text"]) if rest else (), remark="".join(remarks[:1]),
            note=re.sub(r"^allocations [^;]*(; )?", "", sentence[2] or "") if sentence else "(its own page doesn't have this result)",
            allocations=None if metric or since else allocations_in(" ".join(name["small"] + details["paragraphs"])),
            points=[float(title.split()[2]) for cell in rest for title in cell["pairs"]])
        if details["causes"] and not since:
            view.causes[key] = Cause.of(details["causes"][0]["paragraphs"][0])
    view.commands = [(title, command) for title, command in overview["commands"] if title != "Measure it again"]  # Only the page offers that.
    return view
