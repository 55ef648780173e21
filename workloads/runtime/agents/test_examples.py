"""Checks that the manual's examples behave as documented."""
import json
import re
import signal
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from system_files import nats_server

BUILD = Path(__file__).resolve().parents[3] / "build/release"


def run(name, *arguments):
    result = subprocess.run([BUILD / f"example_{name}", *arguments], capture_output=True, text=True, timeout=60)
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.mark.parametrize(("page", "example"), [("README.md", "echo_agent.cpp"), ("llm/README.md", "tea_shop.cpp")])
def test_the_page_shows_a_whole_program(page, example):
    root = Path(__file__).resolve().parents[3]
    first = re.search(r"```cpp\n(.*?)```", (root / "workloads/runtime" / page).read_text(), re.DOTALL).group(1)
    assert (root / "docs/examples" / example).read_text().endswith(first) and first.startswith("#include")


def test_an_agent_answers():
    assert run("echo_agent") == "hello\n"


def test_thirty_agents_wait_at_the_same_time():
    answers, times = re.fullmatch(r"(\d+) answers\. One agent: .* s; thirty agents: .* s, (\d+) times as fast\.\n",
                                  run("waiting_agents")).groups()
    assert int(answers) == 60
    assert int(times) >= 2, "thirty waits of 50 ms one after the other take 1.5 s"


def test_agents_agree():
    assert run("group") == "value 0 is blue\n"


def test_a_transfer_counts_once(tmp_path):
    assert run("bank", tmp_path / "journal") == "done\nrepeated\n70 and 30\n"
    assert run("bank", tmp_path / "journal") == "repeated\nrepeated\n70 and 30\n"


class Model(BaseHTTPRequestHandler):
    """Answers each question with its last word. Each answer needs a permit from `gate`."""
    asked: list[str] = []
    gate = threading.Semaphore(0)

    def do_POST(self):
        question = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"][-1]["content"]
        word = question.split()[-1]
        self.asked.append(word)
        self.gate.acquire()
        event = {"choices": [{"delta": {"content": f"It says {word}."}, "finish_reason": "stop"}]}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"data: {json.dumps(event)}\n\ndata: [DONE]\n\n".encode())

    def log_message(self, *_):
        pass


@pytest.mark.skipif(not (BUILD / "example_summaries").exists(), reason="libcurl4-openssl-dev is missing")
def test_a_killed_program_requests_only_the_missing_answers(tmp_path):
    words = ["tea", "coffee", "milk"]
    for word in words:
        (tmp_path / word).write_text(f"Today we drink {word}")
    server = ThreadingHTTPServer(("127.0.0.1", 0), Model)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    command = [BUILD / "example_summaries", f"http://127.0.0.1:{server.server_port}/v1", *words]
    with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as first:
        Model.gate.release()
        assert re.fullmatch(r"\w+: It says \w+\.\n", first.stdout.readline())
        while len(Model.asked) < len(words):  # It asks everything at once, but the requests may take time to arrive.
            time.sleep(0.01)
        first.kill()
    Model.gate.release(100)
    Model.asked.clear()
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=60)
    server.shutdown()
    assert sorted(line.split(":")[0] for line in result.stdout.splitlines()) == sorted(words), result.stderr
    assert len(Model.asked) == 2


class Shop(Model):
    """Calls both tools at once, and then repeats their results."""
    def do_POST(self):
        messages = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"]
        calls = [{"id": name, "type": "function", "function": {"name": name, "arguments": json.dumps(arguments)}}
                 for name, arguments in (("weather", {"name": "Oslo"}), ("order", {"item": "tea", "count": 3}))]
        results = " and ".join(one["content"] for one in messages if one["role"] == "tool")
        message = {"content": results} if results else {"content": None, "tool_calls": calls}
        answer = json.dumps({"choices": [{"message": message, "finish_reason": "stop" if results else "tool_calls"}]}).encode()
        self.asked.append(messages[-1]["role"])
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)


@pytest.mark.skipif(not (BUILD / "example_tea_shop").exists(), reason="libcurl4-openssl-dev is missing")
def test_an_agent_uses_two_tools(tmp_path):
    server = ThreadingHTTPServer(("127.0.0.1", 0), Shop)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    Shop.asked.clear()
    command = [BUILD / "example_tea_shop", f"http://127.0.0.1:{server.server_port}/v1", "If it's cold in Oslo, order tea."]
    for _ in range(2):  # The second time, the answer comes from the file.
        result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=60)
        assert result.stdout == "-5 degrees, snow and 3 tea will come tomorrow\n", result.stderr
    server.shutdown()
    assert Shop.asked == ["user", "tool"]


class Unauthorised(Model):
    """Rejects every request as unauthorised."""
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(401)
        self.end_headers()
        self.wfile.write(b'{"error": {"message": "no such key"}}')


@pytest.mark.skipif(not (BUILD / "example_tea_shop").exists(), reason="libcurl4-openssl-dev is missing")
def test_a_program_fails_with_its_agent(tmp_path):
    server = ThreadingHTTPServer(("127.0.0.1", 0), Unauthorised)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    for url, reason in ((f"http://127.0.0.1:{server.server_port}/v1", "no such key"), ("127.0.0.1", "url isn't valid; an address begins with http")):
        result = subprocess.run([BUILD / "example_tea_shop", url, "?"], cwd=tmp_path, capture_output=True, text=True, timeout=60)
        assert result.returncode == 1 and reason in result.stderr and result.stderr.count("\n") == 1, result.stderr
    server.shutdown()


class Slow(Model):
    """Answers only when the test releases `gate`."""
    asked: list[str] = []
    gate = threading.Semaphore(0)


@pytest.mark.skipif(not (BUILD / "example_chat").exists(), reason="libcurl4-openssl-dev is missing")
def test_ctrl_c_cancels_an_answer_and_not_the_chat():
    server = ThreadingHTTPServer(("127.0.0.1", 0), Slow)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    command = [BUILD / "example_chat", f"http://127.0.0.1:{server.server_port}/v1"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as chat:
        print("We drink tea", file=chat.stdin, flush=True)
        while not Slow.asked:
            time.sleep(0.01)
        chat.send_signal(signal.SIGINT)
        assert chat.stdout.readline().endswith("its question was cancelled\n")
        Slow.gate.release(2)
        print("We drink coffee\n", file=chat.stdin, flush=True)
        assert chat.stdout.read() == "It says coffee.\n"
    server.shutdown()
    assert chat.returncode == 0


@pytest.mark.skipif(not (BUILD / "example_remote_agents").exists() or not nats_server(),
                    reason="libnats-dev or nats-server is missing")
def test_agents_of_two_processes_talk():
    assert run("remote_agents") == "hello\nvisit 1\n"


@pytest.mark.skipif(not (BUILD / "example_train_digits").exists() or not nats_server(),
                    reason="libnats-dev or nats-server is missing")
def test_four_processes_learn_and_survive_a_kill():
    output = run("train_digits", BUILD.parents[1] / "docs/examples/digits/digits.csv.gz")
    assert re.search(r"process (\d+), the leader, is killed .*\nprocess (?!\1)\d+ leads from round 10\d on", output), output
    assert int(re.search(r"round 400: (\d+) %", output)[1]) >= 90


@pytest.mark.skipif(not (BUILD / "example_train_digits").exists(), reason="libnats-dev is missing")
def test_training_without_images_names_the_expected_file():
    result = subprocess.run([BUILD / "example_train_digits", "absent.csv"], capture_output=True, text=True, timeout=60)
    assert result.returncode == 1 and "absent.csv has no images; want docs/examples/digits/digits.csv.gz" in result.stderr
