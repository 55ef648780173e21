#!/usr/bin/env python3
"""Serves the tiny model on this machine until it's stopped: serve.py [PORT [CONTEXT]]

This runs llama.cpp's server, so that tests can use a real one. The program is looked up on PATH and in build/test-tools, where
scripts/setup installs it from conda-forge if micromamba is available."""
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tiny_model import CONTEXT, write_model

HERE = Path(__file__).resolve().parent
SLOTS = 4  # The number of concurrent requests.
START_TIMEOUT_S = 120


def find_server() -> str | None:
    installed = HERE.parents[3] / "build/test-tools/llama"
    return str(installed / "env/bin/llama-server") if (installed / ".complete").exists() else shutil.which("llama-server")


@contextmanager
def served(port: int = 0, context: int = CONTEXT) -> Iterator[str]:
    """Runs the server, and yields its URL in the form that LanguageModel expects. `context` is the number of tokens for each request."""
    program = find_server()
    if program is None:
        raise FileNotFoundError("llama-server is neither on PATH nor in build/test-tools; scripts/setup installs it if micromamba is there")
    if port == 0:
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        model, log = Path(folder, "tiny.gguf"), Path(folder, "log")
        write_model(model)
        command = [program, "-m", str(model), "--host", "127.0.0.1", "--port", str(port), "--jinja", "--chat-template-file", str(HERE / "tools.jinja"),
                   "-c", str(context * SLOTS), "-np", str(SLOTS), "-t", "1"]
        with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output, env={**os.environ, "LLAMA_CACHE": folder}) as server:
            try:
                wait_for(f"http://127.0.0.1:{port}/health", server, log)
                yield f"http://127.0.0.1:{port}/v1"
            finally:
                server.kill()


def wait_for(address: str, server: subprocess.Popen, log: Path) -> None:
    deadline = time.monotonic() + START_TIMEOUT_S
    while time.monotonic() < deadline and server.poll() is None:
        try:
            with urllib.request.urlopen(address, timeout=5):
                return
        except (urllib.error.URLError, OSError):
            time.sleep(0.1)
    raise RuntimeError(f"llama-server does not serve the model: {log.read_text()[-2000:]}")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # Exiting also stops the server.
    with served(*map(int, sys.argv[1:3])) as url:
        print(url, flush=True)
        while True:
            time.sleep(3600)
