"""Suites with made-up figures that scripted.py can't give: costs of long runs, further metrics, and allocations.

Each benchmark reads only its own file, so swarmperf leaves it out if a commit doesn't touch that. The noise comes from the launch's seed.
"""
import json
import shutil
from dataclasses import dataclass

# It starts no other program, because most of a test's time is the start of processes.
SUITE = r"""suite=$1 seconds=0
for argument; do
  case $argument in
    --benchmark_list_tests*) is_list=yes ;;
    --benchmark_filter=* | -test.bench=*) filter=${argument#*=} ;;
    --benchmark_out=*) out=${argument#*=} ;;
    --benchmark_min_time=*) seconds=${argument#*=} ;;
    -test.benchmem) counts_allocations=yes ;;
  esac
done
read -r names < "lists/$suite"
if [ "$is_list" ] && [ "$suite" = declared ]; then
  read -r declaration < lists/declaration.json
  printf '%s\n' "$declaration" > "$out"
  exit
fi
entries=
for name in $names; do
  case ${filter:-.} in . | *"$name"*) ;; *) continue ;; esac
  [ "$is_list" ] && echo "$name" && continue
  read -r ns noise long_ns in_order_ns bytes calls < "costs/${name#Benchmark}"
  case $seconds in 0 | 0.[01]*) ;; *) ns=$long_ns && [ "$entries" ] && ns=$in_order_ns ;; esac
  [ "$suite" = edited ] && . bench/size.sh && ns=$((ns * size))
  random=$(((${#SWARMPERF_PADDING} * 7919 + ns * 104729 + 48271) % 2147483647))
  random=$((random * random % 2147483647))
  random=$((random * random % 2147483647 % 2001 - 1000))
  ps=$((ns * 1000 + ns * noise * random / 1000))
  time=$((ps / 1000)).$((ps / 100 % 10))$((ps / 10 % 10))
  if [ "$suite" = go ]; then
    echo "$name 100000 $time ns/op${counts_allocations:+ $((calls * 48)) B/op $calls allocs/op}"
  elif [ "$ns" = 0 ]; then
    entries="$entries,{\"name\": \"$name\", \"error_occurred\": true, \"error_message\": \"wrong result\"}"
  else
    counter=
    [ "$bytes" = 0 ] || counter=", \"memory_bytes\": $((bytes + bytes * random / 200000))"
    entries="$entries,{\"name\": \"$name\", \"iterations\": 1000000, \"real_time\": $time, \"cpu_time\": $time, \"time_unit\": \"ns\"$counter}"
  fi
done
[ "$is_list" ] || [ "$suite" = go ] || echo "{\"benchmarks\": [${entries#,}]}" > "$out"
"""
METRIC = {"name": "memory_bytes", "unit": "B", "better": "less", "kind": "bytes"}


@dataclass(frozen=True)
class Cost:
    """The figures of one benchmark in one commit."""
    ns: int  # With 0, it computes a wrong result.
    suite: str = "declared"  # The others are "plain", which gets plain pairs, "go", which has allocations, and "edited", which reads bench/size.sh.
    noise_per_mille: int = 5  # A launch is off by at most this much.
    long_ns: int = 0  # This replaces `ns` in long runs.
    in_order_ns: int = 0  # This replaces both in a long run that follows another benchmark's.
    memory_bytes: int = 0
    allocations: int = 0

    def line(self) -> str:
        long_ns = self.long_ns or self.ns
        return f"{self.ns} {self.noise_per_mille} {long_ns} {self.in_order_ns or long_ns} {self.memory_bytes} {self.allocations}\n"


def write(project, costs: dict[str, Cost], rules: str = "", size: int = 1) -> None:
    """No name may be a part of another one. `rules` are the keys of [gate], and `size` multiplies the times of the suite "edited"."""
    suites = {suite: [name for name in costs if costs[name].suite == suite] for suite in sorted({cost.suite for cost in costs.values()})}
    declared = [{"name": name, "tags": ["gate"], "metrics": [METRIC] * bool(costs[name].memory_bytes)} for name in suites.get("declared", [])]
    declaration = {"context": {"swarmperf": json.dumps({"protocol": 1, "threads": "single", "benchmarks": declared})}, "benchmarks": []}
    toml = f"schema = 1\n[gate]\n{rules}\n"
    for suite in suites:
        toml += f'[[suite]]\nname = "{suite}"\nkind = "{"go" if suite == "go" else "benchmark"}"\ncommand = "sh suite.sh {suite}"\n'
    files = {"bench.toml": toml, "suite.sh": SUITE, "bench/size.sh": f"size={size}\n", "lists/declaration.json": json.dumps(declaration) + "\n"}
    files |= {f"lists/{suite}": " ".join(names) + "\n" for suite, names in suites.items()}
    files |= {f"costs/{name.removeprefix("Benchmark")}": cost.line() for name, cost in costs.items()}
    shutil.rmtree(project.folder / "costs", ignore_errors=True)
    for name, text in files.items():
        (project.folder / name).parent.mkdir(exist_ok=True)
        (project.folder / name).write_text(text)
