"""A small HTTP server for test_servers.py: server.py PORT [HABIT...]. A habit selects a behaviour, such as `dies`. The file
`habits` in the working directory adds more habits."""
import os
import signal
import socket
import sys
import threading
import time
from pathlib import Path

HABITS = {*sys.argv[2:], *(Path("habits").read_text().split() if Path("habits").exists() else [])}
WORK_S = 0.005


def work() -> None:
    end = time.thread_time() + WORK_S
    while time.thread_time() < end:
        pass


def leak_children() -> None:
    """Starts a child process, and an orphan in its own session. Both ignore SIGTERM."""
    if os.fork() == 0:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        if os.fork() == 0:
            os.setsid()
            if os.fork() != 0:
                os._exit(0)
        time.sleep(300)
        os._exit(0)


def answer(number: int) -> bytes:
    if "dies" in HABITS and number == 25:
        # An exception would close the connection first, and on a busy machine, the load would fail long before the server
        # exits.
        print("out of tea", flush=True)
        os._exit(1)
    if "works" in HABITS:
        work()
    if "works-in-thread" in HABITS:
        thread = threading.Thread(target=work)
        thread.start()
        thread.join()
    if "works-in-child" in HABITS:
        if os.fork() == 0:
            work()
            os._exit(0)
        os.wait()
    if "answers-500" in HABITS:
        print("the database is gone", flush=True)
        return b"HTTP/1.0 500 Oops\r\n\r\n"
    if "answers-nothing" in HABITS:
        return b"HTTP/1.0 200 OK\r\n\r\n"
    time.sleep(0.01 if "sleeps" in HABITS else 0.003)
    return b"HTTP/1.0 200 OK\r\n\r\n" + b"tea " * 250


def main() -> None:
    if "leaks" in HABITS:
        leak_children()
    if "never-listens" in HABITS:
        time.sleep(300)
    if "daemon" in HABITS and os.fork() != 0:
        return
    if "daemon" in HABITS:
        time.sleep(300)
    with socket.create_server(("127.0.0.1", 0 if "ignores-port" in HABITS else int(sys.argv[1]))) as listener:
        for number in range(sys.maxsize):
            with listener.accept()[0] as connection:
                if connection.recv(65536):
                    connection.sendall(answer(number))


main()
