"""Generates histories with known steps, and checks that `trend`, `regressions`, their JSON, and the page's headline, lists and charts all agree."""
import random
import re
from dataclasses import dataclass

import made_up_suites
import pytest
from made_up_suites import Cost
from view_readers import Disagreements, chromium, figures_in, rows_of

pytestmark = pytest.mark.extended

REASON = "bounds checks"
STATES = {"▲": "slower", "▼": "faster"}
ACCEPTED = 'id = "{id}"\nbase = "{base}"\n[[slowdown]]\nbenchmark = "{name}"\nplatform = "native"\nmetric = "time"\nlimit = "+90%"\nreason = "{reason}"\n'


@dataclass
class Story:
    state: str  # slower, faster or unchanged
    factors: list[float]  # Each is applied by one commit.
    is_accepted: bool = False  # This is about the first factor.
    levels: tuple[int, ...] = ()  # in nanoseconds, at each commit

    def steps(self) -> dict[int, float]:
        """Returns the changes that have to be found, by the position of their commit."""
        changes = {at: self.levels[at] / self.levels[at - 1] - 1 for at in range(1, len(self.levels))}
        return {at: change for at, change in changes.items() if abs(change) > 0.1}


@dataclass(frozen=True, order=True)
class Entry:
    """A change that lasts until today."""
    benchmark: str
    commit: str  # Each view has at least its first seven digits.
    state: str  # slower, accepted or faster


def generated(choose: random.Random, commits: int, places: list[int]) -> dict[str, Story]:
    """Only the commits at `places` change a benchmark, so all others repeat the points before them."""
    a, b, c, d, e, f, g, h = (choose.uniform(1.2, 1.45) for _ in range(8))
    stories = {"slower": Story("slower", [a]), "faster": Story("faster", [1 / b]), "accepted": Story("slower", [c], is_accepted=True),
               "reverted": Story("unchanged", [d, 1 / d]), "half_mended": Story("slower", [1.2 * e, 1 / 1.2]),
               "twice": Story("slower", [f, g], is_accepted=True), "overtaken": Story("faster", [h, 0.8 / h]),
               "slight": Story("unchanged", [1.03]), "touched": Story("unchanged", [1.001, 1.001]), "left_alone": Story("unchanged", [])}
    for story in stories.values():
        factors = dict(zip(sorted(choose.sample(places, len(story.factors))), story.factors))
        level = choose.randrange(2000, 200_000)
        story.levels = tuple(round(level := level * factors.get(at, 1)) for at in range(commits))
    return stories


def commit_and_measure(project, stories: dict[str, Story], has_ratios: bool, accepts_by_file: bool) -> list[str]:
    commits: list[str] = []
    accepted = {name: min(story.steps()) for name, story in stories.items() if story.is_accepted}
    for at in range(len(stories["slower"].levels)):
        made_up_suites.write(project, {name: Cost(story.levels[at]) for name, story in stories.items()}, "allow_accept = true")
        project.write(README=str(at))
        for name in (name for name in accepted if accepts_by_file and accepted[name] == at):
            (project.folder / "baselines/accepted").mkdir(parents=True, exist_ok=True)
            text = ACCEPTED.format(id=name.encode().hex()[:10], base=commits[-1][:10], name=name, reason=REASON)
            (project.folder / f"baselines/accepted/{name}.toml").write_text(text)
        commits.append(project.commit(f"Change {at}"))
        if not has_ratios:
            assert project.call("run", "--processes", "1", "--seed", str(at + 1)).code == 0
    if has_ratios:
        measured = project.call("backfill", f"{commits[0]}..HEAD", "--processes", "1")
        assert measured.code == 0, measured.err
    for row in [] if accepts_by_file else project.call("regressions", "--json").json["results"]:
        if row["benchmark"] in accepted and row["commit_after"] == commits[accepted[row["benchmark"]]]:
            assert project.call("regressions", "accept", str(row["regression"]), "--note", REASON).code == 0
    return [commit[:7] for commit in commits]


def true_entries(stories: dict[str, Story], commits: list[str]) -> dict[Entry, float]:
    entries = {}
    for name, story in stories.items():
        steps = list(story.steps().items())
        if story.state == "faster":
            entries[Entry(name, commits[steps[-1][0]], "faster")] = steps[-1][1]
        for i, (at, change) in enumerate(steps if story.state == "slower" else []):
            regained = min([0, *(later for _, later in steps[i + 1:])])
            if change > 0:
                entries[Entry(name, commits[at], "accepted" if story.is_accepted and i == 0 else "slower")] = (1 + change) * (1 + regained) - 1
    return entries


