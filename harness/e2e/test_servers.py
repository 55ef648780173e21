"""Tests suites of the kind `server` (docs/servers.md), with a Python server and curl as the load."""

import os
import re
import shutil
import signal
import sys
import time
from pathlib import Path

import pytest
from conftest import ROOT

SERVER = f"{sys.executable} -S server.py {{port}}"
LOAD = "curl -fsS --fail-early http://127.0.0.1:{port}/[1-10]"


def processes_in(folder):
    """Returns the servers and their children that still run in or below a folder."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            words = (process / "cmdline").read_bytes().split(b"\0")
            if b"server.py" in words and Path(os.readlink(process / "cwd")).is_relative_to(folder):
                found.append(int(process.name))
        except OSError:
            pass
    return found


def wait_until(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


@pytest.fixture
def site(theirs):
    shutil.copy(ROOT / "harness/e2e/server/server.py", theirs.folder)
    theirs.shares_machine = True
    theirs.environment["no_proxy"] = "127.0.0.1"
    yield theirs
    assert processes_in(theirs.folder.parent) == []


def compare(site, habit, *more, load=LOAD):
    result = site.call("ab", "--kind", "server", SERVER, f"{SERVER} {habit}", "--load", load, *more)
    return result.code, " ".join((result.out + result.err).split())


@pytest.fixture
def example(site):
    """Commits the example from docs/servers.md, with fewer requests."""
    text = re.search(r"```toml\n(.*?)```", (ROOT / "docs/servers.md").read_text(), flags=re.DOTALL)[1]
    site.write(bench_dot_toml=text.replace("python3", "python3 -S").replace("[1-100]", "[1-10]"), habits="")
    site.commit("Add a server")
    return site


def test_the_documented_example_measures_work_and_waiting(example):
    """Each of the ten requests computes for 5 ms and sleeps for 10 ms. A busy machine can only add to these times."""
    example.write(habits="works sleeps")
    result = example.call("run", "--processes", "1", "--json")
    assert result.code == 0, result.err
    times = {row["benchmark"]: row["median"] for row in result.json["results"]}
    assert set(times) == {"api/cpu", "api/wall"}
    assert times["api/cpu"] > 0.8 * 10 * 0.005 and times["api/wall"] > 0.8 * 10 * 0.015


@pytest.mark.weekly
def test_the_documented_example_finds_a_slowdown(example):
    example.write(habits="works sleeps")
    result = example.call("gate", "--base", "HEAD", "--json")
    assert (result.code, result.verdicts()) == (1, {"api/cpu": "slower", "api/wall": "slower"}), result.err
    assert "peak memory" in result.out


def test_a_server_is_measured_if_only_its_load_script_changes(example):
    example.write(bench_dot_toml=re.sub("load = .*", 'load = "sh load.sh"', (example.folder / "bench.toml").read_text()),
                  load_dot_sh='curl -fsS "http://127.0.0.1:$PORT/"')
    example.commit("Use a script")
    example.write(load_dot_sh="echo no more tea; exit 1")
    result = example.call("gate", "--base", "HEAD")
    assert result.code == 5 and "no more tea" in result.out, result.out


@pytest.mark.weekly
def test_empty_responses_do_not_count_as_a_speed_up(site):
    code, said = compare(site, "answers-nothing", "--filter", "wall")
    assert code == 4 and "it takes less time, but sends" in said, said


@pytest.mark.parametrize("habit", ["works-in-thread", "works-in-child"])
def test_threads_and_children_that_have_exited_count(site, habit):
    result = site.call("run", "--kind", "server", "--suite", f"{SERVER} {habit}", "--load", LOAD, "--processes", "1", "--json")
    assert result.code == 0, result.err
    (cpu,) = [row for row in result.json["results"] if row["benchmark"].endswith("/cpu")]
    assert cpu["median"] > 0.8 * 10 * 0.005


@pytest.mark.parametrize("habit, more, message", [
    ("never-listens", ["--timeout", "2s"], "the server didn't listen on 127.0.0.1:{port} within 2 s (--timeout)"),
    ("ignores-port", [], "and not on the one that swarmperf chose; use {port} in its command"),
    ("daemon", [], "it has to stay in the foreground"),
    ("answers-500", [], "returned error: 500; the server's last output: the database is gone"),
    ("dies", [], "the server exited with code 1 under load; the server's last output:"),
])
def test_a_broken_server_gets_a_clear_message(site, habit, more, message):
    code, said = compare(site, habit + " leaks" * (habit != "dies"), *more)
    assert code == 5 and message in said, said


def test_a_silent_load_still_gets_the_status(site):
    code, said = compare(site, "answers-500", load="curl -fs http://127.0.0.1:{port}/")
    assert code == 5 and "exit code 22; the server answered with status 500" in said, said


@pytest.mark.extended
@pytest.mark.parametrize("place", ["def answer(number: int) -> bytes:\n", "import sys\n"], ids=["handler", "start"])
def test_an_exception_gets_its_line(example, place):
    text = (example.folder / "server.py").read_text()
    before = text[:text.index(place) + len(place)]
    example.write(server_dot_py=before + "    " * place.startswith("def") + "[][1]\n" + text[len(before):])
    result = example.call("gate", "--base", "HEAD")
    said = " ".join(result.out.split())
    assert result.code == 5 and f"server.py:{before.count(chr(10)) + 1} in head" in said and "IndexError: list index" in said, said


@pytest.mark.extended
def test_init_sets_up_a_server(site):
    site.write(habits="")
    site.commit("Add a server")
    arguments = "init", "--force", "--no-ci", "--kind", "server", "--suite"
    assert "--load" in site.call(*arguments, SERVER).err
    assert "stay in the foreground" in site.call(*arguments, "true", "--load", LOAD).err
    result = site.call(*arguments, SERVER, "--load", LOAD)
    assert result.code == 0 and "allow_accept = true" in (site.folder / "bench.toml").read_text(), result.err
    assert "server/wall" in site.call("list").out


def test_errors_that_a_tool_only_prints_fail_the_benchmark(site):
    site.write(load_dot_sh='curl -s "http://127.0.0.1:$PORT/" -w "%{http_code}" | grep -q "500$" && echo "  Non-2xx or 3xx responses: 9000"; true')
    code, said = compare(site, "answers-500", load="sh load.sh")
    assert code == 5 and "head: the load reports errors: Non-2xx or 3xx responses: 9000" in said, said


@pytest.mark.parametrize("summary, message", [
    ('{"metrics": {"iterations": {"count": 1}, "http_req_failed": {"passes": 1}}}', "the load reports errors: http_req_failed...: 1"),
    ("", "the load printed no summary")], ids=["exported", "none"])
def test_k6_cannot_hide_errors_behind_a_summary_of_its_own(site, summary, message):
    site.write(k6=f"""#!/bin/sh\n${{K6_NO_USAGE_REPORT?}} && curl -s "http://127.0.0.1:$PORT/" && echo '{summary}' > "${{K6_SUMMARY_EXPORT?}}" """)
    (site.folder / "k6").chmod(0o755)
    code, said = compare(site, "", load="./k6 run")
    assert code == 5 and message in said, said


