"""Tests a team's results on a PostgreSQL server, which the tests start themselves. Each machine is simulated by a cache folder."""
import json
import os
import pwd
import random
import re
import shutil
import signal
import socket
import sqlite3
import subprocess
import tempfile
import time
from pathlib import Path

import pytest
import scripted
from conftest import ROOT, Project, made_in
from history_store import BINARIES, history
from system_files import postgresql_folder

PASSWORD = "pass-word.17"
BIN = postgresql_folder()


class Server:
    """A cluster in a temporary folder, which only listens on a Unix socket in that folder."""

    def __init__(self, user):
        self.user = user
        self.folder = Path(tempfile.mkdtemp(prefix="pg-"))
        if user:
            shutil.chown(self.folder, user)
        (self.folder / "password").write_text(PASSWORD)
        (self.folder / "password").chmod(0o644)
        self.run("initdb", "--no-sync", "--username=tester", f"--pwfile={self.folder}/password", "--auth=scram-sha-256",
                 "--encoding=UTF8", "--locale=C.UTF-8", "-D", self.folder / "data")
        self.start()

    def run(self, program, *arguments):
        subprocess.run([BIN / program, *map(str, arguments)], check=True, user=self.user, cwd=self.folder, stdin=subprocess.DEVNULL,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, timeout=60)

    def start(self):
        self.run("pg_ctl", "-w", "-D", self.folder / "data", "-l", self.folder / "log", "-o",
                 f"-c listen_addresses='' -k {self.folder} -c fsync=off", "start")

    def stop(self):
        self.run("pg_ctl", "-w", "-D", self.folder / "data", "-m", "immediate", "stop")

    def address(self, name):
        return f"postgresql://tester:{PASSWORD}@/{name}?host={self.folder}"

    def query(self, name, sql):
        """Runs a query, and returns the rows as psql prints them."""
        return subprocess.run([BIN / "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", self.address(name), "-c", sql], check=True,
                              capture_output=True, text=True, timeout=60).stdout.strip()


@pytest.fixture(scope="module")
def server():
    if not BIN:
        pytest.skip("no PostgreSQL server is installed; on Debian: apt-get install postgresql")
    if "built without PostgreSQL" in call("log", "--db", "postgresql://nobody@/none?host=/nowhere", cache="/nowhere").stderr:
        pytest.skip("swarmperf was built without libpq-dev")
    user = None
    if os.geteuid() == 0:  # initdb refuses root
        user = next((entry.pw_name for entry in pwd.getpwall() if entry.pw_name in ("postgres", "nobody")), None)
    running = Server(user)
    yield running
    running.stop()
    shutil.rmtree(running.folder)


@pytest.fixture
def database(server, request):
    name = f"test_{abs(hash(request.node.name)) % 10**9}"
    server.query("postgres", f"CREATE DATABASE {name}")
    yield name
    server.query("postgres", f"DROP DATABASE {name} WITH (FORCE)")


def call(*arguments, cache, **more):
    environment = dict(os.environ, NO_COLOR="1", COLUMNS="250", SWARMPERF_CACHE=str(cache)) | more
    return subprocess.run([BINARIES / "swarmperf", *map(str, arguments)], cwd="/", capture_output=True, text=True, env=environment,
                          stdin=subprocess.DEVNULL, timeout=120)


def checked_output(result):
    assert result.returncode == 0, result.stderr
    assert "warning" not in result.stderr
    return result.stdout


def rows(path, sql):
    with sqlite3.connect(path) as store:
        return store.execute(sql).fetchall()


MEASURED = """SELECT session.uuid, launch.round, launch.elapsed_ns, launch.failure, series.benchmark, sample.iterations, hex(sample.data)
FROM session JOIN launch ON launch.session = session.id JOIN sample ON sample.launch = launch.id JOIN series ON series.id = sample.series
ORDER BY session.uuid, launch.id, series.benchmark"""


