"""Runs each command that writes anything, with made-up secrets in the environment, in commands and in addresses, and with builds and suites
that print them. Then it searches every byte that swarmperf wrote or printed. The seed chooses the secrets, and how they're printed."""
import gzip
import json
import random
import re
import shlex
import sqlite3
import urllib.parse

import pytest
import scripted
from conftest import RELEASED
from test_swebench import place  # noqa: F401

# These neither start a program nor write a result. `serve` and `watch` show the page of `report`.
ONLY_SHOW = {"completion", "doctor", "explain", "man", "serve", "validate", "watch"}
# The seed puts each secret into one of these.
SENTENCES = ["HTTPError: 404 for url: https://example.invalid/v2/items?id={}", "warning: {} was refused", "\033[31m{}\033[0m", "'{}',"]
SUITES = {"benchmark": "", "command": "", "metric": 'better = "less"\nexact = true\n'}


class Secrets:
    def __init__(self, project, seed):
        self.project, self.random, self.values, self.printed = project, random.Random(seed), {}, []
        self.outputs = project.folder.parent / "outputs"
        (self.outputs / "tmp").mkdir(parents=True)
        project.makes_up_times = True
        project.environment |= {
            "SHOP_API_TOKEN": self.new("token"), "GH_PAT": self.new("pat"), "PGPASSWORD": self.new("password", "/+="),
            "DEPLOY_PRIVATE_KEY": f"{self.new('key line 1')}\n{self.new('key line 2')}\n",
            "DATABASE_URL": f"mysql://ann:{self.new('address variable')}@db.invalid/shop",
            "JAVA_TOOL_OPTIONS": f"-Xmx1g -Dhttps.proxyPassword={self.new('java option')}",
            "CFLAGS": f"-O2 -DAPI_KEY={self.new('macro')}", "TMPDIR": str(self.outputs / "tmp")}
        self.arguments = shlex.join([
            f"https://ann:{self.new('address argument')}@example.invalid/x", f"https://example.invalid/x?api_key={self.new('query')}",
            "--token", self.new("option"), f"--password={self.new('joined option')}", f"Authorization: Bearer {self.new('header')}"])
        words = [*self.values.values(), urllib.parse.quote(project.environment["PGPASSWORD"], safe="")]
        self.random.shuffle(words)
        # Nothing but its own text marks this one as a secret.
        sentences = [f"https://bob:{self.new('printed address')}@example.invalid/", *(self.random.choice(SENTENCES).format(w) for w in words)]
        self.message = " ".join(sentences)
        # Long lines are cut at 2,000 bytes, here within a secret.
        (project.folder.parent / "noise").write_text(f"{'x' * 1984} {self.values['token']}\n".replace("x" * 6, "error:", 1) + self.message + "\n")
        # The secrets of an unknown variable can't be recognised, so no program prints this one.
        project.environment["MIRROR"] = self.new("unknown variable")

    def new(self, name, ending=""):
        self.values[name] = "".join(self.random.choice("ghijkmnpqrstuvwxyz") + self.random.choice("23456789") for _ in range(12)) + ending
        return self.values[name]

    def noise(self):
        file = shlex.quote(str(self.project.folder.parent / "noise"))
        return f"cat {file}; cat {file} >&2\n"

    def commit(self, subject, kind, time=1000, build="", suite=""):
        """`build` and `suite` are more lines for those scripts."""
        files = scripted.files({"work": time})
        program = {"benchmark": files["suite.sh"], "command": "", "metric": f"echo METRIC size={time}\n"}[kind]
        noise = self.noise() if kind != "benchmark" else self.noise().partition("; ")[2]  # A listing's stdout has its names.
        build_command = f'sh build.sh "$GH_PAT" "$MIRROR" {self.arguments}'
        files |= {"build.sh": self.noise() + build, "suite.sh": noise + suite + program, "Shop.java": "", "shop.c": f"int t = {time};\n",
                  "bench.toml": f'schema = 1\n[build]\ncommands = [{json.dumps(build_command)}]\n[[suite]]\nname = "shop"\nkind = "{kind}"\n'
                                f'command = {json.dumps(f"sh suite.sh {self.arguments}")}\n{SUITES[kind]}[gate]\nallow_accept = true\n'
                                f'[try]\nchecks = [{json.dumps(f"sh check.sh {self.arguments}")}]\n', "check.sh": self.noise()}
        for name, text in files.items():
            (self.project.folder / name).write_text(text)
        return self.project.commit(subject)

    def call(self, *arguments, codes=(0,)):
        result = self.project.call(*map(str, arguments))
        self.printed.append((" ".join(map(str, arguments[:2])), result.out + result.err))
        assert result.code in codes, (arguments, result.out + result.err)
        return result

    def output(self):
        return self.outputs / str(len(self.printed))

    def show_everything(self):
        for arguments in ["log"], ["log", "--json"], ["trend"], ["trend", "--json"], ["regressions"], ["tries", "--all"], ["db", "check"]:
            self.call(*arguments, codes=(0, 1, 2, 3))
        self.call("report", "--out", self.output(), "--markdown", self.output().with_suffix(".md"))
        for form in "json", "csv", "junit":
            self.call("export", "--all", "--format", form, "--out", self.output(), codes=(0, 2))

    def leaks(self):
        """Returns where each secret is. The cache has checkouts, so it has the user's own bench.toml, too."""
        top = self.project.folder.parent
        places = [(f"the output of {command}", text.encode()) for command, text in self.printed]
        for file in top.rglob("*"):
            if file.is_file() and file.name != "bench.toml" and file != top / "noise":
                data = file.read_bytes()
                places.append((str(file.relative_to(top)), gzip.decompress(data) if data.startswith(b"\x1f\x8b") else data))
        found = {}
        for name, value in self.values.items():
            for where, data in places:
                if value[:12].encode() in data or value[12:24].encode() in data:
                    found.setdefault(where, []).append(name)
        return found