@pytest.mark.parametrize("load, more, message", [
    ("true", [], "the load never connected to the server"),
    ("hey -z 10s http://127.0.0.1:{port}/", [], "replace -z with -n 200"),
    (LOAD, ["--pattern", r"(\d+) requests"], "the pattern finds no number of requests"),
    (LOAD, ["--ready", "false", "--timeout", "1s"], "its ready command didn't succeed within 1 s"),
])
def test_a_load_that_measures_nothing_is_refused(site, load, more, message):
    code, said = compare(site, "", *more, load=load)
    assert code == 5 and message in said, said


def test_each_named_load_has_two_benchmarks_and_prepare_gets_the_port(site):
    site.write(bench_dot_toml=f"""schema = 1
[[suite]]
name = "api"
kind = "server"
command = "{SERVER}"
prepare = "touch prepared-$PORT"
ready = "curl -fs http://127.0.0.1:{{port}}/ --data @prepared-{{port}}"
pattern = 'sent (\\d+)'
load.one = "sh -c 'curl -fs http://127.0.0.1:$PORT/ && echo && echo sent 1'"
load.many = "sh -c 'curl -fs http://127.0.0.1:$PORT/ && echo && echo sent 1000000'"
""")
    result = site.call("run", "--processes", "1", "--json")
    assert result.code == 0, result.err
    times = {row["benchmark"]: row["median"] for row in result.json["results"]}
    assert set(times) == {"api/one/cpu", "api/one/wall", "api/many/cpu", "api/many/wall"}
    assert times["api/one/wall"] > 0.003 > times["api/many/wall"]


@pytest.mark.parametrize("how", [signal.SIGINT, signal.SIGKILL], ids=lambda how: how.name)
def test_no_process_outlives_swarmperf(site, how):
    process = site.start("ab", "--kind", "server", f"{SERVER} leaks", f"{SERVER} leaks works", "--load", LOAD)
    wait_until(lambda: len(processes_in(site.folder)) >= 8)  # both servers, each with its launcher and two leaked processes
    process.send_signal(how)
    process.communicate()
    wait_until(lambda: not processes_in(site.folder))


def test_the_settings_of_a_server_are_checked(site):
    assert "needs a command that sends it requests" in site.call("ab", "--kind", "server", "a", "b").err
    assert "need --kind server" in site.call("ab", "--kind", "command", "a", "b", "--load", "c").err
    for keys, message in [('kind = "server"', "needs a command that sends it requests"),
                          ('kind = "server"\nload = { a = 1 }', "needs a command that sends it requests"),
                          ('kind = "server"\nload = "a"\npattern = "b"', "pattern needs parentheses"),
                          ('load = "a"', 'load works only with kind = "server"')]:
        site.write(bench_dot_toml=f'schema = 1\n[[suite]]\nname = "api"\ncommand = "a"\n{keys}\n')
        result = site.call("list")
        assert result.code == 2 and message in result.err, keys


@pytest.mark.extended
def test_the_first_load_of_a_server_that_keeps_its_answers_is_a_row_of_its_own(site):
    (site.folder / "server.py").write_text("""import functools, http.server, sys, time
@functools.lru_cache
def search(path):
    end = time.thread_time() + float(sys.argv[2])
    while time.thread_time() < end:
        pass
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        search(self.path)
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
""")
    result = site.call("ab", "--kind", "server", f"{SERVER} 0.004", f"{SERVER} 0.04", "--load", LOAD, "--tolerance", "100%", "--json")
    assert {row["benchmark"]: row["verdict"] for row in result.json["results"]}["server (first run)/cpu"] == "slower", result.out
