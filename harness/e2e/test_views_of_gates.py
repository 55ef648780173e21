"""Generates changes whose verdicts are known, and checks that the terminal, the comment, the JSON, the page and the database all show one result."""
import contextlib
import itertools
import json
import math
import random
import re
import sqlite3
import statistics
from collections import Counter
from dataclasses import dataclass, replace

import made_up_suites
import pytest
from made_up_suites import Cost
from view_readers import Cause, Disagreements, chromium, counts_in, read_changed_rows, read_comment, read_page, read_terminal

pytestmark = pytest.mark.extended

USUAL_RULES = 'fail_on = ["slower", "failed"]\nallow_accept = true\nmetrics = ["time", "declared"]\n'
# Each gate has its kinds of benchmarks, its rules, and its exit code.
GATES = {
    "of every kind": ("slower faster same unsure failed removed new accepted rare_cost in_order memory allocating allocating_slower", USUAL_RULES, 5),
    "that passes": ("faster accepted untouched short_cost steady_memory allocating" + " same" * 6, USUAL_RULES, 0),
    "with a release": ("slower crept crept_memory same", USUAL_RULES + 'release = "v1"', 1),
    "that only the release fails": ("crept same", USUAL_RULES + 'release = "v1"', 1),
    "of edited benchmarks": ("edited edited_slower", USUAL_RULES, 1),
    "that only reports": ("slower slower rare_cost same", "fail_on = []", 0),
    "that a removal fails": ("removed same", 'fail_on = ["slower", "missing"]', 4),
    "that noise fails": ("unsure same", 'fail_on = ["slower", "unsure"]', 3)}
ACCEPTED = '[[slowdown]]\nbenchmark = "{}"\nplatform = "native"\nmetric = "time"\nlimit = "+90%"\nreason = "bounds checks"\n'


@dataclass
class Benchmark:
    base: Cost | None
    head: Cost | None
    truth: dict[str, tuple[str, float | None]]  # This maps what follows the name in a row's key to its verdict and its change.
    release: Cost | None = None  # Without it, the release is like the base.


def generated(kind: str, choose: random.Random) -> Benchmark:
    ns, loss = choose.randrange(300, 90_000), choose.uniform(0.2, 0.7)
    more, calls = round(ns * (1 + loss)), choose.randrange(1, 10)
    old, touched, same, slower = Cost(ns), Cost(ns + 1), {"": ("same", 0.0)}, {"": ("slower", loss)}
    small, large = 100 * ns, 100 * more  # bytes
    return {
        "slower": Benchmark(old, Cost(more), slower),
        "accepted": Benchmark(old, Cost(more), {"": ("accepted", loss)}),
        "faster": Benchmark(Cost(more), old, {"": ("faster", ns / more - 1)}),
        "same": Benchmark(old, touched, same),
        "untouched": Benchmark(old, old, {"": ("same", None)}),
        "unsure": Benchmark(Cost(ns, noise_per_mille=950), Cost(ns + 1, noise_per_mille=950), {"": ("unsure", None)}),
        "failed": Benchmark(old, Cost(0), {"": ("failed", None)}),
        "removed": Benchmark(old, None, {"": ("missing", None)}),
        "new": Benchmark(None, old, {"": ("new", None)}),
        "rare_cost": Benchmark(old, replace(touched, long_ns=more), slower),
        "short_cost": Benchmark(old, Cost(more, long_ns=ns + 1), same),
        "first": Benchmark(Cost(ns, "plain"), Cost(ns + 1, "plain"), same),
        "in_order": Benchmark(Cost(ns, "plain"), Cost(ns + 1, "plain", in_order_ns=more), slower),
        "memory": Benchmark(replace(old, memory_bytes=small), replace(touched, memory_bytes=large), same | {" [memory_bytes]": ("slower", loss)}),
        "steady_memory": Benchmark(replace(old, memory_bytes=small), replace(touched, memory_bytes=small), same | {" [memory_bytes]": ("same", 0.0)}),
        "allocating": Benchmark(Cost(ns, "go", allocations=calls), Cost(ns + 1, "go", allocations=calls + 2), same),
        "allocating_slower": Benchmark(Cost(ns, "go", allocations=calls), Cost(more, "go", allocations=2 * calls), slower),
        "edited": Benchmark(Cost(ns, "edited"), Cost(ns + 1, "edited"), same),
        "edited_slower": Benchmark(Cost(ns, "edited"), Cost(more, "edited"), slower),
        "crept": Benchmark(Cost(more), Cost(more + 1), same | {" since v1": ("slower", loss)}, old),
        "crept_memory": Benchmark(replace(old, memory_bytes=large), replace(touched, memory_bytes=large),
                                  same | {" [memory_bytes] since v1": ("slower", loss)}, replace(old, memory_bytes=small))}[kind]


