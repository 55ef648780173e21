"""Whole stores of usual and unusual projects, for the tests of the page in a browser: python3 -m reports.demo FOLDER.

Everything is seeded; what trend, gate and budget would have stored is written as they would store it.
"""
from __future__ import annotations

import hashlib
import json
import math
import sqlite3
import sys
import tomllib
import zlib
from pathlib import Path

import numpy as np

from reports.fixture import Store

DAY_NS = 86_400 * 10**9
SUBJECTS = ("Tokenise", "ParseJson", "RangeScan", "HashJoin", "Layout", "Compact", "Plan", "Cookie")
HOSTILE = ['"><script>alert(1)</script>', "'onmouseover='x", "</style><b>", "{{ 7 * 7 }}", "line\nbreak\0", "\u202ecba",
           "שלום", "🚀/agents=3", "$x^2$ _{y}", "x" * 10_000, "<!--", "]]>", "&amp;", "a/agents=2/workers=\"<i>\"",
           "</script><script>window.pwned=1</script>"]


def gate(path: Path) -> None:
    """A gate with every verdict after two runs, regressions with a life, and a scorecard."""
    store = Store(path, seed=3)
    runs = []
    for number, label in enumerate(("old", "main")):
        runs.append(store.session("run", head=label))
        for impl, factor in (("own", 1.0), ("naive", 6.0), ("eigen", 1.3)):
            store.run(runs[-1], "core/dot/n=64", 4.1e-8 * factor * (1 + 0.1 * number), build=label, impl=impl)
        rate = {"kind": "count", "unit": "1/s", "better": "more"}
        for agents in (1, 2, 5, 10, 20, 50, 100):
            items = 100e3 * agents / (1 + 0.08 * (agents - 1) + 0.0004 * agents * (agents - 1))
            store.run(runs[-1], f"scalability/tasks/agents={agents}/workers=8", agents / items, clock="wall", build=label,
                      metrics={"items_per_second": (rate, items)})
        for lane, seconds in (("native/avx2", 1e-6), ("node/scalar", 6e-6), ("node/simd", 2e-6)):
            store.run(runs[-1], "core/relu", seconds, lane=lane, build=label,
                      metrics={"gc_pause": ({"kind": "time", "unit": "s"}, 2e-4)} if lane == "node/simd" else None)
    session = store.session("gate", base="main", head="feature", result="not run", exit=5,
                            headline="Gate failed: 1 of 22 benchmarks did not run, core/dot/n=64 is 11 % slower",
                            grounds="1 slower, 1 failed, 1 missing, 1 incomparable, 1 faster, 15 same, 1 unsure, 1 new. Measured side by side. Tolerance: 5 %.",
                            details=json.dumps({"judged": {"branch": "feature", "commits": 1, "commit": {
                                "id": "fedcba0987654321fedc", "subject": "Mix the length in, so that prefixes differ", "author": "Ann"}}}))
    store.db.execute("UPDATE build SET commit_id = '1234567890abcdef1234' WHERE label = 'main'")
    store.db.execute("UPDATE build SET commit_id = 'fedcba0987654321fedc' WHERE label = 'feature'")
    store.db.execute("UPDATE build SET subject = 'Mix the length in, so that prefixes differ', author = 'Ann' WHERE label = 'feature'")
    pairs = (("core/dot/n=64", 0.11, None), ("core/gemm/n=9", -0.12, None), ("core/relu", 0.0, None),
             ("memory/pool", 0.012, "unsure"))
    for name, effect, verdict in pairs:
        store.pair(session, name, 2e-6, effect, base="main", head="feature", verdict=verdict, spread=0.004)
    store.db.execute("UPDATE verdict SET changed_functions = 'dot::tail' || char(10) || 'dot::body' WHERE verdict IN ('slower', 'faster')")
    for i in range(14):
        store.pair(session, f"core/other/case={i}", 1e-6 * (i + 1), 0.0, base="main", head="feature", spread=0.004)
    for word in ("failed", "missing", "new", "incomparable"):
        series = store.series(f"wasm/{word}", lane="node/simd")
        store.row("verdict", session=session, series=series, verdict=word, severity="", pairs=0, tolerance=0.05,
                  note=f"why it is {word}")
    store.launch(session, "feature", 0, "head", lane="node/simd", exit=-11, benchmarks="wasm/failed")
    store.row("finding", session=session, code="W110", subject="core/relu", text="a few per cent may be code layout")
    add_life(store, store.series("core/dot/n=64"), runs)
    add_scorecard(store, session)
    add_profile(store, "core/dot/n=64")
    store.close()