def entries_in_terminal(text: str) -> dict[Entry, str]:
    entries = {}
    for block in text.split("\n\n"):
        for sign, change, name in re.findall(r"^  ([▲▼]) +(\S+ %)  (\w+)", block, re.MULTILINE):
            state = "accepted" if f"accepted: {REASON}" in block else STATES[sign]
            entries[Entry(name, re.search(r"\.\.(\w{7})", block)[1], state)] = change
    return entries


def entries_in_cards(cards: list[dict]) -> dict[Entry, str]:
    entries = {}
    for card in cards:
        state = "accepted" if f"accepted: {REASON}" in card["paragraphs"] else STATES[card["title"][0]]
        commit = re.search(r"(?:since |\.\.)([0-9a-f]{7})", card["paragraphs"][0])[1]
        entries[Entry(card["name"], commit, state)] = "-" * (state == "faster") + figures_in(card["title"])[0]
        entries |= {Entry(name["text"], commit, state): figures_in(change["text"])[0] for name, _, change, _ in rows_of(card, "Also")}
    return entries


def compare_entries(faults: Disagreements, truth: dict[Entry, float], terminal: str, listed: str, regressions: list[dict], steps: dict, page: dict) -> dict:
    """Returns the entries of each view that lists all of them."""
    states = {"open": "slower", "accepted": "accepted", "acknowledged": "accepted"}
    slowdowns = {Entry(row["benchmark"], row["commit_after"][:7], states[row["state"]]): row["change_now"] for row in regressions if row["state"] != "fixed"}
    exact = slowdowns | {entry: steps.get((entry.benchmark, entry.commit), {}).get("change") for entry in truth if entry.state == "faster"}
    complete = {"trend": entries_in_terminal(terminal), "page's cards": entries_in_cards(page["overview"]["cards"])}
    lines = re.findall(r"^#\d+ +(open|accepted) +(\w+) +(\S+ %).*\.\.(\w{7})", listed, re.MULTILINE)
    views = complete | {"regressions": {Entry(name, commit, states[state]): change for state, name, change, commit in lines}}
    for view, entries in views.items():
        faults.equal("entries", {"truth": sorted(entry for entry in truth if view in complete or entry.state != "faster"), view: sorted(entries)})
        for entry, change in entries.items():
            faults.rounded(f"{entry} in {view}", change, exact.get(entry))
    for entry, change in exact.items():
        faults.require(change == pytest.approx(truth.get(entry), abs=0.025), f"{entry} changed by {truth.get(entry)}, not by {change}")

    rows = rows_of(page["overview"], "Every slowdown")
    faults.equal("all slowdowns", {
        "page": sorted((name["text"], commits["text"][-10:], state["text"], size["text"]) for state, name, _, size, _, commits, *_ in rows),
        "regressions": sorted((row["benchmark"], row["commit_after"][:10], row["state"].replace("acknowledged", "accepted"), f"{100 * row["change"]:+.1f} %")
                              for row in regressions)})
    words = {"slower": "still worse", "accepted": "worse, as accepted", "faster": "better"}
    timeline = {(name["text"], commit["text"][:7]): today["text"] for name, _, commit, today in rows_of(page["overview"], "What changed")}
    for entry in truth if timeline else []:
        faults.equal(f"{entry} today", {"trend": words[entry.state], "page's timeline": timeline.get((entry.benchmark, entry.commit), "no row")})
    for key, today in timeline.items():
        faults.require("worse" not in today or any((entry.benchmark, entry.commit) == key for entry in slowdowns), f"only the timeline has {key}: {today}")
    return complete


