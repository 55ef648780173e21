# The benchmarks of messages, questions and starting agents, with only those parts of this version that they need. Earlier
# versions build in a minute, too.
cmake_minimum_required(VERSION 4.4)
project(runtime_suite LANGUAGES CXX)
set(SWARMPERF_PARTS agents bench CACHE STRING "")
add_subdirectory(../../.. swarmperf)
set(benchmarks ../../../workloads/scalability)
add_executable(runtime_suite ${benchmarks}/letters.native.bench.cpp ${benchmarks}/starts.native.bench.cpp)
target_link_libraries(runtime_suite PRIVATE swarmperf::bench_main swarmperf::agents)