def commit_change(project, kinds: list[str], rules: str, choose: random.Random) -> dict[str, Benchmark]:
    """Commits a release, a base, and a change of two commits. The names end with a letter, so that none is a part of another."""
    choose.shuffle(kinds)
    kinds = ["first"] * ("in_order" in kinds) + kinds
    benchmarks = {"Benchmark" * kind.startswith("allocating") + f"{kind}_{i}x".capitalize(): generated(kind, choose) for i, kind in enumerate(kinds)}
    for version in "release", "base", "head":
        costs = {name: one.head if version == "head" else getattr(one, version) or one.base for name, one in benchmarks.items()}
        made_up_suites.write(project, {name: cost for name, cost in costs.items() if cost}, rules, size=1 if version == "head" and "edited" in kinds else 2)
        project.write(README=version)
        project.commit(f"Make the {version}")
    project.git("tag", "v1", "HEAD~2")
    if accepted := [name for name in benchmarks if name.startswith("Accepted")]:
        (project.folder / "baselines/accepted").mkdir(parents=True)
        head = f'id = "c34087801b"\nbase = "{project.git("rev-parse", "HEAD~1")[:10]}"\n'
        (project.folder / "baselines/accepted/checks.toml").write_text(head + "".join(map(ACCEPTED.format, accepted)))
    project.write(README="described")
    project.commit("Describe the change")
    return benchmarks


def verdict_of(row: dict) -> str:
    return "accepted" if row["accepted"] else row["verdict"]


def deciding_pairs(row: dict) -> int:
    """A confirmation only decides if it has settled the row."""
    return row["fresh_pairs"] if row["confirmed"] is not None and row["fresh_pairs"] and row["verdict"] != "unsure" else row["pairs"]


def keyed_rows(result: dict, suffix: str = "") -> dict[str, dict]:
    """Each row gets its session, for the queries."""
    return {row["benchmark"] + ("" if row["metric"] == "time" else f" [{row["metric"]}]") + suffix: row | {"session": result["session"]["id"]}
            for row in result["results"]}


def compare_with_truth(faults: Disagreements, benchmarks: dict[str, Benchmark], rows: dict[str, dict]) -> None:
    for name, benchmark in benchmarks.items():
        for suffix, (verdict, change) in benchmark.truth.items():
            row = rows.get(name + suffix)
            if row is None and suffix and verdict == "same":
                continue  # A further metric needs no row if it didn't change.
            faults.equal(f"verdict of {name}{suffix}", {"truth": verdict, "JSON": verdict_of(row) if row else "no row"})
            if row and change is not None:
                faults.require(row["change"] == pytest.approx(change, abs=0.02), f"{name}{suffix} changed by {change}, not by {row["change"]}")
        base, head, row = benchmark.base, benchmark.head, rows[name]
        if head and head.allocations:
            faults.equal(f"allocations of {name}", {"truth": head.allocations, "JSON": (row["allocations"] or {}).get("head_calls", 0)})
        if head and (head.long_ns or head.in_order_ns):
            faults.require(re.search("long|plain", row["note"]), f"{name} has no remark on its long runs: {row["note"]}")
        faults.equal(f"whether {name} was edited", {"truth": (base or head).suite == "edited", "JSON": row["edited"]})


def compare_row(faults: Disagreements, key: str, row: dict, shown: dict) -> None:
    """`row` is from the JSON, and `shown` has the Row of each view."""
    pairs = str(row["pairs"]) + (f" + {row["fresh_pairs"]}" if row["fresh_pairs"] else "")
    counted = row["allocations"] or {}
    allocations = tuple(counted[name] for name in ("base_calls", "head_calls", "base_bytes", "head_bytes") if counted)
    for one in shown.values():
        if " since " in key and one.pairs == str(row["fresh_pairs"]):
            one.pairs = pairs  # A warning may give only the pairs that decided.
    is_measured = row["unmeasured"] is None
    for name, value in {"verdict": verdict_of(row), "pairs": pairs, "note": row["note"] or "", "allocations": allocations,
                        "change": None, "interval": None, "values": None, "remark": None}.items():
        faults.equal(f"{name} of {key}", {"JSON": value} | {view: getattr(one, name) for view, one in shown.items()})
    for view, one in shown.items():
        # An interval is rounded outwards, and the new value may be a neighbour, with which the two values give the change.
        figures = {"change": [(row["change"], 0.5)], "interval": [(row[end] and row[end] - 1, 1) for end in ("lo", "hi")],
                   "values": [(row["base"], 0.5), (row["head_estimate"], 6)]}
        for name, exact in figures.items():
            for text, (value, digits) in itertools.zip_longest(getattr(one, name) or (), exact if getattr(one, name) is not None else ()):
                faults.rounded(f"{name} of {key} in the {view}", text, value if is_measured else None, digits)
        faults.require((one.remark or "").removesuffix(" ...") in (row["note"] or ""), f"the {view} has another remark on {key}: {one.remark}")
        if one.points is not None:
            compare_points(faults, f"pairs of {key} in the {view}", row, one.points)


