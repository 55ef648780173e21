#!/usr/bin/env bash
# Makes a C++ project with three benchmarks in the current folder, slows one of them down, and checks that the gate finds it and
# leaves out the others. One of those can't reach changed code, and the other one can, but never runs it.
#   packaging/first_gate.sh PROGRAM [OPTION...]      The options go to the gate.
set -euo pipefail
program=${1:?which swarmperf is to be tried?}
shift
git init --quiet project
cd project
cat > CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 3.16)
project(first_gate CXX)
find_package(benchmark REQUIRED)
add_executable(bench bench.cpp)
target_link_libraries(bench benchmark::benchmark_main)
END
cat > bench.cpp <<'END'
#include <benchmark/benchmark.h>

volatile int number = 0;
__attribute__((noinline)) void count() {
  for (int i = 0; i < 1000; ++i) number = number ^ 1;
}
__attribute__((noinline)) void recover() {
  for (int i = 0; i < 1000; ++i) number = number / 2;
}

void BM_changed(benchmark::State& state) {
  for (auto _ : state) count();
}
void BM_unreached(benchmark::State& state) {
  for (auto _ : state) number = number ^ 1;
}
void BM_uncalled(benchmark::State& state) {
  for (auto _ : state) {
    if (number < 0) recover();
  }
}
BENCHMARK(BM_changed);
BENCHMARK(BM_unreached);
BENCHMARK(BM_uncalled);
END
cat > bench.toml <<'END'
schema = 1

[build]
commands = ["cmake -G Ninja -B build -DCMAKE_BUILD_TYPE=Release", "cmake --build build"]

[[suite]]
name = "bench"
command = "build/bench"
END
git add .
commit=(git -c user.name=swarmperf -c user.email=swarmperf@example.org commit --quiet --all --message)
"${commit[@]}" "Count to 1000"
sed -i 's/i < 1000/i < 3000/' bench.cpp
"${commit[@]}" "Count to 3000"

status=0
"$program" gate --base HEAD~1 --head HEAD --json "$@" | tee ../verdict || status=$?
((status == 1))
(($(grep -c '"unmeasured": "unchanged code"' ../verdict) == 2))