@pytest.fixture(params=[1, pytest.param(2, marks=pytest.mark.weekly)])  # The first seed covers the same code.
def secrets(theirs, request):
    made = Secrets(theirs, request.param)
    yield made
    leaks = made.leaks()
    assert not leaks, "\n".join(f"{where}: {', '.join(names)}" for where, names in leaks.items())


@pytest.mark.parametrize("kind", SUITES)
def test_builds_and_suites_that_fail(secrets, kind):
    base = secrets.commit("works", kind)
    for broken in "build", "suite":
        secrets.commit(f"break the {broken}", kind, **{broken: "exit 1\n"})
        gate = secrets.call("gate", "--base", base, "--ci", secrets.output(), "--summary", secrets.output().with_suffix(".md"), codes=(5, 6))
        assert "https://bob:***@example.invalid/" in gate.out + gate.err, "The rest of the message still has to be shown."
        secrets.call("gate", "--base", "HEAD", "--head", base, "--json", "--budget", "1s", codes=range(7))
        secrets.call("backfill", "HEAD~1..HEAD", "--processes", "1", codes=range(7))
        for arguments in ["list"], ["run", "--processes", "1"], ["profile", "shop"], ["bisect", "shop", base]:
            secrets.call(*arguments, codes=range(7))
    secrets.show_everything()


def test_an_error_in_a_result_file(secrets):
    base = secrets.commit("works", "benchmark")
    (secrets.project.folder.parent / "noise").write_text(json.dumps(
        {"benchmarks": [{"name": "work", "error_occurred": True, "error_message": secrets.message}]}))
    secrets.commit("fails", "benchmark", suite=f'for a; do case $a in --benchmark_list*) break;; --benchmark_out=*) '
                                               f'cp "{secrets.project.folder.parent}/noise" "${{a#*=}}"; exit;; esac; done\n')
    assert "bob:***@" in secrets.call("gate", "--base", base, "--ci", secrets.output(), "--json", codes=(5,)).out
    secrets.show_everything()


def test_a_history(secrets):
    first = secrets.commit("fast", "metric")
    secrets.commit("as fast", "metric", 1001)
    secrets.commit("slow", "metric", 2000)
    secrets.call("backfill", f"{first}..HEAD")
    secrets.call("gate", "--base", "HEAD~1", "--ci", secrets.output(), codes=(1,))
    secrets.call("accept", "--reason", "more data")
    secrets.call("bisect", "shop", first)
    secrets.call("run", "--processes", "1", "--keep-build", secrets.output())
    secrets.call("baseline", "bless")
    secrets.call("compare", "@last", "@last", codes=range(5))
    secrets.call("targets", codes=range(5))
    (branch := secrets.output()).mkdir()
    secrets.call("export", "--format", "history", "--out", branch)
    assert any(branch.rglob("*.db"))
    secrets.call("db", "copy", secrets.project.db, secrets.output())
    secrets.show_everything()


