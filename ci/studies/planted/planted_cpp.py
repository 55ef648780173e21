"""Planted slowdowns in C++ projects with Google Benchmark."""
from planted_case import FAST, SLOW, TENFOLD, Case, Files, Language, append, file_cases, link, replace

SPIN = f"""#pragma once
#include <dirent.h>
#include <stdio.h>
#include <unistd.h>
static inline unsigned spin(unsigned n) {{
  unsigned s = 1;
  for (unsigned i = 0; i < n; ++i) {{ s = s * 31 + i; __asm__ volatile("" : "+r"(s)); }}
  return s;
}}
static inline unsigned number(FILE* file) {{
  unsigned n;
  return file && fscanf(file, "%u", &n) == 1 ? n : {FAST};
}}
static inline unsigned entries(const char* path) {{
  unsigned n = 0;
  for (DIR* folder = opendir(path); dirent* entry = readdir(folder);) n += entry->d_name[0] != '.';
  return n;
}}
"""
BENCH = """#include <benchmark/benchmark.h>
unsigned digest();
static void BM_Digest(benchmark::State& state) { for (auto _ : state) benchmark::DoNotOptimize(digest()); }
BENCHMARK(BM_Digest);
BENCHMARK_MAIN();
"""
CMAKE = """cmake_minimum_required(VERSION 3.20)
project(shop CXX)
find_package(benchmark REQUIRED)
add_library(shop STATIC shop.cpp)
add_executable(shop_bench bench.cpp)
target_link_libraries(shop_bench shop benchmark::benchmark)
"""
MAKEFILE = """CXXFLAGS += -O2 $(shell cat flags.txt)
shop_bench: bench.o shop.o
\t$(CXX) $(LDFLAGS) -o $@ $^ -lbenchmark -lpthread
%.o: %.cpp
\t$(CXX) $(CXXFLAGS) -MD -c $<
-include *.d
"""
MESON = """project('shop', 'cpp')
add_project_arguments('-DROUNDS=@0@'.format(get_option('rounds')), language: 'cpp')
benchmark('shop', executable('shop_bench', 'bench.cpp', 'shop.cpp', dependencies: dependency('benchmark')))
"""
BUILD = "cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release && cmake --build build"
MEASURE = "shop_bench"
DEFINE = "\ntarget_compile_definitions(shop PRIVATE ROUNDS=${ROUNDS})"
HEADER = f"#define ROUNDS {FAST}\n"
SLOW_HEADER = f"#define ROUNDS {SLOW}\n"


def program(rounds: str = "ROUNDS", head: str = "", cmake: str = "") -> Files:
    return {"shop.cpp": f'#include "spin.h"\n{head}\nunsigned digest() {{ static const unsigned n = {rounds}; return spin(n); }}\n',
            "CMakeLists.txt": append(cmake)}


