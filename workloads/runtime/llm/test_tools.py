"""Checks that agents with tools lose and repeat nothing when their process is killed and their context fills up, with a fake model and with
llama.cpp's server. TOOL_STUDY="KILLS AGENTS STEPS" makes both studies larger. The real server gets at most five agents and kills,
because fifty can take an hour."""
import os
import re
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
STUDY = ROOT / "build/release/tool_study"
sys.path.insert(0, str(Path(__file__).parent / "test_model"))
from serve import find_server, served  # noqa: E402

LARGER = os.environ.get("TOOL_STUDY", "").split()
pytestmark = pytest.mark.skipif(not STUDY.exists(), reason="libcurl4-openssl-dev is missing")


def study(*arguments: str) -> tuple[int, ...]:
    """Runs the study, and returns the numbers of kills, saved steps, reported steps and full contexts."""
    result = subprocess.run([STUDY, *arguments], capture_output=True, text=True, timeout=3600 if LARGER else 300)
    assert result.returncode == 0, result.stdout + result.stderr
    counts = re.match(r"(\d+) kills, \d+ agents, (\d+) steps saved, (\d+) reported, .* (\d+) full contexts, .* 0 problems", result.stdout).groups()
    return tuple(map(int, counts))


def test_killed_agents_resume():
    kills, saved, reported, full = study(*LARGER or ("5", "10", "10"))
    assert kills > 0 and saved >= 10 * 10 and reported >= 10 * 6 and full > 0


class NotFound(BaseHTTPRequestHandler):
    """Responds to every request with 404."""
    asked = 0

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        NotFound.asked += 1
        self.send_response(404)
        self.end_headers()
        self.wfile.write(b"no such page")

    def log_message(self, *_: object) -> None:
        pass


def test_a_wrong_url_fails_the_study():
    server = ThreadingHTTPServer(("127.0.0.1", 0), NotFound)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    command = [STUDY, "0", "1", "1", f"http://127.0.0.1:{server.server_port}"]
    result = subprocess.run(command, capture_output=True, text=True, timeout=300)
    server.shutdown()
    assert result.returncode == 1 and "it answered 404: no such page" in result.stderr
    assert NotFound.asked == 20


@pytest.mark.extended
@pytest.mark.skipif(find_server() is None, reason="llama-server isn't installed; scripts/setup installs it with micromamba")
def test_killed_agents_resume_with_a_real_server():
    with served(context=1536) as url:
        sizes = [str(min(int(count), 5)) for count in LARGER[:2]] + LARGER[2:]
        kills, saved, reported, full = study(*sizes or ("2", "3", "3"), url)
    assert kills > 0 and saved >= 3 * 3
    # A kill can come between saving a step and reporting it, so each kill may hide one step of each agent from the count.
    assert reported >= 3 * (3 - min(kills, 2))
    assert full > 0 or not LARGER  # The answers are random, so a short study may never fill a context.
