"""Tests `serve`, which serves the report of the newest results."""
import http.client
import re
import signal
import sqlite3
import subprocess

from history_store import BINARIES, history


def http_get(port, path):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)
    connection.request("GET", path)
    response = connection.getresponse()
    return response.status, response.read().decode()


def test_the_page_follows_the_current_contents_of_the_store(tmp_path):
    db = tmp_path / "store.db"
    history(db, "a machine", lambda i: 1, runs=12)
    server = subprocess.Popen([BINARIES / "swarmperf", "serve", "--port", "0", "--db", db], cwd=tmp_path, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True)
    try:
        port = int(re.search(r"http://127\.0\.0\.1:(\d+)/", server.stdout.readline())[1])
        status, page = http_get(port, "/")
        assert status == 200 and "core/x" in page and page.lstrip().startswith("<!")
        before = db.read_bytes()
        assert http_get(port, "/") == (200, page)
        with sqlite3.connect(db) as store:
            uuid, = store.execute("SELECT uuid FROM session ORDER BY id LIMIT 1").fetchone()
        assert uuid in http_get(port, f"/session/{uuid}")[1]
        assert http_get(port, "/session/none") == (404, "no session is called none\n")
        assert http_get(port, "/session/--out")[0] == http_get(port, "/other")[0] == 404
        assert db.read_bytes() == before, "it only reads"
        with sqlite3.connect(db) as store:
            store.execute("UPDATE build SET label = 'a new label'")
        assert "a new label" in http_get(port, "/")[1]
        db.rename(tmp_path / "elsewhere.db")
        assert http_get(port, "/")[0] == 500
        (tmp_path / "elsewhere.db").rename(db)
        assert "a new label" in http_get(port, "/")[1]
    finally:
        server.send_signal(signal.SIGINT)
        server.communicate(timeout=60)
    assert server.returncode == 130