def add_profile(store: Store, benchmark: str) -> None:
    """What `swarmperf profile` stores of both builds: the head takes longer in dot::tail, and calls two functions more often."""
    session = store.session("profile", base="main", head="feature", headline="dot::tail takes 202.3 ns longer.")
    calls = {"Dot;dot::body": (1.5e-6, 1.5e-6), "Dot;dot::body;dot::tail": (0.3e-6, 0.5e-6), "Dot;dot::body;<b>hash</b>": (0.2e-6, 0.1e-6),
             "Dot;operator new;[libc.so.6]": (0.04e-6, 0.04e-6), "Dot": (0.05e-6, 0.05e-6)}
    for number in range(8):
        for at, (side, build) in enumerate((("base", "main"), ("head", "feature"))):
            launch = store.launch(session, build, number, side, mode="profile", benchmarks=benchmark)
            noise, own = float(store.noise(0, 0.004, 1)[0]), {}
            for chain, ends in calls.items():
                function = chain.rsplit(";", 1)[-1]
                own[f"time in {function}"] = own.get(f"time in {function}", 0.0) + ends[at]
            for metric, seconds in {**own, **{f"calls {c}": ends[at] for c, ends in calls.items()}, "time": sum(e[at] for e in calls.values())}.items():
                series = store.series(benchmark, metric=metric, mode="profile", is_primary=int(metric == "time"), judged=0)
                store.sample(launch, series, [seconds * noise])


def add_life(store: Store, series: int, runs: list[int]) -> None:
    """Regressions in each state, with what happened to them."""
    at = store.clock_ns - 40 * DAY_NS
    for state, age, who in (("open", 3, ""), ("acknowledged", 12, "ann"), ("fixed", 30, "bob"), ("reopened", 20, "")):
        known = store.row("regression", series=series, state=state, opened_by="gate" if age < 15 else "trend", session=runs[0],
                          opened_ns=store.clock_ns - age * DAY_NS, changed_ns=store.clock_ns - age * DAY_NS // 2,
                          commit_before="a" * 40, commit_after="b" * 40, change=math.log(1.09), owner=who, note="")
        for word in ("open", state):
            store.row("regression_event", regression=known, at_ns=at, state=word, session=runs[-1], who=who,
                      note="new audit log" if word == "acknowledged" else "")


def add_scorecard(store: Store, session: int) -> None:
    """One scorecard after another, with a budget in every state; the one that is met is of the newest run."""
    newest = float(np.median([np.median(np.frombuffer(data)) for data, in store.db.execute(
        "SELECT data FROM launch_sample WHERE benchmark = 'core/dot/n=64' AND impl = 'own' AND side = 'solo' AND session ="
        " (SELECT max(id) FROM session WHERE kind = 'run')")]))
    for number in range(3):
        card = store.row("scorecard", at_ns=store.clock_ns - (3 - number) * DAY_NS, session=session, build=store.build("main"),
                         machine_class="test", policy="p1")
        for i, (status, value) in enumerate((("met", newest), ("missed", 6e-8), ("unsure", 5e-8), ("unmeasured", None), ("unmeasurable", None))):
            store.row("budget_result", scorecard=card, budget=f"core.dot.{i}", section="§5.1", tier=1 + i % 3, title=f"Dot product {status}",
                      target="< 50 ns", status=status, value=value, lo=value and value * 0.98, hi=value and value * 1.02, unit="s",
                      benchmark="core/dot/n=64 native/avx2", note="" if value else "no machine here can measure it")
        for part, weight in (("execution", 0.3), ("resource", 0.25), ("quality", 0.25), ("coordination", 0.1), ("stability", 0.1)):
            whole = part != "quality"
            store.row("score", scorecard=card, part=part, weight=weight, value=80.0 + number if whole else None, lo=60.0, hi=90.0,
                      measured=1.0 if whole else 0.5, grade="B" if whole else "")
        store.row("score", scorecard=card, part="overall", weight=1.0, value=None if number == 2 else 79.0 + number, lo=71.0, hi=88.0,
                  measured=0.9, grade="")


def commit_id(number: int) -> str:
    return hashlib.sha1(str(number).encode()).hexdigest()