def compare_states(faults: Disagreements, stories: dict[str, Story], trend: dict, entries: dict, page: dict) -> None:
    """Each view has to give each benchmark exactly one state."""
    overview, listed = page["overview"], rows_of(page["overview"], "All benchmarks")
    faults.equal("benchmarks", {"truth": sorted(stories), "page": sorted(name["text"] for name, *_ in listed)})
    for name, _, change, _ in listed:
        benchmark = name["text"]
        own_page = [line for line in page["details"][name["link"]]["paragraphs"] if line[:1] in STATES]
        states = {"truth": {stories[benchmark].state}, "JSON": {key for key in ("slower", "accepted", "faster") if benchmark in trend[key]},
                  "page's list": {STATES[sign] for sign in change["text"][:1]}, "its page": {STATES[line[0]] for line in own_page}}
        states |= {view: {entry.state for entry in some if entry.benchmark == benchmark} for view, some in entries.items()}
        if benchmark in overview["steady"]:
            states["page's unchanged ones"] = set()
        faults.equal(f"state of {benchmark}", {view: {word.replace("accepted", "slower") for word in some} or {"unchanged"} for view, some in states.items()})
        # These two show only one of the benchmark's entries.
        sizes = [size for entry, size in entries["trend"].items() if entry.benchmark == benchmark]
        for size in figures_in(" ".join([change["text"], *own_page])):
            faults.require(size in sizes, f"the page lists {benchmark} with {size}, and trend with {sizes}")
        if overview["steady"] and not stories[benchmark].steps():
            faults.require(benchmark in overview["steady"], f"{benchmark} isn't among the page's unchanged ones")
    for title in overview["titles"]:
        if steady := re.fullmatch(r"No change in (\d+) \w+", title):
            faults.equal("unchanged benchmarks", {"title": int(steady[1]), "list": len(overview["steady"])})


def compare_headlines(faults: Disagreements, total: int, terminal: str, trend: dict, page: dict) -> None:
    headline, _, grounds = terminal.split("\n\n")[0].partition("\n")
    faults.equal("headline", {"trend": headline, "page": page["headline"]})
    faults.equal("grounds", {"trend": " ".join(grounds.split()), "page": page["grounds"]})
    patterns = {"slower": r"(\d+) of \d+ benchmarks became slower", "accepted": r"(\d+) \w+ became slower, as accepted", "faster": r"(\d+) \w+ became faster"}
    for key, pattern in patterns.items():
        faults.equal(f"{key} benchmarks", {"trend": sum(map(int, re.findall(pattern, terminal))), "JSON": len(trend[key])})
    faults.equal("all benchmarks", {"truth": total, "JSON": trend["series"], "trend": int(re.search(r" of (\d+) ", headline)[1])})


def compare_steps(faults: Disagreements, stories: dict[str, Story], commits: list[str], terminal: str, steps: dict, page: dict) -> None:
    """`steps` are those of the JSON, by benchmark and commit."""
    planted = {(name, commits[at]): change for name, story in stories.items() for at, change in story.steps().items()}
    faults.equal("steps", {"truth": sorted(planted), "JSON": sorted(key for key in steps if key[0] != "slight")})  # A step of 3 % may be found.
    texts = {key: f"{100 * step["change"]:+.1f} %" for key, step in steps.items()}
    faults.equal("steps", {"JSON": sorted((name, text) for (name, _), text in texts.items()),
                           "trend": sorted(re.findall(r"^ +\d+  (\w+) .*?[▲▼] \w+ +(\S+ %)", terminal.partition("Every change")[2], re.MULTILINE))})
    for name, change, commit, _ in rows_of(page["overview"], "What changed"):
        faults.equal(f"step of {name["text"]}", {"JSON": texts.get((name["text"], commit["text"][:7]), ""), "timeline": figures_in(change["text"])[0]})
    for _, commit, _, changed, _ in rows_of(page["overview"], "All runs"):
        own = {(text, name) for (name, at), text in texts.items() if at == commit["text"][:7]}
        shown, more = set(re.findall(r"(\S+ %) (\w+)", changed["text"])), sum(map(int, re.findall(r"and (\d+) more", changed["text"])))
        faults.require(shown <= own and len(shown) + more == len(own), f"the page has {changed["text"]} at {commit["text"]}, and the JSON {own}")
    for name, *_, newest in rows_of(page["overview"], "All benchmarks"):
        own = {commit: step for (benchmark, commit), step in steps.items() if benchmark == name["text"]}
        compare_chart(faults, name["text"], stories[name["text"]], own, commits, newest["text"], page["details"][name["link"]])