def compare_points(faults: Disagreements, what: str, row: dict, points: list[float]) -> None:
    """The pairs that are drawn must be those that decided: as many, and with the row's change. That's their median if a few confirmed a large
    change, and else their Hodges-Lehmann estimate."""
    faults.equal(what, {"JSON": deciding_pairs(row), "drawn": len(points)})
    if points:
        logs = [math.log1p(point / 100) for point in points]
        averages = [(a + b) / 2 for a, b in itertools.combinations_with_replacement(logs, 2)]
        estimates = [math.expm1(statistics.median(values)) for values in (logs, averages)]
        faults.require(pytest.approx(row["change"], abs=0.0006) in estimates, f"{what} give {estimates}, and not {row["change"]}")


def compare_with_database(faults: Disagreements, database, rows: dict[str, dict]) -> None:
    query = """SELECT count(DISTINCT launch.id) FROM launch JOIN session ON session.id = launch.session
               JOIN sample ON sample.launch = launch.id JOIN series ON series.id = sample.series
               WHERE aside = '' AND failure = '' AND launch.mode = 'time' AND side = :side AND benchmark = :benchmark AND metric = :metric AND """
    sessions = {"pairs": "session.id = :session", "fresh_pairs": "session.parent = :session AND session.kind = 'confirm'"}
    deciding = """SELECT length(base_values) / 8, length(head_values) / 8 FROM verdict JOIN series ON series.id = verdict.series
                  WHERE session = :session AND benchmark = :benchmark AND metric = :metric"""
    with contextlib.closing(sqlite3.connect(database)) as store:
        for key, row in rows.items():
            base, head = store.execute(deciding, row).fetchone()
            faults.equal(f"deciding pairs of {key}", {"JSON": deciding_pairs(row), "SQL, base": base or 0, "SQL, head": head or 0})
        # `aside` is about a launch's time, so a pair that only serves another metric is `apart`.
        times = {key: row for key, row in rows.items() if row["metric"] == "time"}
        for (key, row), (name, condition) in itertools.product(times.items(), sessions.items()):
            counted = {f"SQL, {side}": store.execute(query + condition, row | {"side": side}).fetchone()[0] for side in ("base", "head")}
            if row["verdict"] != "failed":  # Its old version ran, but that's no pair.
                faults.equal(f"{name} of {key}", {"JSON": row[name] or 0} | counted)


def compare_sentence(faults: Disagreements, view: str, sentence: str, rows: dict[str, dict]) -> None:
    """Checks each "NAME is 8.0 % slower, and 2 others are slower" against the rows."""
    since = " since v1" if "since the last release" in sentence else ""
    for key, size, word, others in re.findall(r"(\w+(?: \[\w+\])?) (?:is|needs) (\S+ %) (\w+)(?: memory)?(?:, and (\d+) other)?", sentence):
        row = rows[key + since]
        faults.rounded(f"{key} in the {view}", size, -row["change"] if word == "faster" else row["change"])
        alike = {other["benchmark"] for other in rows.values() if (other["session"], verdict_of(other)) == (row["session"], verdict_of(row))}
        faults.equal(f"others that are like {key}", {view: int(others or 0), "JSON": len(alike) - 1})


def compare_causes(faults: Disagreements, rows: dict[str, dict], views: dict, page: dict) -> None:
    cards = {card["title"].split()[2]: Cause.of(card["paragraphs"][0]) for card in page["overview"]["causes"]}
    for key, row in rows.items():
        # The terminal leaves out causes for lack of room, and the overview shares a card between equal ones.
        shown = {name: view.causes.get(key, None if name == "terminal" else "none") for name, view in views.items()} | {"page's card": cards.get(key)}
        cause, reason = row["cause"], next((one.reason for one in shown.values() if isinstance(one, Cause)), "")
        places = cause and tuple(f"{suspect["file"]}:{suspect["line"]}" for suspect in cause["suspects"])
        faults.equal(f"cause of {key}", {"JSON": Cause(reason, places, (cause["commit"] or {}).get("id", "")[:10]) if cause else "none"} | shown)
    if any(row["verdict"] == "slower" and not row["accepted"] for row in rows.values()):
        faults.require(views["terminal"].causes and cards, "the terminal or the page has no cause at all")


