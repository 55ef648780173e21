#!/usr/bin/env python3
"""adapter.py PROGRAM...: turns a program that prints lines such as "parse 12.5 ms" into a suite (docs/suite-protocol.md)."""
import json
import re
import subprocess
import sys

flags = dict(a[2:].split("=", 1) for a in sys.argv[1:] if a.startswith("--benchmark_"))
program = [a for a in sys.argv[1:] if not a.startswith("--benchmark_")]


def run_program():
    output = subprocess.run(program, stdout=subprocess.PIPE, text=True, check=True).stdout
    return re.findall(r"^(\S+) +([\d.]+) +(ns|us|ms|s)$", output, re.MULTILINE)


declared, entries = {}, []
if "benchmark_list_tests" in flags:
    names = [name for name, _, _ in run_program()]
    declared = {"protocol": 1, "lane": "native", "benchmarks": [{"name": name, "clock": "wall"} for name in names]}
else:
    for _ in range(int(flags["benchmark_repetitions"])):
        entries += [{"name": name, "run_type": "iteration", "iterations": 1, "real_time": float(time), "time_unit": unit}
                    for name, time, unit in run_program() if re.search(flags["benchmark_filter"], name)]
with open(flags["benchmark_out"], "w") as file:
    json.dump({"context": {"swarmperf": json.dumps(declared)} if declared else {}, "benchmarks": entries}, file)
