"""A state machine that works like a team, and knows which regressions main has after each step."""
import dataclasses
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
from typing import Any

from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule
from team import Clone, Team, query

CHOICE = st.integers(0, 5)  # picks from a list, modulo its length
FACTORS = st.sampled_from([1.3, 1.3, 1.15, 2.0, 1.0])  # Equal slowdowns are the hardest to tell apart.
REVIEWS = st.sampled_from(["gate", "gate", "parts", "none"])
LANDINGS = st.sampled_from(["merge", "squash", "rebase"])
MAX_UNMEASURED_COMMITS = 5  # The job measures ten, and a change may bring five.


@dataclasses.dataclass(eq=False)
class Change:
    name: str
    benchmark: int
    factor: float
    commit: str = ""  # the first parent of main that brought it
    is_measured: bool = False  # by the history's job
    has_acceptance_file: bool = False
    is_undone: bool = False
    has_notes: bool = False
    earlier_factors: list[float] = dataclasses.field(default_factory=list)  # one for each diff that its branch had before
    has_landed_in_steps: bool = False  # Then each of those diffs is on main, too.

    def revise(self, factor: float) -> None:
        self.earlier_factors.append(self.factor)
        self.factor = factor

    @property
    def revision(self) -> int:
        return len(self.earlier_factors)

    @property
    def is_repaired(self) -> bool:
        return any(factor != self.factor for factor in self.earlier_factors)


@dataclasses.dataclass
class LocalKnowledge:
    """One developer's database knows this, and the history's branch doesn't."""
    database: pathlib.Path
    gated: set[tuple[Change, int]] = dataclasses.field(default_factory=set)  # with the revision
    accepted: set[Change] = dataclasses.field(default_factory=set)
    owned: set[Change] = dataclasses.field(default_factory=set)
    numbers: dict[Change, int] = dataclasses.field(default_factory=dict)
    sessions: set[str] = dataclasses.field(default_factory=set)


def pick(items: list[Any], choice: int) -> Any:
    return items[choice % len(items)]


def page_facts(clone: Clone, *arguments: str) -> dict[str, Any]:
    clone.must("report", *arguments)
    found = re.search(r'id="facts"[^>]*>(.*?)</script>', (clone.folder / "report.html").read_text(), re.DOTALL)
    assert found
    facts: dict[str, Any] = json.loads(found[1])
    return facts


