"""Tests `watch --http`: the pages of a measurement and of running agents, and which requests the server accepts."""

import http.client
import json
import re
import signal
import socket
import sqlite3
import time

import pytest
import scripted

AGENTS = {"schema": 1, "state": "running", "every_s": 600, "history": {"agents": [3]}}


@pytest.fixture
def port(project):
    """Serves the page in the project's folder, and yields its port."""
    server = project.start("watch", "--http", "--port", "0")
    yield int(re.search(r"http://127\.0\.0\.1:(\d+)/", server.stdout.readline())[1])
    server.send_signal(signal.SIGINT)
    server.communicate(timeout=60)
    assert server.returncode == 130


def http_request(port, path="/state.json", method="GET", host=None):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    connection.request(method, path, headers={"Host": host} if host else {})
    response = connection.getresponse()
    return response, response.read().decode()


def state(port):
    return json.loads(http_request(port)[1])


def facts(port):
    return json.loads(re.search(r'id="facts">(.*?)</script>', http_request(port, "/")[1], re.DOTALL)[1])


def test_the_page_shows_the_newest_session_and_the_status_of_running_agents(project, port):
    response, page = http_request(port, "/")
    assert response.status == 200 and page.lstrip().startswith("<!doctype html>")
    assert "default-src 'none'" in response.headers["Content-Security-Policy"]
    assert not re.search(r"""(src|href)=|url\(""", page), "it loads nothing"
    assert "swarmperf run" in state(port)["measurement"]["missing"]
    assert "agents.json is not there" in state(port)["agents"]["missing"]

    scripted.write(project.folder, {"a": 100, "<b>": 200})
    assert project.call("run", "--processes", "6").code == 0
    shown = facts(port)
    assert shown["live"]["steps"][0][1] == "done" and shown["live"]["share"] is None
    assert {row[0][0] for table in shown["tables"] if table["id"] == "values" for row in table["rows"]} == {"a", "<b>"}
    assert "<h1>Agents</h1>" in http_request(port, "/agents")[1]
    status = state(port)["measurement"]
    assert status["title"].startswith("session #1 run: done, 12 processes") and status["title"] == shown["live"]["title"]
    assert {row[0]: row[4] for row in status["rows"]} == {"a": "6", "<b>": "6"}

    file = project.folder / "agents.json"
    file.write_text(json.dumps(AGENTS | {"written_ns": time.time_ns()}))
    status = state(port)["agents"]
    assert status["history"] == {"agents": [3]} and status["silent_s"] == 0
    file.write_text(json.dumps(AGENTS | {"written_ns": time.time_ns() - 3600 * 10**9}))
    assert state(port)["agents"]["silent_s"] >= 3600
    for text in ("", "[1]", "{", '{"schema": 2}', '{"schema": 1}', '{"schema": 1, "written_ns": "x", "every_s": 1}'):
        file.write_text(text)
        assert "has no status of running agents" in state(port)["agents"]["missing"], text


def test_the_page_shows_the_newest_session_even_if_it_was_stopped(project, port):
    scripted.write(project.folder, {"a": 100})
    for _ in range(2):
        assert project.call("run", "--processes", "2").code == 0
    with sqlite3.connect(project.db) as store:
        store.execute("UPDATE session SET state = 'partial' WHERE id = 2")
    assert facts(port)["environment"][0][1][0] == ["number", "2"]


def test_the_page_shows_all_processes_with_sibling_status_files(project, port):
    now = time.time_ns()
    for name, changed in {"agents": {"process": 1}, "agents-2": {"process": 2}, "agents-3": {"process": 3, "written_ns": now - 3600 * 10**9},
                          "agents-4": {"process": 4, "state": "ended"}, "others": {"process": 5}}.items():
        (project.folder / f"{name}.json").write_text(json.dumps(AGENTS | {"written_ns": now} | changed))
    status = state(port)
    assert [one["process"] for one in [status["agents"], *status["others"]]] == [1, 2]


def test_the_server_only_answers_requests_for_localhost(port):
    assert http_request(port, host=f"localhost:{port}")[0].status == 200
    for host in ("example.org", f"example.org:{port}", "127.0.0.1.example.org", "localhost.", ""):
        assert http_request(port, host=host or " ")[0].status == 403, host
    assert http_request(port, method="POST")[0].status == 405
    assert http_request(port, method="HEAD")[1] == ""
    assert http_request(port, "/../bench.toml")[0].status == 404


def test_bad_requests_are_refused_and_do_not_block_others(port):
    for request, want in ((b"hello\r\n\r\n", b"400"), (b"GET / HTTP/1.1\r\n\r\n", b"403"), (b"x" * 40_000, b"400"),
                          (b"GET / HTTP/1.1\r\nHost: localhost\r\nHost: example.org\r\n\r\n", b"403")):
        with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
            connection.sendall(request)
            assert connection.recv(4096).startswith(b"HTTP/1.1 " + want), request[:40]
    silent = [socket.create_connection(("127.0.0.1", port), timeout=60) for _ in range(10)]
    assert http_request(port)[0].status == 200
    for connection in silent:
        connection.close()


def test_a_used_port_and_conflicting_options_are_reported(project, port):
    taken = project.call("watch", "--http", "--port", str(port))
    assert taken.code == 2 and f"port {port}: another program uses it" in taken.err
    assert "--port needs --http" in project.call("watch", "--port", "1").err
    assert "--once can't be used with --http" in project.call("watch", "--http", "--once").err