CASES = {
    "option_default": Case(
        program(cmake=f'option(CHECKS "" OFF)\nset(ROUNDS $<IF:$<BOOL:${{CHECKS}}>,{SLOW},{FAST}>)' + DEFINE), {"CMakeLists.txt": replace("OFF", "ON")}),
    "cached_in_included_file": Case(
        {**program(cmake="include(etc/defaults.txt)" + DEFINE), "etc/defaults.txt": f'set(ROUNDS {FAST} CACHE STRING "")\n'}, {"etc/defaults.txt": TENFOLD}),
    "read_while_configuring": Case({**program(cmake="file(STRINGS ROUNDS ROUNDS)" + DEFINE), "ROUNDS": FAST}, {"ROUNDS": TENFOLD}),
    "cached_feature_check": Case(
        {**program(cmake='include(CheckIncludeFileCXX)\ncheck_include_file_cxx("${CMAKE_SOURCE_DIR}/simd.h" HAVE_SIMD)\n'
                         f"set(ROUNDS $<IF:$<BOOL:${{HAVE_SIMD}}>,{FAST},{SLOW}>)" + DEFINE), "simd.h": "\n"},
        {"simd.h": "#error not on this machine\n"}),
    "cached_find_path": Case(
        {**program(head="#include <tuning.h>", cmake="find_path(TUNING tuning.h PATHS ${CMAKE_SOURCE_DIR}/site ${CMAKE_SOURCE_DIR}/defaults)\n"
                                                     "target_include_directories(shop PRIVATE ${TUNING})"), "defaults/tuning.h": HEADER},
        {"site/tuning.h": SLOW_HEADER}),
    "globbed_source": Case(
        program("rounds()", f"__attribute__((weak)) unsigned rounds() {{ return {FAST}; }}",
                "file(GLOB MORE more/*.cpp)\ntarget_sources(shop_bench PRIVATE ${MORE})"),
        {"more/rounds.cpp": f"unsigned rounds() {{ return {SLOW}; }}\n"}),
    "shadowing_header": Case(
        {**program(head="#include <tuning.h>", cmake="target_include_directories(shop PRIVATE site defaults)"), "defaults/tuning.h": HEADER},
        {"site/tuning.h": SLOW_HEADER}),
    "has_include": Case(program(head=f'#if __has_include("local.h")\n#include "local.h"\n#else\n{HEADER}#endif'), {"local.h": SLOW_HEADER}),
    "header_link_retargeted": Case(
        {**program(head='#include "tuning.h"'), "quick.h": HEADER, "thorough.h": SLOW_HEADER, "tuning.h": link("quick.h")}, {"tuning.h": link("thorough.h")}),
    "response_file": Case(
        {**program(cmake="target_compile_options(shop PRIVATE @${CMAKE_SOURCE_DIR}/flags.rsp)"), "flags.rsp": f"-DROUNDS={FAST}\n"}, {"flags.rsp": TENFOLD}),
    "generator_input_undeclared": Case(
        {**program(head='#include "made.h"', cmake="add_custom_command(OUTPUT made.h COMMAND cp ${CMAKE_SOURCE_DIR}/made.in made.h)\n"
                   "target_sources(shop PRIVATE made.h)\ntarget_include_directories(shop PRIVATE ${CMAKE_BINARY_DIR})"), "made.in": HEADER},
        {"made.in": TENFOLD}),
    "incbin": Case(
        {**program("atoi(embedded)", '#include <stdlib.h>\nextern "C" const char embedded[];\n'
                   r'asm(".pushsection .rodata\nembedded: .incbin \"" TOP "/rounds.txt\"\n.byte 0\n.popsection");',
                   'target_compile_definitions(shop PRIVATE TOP="${CMAKE_SOURCE_DIR}")'), "rounds.txt": FAST},
        {"rounds.txt": TENFOLD}),
    "absolute_source_path": Case(
        {**program('number(fopen(TOP "/etc/rounds.txt", "r"))', cmake='target_compile_definitions(shop PRIVATE TOP="${CMAKE_SOURCE_DIR}")'),
         "etc/rounds.txt": FAST},
        {"etc/rounds.txt": TENFOLD}),
    "plugin_by_absolute_path": Case(
        {**program('*static_cast<unsigned*>(dlsym(dlopen(PLUGIN, RTLD_NOW), "rounds"))', "#include <dlfcn.h>",
                   "add_library(plugin MODULE plugin.cpp)\nadd_dependencies(shop plugin)\n"
                   'target_compile_definitions(shop PRIVATE PLUGIN="$<TARGET_FILE:plugin>")'), "plugin.cpp": f"unsigned rounds = {FAST};\n"},
        {"plugin.cpp": TENFOLD}),
    "constructor_of_shared_library": Case(
        {**program("rounds", "extern unsigned rounds;", "add_library(tuning SHARED tuning.cpp)\ntarget_link_libraries(shop tuning)"),
         "tuning.cpp": f"unsigned rounds;\nvolatile unsigned one = 1;\n__attribute__((constructor)) static void start() {{ rounds = one * {FAST}; }}\n"},
        {"tuning.cpp": TENFOLD}),
    "set_by_main": Case(
        {**program("rounds", "unsigned rounds;"),
         "bench.cpp": replace("BENCHMARK_MAIN();", "extern unsigned rounds;\nint main(int argc, char** argv) {\n"
                              f"  rounds = {FAST};\n  benchmark::Initialize(&argc, argv);\n  benchmark::RunSpecifiedBenchmarks();\n}}")},
        {"bench.cpp": TENFOLD}),
    "read_by_second_benchmark": Case(
        {**program('number(fopen("etc/rounds.txt", "r"))'), "etc/rounds.txt": FAST,
         "bench.cpp": replace("BENCHMARK(", "static void BM_Add(benchmark::State& state) { int n = 0; for (auto _ : state) benchmark::DoNotOptimize(++n); }\n"
                                            "BENCHMARK(BM_Add);\nBENCHMARK(")},
        {"etc/rounds.txt": TENFOLD}),
    "make_flag_file": Case(
        {**program(), "CMakeLists.txt": None, "Makefile": MAKEFILE, "flags.txt": f"-DROUNDS={FAST}\n", ".gitignore": "*.o\n*.d\nshop_bench\n"},
        {"flags.txt": TENFOLD}, by_hand=f"make && ./{MEASURE}"),
    "meson_option_default": Case(
        {**program(), "CMakeLists.txt": None, "meson.build": MESON, "meson_options.txt": f"option('rounds', type: 'integer', value: {FAST})\n"},
        {"meson_options.txt": TENFOLD}, by_hand=f"meson setup --buildtype release build && ninja -C build && build/{MEASURE}"),
    **file_cases(program, read='number(fopen("PATH", "r"))', exists=f'access("PATH", F_OK) ? {FAST} : {SLOW}',
                 executable=f'access("PATH", X_OK) ? {FAST} : {SLOW}', count=f'entries("PATH") * {FAST}', child='number(popen("sh PATH", "r"))'),
}

CPP = Language(
    programs=("c++", "cmake", "ninja", "make", "meson"),
    files={".gitignore": "/build*\n", "spin.h": SPIN, "bench.cpp": BENCH, "CMakeLists.txt": CMAKE},
    by_hand=f"{BUILD} && build/{MEASURE}",
    time_pattern=r"BM_Digest +\S+ ns +(?P<number>\S+) ns",
    cases=CASES)