def run_file(path, name, values):
    """Writes a result file in Google Benchmark's format, as another tool might."""
    path.write_text(json.dumps({"context": {"date": f"2026-06-{name:02d}T10:00:00+00:00", "num_cpus": 2, "mhz_per_cpu": 2000}, "benchmarks": [
        {"name": "core/x", "run_name": "core/x", "run_type": "iteration", "repetitions": len(values), "repetition_index": i,
         "threads": 1, "iterations": 100, "real_time": value, "cpu_time": value, "time_unit": "ns"} for i, value in enumerate(values)]}))
    return path


def test_a_round_trip_through_the_server_changes_nothing(server, database, tmp_path):
    source, back = tmp_path / "source.db", tmp_path / "back.db"
    history(source, "a machine", lambda i: 1 if i < 20 else 1.5)
    odd = "tab\t back\\slash \\N 'quote' {brace} \u2028 <b>"
    with sqlite3.connect(source) as store:
        store.execute("UPDATE launch SET failure = ? WHERE id = 5", (odd,))
        store.execute("UPDATE build SET subject = CAST(x'ff41' AS TEXT) WHERE id = 2")
    assert call("trend", "--db", source, cache=tmp_path).returncode == 0
    assert rows(source, "SELECT count(*) FROM regression") != [(0,)]
    address = server.address(database)
    output = checked_output(call("db", "copy", source, address, cache=tmp_path))
    assert "copied 40 sessions with 280 process runs" in output and "checked" in output and PASSWORD not in output
    assert "copied 0 sessions" in checked_output(call("db", "copy", source, address, cache=tmp_path))
    assert "copied 40 sessions" in checked_output(call("db", "copy", address, back, cache=tmp_path))
    assert rows(back, MEASURED) == rows(source, MEASURED)
    assert rows(back, "SELECT failure FROM launch WHERE failure <> ''") == [(odd,)]
    assert rows(back, "SELECT subject FROM build WHERE subject <> ''") == [("\ufffdA",)]
    for table in "regression", "regression_event", "trend_look", "change_point":
        columns = ", ".join(name for _, name, *_ in rows(source, f"PRAGMA table_info({table})") if name != "id")
        assert rows(back, f"SELECT {columns} FROM {table} ORDER BY 1, 2, 3") == rows(source, f"SELECT {columns} FROM {table} ORDER BY 1, 2, 3")
    # Commands that only read give the same output for the file and for the server.
    for command in (["log", "--json"], ["trend", "--json", "--dry-run"], ["regressions", "--json"]):
        assert checked_output(call(*command, "--db", source, cache=tmp_path)) == checked_output(call(*command, "--db", address, cache=tmp_path))
    assert server.query(database, "SELECT count(*), round(min((SELECT min(v) FROM unnest(data) v))::numeric * 1000000, 1) FROM swarmperf.sample") == "280|1.0"