@pytest.fixture(scope="module")
def read_in_chromium():
    with chromium() as read:
        yield read


@pytest.mark.parametrize("gate", GATES)
def test_all_views_agree_on_a_gate(project, tmp_path, read_in_chromium, gate):
    kinds, rules, code = GATES[gate]
    benchmarks = commit_change(project, kinds.split(), rules, random.Random(gate))
    project.environment["CI"] = "true"  # The terminal then has the same complete commands as the comment.
    printed = project.call("gate", "--base", "HEAD~2", "--ci", tmp_path / "ci")
    assert printed.code == code, printed.out + printed.err
    assert project.call("report", "-o", tmp_path / "later.html").code == 0
    result, markdown = json.loads((tmp_path / "ci/result.json").read_text()), (tmp_path / "ci/comment.md").read_text()
    page, log, sessions = read_in_chromium(tmp_path / "ci/report.html"), project.call("log").out, project.call("log", "--json").json["results"]
    (logged,) = (session for session in sessions if session["session"] == result["session"]["id"])
    log_line = re.search(rf"^ *#{logged["session"]} .*", log, re.MULTILINE)[0]
    views = {"terminal": read_terminal(printed.out), "comment": read_comment(markdown), "page": read_page(page),
             "later page": read_page(read_in_chromium(tmp_path / "later.html"))}
    terminal, others = views["terminal"], {name: view for name, view in views.items() if name != "terminal"}
    own = keyed_rows(result)
    since_release = keyed_rows(result["release"], " since v1") if "release" in result else {}
    rows = own | {key: row for key, row in since_release.items() if verdict_of(row) == "slower"}
    faults = Disagreements()

    compare_with_truth(faults, benchmarks, rows)
    compare_with_database(faults, project.db, own | since_release)
    compare_causes(faults, own, views, page)

    faults.equal("headline", {"JSON": result["headline"]} | {name: view.headline for name, view in others.items()})
    word = "FAIL" if result["verdict"] == "NOT COMPARABLE" else result["verdict"].split(",")[0]
    faults.equal("headline", {"JSON": f"{word}  {result["headline"].split(": ", 1)[1]}", "terminal": terminal.headline})
    faults.equal("exit code", {"process": code, "JSON": result["exit"], "log": logged["exit"]} | {name: view.exit for name, view in views.items()})
    faults.equal("result", {"JSON": result["result"], "log": re.split(" {2,}", log_line)[-2]}
                 | {f"log's session {session["session"]}": session["result"] for session in sessions})
    compare_sentence(faults, "headline", result["headline"], rows)
    compare_sentence(faults, "log", log_line, rows)

    counts = {"JSON's rows": Counter(map(verdict_of, own.values())), "JSON": counts_in(result["counts"]), "log": counts_in(logged["verdicts"])}
    for name, view in views.items():
        counts[f"{name}'s rows"] = view.folded + Counter(row.verdict for key, row in view.rows.items() if key not in since_release)
        counts |= {f"{name}'s {line}": value for line, value in view.counts.items()}
    for name, value in counts.items():
        faults.equal("counts", {"JSON's rows": dict(counts["JSON's rows"]), name: value and dict(value)})
    for title in page["overview"]["titles"]:
        if calm := re.match(r"No change in (\d+) ", title):
            faults.equal("rows without a change", {"title": int(calm[1]), "JSON": counts["JSON's rows"]["same"]})

    tables = {name: view.rows for name, view in views.items()} | {"comment's first table": read_changed_rows(markdown)}
    changed = {key for key, row in own.items() if row["verdict"] in ("slower", "faster")}
    folded = {key for key, row in own.items() if row["verdict"] in terminal.folded and key not in terminal.rows}
    for name, table in tables.items():
        wanted = {"terminal": rows.keys() - folded, "comment's first table": changed}.get(name, rows.keys())
        faults.require(table.keys() == wanted, f"the {name} lacks the rows {sorted(wanted - table.keys())}, and adds {sorted(table.keys() - wanted)}")
    for key, row in rows.items():
        compare_row(faults, key, row, {name: table[key] for name, table in tables.items() if key in table})

    faults.equal("commands", {name: view.commands for name, view in others.items()})
    faults.equal("commands", {"terminal": terminal.commands, "comment": [step for step in views["comment"].commands if not step[0].startswith("Or commit")]})
    for options in [], ["--all"]:
        first = re.findall(r"^([A-Z].*?): (swarmperf .*)", project.call("log", *options).out, re.MULTILINE)
        faults.equal("first command", {"terminal": terminal.commands[:1], " ".join(["log", *options]): first})
    faults.check()
