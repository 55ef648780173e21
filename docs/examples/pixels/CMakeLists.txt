# The project of docs/webassembly.md. It builds natively and with Emscripten.
cmake_minimum_required(VERSION 4.4)
project(pixels CXX)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

# An installed Google Benchmark only serves the native build. Otherwise, CMake downloads its sources.
include(FetchContent)
set(BENCHMARK_ENABLE_TESTING OFF)
set(BENCHMARK_ENABLE_WERROR OFF)
FetchContent_Declare(benchmark GIT_REPOSITORY https://github.com/google/benchmark.git GIT_TAG v1.10.0 FIND_PACKAGE_ARGS)
FetchContent_MakeAvailable(benchmark)

add_library(pixels STATIC pixels.cpp)
add_executable(speed speed.cpp)
target_link_libraries(speed pixels benchmark::benchmark_main)

if(EMSCRIPTEN)
  target_compile_options(pixels PRIVATE -msimd128)
  target_link_options(speed PRIVATE -sEXIT_RUNTIME)
endif()