def test_an_optimisation_loop(secrets):
    secrets.commit("start", "metric")
    for name, text in ("check.sh", secrets.noise() + "exit 1"), ("build.sh", secrets.noise() + "exit 1"), ("suite.sh", "echo METRIC size=5"):
        secrets.project.git("checkout", "--", ".")
        (secrets.project.folder / name).write_text(text)
        secrets.call("try", "--idea", name, "--allow-edits", codes=range(7))
    secrets.show_everything()


def test_typed_commands(secrets):
    secrets.project.write(ok_dot_sh=secrets.noise() + "echo METRIC size=1\n", bad_dot_sh=secrets.noise() + "exit 1\n")
    ok, bad = (f"sh {script}.sh {secrets.arguments} {secrets.values['token']} $HOME" for script in ("ok", "bad"))
    quick = "--kind", "metric", "--better", "less", "--budget", "1s"
    for versions in [ok, ok + " 2"], [ok, bad], [ok, ok + " 2", bad], [ok, ok, "--prepare", bad], [ok, "missing " + ok]:
        secrets.call("ab", *versions, *quick, codes=range(7))
    secrets.call("ab", ok, ok + " 2", "--budget", "0.2s", "--json", codes=range(7))
    secrets.call("ab", "--kind", "server", bad, bad, "--load", ok, codes=range(7))
    for command in ok, bad:
        secrets.call("run", command, "--processes", "1", codes=(0, 5))
        secrets.call("list", "--suite", command, "--kind", "command", codes=range(7))
    secrets.show_everything()


def test_init(secrets):
    secrets.project.write(ok_dot_sh=secrets.noise() + "echo METRIC size=1\n", bad_dot_sh=secrets.noise() + "exit 1\n")
    secrets.project.commit("scripts")
    ok, bad = (f"sh {script}.sh {secrets.arguments}" for script in ("ok", "bad"))
    for build, suite, kind in (bad, ok, "command"), (ok, bad, "command"), (ok, bad, "benchmark"), (ok, ok, "metric"), (ok, ok, "command"):
        better = ["--better", "less"] if kind == "metric" else []
        secrets.call("init", "--force", *RELEASED, "--build", build, "--suite", suite, "--kind", kind, *better, codes=range(7))
    assert secrets.values["query"] in (secrets.project.folder / "bench.toml").read_text(), "The command has to stay as it was typed."


def test_imported_files(secrets):
    command, file = f"curl {secrets.arguments}", secrets.project.folder.parent / "noise"
    hyperfine = {"results": [{"command": command, "mean": 1, "times": [1, 1.1, 0.9], "exit_codes": [0, 0, 0]}]}
    google = {"context": {"date": "2026-06-01T10:00:00+00:00", "command": command}, "benchmarks": [
        {"name": "works", "iterations": 9, "real_time": 5, "cpu_time": 5, "time_unit": "ns"},
        {"name": "fails", "error_occurred": True, "error_message": f"{command}: {secrets.values['token']} was refused"}]}
    for document in hyperfine, google:
        file.write_text(json.dumps(document))
        secrets.call("import", file)
    secrets.call("report", "--out", secrets.output(), "--repository", secrets.arguments.split()[0])
    secrets.show_everything()


def test_addresses_of_databases(secrets):
    password, nowhere = secrets.new("database"), secrets.outputs / "nowhere"
    for address in (f"postgresql://ann:{password}@/shop?host={nowhere}", f"postgresql:///shop?host={nowhere}&password={password}",
                    f"host={nowhere} password={password}", f"dbname=shop password = 'a \\' {password}' host={nowhere}",
                    f"hots={nowhere} password={password}", f"Host=db;Password={password}"):
        secrets.project.environment["SWARMPERF_DB"] = address
        for arguments in [], ["run", "true", "--kind", "command", "--processes", "1"], ["log", "--json"], ["db", "push"]:
            secrets.call(*arguments, codes=(0, 2, 7))
        secrets.call("db", "copy", address, secrets.output(), codes=(2, 7))
    assert not [file for file in secrets.project.folder.parent.rglob("*") if password in file.name]