def compare_chart(faults: Disagreements, name: str, story: Story, steps: dict, commits: list[str], newest: str, own_page: dict) -> None:
    (chart,) = own_page["charts"]
    line, listed = chart["lines"][1], {found[2]: figures_in(found[1]) for item in own_page["items"] if (found := re.match(r'(.*→.*): (\w{7}) "', item))}
    faults.equal(f"steps of {name}", {"JSON": sorted(steps), "its page": sorted(listed)})
    for commit in listed.keys() & steps.keys():
        # The new level may be a neighbour, with which the two levels give the change.
        for text, key, digits in zip(listed[commit], ("change", "before", "after"), (0.5, 0.5, 6), strict=True):
            faults.rounded(f"{key} of {name} at {commit}", text, steps[commit][key], digits)
        at = commits.index(commit)
        faults.require(line[at] / line[at - 1] - 1 == pytest.approx(steps[commit]["change"], abs=0.02), f"the line of {name} has another step at {commit}")
    faults.require([value / line[0] for value in line] == pytest.approx([level / story.levels[0] for level in story.levels], rel=0.02),
                   f"the line of {name} is {line}, for {story.levels}")
    labels = [label.split(":")[0] for label in chart["labels"] if re.match(r"[-+]\S+ %", label)]
    sizes = {figures[0] for figures in listed.values()}
    faults.require(set(labels) <= sizes and bool(labels) == bool(sizes), f"the chart of {name} has {labels}, for {sizes}")  # A label may lack room.
    faults.require(newest in chart["labels"], f"the chart of {name} doesn't end at {newest}")


def compare_ends(faults: Disagreements, stories: dict[str, Story], ends: dict) -> None:
    """Checks the page's comparison of the first commit with the last."""
    changes = {name: story.levels[-1] / story.levels[0] - 1 for name, story in stories.items()}
    shown = {name["text"]: STATES.get(change["text"][0], "unchanged") for name, _, change, *_ in rows_of(ends, "Both runs")}
    faults.equal("first and last commit", {"truth": {name: story.state for name, story in stories.items()}, "page": shown})
    faults.equal("counts of the first and last commit", {"title": ends["titles"][0], "rows": ", ".join(
        f"{list(shown.values()).count(state)} {state}" for state in ("slower", "faster", "unchanged"))})
    for name, _, change, *_ in rows_of(ends, "Both runs"):
        size = float(figures_in(change["text"])[0].split()[0]) / 100
        faults.require(1 + size == pytest.approx(1 + changes[name["text"]], rel=0.025), f"{name["text"]} changed by {changes[name["text"]]}, not by {size}")


@pytest.fixture(scope="module")
def read_in_chromium():
    with chromium() as read:
        yield read


# Absolute times need five runs on each side of a step.
@pytest.mark.parametrize("kind, commit_count, places", [("ratios", 12, [1, 3, 4, 7, 8, 11]), ("ratios, accepted by files", 9, [2, 3, 5, 6]),
                                                        ("absolute times", 21, [7, 14])], ids=["ratios", "accepted by files", "absolute times"])
def test_all_views_agree_on_a_history(project, tmp_path, read_in_chromium, kind, commit_count, places):
    stories = generated(random.Random(kind), commit_count, places)
    commits = commit_and_measure(project, stories, has_ratios="ratios" in kind, accepts_by_file="files" in kind)
    terminal, trend = project.call("trend", "--all").out, project.call("trend", "--json").json
    listed, regressions = project.call("regressions").out, project.call("regressions", "--all", "--json").json["results"]
    assert project.call("report", "-o", tmp_path / "history.html").code == 0
    ends = f"#compare={commits[0]}..{commits[-1]}"
    page = read_in_chromium(tmp_path / "history.html", ends)
    steps = {(step["benchmark"], step["commit_after"][:7]): step for step in trend["results"] if step["class"] in ("step", "drift")}
    faults = Disagreements()

    compare_headlines(faults, len(stories), terminal, trend, page)
    entries = compare_entries(faults, true_entries(stories, commits), terminal, listed, regressions, steps, page)
    compare_states(faults, stories, trend, entries, page)
    compare_steps(faults, stories, commits, terminal, steps, page)
    compare_ends(faults, stories, page["details"][ends])
    cells = [cell["text"] for row in rows_of(page["overview"], "What changed", "Also", "All ", "Every slowdown") for cell in row]
    for view, text in {"trend": terminal, "regressions": listed, "page": "\n".join(cells + page["overview"]["titles"])}.items():
        for line in re.findall(r"^.*(?<!\d)0\.0 %.*", text, re.MULTILINE):
            faults.append(f"{view} lists a change of nothing: {line}")
    faults.check()