class TeamModel(RuleBasedStateMachine):
    def __init__(self, tool: pathlib.Path) -> None:
        super().__init__()
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.team = Team(self.folder, tool)
        self.names = {0: "first", 1: "second"}  # main's benchmarks, by id
        self.branches: list[Change] = []
        self.landed: list[Change] = []
        self.count, self.checked_steps = 1, 0
        self.measured_tip = ""
        self.local = LocalKnowledge(self.developer.db)
        self.earlier: list[LocalKnowledge] = []

    def teardown(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)

    @property
    def developer(self) -> Clone:
        return self.team.developer

    def next_number(self) -> int:
        self.count += 1
        return self.count

    def edit(self, benchmark: int, factor: float) -> Change:
        change = Change(f"change-{self.next_number()}", pick(sorted(self.names), benchmark), factor)
        self.team.write(f"src/{change.name}", f"{change.benchmark} {factor}\n")
        return change

    def standing(self) -> list[Change]:
        """Returns main's true slowdowns, as far as the developer's database can know them."""
        return [c for c in self.landed if self.known_factor(c) > 1 and not c.is_undone and c.benchmark in self.names]

    def known_factor(self, change: Change) -> float:
        """Until the job has measured a change, only the last gate whose diff is on main can tell."""
        if change.is_measured or (change, change.revision) in self.local.gated:
            return change.factor
        gated = [factor for revision, factor in enumerate(change.earlier_factors) if (change, revision) in self.local.gated]
        return gated[-1] if gated and change.has_landed_in_steps else 1

    def open(self) -> list[Change]:
        return [c for c in self.standing() if not c.has_acceptance_file and c not in self.local.accepted]

    # Changes of main

    @initialize()
    def begin(self) -> None:
        self.push()

    @rule()
    def push(self) -> None:
        self.team.push()
        self.measured_tip = self.developer.git("rev-parse", "main")
        for change in self.landed:
            change.is_measured = True

    @rule(benchmark=CHOICE, factor=FACTORS)
    def commit_and_push(self, benchmark: int, factor: float) -> None:
        change = self.edit(benchmark, factor)
        change.commit = self.developer.commit(change.name)
        self.landed.append(change)
        self.push()

    @rule(benchmark=CHOICE, factor=FACTORS, launches=st.integers(1, 60))
    def kill_the_job(self, benchmark: int, factor: float, launches: int) -> None:
        change = self.edit(benchmark, factor)
        change.commit = self.developer.commit(change.name)
        self.landed.append(change)
        self.team.push(kill_after=launches)
        self.push()

    def revertible(self) -> list[Change]:
        return [c for c in self.landed if not c.is_undone and not c.is_repaired]

    @precondition(lambda self: any(change.has_notes for change in self.revertible()))
    @rule(choice=CHOICE, takes_back_the_cost=st.booleans())
    def revert_a_part(self, choice: int, takes_back_the_cost: bool) -> None:
        change = pick([c for c in self.revertible() if c.has_notes], choice)
        self.developer.git("rm", "-q", f"src/{change.name}" if takes_back_the_cost else f"notes/{change.name}")
        self.developer.commit(f'Revert "{change.name}"\n\nThis reverts commit {change.commit}.')
        change.has_notes, change.is_undone = False, takes_back_the_cost
        self.push_if(takes_back_the_cost)  # Only a measurement shows which part had the cost.

    @rule(benchmark=CHOICE, review=REVIEWS, how=LANDINGS)
    def speed_up(self, benchmark: int, review: str, how: str) -> None:
        """Makes up for the benchmark's newest slowdown in another file, if it has one."""
        own = [c for c in self.landed if c.benchmark == pick(sorted(self.names), benchmark)]
        slow = next((c for c in reversed(own) if c.factor > 1 and not c.is_undone), None)
        # A gate's speed-up can only be set against a gate's slowdown.
        has_only_gates = review != "none" and slow in self.standing() and slow is own[-1] and not slow.is_measured
        change = self.begin_branch(benchmark, 1 / slow.factor if slow else 0.7)
        self.review(change, review)
        self.land(change, how)
        if slow:
            slow.is_undone = True
        self.push_if(not has_only_gates)

    @precondition(lambda self: self.revertible())
    @rule(choice=CHOICE)
    def revert(self, choice: int) -> None:
        change = pick(self.revertible(), choice)
        self.developer.git("revert", "--no-edit", "-m", "1", change.commit)
        change.is_undone = True
        self.push()

    @precondition(lambda self: len(self.names) < 3)
    @rule()
    def add_benchmark(self) -> None:
        number = self.next_number()
        self.set_benchmark(number, f"added-{number}")

    @rule(choice=CHOICE)
    def rename_benchmark(self, choice: int) -> None:
        benchmark, name = pick(sorted(self.names), choice), f"renamed-{self.next_number()}"
        with open(self.developer.folder / "bench.toml", "a") as config:
            config.write(f'[[rename]]\nfrom = "{self.names[benchmark]}"\nto = "{name}"\n')
        self.set_benchmark(benchmark, name)

    def set_benchmark(self, benchmark: int, name: str) -> None:
        self.names[benchmark] = name
        self.team.write(f"cases/{benchmark}", f"{benchmark} {name}\n")
        self.developer.commit(f"Measure {name}")
        self.push()

    @precondition(lambda self: len(self.names) > 1)
    @rule(choice=CHOICE)
    def remove_benchmark(self, choice: int) -> None:
        benchmark = pick(sorted(self.names), choice)
        (self.developer.folder / f"cases/{benchmark}").unlink()
        self.developer.commit(f"Remove {self.names.pop(benchmark)}")
        self.push()

    # Branches

    def begin_branch(self, benchmark: int, factor: float) -> Change:
        change = self.edit(benchmark, factor)
        self.developer.git("switch", "-qc", change.name)
        self.developer.commit(change.name)
        return change

    def write_notes(self, change: Change) -> None:
        self.team.write(f"notes/{change.name}", "notes\n")
        self.developer.commit("Add notes")
        change.has_notes = True
        change.revise(change.factor)

    def review(self, change: Change, how: str) -> None:
        """Gates the branch that is checked out, and returns to main."""
        if how != "none":
            self.gate(self.developer, change, self.developer.git("merge-base", "main", "HEAD"), in_parts=how == "parts")
            self.local.gated.add((change, change.revision))
        self.developer.git("switch", "-q", "main")

    def gate(self, clone: Clone, change: Change, base: str, in_parts: bool = False) -> None:
        fails = change.factor > 1 and not change.has_acceptance_file and (clone.folder / f"cases/{change.benchmark}").exists()
        for part in ("1/2", "2/2") if in_parts else ():
            clone.must("gate", "--no-cause", "--base", base, "--shard", part)
        clone.must("gate", *(["--join"] if in_parts else ["--no-cause", "--base", base]), codes=(int(fails),))
        page = page_facts(clone)
        assert page["kind"] == "comparison" and not {"profiles", "slower", "benchmarks"} & set(page), "a gate's page only shows the gate"

    @rule(benchmark=CHOICE, factor=FACTORS, has_notes=st.booleans(), review=st.sampled_from(["gate", "parts", "accept", "accept and gate", "none"]))
    def open_branch(self, benchmark: int, factor: float, has_notes: bool, review: str) -> None:
        change = self.begin_branch(benchmark, factor)
        if has_notes:
            self.write_notes(change)
        self.review(change, review if review in ("parts", "none") else "gate")
        if review.startswith("accept") and factor > 1:
            self.developer.git("switch", "-q", change.name)
            self.developer.must("accept", "--reason", "intended")
            self.developer.commit("Accept the slowdown")
            change.has_acceptance_file = True
            change.revise(factor)
            self.review(change, "none" if review == "accept" else "gate")
        self.branches.append(change)

    def revisable(self) -> list[Change]:
        return [c for c in self.branches if not c.has_acceptance_file]

    @precondition(lambda self: any(change.factor > 1 for change in self.revisable()))
    @rule(choice=CHOICE, is_in_another_file=st.booleans(), review=REVIEWS)
    def repair_branch(self, choice: int, is_in_another_file: bool, review: str) -> None:
        change = pick([c for c in self.revisable() if c.factor > 1], choice)
        self.developer.git("switch", "-q", change.name)
        file, factor = (f"{change.name}-repair", 1 / change.factor) if is_in_another_file else (change.name, 1)
        self.team.write(f"src/{file}", f"{change.benchmark} {factor}\n")
        self.developer.commit("Repair the slowdown")
        change.revise(1.0)
        self.review(change, review)

    @precondition(lambda self: any(not change.has_notes for change in self.revisable()))
    @rule(choice=CHOICE, review=REVIEWS)
    def add_notes_to_branch(self, choice: int, review: str) -> None:
        change = pick([c for c in self.revisable() if not c.has_notes], choice)
        self.developer.git("switch", "-q", change.name)
        self.write_notes(change)
        self.review(change, review)

    @precondition(lambda self: self.revisable())
    @rule(choice=CHOICE, how=st.sampled_from(["merge", "rebase"]), review=REVIEWS)
    def update_branch(self, choice: int, how: str, review: str) -> None:
        change = pick(self.revisable(), choice)
        self.move_main_on(self.developer)
        self.push_if(False)
        self.developer.git("switch", "-q", change.name)
        self.developer.git(*(["merge", "-q", "--no-edit"] if how == "merge" else ["rebase", "-q"]), "main")
        self.review(change, review)

    def move_main_on(self, clone: Clone) -> None:
        clone.write(README=f"A shop with {self.next_number()} shelves\n")
        clone.commit("Describe the shelves")

    @rule(benchmark=CHOICE, factor=FACTORS, is_kept=st.booleans())
    def gate_uncommitted_files(self, benchmark: int, factor: float, is_kept: bool) -> None:
        change = self.edit(benchmark, factor)
        self.gate(self.developer, change, "HEAD")
        if not is_kept:
            self.developer.git("clean", "-qf", "src")
            return
        change.commit = self.developer.commit(change.name)
        self.local.gated.add((change, 0))
        self.landed.append(change)
        self.push_if(False)

    @precondition(lambda self: self.branches)
    @rule(choice=CHOICE, how=st.sampled_from(["merge", "squash", "rebase", "abandon"]), is_pushed=st.booleans())
    def close_branch(self, choice: int, how: str, is_pushed: bool) -> None:
        change = self.branches.pop(choice % len(self.branches))
        self.land(change, how)
        if how != "abandon":
            self.landed.append(change)
            self.push_if(is_pushed)

    @rule(benchmark=CHOICE, factor=FACTORS, review=REVIEWS, update=st.sampled_from(["merge", "rebase", "none"]), is_in_another_file=st.booleans(),
          second_review=REVIEWS, how=LANDINGS)
    def repair_and_land(self, benchmark: int, factor: float, review: str, update: str, is_in_another_file: bool, second_review: str, how: str) -> None:
        """Takes the usual steps of a pull request in a row, which chance would rarely do."""
        self.open_branch(benchmark, factor, False, review)
        if update != "none":
            self.update_branch(-1, update, "none")
        if factor > 1:
            self.repair_branch(-1, is_in_another_file, second_review)
        self.close_branch(-1, how, False)

    def land(self, change: Change, how: str, clone: Clone | None = None) -> None:
        git = (clone or self.developer).git
        before = git("rev-parse", "main")
        if how == "merge":
            git("merge", "-q", "--no-ff", "--no-edit", change.name)
        elif how == "squash":
            git("merge", "-q", "--squash", change.name)
            git("commit", "-qm", f"Squash {change.name}")
        elif how == "rebase":
            git("rebase", "-q", "--force-rebase", "main", change.name)  # Without the flag, git would keep an update's merge.
            git("switch", "-q", "main")
            git("merge", "-q", "--ff-only", change.name)
        git("branch", "-qD", change.name)
        change.has_landed_in_steps = how == "rebase"
        if how != "abandon":
            change.commit = git("rev-list", "--first-parent", f"{before}..main").split()[-1]

    def push_if(self, is_wanted: bool) -> None:
        if is_wanted or int(self.developer.git("rev-list", "--first-parent", "--count", f"{self.measured_tip}..main")) > MAX_UNMEASURED_COMMITS:
            self.push()

    # A colleague's clone, whose database reaches the developer later, so that older gates are stored after newer ones

    def colleague(self, branch: str) -> Clone:
        clone = self.team.clone()
        clone.git("pull", "-q", "--ff-only", str(self.developer.folder), "main")
        clone.git("fetch", "-q", str(self.developer.folder), branch)
        clone.git("switch", "-q", "--detach", "FETCH_HEAD")
        return clone

    @precondition(lambda self: self.branches)
    @rule(choice=CHOICE)
    def colleague_gates_a_branch(self, choice: int) -> None:
        change = pick(self.branches, choice)
        clone = self.colleague(change.name)
        self.gate(clone, change, clone.git("merge-base", "main", "HEAD"))
        self.earlier.append(LocalKnowledge(clone.db, {(change, change.revision)}))

    @rule(benchmark=CHOICE, factor=FACTORS, how=LANDINGS, shares_results=st.booleans())
    def colleague_lands_a_change(self, benchmark: int, factor: float, how: str, shares_results: bool) -> None:
        """After a squash or a rebase, the developer never gets the commit that was gated."""
        clone, change = self.colleague("main"), Change(f"change-{self.next_number()}", pick(sorted(self.names), benchmark), factor)
        clone.git("switch", "-qc", change.name)
        (clone.folder / "src" / change.name).write_text(f"{change.benchmark} {factor}\n")
        clone.commit(change.name)
        self.gate(clone, change, "main")
        clone.git("switch", "-q", "main")
        self.move_main_on(clone)
        self.land(change, how, clone)
        self.developer.git("pull", "-q", "--ff-only", str(clone.folder), "main")
        self.landed.append(change)
        self.earlier.append(LocalKnowledge(clone.db, {(change, 0)}))
        if shares_results:
            self.merge_an_earlier_database()
        self.push_if(False)

    # Commands at the desk

    @precondition(lambda self: any(change.factor > 1 for change in self.open()))
    @rule(choice=CHOICE, action=st.sampled_from(["accept", "own"]))
    def decide(self, choice: int, action: str) -> None:
        change = pick([c for c in self.open() if c.factor > 1], choice)
        self.developer.must("regressions", action, str(self.local.numbers[change]), "--owner", "ann", "--note", "intended")
        self.local.owned.add(change)
        if action == "accept":
            self.local.accepted.add(change)

    @rule(factor=FACTORS)
    def run_an_edit(self, factor: float) -> None:
        if factor > 1:
            self.edit(0, factor)
        subprocess.run(["sh", "build.sh"], cwd=self.developer.folder, check=True)
        self.developer.must("run")
        self.developer.git("clean", "-qf", "src")

    @rule(choice=CHOICE)
    def profile(self, choice: int) -> None:
        subprocess.run(["sh", "build.sh"], cwd=self.developer.folder, check=True)
        self.developer.call("profile", pick(sorted(self.names.values()), choice))  # The suite may end before a sample is taken.

    @rule(value=st.sampled_from([100, 101]))
    def import_results(self, value: int) -> None:
        file = self.folder / "results.txt"
        file.write_text(f"BenchmarkImported-2 1000 {value} ns/op\n")
        self.developer.must("import", str(file), "--commit", "HEAD")

    @rule()
    def merge_the_jobs_database(self) -> None:
        self.developer.must("db", "merge", str(self.team.runner.db))

    @precondition(lambda self: self.earlier)
    @rule()
    def merge_an_earlier_database(self) -> None:
        earlier = self.earlier.pop()
        self.developer.must("db", "merge", str(earlier.database))
        for kind in "gated", "accepted", "owned", "sessions":
            getattr(self.local, kind).update(getattr(earlier, kind))

    @rule()
    def prune(self) -> None:
        self.developer.must("db", "prune", "--older-than", "0.001s", "--keep", "1")

    @rule()
    def clone_anew(self) -> None:
        self.push()
        old, self.team.developer = self.developer, self.team.clone()
        for change in self.branches:
            self.developer.git("fetch", "-q", str(old.folder), f"{change.name}:{change.name}")
        self.earlier.append(self.local)
        self.local = LocalKnowledge(self.developer.db)

    @rule(launches=st.integers(1, 20))
    def kill_a_gate(self, launches: int) -> None:
        self.edit(0, 3.0)
        self.developer.kill_after(launches, "gate", "--base", "HEAD", "--no-cause")
        self.developer.git("clean", "-qf", "src")

    @rule(benchmark=CHOICE, factor=FACTORS, other=st.sampled_from(["trend", "regressions", "report"]))
    def read_a_push_twice_at_once(self, benchmark: int, factor: float, other: str) -> None:
        self.commit_and_push(benchmark, factor)
        for process in [self.developer.start("trend"), self.developer.start(other)]:
            _, errors = process.communicate()
            assert process.returncode == 0, errors

    # Invariants

    @invariant()
    def the_list_is_right(self) -> None:
        listed = self.developer.must("regressions", "--json").json["results"]
        self.check_entries(listed)
        self.check_views([row for row in listed if row["state"] != "acknowledged"])
        self.check_database(listed)
        self.checked_steps += 1

    def check_entries(self, listed: list[dict[str, Any]]) -> None:
        line = self.developer.git("rev-list", "--first-parent", "--reverse", "main").split()
        expected = sorted(self.standing(), key=lambda change: line.index(change.commit))
        found = [(row["benchmark"], row["state"], row["commit_before"][:7], row["commit_after"][:7]) for row in listed]
        problem = f"listed: {found}, true: {expected}"
        assert len(listed) == len(expected) and all(row["commit_after"] in line for row in listed), problem
        for row, change in zip(sorted(listed, key=lambda row: line.index(row["commit_after"])), expected):
            suspects = line[line.index(row["commit_before"]) + 1:line.index(row["commit_after"]) + 1]
            assert suspects == [change.commit] if change.is_measured else change.commit in suspects, problem
            assert row["benchmark"] == self.names[change.benchmark], problem
            assert (row["state"] != "acknowledged") == (change in self.open()), problem
            assert row["owner"] == ("ann" if change in self.local.owned else ""), problem
            assert row["regression"] == self.local.numbers.setdefault(change, row["regression"]) > 0, "numbers stay"

    def check_views(self, still_open: list[dict[str, Any]]) -> None:
        numbers = re.findall(r"^ *#(\d+) +(?:re)?open", self.developer.must("regressions").out, re.MULTILINE)
        assert sorted(map(int, numbers)) == sorted(row["regression"] for row in still_open)
        page, trend = page_facts(self.developer, "--branch", "main"), self.developer.must("trend").out
        on_page = [page["benchmarks"][entry["benchmark"]]["name"] for block in page.get("slower", []) for entry in block["entries"]]
        assert sorted(on_page) == sorted(row["benchmark"] for row in still_open)
        assert ("became slower and still" in trend) == ("became slower and still" in page["title"]) == bool(still_open), trend

    def check_database(self, listed: list[dict[str, Any]]) -> None:
        database = self.developer.db
        before = database.read_bytes()
        assert self.developer.must("regressions", "--json").json["results"] == listed
        self.developer.must("trend")
        assert database.read_bytes() == before, "repeating a command that only reads changes nothing"
        sessions = {uuid for uuid, in query(database, "SELECT uuid FROM session WHERE state = 'done'")}
        assert sessions >= self.local.sessions, "nothing is lost"
        self.local.sessions = sessions
        measured = {commit for commit, in query(database, "SELECT commit_id FROM session JOIN build ON build.id = head WHERE kind = 'run'")}
        assert measured >= set(self.developer.git("rev-list", "--first-parent", self.measured_tip).split()), "each pushed commit has its run"
        for table in "session", "regression":
            ((rows, highest),) = query(database, f"SELECT count(*), coalesce(max(id), 0) FROM {table}")
            assert highest == rows, f"the ids of the table {table} grow with its rows"