def test_swebench(place, project, tmp_path):  # noqa: F811
    project.environment["SHOP_API_TOKEN"] = token = "g2h3i4j5k6m7n8p9"
    result = place.evaluate("gold", "--json", tests="echo $SHOP_API_TOKEN; echo $SHOP_API_TOKEN >&2; exit 3")
    assert "ended with 3" in result.out and token not in result.out + result.err
    assert not [file for file in tmp_path.rglob("*") if file.is_file() and token.encode() in file.read_bytes()]


def test_no_command_is_left_out(project):
    with open(__file__) as source:
        called = set(re.findall(r'(?:call\(|\[)"([a-z]+)"', source.read())) | {"swebench"}
    commands = set(re.findall(r"fBswarmperf\\-([a-z]+)", project.call("man").out))
    assert len(commands) > 20 and commands - called - ONLY_SHOW == set()


def test_masking_changes_neither_figures_nor_names_nor_what_a_program_gets(theirs):
    token = "g2h3i4j5k6m7n8p9"
    theirs.environment |= {"DB_PASSWORD": "123456", "CACHE_TOKEN": "shopping", "USE_TOKEN": "1", "API_TOKEN": token}
    seen = theirs.folder.parent / "seen"
    theirs.write(run_dot_sh=f'echo "$1 $API_TOKEN" > "{seen}"; echo METRIC shopping=123456 >&2',
                 bench_dot_toml='schema = 1\n[[suite]]\nname = "shopping"\nkind = "metric"\ncommand = "sh run.sh --password=hunter2"\nbetter = "less"\n')
    theirs.commit("a suite")
    assert theirs.call("run", "--processes", "1").code == 0
    assert seen.read_text() == f"--password=hunter2 {token}\n"
    rows = theirs.call("export", "--format", "csv").out
    assert re.search(r"shopping.*123456", rows), rows


def test_only_a_random_token_changes_a_benchmarks_name(secrets):
    secrets.project.environment["CACHE_TOKEN"] = "shopping"
    scripted.commit(secrets.project, {f"get/{secrets.values['pat']}": 1000, f"get/{secrets.values['token']}": 2000, "shopping": 3000})
    results = secrets.call("run", "--processes", "1", "--json").json["results"]
    assert {row["benchmark"] for row in results} == {"get/<GH_PAT>", "get/<SHOP_API_TOKEN>", "shopping"}
    for name in "times.txt", "declaration.json":
        (secrets.project.folder / name).unlink()


def test_a_history_with_whole_values_in_its_name_continues(theirs):
    theirs.write(shop_dot_c="")
    commits = scripted.row(theirs, [1000, 1001, 1002, 1500])
    theirs.environment["CFLAGS"] = "-O2 -DSITE=north -DAPI_KEY=g2h3i4j5k6m7n8p9"
    assert theirs.call("backfill", f"{commits[0]}..{commits[2]}", "--processes", "1").code == 0
    with sqlite3.connect(theirs.db) as store:  # This is what earlier versions stored.
        store.execute("UPDATE session SET details = json_set(details, '$.configuration', ?) WHERE kind = 'run'",
                      ("CFLAGS=" + theirs.environment["CFLAGS"],))
    page = theirs.call("report", "--out", "/dev/stdout").out
    assert "-DSITE=north" in page and "g2h3i4j5k6m7n8p9" not in page
    theirs.environment["CFLAGS"] = "-O2 -DSITE=north -DAPI_KEY=z9y8x7w6v5u4t3s2"
    assert theirs.call("backfill", f"{commits[0]}..HEAD", "--processes", "1", "--json").json["known"] == 2
    assert [(r["commit_after"], r["configuration"]) for r in theirs.call("regressions", "--json").json["results"]] == [(commits[3], "")]
    theirs.environment["CFLAGS"] = "-O2 -DSITE=south"
    for more in [], ["--configuration", "site=west"]:
        assert theirs.call("backfill", f"{commits[0]}..HEAD", "--processes", "1", "--json", *more).json["known"] == 0
    names = {r["configuration"] for r in theirs.call("regressions", "--json").json["results"]}
    assert len(names) == 3 and {re.sub("#[0-9a-f]{6}", "#", name) for name in names} == {"CFLAGS=-O2 #", "site=west"}