def test_a_file_and_a_server_give_the_same_report(server, database, tmp_path):
    source, address = tmp_path / "source.db", server.address(database)
    history(source, "a machine", lambda i: 1 if i < 20 else 1.5)
    assert call("trend", "--db", source, cache=tmp_path).returncode == 0
    checked_output(call("db", "copy", source, address, cache=tmp_path))
    pages = []
    for db in source, address:
        proc = call("report", "--db", db, "--out", tmp_path / "page.html", cache=tmp_path / "one")
        checked_output(proc)
        pages.append(re.sub(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d)?", "DATE", (tmp_path / "page.html").read_text()))
    assert "core/x" in pages[0] and pages[0] == pages[1]


def test_machines_see_each_others_results(server, database, tmp_path):
    address = server.address(database)
    for number, machine in enumerate(("one", "two", "one"), 1):
        file = run_file(tmp_path / "run.json", number, [100 + number, 101, 102])
        checked_output(call("import", file, "--label", f"run {number}", cache=tmp_path / machine, SWARMPERF_DB=address))
    listed = {machine: checked_output(call("log", "--db", address, cache=tmp_path / machine)) for machine in ("one", "two", "three")}
    assert all(text.count("run ") >= 3 for text in listed.values())
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "3"
    # A regression's state is shared, and the later change wins.
    level = tmp_path / "level.db"
    history(level, "a machine", lambda i: 1 if i < 20 else 1.5)
    checked_output(call("db", "copy", level, address, cache=tmp_path))
    assert call("trend", "--db", address, cache=tmp_path / "one").returncode == 0
    checked_output(call("regressions", "accept", "1", "--owner", "ann", "--note", "bounds checks", "--db", address, cache=tmp_path / "two"))
    assert "ann" in checked_output(call("regressions", "--db", address, cache=tmp_path / "three"))
    assert "ann" in checked_output(call("regressions", "--db", address, cache=tmp_path / "one"))


def test_pruning_reaches_other_machines_and_keeps_the_log(server, database, tmp_path):
    source, address = tmp_path / "source.db", server.address(database)
    history(source, "a machine", lambda i: 1, runs=30)
    checked_output(call("db", "copy", source, address, cache=tmp_path))
    before = checked_output(call("log", "--db", address, cache=tmp_path / "two"))
    assert rows(next((tmp_path / "two").glob("databases/*.db")), "SELECT count(*) FROM thinned") == [(0,)]
    checked_output(call("db", "prune", "--older-than", "1s", "--keep", "5", "--db", address, cache=tmp_path / "one"))
    assert server.query(database, "SELECT count(*) FROM swarmperf.thinned") == "25"
    assert checked_output(call("log", "--db", address, cache=tmp_path / "two")) == before
    assert rows(next((tmp_path / "two").glob("databases/*.db")), "SELECT count(*) FROM thinned") == [(25,)]


def test_no_result_is_lost_while_the_server_is_down(server, database, tmp_path):
    address, file = server.address(database), run_file(tmp_path / "run.json", 1, [100, 101])
    checked_output(call("import", file, "--label", "first", "--db", address, cache=tmp_path))
    server.stop()
    try:
        kept = call("import", run_file(file, 2, [90, 91]), "--label", "second", "--db", address, cache=tmp_path)
        assert kept.returncode == 0
        assert "kept on this machine" in kept.stderr and "swarmperf db push" in kept.stderr
        assert PASSWORD not in kept.stderr + kept.stdout
        read = call("log", "--db", address, cache=tmp_path)
        assert read.returncode == 0 and "second" in read.stdout and "may lack new results" in read.stderr
        refused = call("db", "push", "--db", address, cache=tmp_path)
        assert refused.returncode == 7 and PASSWORD not in refused.stderr
        elsewhere = call("log", "--db", address, cache=tmp_path / "new")
        assert elsewhere.returncode == 7, "a history that can't be read isn't an empty one"
    finally:
        server.start()
    assert "sent 1 session" in checked_output(call("db", "push", "--db", address, cache=tmp_path))
    assert "nothing to send" in checked_output(call("db", "push", "--db", address, cache=tmp_path))
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "2"


def test_an_interrupted_upload_is_rolled_back_and_repeated(server, database, tmp_path):
    address, source = server.address(database), tmp_path / "source.db"
    checked_output(call("import", run_file(tmp_path / "run.json", 1, [100, 101]), "--db", address, cache=tmp_path / "one"))
    history(source, "a machine", lambda i: 1)
    # The connection ends in the middle of the transaction, after the launches have been written.
    server.query(database, "CREATE FUNCTION swarmperf.cut() RETURNS trigger LANGUAGE plpgsql AS "
                 "$$ BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NEW; END $$; "
                 "CREATE TRIGGER cut BEFORE INSERT ON swarmperf.session EXECUTE FUNCTION swarmperf.cut()")
    broken = call("db", "copy", source, address, cache=tmp_path)
    assert broken.returncode == 7 and len(broken.stderr.splitlines()) == 1 and PASSWORD not in broken.stderr
    assert server.query(database, "SELECT count(*) FROM swarmperf.launch") == "1"
    server.query(database, "DROP TRIGGER cut ON swarmperf.session")
    assert "copied 40 sessions" in checked_output(call("db", "copy", source, address, cache=tmp_path))
    assert server.query(database, "SELECT count(*), count(DISTINCT uuid) FROM swarmperf.session") == "41|41"


def test_a_reset_server_gets_all_results_again(server, database, tmp_path):
    address = server.address(database)
    checked_output(call("import", run_file(tmp_path / "run.json", 1, [100, 101]), "--db", address, cache=tmp_path))
    server.query(database, "DROP SCHEMA swarmperf CASCADE")
    checked_output(call("log", "--db", address, cache=tmp_path))
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "1"


def test_names_of_any_length_are_shared(server, database, tmp_path):
    """A PostgreSQL index allows 2,704 bytes per row. The letters are random, because PostgreSQL would compress repetitive ones."""
    letters = random.Random(5)
    names = ["".join(letters.choices("abcdefghijklmnopqrstuvwxyz0123456789/é", k=length)) for length in (2500, 3000, 9900)]
    address, source, back = server.address(database), tmp_path / "source.db", tmp_path / "back.db"
    history(source, "a machine", lambda i: 1, runs=3, benchmark=names[2])
    with sqlite3.connect(source) as store:
        for name in names:
            store.execute("INSERT INTO code_identity VALUES (1, 'native', ?, 'hash')", (name,))
            store.execute("INSERT INTO code_identity VALUES (2, ?, 'x', 'hash')", (name,))
        store.execute("INSERT INTO scorecard(id, at_ns, machine_class, policy) VALUES (1, 1, ?, ?)", (names[1], names[1]))
        store.execute("INSERT INTO budget_result VALUES (1, ?, ?, 1, ?, '', 'met', 1, 1, 1, ?, ?, '')", (names[1],) * 5)
        store.execute("INSERT INTO metric_value VALUES (1, ?, ?, '', 1, 1, '')", (names[1], names[2]))
    checked_output(call("db", "copy", source, address, cache=tmp_path))
    checked_output(call("db", "copy", address, back, cache=tmp_path))
    for table in "code_identity", "budget_result", "metric_value":
        assert rows(back, f"SELECT * FROM {table} ORDER BY 1, 2, 3") == rows(source, f"SELECT * FROM {table} ORDER BY 1, 2, 3")
    # Earlier versions had no long_text table, and wrote names in full as long as they fitted in the index.
    server.query(database, "UPDATE swarmperf.code_identity SET benchmark = whole FROM swarmperf.long_text WHERE short = benchmark AND length(whole) = 2500")
    # Users who can read the other tables can read long_text, too.
    server.query(database, f"CREATE ROLE {database}_reader LOGIN PASSWORD '{PASSWORD}'; GRANT USAGE ON SCHEMA swarmperf TO {database}_reader; "
                 f"GRANT SELECT ON ALL TABLES IN SCHEMA swarmperf TO {database}_reader; DROP TABLE swarmperf.long_text")
    checked_output(call("db", "copy", source, address, cache=tmp_path))
    with sqlite3.connect(source) as store:
        store.execute("UPDATE session SET uuid = 'new-' || uuid")
    checked_output(call("db", "copy", source, address, cache=tmp_path))
    checked_output(call("log", "--db", address.replace("tester", f"{database}_reader"), cache=tmp_path / "reader"))
    copy, = (tmp_path / "reader/databases").glob("*.db")
    assert rows(copy, "SELECT * FROM code_identity ORDER BY 1, 2, 3") == rows(source, "SELECT * FROM code_identity ORDER BY 1, 2, 3")
    server.query(database, f"DROP OWNED BY {database}_reader; DROP ROLE {database}_reader")


def test_a_rejected_session_does_not_block_other_uploads(server, database, tmp_path):
    address, file = server.address(database), tmp_path / "run.json"
    sent = lambda: server.query(database, "SELECT string_agg(label, ' ' ORDER BY label) FROM swarmperf.build")  # noqa: E731
    add = lambda number: call("import", run_file(file, number, [100, 101]), "--label", f"run{number}", "--db", address, cache=tmp_path)  # noqa: E731
    checked_output(add(1))
    server.query(database, "ALTER TABLE swarmperf.build ADD CONSTRAINT no_second CHECK (label <> 'run2')")
    for number in 2, 3:
        result = add(number)
        assert result.returncode == 0 and result.stderr.count("warning") == 1
        assert "the server refuses session #2" in result.stderr and "no_second" in result.stderr and "db push --leave-out 2" in result.stderr
    assert "session #2" in call("log", "--db", address, cache=tmp_path).stderr, "every command says so"
    assert sent() == "run1 run3"
    refused = call("db", "push", "--db", address, "--json", cache=tmp_path)
    assert refused.returncode == 7 and "session #2" in refused.stderr
    assert [one["what"] for one in json.loads(refused.stdout)["refused"]] == ["session #2"]
    # The session is uploaded automatically as soon as the server accepts it.
    server.query(database, "ALTER TABLE swarmperf.build DROP CONSTRAINT no_second")
    checked_output(call("log", "--db", address, cache=tmp_path))
    assert sent() == "run1 run2 run3"
    # Alternatively, the user keeps the session local, with all its rows.
    server.query(database, "ALTER TABLE swarmperf.build ADD CONSTRAINT no_fourth CHECK (label <> 'run4')")
    assert "session #4" in add(4).stderr
    checked_output(call("db", "push", "--leave-out", "4", "--db", address, cache=tmp_path))
    assert "run4" in checked_output(call("log", "--db", address, cache=tmp_path))
    assert call("db", "push", "--leave-out", "1", "--db", address, cache=tmp_path).returncode == 2, "the server has it"
    assert sent() == "run1 run2 run3"


def test_a_unit_mismatch_blocks_neither_other_uploads_nor_commands(server, database, tmp_path):
    address, source = server.address(database), tmp_path / "source.db"
    checked_output(call("import", run_file(tmp_path / "run.json", 1, [100, 101]), "--db", address, cache=tmp_path / "one"))
    copy, = (tmp_path / "one/databases").glob("*.db")
    shutil.copy(copy, source)
    with sqlite3.connect(source) as store:  # the same benchmark, measured in bytes
        store.execute("UPDATE series SET unit = 'B', kind = 'bytes'")
        store.execute("UPDATE session SET uuid = 'another'")
    history(tmp_path / "more.db", "a machine", lambda i: 1, runs=3, benchmark="core/y")
    checked_output(call("db", "merge", tmp_path / "more.db", "--db", source, cache=tmp_path))
    result = call("db", "copy", source, address, cache=tmp_path)
    assert result.returncode == 4 and "copied 3 sessions" in result.stdout and "another version" in result.stderr
    # If the server's results conflict with the local ones, commands continue with the local results.
    server.query(database, "UPDATE swarmperf.store SET revision = revision + 1; UPDATE swarmperf.series SET unit = 'B', kind = 'bytes', "
                 "revision = (SELECT revision FROM swarmperf.store)")
    result = call("log", "--db", address, cache=tmp_path / "one")
    assert result.returncode == 0 and "move that file away" in result.stderr and str(copy) in result.stderr


def downgrade_to_schema_8(server, database):
    added = re.findall(r"^ALTER TABLE (\w+) ADD COLUMN (\w+)", (ROOT / "harness/store/schema/9.sql").read_text(), re.MULTILINE)
    server.query(database, "".join(f"ALTER TABLE swarmperf.{table} DROP {column};" for table, column in added) + "UPDATE swarmperf.store SET schema = 8")


def test_an_older_server_is_read_as_it_is_and_migrated_by_its_owner(server, database, project, tmp_path):
    address, guest = server.address(database), f"{database}_guest"
    base = scripted.commit(project, {"parse": 1000, "write": 500})
    scripted.commit(project, {"parse": 1500, "write": 500})
    project.environment["SWARMPERF_DB"] = address
    assert project.call("gate", "--base", base, "--no-cause").code == 1

    def verdicts(machine):
        checked_output(call("log", "--db", address.replace("tester", guest), cache=tmp_path / machine))
        copy, = (tmp_path / machine / "databases").glob("*.db")
        return rows(copy, "SELECT verdict, change, note, base_values, head_values, differences FROM verdict ORDER BY id")

    server.query(database, f"CREATE ROLE {guest} LOGIN PASSWORD '{PASSWORD}'; GRANT ALL ON SCHEMA swarmperf TO {guest}; "
                 f"GRANT ALL ON ALL TABLES IN SCHEMA swarmperf TO {guest}")
    measured = verdicts("first")
    assert {row[0] for row in measured} == {"slower", "same"} and all(row[-1] for row in measured)
    downgrade_to_schema_8(server, database)
    assert verdicts("before") == measured
    kept = call("import", run_file(tmp_path / "a.json", 1, [100, 101]), "--db", address.replace("tester", guest), cache=tmp_path / "before")
    assert kept.returncode == 0 and "as the role tester" in kept.stderr and "kept on this machine" in kept.stderr
    checked_output(call("import", run_file(tmp_path / "b.json", 2, [90, 91]), "--db", address, cache=tmp_path / "owner"))
    assert server.query(database, "SELECT schema FROM swarmperf.store") == "9"
    assert "sent 1 session" in checked_output(call("db", "push", "--db", address.replace("tester", guest), cache=tmp_path / "before"))
    assert verdicts("after") == measured


def test_a_newer_schema_is_refused(server, database, tmp_path):
    address, file = server.address(database), run_file(tmp_path / "run.json", 1, [100, 101])
    checked_output(call("import", file, "--label", "first", "--db", address, cache=tmp_path))
    server.query(database, "UPDATE swarmperf.store SET schema = 999")
    kept = call("import", run_file(file, 2, [90, 91]), "--db", address, cache=tmp_path)
    assert kept.returncode == 0 and "use a newer" in kept.stderr and "kept on this machine" in kept.stderr
    refused = call("log", "--db", address, cache=tmp_path / "new")
    assert refused.returncode == 7 and "use a newer" in refused.stderr and len(refused.stderr.splitlines()) == 1
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "1"


def test_concurrent_writers_lose_and_duplicate_nothing(server, database, tmp_path):
    """Set SWARMPERF_SHARED_RUNS=100000 to reproduce the figure in harness/store/schema/README.md."""
    runs, address = int(os.environ.get("SWARMPERF_SHARED_RUNS", "300")), server.address(database)
    sources = []
    for writer in range(8):
        source = tmp_path / f"{writer}.db"
        history(source, "a machine", lambda i: 1, runs=runs // 100, benchmark=f"core/{writer}")
        with sqlite3.connect(source) as store:
            store.execute("UPDATE session SET uuid = ? || uuid", (f"{writer}-",))
        sources.append(source)
    started = [subprocess.Popen([BINARIES / "swarmperf", "db", "copy", source, address], cwd="/", stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                text=True) for source in sources * 2]
    outputs = [process.communicate(timeout=600) for process in started]
    assert [process.returncode for process in started] == [0] * 16, outputs
    expected = sum(rows(source, "SELECT count(*) FROM launch")[0][0] for source in sources)
    assert server.query(database, "SELECT count(*), count(DISTINCT (session, id)) FROM swarmperf.launch") == f"{expected}|{expected}"
    assert server.query(database, "SELECT count(*) FROM swarmperf.series") == "8"


def test_each_project_has_its_own_database(server, database, tmp_path, project):
    """Results from one repository aren't added to those of another."""
    (tmp_path / "other").mkdir()
    address, other = server.address(database), made_in(tmp_path / "other", project.tool)
    project.environment |= {"SWARMPERF_DB": address}
    other.environment |= {"SWARMPERF_DB": address, "SWARMPERF_CACHE": str(tmp_path / "other/cache")}
    project.git("commit", "-q", "--amend", "-m", "Another beginning")  # Equal first commits would make them clones.
    for one in project, other:
        scripted.write(one.folder, {"work": 100})
        (one.folder / "name").write_text(str(one.folder))
        one.commit("a state")
    assert project.call("run", "--processes", "2").code == 0
    for command in ["run", "--processes", "2"], ["gate", "--base", "HEAD~1"]:
        refused = other.call(*command)
        assert refused.code == 2 and "the results of another project" in refused.err and PASSWORD not in refused.err
        assert len(refused.err.splitlines()) == 1
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "1"
    assert "work" in project.call("list").out and other.call("log").code == 0, "to read it is no harm"
    assert project.call("run", "--processes", "2").code == 0


@pytest.mark.parametrize("wrong, says", [("password", "password authentication failed"), ("database", "does not exist"), ("host", "")])
def test_a_wrong_address_is_reported_once_and_loses_no_result(server, database, tmp_path, wrong, says):
    address = server.address(database)
    mistaken = {"password": address.replace(PASSWORD, "other"), "database": address.replace(database, "nowhere"),
                "host": address.replace(str(server.folder), str(tmp_path))}[wrong]
    file = run_file(tmp_path / "run.json", 1, [100, 101])
    refused = call("log", "--db", mistaken, cache=tmp_path)
    assert refused.returncode == 7 and says in refused.stderr and "measure first" not in refused.stderr
    assert len(refused.stderr.splitlines()) == 1 and ("~/.pgpass" in refused.stderr) == (wrong == "password")
    proc = call("import", file, "--label", "first", "--db", mistaken, cache=tmp_path)
    assert proc.stderr.count(says or "failed") == 1 and "other@" not in proc.stderr, proc.stderr
    assert proc.returncode == (0 if wrong == "host" else 7), "only an outage is no error"
    if wrong != "host":
        assert not list((tmp_path / "databases").glob("*.db"))
        return
    kept, = (tmp_path / "databases").glob("*.db")
    assert "kept on this machine" in proc.stderr
    assert "copied 1 session" in checked_output(call("db", "copy", kept, address, cache=tmp_path)), "the file can be sent to the right one"


def test_a_changed_password_loses_no_result_on_a_machine_that_knows_the_server(server, database, tmp_path):
    address, file = server.address(database), tmp_path / "run.json"
    checked_output(call("import", run_file(file, 1, [100, 101]), "--db", address, cache=tmp_path))
    kept = call("import", run_file(file, 2, [90, 91]), "--db", address.replace(PASSWORD, "other"), cache=tmp_path)
    assert kept.returncode == 0 and "kept on this machine" in kept.stderr
    assert "sent 1 session" in checked_output(call("db", "push", "--db", address, cache=tmp_path))


@pytest.mark.extended
def test_a_teams_first_day(server, tmp_path, project):
    """Follows docs/team.md. Ann and Bob have their own roles and unpushed branches, and Carl has no rights yet."""
    manual = (ROOT / "docs/team.md").read_text()
    for statement in re.findall(r"^CREATE .*", manual, re.MULTILINE):
        server.query("postgres", re.sub(r"PASSWORD '.*?'", f"PASSWORD '{PASSWORD}'", statement))
    server.query("postgres", f"CREATE ROLE carl LOGIN PASSWORD '{PASSWORD}'")
    scripted.state(project, "shared", 1000)
    people = {}
    for name in "ann", "bob", "carl":
        people[name] = person = Project(tmp_path / name / "clone", project.tool)
        project.git("clone", "-q", ".", str(person.folder))
        person.environment["SWARMPERF_DB"] = server.address("shop").replace("tester", name)
        scripted.state(person, f"only {name} has this", 1001)
    for name in "ann", "bob":
        stored = people[name].call("run", "--processes", "2")
        assert stored.code == 0 and "swarmperf: warning" not in stored.err, stored.err
    refused = people["carl"].call("run", "--processes", "2")
    assert refused.code == 7 and refused.out == ""
    server.query("shop", refused.err[refused.err.index("GRANT"):])
    assert people["carl"].call("run", "--processes", "2").code == 0
    assert server.query("shop", "SELECT count(*) FROM swarmperf.session") == "3"
    figures = server.query("shop", re.search(r"^SELECT .*?;", manual, re.DOTALL | re.MULTILINE)[0]).splitlines()
    assert figures and all(float(row.split("|")[-1]) == pytest.approx(1e-6, rel=0.05) for row in figures)
    assert people["ann"].call("log").out.count(" run ") == 3
    server.query("shop", "ALTER SCHEMA swarmperf RENAME TO swarmperf_old")
    for name in "bob", "ann":
        assert "swarmperf: warning" not in people[name].call("log").err
    assert server.query("shop", "SELECT count(*) FROM swarmperf.session") == "3"
    history(tmp_path / "more.db", "a machine", lambda i: 1, runs=1)
    assert "to postgresql://ann:***@" in people["ann"].call("db", "merge", str(tmp_path / "more.db")).out


def test_ctrl_c_ends_an_upload_and_the_next_upload_sends_everything(server, database, tmp_path):
    address, source = server.address(database), tmp_path / "source.db"
    checked_output(call("import", run_file(tmp_path / "run.json", 1, [100, 101]), "--db", address, cache=tmp_path / "one"))
    history(source, "a machine", lambda i: 1)
    # Another client's lock blocks the upload in the middle of its transaction.
    holder = subprocess.Popen([BIN / "psql", "-XAtq", server.address(database)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    holder.stdin.write("BEGIN; LOCK TABLE swarmperf.store; SELECT 'locked';\n")
    holder.stdin.flush()
    assert holder.stdout.readline() == "locked\n"
    sending = subprocess.Popen([BINARIES / "swarmperf", "db", "copy", source, address], cwd="/", stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    waits = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'swarmperf' AND wait_event_type = 'Lock'"
    while server.query(database, waits) == "0":
        assert sending.poll() is None
        time.sleep(0.05)
    sending.send_signal(signal.SIGINT)
    output = sending.communicate(timeout=60)[1]
    assert sending.returncode == 130 and "interrupted" in output and len(output.splitlines()) == 1
    holder.communicate("COMMIT;\n", timeout=60)
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "1"
    assert "copied 40 sessions" in checked_output(call("db", "copy", source, address, cache=tmp_path))


def test_a_server_that_never_answers_times_out(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        address = f"postgresql://me:{PASSWORD}@127.0.0.1:{silent.getsockname()[1]}/x?connect_timeout=2"
        result = call("log", "--db", address, cache=tmp_path)
    assert result.returncode in (2, 7) and PASSWORD not in result.stderr


def test_errors_for_malformed_addresses_hide_the_password(tmp_path):
    for address in (f"postgresql://me:{PASSWORD}@more@host/x", f"postgres://me:{PASSWORD}/x@host/y", f"postgresql://me:{PASSWORD}%zz@host/x"):
        for arguments in (["log", "--db", address], ["log", "--db", address, "--json"], ["log", address], ["db", "copy", address, "x.db"]):
            result = call(*arguments, cache=tmp_path)
            assert result.returncode == 2 and PASSWORD not in result.stderr + result.stdout, arguments


def test_an_address_may_have_keywords(server, database, tmp_path):
    address = f"host={server.folder} dbname={database} user=tester password = '{PASSWORD}'"
    checked_output(call("import", run_file(tmp_path / "run.json", 1, [90, 91]), cache=tmp_path, SWARMPERF_DB=address))
    assert server.query(database, "SELECT count(*) FROM swarmperf.session") == "1"
    assert f"password=*** dbname={database}" in checked_output(call("db", "push", "--db", address, cache=tmp_path))
    assert call("log", "--db", address + " colour=red", cache=tmp_path).returncode == 2


def test_benchmarks_cannot_see_the_password(server, database, tmp_path):
    script = tmp_path / "look.sh"
    script.write_text('#!/bin/sh\necho "$SWARMPERF_DB$PGPASSWORD$PGPASSFILE$PGSERVICEFILE" >> "$(dirname "$0")/seen"\n')
    script.chmod(0o755)
    proc = call("run", "--suite", script, "--kind", "command", "--processes", "2", "--quiet", cache=tmp_path, SWARMPERF_DB=server.address(database),
                SWARMPERF_LOCK=str(tmp_path / "lock"), PGPASSWORD=PASSWORD, PGPASSFILE="/nowhere", PGSERVICEFILE="/nowhere")
    assert proc.returncode == 0, proc.stderr
    assert (tmp_path / "seen").read_text().strip() == ""
    assert server.query(database, "SELECT count(*) FROM swarmperf.session WHERE details LIKE '%pass%'") == "0"
    assert server.query(database, "SELECT count(*) FROM swarmperf.launch") != "0"