def history(path: Path, benchmarks: int = 12, runs: int = 60, launches: int = 6) -> None:
    """Runs of many benchmarks over many commits and two machines: two commits that slowed some, drifts, a spike, something
    faster, something fixed, and quiet ones."""
    store = Store(path, seed=5)
    series = [[store.series(f"{SUBJECTS[i % len(SUBJECTS)]}/{'x' * (i % 3)}case-{i}", machine_class=where) for where in ("test", "other")]
              for i in range(benchmarks)]
    arms, sessions, launched, samples = [], [], [], []
    random = np.random.default_rng(7)
    subjects = {runs // 2: "Validate UTF-8 before tokenising", runs * 3 // 4: "Check bounds in the row decoder", runs * 2 // 3: "Pool the buffers"}
    for run in range(runs):
        build = store.row("build", key=f"k{run}", label=f"main~{runs - run}", commit_id=commit_id(run), commit_time=1_756_000_000 + run * 150_000,
                          dirty=0, details=json.dumps({"url": f"https://example.org/commit/{commit_id(run)}"}),
                          subject=subjects.get(run, f"Change number {run}"), author=("Ann", "Bo", "Cleo")[run % 3])
        arms.append(store.row("arm", build=build, impl="own", lane="native"))
        store.clock_ns = 1_756_000_000 * 10**9 + run * 150_000 * 10**9
        sessions.append(store.session("run", head=f"main~{runs - run}"))
        for number in range(launches):
            launched.append((len(launched) + 1, sessions[-1], arms[-1], number, "solo", 0, "time", "solo", number, store.clock_ns, 140_000_000, 120_000_000,
                             4_000_000, 14 << 20, 6, 0, "", "many\nof them"))
            store.clock_ns += 150_000_000
    # (of every, from, kind, at, factor, state): what happened to which benchmarks.
    stories = [(10, 0, "step", runs // 2, 1.14, "open"), (15, 4, "step", runs * 3 // 4, 1.11, "open"), (20, 7, "drift", 0, 1.12, "open"),
               (10, 1, "spike", runs // 3, 1.4, ""), (12, 2, "step", runs * 2 // 3, 0.9, ""), (30, 8, "step", runs // 4, 1.09, "fixed")]
    for i, (here, other) in enumerate(series):
        level = 1e-8 * 1.37 ** (i % 30)
        noise = np.exp(random.normal(0, 0.01, (runs, launches)) + random.normal(0, 0.004, (runs, 1)))
        shape = np.ones(runs)
        for cohort, (every, first, kind, at, factor, state) in enumerate(stories):
            if i % every != first:
                continue
            factor *= 1 + 0.004 * (i % 7)
            end = {"step": runs // 2 if state == "fixed" else runs, "spike": at + 1, "drift": runs}[kind]
            shape[at:end] *= np.linspace(1, factor, end - at) if kind == "drift" else factor
            add_change(store, here, kind, sessions, at, level, level * factor, cohort + 1)
            if state:
                regression = store.row("regression", series=here, state=state, opened_by="trend", session=sessions[at], opened_ns=store.clock_ns,
                                       changed_ns=store.clock_ns, commit_before=commit_id(max(0, at - 1)), commit_after=commit_id(at),
                                       change=math.log(factor), owner="Ann" if first == 4 else "", note="")
                store.row("regression_event", regression=regression, at_ns=store.clock_ns, state="open", session=sessions[at], who="trend", note=kind)
        store.row("trend_look", series=here, session=sessions[-1], at_ns=store.clock_ns)
        values = level * shape[:, None] * noise
        for run in range(runs):
            for number in range(launches):
                samples.append((run * launches + number + 1, other if i % 11 == 3 and run < runs * 0.2 else here, 1000,
                                np.asarray([values[run, number]], "<f8").tobytes()))
    store.db.executemany(
        "INSERT INTO launch (id, session, arm, round, side, slot, mode, pairing, seed, started_ns, elapsed_ns, user_ns,"
        " system_ns, peak_rss_bytes, switches, exit, failure, benchmarks) VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?)", launched)
    store.db.executemany("INSERT INTO sample (launch, series, iterations, data) VALUES (?,?,?,?)", samples)
    store.close()


def add_change(store: Store, series: int, kind: str, sessions: list[int], at: int, before: float, after: float, cohort: int = 1) -> None:
    lo, hi = max(0, at - 1), min(len(sessions) - 1, at)
    end = {"spike": sessions[at], "drift": sessions[-1]}.get(kind)
    store.row("change_point", series=series, **{"class": kind}, session=sessions[at], lo_session=sessions[at], hi_session=sessions[hi],
              end_session=end, commit_before=commit_id(lo), commit_after=commit_id(hi),
              before=before, after=after, change=math.log(after / before), p=0.0004, points=len(sessions), reference="", cohort=cohort,
              found_ns=store.clock_ns)


def hostile(path: Path) -> None:
    """Names and notes that want to be more than text, in every place that shows any."""
    store = Store(path, seed=2)
    for label in (HOSTILE[4], HOSTILE[0]):
        run = store.session("run", head=label)
        for name in HOSTILE:
            store.run(run, name, 1e-6, launches=2, batches=2, lane=name[:50], impl="own", build=label)
    series = store.series(HOSTILE[0], lane=HOSTILE[0][:50])
    store.row("regression", series=series, state="open", opened_by="gate", session=1, opened_ns=1, changed_ns=1, commit_before=HOSTILE[0],
              commit_after=HOSTILE[1], change=0.1, owner=HOSTILE[0], note=HOSTILE[2])
    add_change(store, series, "step", [1, 2], 1, 1e-6, 2e-6)
    store.db.execute("UPDATE change_point SET commit_after = ?, reference = ?", (HOSTILE[0], HOSTILE[1]))
    session = store.session("gate", base=HOSTILE[0], head=HOSTILE[4])
    for name in HOSTILE:
        store.pair(session, name, 1e-6, pairs=2, verdict="unsure", lane=name[:50], head=HOSTILE[4], base=HOSTILE[0])
        store.row("finding", session=session, code=name, subject=name, text=name)
    store.close()


def runtime(path: Path) -> None:
    """Stores one run with a made-up value for every row of this repository's charts, and for the target that answers a question."""
    store = Store(path, seed=11)
    session = store.session("run")
    charts = tomllib.loads((Path(__file__).resolve().parent.parent / "baselines/charts.toml").read_text())["chart"]
    rate, share = {"kind": "count", "unit": "1/s", "better": "more"}, {"kind": "share", "unit": "1", "better": "more"}
    results: dict[tuple[str, str, str], tuple[float, dict]] = {}  # by benchmark, implementation and platform
    for row in ({**chart, **own} for chart in charts for own in chart["rows"]):
        for agents in (1, 5, 10, 20, 50) if "across" in row else (1,):
            name, metric = row["benchmark"].replace("*", str(agents)), row.get("metric", "")
            size = zlib.crc32(row["benchmark"].encode()) % 100 / 100
            for lane, factor in (("native/avx2", 1.0), ("node/simd", 2.4), ("chromium/simd", 2.6))[:2 if "workers=all" in name else 3]:
                seconds, metrics = results.setdefault((name, row.get("impl", "own"), lane), (factor * 10 ** (5 * size - 7), {}))
                if metric == "items_per_second":
                    metrics[metric] = rate, 285e3 / factor * (1.9 if agents > 1 and "workers=all" in name else 1)
                    metrics["efficiency_from_rest"] = share, 0.93
                elif metric.endswith("_share"):
                    metrics[metric] = share, 0.7 + 0.25 * size
                elif metric.endswith("_bytes"):
                    metrics[metric] = {"kind": "bytes", "unit": "B"}, 3e5 + 2e4 * agents
                elif metric:
                    metrics[metric] = {}, factor * agents * 10 ** (2 * size - 6)
                if "versus" in row:
                    times = 1 + 30 * size ** 2 if row["versus"] == "impl=naive" else 0.9 + size
                    results.setdefault((name, row["versus"].removeprefix("impl="), lane), (seconds * times, {}))
                if "bound" in row:
                    results[name, row["bound"].removeprefix("impl="), lane] = seconds * 0.9, {}
    for (name, impl, lane), (seconds, metrics) in results.items():
        store.run(session, name, seconds, impl=impl, lane=lane, launches=6, batches=3, metrics=metrics)
    store.close()


def many(path: Path, benchmarks: int = 20_000) -> None:
    """One run of very many benchmarks."""
    store = Store(path, seed=9)
    session = store.session("run")
    launch = store.launch(session, "head", 0)
    for i in range(benchmarks):
        store.sample(launch, store.row("series", benchmark=f"generated/case-{i}", version=1, metric="time", unit="s", better="less", kind="time",
                                       exact=0, is_primary=1, judged=1, impl="own", lane="native", clock="cpu", mode="time", machine_class="test"),
                     [1e-6 * (1 + i % 97)])
    store.close()


def main(folder: str) -> None:
    """Writes every store, and the page of each beside it."""
    from reports.__main__ import main as report
    place = Path(folder)
    if any(place.glob("*")):
        sys.exit(f"demo: {folder} isn't empty, and may have databases of the same names; name a new folder")
    place.mkdir(parents=True, exist_ok=True)
    for name, make in (("gate", gate), ("history", history), ("nightly", lambda path: history(path, 60, 200, 6)),
                       ("hostile", hostile), ("big", lambda path: history(path, 200, 500, 2))):
        make(place / f"{name}.db")
        code = report(["--db", str(place / f"{name}.db"), "--out", str(place / f"{name}.html"), "--repository", "https://example.org/repo"])
        assert code == 0, name
    # The gate's database ends with a profile, and a page shows one session.
    (place / "gate.html").rename(place / "profile.html")
    with sqlite3.connect(place / "gate.db") as database:
        ((session,),) = database.execute("SELECT max(id) FROM session WHERE kind = 'gate' AND parent IS NULL")
    assert report(["--db", str(place / "gate.db"), "--session", str(session), "--out", str(place / "gate.html")]) == 0
    assert report(["--index", folder]) == 0


if __name__ == "__main__":
    main(sys.argv[1])
