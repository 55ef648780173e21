#!/usr/bin/env python3
"""Compares the runtime with LangGraph.js on agents that use tools: steps per second, CPU time and memory.

Each agent takes 20 steps with a tool, against a server with a fixed delay, and saves each step. To include LangGraph.js, install it in
any folder, and pass that folder:

    npm install @langchain/langgraph @langchain/core @langchain/openai @langchain/langgraph-checkpoint-sqlite zod
    python3 workloads/peers/agents/compare.py --packages .
"""
import argparse
import os
import signal
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
STEPS = 20


@dataclass
class Run:
    """The resources that one process used, and its output."""
    elapsed_s: float
    processor_s: float
    memory_mb: float
    output: str


def run(command: list[str], kill_after_s: float | None = None) -> Run:
    start = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        if kill_after_s is not None:
            time.sleep(kill_after_s)
            os.kill(process.pid, signal.SIGKILL)  # send_signal() would reap a process that has ended, and wait4() needs its status
        assert process.stdout is not None
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0 and kill_after_s is None:
        raise SystemExit(f"{command[0]} has failed with {process.returncode}")
    return Run(time.monotonic() - start, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1000, output)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--packages", type=Path, help="the folder where LangGraph.js is installed")
    parser.add_argument("--delay", type=int, default=10, help="of the server, in milliseconds (default: 10)")
    parser.add_argument("--agents", type=int, nargs="+", default=[1, 10, 50])
    arguments = parser.parse_args()
    contenders = {"C++": [str(HERE.parents[2] / "build/release/tool_load")], "JavaScript": ["node", str(HERE / "own.mjs")]}
    if arguments.packages:
        contenders["LangGraph.js"] = ["node", str(HERE / "langgraph.mjs")]
    with subprocess.Popen(["node", str(HERE / "server.mjs"), str(arguments.delay)], stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout is not None
        url = server.stdout.readline().strip()
        print("| agents | with | steps a second | processor time of a step | memory |\n|--:|---|--:|--:|--:|")
        try:
            for agents in arguments.agents:
                for name, command in contenders.items():
                    with tempfile.TemporaryDirectory() as folder:
                        extra_arguments = [str(arguments.packages.resolve())] if name == "LangGraph.js" else []
                        result = run([*command, url, str(agents), str(STEPS), f"{folder}/steps", *extra_arguments])
                    steps = agents * STEPS
                    rate, cost = steps / result.elapsed_s, 1e3 * result.processor_s / steps
                    print(f"| {agents} | {name} | {rate:.0f} | {cost:.2f} ms | {result.memory_mb:.0f} MB |", flush=True)
            with tempfile.TemporaryDirectory() as folder:
                command = [*contenders["C++"], url, "50", str(STEPS), f"{folder}/steps"]
                run(command, kill_after_s=STEPS * arguments.delay / 2000)
                print(f"\nAfter a kill, the first of 50 agents had made a new step {run(command).output.strip()} ms after the start.")
        finally:
            server.kill()


if __name__ == "__main__":
    main()
